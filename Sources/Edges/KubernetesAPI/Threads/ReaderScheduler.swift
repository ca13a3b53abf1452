internal import Member
internal import Primitives
internal import Synchronization

/// Limits and orders the Kubernetes API's use of the member's reader pool.
///
/// The pool is fair between kinds of reads, but does not know which API submitted one. This layer caps the threads that
/// the Kubernetes API occupies, and keeps its backlog out of the pool's queues, where etcd clients would wait behind
/// it. Slow reads have their own concurrency limit, so they cannot block short ones.
final class ReaderScheduler: Sendable {
  /// The queues, which are served round-robin, so that a get does not wait behind a chunk of each of a hundred lists.
  enum Lane: Int, CaseIterable {
    /// A single object, authentication or authorization.
    case single
    /// The start of a list or a watch, or a request with a very large body.
    case bulk
    /// The later chunks of lists and watches.
    case stream
  }

  private let short: ReaderSlots
  private let long: ReaderSlots

  /// The number of keys to count, and of objects to scan, that takes about 50 ms and so is scheduled as slow work.
  static let longCountKeys = 100_000
  static let longReadObjects = 5_000

  init(_ member: Member) {
    // The pool runs four reads at once, of which three may be slow. Leave room for one of each, the slow one for
    // lagging followers.
    short = ReaderSlots(3) { member.runRead($0) }
    long = ReaderSlots(2) { member.runLongRead($0) }
  }

  /// Queues work that may block or be slow. Returns false if the queue is full.
  /// - Parameter isLong: whether the work is slow, and so runs under a separate concurrency limit.
  func run(
    in lane: Lane = .single, isLong: Bool = false, _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    (isLong ? long : short).run(in: lane, body)
  }
}

/// A fixed number of concurrent jobs in the reader pool, and the queues of jobs that wait to run.
private final class ReaderSlots: Sendable {
  private struct State {
    /// The number of jobs submitted to the reader pool.
    var busy = 0
    /// The queued jobs, for each `Lane`.
    var waiting = ReaderScheduler.Lane.allCases.map { _ in WaitingWork() }
    /// The index of the queue that was served last.
    var lastLane = 0

    var waitingCount: Int { waiting.reduce(0) { $0 + $1.count } }

    /// Dequeues a job from the next non-empty queue, in round-robin order.
    mutating func popNext() -> (@Sendable () -> Void)? {
      for _ in waiting.indices {
        lastLane = (lastLane + 1) % waiting.count
        if let body = waiting[lastLane].popFirst() { return body }
      }
      return nil
    }
  }

  private let busyMax: Int
  private let submit: @Sendable (@escaping @Sendable () -> Void) -> Bool
  private let state = Mutex(State())

  /// - Parameter busyMax: the maximum number of concurrent jobs.
  /// - Parameter submit: queues work in the pool, and returns false if the pool's queue is full.
  init(_ busyMax: Int, _ submit: @escaping @Sendable (@escaping @Sendable () -> Void) -> Bool) {
    self.busyMax = busyMax
    self.submit = submit
  }

  func run(in lane: ReaderScheduler.Lane, _ body: @escaping @Sendable () -> Void) -> Bool {
    let startsNow = state.withLock { state -> Bool? in
      if state.busy < busyMax {
        state.busy += 1
        return true
      }
      if state.waitingCount >= KubernetesLimits.waitingObjectReads { return nil }
      state.waiting[lane.rawValue].append(body)
      return false
    }
    guard let startsNow else { return false }
    if !startsNow || submit({ self.work(body) }) { return true }
    // The pool has rejected the job. Jobs that were queued meanwhile are run when the other running jobs finish.
    state.withLock { $0.busy -= 1 }
    return false
  }

  /// Runs `body`, and submits the next job to the pool, where it queues behind the reads of etcd clients.
  private func work(_ body: @Sendable () -> Void) {
    body()
    while let next = takeNext() {
      if submit({ self.work(next) }) { return }
      next()
    }
  }

  /// Dequeues the next job, or decrements the number of running jobs and returns nil.
  private func takeNext() -> (@Sendable () -> Void)? {
    state.withLock { state in
      let next = state.popNext()
      if next == nil { state.busy -= 1 }
      return next
    }
  }
}
