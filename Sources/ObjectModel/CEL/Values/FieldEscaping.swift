package import KeelsonPrimitives

/// Escapes field names so that they are valid CEL identifiers.
///
/// Source: "Escaping" in https://kubernetes.io/docs/reference/using-api/cel.
package enum FieldEscaping {
  /// The reserved words of CEL.
  static let reserved: Set<ByteString> = [
    "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function",
    "if", "import", "let", "loop", "package", "namespace", "return", "var", "void", "while",
  ]

  /// Returns the identifier for a field, or nil if its name cannot be escaped.
  static func escaped(_ name: ByteString) -> ByteString? {
    guard let first = name.utf8.first, !isDigit(first) else { return nil }
    if reserved.contains(name) { return "__\(name)__" }
    if name.utf8.allSatisfy(isLetterOrDigit) { return name }
    var escaped = ""
    var rest = Array(name.utf8)[...]
    while let byte = rest.popFirst() {
      switch byte {
      case UInt8(ascii: "_") where rest.first == UInt8(ascii: "_"):
        rest.removeFirst()
        escaped += "__underscores__"
      case UInt8(ascii: "."): escaped += "__dot__"
      case UInt8(ascii: "-"): escaped += "__dash__"
      case UInt8(ascii: "/"): escaped += "__slash__"
      case UInt8(ascii: "_"): escaped += "_"
      default:
        guard isLetterOrDigit(byte) else { return nil }
        escaped.append(Unicode.Scalar(byte))
      }
    }
    return escaped
  }

  private static let escapes: [ByteString: ByteString] = [
    "underscores": "__", "dot": ".", "dash": "-", "slash": "/",
  ]

  /// Returns the name that an identifier stands for, or nil if it has an invalid escape sequence.
  package static func unescaped(_ identifier: ByteString) -> ByteString? {
    let marker = Bytes("__".utf8)
    var (name, rest) = (Bytes(), Bytes(identifier.utf8)[...])
    while !rest.isEmpty {
      let word = rest.starts(with: marker) ? rest.dropFirst(2).prefix { $0 != marker[0] } : []
      guard !word.isEmpty, rest.dropFirst(2 + word.count).starts(with: marker) else {
        name.append(rest.removeFirst())
        continue
      }

      // A reserved word is escaped only if it is the whole name.
      let text = ByteString(decoding: word)
      if reserved.contains(text), word.count + 4 == identifier.utf8.count { return text }
      guard let replacement = escapes[text] else { return nil }
      name += replacement.utf8
      rest = rest.dropFirst(word.count + 4)
    }
    return ByteString(decoding: name)
  }
}
