public import Primitives

/// What a record must still be like when a change takes place.
public enum RecordState: Hashable, Sendable {
  /// This was its last change; zero: there must be no such record.
  case changed(at: Revision)
  /// It holds this, whoever has written it: what a change leaves there that is still under way.
  case holding(Bytes)
}

/// A record beside that of the object.
public struct RelatedRecord: Hashable, Sendable {
  /// Its key.
  public var key: Bytes
  /// As it was when the plan was made; nil: that makes no difference.
  public var state: RecordState?
  /// What takes its place; nil: it stays as it is, or goes away.
  public var value: Bytes?
  /// Whether it goes away.
  public var isRemoved = false

  /// Describes a record.
  public init(key: Bytes, state: RecordState, value: Bytes? = nil) {
    self.key = key
    self.state = state
    self.value = value
  }

  /// Has a record go away, whatever it holds.
  public init(removing key: Bytes) {
    self.key = key
    isRemoved = true
  }
}
