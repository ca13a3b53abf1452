internal import KeelsonMemory
internal import KeelsonPrimitives
internal import Synchronization

/// Estimating how much a transaction reads, before it is executed.
extension Store {
  /// Estimates how many keys a read-only transaction will visit, like `estimatedCost(of:)` for a range. Counting stops
  /// above `maximum`.
  public func estimatedCost(of transaction: TransactionOperation, atMost maximum: Int) -> Int {
    let count = keysRead(by: transaction, atMost: maximum)
    return hasValuesInEngine || transaction.readsPast ? max(1_001, count) : count
  }

  /// Estimates the maximum number of keys that a transaction visits in its comparisons, and in the ranges and `prev_kv`
  /// deletions of its larger branch. Counting stops above `maximum`. Cost: O(log n) per range.
  public func keysRead(by transaction: TransactionOperation, atMost maximum: Int) -> Int {
    var count = 1
    for comparison in transaction.comparisons where count <= maximum {
      count += keysRead(in: comparison.keys)
    }
    if count > maximum { return count }
    let left = maximum - count
    return count
      + max(
        keysRead(by: transaction.success, atMost: left),
        keysRead(by: transaction.failure, atMost: left))
  }

  public func keysRead(by deletion: DeleteRangeOperation) -> Int {
    deletion.returnsPrevious ? keysRead(in: deletion.keys) : 1
  }

  private func keysRead(by steps: [TransactionOperation.Step], atMost maximum: Int) -> Int {
    var count = 0
    for step in steps where count <= maximum {
      switch step {
      case .range(let range): count += keysRead(by: range)
      case .put: count += 1
      case .deleteRange(let deletion): count += keysRead(by: deletion)
      case .transaction(let nested): count += keysRead(by: nested, atMost: maximum - count)
      }
    }
    return count
  }

  public func keysRead(by range: RangeOperation) -> Int {
    // At an older revision the whole range may have to be counted, regardless of the limit.
    if range.keys.isSingleKey || range.revision > .zero { return keysRead(in: range.keys) }
    if range.countOnly { return 1 }
    let plan = RangePlan(range)
    let wanted = plan.fetchLast ?? plan.fetchLimit
    return wanted <= 100 ? wanted : min(wanted, keysRead(in: range.keys))
  }

  private func keysRead(in keys: KeyRange) -> Int {
    keys.isSingleKey ? 1 : max(1, state.withLock { $0.index.liveCount(in: keys) })
  }

  // MARK: Engine reads

  /// The most bytes that a command may read from the engine. Values that would fit into the store's
  /// budget are allowed, so that leaving unused values on disk refuses no command.
  package var commandReadBytesMax: Int {
    let unusedBudget = configuration.memoryBytes - memoryBytes
    return min(max(configuration.engineReadBytes, unusedBudget), ProtocolLimits.responseBytes)
  }

  /// Returns the size of the records that a range reads from the engine, or 0 if that depends on
  /// its filters or its sort order. Counting stops above what a response can get. Cost: O(n).
  func engineBytes(for range: RangeOperation) -> Int {
    if RangePlan(range).readsValuesLast { return 0 }
    let reservedMax = MemoryShare.reservedBytesMax(in: configuration.requestMemory)
    var needs = MemoryNeeds(store: self, mayTakeLong: true)
    return needs.bytes(for: [.range(range)], reservedMax + MemoryLimits.unreservedBytes)
  }

  /// Returns whether the data that a command reads from the engine fits `commandReadBytesMax`.
  /// Every member reads that data to apply the command, and again on replay, so an oversized
  /// command would crash them all.
  ///
  /// - Parameter mayTakeLong: whether to examine every key, instead of only the first keys of each range.
  /// - Returns: nil if the examined keys are not enough to decide.
  public func hasMemory(for command: StoreCommand, mayTakeLong: Bool = true) -> Bool? {
    if !command.mayNeedEngine(hasValuesInEngine) { return true }
    let maximum = commandReadBytesMax
    var needs = MemoryNeeds(store: self, mayTakeLong: mayTakeLong)
    let bytes: Int
    switch command {
    case .transaction(let transaction):
      bytes = needs.bytes(for: [.transaction(transaction)], maximum)
    case .deleteRange(let deletion): bytes = needs.bytes(for: [.deleteRange(deletion)], maximum)
    default: return true
    }
    if bytes > maximum { return false }
    return needs.isKnown ? true : nil
  }
}

/// Counts the bytes that commands read from the engine. Counting stops above `maximum`.
private struct MemoryNeeds {
  let store: Store
  let mayTakeLong: Bool
  /// Whether every range was examined completely.
  private(set) var isKnown = true

  init(store: Store, mayTakeLong: Bool) {
    self.store = store
    self.mayTakeLong = mayTakeLong
  }

  mutating func bytes(for steps: [TransactionOperation.Step], _ maximum: Int) -> Int {
    var bytes = 0
    for step in steps where isKnown && bytes <= maximum {
      let left = maximum - bytes
      switch step {
      case .range(let range): bytes += self.bytes(for: range, left)
      case .deleteRange(let deletion):
        if !deletion.returnsPrevious { continue }
        bytes += self.bytes(for: RangeOperation(deletion.keys), left)
      case .transaction(let nested):
        bytes += max(self.bytes(for: nested.success, left), self.bytes(for: nested.failure, left))
      case .put: break
      }
    }
    return bytes
  }

  private mutating func bytes(for range: RangeOperation, _ maximum: Int) -> Int {
    let plan = RangePlan(range)
    let isPast = range.revision > .zero
    // Current values are not read if they are not requested, or if filters and limits exclude them.
    let leavesOut = range.hasFilters || range.limit > 0
    let readsNewest = range.wantsValues && !(plan.readsValuesLast && leavesOut)
    if range.countOnly || !isPast && !readsNewest { return 0 }
    var bytes = 0
    var left = plan.fetchLimit
    var next: Bytes? = range.keys.key
    while let from = next, left > 0, bytes <= maximum {
      let slice = store.state.withLock { state in
        var slice = RangeSlice()
        state.collect(
          from: from, to: plan.end, at: isPast ? range.revision : state.revision, maxRecords: left,
          maxVisited: store.configuration.rangeSliceRecords, wantsValues: range.wantsValues,
          into: &slice)
        return slice
      }
      bytes += slice.missingBytes
      left -= slice.records.count
      next = slice.next
      if next != nil, left > 0, !mayTakeLong {
        isKnown = false
        return bytes
      }
    }
    return bytes
  }
}
