internal import Dispatch
internal import Synchronization

/// The memory that all requests of a member share (docs/adr/0057-memory-budget.md). Thread-safe.
///
/// A request waits for memory before it starts its work. Work that is under way never waits: it gets more at once, or
/// does without. Every wait ends after a timeout.
package final class MemoryBudget: Sendable {
  /// The place of a request in a queue.
  package struct Ticket: Sendable {
    fileprivate let number: UInt64
    fileprivate let use: MemoryUse
  }

  package enum Admission: Sendable {
    case granted(MemoryReservation)
    case queued(Ticket)
    /// The queue is full.
    case refused
  }

  package struct Statistics: Sendable {
    /// The requests that wait now.
    package var waiting = 0
    /// The requests that have had to wait.
    package var delayed = 0
    /// The requests that have found the queue full, or have waited in vain.
    package var refused = 0
  }

  private struct State {
    var accounts: MemoryAccounts
    var statistics = Statistics()
    var onWait: @Sendable () -> Void = {}
  }

  private static var retryDelay: DispatchTimeInterval { .milliseconds(100) }

  private let state: Mutex<State>
  private let timeout: DispatchTimeInterval
  // Connections use these for every response, and so must not need the lock.
  private let capacityBytes: Atomic<Int>
  private let unsentBytes = Atomic(0)
  private let mayHaveWaiters = Atomic(false)
  private let areResponsesAwaited = Atomic(false)

  package init(capacity: Int, waitMilliseconds: Int = 1_000 * MemoryLimits.memoryWaitSeconds) {
    state = Mutex(State(accounts: MemoryAccounts(capacity: capacity)))
    capacityBytes = Atomic(capacity)
    timeout = .milliseconds(waitMilliseconds)
  }

  /// The size of the budget in bytes. Lowering it takes nothing from those that hold memory.
  package var capacity: Int {
    get { capacityBytes.load(ordering: .relaxed) }
    set { if capacityBytes.exchange(newValue, ordering: .relaxed) != newValue { update { _ in } } }
  }

  /// The most bytes that one request can get.
  package var largest: Int { MemoryAccounts.commonBytes(of: capacity) }

  /// The most bytes that several request bodies may have together.
  package var bodyBytesMax: Int { MemoryUse.body.ownBytes(of: capacity) }

  package func bytes(of use: MemoryUse) -> Int { update { $0.accounts.bytes(of: use) } }

  package var statistics: Statistics {
    state.withLock { state in
      var statistics = state.statistics
      statistics.waiting = state.accounts.waiterCount
      return statistics
    }
  }

  /// Sets the closure that is called, on any thread, whenever a request starts to wait.
  package func observeWaits(_ observer: @escaping @Sendable () -> Void) {
    state.withLock { $0.onWait = observer }
  }

  // MARK: Reserving

  /// Reserves memory, or queues the request. One that wants nearly the whole budget gets less.
  /// - Parameters:
  ///   - flow: identifies the user or connection, which take turns.
  ///   - completion: called once for a queued request, with nil after the timeout. It runs on the thread that has
  ///     released memory, which may hold locks, so it must only pass the work on.
  package func request(
    _ bytes: Int, for use: MemoryUse, flow: Int? = nil,
    waitingMax: Int = MemoryLimits.memoryWaiters,
    completion: @escaping @Sendable (MemoryReservation?) -> Void
  ) -> Admission {
    // Parked bodies must fit beside it, because their requests may wait behind it.
    let bytes = min(bytes, largest - (MemoryUse.parked.ceiling(of: capacity) ?? 0))
    let admission = update(mayQueue: true) { state -> Admission in
      if state.accounts.admits(bytes, use) {
        state.accounts.add(bytes, to: use)
        return .granted(MemoryReservation(self, use, granted: bytes))
      }

      let ticket = Ticket(number: UInt64(state.statistics.delayed), use: use)
      let waiter = MemoryAccounts.Waiter(
        ticket: ticket.number, bytes: bytes, use: use, flow: flow, completion: completion)
      guard state.accounts.enqueue(waiter, waitingMax: waitingMax) else {
        state.statistics.refused += 1
        return .refused
      }
      state.statistics.delayed += 1
      return .queued(ticket)
    }

    if case .queued(let ticket) = admission {
      DispatchQueue.global().asyncAfter(deadline: .now() + timeout) { [weak self] in
        self?.expire(ticket)
      }
      state.withLock { $0.onWait }()
    }
    return admission
  }

  /// Reserves memory for work that is retried until it has some. The completion runs on another thread
  /// and under no lock, with nil if the wait was in vain.
  package func whenGranted(
    _ bytes: Int, for use: MemoryUse, _ completion: @escaping @Sendable (MemoryReservation?) -> Void
  ) {
    let conclude: @Sendable (MemoryReservation?) -> Void = { memory in
      // The holder needs all of it, even if the budget has granted less.
      memory?.settle(at: bytes)
      completion(memory)
    }
    let queue = DispatchQueue.global()
    switch request(bytes, for: use, completion: { memory in queue.async { conclude(memory) } }) {
    case .granted(let memory): queue.async { conclude(memory) }
    case .queued: break
    case .refused: queue.asyncAfter(deadline: .now() + Self.retryDelay) { conclude(nil) }
    }
  }

  /// Takes a request out of its queue, if it still waits. Its completion is then not called.
  package func withdraw(_ ticket: Ticket) {
    _ = update { $0.accounts.withdraw(ticket.number, from: ticket.use) }
  }

  private func expire(_ ticket: Ticket) {
    let waiter = update { state in
      let waiter = state.accounts.withdraw(ticket.number, from: ticket.use)
      if waiter != nil { state.statistics.refused += 1 }
      return waiter
    }
    waiter?.completion(nil)
  }

  /// Reserves memory for work that is under way. Returns nil if there is no room now.
  package func take(_ bytes: Int, for use: MemoryUse) -> MemoryReservation? {
    let reservation = MemoryReservation(for: use, in: self)
    return reservation.grow(by: bytes) ? reservation : nil
  }

  /// Counts memory that is already allocated, even beyond the budget, so that later requests wait.
  package func hold(_ bytes: Int, for use: MemoryUse) -> MemoryReservation {
    change(use, by: bytes)
    return MemoryReservation(self, use, granted: bytes)
  }

  /// - Parameter yields: whether the requests that wait come first.
  func add(_ bytes: Int, to use: MemoryUse, yields: Bool) -> Bool {
    update { state in
      let hasRoom = yields ? state.accounts.admits(bytes, use) : state.accounts.fits(bytes, use)
      if hasRoom { state.accounts.add(bytes, to: use) }
      return hasRoom
    }
  }

  func change(_ use: MemoryUse, by bytes: Int) {
    if bytes != 0 { update { $0.accounts.add(bytes, to: use) } }
  }

  // MARK: Unsent responses

  /// Counts the bytes that a connection has queued, or has sent if negative. Cost: no lock, unless requests wait.
  package func addUnsent(_ bytes: Int) {
    unsentBytes.add(bytes, ordering: .sequentiallyConsistent)
    if mayHaveWaiters.load(ordering: .sequentiallyConsistent) { update { _ in } }
  }

  /// Whether responses hold so much that clients which do not read theirs should be disconnected.
  package var isCrowdedByResponses: Bool {
    unsentBytes.load(ordering: .relaxed) > capacity / 4
      || areResponsesAwaited.load(ordering: .relaxed)
  }

  /// Changes the accounts, and then gives memory to the requests that it now suffices for.
  private func update<Result: Sendable>(mayQueue: Bool = false, _ body: (inout State) -> Result)
    -> Result
  {
    let (result, granted) = state.withLock { state in
      // A connection that sends bytes after they are read here must see that a request may wait for them.
      if mayQueue { mayHaveWaiters.store(true, ordering: .sequentiallyConsistent) }
      state.accounts.unsentBytes = unsentBytes.load(ordering: .sequentiallyConsistent)
      state.accounts.capacity = capacity

      let result = body(&state)
      let granted = state.accounts.grant()
      mayHaveWaiters.store(state.accounts.waiterCount > 0, ordering: .sequentiallyConsistent)
      areResponsesAwaited.store(state.accounts.areResponsesAwaited, ordering: .relaxed)
      return (result, granted)
    }
    for waiter in granted {
      waiter.completion(MemoryReservation(self, waiter.use, granted: waiter.bytes))
    }
    return result
  }
}
