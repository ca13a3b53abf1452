internal import FoundationEssentials
package import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// An atomic if/then/else of operations, applied at one revision.
///
/// ```swift
/// let result = try await client.commit(
///   Transaction()
///     .when(.created("/lock", .equal, .zero))
///     .then(.put(PutRequest("/lock", "me")))
///     .otherwise(.range(RangeRequest(.key("/lock")))))
/// print(result.succeeded)
/// ```
public struct Transaction: Sendable, Hashable {
  /// The conditions, all of which must hold for `success` to run.
  public var conditions: [Condition] = []
  /// The operations to run if all conditions hold.
  public var success: [StoreOperation] = []
  /// The operations to run otherwise.
  public var failure: [StoreOperation] = []
  /// Exempts root's transaction from limits of space. etcd and earlier releases ignore it.
  package var purpose: Purpose?

  package enum Purpose: String, Sendable {
    /// It may exceed budgets.
    case maintenance
    /// It may also exceed the quota of the store.
    case essential
  }

  var metadata: [(String, String)] {
    purpose.map { [("keelson-write-purpose", $0.rawValue)] } ?? []
  }

  /// Creates an empty transaction.
  public init() {}

  /// Returns a copy with additional conditions.
  public func when(_ conditions: Condition...) -> Self {
    var copy = self
    copy.conditions += conditions
    return copy
  }

  /// Returns a copy with additional operations for the success branch.
  public func then(_ operations: StoreOperation...) -> Self {
    var copy = self
    copy.success += operations
    return copy
  }

  /// Returns a copy with additional operations for the failure branch.
  public func otherwise(_ operations: StoreOperation...) -> Self {
    var copy = self
    copy.failure += operations
    return copy
  }

  package var message: Etcdserverpb_TxnRequest {
    var message = Etcdserverpb_TxnRequest()
    message.compare = conditions.map(\.message)
    message.success = success.map(\.message)
    message.failure = failure.map(\.message)
    return message
  }

  /// Whether no branch writes anything.
  var isReadOnly: Bool { (success + failure).allSatisfy(\.isReadOnly) }
}

/// One step of a transaction.
public indirect enum StoreOperation: Sendable, Hashable {
  /// Reads a range of keys.
  case range(RangeRequest)
  /// Writes one key.
  case put(PutRequest)
  /// Deletes keys.
  case delete(DeleteRequest)
  /// A nested transaction.
  case transaction(Transaction)

  package var message: Etcdserverpb_RequestOp {
    var message = Etcdserverpb_RequestOp()
    switch self {
    case .range(let request): message.requestRange = request.message
    case .put(let request): message.requestPut = request.message
    case .delete(let request): message.requestDeleteRange = request.message
    case .transaction(let transaction): message.requestTxn = transaction.message
    }
    return message
  }

  var isReadOnly: Bool {
    switch self {
    case .range: true
    case .put, .delete: false
    case .transaction(let transaction): transaction.isReadOnly
    }
  }
}

/// A short name for `StoreOperation`. It is ambiguous in files that import Foundation.
public typealias Operation = StoreOperation

/// A comparison in a transaction, on one key or on all keys of a range.
public struct Condition: Sendable, Hashable {
  /// How the stored value must relate to the given one.
  public enum Relation: Sendable, Hashable {
    /// The stored value equals the given one.
    case equal
    /// The stored value is greater.
    case greater
    /// The stored value is less.
    case less
    /// The stored value differs from the given one.
    case notEqual
  }

  package var message: Etcdserverpb_Compare

  private init(
    _ keys: KeySelection, _ relation: Relation, _ fill: (inout Etcdserverpb_Compare) -> Void
  ) {
    var message = Etcdserverpb_Compare()
    message.key = Data(keys.key)
    message.rangeEnd = Data(keys.rangeEnd)
    message.result =
      switch relation {
      case .equal: .equal
      case .greater: .greater
      case .less: .less
      case .notEqual: .notEqual
      }
    fill(&message)
    self.message = message
  }

  /// Compares the value; a key that does not exist fails every comparison of its value.
  public static func value(
    _ key: some BytesConvertible, _ relation: Relation, _ value: some BytesConvertible
  ) -> Self {
    Self.value(of: .key(key), relation, value)
  }

  /// Compares the values of all these keys.
  public static func value(
    of keys: KeySelection, _ relation: Relation, _ value: some BytesConvertible
  ) -> Self {
    Self(keys, relation) {
      $0.target = .value
      $0.value = Data(value.storedBytes)
    }
  }

  /// Compares the key's version: the number of writes since its creation, or 0 if it does not exist.
  public static func version(
    _ key: some BytesConvertible, _ relation: Relation, _ version: Int64
  ) -> Self {
    Self(.key(key), relation) {
      $0.target = .version
      $0.version = version
    }
  }

  /// Compares the revision that created the key; zero if it does not exist.
  public static func created(
    _ key: some BytesConvertible, _ relation: Relation, _ revision: Revision
  ) -> Self {
    Self(.key(key), relation) {
      $0.target = .create
      $0.createRevision = revision.rawValue
    }
  }

  /// Compares the create revision of every key in the range. An empty range compares as zero.
  public static func created(
    of keys: KeySelection, _ relation: Relation, _ revision: Revision
  ) -> Self {
    Self(keys, relation) {
      $0.target = .create
      $0.createRevision = revision.rawValue
    }
  }

  /// Compares the mod revision of every key in the range. An empty range compares as zero.
  public static func modified(
    of keys: KeySelection, _ relation: Relation, _ revision: Revision
  ) -> Self {
    Self(keys, relation) {
      $0.target = .mod
      $0.modRevision = revision.rawValue
    }
  }

  /// Compares the revision that last changed the key; zero if it does not exist.
  public static func modified(
    _ key: some BytesConvertible, _ relation: Relation, _ revision: Revision
  ) -> Self {
    Self(.key(key), relation) {
      $0.target = .mod
      $0.modRevision = revision.rawValue
    }
  }

  /// Compares the key's lease ID, which is `.none` if the key has no lease or does not exist.
  public static func lease(
    _ key: some BytesConvertible, _ relation: Relation, _ lease: LeaseID
  ) -> Self {
    Self(.key(key), relation) {
      $0.target = .lease
      $0.lease = lease.rawValue
    }
  }
}
