internal import KeelsonEnvironment
internal import KeelsonWriteAheadLog
internal import Synchronization

/// Runs the replica's loop. Between iterations the thread writes the log, and if that is slow, a
/// second thread takes over the loop (`SyncRelay`). If the replica is idle, an iteration may also
/// run inline on a request's thread.
final class ReplicaThread: Sendable {
  private let loop: Mutex<ReplicaLoop>
  private let queue: SubmissionQueue
  private let relay: SyncRelay

  init(_ loop: consuming sending ReplicaLoop) {
    queue = loop.shared.queue
    relay = SyncRelay(clock: loop.clock)
    self.loop = Mutex(loop)
  }

  /// Runs until the queue is closed and empty.
  func run() {
    while true {
      switch loop.withLock({ $0.runThreadIteration() }) {
      case .iterate: break
      case .write(let write):
        if relay.run({ write.run() }) { break }
        // The other thread has taken over, and must learn that the write is done.
        queue.signal()
        guard relay.standBy() else { return }
      case .sleep(let nanoseconds): queue.wait(timeoutNanoseconds: nanoseconds)
      case .end: return relay.close()
      }
    }
  }

  /// Runs the second thread, which waits until a slow write blocks the first.
  func standBy() {
    if relay.standBy() { run() }
  }

  /// Runs the loop once on the caller's thread, unless it is running or that is not worthwhile.
  /// - Returns: whether the loop ran. If not, the caller must wake the replica thread.
  func runInlineIteration(_ reason: InlineIterationRunner.Reason) -> Bool {
    loop.withLockIfAvailable { $0.runInlineIteration(reason) } ?? false
  }
}
