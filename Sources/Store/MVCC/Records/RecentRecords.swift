internal import KeelsonPrimitives
internal import Synchronization

/// The store's latest changes in revision order, shared by watches and by reads of recent revisions. Bounded in bytes,
/// except that changes not yet written to the engine are never evicted.
final class RecentRecords: Sendable {
  /// The approximate size of an entry, excluding its stored records.
  private static let entryOverhead = 192

  private struct State: Sendable {
    var events = PlaceholderQueue<WatchEvent>()
    /// The revisions whose tombstone events are still being created, in order.
    var incomplete: [Revision] = []
    var byteCount = 0
    /// The size of the versions that the changes replaced.
    var replacedBytes = 0
    /// The revision from which on all changes are still buffered.
    var completeFrom: Revision
    /// The revision up to which all changes have been written to the engine.
    var engineRevision: Revision
    /// The revision up to which events have been published to watches, if there are any.
    var published = Revision(.max)
    /// The revision up to which changes are so old that few readers still need them.
    var aged = Revision.zero

    /// Accounts for the size of an added event, or of a removed one if `sign` is -1.
    mutating func count(_ event: WatchEvent, _ sign: Int = 1) {
      let replaced = event.previousBytesInMemory
      byteCount += sign * (event.record.byteCount + replaced + RecentRecords.entryOverhead)
      replacedBytes += sign * replaced
    }

    /// Returns whether all events up to `revision` have been appended, with no placeholder left open.
    func isComplete(through revision: Revision) -> Bool {
      incomplete.first.map { revision < $0 } ?? true
    }
  }

  typealias Gap = PlaceholderQueue<WatchEvent>.Gap

  /// The maximum number of events evicted per lock acquisition, since the writer may be waiting for the lock.
  private static let evictedAtOnce = 512
  /// How many more events a write may evict than it appends. The engine thread evicts the rest.
  private static let evictedByWriter = 64

  private let state: Mutex<State>
  private let maxBytes: Int
  /// The size of the previous versions evicted since `setWritten` last called its `shouldContinue` callback.
  private let released = Atomic<Int>(0)
  private let pause: @Sendable () -> Void

  /// Creates an empty buffer for the changes after `revision`, which must be in the engine. Long operations call
  /// `pause` if the lock is contended.
  init(after revision: Revision, maxBytes: Int, pause: @escaping @Sendable () -> Void = {}) {
    self.maxBytes = maxBytes
    self.pause = pause
    state = Mutex(State(completeFrom: revision.next, engineRevision: revision))
  }

  /// The approximate memory usage.
  var byteCount: Int { state.withLock { $0.byteCount } }

  /// The size in bytes of the replaced versions that the buffered events retain.
  var replacedBytes: Int { state.withLock { $0.replacedBytes } }

  /// The revision from which on all changes are still buffered.
  var completeFrom: Revision { state.withLock { $0.completeFrom } }

  /// Adds changes of one transaction.
  func append(_ events: ArraySlice<WatchEvent>) {
    state.withLock { state in
      for event in events {
        state.count(event)
        state.events.append(event)
      }
      evict(&state, atMost: events.count + Self.evictedByWriter)
    }
  }

  /// Reserves a placeholder for more events of the current transaction. Until `close`, reads stop before this revision.
  func openGap(at revision: Revision) -> Gap {
    state.withLock { state in
      state.incomplete.append(revision)
      return state.events.openGap()
    }
  }

  /// Appends events at a reserved placeholder.
  func append(_ events: [WatchEvent], in gap: Gap) {
    state.withLock { state in
      for event in events {
        state.count(event)
        state.events.append(event, in: gap)
      }
    }
  }

  /// Marks a placeholder as completely filled.
  func close(_ gap: Gap, at revision: Revision) {
    state.withLock { state in
      state.events.close(gap)
      if let index = state.incomplete.firstIndex(of: revision) {
        state.incomplete.remove(at: index)
      }
    }
  }

  /// Discards all buffered changes, and continues after `revision`, which must be in the engine.
  func restart(after revision: Revision) {
    state.withLock {
      $0 = State(completeFrom: revision.next, engineRevision: revision, published: $0.published)
    }
  }

  /// Treats events before `revision` as evicted, so that watches read them from the history, which checks compaction.
  func markIncomplete(before revision: Revision) { state.withLock { $0.completeFrom = revision } }

  /// Records that the engine has `revision`, and evicts events beyond the size limit. `shouldContinue` is called, with no lock
  /// held, after every 32 MiB of replaced versions. If it returns false, eviction stops until the next call.
  func setWritten(_ revision: Revision, shouldContinue: () -> Bool) {
    state.withLock { $0.engineRevision = max($0.engineRevision, revision) }
    // Evicted events are freed outside the lock.
    var gone: [WatchEvent] = []
    var isDone = false
    while !isDone {
      if released.load(ordering: .relaxed) >= Self.releasedAtOnce {
        if !shouldContinue() { return }
        released.store(0, ordering: .relaxed)
      }
      isDone = state.withLockForSlice(pause: pause) { state in
        evict(
          &state, atMost: Self.evictedAtOnce,
          replacing: Self.releasedAtOnce - released.load(ordering: .relaxed)
        ) { gone.append($0) }
      }
      released.add(gone.reduce(0) { $0 + $1.previousBytesInMemory }, ordering: .relaxed)
      gone.removeAll(keepingCapacity: true)
    }
  }

  private static let releasedAtOnce = 32 << 20

  /// Lets later evictions shrink the buffer to `StoreLimits.agedRecordBytes`, up to `revision`.
  func setAged(through revision: Revision) { state.withLock { $0.aged = revision } }

  /// Records the revision up to which watches have been notified. Later events are not evicted.
  func setPublished(_ revision: Revision) { state.withLock { $0.published = revision } }

  /// Evicts events beyond the size limit and passes them to `take`. Returns false if it stopped early, after `bound`
  /// events or `bytes` of replaced versions.
  @discardableResult
  private func evict(
    _ state: inout State, atMost bound: Int, replacing bytes: Int = .max,
    _ take: (WatchEvent) -> Void = { _ in }
  ) -> Bool {
    var (left, bytesLeft) = (bound, bytes)
    let agedBytes = min(maxBytes, StoreLimits.agedRecordBytes)
    while state.byteCount > agedBytes, let oldest = state.events.first,
      state.byteCount > maxBytes || oldest.revision.main <= state.aged,
      oldest.revision.main <= min(state.engineRevision, state.published)
    {
      if left == 0 || bytesLeft <= 0 { return false }
      left -= 1
      bytesLeft -= oldest.previousBytesInMemory
      state.count(oldest, -1)
      state.completeFrom = max(state.completeFrom, oldest.revision.main.next)
      state.events.removeFirst()
      take(oldest)
    }
    return true
  }

  /// Gives an event the previous value that was loaded for it, so that all watches share one copy.
  func complete(_ event: WatchEvent) {
    state.withLock { state in
      guard let old = Self.find(event.revision, in: state.events), old.lacksPreviousValue else {
        return
      }
      state.events.replaceFirst(notBefore: { $0.revision < event.revision }, by: event)
      state.count(old, -1)
      state.count(event)
      evict(&state, atMost: Self.evictedByWriter)
    }
  }

  /// Returns the event of a write, or nil if it has been evicted.
  func event(at revision: SubRevision) -> WatchEvent? {
    state.withLock { Self.find(revision, in: $0.events) }
  }

  /// Returns the events at `positions`, in order, or nil if any has been evicted.
  func events(at positions: ArraySlice<SubRevision>) -> [WatchEvent]? {
    state.withLock { state in
      var found: [WatchEvent] = []
      found.reserveCapacity(positions.count)
      while found.count < positions.count {
        let before = found.count
        Self.take(positions.dropFirst(before), from: state.events, into: &found)
        if found.count == before { return nil }
      }
      return found
    }
  }

  /// The number of non-matching events to skip linearly before falling back to a binary search.
  private static let maxSkipped = 8

  /// Appends the events for a prefix of `positions`. They are usually adjacent, so one search finds many.
  private static func take(
    _ positions: ArraySlice<SubRevision>, from events: PlaceholderQueue<WatchEvent>,
    into found: inout [WatchEvent]
  ) {
    guard let first = positions.first else { return }
    var next = positions.startIndex
    var passed = 0
    events.forEach(notBefore: { $0.revision < first }) { event in
      if event.revision == positions[next] {
        found.append(event)
        next += 1
        passed = 0
        return next < positions.endIndex
      }
      passed += 1
      return event.revision < positions[next] && passed <= maxSkipped
    }
  }

  private static func find(_ revision: SubRevision, in events: PlaceholderQueue<WatchEvent>)
    -> WatchEvent?
  {
    guard let event = events.first(notBefore: { $0.revision < revision }) else { return nil }
    return event.revision == revision ? event : nil
  }

  /// Returns up to `maxEvents` events from `position` through a revision, possibly ending inside a transaction. Nil if
  /// any event in that range is missing.
  func changes(from position: SubRevision, through: Revision, maxEvents: Int) -> [WatchEvent]? {
    state.withLock { state in
      guard position.main >= state.completeFrom, state.isComplete(through: through) else {
        return nil
      }
      var changes: [WatchEvent] = []
      state.events.forEach(notBefore: { $0.revision < position }) { event in
        if event.revision.main > through || changes.count == maxEvents { return false }
        changes.append(event)
        return true
      }
      return changes
    }
  }

  /// The maximum number of events copied per lock acquisition, since the writer may be waiting for the lock.
  private static let copiedAtOnce = 1_024

  /// Returns the events of `from...through`, in whole transactions, stopping once there are at least `maxEvents`. Nil
  /// if any event is missing, or if the result would have more than `longest` events.
  func slice(from: Revision, through: Revision, maxEvents: Int, longest: Int = .max)
    -> WatchEventSlice?
  {
    var slice = WatchEventSlice(events: [], through: through)
    var next: SubRevision? = SubRevision(main: from, sub: 0)
    while let position = next {
      next = nil
      // Callers that set `longest` are event loops or hold a watch's lock, so they must not pause.
      let isPresent = state.withLockForSlice(canPause: longest == .max, pause: pause) { state in
        guard position.main >= state.completeFrom, state.isComplete(through: through) else {
          return false
        }
        var copied = 0
        state.events.forEach(notBefore: { $0.revision < position }) { event in
          let revision = event.revision.main
          if revision > through { return false }
          if slice.events.count >= maxEvents, let last = slice.events.last?.revision.main,
            last != revision
          {
            slice.through = last
            return false
          }
          if copied == Self.copiedAtOnce {
            next = event.revision
            return false
          }
          slice.events.append(event)
          copied += 1
          return slice.events.count <= longest
        }
        return slice.events.count <= longest
      }
      if !isPresent { return nil }
    }
    return slice
  }

  /// Returns the change in the number of live keys in `keys` over the revisions after `after` up to `through`. Nil if
  /// events are missing, or if there are more than `maxChanges`.
  func liveDelta(_ keys: KeyRange, after: Revision, through: Revision, maxChanges: Int) -> Int? {
    var delta = 0
    var next: Revision? = after.next
    var left = maxChanges
    // Release the lock between batches, so that the writer is never blocked for long.
    while let from = next {
      next = nil
      let isPresent = state.withLockForSlice(pause: pause) { state in
        guard from >= state.completeFrom, state.isComplete(through: through) else { return false }
        var last = from
        var visited = 0
        state.events.forEach(notBefore: { $0.revision.main < from }) { event in
          let revision = event.revision.main
          if revision > through { return false }
          if visited >= 1_000, revision != last {
            next = revision
            return false
          }
          last = revision
          visited += 1
          delta += Self.liveChange(event, keys)
          return visited <= left
        }
        left -= visited
        return left >= 0
      }
      if !isPresent { return nil }
    }
    return delta
  }

  private static func liveChange(_ event: WatchEvent, _ keys: KeyRange) -> Int {
    let isLive = !event.record.isTombstone
    let wasLive = event.previous != nil
    if isLive == wasLive { return 0 }
    return keys.contains(event.record) ? (isLive ? 1 : -1) : 0
  }
}

extension KeyRange {
  func contains(_ record: Record) -> Bool {
    unsafe record.withKey { candidate in
      let fromStart = unsafe key.withUnsafeBytes { unsafe compare(candidate, $0) }
      if isSingleKey { return fromStart == 0 }
      if fromStart < 0 { return false }
      if isOpen { return true }
      return unsafe end.withUnsafeBytes { unsafe compare(candidate, $0) < 0 }
    }
  }
}
