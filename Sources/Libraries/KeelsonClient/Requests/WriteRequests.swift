internal import FoundationEssentials
package import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// A request to write one key.
public struct PutRequest: Sendable, Hashable {
  /// The key; not empty.
  public var key: Bytes
  /// The value.
  public var value: Bytes
  /// The lease to attach the key to. The key is deleted when the lease expires.
  public var lease: LeaseID
  /// Whether the response includes the previous record.
  public var returnsPrevious = false
  /// Whether to keep the key's current value. If so, `value` must be empty.
  public var keepsValue = false
  /// Whether to keep the key's current lease. If so, `lease` must be `.none`.
  public var keepsLease = false

  /// Creates a request to write a key, by default without a lease.
  public init(
    _ key: some BytesConvertible, _ value: some BytesConvertible, lease: LeaseID = .none
  ) {
    self.key = key.storedBytes
    self.value = value.storedBytes
    self.lease = lease
  }

  package var message: Etcdserverpb_PutRequest {
    var message = Etcdserverpb_PutRequest()
    message.key = Data(key)
    message.value = Data(value)
    message.lease = lease.rawValue
    message.prevKv = returnsPrevious
    message.ignoreValue = keepsValue
    message.ignoreLease = keepsLease
    return message
  }
}

/// A request to delete keys.
public struct DeleteRequest: Sendable, Hashable {
  /// The keys to delete.
  public var keys: KeySelection
  /// Whether the response includes the deleted records.
  public var returnsPrevious: Bool

  /// Creates a request to delete these keys.
  public init(_ keys: KeySelection, returnsPrevious: Bool = false) {
    self.keys = keys
    self.returnsPrevious = returnsPrevious
  }

  package var message: Etcdserverpb_DeleteRangeRequest {
    var message = Etcdserverpb_DeleteRangeRequest()
    message.key = Data(keys.key)
    message.rangeEnd = Data(keys.rangeEnd)
    message.prevKv = returnsPrevious
    return message
  }
}
