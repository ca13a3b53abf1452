public import KeelsonPrimitives

/// A precondition on a record, which the transaction of a write checks.
public enum RecordState: Hashable, Sendable {
  /// The record must have this mod revision. Zero means that it must not exist.
  case changed(at: Revision)
  /// The record must have this value. It is used when a write that is still in flight will store that value.
  case holding(Bytes)
}

/// A record other than the object's own that a write depends on or changes.
public struct RelatedRecord: Hashable, Sendable {
  public var key: Bytes
  /// The precondition; nil for none.
  public var state: RecordState?
  /// The new value; nil if the record is unchanged or deleted.
  public var value: Bytes?
  public var isRemoved = false

  public init(key: Bytes, state: RecordState, value: Bytes? = nil) {
    self.key = key
    self.state = state
    self.value = value
  }

  /// Deletes a record unconditionally.
  public init(removing key: Bytes) {
    self.key = key
    isRemoved = true
  }
}
