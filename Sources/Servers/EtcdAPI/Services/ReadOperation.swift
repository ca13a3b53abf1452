internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// An operation that bypasses the Raft log: a range, or a read-only transaction.
enum ReadOperation: Sendable {
  case range(RangeOperation)
  /// A `RangeStream` call that must be sorted, and so cannot be read in chunks.
  case sortedStream(RangeOperation)
  case transaction(TransactionOperation)

  var demand: Authorizer.OngoingDemand {
    switch self {
    case .range(let range), .sortedStream(let range): .read(range.keys)
    case .transaction(let transaction): .transaction(transaction)
    }
  }

  /// Estimates the number of keys that the read visits. The estimate is inflated if the read may access the disk.
  /// - Throws: if it is a transaction that reads too many keys.
  func cost(in store: Store) throws(CallStatus) -> Int {
    switch self {
    case .range(let range), .sortedStream(let range): return store.estimatedCost(of: range)
    case .transaction(let transaction):
      let most = EtcdLimits.keysReadByTransaction
      let cost = store.estimatedCost(of: transaction, atMost: most)
      if cost > most { throw .readsTooMuch(most) }
      return cost
    }
  }
}
