internal import KeelsonMVCC
internal import KeelsonPrimitives

/// An `etcdserverpb.ResponseHeader`.
struct ResponseHeader: Hashable, Sendable {
  var cluster: UInt64 = 0
  var member: UInt64 = 0
  var revision: Int64 = 0
  var term: UInt64 = 0

  /// Creates the header of an operation inside a transaction, which has only the revision.
  init(revision: Revision) { self.revision = revision.rawValue }

  init(cluster: UInt64, member: UInt64, revision: Int64, term: UInt64) {
    self.cluster = cluster
    self.member = member
    self.revision = revision
    self.term = term
  }

  fileprivate var length: Int {
    fieldLength(cluster) + fieldLength(member) + fieldLength(UInt64(bitPattern: revision))
      + fieldLength(term)
  }

  /// Appends the header as field 1 of a response.
  func append(to writer: inout some ByteSink) {
    writer.appendLengthDelimited(1, length: length)
    writer.appendVarintField(1, cluster)
    writer.appendVarintField(2, member)
    writer.appendVarintField(3, revision)
    writer.appendVarintField(4, term)
  }

  /// The encoded size in bytes, including the field's tag and length.
  var fieldSize: Int { nestedLength(length) }
}

/// Returns the size of a varint field with a field number below 16. A zero value is omitted.
private func fieldLength(_ number: UInt64) -> Int {
  number == 0 ? 0 : 1 + ByteWriter.varintLength(number)
}

/// Returns the size of a length-delimited field with a field number below 16.
private func nestedLength(_ length: Int) -> Int {
  1 + ByteWriter.varintLength(UInt64(length)) + length
}

/// A store result that can be encoded as a response.
protocol EncodedResult: Sendable {
  /// The memory reservations of the result's records, which must be held until the records are sent.
  var memoryShares: [MemoryShare] { get }

  func length(_ header: ResponseHeader) -> Int

  func append(_ header: ResponseHeader, to writer: inout some ResponseSink)
}

/// A destination for encoded responses. It may retain records instead of encoding them immediately.
protocol ResponseSink: ByteSink {
  /// Appends records as fields of a response.
  mutating func append(_ records: [Record], as field: UInt64, keysOnly: Bool)
}

extension ResponseSink {
  mutating func append(_ records: [Record], as field: UInt64, keysOnly: Bool) {
    for record in records { record.append(field, keysOnly: keysOnly, to: &self) }
  }
}

extension ByteWriter: ResponseSink {}
extension MessageWriter: ResponseSink {}

extension Record {
  /// Returns the record's encoded size as a `mvccpb.KeyValue`, with or without its value.
  fileprivate func length(keysOnly: Bool) -> Int {
    if !keysOnly || valueCount == 0 { return byteCount }
    return byteCount - nestedLength(valueCount)
  }

  /// Returns the record's encoded size, including the field's tag and length.
  func fieldLength(keysOnly: Bool) -> Int { nestedLength(length(keysOnly: keysOnly)) }

  /// Appends the record as field `field` of a response.
  func append(_ field: UInt64, keysOnly: Bool, to writer: inout some ByteSink) {
    writer.appendLengthDelimited(field, length: length(keysOnly: keysOnly))
    if !keysOnly || valueCount == 0 {
      unsafe withStored { unsafe writer.append($0) }
      return
    }
    writer.appendBytesField(1, key)
    writer.appendVarintField(2, createRevision.rawValue)
    writer.appendVarintField(3, revision.main.rawValue)
    writer.appendVarintField(4, version)
    writer.appendVarintField(6, lease.rawValue)
  }
}

extension Record? {
  /// Returns the size of the `etcdserverpb.RangeResponse` for a single-key read with this result.
  func length(_ header: ResponseHeader) -> Int {
    header.fieldSize + (map { nestedLength($0.byteCount) + 2 } ?? 0)
  }

  func append(_ header: ResponseHeader, to writer: inout some ByteSink) {
    header.append(to: &writer)
    guard let self else { return }
    self.append(2, keysOnly: false, to: &writer)
    writer.appendVarintField(4, 1 as Int64)
  }
}

extension RangeResult: EncodedResult {
  var memoryShares: [MemoryShare] { memory.map { [$0] } ?? [] }

  /// Returns the encoded size as an `etcdserverpb.RangeResponse`.
  func length(_ header: ResponseHeader) -> Int {
    header.fieldSize + recordsLength + (more ? 2 : 0) + fieldLength(UInt64(bitPattern: count))
  }

  /// The encoded size of the records, without the response's other fields.
  var recordsLength: Int {
    records.reduce(0) { $0 + $1.fieldLength(keysOnly: keysOnly) }
  }

  func append(_ header: ResponseHeader, to writer: inout some ResponseSink) {
    header.append(to: &writer)
    appendRecords(to: &writer)
    appendSummary(to: &writer)
  }

  /// Appends the `more` and `count` fields.
  func appendSummary(to writer: inout some ByteSink) {
    writer.appendBoolField(3, more)
    writer.appendVarintField(4, count)
  }

  /// Appends only the records, for one chunk of a larger response.
  func appendRecords(to writer: inout some ResponseSink) {
    writer.append(records, as: 2, keysOnly: keysOnly)
  }
}

extension PutResult {
  /// Returns the encoded size as an `etcdserverpb.PutResponse`.
  func length(_ header: ResponseHeader) -> Int {
    header.fieldSize + (previous.map { nestedLength($0.byteCount) } ?? 0)
  }

  func append(_ header: ResponseHeader, to writer: inout some ByteSink) {
    header.append(to: &writer)
    previous?.append(2, keysOnly: false, to: &writer)
  }
}

extension DeleteRangeResult: EncodedResult {
  var memoryShares: [MemoryShare] { [] }

  /// Returns the encoded size as an `etcdserverpb.DeleteRangeResponse`.
  func length(_ header: ResponseHeader) -> Int {
    var length = header.fieldSize + fieldLength(UInt64(bitPattern: deleted))
    for record in previous { length += nestedLength(record.byteCount) }
    return length
  }

  func append(_ header: ResponseHeader, to writer: inout some ResponseSink) {
    header.append(to: &writer)
    writer.appendVarintField(2, deleted)
    writer.append(previous, as: 3, keysOnly: false)
  }
}

/// The result of a lease renewal. The TTL is 0 if the lease does not exist.
struct RenewalResult {
  var lease: Int64
  var seconds: Int64

  /// Returns the encoded size as an `etcdserverpb.LeaseKeepAliveResponse`.
  func length(_ header: ResponseHeader) -> Int {
    header.fieldSize + fieldLength(UInt64(bitPattern: lease))
      + fieldLength(UInt64(bitPattern: seconds))
  }

  func append(_ header: ResponseHeader, to writer: inout some ByteSink) {
    header.append(to: &writer)
    writer.appendVarintField(2, lease)
    writer.appendVarintField(3, seconds)
  }
}

extension TransactionResult: EncodedResult {
  var recordCount: Int {
    steps.reduce(0) { count, step in
      switch step {
      case .range(let result): count + result.records.count
      case .put(let result): count + (result.previous == nil ? 0 : 1)
      case .deleteRange(let result): count + result.previous.count
      case .transaction(let result): count + result.recordCount
      }
    }
  }

  var memoryShares: [MemoryShare] {
    steps.flatMap { step -> [MemoryShare] in
      switch step {
      case .range(let result): result.memoryShares
      case .transaction(let result): result.memoryShares
      case .put, .deleteRange: []
      }
    }
  }

  /// Returns the encoded size as an `etcdserverpb.TxnResponse`.
  func length(_ header: ResponseHeader) -> Int {
    var length = header.fieldSize + (succeeded ? 2 : 0)
    for step in steps { length += nestedLength(nestedLength(step.length)) }
    return length
  }

  func append(_ header: ResponseHeader, to writer: inout some ResponseSink) {
    header.append(to: &writer)
    writer.appendBoolField(2, succeeded)
    for step in steps {
      let length = step.length
      writer.appendLengthDelimited(3, length: nestedLength(length))
      writer.appendLengthDelimited(step.field, length: length)
      step.append(to: &writer)
    }
  }
}

extension TransactionResult.Step {
  /// The field number of this result in an `etcdserverpb.ResponseOp`.
  fileprivate var field: UInt64 {
    switch self {
    case .range: 1
    case .put: 2
    case .deleteRange: 3
    case .transaction: 4
    }
  }

  fileprivate var length: Int {
    switch self {
    case .range(let result): result.length(ResponseHeader(revision: result.revision))
    case .put(let result): result.length(ResponseHeader(revision: result.revision))
    case .deleteRange(let result): result.length(ResponseHeader(revision: result.revision))
    case .transaction(let result): result.length(ResponseHeader(revision: result.revision))
    }
  }

  fileprivate func append(to writer: inout some ResponseSink) {
    switch self {
    case .range(let result): result.append(ResponseHeader(revision: result.revision), to: &writer)
    case .put(let result): result.append(ResponseHeader(revision: result.revision), to: &writer)
    case .deleteRange(let result):
      result.append(ResponseHeader(revision: result.revision), to: &writer)
    case .transaction(let result):
      result.append(ResponseHeader(revision: result.revision), to: &writer)
    }
  }
}

/// A whole range as one `etcdserverpb.RangeStreamResponse`.
struct SingleRangeChunk: EncodedResult {
  let range: RangeResult

  var memoryShares: [MemoryShare] { range.memoryShares }

  func length(_ header: ResponseHeader) -> Int { nestedLength(range.length(header)) }

  func append(_ header: ResponseHeader, to writer: inout some ResponseSink) {
    writer.appendLengthDelimited(1, length: range.length(header))
    range.append(header, to: &writer)
  }
}
