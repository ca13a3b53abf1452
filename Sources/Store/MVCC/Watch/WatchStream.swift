internal import DequeModule
package import KeelsonMemory
public import KeelsonPrimitives
internal import Synchronization

/// The watches of one client stream. Output is pulled, by one caller at a time.
///
/// `create`, `cancel`, `requestProgress` and `close` may be called from any thread. The responses to `create` and
/// `cancel` must be sent before any later output of `next`.
public final class WatchStream: Sendable {
  private let hub: WatchHub
  private let hubIndex: Int
  private let group: WatchGroup?
  private let onReady: @Sendable () -> Void
  private let state: Mutex<WatchStreamState>

  init(
    hub: WatchHub, hubIndex: Int, group: WatchGroup?, onReady: @escaping @Sendable () -> Void
  ) {
    self.hub = hub
    self.hubIndex = hubIndex
    self.group = group
    self.onReady = onReady
    state = Mutex(WatchStreamState(bounds: hub.bounds))
  }

  // MARK: For the client

  /// Creates a watch. The response must be sent before `next` is called again. May call `onReady`.
  /// - Parameter oldest: earlier revisions count as compacted, even if the source still has them.
  public func create(
    _ request: WatchRequest, in partition: WatchPartition? = nil, oldest: Revision = .zero
  ) -> WatchCreationResult {
    var request = request
    if request.keys.key.isEmpty { request.keys.key = [0] }
    guard
      request.keys.isSingleKey || request.keys.isOpen
        || isOrdered(request.keys.key, before: request.keys.end)
    else { return refused(.emptyRange) }
    let handle: WatchHandle
    switch state.withLock({ $0.reserve(request) }) {
    case .success(let reserved): handle = reserved
    case .failure(let refusal): return refused(refusal)
    }
    let token = hub.register(
      request.keys, in: partition, WatchReference(stream: self, handle: handle))
    let complete = hub.source.completeRevision
    let current = hub.source.currentRevision
    let compacted = max(hub.source.compactedRevision, oldest)
    let (id, wakes) = change { state -> (Int64?, Bool) in
      let id = state.start(
        handle, token: token, current: current, complete: complete, compacted: compacted)
      let hasWork =
        !state.behind.isEmpty || !state.cancellations.isEmpty || state.requestedProgress != nil
      return (id, hasWork && state.takeWake())
    }
    guard let id else {
      hub.unregister([token])
      return refused(.closed)
    }
    if wakes { wakeClient() }
    return .created(watchID: id, revision: current)
  }

  private func refused(_ refusal: WatchCreationError) -> WatchCreationResult {
    .refused(reason: refusal.reason, revision: hub.source.currentRevision)
  }

  /// Cancels a watch, so that `next` returns nothing more for it. Returns false if it does not exist. May call
  /// `onReady`.
  public func cancel(_ watchID: Int64) -> Bool {
    let (existed, wakes) = change { state -> (Bool, Bool) in
      guard let slot = state.slotOfID[watchID] else { return (false, false) }
      state.remove(Int(slot))
      return (true, state.requestedProgress != nil && state.takeWake())
    }
    if wakes { wakeClient() }
    return existed
  }

  /// Requests a progress notification for the whole stream. `next` returns it once the stream has a watch and all its
  /// watches have been sent everything up to the current revision. Requests may be coalesced. May call `onReady`.
  public func requestProgress() {
    let current = hub.source.currentRevision
    let isNew = state.withLock { state in
      state.requestedProgress = max(state.requestedProgress ?? .zero, current)
      defer { state.isWaitingForProgress = true }
      return !state.isWaitingForProgress && !state.isClosed
    }
    if isNew { hub.awaitProgress(self) }
    if state.withLock({ $0.takeWake() }) { wakeClient() }
  }

  /// Returns the next output, of at most about `maxBytes`. A larger transaction is returned whole.
  public func next(maxBytes: Int) -> WatchOutput {
    group?.steps += 1
    return change {
      $0.next(
        maxBytes: maxBytes, published: hub.published, source: hub.source, last: group?.lastEvent)
    }
  }

  /// Like `next(maxBytes:)`, but sets `isLast` if the returned events drain the stream, which saves a call that would
  /// return `.none`. `onReady` then signals more output.
  public func next(maxBytes: Int, isLast: inout Bool) -> WatchOutput {
    group?.steps += 1
    let (output, isArmed) = change { state -> (WatchOutput, Bool) in
      let output = state.next(
        maxBytes: maxBytes, published: hub.published, source: hub.source, last: group?.lastEvent)
      guard case .events = output else { return (output, false) }
      return (output, state.armIfDone())
    }
    isLast = isArmed
    return output
  }

  /// Reads events for unsynced watches after `next` returned `.needsHistory`, and otherwise does nothing. May block.
  /// Calls `onReady` when done, unless the client is already awake.
  ///
  /// A very large transaction takes seconds, and is read only if `mayTakeLong` is true.
  /// - Parameter budget: counts what is loaded. Without room there, `onReady` is called once there is some.
  /// - Returns: false if such a transaction was not read. Call again with `mayTakeLong` set.
  @discardableResult
  package func readHistory(mayTakeLong: Bool = true, within budget: MemoryBudget? = nil) -> Bool {
    let isExpected = state.withLock { state in
      defer { if state.history == .requested { state.history = .reading } }
      return state.history == .requested
    }
    if !isExpected { return true }
    guard readSlices(longest: mayTakeLong ? .max : hub.bounds.movedAtOnce, within: budget) else {
      state.withLock { $0.history = .requested }
      return false
    }
    let wakes = state.withLock { state in
      state.history = .idle
      return state.takeWake()
    }
    if wakes { wakeClient() }
    return true
  }

  /// Whether `next` withholds events until there is memory to read them.
  package var isAwaitingMemory: Bool { state.withLock { $0.memoryWait.isWaiting } }

  /// Reads batches of history until there is output, or `WatchLimits.slicesPerRead` is reached. Returns false on
  /// reaching a transaction of more than `longest` events.
  private func readSlices(longest: Int, within budget: MemoryBudget?) -> Bool {
    if longest < .max, state.withLock({ $0.wantsLongResponse }) { return false }
    if makeLongResponse() { return true }
    for _ in 0..<hub.bounds.slicesPerRead {
      let next = state.withLock { $0.isClosed || $0.memoryWait.isWaiting ? nil : $0.catchUp() }
      guard var plan = next else { return true }
      switch readSlice(for: &plan, longest: longest, within: budget) {
      case .noOutput: continue
      case .done: return true
      case .isTooLong: return false
      }
    }
    return true
  }

  private enum SliceOutcome {
    /// No watch matched the events that were read, so read more before waking the client.
    case noOutput
    case done
    /// Nothing was read, because a transaction has too many events.
    case isTooLong
  }

  /// Builds the response for a transaction that is too large for `next` to build inline. Returns false if none is
  /// pending.
  private func makeLongResponse() -> Bool {
    guard let started = state.withLock({ $0.beginLongResponse() }) else { return false }
    var events = started.events
    let response = events.takeTransaction()
    state.withLock { [events] in $0.endLongResponse(started.handle, response, rest: events) }
    return true
  }

  private func readSlice(
    for plan: inout WatchStreamState.CatchUp, longest: Int, within budget: MemoryBudget?
  ) -> SliceOutcome {
    let granted = state.withLock { $0.memoryWait.take() }
    let interests = plan.gatherInterests()
    let memory = granted ?? budget.map { MemoryReservation(for: .response, in: $0) }
    let load = HistoryLoad(memory: memory) { [isWanted = plan.wantsPrevious] record in
      isWanted && interests.cover(record)
    }

    let newest = hub.source.completeRevision
    var isRecent = true
    let slice: WatchEventSlice
    do throws(StoreError) {
      if let recent = hub.source.recentEvents(
        from: plan.from, through: newest, maxEvents: hub.bounds.sliceEvents, longest: longest),
        plan.isComplete(recent)
      {
        slice = recent
      } else {
        isRecent = false
        let history = try hub.source.historyEvents(
          from: plan.from, through: newest, maxEvents: plan.length, longest: longest, load)
        guard let history else {
          // The read is repeated at once, and must not have to wait again.
          if let granted { state.withLock { $0.memoryWait = .granted(granted) } }
          return .isTooLong
        }
        slice = history
      }
    } catch .compacted {
      let floor = hub.source.compactedRevision
      change { $0.cancelCompacted(in: plan, floor: floor) }
      return .noOutput
    } catch {
      if error == .noMemory, let budget {
        awaitMemory(for: load, of: plan, in: budget)
        return .done
      }
      change { $0.cancelAll(in: plan, reason: "the history cannot be read: \(error)") }
      return .done
    }
    invariant(slice.through >= plan.from, "events from \(plan.from) end at \(slice.through)")
    let finds = plan.finds(slice)
    var rest = finds[...]
    while rest.count > hub.bounds.movedAtOnce {
      let some = rest.prefix(hub.bounds.movedAtOnce)
      state.withLock { $0.add(some, of: slice) }
      rest = rest.dropFirst(some.count)
    }
    return state.withLock { [rest] state in
      if isRecent { state.statistics.recentReads += 1 } else { state.statistics.historyReads += 1 }
      state.apply(slice, to: plan, finds: rest)
      return state.ready.isEmpty && !state.behind.isEmpty ? .noOutput : .done
    }
  }

  /// Suspends the catch-up until the budget has room for a read that it has refused.
  private func awaitMemory(
    for load: HistoryLoad, of plan: WatchStreamState.CatchUp, in budget: MemoryBudget
  ) {
    // The events can never be sent. After this error, clients list the keys again.
    if load.bytes > budget.capacity {
      return change { [floor = load.through.next] in $0.cancelCompacted(in: plan, floor: floor) }
    }

    // The size of the records is known only as far as they were read.
    let bytes = min(2 * load.bytes, budget.capacity)
    state.withLock { $0.memoryWait = .waiting }
    budget.whenGranted(bytes, for: .response) { memory in
      let wakes = self.state.withLock { state in
        state.pruneBehind()
        state.memoryWait = state.behind.isEmpty ? .none : memory.map { .granted($0) } ?? .none
        return state.takeWake()
      }
      if wakes { self.wakeClient() }
    }
  }

  /// Cancels all watches and removes the stream from the hub, which otherwise retains it. Idempotent.
  public func close() {
    let statistics = change { state -> WatchStatistics? in
      if state.isClosed { return nil }
      for slot in state.slots.indices where state.slots[slot].isLive { state.remove(slot) }
      state.isClosed = true
      state.memoryWait = .none
      return state.statistics
    }
    if let statistics { hub.forget(hubIndex: hubIndex, statistics: statistics) }
  }

  // MARK: For the hub

  /// Queues events for their watches. Returns true the first time that the current `publish` affects this stream.
  func notify(_ matches: ArraySlice<WatchMatch>) -> Bool {
    state.withLock { state in
      let wasTouched = state.isTouched
      for match in matches {
        state.notify(
          match.target.handle, match.position, isTombstone: match.isTombstone)
      }
      return state.isTouched && !wasTouched
    }
  }

  /// Makes the watches catch up on revisions that could not be published. Returns true the first time that the current
  /// `publish` affects this stream.
  func fallBehind(from revision: Revision, through target: Revision) -> Bool {
    state.withLock { state in
      let wasTouched = state.isTouched
      state.fallBehind(from: revision, through: target)
      return state.isTouched && !wasTouched
    }
  }

  /// Wakes the client to pull the queued events. `isFinished` is false if the hub has more events to publish.
  /// - Returns: the group that the hub must wake after it has processed all streams, if any.
  func endPublication(isFinished: Bool) -> WatchGroup? {
    let wakes = state.withLock { state in
      state.isTouched = !isFinished
      return state.takeWake()
    }
    guard wakes else { return nil }
    if let group { return group.add(onReady) ? group : nil }
    onReady()
    return nil
  }

  private func wakeClient() {
    guard let group else { return onReady() }
    if group.add(onReady) { group.wake() }
  }

  /// Wakes the client if its requested progress notification can be sent. Returns whether a request is still pending.
  func checkProgress(published: Revision) -> Bool {
    let (wakes, waits) = state.withLock { state -> (Bool, Bool) in
      let waits = state.requestedProgress != nil && !state.isClosed
      state.isWaitingForProgress = waits
      return (waits && state.canReportProgress(published) && state.takeWake(), waits)
    }
    if wakes { wakeClient() }
    return waits
  }

  /// Schedules progress notifications for idle watches.
  func reportIdleWatches() {
    if state.withLock({ $0.listIdle() && $0.takeWake() }) { wakeClient() }
  }

  var statistics: WatchStatistics { state.withLock { $0.statistics } }

  /// Mutates the state, then unregisters removed watches from the hub outside the lock.
  private func change<Output: Sendable>(
    _ body: (inout WatchStreamState) -> Output
  ) -> Output {
    let (result, released) = state.withLock { state in
      let result = body(&state)
      let released = state.released
      if !released.isEmpty { state.released = [] }
      return (result, released)
    }
    if !released.isEmpty { hub.unregister(released) }
    return result
  }
}
