internal import DequeModule
internal import KeelsonPrimitives

/// A very large transaction must be sent as one response, which is slow to build. So a thread that may block builds it,
/// without holding the stream lock.
extension WatchStreamState {
  /// Whether no response for a very large transaction is requested, being built, or waiting to be sent.
  var hasNoLongResponse: Bool { if case .none = longResponse { true } else { false } }

  /// Whether the response for a very large transaction is waiting for `readHistory` to build it.
  var wantsLongResponse: Bool { if case .wanted = longResponse { true } else { false } }

  /// Returns whether a watch's next transaction is so large that `readHistory` must build its response, and requests
  /// that unless another such response is pending.
  mutating func leavesResponse(to handle: WatchHandle, in slot: Int) -> Bool {
    switch longResponse {
    case .wanted(handle), .inProgress(handle): return true
    case .none: break
    // Only one response for a very large transaction is built at a time.
    case .wanted, .inProgress, .made: return beginsLong(slots[slot].fetched)
    }
    guard beginsLong(slots[slot].fetched) else { return false }
    longResponse = .wanted(handle)
    return true
  }

  private func beginsLong(_ events: Deque<WatchEvent>) -> Bool {
    events.count > bounds.movedAtOnce
      && events[bounds.movedAtOnce].revision.main == events[0].revision.main
  }

  /// Removes and returns the fetched events of the watch whose large response is to be built.
  mutating func beginLongResponse() -> (handle: WatchHandle, events: Deque<WatchEvent>)? {
    guard case .wanted(let handle) = longResponse, let slot = live(handle) else { return nil }
    longResponse = .inProgress(handle)
    let events = slots[slot].fetched
    slots[slot].fetched = Deque()
    statistics.pendingEvents -= events.count
    return (handle, events)
  }

  /// Stores a built response for `next` to send, and returns the remaining events to the watch.
  mutating func endLongResponse(
    _ handle: WatchHandle, _ events: [WatchEvent], rest: Deque<WatchEvent>
  ) {
    // The watch may have been canceled in the meantime.
    guard case .inProgress(handle) = longResponse, let slot = live(handle), let last = events.last
    else { return }
    slots[slot].fetched = rest
    statistics.pendingEvents += events.count + rest.count
    let revision = last.revision.main
    longResponse = .made(
      LongResponse(
        handle: handle,
        revision: rest.isEmpty ? max(slots[slot].fetchedThrough, revision) : revision,
        events: events))
  }

  /// Removes and returns the response that `readHistory` built, if it is ready.
  mutating func takeLongResponse() -> LongResponse? {
    guard case .made(let response) = longResponse else { return nil }
    longResponse = .none
    statistics.pendingEvents -= response.events.count
    return response
  }

  /// Discards the large response that is pending for a canceled watch.
  mutating func dropLongResponse(to handle: WatchHandle) {
    switch longResponse {
    case .wanted(handle), .inProgress(handle): longResponse = .none
    case .made(let response) where response.handle == handle: _ = takeLongResponse()
    case .none, .wanted, .inProgress, .made: break
    }
  }
}

extension Deque<WatchEvent> {
  /// Removes and returns the events of the first transaction.
  mutating func takeTransaction() -> [WatchEvent] {
    guard let revision = first?.revision.main else { return [] }
    let events = Array(prefix { $0.revision.main == revision })
    removeFirst(events.count)
    return events
  }
}
