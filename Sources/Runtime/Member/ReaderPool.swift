internal import DequeModule
internal import Synchronization

/// The thread pool for reads that may block or be slow, so that they delay neither the event loops nor the apply path.
///
/// Each API has one queue for each `Lane`. The queues are served round-robin, so a get does not wait behind a hundred
/// lists or watch chunks. Long reads never occupy all threads, and neither do the other reads of the Kubernetes API.
package final class ReaderPool: Sendable {
  package enum Lane: Int, CaseIterable, Sendable {
    /// A few keys, authentication or authorization.
    case short
    /// Thousands of keys, the start of a list or a watch, or a very large request body.
    case bulk
    /// The later chunks of lists and watches.
    case stream
    /// A read that may take seconds.
    case long
  }

  package enum API: Int, CaseIterable, Sendable {
    /// The etcd API, and the member's own reads.
    case etcd
    case kubernetes
  }

  private struct Queue {
    let api: API
    let isLong: Bool
    var waiting = Deque<@Sendable () -> Void>()
    var running = 0
  }

  private struct State {
    let threadCount: Int
    var queues = API.allCases.flatMap { api in
      Lane.allCases.map { Queue(api: api, isLong: $0 == .long) }
    }
    /// The indexes of the queues that were served last, among those of long reads and among the others.
    var lastServed = (long: 0, other: 0)
    /// Idle threads that have not been woken yet. The list shares the lock with the queues. Otherwise a read could wake
    /// a thread that has just become busy, and wait for it while the other threads sleep.
    var idle: [FutexSignal] = []
    var isClosed = false

    func running(isLong: Bool, of api: API? = nil) -> Int {
      queues.reduce(0) { $1.isLong == isLong && $1.api == api ?? $1.api ? $0 + $1.running : $0 }
    }

    /// Whether a read of the queue may start. The Kubernetes API leaves one slot for a long read to lagging followers.
    func mayStart(_ index: Int) -> Bool {
      let (api, isLong) = (queues[index].api, queues[index].isLong)
      if isClosed { return true }
      if isLong, running(isLong: true) >= threadCount - 1 { return false }
      return api == .etcd || running(isLong: isLong, of: api) < threadCount - (isLong ? 2 : 1)
    }

    private func nextQueue(isLong: Bool) -> Int? {
      let last = isLong ? lastServed.long : lastServed.other
      return (last + 1...last + queues.count).lazy.map { $0 % queues.count }.first {
        queues[$0].isLong == isLong && !queues[$0].waiting.isEmpty && mayStart($0)
      }
    }

    /// Dequeues the next read. Long reads go last, except that one always runs, because they could otherwise starve.
    mutating func take() -> (body: @Sendable () -> Void, queue: Int)? {
      let long = nextQueue(isLong: true)
      let isLongDue = long != nil && running(isLong: true) == 0
      guard let index = isLongDue ? long : nextQueue(isLong: false) ?? long else { return nil }
      if index == long { lastServed.long = index } else { lastServed.other = index }
      queues[index].running += 1
      return (queues[index].waiting.removeFirst(), index)
    }
  }

  private let state: Mutex<State>
  /// One wake-up signal for each thread.
  private let signals: [FutexSignal]
  private let threads = Mutex<[MemberThread]>([])

  init(threads count: Int) throws(MemberError) {
    state = Mutex(State(threadCount: count))
    signals = (0..<count).map { _ in FutexSignal() }
    for signal in signals {
      let thread = try MemberThread("keelson-read") { [self] in work(signal) }
      threads.withLock { $0.append(thread) }
    }
  }

  /// Queues `body`. Returns false if `queuedMax` reads wait in its queue, or the pool is closed.
  package func run(
    in lane: Lane = .short, for api: API = .etcd, queuedMax: Int = MemberLimits.waitingReads,
    _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    let index = api.rawValue * Lane.allCases.count + lane.rawValue
    let (isAccepted, idle) = state.withLock { state -> (Bool, FutexSignal?) in
      if state.isClosed || state.queues[index].waiting.count >= queuedMax { return (false, nil) }
      state.queues[index].waiting.append(body)
      return (true, state.mayStart(index) ? state.idle.popLast() : nil)
    }
    idle?.signal()
    return isAccepted
  }

  /// Drains the queues, and joins the threads.
  func close() {
    state.withLock { $0.isClosed = true }
    for signal in signals { signal.signal() }
    for thread in threads.withLock({ $0 }) { thread.join() }
  }

  private func work(_ signal: FutexSignal) {
    var finished: Int?
    while true {
      let (next, isClosed) = state.withLock { state in
        if let finished { state.queues[finished].running -= 1 }
        let next = state.take()
        // A wake-up may be spurious, so this thread may still be in the list.
        state.idle.removeAll { $0 === signal }
        if next == nil { state.idle.append(signal) }
        return (next, state.isClosed)
      }
      finished = next?.queue
      if let next {
        next.body()
      } else if isClosed {
        return
      } else {
        signal.wait(timeoutNanoseconds: nil)
      }
    }
  }
}
