internal import HTTPTransport
internal import MVCC
internal import Primitives
internal import Synchronization

/// What is answered without the log: a range, or a transaction that writes nothing.
enum ReadOperation: Sendable {
  case range(RangeOperation)
  /// A `RangeStream` call that must be sorted, and so cannot be read in chunks.
  case sortedStream(RangeOperation)
  case transaction(TransactionOperation)

  /// What the caller has to be allowed.
  var demand: Authorizer.OngoingDemand {
    switch self {
    case .range(let range), .sortedStream(let range): .read(range.keys)
    case .transaction(let transaction): .transaction(transaction)
    }
  }

  /// About how many keys it will visit, and many if it may have to wait for the engine.
  /// - Throws: what the client is told if it is a transaction that reads too much.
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

/// Whether a client has given up a call whose turn on a reader thread is still to come.
final class Abandonment: Sendable {
  private let flag = Atomic<Bool>(false)

  /// To be made on the call's event loop.
  init(of call: ServerCall) {
    call.onCancel = { _ in self.flag.store(true, ordering: .relaxed) }
  }

  /// Any thread.
  var hasHappened: Bool { flag.load(ordering: .relaxed) }
}
