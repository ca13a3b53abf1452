package import KeelsonPrimitives
package import NIOCore

/// The unsent data of one stream. Messages are not copied until they move into the connection's buffer.
package struct SendQueue {
  package enum Framing: UInt8 {
    /// Raw bytes, without gRPC's five-byte message prefix.
    case none = 255
    /// With gRPC's prefix for an uncompressed message.
    case identity = 0
    /// With gRPC's prefix for a compressed message.
    case gzip = 1
  }

  private struct Item {
    var bytes: Bytes = []
    /// A message that is encoded lazily. If it is set, `bytes` is empty.
    var source: (any StreamedMessage)?
    var framing: Framing

    /// The message's length without the gRPC prefix.
    var count: Int { source?.count ?? bytes.count }
    var prefixBytes: Int { framing == .none ? 0 : SendQueue.prefixBytes }
    var length: Int { count + prefixBytes }
  }

  package static let prefixBytes = 5

  private var first: Item?
  private var rest: [Item] = []
  private var restHead = 0
  /// The number of bytes of the first item that were already sent.
  private var offset = 0
  /// The number of unsent bytes, including gRPC prefixes.
  package private(set) var byteCount = 0

  package init() {}

  package mutating func append(_ bytes: Bytes, _ framing: Framing) {
    append(Item(bytes: bytes, framing: framing))
  }

  /// Appends a message that is encoded as it is sent.
  package mutating func append(_ source: any StreamedMessage) {
    append(Item(source: source, framing: .identity))
  }

  private mutating func append(_ item: Item) {
    byteCount += item.length
    if first == nil { first = item } else { rest.append(item) }
  }

  /// Moves the next `count` bytes to the end of `output`.
  package mutating func move(_ count: Int, to output: inout ByteBuffer) {
    invariant(count <= byteCount, "\(count) bytes wanted of \(byteCount)")
    if count == byteCount, offset == 0, rest.isEmpty, let only = first, only.source == nil,
      only.framing != .none
    {
      moveWhole(only, to: &output)
      return
    }
    var left = count
    byteCount -= count
    while left > 0, let item = first {
      var position = offset
      if item.framing != .none {
        if position == 0, left >= Self.prefixBytes {
          output.writeInteger(item.framing.rawValue)
          output.writeInteger(UInt32(item.count))
          position = Self.prefixBytes
          left -= Self.prefixBytes
        } else {
          while position < Self.prefixBytes, left > 0 {
            output.writeInteger(Self.prefixByte(position, item.count, item.framing))
            position += 1
            left -= 1
          }
        }
        position -= Self.prefixBytes
      }
      let taken = max(0, min(left, item.count - position))
      if taken > 0, let source = item.source {
        Self.read(taken, of: source, into: &output)
      } else if taken > 0 {
        _ = unsafe item.bytes.withUnsafeBytes {
          unsafe output.writeBytes($0[position..<position + taken])
        }
      }
      left -= taken
      position += taken
      offset = position + item.prefixBytes
      if offset == item.length { advance() }
    }
  }

  /// Moves a whole message to `output`. This is the fast path for a queue with a single message.
  private mutating func moveWhole(_ item: Item, to output: inout ByteBuffer) {
    first = nil
    byteCount = 0
    _ = unsafe output.writeWithUnsafeMutableBytes(minimumWritableBytes: item.length) { target in
      unsafe target[0] = item.framing.rawValue
      unsafe target.storeBytes(
        of: UInt32(item.bytes.count).bigEndian, toByteOffset: 1, as: UInt32.self)
      unsafe item.bytes.withUnsafeBytes {
        unsafe UnsafeMutableRawBufferPointer(rebasing: target[Self.prefixBytes...])
          .copyMemory(from: $0)
      }
      return item.length
    }
  }

  /// Encodes the next bytes of a streamed message into `output`.
  private static func read(
    _ count: Int, of source: any StreamedMessage, into output: inout ByteBuffer
  ) {
    _ = unsafe output.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { target in
      var writer = unsafe MessageWriter(UnsafeMutableRawBufferPointer(rebasing: target[..<count]))
      source.read(into: &writer)
      invariant(writer.remaining == 0, "a message lacks \(writer.remaining) bytes")
      return count
    }
  }

  /// Whether no message has been sent in part.
  package var isBetweenMessages: Bool { offset == 0 }

  package mutating func removeAll() { self = SendQueue() }

  private mutating func advance() {
    offset = 0
    guard restHead < rest.count else {
      first = nil
      return
    }
    first = rest[restHead]
    rest[restHead] = Item(framing: .none)
    restHead += 1
    if restHead == rest.count {
      rest.removeAll(keepingCapacity: true)
      restHead = 0
    } else if restHead > 64, restHead * 2 > rest.count {
      rest.removeFirst(restHead)
      restHead = 0
    }
  }

  private static func prefixByte(_ position: Int, _ count: Int, _ framing: Framing) -> UInt8 {
    if position == 0 { return framing.rawValue }
    return UInt8(truncatingIfNeeded: count >> (8 * (4 - position)))
  }
}
