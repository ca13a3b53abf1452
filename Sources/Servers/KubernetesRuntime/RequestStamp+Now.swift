package import KeelsonAPIMachinery
package import KeelsonEncoding
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
internal import Synchronization

extension RequestStamp {
  /// The current time, in seconds since 1970. `time` would not do: it lags by up to a kernel tick,
  /// and so dates a request before the second in which it was sent.
  package static var currentSeconds: Int64 {
    let stopped = stoppedSeconds.load(ordering: .relaxed)
    return stopped == 0 ? LinuxClock().wallTime().seconds : stopped
  }

  private static let stoppedSeconds = Atomic<Int64>(0)

  /// Stops the clock of a process that serves a moment of the past, so that ages count from it.
  package static func stopClock(at seconds: Int64) {
    stoppedSeconds.store(seconds, ordering: .relaxed)
  }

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
