/// Appends integers and bytes to a growable buffer.
///
/// It supports protobuf's varints and tagged fields, and fixed-width big- and little-endian integers. Log records,
/// engine keys and the hand-written message codecs are built with it.
public struct ByteWriter: ByteSink, Sendable {
  public private(set) var bytes: Bytes

  @inlinable
  public init(capacity: Int = 0) { self.init(appendingTo: []); reserve(capacity) }

  public init(appendingTo bytes: consuming Bytes) { self.bytes = bytes }

  public var count: Int { bytes.count }

  public mutating func reserve(_ extra: Int) { bytes.reserveCapacity(bytes.count + extra) }

  public mutating func append(_ byte: UInt8) { bytes.append(byte) }

  public mutating func append(_ other: Bytes) { bytes.append(contentsOf: other) }

  public mutating func append(_ other: ArraySlice<UInt8>) { bytes.append(contentsOf: other) }

  public mutating func append(_ other: UnsafeRawBufferPointer) {
    unsafe bytes.append(contentsOf: other)
  }

  public mutating func appendBigEndian<Number: FixedWidthInteger>(_ number: Number) {
    unsafe withUnsafeBytes(of: number.bigEndian) { unsafe bytes.append(contentsOf: $0) }
  }

  public mutating func appendLittleEndian<Number: FixedWidthInteger>(_ number: Number) {
    unsafe withUnsafeBytes(of: number.littleEndian) { unsafe bytes.append(contentsOf: $0) }
  }

  public mutating func overwriteLittleEndian(_ number: UInt32, at position: Int) {
    for byte in 0..<4 { bytes[position + byte] = UInt8(truncatingIfNeeded: number >> (8 * byte)) }
  }

  /// Returns the encoded size of a varint: 1 to 10 bytes.
  public static func varintLength(_ number: UInt64) -> Int {
    (64 - (number | 1).leadingZeroBitCount + 6) / 7
  }
}
