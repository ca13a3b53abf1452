internal import CKeelsonSearch
internal import Glibc

/// What `ByteString` and its slices have in common. Every operation takes linear time.
public protocol ByteStringProtocol: BidirectionalCollection, Hashable, Comparable, Sendable,
  ExpressibleByStringInterpolation, TextOutputStreamable, CustomStringConvertible,
  CustomDebugStringConvertible
where
  Element == Unicode.Scalar, Index == String.Index, SubSequence == ByteSubstring,
  StringLiteralType == String, StringInterpolation == DefaultStringInterpolation
{
  associatedtype UTF8View: BidirectionalCollection<UInt8> where UTF8View.Index == Index

  var utf8: UTF8View { get }

  @safe func withUTF8<Result>(_ body: (UnsafeBufferPointer<UInt8>) throws -> Result) rethrows
    -> Result
}

extension ByteStringProtocol {
  public var debugDescription: String { description.debugDescription }

  @inlinable
  public func write(to target: inout some TextOutputStream) { target.write(description) }

  @inlinable public func lowercased() -> ByteString { ByteString(description.lowercased()) }

  @inlinable public func uppercased() -> ByteString { ByteString(description.uppercased()) }

  @inlinable
  public static func == (left: Self, right: some ByteStringProtocol) -> Bool {
    left.compare(to: right) == 0
  }

  @inlinable
  public static func != (left: Self, right: some ByteStringProtocol) -> Bool { !(left == right) }

  /// Returns a negative number if this text sorts first, 0 if both are equal, otherwise a positive one.
  @inlinable @inline(__always)
  public func compare(to other: some ByteStringProtocol) -> Int {
    withUTF8 { own in other.withUTF8 { unsafe compareBytes(own, $0) } }
  }

  @inlinable
  public func contains(_ part: ByteString) -> Bool {
    withUTF8 { unsafe firstOffset(of: part, in: $0) != nil }
  }

  @inlinable
  public func firstRange(of part: ByteString) -> Range<Index>? { self[...].search(part) }

  /// Returns the slices between the occurrences of `separator`. An empty one splits nothing.
  @inlinable
  public func split(
    separator: ByteString, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true
  ) -> [ByteSubstring] {
    self[...].slices(between: separator, maxSplits, omitsEmpty: omittingEmptySubsequences)
  }

  public func replacing(_ part: ByteString, with replacement: ByteString) -> ByteString {
    split(separator: part, omittingEmptySubsequences: false).joined(separator: replacement)
  }

  /// Returns the text without leading and trailing whitespace, like Go's `strings.TrimSpace`.
  public var trimmed: ByteString {
    let rest = drop(while: \.isWhitespace)
    return rest.lastIndex { !$0.isWhitespace }.map { ByteString(rest[...$0]) } ?? ""
  }

  @inline(__always)
  func hasBytes(of part: ByteString, at offset: Int) -> Bool {
    withUTF8 { own in
      part.withUTF8 { part in
        guard offset >= 0, offset + part.count <= own.count else { return false }
        return unsafe compareBytes(.init(rebasing: own[offset..<offset + part.count]), part) == 0
      }
    }
  }

  @inline(__always)
  func hashBytes(into hasher: inout Hasher) {
    withUTF8 { unsafe hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    // The terminator keeps consecutive strings from hashing like another split of the same bytes.
    hasher.combine(0xFF as UInt8)
  }
}

extension ByteSubstring {
  @usableFromInline
  func search(_ part: ByteString) -> Range<Index>? {
    guard let offset = withUTF8({ unsafe firstOffset(of: part, in: $0) }) else { return nil }
    let start = utf8.index(startIndex, offsetBy: offset)
    return start..<utf8.index(start, offsetBy: part.utf8.count)
  }

  @usableFromInline
  func slices(between separator: ByteString, _ maxSplits: Int, omitsEmpty: Bool) -> [Self] {
    var slices: [Self] = []
    var rest = self
    while slices.count < maxSplits, !separator.isEmpty, let found = rest.search(separator) {
      let slice = rest[..<found.lowerBound]
      if !(omitsEmpty && slice.isEmpty) { slices.append(slice) }
      rest = rest[found.upperBound...]
    }
    if !(omitsEmpty && rest.isEmpty) { slices.append(rest) }
    return slices
  }
}

@usableFromInline
func compareBytes(_ left: UnsafeBufferPointer<UInt8>, _ right: UnsafeBufferPointer<UInt8>) -> Int {
  guard let first = left.baseAddress, let second = right.baseAddress else {
    return left.count - right.count
  }
  let order = unsafe memcmp(first, second, min(left.count, right.count))
  return order == 0 ? left.count - right.count : Int(order)
}

/// Searches with glibc's two-way algorithm, whose time is linear for every input.
@usableFromInline
func firstOffset(of part: ByteString, in bytes: UnsafeBufferPointer<UInt8>) -> Int? {
  part.withUTF8 { part in
    let offset = unsafe keelson_search(bytes.baseAddress, bytes.count, part.baseAddress, part.count)
    return offset < 0 ? nil : offset
  }
}
