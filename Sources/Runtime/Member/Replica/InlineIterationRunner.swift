internal import Synchronization

/// Lets a thread that has queued work run the replica's iteration inline. Thread-safe.
final class InlineIterationRunner: Sendable {
  /// What the caller has queued.
  enum Reason {
    /// A submission in a single-member cluster.
    case submission
    /// Linearizable reads that a quorum must confirm.
    case reads
    /// Peer messages about such reads.
    case messages
  }

  /// Cleared when the member stops, because the replica holds the lock on the log's directory.
  private let replica = Mutex<ReplicaThread?>(nil)

  /// Enables inline iterations.
  func open(_ thread: ReplicaThread) { replica.withLock { $0 = thread } }

  /// Disables inline iterations, and waits for a running one.
  func close() { replica.withLock { $0 = nil } }

  /// Runs an iteration for the queued work on the caller's thread, unless one is already running.
  /// - Returns: whether it ran. If not, the caller must wake the replica thread.
  func runIteration(_ reason: Reason) -> Bool {
    replica.withLockIfAvailable { $0?.runInlineIteration(reason) ?? false } ?? false
  }
}
