internal import KeelsonEngine
internal import KeelsonPrimitives
internal import Synchronization

/// Evicted values: current values that are only in the engine, after a large store starts, while they are not in use,
/// or when memory is short.
///
/// The key's record in the index then has no value. A reader fetches the version from the engine, like an older one.
/// Compaction can have removed it only if the key was written again.
extension Store {
  /// The number of records that are examined or replaced per lock acquisition.
  private static let sliceRecords = 256
  /// The number of revisions that `loadValues` reads in one scan.
  private static let sliceRevisions: Int64 = 8_192
  /// The revision distance above which records are fetched with point reads, which then cost less than a scan.
  private static let scanGap: Int64 = 32

  /// Whether a read of newest values may have to wait for the engine.
  public var hasValuesInEngine: Bool { mayLackValues.load(ordering: .relaxed) }

  // MARK: Evicting values

  /// Evicts some values that are not in use, or any if memory is over budget, and returns whether more work may remain.
  /// Blocks the writer for about 0.05 ms.
  ///
  /// Only values that the engine already has are evicted, in key order, resuming where the last call stopped.
  public func evictValues() -> Bool {
    // Evicted records are freed outside the lock.
    var exchanges: [KeyIndex.Exchange] = []
    let firstRecent = recent.completeFrom
    return state.withLockForSlice(pause: configuration.pause) { state in
      // Evicted values may also have been reloaded or deleted since the last call.
      defer { mayLackValues.store(state.newest.withoutValue > 0, ordering: .relaxed) }
      let engineRevision = state.engineRevision

      if state.release.isDue(state.memoryBytes, configuration.memoryBytes) {
        let next = evict(from: state.release.next, in: &state, into: &exchanges) {
          $0.revision.main <= engineRevision
        }
        return state.release.note(
          next, released: exchanges.count, state.memoryBytes, configuration.memoryBytes)
      }

      guard !keepsUnusedValues(state), let start = state.unusedSweep.start(state.memoryBytes)
      else { return false }
      let period = state.period.number
      // Evicting a value that the recent changes share would free nothing.
      let end = min(firstRecent, engineRevision.next)
      let next = evict(from: start, in: &state, into: &exchanges) {
        $0.revision.main < end && !$0.use.isInUse(in: period)
      }
      state.unusedSweep.note(next, state.memoryBytes)
      return next != nil
    }
  }

  private func evict(
    from key: Bytes, in state: inout StoreState, into exchanges: inout [KeyIndex.Exchange],
    where canEvict: (Record) -> Bool
  ) -> Bytes? {
    let next = state.index.evictValues(
      from: key, atMost: Self.sliceRecords, minimum: configuration.minEvictedValueBytes,
      canEvict: canEvict, into: &exchanges)
    for exchange in exchanges { state.take(exchange) }
    return next
  }

  // MARK: Loading values

  /// Loads evicted values into memory, newest first, as long as they fit and the predicate returns true.
  ///
  /// Call this once, on a thread that may block. Readers and the writer continue meanwhile. Cost: a scan of the
  /// records.
  /// - Throws: `corrupt` naming the record, or `engineFailed`.
  public func loadValues(while shouldContinue: () -> Bool = { true }) throws(StoreError) {
    var end = state.withLock { $0.engineRevision.rawValue } + 1
    while end > 0, shouldContinue(), hasRoom {
      let from = max(0, end - Self.sliceRevisions)
      try loadValues(Revision(from), Revision(end), while: shouldContinue)
      end = from
    }
    // Update `mayLackValues` under the store lock, as an eviction does, so that a stale result cannot overwrite it.
    state.withLock { mayLackValues.store($0.newest.withoutValue > 0, ordering: .relaxed) }
  }

  private var hasRoom: Bool {
    state.withLock {
      $0.newest.withoutValue > 0 && keepsUnusedValues($0) && $0.hasRoom(configuration.memoryBytes)
    }
  }

  private func loadValues(
    _ from: Revision, _ to: Revision, while shouldContinue: () -> Bool
  ) throws(StoreError) {
    var records: [Record] = []
    var failure: EngineError?
    do throws(EngineError) {
      try unsafe engine.visit(
        .records, from: StoreLayout.firstKey(from), to: StoreLayout.firstKey(to)
      ) { key, value in
        if value.count < configuration.minEvictedValueBytes { return true }
        do throws(EngineError) {
          records.append(try unsafe StoreLayout.decodeRecord(key: key, value: value))
        } catch {
          failure = error
          return false
        }
        if records.count == Self.sliceRecords {
          keep(records)
          records.removeAll(keepingCapacity: true)
        }
        return shouldContinue()
      }
      if let failure { throw failure }
    } catch {
      throw StoreError(error)
    }
    keep(records)
  }

  /// Caches the values of records that were read from the engine, if they are wanted and fit, and returns the size of the
  /// cached records. Releases the lock after every `sliceRecords` records.
  @discardableResult
  func keep(_ records: [Record]) -> Int {
    var bytes = 0
    var rest = records[...]
    while !rest.isEmpty {
      let slice = rest.prefix(Self.sliceRecords)
      rest = rest.dropFirst(slice.count)
      // Replaced records are freed outside the lock.
      var exchanges: [KeyIndex.Exchange] = []
      let hasRoom = state.withLockForSlice(pause: configuration.pause) { state in
        let keepsUnused = keepsUnusedValues(state)
        let period = state.period.number
        for record in slice {
          if !state.hasRoom(configuration.memoryBytes) { return false }
          let exchange = state.index.takeValue(of: record) { evicted in
            if keepsUnused { return true }
            evicted.use.note(in: period)
            return evicted.use.isInUse(in: period)
          }
          guard let exchange else { continue }
          exchanges.append(exchange)
          state.take(exchange)
        }
        return true
      }
      bytes += exchanges.reduce(0) { $0 + $1.new.byteCount }
      if !hasRoom { break }
    }
    return bytes
  }

  // MARK: Reading

  /// Reads versions from memory or the engine, in the order of `revisions`, with nil for compacted ones. May block on
  /// the engine. Cost: one scan for nearby revisions, otherwise one read each.
  func records(at revisions: [SubRevision]) throws(StoreError) -> [Record?] {
    if revisions.count < 4 {
      var found: [Record?] = []
      for revision in revisions { found.append(try record(at: revision)) }
      return found
    }
    var found = [Record?](repeating: nil, count: revisions.count)
    let order = revisions.indices.sorted { revisions[$0] < revisions[$1] }
    var start = 0
    while start < order.count {
      var end = start + 1
      while end < order.count,
        revisions[order[end]].main.rawValue - revisions[order[end - 1]].main.rawValue
          <= Self.scanGap
      { end += 1 }
      if end - start == 1 {
        found[order[start]] = try record(at: revisions[order[start]])
      } else {
        try scan(order[start..<end], of: revisions, into: &found)
      }
      start = end
    }
    return found
  }

  /// Reads nearby versions in one scan. They are given as indices into `revisions`, in ascending revision order.
  private func scan(
    _ indices: ArraySlice<Int>, of revisions: [SubRevision], into found: inout [Record?]
  ) throws(StoreError) {
    guard let first = indices.first, let last = indices.last else { return }
    var rest = indices
    var failure: EngineError?
    do throws(EngineError) {
      try unsafe engine.visit(
        .records, from: StoreLayout.recordKey(revisions[first]),
        to: StoreLayout.firstKey(revisions[last].main.next)
      ) { key, value in
        guard let revision = unsafe StoreLayout.revision(ofRecordKey: key) else { return true }
        while let index = rest.first, revisions[index] < revision { rest.removeFirst() }
        guard let index = rest.first else { return false }
        if revisions[index] != revision { return true }
        do throws(EngineError) {
          found[index] = try unsafe StoreLayout.decodeRecord(key: key, value: value)
        } catch {
          failure = error
          return false
        }
        rest.removeFirst()
        return !rest.isEmpty
      }
      if let failure { throw failure }
    } catch {
      throw StoreError(error)
    }
    // Records that are not yet in the engine are among the recent changes.
    for index in indices where found[index] == nil {
      found[index] = try record(at: revisions[index])
    }
  }

  /// Returns a newest record with its value, for a command that holds the lock and can no longer fail. The value is
  /// usually prefetched; if it was evicted since, this blocks on the engine. If it cannot be read, the process exits,
  /// and the next start reports or repairs the corruption.
  func whole(_ record: Record, _ fetched: FetchedRecords) -> Record {
    if !record.lacksValue { return record }
    if let whole = fetched[record.revision] { return whole }
    var detail = "it is missing"
    do throws(StoreError) {
      if let whole = try self.record(at: record.revision) { return whole }
    } catch {
      detail = "\(error)"
    }
    let line = "the value of revision \(record.revision) cannot be read: \(detail)"
    configuration.onLostValue(line)
    fatalError(line)
  }
}

/// The state of value eviction, which sweeps the key space cyclically.
struct ValueEviction: Sendable {
  /// The key to resume from.
  private(set) var next: Bytes = []
  private var isInProgress = false
  /// Whether the current pass over the keys has evicted any value.
  private var hasReleased = false
  /// The memory usage below which eviction does not start, because the last pass found nothing to evict.
  private var floor = 0

  /// Returns whether eviction should run.
  mutating func isDue(_ bytes: Int, _ budget: Int) -> Bool {
    // Records that could not be evicted may have been deleted since.
    floor = min(floor, bytes + budget / 64)
    return isInProgress || bytes > max(budget, floor)
  }

  /// Records the result of one eviction step. Returns false once there is headroom, or a whole pass evicted nothing.
  mutating func note(_ next: Bytes?, released: Int, _ bytes: Int, _ budget: Int) -> Bool {
    hasReleased = hasReleased || released > 0
    self.next = next ?? []
    isInProgress = bytes > budget - budget / 16
    if next != nil { return isInProgress }
    if hasReleased { floor = 0 }
    if !hasReleased {
      floor = bytes + budget / 64
      isInProgress = false
    }
    hasReleased = false
    return isInProgress
  }
}

extension StoreState {
  /// The approximate memory usage of keys, current values and the index.
  var memoryBytes: Int { newest.bytes + index.memoryFootprint + superseded.count * 32 }

  /// Returns whether more values may be cached. The threshold is slightly below the one for eviction.
  func hasRoom(_ budget: Int) -> Bool { memoryBytes < budget - budget / 16 }

  /// Accounts for a record that was replaced in the index.
  mutating func take(_ exchange: KeyIndex.Exchange) {
    newest.replace(exchange.old, by: exchange.new)
    // A lease with its own key index also references the newest records.
    if exchange.new.lease != .none { attach(exchange.new, isNew: false) }
  }
}
