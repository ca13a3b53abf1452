internal import ReplicaCore
internal import MVCC
internal import Primitives

// Direct codecs for the messages of the hot path: bytes to the store's operations and back, without
// a message object between. Tests hold them equal to the generated messages.

/// Why a request could not be turned into an operation.
enum RequestDecodingError: Error, Hashable, Sendable {
  /// The bytes are no protobuf, or end early.
  case malformed(DecodingError)
  /// Transactions are nested more deeply than `ReplicaLimits.transactionDepth`.
  case tooDeep
  /// A transaction has more operations than it may.
  case tooManyOperations
  /// A sort order or target that the API does not have.
  case invalidSort
  /// A comparison or a step of a kind that the API does not have.
  case unknownKind
}

/// A reader of one message whose errors are the edge's.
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
    // From the memory itself: a copy of a slice goes through a generic collection.
    return unsafe bytes.withUnsafeBytes {
      unsafe Bytes(UnsafeRawBufferPointer(rebasing: $0[range]))
    }
  }

  mutating func skip(_ wireType: UInt8) throws(RequestDecodingError) {
    do { try reader.skipField(wireType: wireType) } catch { throw .malformed(error) }
  }
}

/// A request for one key as it is at present, and nothing else: read without an operation between.
struct PlainGet: Hashable {
  /// Where the key lies in the request.
  var key = 0..<0
  var isSerializable = false

  /// Reads an `etcdserverpb.RangeRequest`; nil if it says more, or is malformed.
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
  /// Reads an `etcdserverpb.Compare`. The target's kind decides which operand counts; a missing one
  /// is zero.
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
  /// Reads an `etcdserverpb.TxnRequest`. It is serializable if it has ranges, and all of them are; with another transaction in
  /// it never, as in etcd.
  ///
  /// etcd also answers conditions without ranges from what a member has, though nobody has asked for a stale answer: whoever
  /// looks whether a lock is still theirs could be told of an earlier time.
  ///
  /// - Parameter limit: the most entries of a list. Beyond, the rest is not read; `check(limit:)` has the last word.
  static func decode(
    _ bytes: Bytes, in range: Range<Int>, limit: Int = .max
  ) throws(RequestDecodingError) -> (operation: TransactionOperation, isSerializable: Bool) {
    var isSerializable: Bool?
    let operation = try decode(bytes, in: range, depth: 0, limit: limit, &isSerializable)
    return (operation, isSerializable ?? false)
  }

  /// - Parameter isSerializable: whether it is, as far as it was read; nil if there was no range yet.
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
  /// Reads an `etcdserverpb.RequestOp`; of several kinds in one the last counts, as protobuf has
  /// it.
  /// - Parameter left: how many its list may still have, with this one.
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
