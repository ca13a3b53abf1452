public import KeelsonPrimitives

/// Reproduces the formatting of Go's standard library, for kubectl templates and Kubernetes API error messages.
public enum GoText {
  /// Formats a value like `%v`: `map[a:1 b:[x y]]`.
  public static func text(_ value: Value) -> ByteString {
    switch value {
    case .null: "<nil>"
    case .bool(let boolValue): boolValue ? "true" : "false"
    case .integer(let number): ByteString(number)
    case .number(let number): float(number)
    case .string(let text): text
    case .array(let elements): "[" + elements.map(text).joined(separator: " ") + "]"
    case .object(let object):
      "map[" + object.members.map { $0.name + ":" + text($0.value) }.joined(separator: " ") + "]"
    }
  }

  /// Returns the shortest representation. Magnitudes below 1e-4 or from 1e21 up get an exponent of at least two digits.
  private static func float(_ number: Double) -> ByteString {
    let magnitude = number.magnitude
    guard magnitude != 0, magnitude < 1e-4 || magnitude >= 1e21 else {
      return NumberText.text(number)
    }
    var text = NumberText.text(number)
    if !text.contains("e") {
      // `NumberText` uses no exponent between 1e-6 and 1e-4, but `%v` does.
      let digits = text.drop { "-0.".contains($0) }
      let zeros = text.drop { $0 == "-" }.dropFirst(2).prefix { $0 == "0" }.count
      text =
        (number < 0 ? "-" : "") + ByteString(digits.prefix(1))
        + (digits.count > 1 ? "." + digits.dropFirst() : "") + "e-\(zeros + 1)"
    }
    guard let mark = text.lastIndex(of: "e") else { return text }
    let exponent = text[text.index(mark, offsetBy: 2)...]
    guard exponent.count == 1 else { return text }
    return text.dropLast() + "0" + exponent
  }

  /// Quotes a string like `%q`, and escapes ASCII control characters.
  public static func quoted(_ text: ByteString) -> ByteString {
    var quoted = "\""
    for scalar in text {
      switch scalar {
      case "\"": quoted += "\\\""
      case "\\": quoted += "\\\\"
      case "\n": quoted += "\\n"
      case "\r": quoted += "\\r"
      case "\t": quoted += "\\t"
      case "\u{0}"..<" ", "\u{7f}":
        quoted += "\\x" + (scalar.value < 16 ? "0" : "") + ByteString(scalar.value, radix: 16)
      default: quoted.append(scalar)
      }
    }
    return quoted + "\""
  }

  /// Returns the Go type of a decoded JSON value, like `%T`.
  public static func type(of value: Value) -> ByteString {
    switch value {
    case .null: "<nil>"
    case .bool: "bool"
    case .integer: "int64"
    case .number: "float64"
    case .string: "string"
    case .array: "[]interface {}"
    case .object: "map[string]interface {}"
    }
  }

  /// Returns the name of a value's type in the errors of `encoding/json`.
  public static func jsonKind(of value: Value) -> ByteString {
    switch value {
    case .null: "null"
    case .bool: "bool"
    case .integer, .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }

  /// Returns the `strconv` error for a string that is not a valid integer.
  /// - Parameter function: `ParseInt`, or `ParseUint`, which accepts no sign.
  public static func errorMessage(number text: ByteString, _ function: ByteString) -> ByteString {
    let isSigned = function == "ParseInt" && "+-".utf8.contains(text.utf8.first ?? 0)
    let digits = text.utf8.dropFirst(isSigned ? 1 : 0)
    let isNumber = !digits.isEmpty && digits.allSatisfy { (0x30...0x39).contains($0) }
    return "strconv.\(function): parsing \(quoted(text)): "
      + (isNumber ? "value out of range" : "invalid syntax")
  }
}
