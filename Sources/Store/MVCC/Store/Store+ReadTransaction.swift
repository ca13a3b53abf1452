internal import KeelsonPrimitives
internal import Synchronization

/// Read-only transactions, which need neither the log nor the writer thread.
extension Store {
  /// Executes a read-only transaction at one revision, with the same result as `apply`.
  ///
  /// A short transaction takes the lock once. A long one releases it periodically and may block on the engine, as may
  /// any transaction that names a revision or runs while `hasValuesInEngine`. `estimatedCost` is then high.
  /// - Parameter maxBytes: the maximum size of the records in a long transaction's result.
  /// - Returns: nil if the result exceeds `maxBytes`.
  /// - Throws: `compacted` (also if an explicit revision is compacted during the read), `futureRevision`, `noMemory`,
  ///   `corrupt`, `engineFailed`.
  public func read(
    _ transaction: TransactionOperation, maxBytes: Int = .max
  ) throws(StoreError) -> TransactionResult? {
    invariant(transaction.isReadOnly, "a transaction that writes was to be read")
    if let result = try readAtOnce(transaction) { return result }
    state.withLock { $0.transactions += 1 }
    var attempt = 1
    while true {
      let pin = state.withLock { $0.revision }
      var slices = SlicedTransaction(store: self, pin: pin, bytesLeft: maxBytes)
      do throws(StoreError) {
        var result = try slices.run(transaction)
        result?.revision = pin
        return result
      } catch {
        // If the revision being read was compacted meanwhile, retry at the new current revision.
        let isOvertaken = error == .compacted && state.withLock { $0.floor } > pin.rawValue
        if !isOvertaken || attempt == Self.attempts { throw error }
        attempt += 1
      }
    }
  }

  /// Executes a short transaction under one lock acquisition. Returns nil if it is too long or needs the engine.
  private func readAtOnce(
    _ transaction: TransactionOperation
  ) throws(StoreError) -> TransactionResult? {
    let maximum = configuration.rangeSliceRecords
    if transaction.readsPast || keysRead(by: transaction, atMost: maximum) > maximum { return nil }
    return try state.withLock { (state) throws(StoreError) -> TransactionResult? in
      state.newest.withoutValue > 0 ? nil : try transact(transaction, &state)
    }
  }
}

/// Executes a read-only transaction at one revision, releasing the store lock periodically.
private struct SlicedTransaction {
  let store: Store
  let pin: Revision
  /// The number of bytes of records that the result may still grow by.
  var bytesLeft: Int

  /// Executes the transaction. Nothing is written, so nested comparisons are evaluated when they are reached.
  mutating func run(
    _ transaction: TransactionOperation
  ) throws(StoreError) -> TransactionResult? {
    var succeeded = true
    for comparison in transaction.comparisons where succeeded { succeeded = try holds(comparison) }
    var steps: [TransactionResult.Step] = []
    for step in succeeded ? transaction.success : transaction.failure {
      switch step {
      case .range(let range):
        let result = try read(range)
        bytesLeft -= result.recordBytes
        if bytesLeft < 0 { return nil }
        steps.append(.range(result))
      case .transaction(let nested):
        guard let result = try run(nested) else { return nil }
        steps.append(.transaction(result))
      case .put, .deleteRange: invariant(false, "a transaction that writes was read")
      }
    }
    return TransactionResult(succeeded: succeeded, steps: steps, revision: .zero)
  }

  private func read(_ range: RangeOperation) throws(StoreError) -> RangeResult {
    if range.revision > pin { throw .futureRevision }
    // As in a write transaction, a negative revision below the compacted revision counts as compacted.
    if range.revision < .zero, range.revision.rawValue < store.state.withLock({ $0.floor }) {
      throw .compacted
    }
    var pinned = range
    if range.revision <= .zero { pinned.revision = pin }
    var result = try store.range(pinned)
    result.revision = pin
    return result
  }

  private func holds(_ comparison: Comparison) throws(StoreError) -> Bool {
    var next: Bytes? = comparison.keys.key
    var found = false
    while let from = next {
      var slice = RangeSlice()
      try store.advance(
        &slice, from: from, to: comparison.keys.upperBound, at: pin, maxRecords: .max,
        maxBytes: Store.fetchedBytes, wantsValues: comparison.comparesValues)
      if !slice.records.allSatisfy({ comparison.holds(for: $0) }) { return false }
      found = found || !slice.records.isEmpty
      next = slice.next
    }
    return found || comparison.holdsForNothing
  }
}

extension RangeResult {
  /// The stored size of the records, excluding values if only keys were requested.
  fileprivate var recordBytes: Int {
    records.reduce(0) { $0 + $1.byteCount - (keysOnly ? $1.valueCount : 0) }
  }
}

extension Comparison {
  fileprivate var comparesValues: Bool { if case .value = target { true } else { false } }
}

extension TransactionOperation {
  /// Whether neither branch writes, including nested transactions.
  public var isReadOnly: Bool {
    success.allSatisfy(\.isReadOnly) && failure.allSatisfy(\.isReadOnly)
  }
}

extension TransactionOperation.Step {
  /// Whether the step writes nothing. A nested transaction must be read-only in both branches.
  public var isReadOnly: Bool {
    switch self {
    case .range: true
    case .transaction(let nested): nested.isReadOnly
    case .put, .deleteRange: false
    }
  }
}
