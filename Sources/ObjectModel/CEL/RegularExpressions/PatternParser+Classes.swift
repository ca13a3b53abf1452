internal import KeelsonPrimitives

extension PatternParser {
  /// Parses a character class, after its opening bracket.
  mutating func bracket() throws(RegularExpressionError) -> ScalarSet {
    let start = rest
    var set = ScalarSet()
    let isNegated = take("^")
    var isFirst = true
    while isFirst || rest.first != "]" {
      if rest.isEmpty {
        throw RegularExpressionError(
          "missing closing ]: `[\(ByteString(ByteString(start)))`")
      }
      isFirst = false
      if try insertNamed(into: &set) { continue }
      if rest.first == "\\", let next = rest.dropFirst().first,
        "dswDSWpP".contains(next)
      {
        rest.removeFirst()
        _ = try insertClass(into: &set)
        continue
      }
      let first = try bracketScalar()
      var last = first
      if rest.first == "-", let next = rest.dropFirst().first, next != "]" {
        rest.removeFirst()
        last = try bracketScalar()
        guard first <= last else {
          throw RegularExpressionError("invalid character class range: `\(first)-\(last)`")
        }
      }
      set.insert(first.value...last.value)
    }
    rest.removeFirst()
    if flags.ignoresCase { set.ignoreCase() }
    set.finish(isNegated: isNegated)
    return set
  }

  private mutating func bracketScalar() throws(RegularExpressionError) -> Unicode.Scalar {
    guard let scalar = rest.popFirst() else { throw RegularExpressionError("missing closing ]") }
    return scalar == "\\" ? try escapedScalar() : scalar
  }

  /// Parses a POSIX class such as `[:alpha:]` or `[:^alpha:]`, if one is next.
  private mutating func insertNamed(into set: inout ScalarSet) throws(RegularExpressionError)
    -> Bool
  {
    let start = rest
    guard take("[:") else { return false }
    let isExcluded = take("^")
    let name = rest.prefix { $0 != ":" && $0 != "]" }
    rest = rest.dropFirst(name.count)
    guard take(":]") else {
      rest = start
      return false
    }
    var text = ""
    text.append(contentsOf: name)
    guard let known = ScalarClass(rawValue: text), known != .perlSpace else {
      throw RegularExpressionError("invalid character class range: `[:\(text):]`")
    }
    set.insert(known, isExcluded: isExcluded)
    return true
  }

  /// Parses a class escape such as `\d` or `\p{L}` after its backslash, if one is next.
  mutating func insertClass(into set: inout ScalarSet) throws(RegularExpressionError) -> Bool {
    switch rest.first {
    case "d", "D": set.insert(.digit, isExcluded: rest.first == "D")
    case "s", "S": set.insert(.perlSpace, isExcluded: rest.first == "S")
    case "w", "W": set.insert(.word, isExcluded: rest.first == "W")
    case "p", "P":
      var isExcluded = rest.removeFirst() == "P"
      var name = ""
      if take("{") {
        if take("^") { isExcluded.toggle() }
        while let scalar = rest.first, scalar != "}" {
          name.append(scalar)
          rest.removeFirst()
        }
      } else if let scalar = rest.first {
        name.append(scalar)
      }
      guard !rest.isEmpty, let category = Category(name) else {
        throw RegularExpressionError(
          "invalid character class range: `\\p{\(name)}`",
          isUnsupported: !rest.isEmpty && UnicodeScripts.contains(name))
      }
      set.insert(category, isExcluded: isExcluded)
    default: return false
    }
    rest.removeFirst()
    return true
  }

  /// Parses a single-character escape, after its backslash.
  mutating func escapedScalar() throws(RegularExpressionError) -> Unicode.Scalar {
    guard let scalar = rest.popFirst() else {
      throw RegularExpressionError("trailing backslash at end of expression: ``")
    }
    switch scalar {
    case "a": return "\u{7}"
    case "f": return "\u{c}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "v": return "\u{b}"
    case "0": return try octal(scalar)
    case "1"..."7" where rest.first.map { ("0"..."7").contains($0) } == true:
      return try octal(scalar)
    case "x": return try hexadecimal()
    default:
      if scalar.value < 128, !isLetterOrDigit(UInt8(scalar.value)) { return scalar }
      throw RegularExpressionError("invalid escape sequence: `\\\(scalar)`")
    }
  }

  private mutating func octal(_ first: Unicode.Scalar) throws(RegularExpressionError)
    -> Unicode.Scalar
  {
    var value = first.value - 0x30
    for _ in 0..<2 {
      guard let next = rest.first, ("0"..."7").contains(next) else { break }
      value = value * 8 + next.value - 0x30
      rest.removeFirst()
    }
    return Unicode.Scalar(value) ?? "\0"
  }

  private mutating func hexadecimal() throws(RegularExpressionError) -> Unicode.Scalar {
    let isLong = take("{")
    var value: UInt32 = 0
    var count = 0
    while count < (isLong ? 6 : 2), let next = rest.first, next.value < 128,
      let digit = hexadecimalValue(UInt8(next.value))
    {
      value = value << 4 | UInt32(digit)
      count += 1
      rest.removeFirst()
    }
    guard isLong ? count > 0 && take("}") : count == 2, let scalar = Unicode.Scalar(value) else {
      throw RegularExpressionError("invalid escape sequence: `\\x`")
    }
    return scalar
  }
}
