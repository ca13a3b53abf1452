internal import APIMachinery
internal import Encoding
internal import Glibc
internal import LinuxEnvironment

extension RequestStamp {
  /// The present time alone, in seconds since 1970.
  static var currentSeconds: Int64 { Int64(time(nil)) }

  /// The present, with random bits of the kernel's.
  static var now: RequestStamp {
    let entropy = LinuxEntropy()
    return RequestStamp(
      seconds: currentSeconds,
      random: UInt128(entropy.next()) << 64 | UInt128(entropy.next()))
  }
}

extension ResponseEncoder {
  /// Writes answers now: tables say how old objects are.
  init(_ type: ResourceType, version: String, form: ResponseFormat) {
    self.init(type, version: version, form: form, now: Int64(time(nil)))
  }
}
