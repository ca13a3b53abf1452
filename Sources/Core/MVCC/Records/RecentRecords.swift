internal import Primitives
internal import Synchronization

/// The last changes of the store in the order of their revisions, shared by watches and by reads of the recent
/// past. Bounded in bytes, except that what the engine has not been fed always stays.
final class RecentRecords: Sendable {
  /// Bytes that an entry takes beyond the stored forms, about.
  private static let entryOverhead = 192

  private struct State: Sendable {
    var events = PlaceholderQueue<WatchEvent>()
    /// The revisions that lack some of their changes, in order.
    var incomplete: [Revision] = []
    var byteCount = 0
    /// Bytes of the versions that the changes replaced.
    var replacedBytes = 0
    /// From this revision on nothing is missing.
    var completeFrom: Revision
    /// The engine has everything up to this revision.
    var fed: Revision
    /// Watches have been told of everything up to this revision, as far as there are any.
    var published = Revision(.max)

    /// Counts the bytes of a change that is added, or with -1 of one that goes.
    mutating func count(_ event: WatchEvent, _ sign: Int = 1) {
      let replaced = event.previous?.byteCount ?? 0
      byteCount += sign * (event.record.byteCount + replaced + RecentRecords.entryOverhead)
      replacedBytes += sign * replaced
    }

    /// Whether no change up to a revision is still to come.
    func isComplete(through revision: Revision) -> Bool {
      incomplete.first.map { revision < $0 } ?? true
    }
  }

  /// A place for changes that come later.
  typealias Gap = PlaceholderQueue<WatchEvent>.Gap

  /// Changes that are let go of under one hold of the lock, which the writer may wait for.
  private static let evictedAtOnce = 512
  /// Changes that the writer lets go of besides as many as it adds: the rest is left to who feeds the engine.
  private static let evictedByWriter = 64

  private let state: Mutex<State>
  private let maxBytes: Int
  /// Bytes of replaced versions that were let go of since `mayGoOn` was asked.
  private let released = Atomic<Int>(0)
  private let pause: @Sendable () -> Void

  /// No changes after `revision`, which the engine has. `pause` is called by long work that finds them in use.
  init(after revision: Revision, maxBytes: Int, pause: @escaping @Sendable () -> Void = {}) {
    self.maxBytes = maxBytes
    self.pause = pause
    state = Mutex(State(completeFrom: revision.next, fed: revision))
  }

  /// Bytes held, about.
  var byteCount: Int { state.withLock { $0.byteCount } }

  /// Bytes of replaced versions that are still held.
  var replacedBytes: Int { state.withLock { $0.replacedBytes } }

  /// From this revision on nothing is missing.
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

  /// Keeps a place for more changes of the present transaction. Until `close` nobody is read its revision or a later one.
  func openGap(at revision: Revision) -> Gap {
    state.withLock { state in
      state.incomplete.append(revision)
      return state.events.openGap()
    }
  }

  /// Adds changes to a place that was kept.
  func append(_ events: [WatchEvent], in gap: Gap) {
    state.withLock { state in
      for event in events {
        state.count(event)
        state.events.append(event, in: gap)
      }
    }
  }

  /// Tells that the changes for which a place was kept are all there.
  func close(_ gap: Gap, at revision: Revision) {
    state.withLock { state in
      state.events.close(gap)
      if let place = state.incomplete.firstIndex(of: revision) {
        state.incomplete.remove(at: place)
      }
    }
  }

  /// Forgets all changes: the store goes on behind `revision`, which the engine has.
  func restart(after revision: Revision) {
    state.withLock {
      $0 = State(completeFrom: revision.next, fed: revision, published: $0.published)
    }
  }

  /// Sends watches that need earlier revisions to the store's history, which knows the compaction floor.
  func markIncomplete(before revision: Revision) { state.withLock { $0.completeFrom = revision } }

  /// Notes what the engine has, and lets go of what is too much. `mayGoOn` is asked without a lock held after each 32 MiB of
  /// replaced versions; if it refuses, the next call asks again.
  func setWritten(_ revision: Revision, mayGoOn: () -> Bool) {
    state.withLock { $0.fed = max($0.fed, revision) }
    // Freed without the lock.
    var gone: [WatchEvent] = []
    var isDone = false
    while !isDone {
      if released.load(ordering: .relaxed) >= Self.releasedAtOnce {
        if !mayGoOn() { return }
        released.store(0, ordering: .relaxed)
      }
      isDone = state.withLockForSlice(pause: pause) { state in
        evict(
          &state, atMost: Self.evictedAtOnce,
          replacing: Self.releasedAtOnce - released.load(ordering: .relaxed)
        ) { gone.append($0) }
      }
      released.add(gone.reduce(0) { $0 + ($1.previous?.byteCount ?? 0) }, ordering: .relaxed)
      gone.removeAll(keepingCapacity: true)
    }
  }

  private static let releasedAtOnce = 32 << 20

  /// Notes what watches have been told of: what they have not stays.
  func setPublished(_ revision: Revision) { state.withLock { $0.published = revision } }

  /// Lets go of what is too much, and passes it to `take`; false if there is more of it than `bound`, or if the versions that
  /// it replaced have more than `bytes`.
  @discardableResult
  private func evict(
    _ state: inout State, atMost bound: Int, replacing bytes: Int = .max,
    _ take: (WatchEvent) -> Void = { _ in }
  ) -> Bool {
    var (left, bytesLeft) = (bound, bytes)
    while state.byteCount > maxBytes, let oldest = state.events.first,
      oldest.revision.main <= min(state.fed, state.published)
    {
      if left == 0 || bytesLeft <= 0 { return false }
      left -= 1
      bytesLeft -= oldest.previous?.byteCount ?? 0
      state.count(oldest, -1)
      state.completeFrom = max(state.completeFrom, oldest.revision.main.next)
      state.events.removeFirst()
      take(oldest)
    }
    return true
  }

  /// The change that a write made, or nil if it is not here any more.
  func event(at revision: SubRevision) -> WatchEvent? {
    state.withLock { Self.find(revision, in: $0.events) }
  }

  /// The changes that some writes made, in their order; nil if not all of them are here any more.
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

  /// Changes that a watch does not want and that are passed by before the next one is searched for.
  private static let passedBy = 8

  /// Adds the first changes of some: mostly they lie side by side, so that one search finds many.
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
      return event.revision < positions[next] && passed <= passedBy
    }
  }

  private static func find(_ revision: SubRevision, in events: PlaceholderQueue<WatchEvent>)
    -> WatchEvent?
  {
    guard let event = events.first(notBefore: { $0.revision < revision }) else { return nil }
    return event.revision == revision ? event : nil
  }

  /// The changes from a position on through a revision, `maxEvents` at most, which may end inside a transaction. Nil if
  /// something from there on is missing.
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

  /// Changes that are copied under one hold of the lock, which the writer may wait for.
  private static let copiedAtOnce = 1_024

  /// The changes of revisions `from` through `through`: whole transactions until at least `maxEvents` are found.
  /// Nil if something from `from` on is missing, or if that makes more than `longest`.
  func slice(from: Revision, through: Revision, maxEvents: Int, longest: Int = .max)
    -> WatchEventSlice?
  {
    var slice = WatchEventSlice(events: [], through: through)
    var next: SubRevision? = SubRevision(main: from, sub: 0)
    while let position = next {
      next = nil
      // A bound is set by event loops, and by whoever has a watch's lock.
      let isHere = state.withLockForSlice(mayPause: longest == .max, pause: pause) { state in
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
      if !isHere { return nil }
    }
    return slice
  }

  /// By how much the revisions after `after` through `through` changed the number of live keys in `keys`: nil if
  /// some are missing, or if they made more than `maxChanges` changes.
  func liveDelta(_ keys: KeyRange, after: Revision, through: Revision, maxChanges: Int) -> Int? {
    var delta = 0
    var next: Revision? = after.next
    var left = maxChanges
    // In slices, so that the writer is never held up for long.
    while let from = next {
      next = nil
      let isHere = state.withLockForSlice(pause: pause) { state in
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
      if !isHere { return nil }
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
  /// Whether the range names the record's key.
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
