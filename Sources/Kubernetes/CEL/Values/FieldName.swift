internal import Primitives

/// Escapes field names so that they are valid CEL identifiers.
///
/// Source: "Escaping" in https://kubernetes.io/docs/reference/using-api/cel.
enum FieldName {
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
}
