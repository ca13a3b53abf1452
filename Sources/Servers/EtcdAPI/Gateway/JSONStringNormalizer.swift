internal import KeelsonPrimitives

/// Removes unnecessary escapes from JSON strings, for example `\u003d` for an equals sign.
///
/// Some encoders escape safe characters (Gson `=`, .NET `+`, PHP `/`), and MIME encoders wrap Base64 in lines. etcd
/// accepts all of these, but SwiftProtobuf accepts no escape in Base64 except for the slash.
struct JSONStringNormalizer {
  private let text: Bytes
  private let bytesFields: Set<ByteString>
  private var result: Bytes = []
  private var position = 0
  /// The key of the current value.
  private var field: ByteString = ""

  /// Normalizes a JSON document without validating it.
  ///
  /// Cost: a scan for a backslash, and a copy if there is one.
  /// - Parameter bytesFields: the Base64 fields, from which line breaks are removed.
  static func plain(_ text: Bytes, bytesFields: Set<ByteString>) -> Bytes {
    guard text.contains(backslash) else { return text }
    var strings = JSONStringNormalizer(text: text, bytesFields: bytesFields)
    strings.rewrite()
    return strings.result
  }

  private static let backslash = UInt8(ascii: "\\")
  private static let quote = UInt8(ascii: "\"")

  private init(text: Bytes, bytesFields: Set<ByteString>) {
    self.text = text
    self.bytesFields = bytesFields
    result.reserveCapacity(text.count)
  }

  private mutating func rewrite() {
    while let start = text[position...].firstIndex(of: Self.quote) {
      result += text[position...start]
      position = start + 1
      rewriteString(end: endOfString)
    }
    result += text[position...]
  }

  /// The index of the closing quote of the string at `position`, or the end of the input.
  private var endOfString: Int {
    var end = position
    while end < text.count, text[end] != Self.quote {
      end += text[end] == Self.backslash ? 2 : 1
    }
    return min(end, text.count)
  }

  private mutating func rewriteString(end: Int) {
    let start = result.count
    let next = text[min(end + 1, text.count)...].first { $0 > 0x20 }
    let isName = next == UInt8(ascii: ":")
    let allowsLineBreaks = !isName && bytesFields.contains(field)
    while let escape = text[position..<end].firstIndex(of: Self.backslash) {
      result += text[position..<escape]
      let (character, length) = read(escape, end: end)
      position = min(escape + length, end)
      switch character {
      case 0x0A, 0x0D:
        if !allowsLineBreaks { result += text[escape..<position] }
      case 0x20...0x7E where character != 0x22 && character != 0x5C:
        result.append(UInt8(character))
      default: result += text[escape..<position]
      }
    }
    result += text[position..<end]
    position = end
    if isName { field = ByteString(decoding: result[start...]) }
    if end < text.count {
      result.append(Self.quote)
      position += 1
    }
  }

  /// Returns the code point and length of the escape at `index`. The code point is 0 unless it is `\n`, `\r`, `\/` or
  /// `\u`.
  private func read(_ index: Int, end: Int) -> (character: UInt32, length: Int) {
    switch index + 1 < end ? text[index + 1] : 0 {
    case UInt8(ascii: "n"): return (0x0A, 2)
    case UInt8(ascii: "r"): return (0x0D, 2)
    case UInt8(ascii: "/"): return (0x2F, 2)
    case UInt8(ascii: "u") where index + 6 <= end:
      let digits = ByteString(decoding: text[(index + 2)..<(index + 6)])
      return (digits.first == "+" ? 0 : UInt32(digits, radix: 16) ?? 0, 6)
    default: return (0, 2)
    }
  }
}
