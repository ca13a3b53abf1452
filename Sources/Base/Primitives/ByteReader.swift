public enum DecodingError: Error, Hashable, Sendable {
  /// The input ends in the middle of a value.
  case truncated
  /// The input has a varint of more than ten bytes, field number 0, an unknown wire type, or a number out of range.
  case malformed
}

/// Reads integers and bytes from a buffer. Malformed input throws, and never causes a read past the end.
public struct ByteReader: DecodingReader, Sendable {
  public let bytes: Bytes
  /// The offset of the next byte.
  public private(set) var position: Int
  /// The offset at which reading stops.
  public let end: Int

  public init(_ bytes: Bytes) { self.init(bytes, in: 0..<bytes.count) }

  /// Reads a part of `bytes`, without copying it.
  public init(_ bytes: Bytes, in range: Range<Int>) {
    self.bytes = bytes
    position = range.lowerBound
    end = range.upperBound
  }

  public var remaining: Int { end - position }

  public mutating func readByte() throws(DecodingError) -> UInt8 {
    guard position < end else { throw .truncated }
    defer { position += 1 }
    return bytes[position]
  }

  @inlinable
  public mutating func readBigEndian<Number: FixedWidthInteger>(
    as type: Number.Type = Number.self
  ) throws(DecodingError) -> Number {
    Number(bigEndian: try readRaw())
  }

  @inlinable
  public mutating func readLittleEndian<Number: FixedWidthInteger>(
    as type: Number.Type = Number.self
  ) throws(DecodingError) -> Number {
    Number(littleEndian: try readRaw())
  }

  @inlinable
  mutating func readRaw<Number: FixedWidthInteger>() throws(DecodingError) -> Number {
    let range = try readRange(Number.bitWidth / 8)
    return unsafe bytes.withUnsafeBytes {
      unsafe $0.loadUnaligned(fromByteOffset: range.lowerBound, as: Number.self)
    }
  }

  public mutating func readBytes(_ count: Int) throws(DecodingError) -> Bytes {
    Bytes(bytes[try readRange(count)])
  }

  /// Skips `count` bytes and returns their range.
  public mutating func readRange(_ count: Int) throws(DecodingError) -> Range<Int> {
    guard count >= 0, count <= remaining else { throw .truncated }
    defer { position += count }
    return position..<position + count
  }
}
