public import KeelsonPrimitives

extension Value {
  /// The value as block-style YAML with minimal quoting and a final newline.
  public var yaml: ByteString {
    var writer = YAMLWriter()
    writer.write(self, indent: 0)
    return ByteString(decoding: writer.bytes)
  }
}

/// Serializes values as YAML in kubectl's layout.
struct YAMLWriter {
  private(set) var bytes: [UInt8] = []

  /// Writes a document or a list element, whose first line is already indented.
  mutating func write(_ value: Value, indent: Int) {
    switch value {
    case .object(let object) where !object.isEmpty:
      writeMembers(object, indent: indent, startsLine: false)
    case .array(let elements) where !elements.isEmpty:
      writeElements(elements, indent: indent, startsLine: false)
    default:
      writeInline(value, indent: indent)
      append("\n")
    }
  }

  private mutating func append(_ text: ByteString) { bytes += text.utf8 }

  private mutating func appendIndent(_ indent: Int) {
    guard WorkBudget.spend(bytes: indent) else { return }
    bytes.append(contentsOf: repeatElement(UInt8(ascii: " "), count: indent))
  }

  /// Writes a map's members. `startsLine` is whether the first one starts a new line, and so needs indentation.
  private mutating func writeMembers(_ object: Value.Object, indent: Int, startsLine: Bool) {
    for (index, member) in object.members.enumerated() {
      if index > 0 || startsLine { appendIndent(indent) }
      writeName(member.name, indent: indent)
      switch member.value {
      case .object(let inner) where !inner.isEmpty:
        append("\n")
        writeMembers(inner, indent: indent + 2, startsLine: true)
      case .array(let elements) where !elements.isEmpty:
        append("\n")
        writeElements(elements, indent: indent, startsLine: true)
      default:
        append(" ")
        writeInline(member.value, indent: indent + 2)
        append("\n")
      }
    }
  }

  private mutating func writeElements(_ elements: [Value], indent: Int, startsLine: Bool) {
    for (index, element) in elements.enumerated() {
      if index > 0 || startsLine { appendIndent(indent) }
      append("- ")
      write(element, indent: indent + 2)
    }
  }

  private mutating func writeName(_ name: ByteString, indent: Int) {
    // libyaml limits implicit keys to 1024 characters, so long keys use the explicit `?` form.
    if name.utf8.count > 500 {
      append("? ")
      writeQuoted(name)
      append("\n")
      appendIndent(indent)
    } else if YAMLText.isSafePlain(name) {
      append(name)
    } else {
      writeQuoted(name)
    }
    append(":")
  }

  private mutating func writeInline(_ value: Value, indent: Int) {
    switch value {
    case .null: append("null")
    case .bool(let boolValue): append(boolValue ? "true" : "false")
    case .integer(let number): append(ByteString(number))
    case .number(let number): append(NumberText.text(number))
    case .array: append("[]")
    case .object: append("{}")
    case .string(let text):
      if YAMLText.isSafePlain(text) {
        append(text)
      } else if YAMLText.isSafeBlock(text) {
        writeBlock(text, indent: indent)
      } else {
        writeQuoted(text)
      }
    }
  }

  /// Writes a literal block scalar. The caller writes the final newline.
  private mutating func writeBlock(_ text: ByteString, indent: Int) {
    var lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    if lines.last?.isEmpty == true {
      lines.removeLast()
      append(lines.last?.isEmpty == true ? "|+" : "|")
    } else {
      append("|-")
    }
    for line in lines {
      append("\n")
      if !line.isEmpty { appendIndent(max(indent, 2)) }
      bytes += line
    }
  }

  private mutating func writeQuoted(_ text: ByteString) {
    // Like other tools, use double quotes for a string that would resolve to another type if unquoted.
    if YAMLText.isPrintable(text), !text.utf8.contains(UInt8(ascii: "\n")),
      !YAMLText.looksLikeNonString(text)
    {
      append("'")
      for byte in text.utf8 {
        if byte == UInt8(ascii: "'") { bytes.append(byte) }
        bytes.append(byte)
      }
      append("'")
      return
    }
    append("\"")
    for scalar in text {
      switch scalar {
      case "\"": append("\\\"")
      case "\\": append("\\\\")
      case "\n": append("\\n")
      case "\t": append("\\t")
      case "\r": append("\\r")
      default:
        if YAMLText.isPrintable(scalar) {
          append(ByteString(scalar))
        } else {
          let digits = ByteString(scalar.value, radix: 16, uppercase: true)
          let width = scalar.value > 0xffff ? 8 : 4
          append(width == 8 ? "\\U" : "\\u")
          append(ByteString(repeating: "0", count: width - digits.count) + digits)
        }
      }
    }
    append("\"")
  }
}

/// Decides which strings need quotes in YAML.
public enum YAMLText {
  /// Returns whether a string round-trips without quotes, even through YAML 1.1 parsers that resolve dates.
  static func isSafePlain(_ text: ByteString) -> Bool {
    let bytes = Array(text.utf8)
    guard let first = bytes.first, let last = bytes.last, bytes.count <= 4096 else { return false }
    if "-?:,[]{}#&*!|>'\"%@`=<~ ".utf8.contains(first) || last == 0x20 || last == 0x3a {
      return false
    }
    guard isPrintable(text), !bytes.contains(0x0a) else { return false }
    for (left, right) in zip(bytes, bytes.dropFirst()) {
      if left == UInt8(ascii: ":"), right == 0x20 { return false }
      if left == 0x20, right == UInt8(ascii: "#") { return false }
    }
    return text != "..." && !text.hasPrefix("... ") && !looksLikeNonString(text)
  }

  static func looksLikeNonString(_ text: ByteString) -> Bool {
    guard case .string? = try? YAMLScalar.plain(text) else { return true }
    return looksLikeDateOrTime(Array(text.utf8))
  }

  /// Returns whether the bytes start like a date or a base-60 number.
  private static func looksLikeDateOrTime(_ bytes: [UInt8]) -> Bool {
    let rest = bytes.drop { (0x30...0x39).contains($0) }
    guard rest.count < bytes.count, let mark = rest.first else { return false }
    return mark == UInt8(ascii: ":") || (mark == UInt8(ascii: "-") && bytes.count - rest.count == 4)
  }

  /// Returns whether a string can be written as a literal block scalar.
  static func isSafeBlock(_ text: ByteString) -> Bool {
    let bytes = Array(text.utf8)
    guard bytes.contains(0x0a), let first = bytes.first, first != 0x0a, first != 0x20 else {
      return false
    }
    return isPrintable(text)
  }

  /// Returns whether no character needs escaping.
  static func isPrintable(_ text: ByteString) -> Bool { text.allSatisfy(isPrintable) }

  public static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0x0a, 0x20...0x7e, 0xa0...0x2027, 0x202a...0xd7ff, 0xe000...0xfefe, 0xff00...0xfffd,
      0x10000...0x10ffff:
      true
    default: false
    }
  }
}
