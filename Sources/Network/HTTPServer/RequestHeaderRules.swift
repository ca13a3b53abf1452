internal import CKeelsonNGHTTP2
internal import Glibc
internal import KeelsonPrimitives

/// Validates a request's header block field by field (RFC 9113, sections 8.2 and 8.3).
///
/// nghttp2's own validation is disabled for servers, because it is stricter than etcd's. It requires `:authority` to be
/// a host, which etcd 3.5 clients and Unix socket clients violate, and it forbids leading and trailing spaces, which
/// some metadata encoders send.
struct RequestHeaderRules {
  private var seen: UInt8 = 0
  private var hasOrdinary = false

  /// Whether `:path`, `:method` and `:scheme` are present.
  var isComplete: Bool { seen & 7 == 7 }

  /// Records the next field's name. Returns false for an unknown, duplicate or late pseudo-header.
  @inline(__always)
  mutating func take(name: UnsafeRawBufferPointer) -> Bool {
    guard unsafe name.first == UInt8(ascii: ":") else {
      hasOrdinary = true
      return true
    }
    guard !hasOrdinary, let bit = unsafe Self.bit(of: name), seen & bit == 0 else { return false }
    seen |= bit
    return true
  }

  @inline(__always)
  private static func bit(of name: UnsafeRawBufferPointer) -> UInt8? {
    if unsafe isEqual(name, ":path") { return 1 }
    if unsafe isEqual(name, ":method") { return 2 }
    if unsafe isEqual(name, ":scheme") { return 4 }
    return unsafe isEqual(name, ":authority") ? 8 : nil
  }

  /// Returns whether a field has a lower-case name and a value without control characters, and is not
  /// connection-specific. `:authority` may be any string.
  static func allows(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) -> Bool {
    guard
      unsafe nghttp2_check_header_name(
        name.baseAddress?.assumingMemoryBound(to: UInt8.self), name.count) != 0,
      unsafe allows(value: value)
    else { return false }
    for text in ofConnections where unsafe isEqual(name, text) { return false }
    guard unsafe isEqual(name, "te") else { return true }
    let wanted = unsafe ByteString(decoding: value).lowercased()
    return wanted.filter { $0 != " " && $0 != "\t" } == "trailers"
  }

  /// Returns whether a value has no control characters.
  static func allows(value: UnsafeRawBufferPointer) -> Bool {
    unsafe nghttp2_check_header_value(
      value.baseAddress?.assumingMemoryBound(to: UInt8.self), value.count) != 0
  }

  /// Parses a `content-length` value: digits with optional surrounding whitespace.
  static func length(_ value: ByteString) -> Int? {
    let isSpace = { (byte: UInt8) in byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
    let begun = value.utf8.drop(while: isSpace)
    guard let last = begun.lastIndex(where: { !isSpace($0) }) else { return nil }
    let digits = begun[...last]
    let isNumber = digits.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    return isNumber ? Int(ByteSubstring(digits)) : nil
  }

  private static let ofConnections: [StaticString] = [
    "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade",
  ]

  @inline(__always)
  private static func isEqual(_ bytes: UnsafeRawBufferPointer, _ text: StaticString) -> Bool {
    guard bytes.count == text.utf8CodeUnitCount, let start = bytes.baseAddress else { return false }
    return unsafe memcmp(start, text.utf8Start, bytes.count) == 0
  }
}
