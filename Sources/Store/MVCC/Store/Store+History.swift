internal import KeelsonEngine
internal import KeelsonMemory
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
  public func historyEvents(
    from: Revision, through: Revision, maxEvents: Int, longest: Int, _ load: HistoryLoad
  ) throws(StoreError) -> WatchEventSlice? {
    if from.rawValue < state.withLock({ $0.floor }) { throw .compacted }
    let end = min(through, completeRevision)
    if let slice = recent.slice(from: from, through: end, maxEvents: maxEvents, longest: longest) {
      return try loading(evictedPrevious(of: slice.events), into: slice, areRecent: true, load)
    }
    // All events are in memory, so the read failed because there are too many.
    if longest < .max, from >= recent.completeFrom { return nil }

    // Read the engine's revision only now, so that it covers events that were just evicted from memory.
    let (floor, engineRevision) = state.withLock { ($0.floor, $0.engineRevision) }
    let last = min(end, engineRevision)
    guard let stored = try readHistory(from: from, through: last, maxEvents, longest, load) else {
      return nil
    }
    let slice = try loading(
      predecessors(of: stored.events, above: floor), into: stored, areRecent: false, load)
    if from.rawValue < state.withLock({ $0.floor }) { throw .compacted }
    return slice
  }

  /// The previous version of the event at `position`, which has to be loaded.
  private struct MissingVersion {
    var position: Int
    var version: KeyHistory.Version
  }

  private func evictedPrevious(of events: [WatchEvent]) -> [MissingVersion] {
    events.enumerated().compactMap { position, event in
      guard let previous = event.previous, previous.lacksValue else { return nil }
      return MissingVersion(position: position, version: KeyHistory.Version(previous))
    }
  }

  /// Looks up the live versions that the events above a compacted revision have replaced.
  private func predecessors(of events: [WatchEvent], above floor: Int64) -> [MissingVersion] {
    var missing: [MissingVersion] = []
    for start in stride(from: 0, to: events.count, by: configuration.rangeSliceRecords) {
      let end = min(events.count, start + configuration.rangeSliceRecords)
      state.withLockForSlice(pause: configuration.pause) { state in
        for position in start..<end where events[position].revision.main.rawValue > floor {
          guard let version = state.predecessor(of: events[position].record), !version.isTombstone
          else { continue }
          missing.append(MissingVersion(position: position, version: version))
        }
      }
    }
    return missing
  }

  /// Loads the previous versions that are wanted. One that was compacted becomes nil.
  ///
  /// A small tombstone can have a large one, so the slice ends with the transaction in which they
  /// exceed `historyReadBytes`.
  private func loading(
    _ missing: [MissingVersion], into whole: WatchEventSlice, areRecent: Bool, _ load: HistoryLoad
  ) throws(StoreError) -> WatchEventSlice {
    var slice = whole
    var wanted: [MissingVersion] = []
    var bytes = 0
    for one in missing where load.wantsPrevious(whole.events[one.position].record) {
      let revision = whole.events[one.position].revision.main
      if revision > slice.through { break }
      wanted.append(one)
      bytes += Int(one.version.byteCount)
      if bytes > configuration.historyReadBytes { slice.through = revision }
    }
    slice.events.removeAll { [last = slice.through] in $0.revision.main > last }

    // The recent changes have room for the values of ordinary writes, whose events then never wait.
    let areShared = areRecent && (wanted.count == 1 || bytes <= MemoryLimits.unreservedBytes)
    if !areShared { try load.add(bytes, through: slice.through) }

    for (one, record) in zip(wanted, try records(at: wanted.map(\.version.revision))) {
      let replacing = slice.events[one.position].revision.main
      if record == nil { try checkDropped(one.version.revision, by: replacing) }
      slice.events[one.position].previous = record
      if areShared, record != nil { recent.complete(slice.events[one.position]) }
    }
    load.handOver(to: &slice.events)
    return slice
  }

  /// Reports a missing version as corruption, unless `later`, the revision that replaced it, has been compacted.
  private func checkDropped(_ version: SubRevision, by later: Revision) throws(StoreError) {
    if later.rawValue > state.withLock({ $0.floor }) { throw .missing(version) }
  }

  /// Reads events from the engine, without their previous versions.
  private func readHistory(
    from: Revision, through: Revision, _ maxEvents: Int, _ longest: Int, _ load: HistoryLoad
  ) throws(StoreError) -> WatchEventSlice? {
    var slice = WatchEventSlice(events: [], through: through)
    var isTooLong = false
    var bytes = 0
    var failure: StoreError?

    func take(_ record: Record) throws(StoreError) -> Bool {
      let isFull = slice.events.count >= maxEvents || bytes >= configuration.historyReadBytes
      if isFull, let newest = slice.events.last?.revision.main, newest != record.revision.main {
        slice.through = newest
        return false
      }
      isTooLong = slice.events.count == longest
      if isTooLong { return false }

      try load.add(record.memoryBytes, through: record.revision.main)
      bytes += record.byteCount
      slice.events.append(WatchEvent(record: record, previous: nil))
      return true
    }

    do throws(EngineError) {
      try unsafe engine.visit(
        .records, from: StoreLayout.firstKey(max(from, Revision(1))),
        to: StoreLayout.firstKey(through.next)
      ) { key, value in
        let decoded = Result { () throws(EngineError) in
          try unsafe StoreLayout.decodeRecord(key: key, value: value)
        }
        do throws(StoreError) { return try take(decoded.mapError(StoreError.init).get()) } catch {
          failure = error
          return false
        }
      }
    } catch {
      throw StoreError(error)
    }
    if let failure { throw failure }
    return isTooLong ? nil : slice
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
