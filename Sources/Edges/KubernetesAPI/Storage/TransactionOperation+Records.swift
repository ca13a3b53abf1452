internal import APIMachinery
internal import MVCC
internal import Primitives
internal import Registry
internal import Serialization

extension TransactionOperation {
  /// Creates the store's transaction for a write. Values are encrypted here, before they enter the Raft log.
  init(_ changes: RecordTransaction, in store: DecryptingStore) throws(APIError) {
    self.init()
    comparisons = changes.conditions.map { key, state in
      switch state {
      case .changed(let revision):
        Comparison(KeyRange(key), .equal, .modRevision(revision.rawValue))
      // Only the allocators' records are compared by value, and they are never encrypted.
      case .holding(let value): Comparison(KeyRange(key), .equal, .value(value))
      }
    }
    success.reserveCapacity(changes.writes.count)
    for (key, value) in changes.writes {
      if let value {
        success.append(.put(PutOperation(key: key, value: try store.encrypted(value, at: key))))
      } else {
        success.append(.deleteRange(DeleteRangeOperation(KeyRange(key))))
      }
    }
  }
}
