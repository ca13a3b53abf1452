public import Primitives
public import Serialization

/// What carries a plan out in the store: all of it happens at one revision, or nothing does.
public struct RecordTransaction: Sendable {
  /// The records that must still be as they were. The object's own record comes first.
  public var conditions: [(key: Bytes, state: RecordState)]
  /// What is put under which keys; nil: the record goes away.
  public var writes: [(key: Bytes, value: Bytes?)]

  /// Changes or deletes one record if it is still the same.
  public init(_ key: Bytes, changedAt revision: Revision, value: Bytes?) {
    conditions = [(key, .changed(at: revision))]
    writes = [(key, value)]
  }
}

extension WritePlan {
  /// What the store has to do; nil if nothing changes.
  /// - Parameter key: that of the object.
  /// - Parameter current: the record that the plan was made for.
  public func transaction(_ key: Bytes, replacing current: StoredRecord?) -> RecordTransaction? {
    let value: Bytes?
    switch change {
    case .none: return nil
    case .write(let bytes): value = bytes
    case .delete: value = nil
    }
    var transaction = RecordTransaction(
      key, changedAt: current?.modRevision ?? .zero, value: value)
    for record in related {
      if let state = record.state { transaction.conditions.append((record.key, state)) }
      if record.value != nil || record.isRemoved {
        transaction.writes.append((record.key, record.value))
      }
    }
    return transaction
  }
}
