public import KeelsonAPIMachinery
public import KeelsonPrimitives
public import KeelsonRegistry
public import KeelsonSerialization

public protocol WritableObjectStore: ObjectStore {
  /// The size of the largest transaction that the store's own API server can commit.
  var transactionBytes: Int { get }

  /// Returns how many operations a transaction may have, or `count` if it may have that many.
  /// - Parameter key: one that the caller may read.
  func transactionOperations(upTo count: Int, probing key: Bytes) async throws(StoreFailure) -> Int

  /// Returns the latest records at some keys. A key that ends with a slash is a prefix.
  func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord]

  /// Whether the store's own access control is known to deny this client the read of a key.
  func deniesReading(_ key: Bytes) async -> Bool

  /// Commits a transaction if its preconditions hold.
  func commit(_ transaction: RecordTransaction) async throws(StoreFailure) -> WriteOutcome

  /// Like `commit`, but returns nil if a budget, throttling or a full store refuses the transaction.
  func commit(ifSpace transaction: RecordTransaction) async throws(StoreFailure) -> WriteOutcome?

  /// Grants a lease for `RecordTransaction.lease`. Returns nil if the store grants none.
  func grantLease(seconds: Int64) async -> LeaseID?

  /// Throws if a commit would refuse this value, so that a plan fails as the write would.
  func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure)

  /// Returns the error with which a storage budget would refuse a transaction that is not essential.
  func budgetError(of transaction: RecordTransaction) async throws(StoreFailure) -> APIError?
}

/// The limit of a member with default flags.
let defaultTransactionBytes = ProtocolLimits.requestBytes + ProtocolLimits.messageOverheadBytes

extension WritableObjectStore {
  public var transactionBytes: Int { defaultTransactionBytes }

  public func transactionOperations(upTo count: Int, probing key: Bytes) async throws(StoreFailure)
    -> Int
  { count }

  public func commit(ifSpace transaction: RecordTransaction) async throws(StoreFailure)
    -> WriteOutcome?
  {
    try await commit(transaction)
  }

  public func deniesReading(_ key: Bytes) async -> Bool { false }

  public func grantLease(seconds: Int64) async -> LeaseID? { nil }

  public func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure) {}

  public func budgetError(of transaction: RecordTransaction) async throws(StoreFailure) -> APIError?
  {
    nil
  }

  /// Commits a transaction that may hold an object above the etcd API's request limit. The
  /// Kubernetes API stores such objects, and only a batch can write them.
  package func commit(oversized transaction: RecordTransaction) async throws(StoreFailure)
    -> WriteOutcome
  {
    do throws(StoreFailure) { return try await commit(transaction) } catch {
      guard error.isRequestTooLarge else { throw error }
      var batch = transaction
      batch.isBatch = true
      return try await commit(batch)
    }
  }
}

public enum WriteOutcome: Hashable, Sendable {
  case written(Revision)
  /// A precondition failed. The value is the current record at the first precondition's key, if it exists.
  case conflict(StoredRecord?)
}
