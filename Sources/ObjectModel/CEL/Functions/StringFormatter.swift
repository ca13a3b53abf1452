internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Implements the `format` method of strings: `"%s has %d".format([…])`.
///
/// Source: "Format" in https://pkg.go.dev/github.com/google/cel-go/ext#Strings, in version 2 of that library.
enum StringFormatter {
  static func fill(
    _ template: ByteString, with arguments: ListValue, _ frame: inout Frame
  ) throws -> ByteString {
    try frame.traverse(template.utf8.count)
    var rest = template[...]
    var result = ""
    var next = 0
    while let scalar = rest.popFirst() {
      guard scalar == "%" else {
        result.append(scalar)
        continue
      }
      guard let (clause, places) = try clause(&rest) else {
        result += "%"
        continue
      }
      guard next < arguments.count else { throw EvaluationError("index \(next) out of range") }
      let value = try arguments.element(at: next)
      next += 1
      let text = try text(value, clause, places: places, &frame)
      try frame.traverse(text.utf8.count)
      result += text
    }
    return result
  }

  /// Parses what follows a percent sign. Returns nil for a second one.
  static func clause(
    _ rest: inout ByteSubstring
  ) throws -> (clause: Unicode.Scalar, places: Int?)? {
    if rest.first == "%" {
      rest.removeFirst()
      return nil
    }
    let places = try precision(&rest)
    guard let clause = rest.popFirst() else {
      throw EvaluationError("could not parse formatting clause: unexpected end of string")
    }
    guard "sdfeboxX".contains(clause) else {
      throw EvaluationError(
        "could not parse formatting clause: unrecognized formatting clause \"\(clause)\"")
    }
    return (clause, places)
  }

  private static func precision(_ rest: inout ByteSubstring) throws -> Int? {
    guard rest.first == "." else { return nil }
    rest.removeFirst()
    let digits = rest.prefix { ("0"..."9").contains($0) }
    rest = rest.dropFirst(digits.count)
    guard let places = Int(ByteString(digits)), places <= 1100 else {
      throw EvaluationError("could not parse formatting clause: invalid precision")
    }
    return places
  }

  private static func text(
    _ value: ExpressionValue, _ clause: Unicode.Scalar, places: Int?, _ frame: inout Frame
  ) throws -> ByteString {
    let radix = clause == "d" ? 10 : clause == "b" ? 2 : clause == "o" ? 8 : 16
    func digits(_ number: some BinaryInteger) -> ByteString {
      ByteString(number, radix: radix, uppercase: clause == "X")
    }
    func hexadecimal(_ bytes: some Collection<UInt8>) throws -> ByteString {
      try frame.traverse(bytes.count * 2)
      return bytes.map { ($0 < 16 ? "0" : "") + digits($0) }.joined()
    }
    switch (clause, value) {
    case ("s", _): return try string(value, &frame)
    case ("f", _), ("e", _):
      // Charge extra, because the exact expansion of a double can have about a thousand digits at any precision.
      try frame.charge(10)
      return try number(value, isScientific: clause == "e", places: places ?? 6)
    case (_, .int(let number)): return digits(number)
    case (_, .uint(let number)): return digits(number)
    case ("b", .bool(let truth)): return truth ? "1" : "0"
    case (_, .string(let text)) where radix == 16: return try hexadecimal(text.utf8)
    case (_, .bytes(let bytes)) where radix == 16: return try hexadecimal(bytes)
    default: throw failure(clause, given: value.typeName)
    }
  }

  /// Returns the error for an argument whose type a clause does not accept.
  static func failure(_ clause: Unicode.Scalar, given type: ByteString) -> EvaluationError {
    let rule =
      switch clause {
      case "d": "decimal clause can only be used on integers"
      case "b": "only integers and bools can be formatted as binary"
      case "o": "octal clause can only be used on integers"
      case "e": "scientific clause can only be used on doubles"
      case "f": "fixed-point clause can only be used on doubles"
      case "s":
        "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, "
          + "durations, and timestamps"
      default: "only integers, byte buffers, and strings can be formatted as hex"
      }
    return EvaluationError("error during formatting: \(rule), was given \(type)")
  }

  /// Formats a double for `%f` or `%e`, in the conventions of US English.
  private static func number(
    _ value: ExpressionValue, isScientific: Bool, places: Int
  ) throws -> ByteString {
    let number =
      switch value {
      case .double(let number): number
      case .string("NaN"): Double.nan
      case .string("Infinity"): Double.infinity
      case .string("-Infinity"): -Double.infinity
      default: throw failure(isScientific ? "e" : "f", given: value.typeName)
      }
    if let name = StringConversion.name(number, infinity: "∞", negative: "-∞") { return name }

    let decimal = Decimal(exact: number)
    return isScientific
      ? decimal.scientific(places: places) : grouped(decimal.fixed(places: places))
  }

  /// Separates the thousands of a number by commas.
  private static func grouped(_ number: ByteString) -> ByteString {
    var bytes = Array(number.utf8)
    let start = number.hasPrefix("-") ? 1 : 0
    let point = bytes.firstIndex(of: UInt8(ascii: ".")) ?? bytes.count
    for position in stride(from: point - 3, to: start, by: -3) {
      bytes.insert(UInt8(ascii: ","), at: position)
    }
    return ByteString(decoding: bytes)
  }

  /// Formats a value for `%s`. Map entries are sorted by the string form of their keys.
  private static func string(_ value: ExpressionValue, _ frame: inout Frame) throws -> ByteString {
    try frame.traverse(1)
    guard WorkBudget.descend() else { throw EvaluationError.overBudget }
    defer { WorkBudget.ascend() }
    switch value {
    case .null: return "null"
    case .type(let name): return name
    case .list(let list):
      let parts = try list.elements(&frame).map { try element($0, &frame) }
      return "[" + parts.joined(separator: ", ") + "]"
    case .map(let map):
      var entries = try map.entries().map {
        (key: try element($0.key, &frame), value: try element($0.value, &frame))
      }
      entries.sort { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
      return "{" + entries.map { "\($0.key):\($0.value)" }.joined(separator: ", ") + "}"
    case .optional, .extended:
      throw failure("s", given: value.typeName)
    default: return try StringConversion.text(value)
    }
  }

  /// Formats a part of a list or a map, which looks like a CEL literal.
  private static func element(_ value: ExpressionValue, _ frame: inout Frame) throws -> ByteString {
    let plain = try string(value, &frame)
    try frame.traverse(plain.utf8.count)
    switch value {
    case .string: return GoText.quoted(plain)
    case .bytes: return "b" + GoText.quoted(plain)
    case .timestamp: return "timestamp(\"\(plain)\")"
    case .duration: return "duration(\"\(plain)\")"
    case .double(let number):
      try frame.charge(10)
      return number.isFinite ? Decimal(exact: number).fixed(places: 6) : "\"\(plain)\""
    default: return plain
    }
  }
}
