internal import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

extension Store: WatchSource {
  /// Returns the in-memory events of `from...through`, up to `completeRevision` at most. See `WatchSource`.
  public func recentEvents(from: Revision, through: Revision, maxEvents: Int, longest: Int)
    -> WatchEventSlice?
  {
    recent.slice(
      from: from, through: min(through, completeRevision), maxEvents: maxEvents, longest: longest)
  }

  /// Returns recent events from a sub-revision on. See `WatchSource`.
  public func recentEvents(from position: SubRevision, through: Revision, maxEvents: Int)
    -> [WatchEvent]?
  {
    recent.changes(
      from: position, through: min(through, completeRevision), maxEvents: maxEvents)
  }

  /// Allows recent events up to `revision` to be evicted.
  public func notePublished(through revision: Revision) { recent.setPublished(revision) }

  public func recentEvents(at positions: ArraySlice<SubRevision>) -> [WatchEvent]? {
    recent.events(at: positions)
  }

  /// Returns events from memory or the engine, in whole transactions, stopping at `maxEvents` or `historyReadBytes`.
  /// Nil if the result would have more than `longest` events. May block.
  ///
  /// As in etcd, an event at the compacted revision has no previous version.
  public func historyEvents(from: Revision, through: Revision, maxEvents: Int, longest: Int)
    throws(StoreError) -> WatchEventSlice?
  {
    if from.rawValue < state.withLock({ $0.floor }) { throw .compacted }
    let end = min(through, completeRevision)
    if var slice = recent.slice(from: from, through: end, maxEvents: maxEvents, longest: longest) {
      shortenToReadLimit(&slice)
      try completePrevious(of: &slice.events)
      return slice
    }
    // All events are in memory, so the read failed because there are too many.
    if longest < .max, from >= recent.completeFrom { return nil }
    // Read the engine's revision only now, so that it covers events that were just evicted from memory.
    let (floor, engineRevision) = state.withLock { ($0.floor, $0.engineRevision) }
    let found = try readHistory(from: from, through: min(end, engineRevision), maxEvents, longest)
    guard let (records, last) = found else { return nil }
    let slice = try withPrevious(records, through: last, floor: floor)
    if from.rawValue < state.withLock({ $0.floor }) { throw .compacted }
    return slice
  }

  /// Counts the previous versions that one read loads. A small tombstone can have a large one.
  private struct PreviousBytes {
    let limit: Int
    private var total = 0
    private var transaction = Revision.zero

    init(limit: Int) { self.limit = limit }

    /// Returns the revision with which the read ends, if it has no room for the transaction of `next`.
    func end(before next: Record) -> Revision? {
      total > limit && next.revision.main != transaction ? transaction : nil
    }

    mutating func add(_ previous: Record?, of record: Record) {
      total += previous?.byteCount ?? 0
      transaction = record.revision.main
    }
  }

  /// Drops the transactions whose evicted previous versions exceed `historyReadBytes`.
  private func shortenToReadLimit(_ slice: inout WatchEventSlice) {
    var loaded = PreviousBytes(limit: configuration.historyReadBytes)
    for (index, event) in slice.events.enumerated() {
      if let end = loaded.end(before: event.record) {
        slice = WatchEventSlice(events: Array(slice.events[..<index]), through: end)
        return
      }
      loaded.add(event.lacksPreviousValue ? event.previous : nil, of: event.record)
    }
  }

  /// Loads the evicted values of previous versions. A previous version that was compacted becomes nil.
  private func completePrevious(of events: inout [WatchEvent]) throws(StoreError) {
    let positions = events.indices.filter { events[$0].lacksPreviousValue }
    if positions.isEmpty { return }
    let revisions = positions.compactMap { events[$0].previous?.revision }
    for (number, record) in try records(at: revisions).enumerated() {
      let position = positions[number]
      if record == nil { try checkDropped(revisions[number], by: events[position].revision.main) }
      events[position].previous = record
    }
  }

  /// Reports a missing version as corruption, unless `later`, the revision that replaced it, has been compacted.
  private func checkDropped(_ version: SubRevision, by later: Revision) throws(StoreError) {
    if later.rawValue > state.withLock({ $0.floor }) { throw .missing(version) }
  }

  private func readHistory(from: Revision, through: Revision, _ maxEvents: Int, _ longest: Int)
    throws(StoreError) -> ([Record], last: Revision)?
  {
    var records: [Record] = []
    var isTooLong = false
    var bytes = 0
    var last = through
    var failure: EngineError?
    do throws(EngineError) {
      try unsafe engine.visit(
        .records, from: StoreLayout.firstKey(max(from, Revision(1))),
        to: StoreLayout.firstKey(through.next)
      ) { key, value in
        do throws(EngineError) {
          let record = try unsafe StoreLayout.decodeRecord(key: key, value: value)
          let isFull = records.count >= maxEvents || bytes >= configuration.historyReadBytes
          if isFull, let newest = records.last, newest.revision.main != record.revision.main {
            last = newest.revision.main
            return false
          }
          if records.count == longest {
            isTooLong = true
            return false
          }
          bytes += record.byteCount
          records.append(record)
          return true
        } catch {
          failure = error
          return false
        }
      }
      if let failure { throw failure }
    } catch {
      throw StoreError(error)
    }
    if isTooLong { return nil }
    return (records, last)
  }

  /// Pairs each record with its previous version, until those exceed `historyReadBytes`. Revisions are looked up under
  /// the lock, and records are read outside it.
  private func withPrevious(_ records: [Record], through last: Revision, floor: Int64)
    throws(StoreError) -> WatchEventSlice
  {
    var loaded = PreviousBytes(limit: configuration.historyReadBytes)
    var events: [WatchEvent] = []
    events.reserveCapacity(records.count)
    var rest = records[...]
    while !rest.isEmpty {
      let slice = rest.prefix(configuration.rangeSliceRecords)
      rest = rest.dropFirst(slice.count)
      let positions = state.withLockForSlice(pause: configuration.pause) { state in
        slice.map { state.predecessor(of: $0) }
      }
      for (record, position) in zip(slice, positions) {
        if let end = loaded.end(before: record) {
          return WatchEventSlice(events: events, through: end)
        }

        var previous: Record?
        if let position, !position.isTombstone, record.revision.main.rawValue > floor {
          previous = try self.record(at: position.revision)
          if previous == nil { try checkDropped(position.revision, by: record.revision.main) }
        }
        events.append(WatchEvent(record: record, previous: previous))
        loaded.add(previous, of: record)
      }
    }
    return WatchEventSlice(events: events, through: last)
  }
}

extension StoreState {
  /// Returns the version that a record superseded, unless compaction has dropped it.
  fileprivate func predecessor(of record: Record) -> KeyHistory.Version? {
    unsafe record.withKey { key in
      unsafe index.newest(key)?.previous?.newest(before: record.revision)
    }
  }
}
