public import KeelsonPrimitives
public import KeelsonSerialization

/// The store transaction for a write plan. It applies atomically.
public struct RecordTransaction: Sendable {
  /// The preconditions. The one for the object's own record comes first.
  public var conditions: [(key: Bytes, state: RecordState)]
  /// The keys and values to write. A nil value deletes the key.
  public var writes: [(key: Bytes, value: Bytes?)]
  /// Whether each write takes a revision of its own, within `BatchLimits`. Otherwise all share one.
  public var isBatch = false
  /// Whether it must pass even if a budget or the store is full, as a deletion or a revocation must.
  public var isEssential = false
  /// The store's lease with whose end the written keys are deleted.
  public var lease = LeaseID.none

  public init() { (conditions, writes) = ([], []) }

  /// Writes or deletes one record if its modification revision still equals `revision`.
  public init(_ key: Bytes, changedAt revision: Revision, value: Bytes?) {
    conditions = [(key, .changed(at: revision))]
    writes = [(key, value)]
  }

  public mutating func add(_ records: [RelatedRecord]) {
    for record in records {
      if let state = record.state { conditions.append((record.key, state)) }
      if record.value != nil || record.isRemoved { writes.append((record.key, record.value)) }
    }
  }
}

extension WritePlan {
  /// Returns the transaction, or nil if nothing changes. `current` is the record that the plan was made for.
  func transaction(_ key: Bytes, replacing current: StoredRecord?) -> RecordTransaction? {
    let value: Bytes?
    switch change {
    case .none: return nil
    case .write(let bytes): value = bytes
    case .delete: value = nil
    }
    var transaction = RecordTransaction(
      key, changedAt: current?.modRevision ?? .zero, value: value)
    transaction.add(related)
    return transaction
  }
}
