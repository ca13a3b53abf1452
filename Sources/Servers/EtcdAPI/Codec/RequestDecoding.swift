internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

// Hand-written codecs for the hot path, which convert between protobuf bytes and store operations without a message
// object. Tests check them against the generated code.

enum RequestDecodingError: Error, Hashable, Sendable {
  /// The bytes are invalid or truncated protobuf.
  case malformed(DecodingError)
  /// Transactions are nested more deeply than `ReplicaLimits.transactionDepth`.
  case tooDeep
  case tooManyOperations
  /// An unknown sort order or sort target.
  case invalidSort
  /// An unknown kind of compare or operation.
  case unknownKind
}

/// Reads the fields of one message, throwing `RequestDecodingError`.
private struct Fields {
  private(set) var reader: ByteReader

  init(_ bytes: Bytes, _ range: Range<Int>) { reader = ByteReader(bytes, in: range) }

  var bytes: Bytes { reader.bytes }

  mutating func next() throws(RequestDecodingError) -> (field: UInt64, wireType: UInt8)? {
    if reader.isAtEnd { return nil }
    do { return try reader.readTag() } catch { throw .malformed(error) }
  }

  mutating func number() throws(RequestDecodingError) -> Int64 {
    do { return Int64(bitPattern: try reader.readVarint()) } catch { throw .malformed(error) }
  }

  mutating func flag() throws(RequestDecodingError) -> Bool { try number() != 0 }

  mutating func content() throws(RequestDecodingError) -> Range<Int> {
    do { return try reader.readLengthDelimited() } catch { throw .malformed(error) }
  }

  mutating func copy() throws(RequestDecodingError) -> Bytes {
    let range = try content()
    // Copy from the raw buffer, because copying a slice takes the slower generic path.
    return unsafe bytes.withUnsafeBytes {
      unsafe Bytes(UnsafeRawBufferPointer(rebasing: $0[range]))
    }
  }

  mutating func skip(_ wireType: UInt8) throws(RequestDecodingError) {
    do { try reader.skipField(wireType: wireType) } catch { throw .malformed(error) }
  }
}

/// The fast path for a get of one key at the current revision without options. It needs no `RangeOperation`.
struct PlainGet: Hashable {
  /// The key's byte range in the request.
  var key = 0..<0
  var isSerializable = false

  /// Decodes an `etcdserverpb.RangeRequest`. Returns nil if it has other fields or is malformed.
  static func decode(_ bytes: Bytes) -> PlainGet? {
    var reader = ByteReader(bytes)
    var get = PlainGet()
    do {
      while !reader.isAtEnd {
        switch try reader.readTag() {
        case (1, 2): get.key = try reader.readLengthDelimited()
        case (7, 0): get.isSerializable = try reader.readVarint() != 0
        default: return nil
        }
      }
    } catch { return nil }
    return get.key.isEmpty ? nil : get
  }
}

extension RangeOperation {
  /// Reads an `etcdserverpb.RangeRequest`.
  static func decode(
    _ bytes: Bytes, in range: Range<Int>
  ) throws(RequestDecodingError) -> (operation: RangeOperation, isSerializable: Bool) {
    var fields = Fields(bytes, range)
    var operation = RangeOperation(KeyRange([]))
    var isSerializable = false
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 2): operation.keys.key = try fields.copy()
      case (2, 2): operation.keys.end = try fields.copy()
      case (3, 0): operation.limit = try fields.number()
      case (4, 0): operation.revision = Revision(try fields.number())
      case (5, 0):
        guard let order = SortOrder(exactly: try fields.number()) else { throw .invalidSort }
        operation.sortOrder = order
      case (6, 0):
        guard let target = SortTarget(exactly: try fields.number()) else { throw .invalidSort }
        operation.sortTarget = target
      case (7, 0): isSerializable = try fields.flag()
      case (8, 0): operation.keysOnly = try fields.flag()
      case (9, 0): operation.countOnly = try fields.flag()
      case (10, 0): operation.minModRevision = Revision(try fields.number())
      case (11, 0): operation.maxModRevision = Revision(try fields.number())
      case (12, 0): operation.minCreateRevision = Revision(try fields.number())
      case (13, 0): operation.maxCreateRevision = Revision(try fields.number())
      default: try fields.skip(wireType)
      }
    }
    return (operation, isSerializable)
  }
}

extension RangeOperation.SortOrder {
  fileprivate init?(exactly number: Int64) {
    guard let raw = UInt8(exactly: number) else { return nil }
    self.init(rawValue: raw)
  }
}

extension RangeOperation.SortTarget {
  fileprivate init?(exactly number: Int64) {
    guard let raw = UInt8(exactly: number) else { return nil }
    self.init(rawValue: raw)
  }
}

extension PutOperation {
  /// Reads an `etcdserverpb.PutRequest`.
  static func decode(_ bytes: Bytes, in range: Range<Int>) throws(RequestDecodingError)
    -> PutOperation
  {
    var fields = Fields(bytes, range)
    var operation = PutOperation(key: [], value: [])
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 2): operation.key = try fields.copy()
      case (2, 2): operation.value = try fields.copy()
      case (3, 0): operation.lease = LeaseID(try fields.number())
      case (4, 0): operation.returnsPrevious = try fields.flag()
      case (5, 0): operation.ignoresValue = try fields.flag()
      case (6, 0): operation.ignoresLease = try fields.flag()
      default: try fields.skip(wireType)
      }
    }
    return operation
  }
}

extension DeleteRangeOperation {
  /// Reads an `etcdserverpb.DeleteRangeRequest`.
  static func decode(_ bytes: Bytes, in range: Range<Int>) throws(RequestDecodingError)
    -> DeleteRangeOperation
  {
    var fields = Fields(bytes, range)
    var operation = DeleteRangeOperation(KeyRange([]))
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 2): operation.keys.key = try fields.copy()
      case (2, 2): operation.keys.end = try fields.copy()
      case (3, 0): operation.returnsPrevious = try fields.flag()
      default: try fields.skip(wireType)
      }
    }
    return operation
  }
}

extension Comparison {
  /// Reads an `etcdserverpb.Compare`. `target` selects the operand, and a missing operand is zero.
  static func decode(_ bytes: Bytes, in range: Range<Int>) throws(RequestDecodingError)
    -> Comparison
  {
    var fields = Fields(bytes, range)
    var keys = KeyRange([])
    var relation: Int64 = 0
    var target: Int64 = 0
    var (version, createRevision, modRevision, lease): (Int64, Int64, Int64, Int64) = (0, 0, 0, 0)
    var value: Bytes = []
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 0): relation = try fields.number()
      case (2, 0): target = try fields.number()
      case (3, 2): keys.key = try fields.copy()
      case (4, 0): version = try fields.number()
      case (5, 0): createRevision = try fields.number()
      case (6, 0): modRevision = try fields.number()
      case (7, 2): value = try fields.copy()
      case (8, 0): lease = try fields.number()
      case (64, 2): keys.end = try fields.copy()
      default: try fields.skip(wireType)
      }
    }
    guard let raw = UInt8(exactly: relation), let known = Relation(rawValue: raw) else {
      throw .unknownKind
    }
    switch target {
    case 0: return Comparison(keys, known, .version(version))
    case 1: return Comparison(keys, known, .createRevision(createRevision))
    case 2: return Comparison(keys, known, .modRevision(modRevision))
    case 3: return Comparison(keys, known, .value(value))
    case 4: return Comparison(keys, known, .lease(lease))
    default: throw .unknownKind
    }
  }
}

extension TransactionOperation {
  /// Reads an `etcdserverpb.TxnRequest`. It is serializable if it has at least one range, all of its ranges are
  /// serializable and, as in etcd, it has no nested transaction.
  ///
  /// Unlike in etcd, a transaction with only compares is linearizable. Otherwise a client that checks whether it still
  /// holds a lock could get a stale result that it never opted into.
  ///
  /// - Parameter limit: the maximum number of compares, and of operations in each branch. Decoding stops beyond it, and
  ///   `check(limit:)` does the exact check.
  static func decode(
    _ bytes: Bytes, in range: Range<Int>, limit: Int = .max
  ) throws(RequestDecodingError) -> (operation: TransactionOperation, isSerializable: Bool) {
    var isSerializable: Bool?
    let operation = try decode(bytes, in: range, depth: 0, limit: limit, &isSerializable)
    return (operation, isSerializable ?? false)
  }

  /// Reads an `etcdserverpb.TxnRequest` without nested transactions, which would multiply `limit`.
  static func decodeFlat(
    _ bytes: Bytes, limit: Int
  ) throws(RequestDecodingError) -> TransactionOperation {
    var isSerializable: Bool?
    return try decode(
      bytes, in: bytes.indices, depth: ReplicaLimits.transactionDepth, limit: limit, &isSerializable
    )
  }

  /// Reads a transaction at a nesting depth.
  /// - Parameter isSerializable: whether the request is serializable so far, or nil before its first range.
  fileprivate static func decode(
    _ bytes: Bytes, in range: Range<Int>, depth: Int, limit: Int, _ isSerializable: inout Bool?
  ) throws(RequestDecodingError) -> TransactionOperation {
    if depth > ReplicaLimits.transactionDepth { throw .tooDeep }
    var fields = Fields(bytes, range)
    var operation = TransactionOperation()
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 2):
        if operation.comparisons.count == limit { throw .tooManyOperations }
        operation.comparisons.append(try .decode(bytes, in: try fields.content()))
      case (2, 2):
        let left = limit - operation.success.count
        let content = try fields.content()
        operation.success.append(
          try .decode(bytes, in: content, depth: depth, left: left, &isSerializable))
      case (3, 2):
        let left = limit - operation.failure.count
        let content = try fields.content()
        operation.failure.append(
          try .decode(bytes, in: content, depth: depth, left: left, &isSerializable))
      default: try fields.skip(wireType)
      }
    }
    return operation
  }
}

extension TransactionOperation.Step {
  /// Reads an `etcdserverpb.RequestOp`. If several oneof fields are set, the last one wins, as protobuf specifies.
  /// - Parameter left: the number of operations that the branch may still hold, including this one.
  fileprivate static func decode(
    _ bytes: Bytes, in range: Range<Int>, depth: Int, left: Int, _ isSerializable: inout Bool?
  ) throws(RequestDecodingError) -> TransactionOperation.Step {
    if left == 0 { throw .tooManyOperations }
    var fields = Fields(bytes, range)
    var step: TransactionOperation.Step?
    while let (field, wireType) = try fields.next() {
      switch (field, wireType) {
      case (1, 2):
        let range = try RangeOperation.decode(bytes, in: fields.content())
        isSerializable = (isSerializable ?? true) && range.isSerializable
        step = .range(range.operation)
      case (2, 2): step = .put(try .decode(bytes, in: fields.content()))
      case (3, 2): step = .deleteRange(try .decode(bytes, in: fields.content()))
      case (4, 2):
        let content = try fields.content()
        step = .transaction(
          try .decode(bytes, in: content, depth: depth + 1, limit: left - 1, &isSerializable))
        isSerializable = false
      default: try fields.skip(wireType)
      }
    }
    guard let step else { throw .unknownKind }
    return step
  }
}
