public import KeelsonPrimitives

/// The first 15 bytes of a string and its length, packed into two integers that sort in the bytewise order of strings.
///
/// Most field names fit, so that comparing two names usually takes two integer comparisons.
public struct StringKey: Hashable, Comparable, Sendable {
  /// Bytes 0 to 7, big-endian and padded with zeros.
  @usableFromInline let high: UInt64
  /// Bytes 8 to 14, followed by the length, or by 255 if the string is longer than 15 bytes.
  @usableFromInline let low: UInt64

  /// Whether the key holds the entire string, so that equal keys imply equal strings.
  @inlinable
  public var isComplete: Bool { UInt8(truncatingIfNeeded: low) != .max }

  /// Creates the key of a string. For a short literal, the optimizer can compute it at compile time.
  @inlinable @inline(__always)
  public init(_ string: ByteString) {
    let key = unsafe string.utf8.withContiguousStorageIfAvailable {
      unsafe StringKey(UnsafeRawBufferPointer($0).bytes)
    }
    self = key ?? StringKey(copying: string)
  }

  init(high: UInt64, low: UInt64) { (self.high, self.low) = (high, low) }

  @usableFromInline @inline(never)
  init(copying string: ByteString) {
    let bytes = Bytes(string.utf8)
    unsafe self.init(bytes.span.bytes)
  }

  @inlinable @inline(__always)
  public init(_ bytes: Span<UInt8>, in range: Range<Int>) {
    unsafe self.init(bytes.extracting(range).bytes)
  }

  /// Reads with overlapping loads, which avoids both a loop and reading past the end.
  @inlinable @inline(__always)
  init(_ bytes: RawSpan) {
    let count = bytes.byteCount
    let length = UInt64(truncatingIfNeeded: count)
    if count > 15 {
      high = unsafe bytes.bigEndian(UInt64.self, at: 0)
      low = unsafe bytes.bigEndian(UInt64.self, at: 8) | 0xff
    } else if count >= 8 {
      let last = unsafe bytes.bigEndian(UInt64.self, at: count &- 8)
      high = unsafe bytes.bigEndian(UInt64.self, at: 0)
      low = (last &<< 8) &<< (120 &- 8 &* length) | length
    } else if count >= 4 {
      let last = unsafe bytes.bigEndian(UInt32.self, at: count &- 4)
      high = unsafe bytes.bigEndian(UInt32.self, at: 0) &<< 32 | last &<< (64 &- 8 &* length)
      low = length
    } else if count >= 2 {
      let last = unsafe bytes.bigEndian(UInt8.self, at: count &- 1)
      high = unsafe bytes.bigEndian(UInt16.self, at: 0) &<< 48 | last &<< (64 &- 8 &* length)
      low = length
    } else {
      high = count == 0 ? 0 : unsafe bytes.bigEndian(UInt8.self, at: 0) &<< 56
      low = length
    }
  }

  @inlinable @inline(__always)
  public static func == (left: StringKey, right: StringKey) -> Bool {
    left.high == right.high && left.low == right.low
  }

  @inlinable @inline(__always)
  public static func < (left: StringKey, right: StringKey) -> Bool {
    left.high != right.high ? left.high < right.high : left.low < right.low
  }
}

extension RawSpan {
  /// Loads a big-endian integer, without a bounds check.
  @unsafe @inlinable @inline(__always)
  func bigEndian<T: FixedWidthInteger & BitwiseCopyable>(_: T.Type, at offset: Int) -> UInt64 {
    let raw = unsafe unsafeLoadUnaligned(fromUncheckedByteOffset: offset, as: T.self)
    return UInt64(truncatingIfNeeded: T(bigEndian: raw))
  }
}

extension ByteString {
  /// Returns whether it equals a range of `bytes`.
  public func equals(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    withUTF8 { own in
      unsafe bytes.extracting(range).withUnsafeBytes {
        unsafe own.count == $0.count
          && KeelsonPrimitives.compare(UnsafeRawBufferPointer(own), $0) == 0
      }
    }
  }
}
