/// UTF-8 text that compares, hashes, searches and splits by bytes, like a string of Go.
///
/// All text from clients has this type. `String` normalizes Unicode for those operations, which
/// equates names that Kubernetes keeps apart, and takes quadratic time on runs of combining marks.
///
/// The elements are Unicode scalars. Converting from or to `String` copies nothing.
public struct ByteString: ByteStringProtocol {
  /// Only a buffer, which holds up to 15 bytes without an allocation.
  @usableFromInline var storage: String

  @_transparent public init(_ string: String) { storage = string }

  @_transparent @_disfavoredOverload
  public init(stringLiteral string: String) { storage = string }

  public init() { storage = "" }

  public init(_ slice: Substring) { storage = String(slice) }

  public init(_ slice: ByteSubstring) { storage = String(slice.storage) }

  public init(_ scalar: Unicode.Scalar) { storage = String(scalar) }

  public init(_ value: Bool) { storage = String(value) }

  @inlinable public init(_ number: some BinaryInteger) { storage = number.description }

  @inlinable
  public init(_ number: some BinaryInteger, radix: Int, uppercase: Bool = false) {
    storage = String(number, radix: radix, uppercase: uppercase)
  }

  public init(repeating text: ByteString, count: Int) {
    storage = String(repeating: text.storage, count: count)
  }

  /// Replaces invalid sequences with U+FFFD.
  @inlinable
  public init(decoding bytes: some Collection<UInt8>) {
    storage = String(decoding: bytes, as: UTF8.self)
  }

  /// Returns nil unless the bytes are valid UTF-8.
  @inlinable
  public init?(validating bytes: some Sequence<UInt8>) {
    guard let string = String(validating: bytes, as: UTF8.self) else { return nil }
    storage = string
  }

  @inlinable public init(copying span: UTF8Span) { storage = String(copying: span) }

  /// Lets `write` fill a buffer with UTF-8, and return the number of bytes.
  @inlinable @inline(__always)
  public init(
    unsafeUninitializedCapacity capacity: Int, write: (UnsafeMutableBufferPointer<UInt8>) -> Int
  ) {
    storage = unsafe String(unsafeUninitializedCapacity: capacity, initializingUTF8With: write)
  }

  @_transparent public var utf8: String.UTF8View { storage.utf8 }

  @_transparent public var description: String { storage }

  @_transparent public var isEmpty: Bool { storage.isEmpty }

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
}

extension ByteString {
  @inline(never)
  public static func == (left: ByteString, right: ByteString) -> Bool {
    // Equal short strings have the same bits, and so have copies of a long one.
    left.storage._isIdentical(to: right.storage)
      || left.utf8.count == right.utf8.count && left.compare(to: right) == 0
  }

  @_transparent
  public static func != (left: ByteString, right: ByteString) -> Bool { !(left == right) }

  @inline(never)
  public static func < (left: ByteString, right: ByteString) -> Bool { left.compare(to: right) < 0 }

  @inline(never)
  public func hash(into hasher: inout Hasher) { hashBytes(into: &hasher) }
}

extension ByteString: RangeReplaceableCollection {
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

  @inlinable
  public func makeIterator() -> String.UnicodeScalarView.Iterator {
    storage.unicodeScalars.makeIterator()
  }

  public mutating func replaceSubrange(
    _ range: Range<String.Index>, with scalars: some Collection<Unicode.Scalar>
  ) {
    storage.unicodeScalars.replaceSubrange(range, with: scalars)
  }

  public mutating func reserveCapacity(_ bytes: Int) { storage.reserveCapacity(bytes) }

  public mutating func append(_ scalar: Unicode.Scalar) { storage.unicodeScalars.append(scalar) }

  public mutating func append<Scalars: Sequence<Unicode.Scalar>>(contentsOf scalars: Scalars) {
    if Scalars.self == ByteSubstring.self, let slice = scalars as? ByteSubstring {
      storage.append(contentsOf: slice.storage)
    } else if Scalars.self == ByteString.self, let text = scalars as? ByteString {
      self += text
    } else {
      for scalar in scalars { append(scalar) }
    }
  }

  @inlinable
  public static func += (left: inout ByteString, right: ByteString) {
    left.storage.append(right.storage)
  }

  @inline(never)
  public static func + (left: consuming ByteString, right: ByteString) -> ByteString {
    left += right
    return left
  }
}

extension String {
  @_transparent public init(_ text: ByteString) { self = text.storage }

  public init(_ slice: ByteSubstring) { self.init(slice.storage) }
}

extension FixedWidthInteger {
  /// Parses digits with an optional sign. Returns nil for other text, and on overflow.
  @inlinable @_disfavoredOverload
  public init?(_ text: some ByteStringProtocol, radix: Int = 10) {
    self.init(text.description, radix: radix)
  }
}

extension Double {
  @inlinable @_disfavoredOverload
  public init?(_ text: some ByteStringProtocol) { self.init(text.description) }
}

extension Bool {
  @_disfavoredOverload
  public init?(_ text: ByteString) {
    guard text == "true" || text == "false" else { return nil }
    self = text == "true"
  }
}

extension Sequence where Element: ByteStringProtocol {
  @inlinable
  public func joined(separator: ByteString = "") -> ByteString {
    ByteString(map(\.description).joined(separator: separator.storage))
  }
}
