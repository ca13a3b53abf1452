package import KeelsonPrimitives
package import NIOCore

/// Applies the chunked transfer coding to streamed responses (RFC 9112, section 7.1).
///
/// It caches the last chunk, so that a thousand watches that send the same event share one buffer. Confined to one
/// event loop.
package final class ChunkFraming {
  /// The last payload, and its framed chunk.
  private var piece: Bytes = []
  private var chunk = ByteBuffer()

  /// The maximum size of a payload whose framed chunk is cached.
  package static let pieceBytes = 16_384
  /// The maximum framing overhead of a chunk.
  package static let overhead = 20
  package static let end: StaticString = "\r\n"

  /// Returns a non-empty payload as a chunk.
  package func framed(_ piece: Bytes) -> ByteBuffer {
    if piece.isShared(with: self.piece) { return chunk }
    // Reuse the buffer's storage, unless a pending write still references it.
    var new = ByteBuffer()
    swap(&new, &chunk)
    new.clear(minimumCapacity: piece.count + Self.overhead)
    new.writeString(Self.head(piece.count))
    new.writeBytes(piece)
    new.writeStaticString(Self.end)
    self.piece = piece
    chunk = new
    return new
  }

  /// Returns the chunk-size line: the length in hexadecimal, and CRLF.
  package static func head(_ count: Int) -> String {
    let digitCount = max(1, (67 - count.leadingZeroBitCount) / 4)
    return unsafe String(unsafeUninitializedCapacity: digitCount + 2) { buffer in
      for index in 0..<digitCount {
        let digit = UInt8(truncatingIfNeeded: count >> (4 * (digitCount - 1 - index)) & 15)
        unsafe buffer[index] = digit < 10 ? digit + 0x30 : digit + 0x57
      }
      unsafe buffer[digitCount] = 0x0d
      unsafe buffer[digitCount + 1] = 0x0a
      return digitCount + 2
    }
  }
}

extension Bytes {
  /// Returns whether both arrays share their storage, which is a constant-time proof of equality. False proves nothing.
  func isShared(with other: Bytes) -> Bool {
    unsafe withUnsafeBytes { own in
      unsafe other.withUnsafeBytes {
        unsafe own.baseAddress == $0.baseAddress && own.count == $0.count
      }
    }
  }
}
