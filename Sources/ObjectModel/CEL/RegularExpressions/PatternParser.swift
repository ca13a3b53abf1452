public import KeelsonPrimitives

public struct RegularExpressionError: Error, Hashable, Sendable {
  public let message: ByteString

  /// Whether the pattern is valid RE2, but beyond this implementation.
  public let isUnsupported: Bool

  init(_ message: ByteString, isUnsupported: Bool = false) {
    self.message = message
    self.isUnsupported = isUnsupported
  }
}

/// The syntax tree of a regular expression.
indirect enum Pattern {
  case set(ScalarSet)
  case sequence([Pattern])
  case alternatives([Pattern])
  case repeated(Pattern, least: Int, most: Int?, isLazy: Bool)
  case assertion(Assertion)
}

/// A zero-width assertion.
enum Assertion: Sendable {
  case textStart, textEnd, lineStart, lineEnd, wordBoundary, noWordBoundary
}

/// Parses RE2 syntax (https://github.com/google/re2/wiki/Syntax). Unicode scripts in `\p{}` are not supported.
struct PatternParser {
  struct Flags {
    var ignoresCase = false
    var isMultiline = false
    var dotMatchesNewline = false
    var isLazy = false
  }

  var rest: ArraySlice<Unicode.Scalar>
  var flags = Flags()
  private var nesting = 0
  private let source: ByteString

  init(_ text: ByteString) {
    source = text
    rest = Array(text)[...]
  }

  /// Returns an error that quotes what was read since `start`.
  func failure(_ message: ByteString, since start: ArraySlice<Unicode.Scalar>)
    -> RegularExpressionError
  {
    let text = ByteString(ByteString(start.dropLast(rest.count)))
    return RegularExpressionError("\(message): `\(text)`")
  }

  static func parse(_ text: ByteString) throws(RegularExpressionError) -> Pattern {
    var parser = PatternParser(text)
    let pattern = try parser.alternatives()
    guard parser.rest.isEmpty else { throw RegularExpressionError("unexpected ): `\(text)`") }
    return pattern
  }

  mutating func take(_ text: ByteString) -> Bool {
    guard rest.starts(with: text) else { return false }
    rest = rest.dropFirst(text.count)
    return true
  }

  private mutating func alternatives() throws(RegularExpressionError) -> Pattern {
    nesting += 1
    defer { nesting -= 1 }
    if nesting > 100 {
      throw RegularExpressionError("expression nests too deeply", isUnsupported: true)
    }
    let outer = flags
    defer { flags = outer }
    var patterns = [try sequence()]
    while take("|") { patterns.append(try sequence()) }
    return patterns.count == 1 ? patterns[0] : .alternatives(patterns)
  }

  private mutating func sequence() throws(RegularExpressionError) -> Pattern {
    var patterns: [Pattern] = []
    while let next = rest.first, next != "|", next != ")" {
      if take("\\Q") {
        while !rest.isEmpty, !take("\\E") { patterns.append(.set(literal(rest.removeFirst()))) }
        continue
      }
      guard let atom = try atom() else { continue }
      patterns.append(try repetition(of: atom))
    }
    return patterns.count == 1 ? patterns[0] : .sequence(patterns)
  }

  func literal(_ scalar: Unicode.Scalar) -> ScalarSet {
    var set = ScalarSet()
    set.insert(scalar.value...scalar.value)
    if flags.ignoresCase { set.ignoreCase() }
    set.finish()
    return set
  }

  /// Parses an operand of a repetition. Returns nil for a flag group such as `(?i)`.
  private mutating func atom() throws(RegularExpressionError) -> Pattern? {
    let scalar = rest.removeFirst()
    switch scalar {
    case "(": return try group()
    case "[": return .set(try bracket())
    case ".":
      var set = ScalarSet()
      if !flags.dotMatchesNewline { set.insert(0x0a...0x0a) }
      set.finish(isNegated: true)
      return .set(set)
    case "^": return .assertion(flags.isMultiline ? .lineStart : .textStart)
    case "$": return .assertion(flags.isMultiline ? .lineEnd : .textEnd)
    case "*", "+", "?":
      throw RegularExpressionError("missing argument to repetition operator: `\(scalar)`")
    case "\\": return try escape()
    default: return .set(literal(scalar))
    }
  }

  private mutating func escape() throws(RegularExpressionError) -> Pattern {
    switch rest.first {
    case "A": return assertion(.textStart)
    case "z": return assertion(.textEnd)
    case "b": return assertion(.wordBoundary)
    case "B": return assertion(.noWordBoundary)
    default: break
    }
    var set = ScalarSet()
    if try !insertClass(into: &set) {
      let scalar = try escapedScalar()
      set.insert(scalar.value...scalar.value)
    }
    if flags.ignoresCase { set.ignoreCase() }
    set.finish()
    return .set(set)
  }

  private mutating func assertion(_ assertion: Assertion) -> Pattern {
    rest.removeFirst()
    return .assertion(assertion)
  }

  private mutating func group() throws(RegularExpressionError) -> Pattern? {
    let outer = flags
    if take("?") {
      if take("P<") || take("<") {
        let name = rest.prefix { $0 != ">" }
        rest = rest.dropFirst(name.count)
        guard !name.isEmpty, name.allSatisfy(Self.isWord), take(">") else {
          throw RegularExpressionError("invalid named capture")
        }
      } else if try !changeFlags() {
        return nil
      }
    }
    let inner = try alternatives()
    flags = outer
    guard take(")") else { throw RegularExpressionError("missing closing ): `\(source)`") }
    return inner
  }

  static func isWord(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "_" || (scalar.value < 128 && isLetterOrDigit(UInt8(scalar.value)))
  }

  /// Parses the flags of `(?i)`, which apply to the rest of the enclosing group, or of `(?i:…)`. Returns true for the
  /// latter.
  private mutating func changeFlags() throws(RegularExpressionError) -> Bool {
    var isOn = true
    var changed = flags
    while let flag = rest.popFirst() {
      switch flag {
      case "i": changed.ignoresCase = isOn
      case "m": changed.isMultiline = isOn
      case "s": changed.dotMatchesNewline = isOn
      case "U": changed.isLazy = isOn
      case "-" where isOn: isOn = false
      case ":", ")":
        flags = changed
        return flag == ":"
      default: throw RegularExpressionError("invalid or unsupported Perl syntax: `(?\(flag)`")
      }
    }
    throw RegularExpressionError("missing closing ): `\(source)`")
  }

  private mutating func repetition(of atom: Pattern) throws(RegularExpressionError) -> Pattern {
    let start = rest
    guard let (least, most) = try bounds() else { return atom }
    let isLazy = take("?") != flags.isLazy
    if try bounds() != nil { throw failure("invalid nested repetition operator", since: start) }
    return .repeated(atom, least: least, most: most, isLazy: isLazy)
  }

  private mutating func bounds() throws(RegularExpressionError) -> (least: Int, most: Int?)? {
    if take("*") { return (0, nil) }
    if take("+") { return (1, nil) }
    if take("?") { return (0, 1) }
    let start = rest
    guard take("{"), let least = number() else {
      rest = start
      return nil
    }
    var most: Int? = least
    if take(",") { most = number() }
    // Braces that are not a valid repetition are literals.
    guard take("}") else {
      rest = start
      return nil
    }
    guard least <= 1000, (most ?? least) <= 1000, least <= most ?? least else {
      throw failure("invalid repeat count", since: start)
    }
    return (least, most)
  }

  private mutating func number() -> Int? {
    let digits = rest.prefix { ("0"..."9").contains($0) }
    rest = rest.dropFirst(digits.count)
    guard !digits.isEmpty else { return nil }
    return digits.reduce(0) { min($0 * 10 + Int($1.value - 0x30), 1_000_000) }
  }
}
