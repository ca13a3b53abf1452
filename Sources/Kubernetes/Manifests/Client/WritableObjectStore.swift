public import Primitives
public import Registry
public import Serialization

/// What changing objects needs of a store.
public protocol WritableObjectStore: ObjectStore {
  /// The newest records at some keys. A key that ends with a slash stands for all records whose keys begin with it.
  func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord]

  /// Carries out a transaction if its conditions hold.
  func commit(_ transaction: RecordTransaction) async throws(StoreFailure) -> WriteOutcome
}

/// What became of a transaction.
public enum WriteOutcome: Hashable, Sendable {
  /// It took place, at this revision.
  case written(Revision)
  /// A condition does not hold; this is the record that the first one is about, nil if it does not exist.
  case conflict(StoredRecord?)
}
