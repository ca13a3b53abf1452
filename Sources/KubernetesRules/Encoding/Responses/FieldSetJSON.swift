internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Checks the `fieldsV1` JSON of `managedFields`, which consists only of nested objects.
enum FieldSetJSON {
  /// Returns whether the bytes are a field set exactly as Go's encoder would write it, so that they can be copied into
  /// a response. False does not mean that they are invalid.
  static func isPlain(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    let end = range.upperBound
    var offset = range.lowerBound
    var depth = 0
    while depth < depthMax {
      // An object must start here.
      guard offset < end - 1, bytes[offset] == UInt8(ascii: "{") else { return false }
      offset += 1
      depth += 1
      if bytes[offset] == UInt8(ascii: "}") {
        while offset < end, bytes[offset] == UInt8(ascii: "}") {
          offset += 1
          depth -= 1
          if depth == 0 { return offset == end }
        }
        guard offset < end, bytes[offset] == UInt8(ascii: ",") else { return false }
        offset += 1
      }
      guard let next = endOfName(bytes, from: offset), next < end, bytes[next] == UInt8(ascii: ":")
      else { return false }
      offset = next + 1
    }
    return false
  }

  /// Skips a field set, and returns whether its keys are sorted and distinct. That holds only if it `isPlain` too.
  static func skipSorted(_ scanner: inout JSONScanner, _ bytes: Bytes) -> Bool {
    var previous: Range<Int>?
    return scanner.skipMembers { scanner, name in
      defer { previous = name }
      return (previous.map { precedes($0, name, in: bytes.span) } ?? true)
        && skipSorted(&scanner, bytes)
    }
  }

  /// Compares two keys whose only escapes are `\"` and `\\`.
  private static func precedes(_ left: Range<Int>, _ right: Range<Int>, in bytes: Span<UInt8>)
    -> Bool
  {
    var (own, other) = (left.lowerBound, right.lowerBound)
    while own < left.upperBound, other < right.upperBound {
      if bytes[own] == UInt8(ascii: "\\") { own += 1 }
      if bytes[other] == UInt8(ascii: "\\") { other += 1 }
      if bytes[own] != bytes[other] { return bytes[own] < bytes[other] }
      (own, other) = (own + 1, other + 1)
    }
    return other < right.upperBound
  }

  private static let depthMax = 100

  /// Returns the offset after the quoted key at `start`. Returns nil if it has non-ASCII bytes, markup, or escapes
  /// other than `\"` and `\\`.
  @inline(__always)
  private static func endOfName(_ bytes: Span<UInt8>, from start: Int) -> Int? {
    guard start < bytes.count, bytes[start] == UInt8(ascii: "\"") else { return nil }
    var offset = start + 1
    while offset <= bytes.count - 8 {
      let plain = TextBuffer.plainCount(bytes.word(at: offset), isBeyondASCII: false)
      offset += plain
      if plain == 8 { continue }
      switch bytes[offset] {
      case UInt8(ascii: "\""): return offset + 1
      case UInt8(ascii: "\\"):
        guard offset + 1 < bytes.count else { return nil }
        let next = bytes[offset + 1]
        guard next == UInt8(ascii: "\"") || next == UInt8(ascii: "\\") else { return nil }
        offset += 2
      default: return nil
      }
    }
    return nil
  }
}
