internal import Synchronization

/// Lets a thread that has queued work run the replica's loop once, instead of waking the replica thread. Thread-safe.
final class InlineIterationRunner: Sendable {
  /// What the caller has queued.
  enum Reason {
    /// A client request in a single-member cluster.
    case submission
    /// Linearizable reads that a quorum must confirm.
    case reads
    /// Peer messages that confirm linearizable reads.
    case messages
  }

  /// The replica's loop. Cleared when the member stops, to release the replica's lock on the log directory.
  private let replica = Mutex<ReplicaThread?>(nil)

  /// Allows other threads to run the replica's loop.
  func open(_ thread: ReplicaThread) { replica.withLock { $0 = thread } }

  /// Stops other threads from running the replica's loop, and waits for one that is running it.
  func close() { replica.withLock { $0 = nil } }

  /// Runs the replica's loop once on the caller's thread, unless it is already running.
  /// - Returns: whether it ran. If not, the caller must wake the replica thread.
  func runIteration(_ reason: Reason) -> Bool {
    replica.withLockIfAvailable { $0?.runInlineIteration(reason) ?? false } ?? false
  }
}
