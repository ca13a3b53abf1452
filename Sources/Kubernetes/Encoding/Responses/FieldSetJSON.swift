internal import Documents
internal import Primitives

/// The JSON of a set of fields, of which an object holds one for each manager: maps of maps, and nothing else.
enum FieldSetJSON {
  /// Whether bytes are such JSON, and Go's encoder would write it just so: then they can be passed on as they are. Others
  /// may be as good, but take a closer look.
  static func isPlain(_ bytes: Span<UInt8>, in range: Range<Int>) -> Bool {
    let end = range.upperBound
    var offset = range.lowerBound
    var depth = 0
    while depth < depthMax {
      // Here a map begins.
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

  private static let depthMax = 100

  /// Where a name ends that begins at `start`; nil if there is none, or not a plain one.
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
