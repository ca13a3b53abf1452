internal import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

extension Store {
  /// Reads a range with etcd's semantics: filter, then sort, then limit. With a sort target other than the key but no
  /// sort order, the limit is applied before sorting.
  ///
  /// Large reads release the lock periodically. A read may block on the engine if it is at an older revision, or if
  /// `hasValuesInEngine`; `estimatedCost` is then high.
  /// - Throws: `compacted` (also if an explicit revision is compacted during the read), `futureRevision`, `noMemory`,
  ///   `corrupt`, `engineFailed`.
  public func range(_ operation: RangeOperation) throws(StoreError) -> RangeResult {
    rangeCount.add(1, ordering: .relaxed)
    if operation.isPlainGet { return try get(operation) }

    let allowance = ReadAllowance.current.get()
    let reservedBefore = allowance?.reservedBytes ?? 0
    do throws(StoreError) {
      return try readRangeDespiteCompactions(operation)
    } catch {
      // The read has stopped at its first slice without memory, but must wait for all of them.
      if error == .noMemory, let allowance {
        allowance.want(reservedBefore + MemoryShare.reserved(of: engineBytes(for: operation)))
      }
      throw error
    }
  }

  private func readRangeDespiteCompactions(
    _ operation: RangeOperation
  ) throws(StoreError) -> RangeResult {
    for _ in 0..<Self.attempts where operation.revision.rawValue <= 0 {
      do throws(StoreError) { return try readRange(operation) } catch {
        // The revision being read was compacted meanwhile, so retry at the new current revision.
        if error != .compacted { throw error }
      }
    }
    return try readRange(operation)
  }

  /// The maximum number of retries when compactions interrupt a read of the current revision.
  static let attempts = 3
  /// The approximate number of bytes that a read fetches from the engine at once.
  static let fetchedBytes = 16 * 1024 * 1024

  private func readRange(_ operation: RangeOperation) throws(StoreError) -> RangeResult {
    let plan = RangePlan(operation)
    let wantsValues = operation.wantsValues && !plan.readsValuesLast
    var slice = RangeSlice()
    var (pin, present, count) = try state.withLock {
      (state) throws(StoreError) -> (Revision, Revision, Int?) in
      let pin = try state.pin(operation.revision)
      let isPresent = pin == state.revision
      let late = isPresent ? state.start(of: plan, in: operation.keys) : nil
      if !(operation.countOnly && isPresent) {
        state.collect(
          from: late ?? operation.keys.key, to: plan.end, at: pin, maxRecords: plan.fetchLimit,
          maxVisited: configuration.rangeSliceRecords,
          maxBytes: isPresent && !(wantsValues && hasValuesInEngine) ? .max : Self.fetchedBytes,
          countOnly: operation.countOnly, wantsValues: wantsValues, into: &slice)
      }
      let needsCount = operation.countOnly || slice.next != nil || late != nil
      return (
        pin, state.revision,
        isPresent && needsCount ? state.index.liveCount(in: operation.keys) : nil
      )
    }
    if operation.countOnly {
      if count == nil { count = try finishCount(operation.keys, slice, at: pin) }
      return RangeResult(count: Int64(count ?? 0), revision: present)
    }
    if slice.next != nil || !slice.missing.isEmpty {
      slice.memory = MemoryShare(of: configuration.requestMemory)
    }
    try resolve(&slice, at: pin, wantsValues: wantsValues)
    while let next = slice.next, slice.records.count < plan.fetchLimit {
      try advance(
        &slice, from: next, to: plan.end, at: pin, maxRecords: plan.fetchLimit,
        maxBytes: Self.fetchedBytes, wantsValues: wantsValues)
    }
    if count == nil {
      count =
        slice.next == nil ? slice.records.count : try self.count(operation.keys, at: pin)
    }
    var result = plan.finish(slice.records, count: count ?? 0, revision: present)
    result.memory = slice.memory
    if result.records.count < slice.records.count {
      result.memory?.shrink(to: result.records.reduce(0) { $0 + $1.byteCount })
    }
    if plan.readsValuesLast { try readValues(of: &result, at: pin) }
    return result
  }

  /// Loads the evicted values of a result.
  private func readValues(of result: inout RangeResult, at pin: Revision) throws(StoreError) {
    var slice = RangeSlice()
    for (position, record) in result.records.enumerated() where record.lacksValue {
      slice.missing.append((position, record.revision))
      slice.missingBytes += record.byteCount
    }
    if slice.missing.isEmpty { return }
    slice.memory = MemoryShare(of: configuration.requestMemory)
    swap(&slice.records, &result.records)
    try resolve(&slice, at: pin)
    swap(&slice.records, &result.records)
    result.memory = slice.memory
  }

  /// Returns the current record of the key `bytes[range]`, and the store's revision. Reads only memory, so the record's
  /// value may be evicted.
  public func get(_ bytes: Bytes, in range: Range<Int>) -> (record: Record?, revision: Revision) {
    rangeCount.add(1, ordering: .relaxed)
    return state.withLock { state in
      let record = unsafe bytes.withUnsafeBytes {
        unsafe state.index.live(UnsafeRawBufferPointer(rebasing: $0[range]))
      }
      state.noteRead(of: record)
      return (record, state.revision)
    }
  }

  private func get(_ operation: RangeOperation) throws(StoreError) -> RangeResult {
    while true {
      var (record, revision) = state.withLock { state in
        let record = state.live(operation.keys.key)
        state.noteRead(of: record)
        return (record, state.revision)
      }
      if let bare = record, bare.lacksValue, operation.wantsValues {
        guard let whole = try self.record(at: bare.revision) else {
          let newest = state.withLock { $0.live(operation.keys.key)?.revision }
          if newest == bare.revision { throw .missing(bare.revision) }
          // The record was replaced and compacted in the meantime.
          continue
        }
        keep([whole])
        record = whole
      }
      return RangeResult(
        records: record.map { [$0] } ?? [], count: record == nil ? 0 : 1, revision: revision,
        keysOnly: operation.keysOnly)
    }
  }

  /// Estimates how many keys a read will visit, so that the caller can decide whether it may run on a thread that must
  /// not block. The estimate is high if the read may wait for the engine. Cost: O(log n).
  public func estimatedCost(of operation: RangeOperation) -> Int {
    let mayWait = operation.wantsValues && !operation.countOnly && mayLackValues(of: operation)
    if operation.keys.isSingleKey, operation.revision.rawValue <= 0, !mayWait { return 1 }
    let plan = RangePlan(operation)
    let wanted = plan.fetchLast ?? plan.fetchLimit
    if wanted <= 100, !operation.countOnly, operation.revision == .zero, !mayWait { return wanted }
    return state.withLock { state in
      let isPresent = operation.revision.rawValue <= 0 || operation.revision == state.revision
      if operation.countOnly, isPresent { return 1 }
      let live = state.index.liveCount(in: operation.keys)
      if isPresent { return mayWait ? 1_001 + min(wanted, live) : min(wanted, live) }
      // A read at an older revision may count the whole range, including keys deleted since, and may read the engine.
      let deleted = operation.keys.isSingleKey ? 0 : state.index.keyCount - state.index.liveCount
      return 1_001 + live + deleted
    }
  }

  /// Returns whether a read may need an evicted value. It is exact for the short reads that an event loop executes.
  private func mayLackValues(of operation: RangeOperation) -> Bool {
    guard hasValuesInEngine else { return false }
    let plan = RangePlan(operation)
    if plan.fetchLast != nil { return true }

    var visited = 0
    var mayLack = false
    state.withLock { state in
      state.index.forEachLive(from: operation.keys.key, to: plan.end) { record in
        visited += 1
        mayLack = record.lacksValue || visited > configuration.rangeSliceRecords
        return !mayLack && visited < plan.fetchLimit
      }
    }
    return mayLack
  }

  /// Reacquires the lock, and reads the next part of the range into `slice`.
  func advance(
    _ slice: inout RangeSlice, from: Bytes, to: Bytes?, at pin: Revision, maxRecords: Int,
    maxBytes: Int = .max, wantsValues: Bool
  ) throws(StoreError) {
    // Collect into a separate slice: sharing the records found so far would trigger a copy on write.
    var found = try nextSlice(
      from: from, to: to, at: pin, maxRecords: maxRecords - slice.records.count, maxBytes: maxBytes,
      wantsValues: wantsValues)
    found.memory = slice.memory
    try resolve(&found, at: pin, wantsValues: wantsValues)
    slice.records += found.records
    slice.bytes += found.bytes
    slice.next = found.next
  }

  private func nextSlice(
    from: Bytes, to: Bytes?, at pin: Revision, maxRecords: Int, maxBytes: Int, wantsValues: Bool
  ) throws(StoreError) -> RangeSlice {
    try state.withLockForSlice(pause: configuration.pause) {
      (state) throws(StoreError) -> RangeSlice in
      if pin.rawValue < state.floor { throw .compacted }
      var found = RangeSlice()
      state.collect(
        from: from, to: to, at: pin, maxRecords: maxRecords,
        maxVisited: configuration.rangeSliceRecords, maxBytes: maxBytes, wantsValues: wantsValues,
        into: &found)
      return found
    }
  }

  /// Reads all keys of a range at a revision, including keys that have been deleted since.
  ///
  /// - Parameter known: the records from an earlier read of the range, sorted by key. Superseded versions that are not
  ///   among them may have to be read from the engine, which is slow.
  /// - Throws: `compacted`, `corrupt`, `engineFailed`.
  public func records(
    in keys: KeyRange, at revision: Revision, knowing known: [Record]
  ) throws(StoreError) -> [Record] {
    rangeCount.add(1, ordering: .relaxed)
    var records: [Record] = []
    records.reserveCapacity(known.count)
    var rest = known[...]
    var next: Bytes? = keys.key
    while let from = next {
      var slice = try nextSlice(
        from: from, to: keys.upperBound, at: revision, maxRecords: .max,
        maxBytes: Self.fetchedBytes, wantsValues: true)
      next = slice.next
      slice.takeMissing(from: &rest)
      try resolve(&slice, at: revision)
      records += slice.records
    }
    return records
  }

  /// Reads for a transaction, with the lock held, at the transaction's own revision or an older one.
  func read(_ operation: RangeOperation, at pin: Revision, _ state: borrowing StoreState)
    throws(StoreError) -> RangeResult
  {
    let plan = RangePlan(operation)
    var slice = RangeSlice()
    let isPresent = pin >= state.revision
    if operation.countOnly, isPresent {
      return RangeResult(
        count: Int64(state.index.liveCount(in: operation.keys)), revision: pin)
    }
    let late = isPresent ? state.start(of: plan, in: operation.keys) : nil
    state.collect(
      from: late ?? operation.keys.key, to: plan.end, at: pin, maxRecords: plan.fetchLimit,
      maxVisited: .max, countOnly: operation.countOnly,
      wantsValues: operation.wantsValues && !plan.readsValuesLast, into: &slice)
    if operation.countOnly { return RangeResult(count: Int64(slice.count), revision: pin) }
    let fetched = state.fetched
    for (position, revision) in slice.missing {
      let newest = slice.records[position]
      slice.records[position] =
        try newest.revision == revision ? whole(newest, fetched) : older(revision, fetched)
    }
    var count = slice.records.count
    if slice.next != nil || late != nil {
      if isPresent {
        count = state.index.liveCount(in: operation.keys)
      } else {
        var counted = RangeSlice()
        state.collect(
          from: operation.keys.key, to: plan.end, at: pin, maxRecords: .max, maxVisited: .max,
          countOnly: true, wantsValues: false, into: &counted)
        count = counted.count
      }
    }
    var result = plan.finish(slice.records, count: count, revision: pin)
    if plan.readsValuesLast { result.records = result.records.map { whole($0, fetched) } }
    return result
  }

  private func older(_ revision: SubRevision, _ fetched: FetchedRecords) throws(StoreError)
    -> Record
  {
    if let record = fetched[revision] { return record }
    guard let record = try record(at: revision) else { throw .missing(revision) }
    return record
  }

  // MARK: Counting at older revisions

  /// Counts the keys that were live at a revision, as the current count minus the changes since. Falls back to a scan
  /// if those changes are no longer in memory, or if the scan is cheaper.
  func count(_ keys: KeyRange, at pin: Revision) throws(StoreError) -> Int {
    let (present, live) = try state.withLock { (state) throws(StoreError) -> (Revision, Int) in
      if pin.rawValue < state.floor { throw .compacted }
      return (state.revision, state.index.liveCount(in: keys))
    }
    if pin == present { return live }
    let delta = recent.liveDelta(
      keys, after: pin, through: present,
      maxChanges: max(configuration.rangeSliceRecords, live))
    if let delta { return live - delta }
    var slice = RangeSlice()
    slice.next = keys.key
    return try finishCount(keys, slice, at: pin)
  }

  /// Finishes a count from where `slice` stopped.
  private func finishCount(_ keys: KeyRange, _ slice: RangeSlice, at pin: Revision)
    throws(StoreError) -> Int
  {
    let end = keys.upperBound
    var count = slice.count
    var next = slice.next
    while let from = next {
      let found = try state.withLockForSlice(pause: configuration.pause) {
        (state) throws(StoreError) -> RangeSlice in
        if pin.rawValue < state.floor { throw .compacted }
        var slice = RangeSlice()
        state.collect(
          from: from, to: end, at: pin, maxRecords: .max,
          maxVisited: configuration.rangeSliceRecords, countOnly: true, wantsValues: false,
          into: &slice)
        return slice
      }
      count += found.count
      next = found.next
    }
    return count
  }

  // MARK: Single versions

  /// Returns the record that a write created, or nil if it was compacted. May block on the engine.
  public func record(at revision: SubRevision) throws(StoreError) -> Record? {
    if let event = recent.event(at: revision) { return event.record }
    do throws(EngineError) {
      guard let stored = try engine.value(.records, StoreLayout.recordKey(revision)) else {
        return nil
      }
      return try Self.decode(stored, at: revision)
    } catch {
      throw StoreError(error)
    }
  }

  static func decode(_ stored: Bytes, at revision: SubRevision) throws(EngineError) -> Record {
    do throws(DecodingError) {
      return try Record.decode(revision: revision, stored: stored)
    } catch {
      throw .corrupt(detail: "the record of revision \(revision) is damaged")
    }
  }

  /// Loads the records of a partial range result that are not in memory: older versions, and versions whose values were
  /// evicted.
  /// - Parameter wantsValues: if false, large values are discarded after loading.
  func resolve(
    _ slice: inout RangeSlice, at pin: Revision, wantsValues: Bool = true
  ) throws(StoreError) {
    if slice.missing.isEmpty { return }
    if wantsValues { try slice.memory?.take(slice.missingBytes) }
    let found = try records(at: slice.missing.map(\.revision))
    var present: [Record] = []
    for ((position, revision), record) in zip(slice.missing, found) {
      guard let record else {
        // Only compaction removes records, and it raises the compacted revision first.
        if state.withLock({ $0.floor }) > pin.rawValue { throw .compacted }
        throw .missing(revision)
      }
      if slice.records[position].revision == revision { present.append(record) }
      let bare = wantsValues ? nil : record.withoutValue(from: configuration.minEvictedValueBytes)
      slice.records[position] = bare ?? record
    }
    if !present.isEmpty {
      // Records that the store caches no longer count against the response's reservation.
      let kept = keep(present)
      if let memory = slice.memory { memory.shrink(to: memory.bytes - kept) }
    }
    slice.missing.removeAll(keepingCapacity: true)
    slice.missingBytes = 0
  }
}

extension RangeSlice {
  /// Fills in missing versions from `known`, which must be sorted by key and is consumed.
  fileprivate mutating func takeMissing(from known: inout ArraySlice<Record>) {
    let wanted = missing
    missing = []
    for (position, revision) in wanted {
      while let next = known.first, next.hasKey(before: records[position]) { known.removeFirst() }
      if let next = known.first, next.revision == revision {
        records[position] = next
      } else {
        missing.append((position, revision))
      }
    }
  }
}

extension Record {
  func hasKey(before other: Record) -> Bool {
    unsafe withKey { key in unsafe other.withKey { unsafe compare(key, $0) < 0 } }
  }
}

extension StoreError {
  /// Returns the error for a version that should exist but does not.
  static func missing(_ revision: SubRevision) -> StoreError {
    .corrupt(detail: "the record of revision \(revision) is missing")
  }

  init(_ error: EngineError) {
    switch error {
    case .corrupt(let detail): self = .corrupt(detail: detail)
    case .noSpace(let detail): self = .engineFull(detail: detail)
    case .failed(let detail), .locked(let detail): self = .engineFailed(detail: detail)
    }
  }
}
