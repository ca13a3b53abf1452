public import Primitives
public import Registry
public import Serialization

public protocol WritableObjectStore: ObjectStore {
  /// Returns the latest records at some keys. A key that ends with a slash is a prefix.
  func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord]

  /// Commits a transaction if its preconditions hold.
  func commit(_ transaction: RecordTransaction) async throws(StoreFailure) -> WriteOutcome

  /// Throws if a commit would refuse this value, so that a plan fails as the write would.
  func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure)
}

extension WritableObjectStore {
  public func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure) {}
}

public enum WriteOutcome: Hashable, Sendable {
  case written(Revision)
  /// A precondition failed. The value is the current record at the first precondition's key, if it exists.
  case conflict(StoredRecord?)
}
