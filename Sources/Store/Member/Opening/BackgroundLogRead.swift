internal import KeelsonStorage
internal import KeelsonWriteAheadLog
internal import Synchronization

/// Reads the log on a background thread while the caller opens the engine.
///
/// The two overlap well: reading the log is I/O-bound, and loading the engine is CPU-bound.
final class BackgroundLogRead: PendingLogRead {
  private final class Outcome: Sendable {
    let result = Mutex<Result<ScannedLog, LogError>?>(nil)
  }

  private let outcome = Outcome()
  private let read: @Sendable () throws(LogError) -> ScannedLog
  private let thread: MemberThread?

  /// Starts reading. If no thread can be started, `take` reads synchronously.
  init(_ read: @escaping @Sendable () throws(LogError) -> ScannedLog) {
    self.read = read
    thread = try? MemberThread("keelson-log-in") { [outcome] in
      let result = Result(catching: read)
      outcome.result.withLock { $0 = result }
    }
  }

  /// Waits for the read, and returns its result. Call it only once.
  func take() throws(LogError) -> ScannedLog {
    thread?.join()
    guard let result = outcome.result.withLock({ $0.take() }) else { return try read() }
    return try result.get()
  }

  /// Waits for the read and discards its result, which releases the lock on the log's directory.
  func drop() {
    thread?.join()
    outcome.result.withLock { $0 = nil }
  }
}
