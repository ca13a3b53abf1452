internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Reads the log for lagging followers. It has a thread of its own, so that neither the replica nor
/// the clients' reads wait for it. Thread-safe.
final class FollowerReader: Sendable {
  private struct State {
    /// At most one read for each member, oldest first.
    var reads: [FollowerRead] = []
    var isStopping = false
  }

  private let state = Mutex(State())
  private let wake = FutexSignal()

  func add(_ read: FollowerRead) {
    state.withLock { state in
      state.reads.removeAll { $0.member == read.member }
      state.reads.append(read)
    }
    wake.signal()
  }

  /// Runs the reads until `stop`.
  func run(reportingTo queue: SubmissionQueue) {
    while !state.withLock({ $0.isStopping }) {
      if let read = state.withLock({ $0.reads.isEmpty ? nil : $0.reads.removeFirst() }) {
        queue.add(.logRead(read.run()))
      } else {
        wake.wait(timeoutNanoseconds: nil)
      }
    }
  }

  func stop() {
    state.withLock { $0 = State(isStopping: true) }
    wake.signal()
  }
}
