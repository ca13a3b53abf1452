internal import DequeModule
internal import KeelsonPrimitives

extension WatchStreamState {
  /// Returns the next output. `published` must have been read with the lock held, so that every event up to it is
  /// queued.
  /// - Parameter last: the calling thread's cache of the last event.
  mutating func next(
    maxBytes: Int, published: Revision, source: any WatchSource, last: LastWatchEvent? = nil
  ) -> WatchOutput {
    if isClosed { return .none }
    if let output = nextFragment() { return output }
    if let response = takeLongResponse() {
      return output(Int(response.handle.slot), response.events[...], response.revision)
    }
    for round in 0..<3 {
      if let canceled = cancellations.popFirst() {
        return .canceled(
          watchID: canceled.id, revision: source.currentRevision,
          compactRevision: canceled.compactRevision, reason: canceled.reason)
      }
      if let output = nextEvents(maxBytes, published, source, last) { return output }
      guard round < 2, catchUpFromRecent(source) else { break }
    }
    if let output = nextProgress(published) { return output }
    isArmed = true
    pruneBehind()
    if wantsLongResponse || !behind.isEmpty && !memoryWait.isWaiting, history != .reading {
      history = .requested
      return .needsHistory
    }
    return .none
  }

  // MARK: Events

  /// Returns events of the longest-waiting watch that can send any.
  private mutating func nextEvents(
    _ maxBytes: Int, _ published: Revision, _ source: any WatchSource, _ last: LastWatchEvent?
  ) -> WatchOutput? {
    var remaining = ready.count
    while remaining > 0, let handle = ready.popFirst() {
      remaining -= 1
      guard let slot = live(handle) else { continue }
      slots[slot].isListedReady = false
      // Events that a reader thread is still adding may end inside a transaction.
      let isBeingRead = history == .reading && slots[slot].phase == .behind
      if isBeingRead || leavesResponse(to: handle, in: slot) {
        listReady(slot)
        continue
      }
      if let last, let output = takeOnly(slot, published, source, last) { return output }
      let batch =
        slots[slot].fetched.isEmpty
        ? takeQueued(slot, maxBytes, published, source) : takeFetched(slot, maxBytes)
      if !slots[slot].fetched.isEmpty || !slots[slot].queue.isEmpty { listReady(slot) }
      if let batch { return output(slot, batch.events, batch.revision) }
    }
    return nil
  }

  /// The fast path for a watch with exactly one queued event, which is the common case.
  private mutating func takeOnly(
    _ slot: Int, _ published: Revision, _ source: any WatchSource, _ last: LastWatchEvent
  ) -> WatchOutput? {
    guard slots[slot].queue.count == 1, slots[slot].fetched.isEmpty,
      let position = slots[slot].queue.first, position.main <= published,
      let events = last.events(
        at: position, withPrevious: slots[slot].request.previous, in: source)
    else { return nil }
    slots[slot].queue.removeFirst()
    pendingPositions -= 1
    statistics.pendingEvents -= 1
    statistics.deliveredEvents += 1
    note(published, sentOn: slot)
    return .events(
      watchID: slots[slot].id, revision: published, events: events, isFragment: false)
  }

  private mutating func note(_ revision: Revision, sentOn slot: Int) {
    slots[slot].hasSentEvents = true
    sentThrough = max(sentThrough, revision)
  }

  /// Dequeues events that were read during catch-up.
  private mutating func takeFetched(_ slot: Int, _ maxBytes: Int) -> (
    events: ArraySlice<WatchEvent>, revision: Revision
  )? {
    let count = Self.wholeTransactions(slots[slot].fetched, maxBytes: maxBytes)
    let events = ArraySlice(slots[slot].fetched.prefix(count))
    let isAll = count == slots[slot].fetched.count
    // A deque keeps its capacity, which a catch-up can make large.
    if isAll { slots[slot].fetched = [] } else { slots[slot].fetched.removeFirst(count) }
    statistics.pendingEvents -= events.count
    guard let last = events.last else { return nil }
    return (
      events, isAll ? max(slots[slot].fetchedThrough, last.revision.main) : last.revision.main
    )
  }

  /// Dequeues a watch's published events. If they have been evicted from memory, the watch becomes unsynced.
  private mutating func takeQueued(
    _ slot: Int, _ maxBytes: Int, _ published: Revision, _ source: any WatchSource
  ) -> (events: ArraySlice<WatchEvent>, revision: Revision)? {
    let count = Self.wholeTransactions(
      slots[slot].queue, atMost: bounds.lookup, published: published)
    guard count > 0, let last = slots[slot].queue.last else { return nil }
    guard let found = source.recentEvents(at: ArraySlice(slots[slot].queue.prefix(count))) else {
      fallBehind(slot, firstMissed: last.main, target: last.main)
      return nil
    }
    invariant(found.count == count, "\(count) events were requested, \(found.count) found")
    let isPlain = !slots[slot].request.previous
    if !isPlain, found.contains(where: \.lacksPreviousValue) {
      // Evicted previous values must be read on a thread that may block on the engine.
      fallBehind(slot, firstMissed: last.main, target: last.main)
      return nil
    }
    let all = isPlain ? found.map(\.withoutPrevious) : found
    let taken = all.prefix(Self.wholeTransactions(all[...], maxBytes: maxBytes))
    slots[slot].queue.removeFirst(taken.count)
    // Free the buffer that a burst of events has grown.
    if taken.count > 64, slots[slot].queue.isEmpty { slots[slot].queue = [] }
    pendingPositions -= taken.count
    statistics.pendingEvents -= taken.count
    guard let lastTaken = taken.last?.revision.main else { return nil }
    let isAll = slots[slot].queue.first.map { $0.main > published } ?? true
    return (taken, isAll ? max(published, lastTaken) : lastTaken)
  }

  private mutating func output(
    _ slot: Int, _ events: ArraySlice<WatchEvent>, _ revision: Revision
  ) -> WatchOutput {
    note(revision, sentOn: slot)
    let id = slots[slot].id
    if slots[slot].request.fragment {
      fragments = OpenFragments(id: id, revision: revision, events: events)
      statistics.pendingEvents += events.count
      if let first = nextFragment() { return first }
    }
    statistics.deliveredEvents += UInt64(events.count)
    return .events(watchID: id, revision: revision, events: Array(events), isFragment: false)
  }

  /// Returns the next fragment of a fragmented response. No other output may come between fragments.
  private mutating func nextFragment() -> WatchOutput? {
    guard let open = fragments else { return nil }
    var bytes = 0
    let part = open.events.prefix { event in
      let isFirst = bytes == 0
      bytes += event.encodedByteCount
      return isFirst || bytes <= bounds.fragmentBytes
    }
    let rest = open.events.dropFirst(part.count)
    fragments =
      rest.isEmpty ? nil : OpenFragments(id: open.id, revision: open.revision, events: rest)
    statistics.pendingEvents -= part.count
    statistics.deliveredEvents += UInt64(part.count)
    return .events(
      watchID: open.id, revision: open.revision, events: Array(part), isFragment: !rest.isEmpty)
  }

  /// Returns how many events make up whole transactions of about `maxBytes`, and at least one transaction.
  static func wholeTransactions(_ events: some Sequence<WatchEvent>, maxBytes: Int) -> Int {
    var bytes = 0
    var count = 0
    var previous: Revision?
    for event in events {
      let revision = event.revision.main
      if let previous, previous != revision, bytes >= maxBytes { break }
      previous = revision
      bytes += event.encodedByteCount
      count += 1
    }
    return count
  }

  /// Counts the leading positions that form whole published transactions, stopping at the first boundary from `bound`
  /// on.
  private static func wholeTransactions(
    _ positions: Deque<SubRevision>, atMost bound: Int, published: Revision
  ) -> Int {
    var count = 0
    var previous: Revision?
    for position in positions {
      if position.main > published { break }
      if let previous, previous != position.main, count >= bound { break }
      previous = position.main
      count += 1
    }
    return count
  }

  // MARK: Progress

  /// Returns a progress notification if one is due. Called only when no published events are waiting.
  private mutating func nextProgress(_ published: Revision) -> WatchOutput? {
    guard hasNoLongResponse else { return nil }
    while let handle = idle.popFirst() {
      guard let slot = live(handle) else { continue }
      slots[slot].isListedIdle = false
      guard slots[slot].phase == .synced, slots[slot].first <= published.next,
        sentThrough <= published
      else { continue }
      return .progress(watchID: slots[slot].id, revision: published)
    }
    guard canReportProgress(published) else { return nil }
    requestedProgress = nil
    return .progress(watchID: -1, revision: published)
  }

  /// Returns whether a progress notification was requested, and every watch has been sent all events up to `published`,
  /// apart from those already queued for sending.
  mutating func canReportProgress(_ published: Revision) -> Bool {
    guard let requested = requestedProgress, requested <= published, !slotOfID.isEmpty else {
      return false
    }
    pruneBehind()
    guard behind.isEmpty, fragments == nil, hasNoLongResponse, sentThrough <= published else {
      return false
    }
    if highestFirst > published.next {
      highestFirst = slots.reduce(.zero) { $1.isLive ? max($0, $1.first) : $0 }
    }
    return highestFirst <= published.next
  }
}
