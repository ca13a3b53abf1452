internal import KeelsonAccess
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

// Request validation, in the same order as in etcd.

extension RangeOperation {
  /// Throws etcd's error if the key is empty.
  func check() throws(CallStatus) {
    if keys.key.isEmpty { throw .emptyKey }
  }

  /// Throws etcd's error for the options that `RangeStream` does not support.
  func checkStream() throws(CallStatus) {
    guard sortOrder == .none || (sortOrder == .ascending && sortTarget == .key) else {
      throw CallStatus(.unimplemented, "RangeStream does not support custom sort orders")
    }
    let filters = [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision]
    guard filters.allSatisfy({ $0 == .zero }) else {
      throw CallStatus(.unimplemented, "RangeStream does not support revision filters")
    }
  }
}

extension PutOperation {
  /// Throws etcd's error if the key is empty, or if an ignored value or lease is set.
  func check() throws(CallStatus) {
    if key.isEmpty { throw .emptyKey }
    if ignoresValue && !value.isEmpty { throw .valueProvided }
    if ignoresLease && lease != .none { throw .leaseProvided }
  }
}

extension DeleteRangeOperation {
  /// Throws etcd's error if the key is empty.
  func check() throws(CallStatus) {
    if keys.key.isEmpty { throw .emptyKey }
  }
}

extension TransactionOperation {
  /// Throws etcd's error if the transaction is invalid, has too many operations, or writes a key twice.
  ///
  /// - Parameter limit: the maximum number of compares, and of operations in each branch. A nested transaction gets the
  ///   remainder of its parent's limit.
  func check(limit: Int) throws(CallStatus) {
    try checkSteps(limit: limit)
    _ = try WrittenKeys(success)
    _ = try WrittenKeys(failure)
  }

  /// Throws etcd's error if the transaction is invalid or has too many operations. Duplicate keys are not checked.
  func checkSteps(limit: Int) throws(CallStatus) {
    let count = max(comparisons.count, success.count, failure.count)
    if count > limit { throw .tooManyOperations }
    for comparison in comparisons where comparison.keys.key.isEmpty { throw .emptyKey }
    for step in success { try step.check(limit: limit - count) }
    for step in failure { try step.check(limit: limit - count) }
  }
}

extension TransactionOperation.Step {
  fileprivate func check(limit: Int) throws(CallStatus) {
    switch self {
    case .range(let operation): try operation.check()
    case .put(let operation): try operation.check()
    case .deleteRange(let operation): try operation.check()
    case .transaction(let operation): try operation.checkSteps(limit: limit)
    }
  }
}

extension Command {
  /// Throws if the command reads so many keys that it would stall other writes, or more from disk than fits in memory.
  /// - Parameter mayTakeLong: false on an event loop.
  /// - Returns: the estimated number of keys read. It is high if the memory check needs a reader thread.
  func checkReads(in store: Store, mayTakeLong: Bool = false) throws(CallStatus) -> Int {
    let most = EtcdLimits.keysReadByTransaction
    let count =
      switch self {
      case .store(.transaction(let transaction)): store.keysRead(by: transaction, atMost: most)
      case .store(.deleteRange(let deletion)): store.keysRead(by: deletion)
      default: 0
      }
    if count > most { throw .readsTooMuch(most) }
    // The memory check is too slow for an event loop, so the caller repeats it on a reader thread.
    if !mayTakeLong, count > APIContext.shortRangeKeys { return count }
    guard case .store(let change) = self else { return count }
    let hasMemory = store.hasMemory(for: change, mayTakeLong: mayTakeLong)
    if hasMemory == false { throw .tooLarge(forMemory: store.commandReadBytesMax) }
    return hasMemory == nil ? max(count, APIContext.shortRangeKeys + 1) : count
  }
}

/// The keys that a branch writes: no key may be put twice, nor put and deleted, in one transaction. The two
/// branches of a nested transaction may write the same key, since only one of them runs.
///
/// Cost: for n steps in lists of at most m, nested d deep, O(n × (m + d × log n)) at worst.
private struct WrittenKeys {
  private(set) var puts: Set<Bytes> = []
  private(set) var deletions: KeySet

  init(_ steps: [TransactionOperation.Step]) throws(CallStatus) {
    var ranges: [KeyRange] = []
    for case .deleteRange(let operation) in steps { ranges.append(operation.keys) }
    deletions = KeySet(ranges)
    for case .transaction(let nested) in steps {
      let success = try WrittenKeys(nested.success)
      let failure = try WrittenKeys(nested.failure)
      for key in success.puts { try add(key) }
      for key in failure.puts where !success.puts.contains(key) { try add(key) }
      deletions.formUnion(success.deletions)
      deletions.formUnion(failure.deletions)
    }
    for case .put(let operation) in steps { try add(operation.key) }
  }

  private mutating func add(_ key: Bytes) throws(CallStatus) {
    if deletions.contains(key) { throw .duplicateKey }
    if !puts.insert(key).inserted { throw .duplicateKey }
  }
}
