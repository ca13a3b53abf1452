internal import Glibc
internal import Primitives

/// Bytewise order of texts: Swift's own looks through different spellings of one character.
public func isOrdered(_ left: String, before right: String) -> Bool { comparison(left, right) < 0 }

/// Whether two texts have the same bytes.
public func isSame(_ left: String, _ right: String) -> Bool {
  let (first, second) = (TextWords(left), TextWords(right))
  if first == second { return true }
  if first.isShort, second.isShort { return false }
  return left.utf8.count == right.utf8.count && longComparison(left, right) == 0
}

/// Whether a text has the bytes that lie at a place among others.
public func isSame(_ text: String, _ bytes: Span<UInt8>, _ range: Range<Int>) -> Bool {
  var text = text
  return text.withUTF8 { text in
    unsafe bytes.extracting(range).withUnsafeBufferPointer { bytes in
      guard text.count == bytes.count else { return false }
      guard let ours = text.baseAddress, let theirs = bytes.baseAddress else { return true }
      return unsafe memcmp(ours, theirs, text.count) == 0
    }
  }
}

/// Negative, zero or positive, as the bytes of one text come before, with or behind those of another. Nothing is done more
/// often with objects than comparing names.
@inline(__always)
private func comparison(_ left: String, _ right: String) -> Int {
  if let first = TextKey(short: left), let second = TextKey(short: right) {
    return first == second ? 0 : first < second ? -1 : 1
  }
  return longComparison(left, right)
}

@inline(never)
private func longComparison(_ left: String, _ right: String) -> Int {
  let result = unsafe left.utf8.withContiguousStorageIfAvailable { left in
    unsafe right.utf8.withContiguousStorageIfAvailable { right -> Int in
      let count = min(left.count, right.count)
      guard count > 0, let ours = left.baseAddress, let theirs = right.baseAddress
      else { return left.count - right.count }
      let order = unsafe memcmp(ours, theirs, count)
      return order == 0 ? left.count - right.count : Int(order)
    }
  }
  if let known = result.flatMap({ $0 }) { return known }
  if left.utf8.elementsEqual(right.utf8) { return 0 }
  return left.utf8.lexicographicallyPrecedes(right.utf8) ? -1 : 1
}

/// The two words in which Swift keeps a text: all of it if it is short, else where it lies.
///
/// They are read as this version of Swift has them on machines of 64 bits, which `TextKey.checkLayout` makes sure of.
public struct TextWords: Equatable {
  public let first: UInt64
  public let second: UInt64

  @inline(__always)
  public init(_ text: String) {
    (first, second) = unsafe unsafeBitCast(text, to: (UInt64, UInt64).self)
  }

  /// Reads the words of a text in memory, which need not be retained for that.
  @inline(__always)
  init(at text: UnsafeRawPointer) {
    first = unsafe text.load(as: UInt64.self)
    second = unsafe text.load(fromByteOffset: 8, as: UInt64.self)
  }

  /// Whether the bytes of the text lie in the words, and not elsewhere.
  @inline(__always)
  public var isShort: Bool { second & 1 << 61 != 0 }

  /// Whether the text lies where texts of its length do: some short ones lie elsewhere, as the rest of a longer one.
  @inline(__always)
  var isInPlace: Bool { isShort || longCount > 15 }

  /// Whether both texts are not short, and equally long.
  @inline(__always)
  func hasLength(of other: TextWords) -> Bool { !isShort && longCount == other.longCount }

  /// The length of a short text.
  @inline(__always)
  public var shortCount: Int { Int(second >> 56 & 0xf) }

  /// The length of a text that is not short.
  @inline(__always)
  var longCount: Int { Int(first & ~0 >> 16) }

  /// Where the bytes lie of a text that is not short; nil if Swift has not allocated them itself. They are there as long as
  /// the text.
  @inline(__always)
  var bytes: UnsafeRawBufferPointer? {
    if second & 5 << 60 != 0 { return nil }
    return unsafe UnsafeRawBufferPointer(
      start: UnsafeRawPointer(bitPattern: UInt(second & ~0 >> 4) + 32), count: longCount)
  }
}

/// The beginning of a text as a number: such numbers come in the order of their texts.
///
/// Most names are not longer than that. What is looked for among many names is compared with each by one number.
public struct TextKey: Hashable, Sendable {
  /// The first 15 bytes, of which the first one counts most, and then the length; 255 if there are more.
  private let bits: UInt128

  private static let bytesMax = 15

  /// Whether the text has no more bytes, so that those with the same number are the same.
  @inline(__always)
  public var isWhole: Bool { UInt8(truncatingIfNeeded: bits) != .max }

  /// Cost: a few instructions.
  @inline(__always)
  public init(_ text: String) {
    let words = TextWords(text)
    if words.isShort {
      self.init(short: words)
    } else if let bytes = unsafe words.bytes, bytes.count > Self.bytesMax {
      self = withExtendedLifetime(text) { unsafe TextKey(start: bytes) }
    } else {
      self.init(long: text)
    }
  }

  /// The key of the text that lies at a place among other bytes.
  @inline(__always)
  public init(_ bytes: Span<UInt8>, in range: Range<Int>) {
    invariant(range.lowerBound >= 0 && range.upperBound <= bytes.count, "no text is at \(range)")
    let count = UInt128(range.count)
    if range.lowerBound + 16 <= bytes.count {
      let word = unsafe bytes.bytes.unsafeLoadUnaligned(
        fromByteOffset: range.lowerBound, as: UInt128.self)
      let start = UInt128(bigEndian: word)
      bits =
        range.count > Self.bytesMax ? start | 0xff : start & ~(~0 >> (8 * count)) | count
    } else {
      var start: UInt128 = 0
      for place in range { start = start << 8 | UInt128(bytes[place]) }
      bits = start << (8 * (16 - count)) | count
    }
  }

  /// Nil for texts that Swift does not keep in place.
  @inline(__always)
  init?(short text: String) {
    let words = TextWords(text)
    guard words.isShort else { return nil }
    self.init(short: words)
  }

  @inline(__always)
  private init(short words: TextWords) {
    let end = words.second.byteSwapped & ~0xff | words.second >> 56 & 0xf
    bits = UInt128(words.first.byteSwapped) << 64 | UInt128(end)
  }

  /// The key of the text that lies at a place in memory, which is not retained for that.
  @inline(__always)
  init(at text: UnsafePointer<String>) {
    let words = unsafe TextWords(at: text)
    if words.isShort {
      self.init(short: words)
    } else if let bytes = unsafe words.bytes, bytes.count > Self.bytesMax {
      self = unsafe TextKey(start: bytes)
    } else {
      self = unsafe TextKey(long: text.pointee)
    }
  }

  /// - Parameter bytes: more than 15.
  @inline(__always)
  private init(start bytes: UnsafeRawBufferPointer) {
    bits = unsafe UInt128(bigEndian: bytes.loadUnaligned(as: UInt128.self)) | 0xff
  }

  @inline(never)
  private init(long text: String) {
    let count = text.utf8.count
    let bits = unsafe text.utf8.withContiguousStorageIfAvailable { bytes -> UInt128? in
      guard count > Self.bytesMax else { return nil }
      return unsafe TextKey(start: UnsafeRawBufferPointer(bytes)).bits
    }
    if let known = bits.flatMap({ $0 }) {
      self.bits = known
      return
    }
    var start: UInt128 = 0
    for byte in text.utf8.prefix(Self.bytesMax) { start = start << 8 | UInt128(byte) }
    let missing = max(0, Self.bytesMax - count)
    self.bits =
      start << UInt128(8 * missing + 8) | (count > Self.bytesMax ? 0xff : UInt128(count))
  }

  /// Ends the process if this version of Swift keeps texts otherwise than `TextWords` reads them.
  public static func checkLayout() {
    let short = TextWords("abcdefghijklmno")
    let shorter = TextWords("ab\u{e9}")
    let literal = TextWords("abcdefghijklmnop")
    let text = String(repeating: "ab", count: 20)
    let long = TextWords(text)
    let isKnown = withExtendedLifetime(text) {
      unsafe literal.bytes?.elementsEqual("abcdefghijklmnop".utf8) == true
        && long.bytes?.elementsEqual(text.utf8) == true
    }
    invariant(
      isKnown && short.first == 0x6867_6665_6463_6261 && short.second == 0xef6f_6e6d_6c6b_6a69
        && shorter.first == 0xa9c3_6261 && shorter.second == 0xa400_0000_0000_0000
        && !literal.isShort && !long.isShort,
      "texts lie in memory otherwise than this program was made for")
  }
}

extension TextKey: Comparable {
  @inline(__always)
  public static func < (left: TextKey, right: TextKey) -> Bool { left.bits < right.bits }
}

/// Whether the array contains the string, compared bytewise.
public func containsExact(_ texts: [String], _ text: String) -> Bool {
  texts.contains { isSame($0, text) }
}
