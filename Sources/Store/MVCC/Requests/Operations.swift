public import KeelsonPrimitives

public struct RangeOperation: Hashable, Sendable {
  public enum SortOrder: UInt8, Hashable, Sendable { case none, ascending, descending }
  public enum SortTarget: UInt8, Hashable, Sendable { case key, version, create, mod, value }

  public var keys: KeyRange
  /// The maximum number of records to return. 0 means no limit.
  public var limit: Int64 = 0
  /// The revision to read at. 0 means the current revision.
  public var revision: Revision = .zero
  public var sortOrder: SortOrder = .none
  public var sortTarget: SortTarget = .key
  public var keysOnly = false
  public var countOnly = false
  /// Excludes records last modified before this revision. 0 disables the filter.
  public var minModRevision: Revision = .zero
  /// Excludes records last modified after this revision. 0 disables the filter.
  public var maxModRevision: Revision = .zero
  /// Excludes records created before this revision. 0 disables the filter.
  public var minCreateRevision: Revision = .zero
  /// Excludes records created after this revision. 0 disables the filter.
  public var maxCreateRevision: Revision = .zero

  public init(_ keys: KeyRange) { self.keys = keys }
}

public struct RangeResult: Sendable {
  /// The records in the requested order. Empty for a count-only request.
  public var records: [Record]
  /// The number of live keys in the range at the read revision. As in etcd, it ignores the limit and the filters.
  public var count: Int64
  /// Whether the limit truncated the result.
  public var more: Bool
  /// The store's revision at the time of the read, for the response header.
  public var revision: Revision
  /// Whether the response should omit values.
  public var keysOnly: Bool
  /// The memory reservation for records that were read from the engine. Hold it as long as the records.
  public internal(set) var memory: MemoryShare?

  public init(
    records: [Record] = [], count: Int64 = 0, more: Bool = false, revision: Revision = .zero,
    keysOnly: Bool = false
  ) {
    self.records = records
    self.count = count
    self.more = more
    self.revision = revision
    self.keysOnly = keysOnly
  }
}

public struct PutOperation: Hashable, Sendable {
  /// The key, at least one byte.
  public var key: Bytes
  public var value: Bytes
  public var lease: LeaseID = .none
  /// Whether to return the replaced version (`prev_kv`).
  public var returnsPrevious = false
  /// Keeps the current value. The key must exist.
  public var ignoresValue = false
  /// Keeps the current lease. The key must exist.
  public var ignoresLease = false

  public init(key: Bytes, value: Bytes) {
    self.key = key
    self.value = value
  }
}

public struct PutResult: Sendable {
  /// The replaced version, if it was requested and existed.
  public var previous: Record?
  /// The revision of the write.
  public var revision: Revision

  public init(previous: Record?, revision: Revision) {
    self.previous = previous
    self.revision = revision
  }
}

public struct DeleteRangeOperation: Hashable, Sendable {
  public var keys: KeyRange
  /// Whether to return the deleted versions (`prev_kv`).
  public var returnsPrevious = false

  public init(_ keys: KeyRange) { self.keys = keys }
}

public struct DeleteRangeResult: Sendable {
  public var deleted: Int64
  /// The last versions of the deleted keys, if requested.
  public var previous: [Record]
  /// The revision after the deletion; unchanged if nothing was deleted.
  public var revision: Revision

  public init(deleted: Int64, previous: [Record], revision: Revision) {
    self.deleted = deleted
    self.previous = previous
    self.revision = revision
  }
}

/// A transaction's condition, which must hold for every live key in its range. As in etcd, a range without live keys is
/// compared like one key whose numeric fields are all zero, and a value comparison then fails.
public struct Comparison: Hashable, Sendable {
  public enum Relation: UInt8, Hashable, Sendable { case equal, greater, less, notEqual }
  /// The field to compare, and the operand.
  public enum Target: Hashable, Sendable {
    case version(Int64)
    case createRevision(Int64)
    case modRevision(Int64)
    case value(Bytes)
    case lease(Int64)
  }

  public var keys: KeyRange
  public var relation: Relation
  public var target: Target

  public init(_ keys: KeyRange, _ relation: Relation, _ target: Target) {
    self.keys = keys
    self.relation = relation
    self.target = target
  }
}

/// A transaction: comparisons, and the steps to run on success and on failure.
public struct TransactionOperation: Hashable, Sendable {
  public enum Step: Hashable, Sendable {
    case range(RangeOperation)
    case put(PutOperation)
    case deleteRange(DeleteRangeOperation)
    indirect case transaction(TransactionOperation)
  }

  public var comparisons: [Comparison] = []
  public var success: [Step] = []
  public var failure: [Step] = []
  /// Whether each step that changes something takes a revision of its own (ADR 24). The steps still
  /// apply atomically. A nested transaction cannot be a batch. Requires feature level `batches`.
  public var isBatch = false

  public init() {}
}

public struct TransactionResult: Sendable {
  public enum Step: Sendable {
    case range(RangeResult)
    case put(PutResult)
    case deleteRange(DeleteRangeResult)
    indirect case transaction(TransactionResult)
  }

  public var succeeded: Bool
  /// One result for each step of the branch that ran.
  public var steps: [Step]
  /// The store's revision after the transaction; 0 in a nested one's result, whose header etcd leaves empty.
  public var revision: Revision

  public init(succeeded: Bool, steps: [Step], revision: Revision) {
    self.succeeded = succeeded
    self.steps = steps
    self.revision = revision
  }
}
