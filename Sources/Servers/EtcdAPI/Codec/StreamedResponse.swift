internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// A large response that is encoded from its records as the connection drains, and never buffered whole.
///
/// Records are immutable, so the response stays at one revision despite slow clients, writes and compactions. A slow
/// client retains at most the records themselves, which is no more than a copy would take. Records read from disk
/// are accounted for by `MemoryShare`.
///
/// `@unchecked Sendable`: created on one thread, and then confined to its call's event loop.
final class StreamedResponse: StreamedMessage, @unchecked Sendable {
  let count: Int
  /// The parts after `pending` and `records`, in reverse order.
  private var parts: [ResponseParts.Part]
  /// The unwritten records of the current part, in reverse order, so that each is released as soon as it is written.
  private var records: [Record] = []
  private var field: UInt64 = 0
  private var keysOnly = false
  /// Encoded bytes that precede `records`: a part, or a record that did not fit.
  private var pending: Bytes = []
  private var pendingOffset = 0
  private let memory: [MemoryShare]
  private let release: RecordRelease

  /// - Parameter length: the encoded size of the whole response. If it is nil, computing it visits every record.
  init(
    _ result: some EncodedResult, header: ResponseHeader, length: Int? = nil,
    offload: @escaping RecordRelease.Offload
  ) {
    count = length ?? result.length(header)
    memory = result.memoryShares
    release = RecordRelease(offload: offload)
    var sink = ResponseParts()
    result.append(header, to: &sink)
    parts = sink.finish()
    parts.reverse()
  }

  deinit {
    release.keep(
      (records, parts, memory), records: parts.reduce(records.count) { $0 + $1.recordCount })
  }

  func read(into writer: inout MessageWriter) {
    while writer.remaining > 0 {
      if pendingOffset < pending.count {
        let taken = min(writer.remaining, pending.count - pendingOffset)
        unsafe pending.withUnsafeBytes {
          unsafe writer.append(
            UnsafeRawBufferPointer(rebasing: $0[pendingOffset..<pendingOffset + taken]))
        }
        pendingOffset += taken
      } else if let record = records.popLast() {
        let length = record.fieldLength(keysOnly: keysOnly)
        if length <= writer.remaining {
          record.append(field, keysOnly: keysOnly, to: &writer)
        } else {
          hold(Bytes.message(count: length) { record.append(field, keysOnly: keysOnly, to: &$0) })
        }
      } else {
        invariant(
          !parts.isEmpty, "\(writer.remaining) bytes are requested beyond the end of the response")
        switch parts.removeLast() {
        case .bytes(let bytes): hold(bytes)
        case .records(let next, let field, let keysOnly):
          (records, self.field, self.keysOnly) = (next, field, keysOnly)
        }
      }
    }
  }

  private func hold(_ bytes: Bytes) {
    pending = bytes
    pendingOffset = 0
  }
}

/// Splits a response into parts: records stay unencoded, and everything else is encoded.
private struct ResponseParts: ResponseSink {
  enum Part: Sendable {
    case bytes(Bytes)
    /// The records in reverse order.
    case records([Record], field: UInt64, keysOnly: Bool)

    var recordCount: Int { if case .records(let records, _, _) = self { records.count } else { 0 } }
  }

  private var parts: [Part] = []
  private var writer = ByteWriter()

  mutating func append(_ byte: UInt8) { writer.append(byte) }

  mutating func append(_ bytes: UnsafeRawBufferPointer) { unsafe writer.append(bytes) }

  mutating func append(_ records: [Record], as field: UInt64, keysOnly: Bool) {
    if records.isEmpty { return }
    endBytes()
    parts.append(.records(records.reversed(), field: field, keysOnly: keysOnly))
  }

  /// Returns all parts in order.
  mutating func finish() -> [Part] {
    endBytes()
    return parts
  }

  private mutating func endBytes() {
    if writer.count == 0 { return }
    parts.append(.bytes(writer.bytes))
    writer = ByteWriter()
  }
}
