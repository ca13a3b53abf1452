internal import APIMachinery
internal import Encoding
internal import Glibc
internal import LinuxEnvironment

extension Moment {
  /// The present time alone, in seconds since 1970.
  static var currentSeconds: Int64 { Int64(time(nil)) }

  /// The present, with random bits of the kernel's.
  static var now: Moment {
    let entropy = LinuxEntropy()
    return Moment(
      seconds: currentSeconds,
      random: UInt128(entropy.next()) << 64 | UInt128(entropy.next()))
  }
}

extension AnswerWriter {
  /// Writes answers now: tables say how old objects are.
  init(_ type: ResourceType, version: String, form: AnswerForm) {
    self.init(type, version: version, form: form, now: Int64(time(nil)))
  }
}
