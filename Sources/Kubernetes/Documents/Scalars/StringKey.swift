internal import Glibc
internal import Primitives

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
  public init(_ string: String) {
    let key = unsafe string.utf8.withContiguousStorageIfAvailable {
      unsafe StringKey(UnsafeRawBufferPointer($0).bytes)
    }
    self = key ?? StringKey(copying: string)
  }

  @usableFromInline @inline(never)
  init(copying string: String) {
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

/// Compares strings bytewise, as Go does. Swift's `<` and `==` treat canonically equivalent strings as equal.
public func isOrdered(_ left: String, before right: String) -> Bool {
  let (first, second) = (StringKey(left), StringKey(right))
  return first != second ? first < second : !first.isComplete && compareBytes(left, right) < 0
}

/// Returns whether two strings have the same bytes.
@inlinable
public func isSame(_ left: String, _ right: String) -> Bool {
  left.utf8.count == right.utf8.count && compareBytes(left, right) == 0
}

/// Returns whether a string has the same bytes as a range of `bytes`.
public func isSame(_ string: String, _ bytes: Span<UInt8>, _ range: Range<Int>) -> Bool {
  var string = string
  return string.withUTF8 { left in
    unsafe bytes.extracting(range).withUnsafeBufferPointer { right in
      unsafe left.count == right.count && compareBytes(left, right) == 0
    }
  }
}

extension Hasher {
  /// Hashes a string as `isSame` compares it, without Unicode normalization.
  package mutating func combine(bytesOf text: String) {
    var text = text
    text.withUTF8 { unsafe combine(bytes: UnsafeRawBufferPointer($0)) }
    // The terminator keeps consecutive strings from hashing like another split of the same bytes.
    combine(0xFF as UInt8)
  }
}

/// Returns whether the array contains the string, compared bytewise.
public func containsExact(_ strings: [String], _ string: String) -> Bool {
  strings.contains { isSame($0, string) }
}

/// Compares two strings bytewise. Returns a negative number, zero or a positive number, like `memcmp`.
@usableFromInline
func compareBytes(_ left: String, _ right: String) -> Int {
  let order = unsafe left.utf8.withContiguousStorageIfAvailable { left in
    unsafe right.utf8.withContiguousStorageIfAvailable { unsafe compareBytes(left, $0) }
  }
  return order.flatMap { $0 } ?? compare(Bytes(left.utf8), Bytes(right.utf8))
}

@inline(__always)
private func compareBytes(
  _ left: UnsafeBufferPointer<UInt8>, _ right: UnsafeBufferPointer<UInt8>
) -> Int {
  guard let first = left.baseAddress, let second = right.baseAddress else {
    return left.count - right.count
  }
  let order = unsafe memcmp(first, second, min(left.count, right.count))
  return order == 0 ? left.count - right.count : Int(order)
}
