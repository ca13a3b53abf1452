internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Parses the text of a `GoTemplate`.
struct GoTemplateParser {
  typealias Problem = ApplicationSet.Problem
  typealias Node = GoTemplate.Node

  private enum Token: Equatable {
    case text(ByteString)
    case string(ByteString)
    /// A name, a number, a variable, a chain of fields, or punctuation.
    case word(ByteString)
    /// A closing parenthesis, with the fields that follow it.
    case groupEnd(ByteString)
    case actionEnd
  }

  private var input: ArraySlice<UInt8>
  private var tokens: ArraySlice<Token> = []
  private var depth = 0

  private static let blocks: [ByteString] = ["if", "with", "range"]
  private static let spaces = Set(" \t\r\n".utf8)
  private static let wordEnds = spaces.union("()|,:=}\"`".utf8)

  init(_ text: ByteString) throws(Problem) {
    input = Bytes(text.utf8)[...]
    while !input.isEmpty {
      let start = input.firstRange(of: "{{".utf8)?.lowerBound ?? input.endIndex
      var text = input[..<start]
      input = input[start...]
      let hasAction = skip("{{")
      if input.first == UInt8(ascii: "-"), input.dropFirst().first.map(Self.spaces.contains) == true
      {
        input.removeFirst()
        while text.last.map(Self.spaces.contains) == true { text.removeLast() }
      }
      tokens.append(.text(ByteString(decoding: text)))
      if hasAction { try readAction() }
    }
  }

  // MARK: Tokens

  private mutating func skip(_ text: String) -> Bool {
    guard input.starts(with: text.utf8) else { return false }
    input.removeFirst(text.utf8.count)
    return true
  }

  private mutating func read(while isPart: (UInt8) -> Bool) -> ByteString {
    let part = input.prefix(while: isPart)
    input.removeFirst(part.count)
    return ByteString(decoding: part)
  }

  private mutating func readAction() throws(Problem) {
    let count = tokens.count
    while true {
      input = input.drop(while: Self.spaces.contains)
      if skip("}}") { break }
      if skip("-}}") {
        input = input.drop(while: Self.spaces.contains)
        break
      }
      if skip("/*") {
        input = input[(input.firstRange(of: "*/".utf8)?.upperBound ?? input.endIndex)...]
      } else {
        tokens.append(try readToken())
      }
    }
    // A comment leaves nothing.
    if tokens.count > count { tokens.append(.actionEnd) }
  }

  private mutating func readToken() throws(Problem) -> Token {
    guard !input.isEmpty else { throw .invalid("a template has {{ without }}") }
    if let mark = [":=", "=", "(", "|", ","].first(where: { skip($0) }) {
      return .word(ByteString(mark))
    }
    if skip(")") { return .groupEnd(read { !Self.wordEnds.contains($0) }) }
    if skip("`") {
      defer { _ = skip("`") }
      return .string(read { $0 != UInt8(ascii: "`") })
    }
    if skip("\"") { return .string(try readString()) }

    let word = read { !Self.wordEnds.contains($0) }
    guard !word.isEmpty else { throw Self.unreadable }
    return .word(word)
  }

  private mutating func readString() throws(Problem) -> ByteString {
    var isEscaped = false
    let body = read { byte in
      defer { isEscaped = !isEscaped && byte == UInt8(ascii: "\\") }
      return isEscaped || byte != UInt8(ascii: "\"")
    }
    // The common escapes of Go are those of JSON.
    guard skip("\""), let text = try? Value(json: Bytes("\"\(body)\"".utf8)).string else {
      throw Self.unreadable
    }
    return text
  }

  private static let unreadable = Problem.unsupported(
    "a template has syntax that is not implemented")

  // MARK: Nodes

  mutating func template() throws(Problem) -> [Node] {
    let nodes = try list()
    guard tokens.isEmpty else { throw .invalid("a template has an unexpected end or else") }
    return nodes
  }

  private mutating func take(_ token: Token) -> Bool {
    guard tokens.first == token else { return false }
    tokens.removeFirst()
    return true
  }

  private mutating func enter() throws(Problem) {
    depth += 1
    guard depth <= RepositoryLimits.repositoryDepth else {
      throw .unsupported("a template is nested too deeply")
    }
  }

  /// Reads up to the next `end` or `else`.
  private mutating func list() throws(Problem) -> [Node] {
    var nodes: [Node] = []
    while let token = tokens.first, token != .word("end"), token != .word("else") {
      if case .text(let text) = token {
        tokens.removeFirst()
        nodes.append(.text(text))
      } else if let block = try block() {
        nodes.append(block)
      } else {
        nodes.append(.action(try action()))
      }
    }
    return nodes
  }

  /// Returns nil unless a block begins here.
  private mutating func block() throws(Problem) -> Node? {
    guard let keyword = Self.blocks.first(where: { take(.word($0)) }) else { return nil }
    try enter()
    defer { depth -= 1 }
    let pipeline = try action()
    let body = try list()

    var otherwise: [Node] = []
    if take(.word("else")) {
      // `else if` shares its end with this block.
      if let chained = try block() {
        return .block(keyword, pipeline, body: body, otherwise: [chained])
      }
      guard take(.actionEnd) else { throw Self.unreadable }
      otherwise = try list()
    }
    guard take(.word("end")), take(.actionEnd) else {
      throw .invalid("a template has \(keyword) without end")
    }
    return .block(keyword, pipeline, body: body, otherwise: otherwise)
  }

  private mutating func action() throws(Problem) -> GoTemplate.Pipeline {
    var pipeline = GoTemplate.Pipeline()
    let start = tokens.prefix(4).prefix { $0 != .actionEnd }
    if let sign = start.firstIndex(where: { $0 == .word(":=") || $0 == .word("=") }) {
      for case .word(let name) in tokens[..<sign] where name != "," {
        pipeline.variables.append(name)
      }
      pipeline.declares = tokens[sign] == .word(":=")
      tokens = tokens[(sign + 1)...]
    }
    pipeline.commands = try commands()
    guard take(.actionEnd) else { throw Self.unreadable }
    return pipeline
  }

  private mutating func commands() throws(Problem) -> [[GoTemplate.Operand]] {
    var commands: [[GoTemplate.Operand]] = []
    repeat {
      var operands: [GoTemplate.Operand] = []
      while let operand = try operand() { operands.append(operand) }
      guard !operands.isEmpty else { throw Self.unreadable }
      commands.append(operands)
    } while take(.word("|"))
    return commands
  }

  /// Returns nil at the end of a command.
  private mutating func operand() throws(Problem) -> GoTemplate.Operand? {
    if case .string(let text)? = tokens.first {
      tokens.removeFirst()
      return .literal(.string(text))
    }
    guard case .word(let word)? = tokens.first, word != "|" else { return nil }
    tokens.removeFirst()

    if word == "(" {
      try enter()
      defer { depth -= 1 }
      let inner = GoTemplate.Pipeline(commands: try commands())
      guard case .groupEnd(let chain)? = tokens.popFirst() else { throw Self.unreadable }
      return .group(inner, fields: try Self.fields(in: chain))
    }
    if word.hasPrefix(".") { return .variable(".", fields: try Self.fields(in: word)) }
    if word.hasPrefix("$") {
      let name = ByteString(word.prefix { $0 != "." })
      return .variable(name, fields: try Self.fields(in: ByteString(word.dropFirst(name.count))))
    }
    if word == "true" || word == "false" { return .literal(.bool(word == "true")) }
    return Int64(word).map { .literal(.integer($0)) } ?? .function(word)
  }

  private static func fields(in chain: ByteString) throws(Problem) -> [ByteString] {
    if chain.contains("-" as ByteString) || chain.contains("[" as ByteString) {
      throw .invalid("\(chain) is no field in a Go template; use the function index")
    }
    return chain.split(separator: ".").map(ByteString.init)
  }
}
