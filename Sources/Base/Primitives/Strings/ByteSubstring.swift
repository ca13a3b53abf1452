/// A slice of a `ByteString`, whose buffer and indices it shares.
public struct ByteSubstring: ByteStringProtocol {
  @usableFromInline var storage: Substring

  init(storage: Substring) { self.storage = storage }

  public init() { storage = "" }

  public init(stringLiteral string: String) { storage = Substring(string) }

  public init(_ text: ByteString) { storage = Substring(text.storage) }

  /// Creates the slice of some bytes, which must not begin or end inside a scalar.
  public init(_ bytes: Substring.UTF8View) { storage = Substring(bytes) }

  @_transparent public var utf8: Substring.UTF8View { storage.utf8 }

  public var description: String { String(storage) }

  @inlinable @inline(__always) @safe
  public func withUTF8<Result>(_ body: (UnsafeBufferPointer<UInt8>) throws -> Result) rethrows
    -> Result
  {
    var storage = storage
    return try storage.withUTF8(body)
  }

  public func hasPrefix(_ prefix: ByteString) -> Bool { hasBytes(of: prefix, at: 0) }

  public func hasSuffix(_ suffix: ByteString) -> Bool {
    hasBytes(of: suffix, at: utf8.count - suffix.utf8.count)
  }

  public static func < (left: Self, right: Self) -> Bool { left.compare(to: right) < 0 }

  public func hash(into hasher: inout Hasher) { hashBytes(into: &hasher) }
}

extension ByteSubstring: RangeReplaceableCollection {
  public var startIndex: String.Index { storage.startIndex }

  public var endIndex: String.Index { storage.endIndex }

  public func index(after index: String.Index) -> String.Index {
    storage.unicodeScalars.index(after: index)
  }

  public func index(before index: String.Index) -> String.Index {
    storage.unicodeScalars.index(before: index)
  }

  public subscript(index: String.Index) -> Unicode.Scalar { storage.unicodeScalars[index] }

  public subscript(range: Range<String.Index>) -> ByteSubstring {
    ByteSubstring(storage: Substring(storage.unicodeScalars[range]))
  }

  public mutating func replaceSubrange(
    _ range: Range<String.Index>, with scalars: some Collection<Unicode.Scalar>
  ) {
    storage.unicodeScalars.replaceSubrange(range, with: scalars)
  }
}
