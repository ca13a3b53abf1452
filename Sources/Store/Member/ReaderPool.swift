internal import Glibc
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// The thread pool for reads that may block or be slow, so that they delay neither the event loops nor the apply path.
///
/// Each API has a `FairQueue` for each `Lane`. The queues are served round-robin, so a get does not
/// wait behind a hundred lists. Running work cannot be preempted, so `mayStart` keeps any one user,
/// and any one kind of work, from holding all threads.
///
/// A user's costly work also leaves a processor free, because the kernel may let a woken event loop
/// wait for a whole time slice. A lower priority would instead starve readers that hold locks.
package final class ReaderPool: Sendable {
  package enum Lane: Int, CaseIterable, Sendable {
    /// A few keys, authentication or authorization.
    case short
    /// Thousands of keys, a chunk of a list, or a very large request body.
    case bulk
    /// The later parts of a response, and the events of a watch that catches up.
    case stream
    /// A read that may take seconds.
    case long
  }

  package enum API: Int, CaseIterable, Sendable {
    /// The etcd API, and the member's own reads.
    case etcd
    case kubernetes
  }

  /// The number of reader threads of a member.
  package static let memberThreads = 5

  /// The CPU time above which a step is costly, and for how long that limits its user in its lane.
  static let costlyStep = Duration.milliseconds(2)
  private static let costlyPeriod = Duration.seconds(2)
  /// With more costly users than this, no processor stays free anyway.
  private static let costlyMax = 16

  private struct Queue {
    let api: API
    let lane: Lane
    var waiting = FairQueue()
  }

  /// What a busy thread works on.
  private struct Slot: Equatable {
    let api: API
    let lane: Lane
    let flow: FairQueue.Flow
  }

  private struct State {
    let threadCount: Int
    let processors: Int
    /// The users and lanes with recent costly steps, oldest first.
    var costly: [(slot: Slot, until: ContinuousClock.Instant)] = []
    var queues = API.allCases.flatMap { api in Lane.allCases.map { Queue(api: api, lane: $0) } }
    var running: [Slot] = []
    /// The indexes of the queues that were served last, among those of long reads and among the others.
    var lastServed = (long: 0, other: 0)
    /// Idle threads that have not been woken yet. The list shares the lock with the queues. Otherwise a read could wake
    /// a thread that has just become busy, and wait for it while the other threads sleep.
    var idle: [FutexSignal] = []
    var isClosed = false

    /// Returns whether work may start beside the work that is running.
    private func mayStart(_ new: Slot) -> Bool {
      if isClosed || running.isEmpty { return true }
      func has(_ limit: Int, _ isCounted: (Slot) -> Bool) -> Bool {
        isCounted(new) && running.count(where: isCounted) >= limit
      }
      let longMax = min(3, threadCount - 1)
      if has(longMax, { $0.lane == .long }) { return false }
      if costly.contains(where: { $0.slot == new }), has(max(1, processors - 1), { $0 == new }) {
        return false
      }
      if new.api == .etcd {
        if new.flow == .shared { return true }
        if has(longMax - 1, { $0.flow == new.flow && $0.lane == .long }) { return false }
        return !has(threadCount - 1, { $0.flow == new.flow })
      }

      // The Kubernetes API leaves room for a lagging follower, for the etcd API, and for its gets.
      if has(longMax - 1, { $0.api == new.api && $0.lane == .long }) { return false }
      if has(threadCount - 1, { $0.api == new.api && $0.lane != .long }) { return false }
      if has(threadCount - 2, { $0.api == new.api && ($0.lane == .bulk || $0.lane == .stream) }) {
        return false
      }
      if new.flow == .shared { return true }

      // One user stays a thread below each of these limits.
      if has(longMax - 2, { $0.flow == new.flow && $0.lane == .long }) { return false }
      if has(threadCount - 2, { $0.flow == new.flow }) { return false }
      return !has(threadCount - 3, { $0.flow == new.flow && $0.lane != .short })
    }

    private func next(isLong: Bool) -> (queue: Int, turn: Int)? {
      let last = isLong ? lastServed.long : lastServed.other
      for offset in 1...queues.count {
        let index = (last + offset) % queues.count
        let (api, lane) = (queues[index].api, queues[index].lane)
        // If the lane has room, only users who hold threads are passed over, so the search is short.
        guard (lane == .long) == isLong, queues[index].waiting.count > 0,
          mayStart(Slot(api: api, lane: lane, flow: .shared)),
          let turn = queues[index].waiting.nextTurn(where: {
            mayStart(Slot(api: api, lane: lane, flow: $0))
          })
        else { continue }
        return (index, turn)
      }
      return nil
    }

    /// Dequeues the next read. Long reads go last, but one always runs, or they could starve.
    mutating func take() -> (body: @Sendable () -> Void, slot: Slot)? {
      let long = next(isLong: true)
      let isLongDue = long != nil && !running.contains { $0.lane == .long }
      guard let (index, turn) = isLongDue ? long : next(isLong: false) ?? long else { return nil }
      if index == long?.queue { lastServed.long = index } else { lastServed.other = index }

      let (flow, body) = queues[index].waiting.take(turn: turn)
      let slot = Slot(api: queues[index].api, lane: queues[index].lane, flow: flow)
      running.append(slot)
      return (body, slot)
    }

    mutating func finish(_ slot: Slot, isCostly: Bool) {
      if let index = running.firstIndex(of: slot) { running.remove(at: index) }
      if costly.isEmpty, !isCostly { return }

      let now = ContinuousClock.now
      costly.removeAll { $0.until < now || isCostly && $0.slot == slot }
      if isCostly { costly.append((slot, now + ReaderPool.costlyPeriod)) }
      if costly.count > ReaderPool.costlyMax { costly.removeFirst() }
    }

    /// Returns an idle thread to wake, if any work may start.
    mutating func threadToWake() -> FutexSignal? {
      if idle.isEmpty || (next(isLong: false) ?? next(isLong: true)) == nil { return nil }
      return idle.popLast()
    }
  }

  private let state: Mutex<State>
  /// One wake-up signal for each thread.
  private let signals: [FutexSignal]
  private let threads = Mutex<[MemberThread]>([])

  init(threads count: Int, processors: Int = ResourceLimits.present.threads) throws(MemberError) {
    state = Mutex(State(threadCount: count, processors: processors))
    signals = (0..<count).map { _ in FutexSignal() }
    for signal in signals {
      let thread = try MemberThread("keelson-read") { [self] in work(signal) }
      threads.withLock { $0.append(thread) }
    }
  }

  /// The number of reads that wait for a thread.
  package var waitingCount: Int { state.withLock { $0.queues.reduce(0) { $0 + $1.waiting.count } } }

  /// Queues `body`. Returns false if its queue rejects it, or the pool is closed.
  package func run(
    in lane: Lane = .short, for api: API = .etcd, of flow: FairQueue.Flow = .shared,
    step: FairQueue.Step = .single, queuedMax: Int = MemberLimits.waitingReads,
    _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    let index = api.rawValue * Lane.allCases.count + lane.rawValue
    let (isAccepted, idle) = state.withLock { state -> (Bool, FutexSignal?) in
      guard !state.isClosed,
        state.queues[index].waiting.append(step, of: flow, countMax: queuedMax, body)
      else { return (false, nil) }
      return (true, state.threadToWake())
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

  /// The calling thread's CPU time. Waiting for the disk does not make a step costly.
  static var threadTime: Duration {
    var time = timespec()
    unsafe clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return .nanoseconds(time.tv_sec * 1_000_000_000 + time.tv_nsec)
  }

  private func work(_ signal: FutexSignal) {
    var finished: Slot?
    var (isCostly, lastTime) = (false, Duration.zero)
    while true {
      let (next, other, isClosed) = state.withLock { state in
        if let finished { state.finish(finished, isCostly: isCostly) }
        let next = state.take()
        // A wake-up may be spurious, so this thread may still be in the list.
        state.idle.removeAll { $0 === signal }
        if next == nil { state.idle.append(signal) }
        // The finished work may have held back two reads: one of its user, and one of its lane.
        return (next, next == nil ? nil : state.threadToWake(), state.isClosed)
      }
      other?.signal()
      finished = next?.slot
      if let next {
        next.body()
        let time = Self.threadTime
        isCostly = next.slot.flow != .shared && time - lastTime > Self.costlyStep
        lastTime = time
      } else if isClosed {
        return
      } else {
        signal.wait(timeoutNanoseconds: nil)
      }
    }
  }
}
