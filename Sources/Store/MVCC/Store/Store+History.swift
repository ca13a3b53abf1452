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
      try completePrevious(of: &slice.events)
      return slice
    }
    // All events are in memory, so the read failed because there are too many.
    if longest < .max, from >= recent.completeFrom { return nil }
    // Read the engine's revision only now, so that it covers events that were just evicted from memory.
    let (floor, engineRevision) = state.withLock { ($0.floor, $0.engineRevision) }
    let found = try readHistory(from: from, through: min(end, engineRevision), maxEvents, longest)
    guard let (records, last) = found else { return nil }
    let events = try withPrevious(records, floor: floor)
    if from.rawValue < state.withLock({ $0.floor }) { throw .compacted }
    return WatchEventSlice(events: events, through: last)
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

  /// Pairs each record with its previous version. Revisions are looked up under the lock, and records are read outside
  /// it.
  private func withPrevious(_ records: [Record], floor: Int64) throws(StoreError) -> [WatchEvent] {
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
        var previous: Record?
        if let position, !position.isTombstone, record.revision.main.rawValue > floor {
          previous = try self.record(at: position.revision)
          if previous == nil { try checkDropped(position.revision, by: record.revision.main) }
        }
        events.append(WatchEvent(record: record, previous: previous))
      }
    }
    return events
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
