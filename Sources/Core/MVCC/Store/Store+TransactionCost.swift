internal import Primitives
internal import Synchronization

/// How much a transaction reads, told before it is carried out.
extension Store {
  /// About how many keys a transaction that writes nothing will visit, and many if it may have to wait for the engine: see
  /// `estimatedCost(of:)` of a range. Counting ends beyond `most`.
  public func estimatedCost(of transaction: TransactionOperation, atMost most: Int) -> Int {
    let count = keysRead(by: transaction, atMost: most)
    return hasValuesInEngine || transaction.readsPast ? max(1_001, count) : count
  }

  /// About how many keys a transaction visits at most: those that its conditions, its ranges and deletions with their
  /// previous versions name, of the branch that has more. Counting ends beyond `most`. Cost: O(log n) for each range.
  public func keysRead(by transaction: TransactionOperation, atMost most: Int) -> Int {
    var count = 1
    for comparison in transaction.comparisons where count <= most {
      count += keysRead(in: comparison.keys)
    }
    if count > most { return count }
    let left = most - count
    return count
      + max(
        keysRead(by: transaction.success, atMost: left),
        keysRead(by: transaction.failure, atMost: left))
  }

  /// The same for a deletion alone.
  public func keysRead(by deletion: DeleteRangeOperation) -> Int {
    deletion.returnsPrevious ? keysRead(in: deletion.keys) : 1
  }

  private func keysRead(by steps: [TransactionOperation.Step], atMost most: Int) -> Int {
    var count = 0
    for step in steps where count <= most {
      switch step {
      case .range(let range): count += keysRead(by: range)
      case .put: count += 1
      case .deleteRange(let deletion): count += keysRead(by: deletion)
      case .transaction(let nested): count += keysRead(by: nested, atMost: most - count)
      }
    }
    return count
  }

  /// The same for a range alone.
  public func keysRead(by range: RangeOperation) -> Int {
    // An older revision may have to be counted, whatever is wanted of it.
    if range.keys.isSingleKey || range.revision > .zero { return keysRead(in: range.keys) }
    if range.countOnly { return 1 }
    let plan = RangePlan(range)
    let wanted = plan.fetchLast ?? plan.fetchLimit
    return wanted <= 100 ? wanted : min(wanted, keysRead(in: range.keys))
  }

  private func keysRead(in keys: KeyRange) -> Int {
    keys.isSingleKey ? 1 : max(1, state.withLock { $0.index.liveCount(in: keys) })
  }

  // MARK: What is read from the engine

  /// Whether a command needs no more of the engine than answers may have in memory. Every member reads that before it carries
  /// the command out, and again if it does so after a start: too much would end them all.
  ///
  /// - Parameter mayTakeLong: false: only a slice of each range is looked at.
  /// - Returns: nil if that does not tell. Cost otherwise: up to a look at each key.
  public func hasMemory(for command: StoreCommand, mayTakeLong: Bool = true) -> Bool? {
    if !command.mayNeedEngine(hasValuesInEngine) { return true }
    let most = min(configuration.answerMemoryBytes, ProtocolLimits.answerBytes)
    var needs = MemoryNeeds(store: self, mayTakeLong: mayTakeLong)
    let bytes: Int
    switch command {
    case .transaction(let transaction): bytes = needs.bytes(for: [.transaction(transaction)], most)
    case .deleteRange(let deletion): bytes = needs.bytes(for: [.deleteRange(deletion)], most)
    default: return true
    }
    if bytes > most { return false }
    return needs.isKnown ? true : nil
  }
}

/// How many bytes commands read from the engine; beyond `most`, counting ends.
private struct MemoryNeeds {
  let store: Store
  let mayTakeLong: Bool
  /// Whether everything was looked at.
  private(set) var isKnown = true

  init(store: Store, mayTakeLong: Bool) {
    self.store = store
    self.mayTakeLong = mayTakeLong
  }

  mutating func bytes(for steps: [TransactionOperation.Step], _ most: Int) -> Int {
    var bytes = 0
    for step in steps where isKnown && bytes <= most {
      let left = most - bytes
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

  private mutating func bytes(for range: RangeOperation, _ most: Int) -> Int {
    let plan = RangePlan(range)
    let isPast = range.revision > .zero
    // Newest values that nobody wants, or that filters and limits leave out, are not read.
    let leavesOut = range.hasFilters || range.limit > 0
    let readsNewest = range.wantsValues && !(plan.readsValuesLast && leavesOut)
    if range.countOnly || !isPast && !readsNewest { return 0 }
    var bytes = 0
    var left = plan.fetchLimit
    var next: Bytes? = range.keys.key
    while let from = next, left > 0, bytes <= most {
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
