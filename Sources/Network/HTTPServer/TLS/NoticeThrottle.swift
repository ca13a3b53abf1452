internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

/// Limits each distinct log message to once a minute, because rejected clients retry and would flood the log.
package final class NoticeThrottle: Sendable {
  private let lastLogged = Mutex<[String: ContinuousClock.Instant]>([:])
  private static let pause = Duration.seconds(60)

  package init() {}

  /// Returns whether a message should be logged now, and if so records it as logged.
  package func isDue(_ notice: String, at now: ContinuousClock.Instant = .now) -> Bool {
    lastLogged.withLock { lastLogged in
      if let last = lastLogged[notice], now - last < Self.pause { return false }
      if lastLogged.count >= TransportLimits.certificateNotices {
        lastLogged = lastLogged.filter { now - $0.value < Self.pause }
        if lastLogged.count >= TransportLimits.certificateNotices { return false }
      }
      lastLogged[notice] = now
      return true
    }
  }
}
