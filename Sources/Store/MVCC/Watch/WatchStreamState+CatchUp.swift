internal import DequeModule
internal import KeelsonPrimitives

/// Catch-up: reading missed events for unsynced watches.
extension WatchStreamState {
  /// The plan of one history read: the watches that were unsynced when it started, and what they need.
  struct CatchUp: Sendable {
    var handles: [WatchHandle]
    /// The key range of each watch. Empty if `interests` already covers these watches.
    var ranges: [KeyRange]
    /// An index of the watches by key range. It covers exactly these watches once `gatherInterests` has been called.
    var interests: Interests?
    /// The lowest revision that any of the watches is missing.
    var from: Revision
    /// The maximum number of events to read.
    var length: Int
    /// Whether any of the watches requested previous versions.
    var wantsPrevious: Bool

    /// Returns whether the events include all the previous values that the watches need.
    func isComplete(_ slice: WatchEventSlice) -> Bool {
      !wantsPrevious || !slice.events.contains(where: \.lacksPreviousValue)
    }

    /// Returns the index of the watches. With many, call this without the lock: building it for 100,000 takes 0.1 s.
    mutating func gatherInterests() -> Interests {
      if let interests, ranges.isEmpty { return interests }
      let gathered = Interests(handles, ranges)
      interests = gathered
      ranges = []
      return gathered
    }

    /// Matches a batch of events to watches, in event order.
    mutating func finds(_ slice: WatchEventSlice) -> [(WatchHandle, Int)] {
      let interests = gatherInterests()
      var finds: [(WatchHandle, Int)] = []
      for index in slice.events.indices {
        interests.matcher.forEach(interestedIn: slice.events[index].record.key) {
          finds.append(($0, index))
        }
      }
      return finds
    }
  }

  /// An index of a fixed set of watches by key range.
  final class Interests: Sendable {
    let handles: [WatchHandle]
    let matcher: RangeMatcher<WatchHandle>

    init(_ handles: [WatchHandle], _ ranges: [KeyRange]) {
      var matcher = RangeMatcher<WatchHandle>()
      for (handle, range) in zip(handles, ranges) { _ = matcher.insert(range, handle) }
      (self.handles, self.matcher) = (handles, matcher)
    }

    func cover(_ record: Record) -> Bool {
      var isCovered = false
      matcher.forEach(interestedIn: record.key) { _ in isCovered = true }
      return isCovered
    }
  }

  /// Plans a read for the unsynced watches. Returns nil if there are none.
  mutating func catchUp() -> CatchUp? {
    pruneBehind()
    guard !behind.isEmpty else { return nil }
    // The plan retains even an outdated index of watches, so that the index is not freed under the lock.
    defer { interests = nil }
    let isGathered = interests?.handles == behind
    return CatchUp(
      handles: behind,
      ranges: isGathered ? [] : behind.map { slots[Int($0.slot)].request.keys },
      interests: interests, from: firstMissed(by: behind) ?? .zero, length: sliceLength,
      wantsPrevious: behind.contains { slots[Int($0.slot)].request.previous })
  }

  /// Returns the lowest revision that any of the watches is missing, or nil if all are synced.
  func firstMissed(by handles: [WatchHandle]) -> Revision? {
    var lowest: Revision?
    for handle in handles {
      guard let slot = live(handle), slots[slot].phase == .behind else { continue }
      lowest = min(lowest ?? slots[slot].next, slots[slot].next)
    }
    return lowest
  }

  /// Reads one batch of missed events inline, if it is in memory and few watches are unsynced. Returns whether it did.
  mutating func catchUpFromRecent(_ source: any WatchSource) -> Bool {
    guard history == .idle, !behind.isEmpty, behind.count <= bounds.inlineWatches else {
      return false
    }
    guard var plan = catchUp() else { return false }
    let newest = source.completeRevision
    guard plan.from <= newest,
      let slice = source.recentEvents(
        from: plan.from, through: newest, maxEvents: bounds.sliceEvents,
        longest: bounds.movedAtOnce),
      plan.isComplete(slice)
    else { return false }
    statistics.recentReads += 1
    let finds = plan.finds(slice)
    apply(slice, to: plan, finds: finds[...])
    return true
  }

  /// Delivers the events that were read to the watches of a catch-up read. A watch that has reached its `target`
  /// becomes synced, because it will be notified of all later events.
  mutating func apply(
    _ slice: WatchEventSlice, to plan: CatchUp, finds: ArraySlice<(WatchHandle, Int)>
  ) {
    add(finds, of: slice)
    for handle in plan.handles {
      guard let slot = live(handle), slots[slot].phase == .behind else { continue }
      if slice.through >= slots[slot].next {
        slots[slot].next = slice.through.next
        slots[slot].fetchedThrough = slice.through
      }
      if !slots[slot].fetched.isEmpty { listReady(slot) }
      guard slots[slot].next > slots[slot].target else { continue }
      slots[slot].phase = .synced
      slots[slot].isListedBehind = false
      statistics.slowWatches -= 1
    }
    pruneBehind()
    // Caching the matcher is worth the memory only for many watches.
    if behind.count > bounds.inlineWatches, behind == plan.handles { interests = plan.interests }
    adaptSliceLength(to: slice)
  }

  /// Appends matched events to the unsynced watches. They are not sent before `apply`.
  mutating func add(_ finds: ArraySlice<(WatchHandle, Int)>, of slice: WatchEventSlice) {
    for (handle, index) in finds {
      guard let slot = live(handle), slots[slot].phase == .behind else { continue }
      let event = slice.events[index]
      guard event.revision.main >= slots[slot].next,
        slots[slot].wants(isTombstone: event.record.isTombstone)
      else { continue }
      slots[slot].fetched.append(slots[slot].request.previous ? event : event.withoutPrevious)
      statistics.pendingEvents += 1
    }
  }

  /// Removes canceled and synced watches from the `behind` list.
  mutating func pruneBehind() {
    if behind.allSatisfy(isBehind) { return }
    behind = behind.filter(isBehind)
    // No read would use the memory.
    if behind.isEmpty { _ = memoryWait.take() }
  }

  private func isBehind(_ handle: WatchHandle) -> Bool {
    guard let slot = live(handle) else { return false }
    return slots[slot].phase == .behind
  }

  /// Chooses the number of events for the next history read, to get about `sliceBytes` if event sizes stay the same.
  private mutating func adaptSliceLength(to slice: WatchEventSlice) {
    // Use a sample: a transaction may have a million events, and the stream lock is held.
    let some = slice.events.prefix(bounds.sliceEvents)
    guard !some.isEmpty else { return }
    let bytes = some.reduce(0) { $0 + $1.encodedByteCount }
    let fitting = bounds.sliceBytes / max(1, bytes / some.count)
    sliceLength = max(1, min(bounds.sliceEvents, fitting))
  }

  /// Cancels the watches of a catch-up read whose next revision is below the compacted revision.
  mutating func cancelCompacted(in plan: CatchUp, floor: Revision) {
    for handle in plan.handles {
      guard let slot = live(handle), slots[slot].phase == .behind, slots[slot].next < floor
      else { continue }
      cancelCompacted(slot, at: floor)
    }
  }

  /// Cancels the watches of a catch-up read because their history cannot be read.
  mutating func cancelAll(in plan: CatchUp, reason: String) {
    for handle in plan.handles {
      guard let slot = live(handle), slots[slot].phase == .behind else { continue }
      cancel(slot, compactRevision: .zero, reason: reason)
    }
  }
}
