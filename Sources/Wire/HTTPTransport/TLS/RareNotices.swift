internal import Primitives
internal import Synchronization

/// Lets each notice through once a minute: who is refused tries again, and must not fill the log.
final class RareNotices: Sendable {
  private let told = Mutex<[String: ContinuousClock.Instant]>([:])
  private static let pause = Duration.seconds(60)

  /// Whether a notice is to be told now; then it counts as told.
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
