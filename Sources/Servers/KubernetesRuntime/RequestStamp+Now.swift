package import KeelsonAPIMachinery
package import KeelsonEncoding
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives

extension RequestStamp {
  /// The current time, in seconds since 1970. `time` would not do: it lags by up to a kernel tick,
  /// and so dates a request before the second in which it was sent.
  package static var currentSeconds: Int64 { LinuxClock().wallTime().seconds }

  /// The current time, with random bits from the kernel.
  package static var now: RequestStamp {
    let entropy = LinuxEntropy()
    return RequestStamp(
      seconds: currentSeconds,
      random: UInt128(entropy.next()) << 64 | UInt128(entropy.next()))
  }
}

extension ResponseEncoder {
  /// Creates an encoder with the current time, from which Tables compute the age of objects.
  package init(_ type: ResourceType, version: ByteString, form: ResponseFormat) {
    self.init(type, version: version, form: form, now: RequestStamp.currentSeconds)
  }
}
