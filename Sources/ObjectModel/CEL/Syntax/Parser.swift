internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A recursive descent parser for CEL.
struct Parser {
  private var lexer: Lexer
  private var token = Token.end
  private var offset = 0
  private var nesting = 0

  private init(_ text: ByteString) throws(SyntaxError) {
    lexer = Lexer(text)
    guard lexer.source.count <= ExpressionLimits.sourceBytes else {
      throw SyntaxError("longer than \(ExpressionLimits.sourceBytes) bytes", at: 0)
    }
    guard WorkBudget.spend(steps: 500 + 50 * lexer.source.count) else {
      throw SyntaxError("too many expressions", at: 0)
    }
    try advance()
  }

  static func parse(_ text: ByteString) throws(SyntaxError) -> Syntax {
    var parser = try Parser(text)
    let tree = try parser.expression()
    guard parser.token == .end else {
      throw SyntaxError("unexpected \(parser.token.description)", at: parser.offset)
    }
    return tree
  }

  private mutating func advance() throws(SyntaxError) { (token, offset) = try lexer.next() }

  private func isAt(_ symbol: ByteString) -> Bool { token == .symbol(symbol) }

  /// Consumes a symbol if it is next.
  private mutating func take(_ symbol: ByteString) throws(SyntaxError) -> Bool {
    guard isAt(symbol) else { return false }
    try advance()
    return true
  }

  private mutating func expect(_ symbol: ByteString) throws(SyntaxError) {
    guard try take(symbol) else {
      throw SyntaxError("expected '\(symbol)', not \(token.description)", at: offset)
    }
  }

  private mutating func expression() throws(SyntaxError) -> Syntax {
    nesting += 1
    defer { nesting -= 1 }
    guard nesting <= ExpressionLimits.nesting else {
      throw SyntaxError("more than \(ExpressionLimits.nesting) brackets in one another", at: offset)
    }
    let condition = try logical(["||", "&&"])
    let start = offset
    guard try take("?") else { return condition }
    let first = try logical(["||", "&&"])
    try expect(":")
    return try Syntax(.conditional(condition, first, try expression()), at: start)
  }

  /// Parses a chain of `||` or `&&` into one flat node.
  private mutating func logical(_ symbols: [ByteString]) throws(SyntaxError) -> Syntax {
    guard let symbol = symbols.first else { return try binary(0) }
    let inner = Array(symbols.dropFirst())
    var terms = [try logical(inner)]
    let start = offset
    while try take(symbol) { terms.append(try logical(inner)) }
    if terms.count == 1 { return terms[0] }
    return try Syntax(symbol == "||" ? .or(terms) : .and(terms), at: start)
  }

  private static let operators: [ByteString: Int] = [
    "==": 0, "!=": 0, "<": 0, "<=": 0, ">": 0, ">=": 0, "in": 0, "+": 1, "-": 1, "*": 2, "/": 2,
    "%": 2,
  ]

  private func operatorHere() -> ByteString? {
    switch token {
    case .symbol(let symbol): symbol
    case .identifier("in"): "in"
    default: nil
    }
  }

  private mutating func binary(_ least: Int) throws(SyntaxError) -> Syntax {
    var left = try unary()
    while let name = operatorHere(), let strength = Self.operators[name], strength >= least {
      let start = offset
      try advance()
      let right = try binary(strength + 1)
      left = try Syntax(.binary(name == "in" ? "@in" : "_\(name)_", left, right), at: start)
    }
    return left
  }

  private mutating func unary() throws(SyntaxError) -> Syntax {
    let start = offset
    guard isAt("!") || isAt("-") else { return try postfix(primary()) }
    let symbol = isAt("!") ? "!" : "-"
    var count = 0
    while try take(symbol) { count += 1 }
    let operand: Syntax
    if symbol == "-", let number = try negativeNumber(at: start) {
      count -= 1
      operand = try postfix(number)
    } else {
      operand = try postfix(primary())
    }
    // As in cel-go, pairs of operators cancel out before any type is checked.
    return count % 2 == 0 ? operand : try Syntax(.unary("\(symbol)_", operand), at: start)
  }

  /// Parses a number together with its minus sign, because `Int64.min` has no positive counterpart.
  private mutating func negativeNumber(at start: Int) throws(SyntaxError) -> Syntax? {
    let value: ExpressionValue
    switch token {
    case .int(let number): value = .int(Int64(truncatingIfNeeded: 0 &- number))
    case .double(let number): value = .double(-number)
    default: return nil
    }
    try advance()
    return try Syntax(.constant(value), at: start)
  }

  private mutating func postfix(_ first: Syntax) throws(SyntaxError) -> Syntax {
    var operand = first
    while true {
      let start = offset
      if try take(".") {
        let isOptional = try take("?")
        let name = try selector()
        if !isOptional, isAt("("), !name.isQuoted {
          let call = offset
          operand = try Macros.call(name.text, on: operand, try arguments(), at: call)
        } else {
          operand = try Syntax(.select(operand, name.text, isOptional: isOptional), at: start)
        }
      } else if try take("[") {
        let isOptional = try take("?")
        let index = try expression()
        try expect("]")
        operand = try Syntax(.index(operand, index, isOptional: isOptional), at: start)
      } else if isAt("{"), let name = Self.qualifiedName(operand) {
        operand = try message(name)
      } else {
        return operand
      }
    }
  }

  private static let keywords: Set<ByteString> = ["true", "false", "null", "in"]

  private mutating func selector() throws(SyntaxError) -> (text: ByteString, isQuoted: Bool) {
    switch token {
    case .identifier(let name) where !Self.keywords.contains(name):
      try advance()
      return (name, false)
    case .quotedName(let name):
      try advance()
      return (name, true)
    default: throw SyntaxError("expected a name, not \(token.description)", at: offset)
    }
  }

  /// Returns the dotted name of an expression such as `a.b.c`, or nil for any other expression.
  static func qualifiedName(_ syntax: Syntax) -> ByteString? {
    switch syntax.kind {
    case .identifier(let name, _): name
    case .select(let operand, let name, isOptional: false):
      qualifiedName(operand).map { "\($0).\(name)" }
    default: nil
    }
  }

  private mutating func arguments() throws(SyntaxError) -> [Syntax] {
    try expect("(")
    var arguments: [Syntax] = []
    while !isAt(")") {
      arguments.append(try expression())
      if !isAt(")") {
        try expect(",")
        if isAt(")") { throw SyntaxError("expected an argument", at: offset) }
      }
    }
    try advance()
    return arguments
  }

  private mutating func primary() throws(SyntaxError) -> Syntax {
    let start = offset
    let first = token
    try advance()
    switch first {
    case .int(let number):
      guard let number = Int64(exactly: number) else {
        throw SyntaxError("invalid int literal", at: start)
      }
      return try Syntax(.constant(.int(number)), at: start)
    case .uint(let number): return try Syntax(.constant(.uint(number)), at: start)
    case .double(let number): return try Syntax(.constant(.double(number)), at: start)
    case .string(let text): return try Syntax(.constant(.string(text)), at: start)
    case .bytes(let bytes): return try Syntax(.constant(.bytes(bytes)), at: start)
    case .identifier(let name): return try identifier(name, isAbsolute: false, at: start)
    case .symbol("."):
      guard case .identifier(let name) = token else {
        throw SyntaxError("expected a name, not \(token.description)", at: offset)
      }
      try advance()
      return try identifier(name, isAbsolute: true, at: start)
    case .symbol("("):
      let inner = try expression()
      try expect(")")
      return inner
    case .symbol("["): return try list(at: start)
    case .symbol("{"): return try map(at: start)
    default:
      throw SyntaxError("expected an expression, not \(first.description)", at: start)
    }
  }

  private mutating func identifier(
    _ name: ByteString, isAbsolute: Bool, at start: Int
  ) throws(SyntaxError) -> Syntax {
    switch name {
    case "true": return try Syntax(.constant(.bool(true)), at: start)
    case "false": return try Syntax(.constant(.bool(false)), at: start)
    case "null": return try Syntax(.constant(.null), at: start)
    default: break
    }
    guard !FieldEscaping.reserved.contains(name) else {
      throw SyntaxError("reserved identifier: \(name)", at: start)
    }
    if isAt("(") {
      let call = offset
      return try Macros.call(name, on: nil, try arguments(), at: call)
    }
    return try Syntax(.identifier(name, isAbsolute: isAbsolute), at: start)
  }

  private mutating func list(at start: Int) throws(SyntaxError) -> Syntax {
    var elements: [Syntax.Element] = []
    while !isAt("]") {
      let isOptional = try take("?")
      elements.append(Syntax.Element(value: try expression(), isOptional: isOptional))
      if !isAt("]") { try expect(",") }
    }
    try advance()
    return try Syntax(.list(elements), at: start)
  }

  private mutating func map(at start: Int) throws(SyntaxError) -> Syntax {
    var entries: [Syntax.Entry] = []
    while !isAt("}") {
      let isOptional = try take("?")
      let key = try expression()
      try expect(":")
      entries.append(Syntax.Entry(key: key, value: try expression(), isOptional: isOptional))
      if !isAt("}") { try expect(",") }
    }
    try advance()
    return try Syntax(.map(entries), at: start)
  }

  private mutating func message(_ name: ByteString) throws(SyntaxError) -> Syntax {
    let start = offset
    var fields: [Syntax.Field] = []
    try expect("{")
    while !isAt("}") {
      let isOptional = try take("?")
      let field = try selector().text
      try expect(":")
      fields.append(
        Syntax.Field(name: field, value: try expression(), isOptional: isOptional))
      if !isAt("}") { try expect(",") }
    }
    try advance()
    return try Syntax(.message(name, fields), at: start)
  }
}
