internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Parses a label selector with kube-apiserver's grammar and error messages.
///
/// Source: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels.
struct LabelSelectorParser {
  private enum Token: Hashable {
    case word(ByteString)
    case symbol(ByteString)
    case end

    /// The token as error messages quote it.
    var text: ByteString {
      switch self {
      case .word(let text), .symbol(let text): text
      case .end: ""
      }
    }
  }

  private var tokens: [Token] = []
  private var index = 0

  private static let symbols = Set("=!(),><".utf8)
  private static let space = Set(" \t\r\n".utf8)

  init(_ text: ByteString) {
    // A zero byte terminates the input, as in kube-apiserver.
    var rest = text.utf8.prefix { $0 != 0 }
    while true {
      rest = rest.drop(while: Self.space.contains)
      guard let first = rest.first else { break }
      if Self.symbols.contains(first) {
        let isPair =
          rest.dropFirst().first == UInt8(ascii: "=")
          && (first == UInt8(ascii: "=") || first == UInt8(ascii: "!"))
        tokens.append(.symbol(ByteString(decoding: rest.prefix(isPair ? 2 : 1))))
        rest = rest.dropFirst(isPair ? 2 : 1)
      } else {
        let word = rest.prefix { !Self.symbols.contains($0) && !Self.space.contains($0) }
        tokens.append(.word(ByteString(decoding: word)))
        rest = rest[word.endIndex...]
      }
    }
    tokens.append(.end)
  }

  private var next: Token { tokens[index] }

  private mutating func take() -> Token {
    defer { index = min(index + 1, tokens.count - 1) }
    return tokens[index]
  }

  mutating func requirements() throws(SelectionError) -> [LabelSelector.Requirement] {
    var requirements: [LabelSelector.Requirement] = []
    while true {
      switch next {
      case .end: return requirements
      case .word, .symbol("!"): break
      case let token:
        throw SelectionError("found '\(token.text)', expected: !, identifier, or 'end of string'")
      }
      do throws(SelectionError) {
        requirements.append(try requirement())
      } catch {
        throw SelectionError("unable to parse requirement: \(error.message)")
      }
      switch take() {
      case .end: return requirements
      case .symbol(","):
        switch next {
        case .word, .symbol("!"): break
        case let token:
          throw SelectionError("found '\(token.text)', expected: identifier after ','")
        }
      case let token:
        throw SelectionError("found '\(token.text)', expected: ',' or 'end of string'")
      }
    }
  }

  private mutating func requirement() throws(SelectionError) -> LabelSelector.Requirement {
    var token = take()
    let isAbsent = token == .symbol("!")
    if isAbsent { token = take() }
    guard case .word(let key) = token else {
      throw SelectionError("found '\(token.text)', expected: identifier")
    }
    try Self.check(NameRules.errorMessages(qualifiedName: key), key, path: "<nil>")
    if isAbsent || next == .end || next == .symbol(",") {
      return isAbsent ? .isAbsent(key) : .exists(key)
    }
    switch take() {
    case .symbol("="), .symbol("=="): return .isOneOf(key, [try value(of: key)])
    case .symbol("!="): return .isNoneOf(key, [try value(of: key)])
    case .symbol(">"): return .isGreater(key, try number(key))
    case .symbol("<"): return .isLess(key, try number(key))
    case .word("in"): return .isOneOf(key, try values(of: key))
    case .word("notin"): return .isNoneOf(key, try values(of: key))
    case let other:
      throw SelectionError("found '\(other.text)', expected: in, notin, =, ==, !=, gt, lt")
    }
  }

  private mutating func value(of key: ByteString) throws(SelectionError) -> ByteString {
    if next == .end || next == .symbol(",") { return "" }
    let token = take()
    guard case .word(let value) = token else {
      throw SelectionError("found '\(token.text)', expected: identifier")
    }
    try Self.check(NameRules.errorMessages(labelValue: value), value, path: "values[0][\(key)]")
    return value
  }

  private mutating func number(_ key: ByteString) throws(SelectionError) -> Int64 {
    let value = try value(of: key)
    if let number = Int64(value) { return number }
    throw SelectionError(
      "values[0]: Invalid value: \(GoText.quoted(value)): for 'Gt', 'Lt' operators, the value must be an integer"
    )
  }

  private mutating func values(of key: ByteString) throws(SelectionError) -> [ByteString] {
    let opening = take()
    guard opening == .symbol("(") else {
      throw SelectionError("found '\(opening.text)' expected: '('")
    }
    var values: [ByteString] = []
    while true {
      var value = ""
      switch next {
      case .word(let word):
        value = word
        _ = take()
      case .symbol(","), .symbol(")"): break
      case let token:
        throw SelectionError("found '\(token.text)', expected: ',', ')' or identifier")
      }
      try Self.check(
        NameRules.errorMessages(labelValue: value), value, path: "values[\(values.count)][\(key)]")
      values.append(value)
      switch take() {
      case .symbol(")"): return values
      case .symbol(","): continue
      case let token: throw SelectionError("found '\(token.text)', expected: ',' or ')'")
      }
    }
  }

  private static func check(
    _ errorMessages: [ByteString], _ text: ByteString, path: ByteString
  ) throws(SelectionError) {
    if errorMessages.isEmpty { return }
    throw SelectionError(
      "\(path): Invalid value: \(GoText.quoted(text)): \(errorMessages.joined(separator: "; "))")
  }
}
