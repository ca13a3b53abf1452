public import KeelsonDocuments
public import KeelsonPrimitives

/// One requirement of a field selector: `FIELD=VALUE` or `FIELD!=VALUE`.
public struct FieldTerm: Hashable, Sendable {
  public var field: ByteString
  public var value: ByteString
  public var isEqual: Bool

  public init(field: ByteString, value: ByteString, isEqual: Bool) {
    self.field = field
    self.value = value
    self.isEqual = isEqual
  }

  /// Parses a field selector. In values, a backslash escapes `,`, `=` and `\`.
  public static func terms(_ selector: ByteString) throws(SelectionError) -> [FieldTerm] {
    var parts: [Substring.UTF8View] = []
    var start = selector.utf8.startIndex
    var isEscaped = false
    for position in selector.utf8.indices {
      let byte = selector.utf8[position]
      if byte == UInt8(ascii: ","), !isEscaped {
        parts.append(selector.utf8[start..<position])
        start = selector.utf8.index(after: position)
      }
      isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
    }
    parts.append(selector.utf8[start...])
    // Sort the terms, because their order determines which error is reported.
    let sorted = parts.filter { !$0.isEmpty }.sorted { $0.lexicographicallyPrecedes($1) }
    var terms: [FieldTerm] = []
    for part in sorted { terms.append(try FieldTerm(part, of: selector)) }
    return terms
  }

  private init(_ part: Substring.UTF8View, of selector: ByteString) throws(SelectionError) {
    var position = part.startIndex
    while let found = part[position...].firstIndex(where: {
      $0 == UInt8(ascii: "!") || $0 == UInt8(ascii: "=")
    }) {
      position = found
      let rest = part[position...]
      for (mark, isEqual) in [("!=", false), ("==", true), ("=", true)]
      where rest.starts(with: mark.utf8) {
        field = ByteString(decoding: part[..<position])
        value = try Self.unescaped(rest.dropFirst(mark.utf8.count))
        self.isEqual = isEqual
        return
      }
      position = part.index(after: position)
    }
    let text = ByteString(decoding: part)
    throw SelectionError("invalid selector: '\(selector)'; can't understand '\(text)'")
  }

  private static func unescaped(_ text: Substring.UTF8View) throws(SelectionError) -> ByteString {
    if !text.contains(where: { $0 == UInt8(ascii: "\\") || $0 == UInt8(ascii: "=") }) {
      return ByteString(decoding: text)
    }
    var plain = ""
    var isEscaped = false
    for scalar in ByteString(decoding: text) {
      let isSpecial = ["\\", ",", "="].contains(scalar)
      if isEscaped {
        guard isSpecial else {
          throw SelectionError("invalid field selector: invalid escape sequence: \\\(scalar)")
        }
        plain.append(scalar)
        isEscaped = false
      } else if scalar == "\\" {
        isEscaped = true
      } else if isSpecial {
        throw SelectionError(
          "invalid field selector: unescaped character in value: \(scalar.value)")
      } else {
        plain.append(scalar)
      }
    }
    if isEscaped { throw SelectionError("invalid field selector: invalid escape sequence: \\") }
    return plain
  }
}
