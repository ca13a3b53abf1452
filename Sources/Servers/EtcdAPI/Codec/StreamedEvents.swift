internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// A large watch response that is encoded from its records as the connection drains, so that all slow clients share one
/// copy of each event.
///
/// `@unchecked Sendable`: created on one thread, and then confined to its call's event loop.
final class StreamedEvents: StreamedMessage, @unchecked Sendable {
  private enum Part {
    case bytes(Bytes)
    /// The stored encoding of a record.
    case stored(Record)
  }

  let count: Int
  /// The events that are not yet encoded into `parts`, in reverse order.
  private var events: [WatchEvent]
  /// The parts being written, in reverse order.
  private var parts: [Part]
  /// The number of bytes of the next part that are already written.
  private var offset = 0
  private let release: RecordRelease

  /// The size in bytes of a batch of small events that are encoded together.
  private static let pieceBytes = 16_384

  /// - Parameters:
  ///   - head: the response's fields before the events.
  ///   - length: the encoded size of the events, from `length(of:)`.
  init(
    _ events: [WatchEvent], head: Bytes, length: Int,
    offload: @escaping RecordRelease.Offload
  ) {
    count = head.count + length
    self.events = events.reversed()
    parts = [.bytes(head)]
    release = RecordRelease(offload: offload)
  }

  deinit { release.keep(events, records: events.count) }

  /// Returns the encoded size of events in a response.
  static func length(of events: [WatchEvent]) -> Int {
    events.reduce(0) {
      let count = $1.encodedByteCount
      return $0 + 1 + ByteWriter.varintLength(UInt64(count)) + count
    }
  }

  /// Appends an event as a field of the response.
  static func append(_ event: WatchEvent, to writer: inout ByteWriter) {
    writer.appendLengthDelimited(11, length: event.encodedByteCount)
    event.append(to: &writer)
  }

  func read(into writer: inout MessageWriter) {
    while writer.remaining > 0 {
      guard let part = parts.last else {
        invariant(!events.isEmpty, "\(writer.remaining) bytes are wanted beyond the events")
        prepare()
        continue
      }
      let isWritten =
        switch part {
        case .bytes(let bytes): unsafe bytes.withUnsafeBytes { unsafe copy($0, to: &writer) }
        case .stored(let record): unsafe record.withStored { unsafe copy($0, to: &writer) }
        }
      guard isWritten else { return }
      parts.removeLast()
      offset = 0
    }
  }

  /// Copies as many bytes as fit into `writer`, and returns whether the current part is complete.
  private func copy(_ bytes: UnsafeRawBufferPointer, to writer: inout MessageWriter) -> Bool {
    let taken = min(writer.remaining, bytes.count - offset)
    unsafe writer.append(UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + taken]))
    offset += taken
    return offset == bytes.count
  }

  /// Encodes a batch of small events, or splits a large one into parts.
  private func prepare() {
    var writer = ByteWriter(capacity: Self.pieceBytes)
    while let event = events.last {
      let length = event.encodedByteCount
      if writer.count + length > Self.pieceBytes {
        if writer.count == 0 { takeApart(event, length) }
        break
      }
      Self.append(event, to: &writer)
      events.removeLast()
    }
    if writer.count > 0 { parts = [.bytes(writer.bytes)] }
  }

  private func takeApart(_ event: WatchEvent, _ length: Int) {
    events.removeLast()
    var (head, middle) = (ByteWriter(capacity: 32), ByteWriter(capacity: 32))
    head.appendLengthDelimited(11, length: length)
    event.appendHead(to: &head)
    event.appendMiddle(to: &middle)
    parts = [.bytes(middle.bytes), .stored(event.record), .bytes(head.bytes)]
    if let previous = event.previous { parts.insert(.stored(previous), at: 0) }
  }
}
