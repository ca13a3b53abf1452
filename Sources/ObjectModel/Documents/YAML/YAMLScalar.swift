internal import KeelsonPrimitives

/// A YAML scalar, and its resolution to a value by the rules of Kubernetes.
///
/// Kubernetes uses a variant of YAML 1.1 (sigs.k8s.io/yaml): `yes` is true and `0777` is octal, but dates and `1:30`
/// stay strings. The tests compare these rules with kubectl.
struct YAMLScalar {
  var text: ByteString
  /// The explicit tag, if any. The tag `!` forces a string.
  var tag: ByteString?
  /// Whether the scalar is unquoted.
  var isPlain: Bool

  private static let standard = "tag:yaml.org,2002:"

  /// Whether the scalar is the merge key `<<`.
  var isMergeKey: Bool {
    tag == Self.standard + "merge" || (tag == nil && isPlain && text == "<<")
  }

  func resolved() throws(Unresolvable) -> Value {
    guard let tag else { return isPlain ? try Self.plain(text) : .string(text) }
    guard tag.hasPrefix(Self.standard) else { return .string(text) }
    let name = ByteString(tag.dropFirst(Self.standard.count))
    switch name {
    case "binary":
      guard let bytes = Base64.decoded(text) else {
        throw Unresolvable("the text behind !!binary is not base64")
      }
      guard let text = ByteString(validating: bytes) else {
        throw Unresolvable("the bytes behind !!binary are not UTF-8")
      }
      return .string(text)
    case "null", "bool", "int", "float":
      let value = try Self.plain(text)
      guard Self.fits(value, name) else {
        throw Unresolvable("\"\(text)\" cannot be read as !!\(name)")
      }
      return value
    default: return .string(text)
    }
  }

  private static func fits(_ value: Value, _ name: ByteString) -> Bool {
    switch (name, value) {
    case ("null", .null), ("bool", .bool), ("int", .integer), ("float", .integer),
      ("float", .number):
      true
    default: false
    }
  }

  /// The error for a scalar that has no JSON equivalent or does not match its tag.
  struct Unresolvable: Error {
    var reason: ByteString
    init(_ reason: ByteString) { self.reason = reason }
  }

  /// Resolves an unquoted, untagged scalar.
  static func plain(_ text: ByteString) throws(Unresolvable) -> Value {
    guard let first = text.utf8.first else { return .null }
    switch first {
    case UInt8(ascii: "~"), UInt8(ascii: "n"), UInt8(ascii: "N"), UInt8(ascii: "t"),
      UInt8(ascii: "T"), UInt8(ascii: "f"), UInt8(ascii: "F"), UInt8(ascii: "y"),
      UInt8(ascii: "Y"), UInt8(ascii: "o"), UInt8(ascii: "O"):
      return word(text)
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"), UInt8(ascii: "-"),
      UInt8(ascii: "."):
      return try number(text)
    default: return .string(text)
    }
  }

  /// Resolves null and boolean keywords. Many keys start with the same letters, so the length is compared first.
  private static func word(_ text: ByteString) -> Value {
    switch (text.utf8.count, text) {
    case (1, "~"): .null
    case (1, "y"), (1, "Y"): .bool(true)
    case (1, "n"), (1, "N"): .bool(false)
    case (2, "on"), (2, "On"), (2, "ON"): .bool(true)
    case (2, "no"), (2, "No"), (2, "NO"): .bool(false)
    case (3, "yes"), (3, "Yes"), (3, "YES"): .bool(true)
    case (3, "off"), (3, "Off"), (3, "OFF"): .bool(false)
    case (4, "null"), (4, "Null"), (4, "NULL"): .null
    case (4, "true"), (4, "True"), (4, "TRUE"): .bool(true)
    case (5, "false"), (5, "False"), (5, "FALSE"): .bool(false)
    default: .string(text)
    }
  }

  private static func number(_ text: ByteString) throws(Unresolvable) -> Value {
    switch text.utf8.count > 5 ? "" : text {
    case ".nan", ".NaN", ".NAN", ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF", "-.inf",
      "-.Inf", "-.INF":
      throw Unresolvable("\(text) is a number that JSON cannot hold; put it in quotes for text")
    default: break
    }
    // Treat a scalar of more than 400 bytes as a string, without parsing it as a number.
    guard text.utf8.count <= 400 else { return .string(text) }
    let isFraction = text.utf8.first == UInt8(ascii: ".")
    let digits = Bytes(text.utf8).filter { $0 != UInt8(ascii: "_") }
    if isFraction, !separatorsAreInside(text) { return .string(text) }
    if !isFraction, let whole = integerValue(digits) { return whole }
    if isDecimalFraction(digits), let number = Double(ByteString(decoding: digits)),
      let value = Value.canonical(number)
    {
      return value
    }
    return .string(text)
  }

  /// Returns whether every underscore is between two digits.
  private static func separatorsAreInside(_ text: ByteString) -> Bool {
    let bytes = Bytes(text.utf8)
    func isDigit(_ offset: Int) -> Bool {
      bytes.indices.contains(offset) && (0x30...0x39).contains(bytes[offset])
    }
    return bytes.indices.allSatisfy {
      bytes[$0] != UInt8(ascii: "_") || (isDigit($0 - 1) && isDigit($0 + 1))
    }
  }

  /// Parses an optionally signed integer in base 2, 8, 10 or 16.
  private static func integerValue(_ bytes: Bytes) -> Value? {
    var rest = bytes[...]
    var sign = ""
    if rest.first == UInt8(ascii: "-") || rest.first == UInt8(ascii: "+") {
      sign = rest.first == UInt8(ascii: "-") ? "-" : ""
      rest = rest.dropFirst()
    }
    var radix = 10
    if rest.first == UInt8(ascii: "0"), rest.count > 1 {
      switch rest[rest.startIndex + 1] | 0x20 {
      case UInt8(ascii: "x"): radix = 16
      case UInt8(ascii: "b"): radix = 2
      case UInt8(ascii: "o"), 0x30...0x39: radix = 8
      default: return nil
      }
      let isMarked = !(0x30...0x39).contains(rest[rest.startIndex + 1])
      rest = rest.dropFirst(isMarked ? 2 : 1)
    }
    guard let digit = rest.first, digit != UInt8(ascii: "-"), digit != UInt8(ascii: "+") else {
      return nil
    }
    let digits = ByteString(decoding: rest)
    if let number = Int64(sign + digits, radix: radix) { return .integer(number) }
    // In Kubernetes, an integer above the Int64 range becomes a float when it is converted to JSON.
    if bytes.first != UInt8(ascii: "-"), bytes.first != UInt8(ascii: "+"),
      let number = UInt64(digits, radix: radix)
    {
      return .canonical(Double(number))
    }
    return nil
  }

  /// Returns whether the bytes are a YAML 1.1 float: digits with an optional decimal point and exponent.
  private static func isDecimalFraction(_ bytes: Bytes) -> Bool {
    var rest = bytes[...]
    func takeDigits() -> Int {
      let count = rest.prefix { (0x30...0x39).contains($0) }.count
      rest = rest.dropFirst(count)
      return count
    }
    if rest.first == UInt8(ascii: "-") || rest.first == UInt8(ascii: "+") {
      rest = rest.dropFirst()
    }
    let whole = takeDigits()
    if rest.first == UInt8(ascii: ".") {
      rest = rest.dropFirst()
      let fraction = takeDigits()
      if whole == 0, fraction == 0 { return false }
    } else if whole == 0 {
      return false
    }
    if let mark = rest.first, mark | 0x20 == UInt8(ascii: "e") {
      rest = rest.dropFirst()
      if rest.first == UInt8(ascii: "-") || rest.first == UInt8(ascii: "+") {
        rest = rest.dropFirst()
      }
      if takeDigits() == 0 { return false }
    }
    return rest.isEmpty
  }
}
