internal import Primitives
internal import Synchronization

/// Limits each distinct log message to once a minute, because rejected clients retry and would flood the log.
final class RareNotices: Sendable {
  private let told = Mutex<[String: ContinuousClock.Instant]>([:])
  private static let pause = Duration.seconds(60)

  /// Returns whether a message should be logged now, and if so records it as logged.
  func isDue(_ notice: String, at now: ContinuousClock.Instant = .now) -> Bool {
    told.withLock { told in
      if let last = told[notice], now - last < Self.pause { return false }
      if told.count >= TransportLimits.certificateNotices {
        told = told.filter { now - $0.value < Self.pause }
        if told.count >= TransportLimits.certificateNotices { return false }
      }
      told[notice] = now
      return true
    }
  }
}
