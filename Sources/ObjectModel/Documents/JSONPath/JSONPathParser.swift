internal import KeelsonPrimitives

/// Parses a template in kubectl's dialect of JSONPath
/// (kubernetes.io/docs/reference/kubectl/jsonpath).
struct JSONPathParser {
  /// The maximum nesting depth of expressions in brackets.
  private static let depthMax = 32
  /// The maximum number of nodes in a template or an expression.
  private static let nodesMax = 10_000

  private let input: [Unicode.Scalar]
  private let depth: Int
  private var offset = 0
  private var start = 0

  init(_ text: ByteString, depth: Int = 0) {
    input = Array(text)
    self.depth = depth
  }

  /// Parses a template into text nodes, and a list node for each pair of braces.
  mutating func template() throws(SelectionError) -> [JSONPathNode] {
    guard depth < Self.depthMax else { throw SelectionError("the path is nested too deeply") }
    var nodes: [JSONPathNode] = []
    while offset < input.count {
      start = offset
      while offset < input.count, input[offset] != "{" { offset += 1 }
      if offset > start { nodes.append(.text(consumed())) }
      guard offset < input.count else { break }
      offset += 1
      start = offset
      nodes.append(.list(try action()))
      guard nodes.count <= Self.nodesMax else {
        throw SelectionError("the path has more than \(Self.nodesMax) parts")
      }
    }
    return nodes
  }

  /// Parses an expression up to its closing brace.
  private mutating func action() throws(SelectionError) -> [JSONPathNode] {
    var nodes: [JSONPathNode] = []
    while true {
      guard nodes.count <= Self.nodesMax else {
        throw SelectionError("the path has more than \(Self.nodesMax) parts")
      }
      if isNext("}") {
        offset += 1
        start = offset
        return nodes
      }
      if isNext("[?(") {
        nodes.append(try filter())
        continue
      }
      if isNext("..") {
        if nodes.last == .descent { throw SelectionError("invalid multiple recursive descent") }
        offset += 2
        start = offset
        nodes.append(.descent)
        if offset < input.count, Self.isWord(input[offset]) { nodes.append(field()) }
        continue
      }
      guard let next = take(), next != "\n", next != "\r" else {
        throw SelectionError("unclosed action")
      }
      switch next {
      case " ", "@", "$": start = offset
      case "[": nodes += try array()
      case "\"", "'": nodes.append(.text(try quoted(next)))
      case ".": nodes.append(field())
      case "+", "-", "0"..."9":
        offset -= 1
        nodes.append(try number())
      default:
        guard Self.isWord(next) else {
          throw SelectionError("unrecognized character in action: '\(next)'")
        }
        offset -= 1
        nodes.append(word())
      }
    }
  }

  // MARK: Nodes

  private mutating func field() -> JSONPathNode {
    start = offset
    while offset < input.count, !Self.isTerminator(input[offset]) {
      // A backslash escapes the next character of the name.
      offset += input[offset] == "\\" ? 2 : 1
    }
    offset = min(offset, input.count)
    let name = consumed()
    if name == "*" { return .wildcard }
    return .field(ByteString(name.filter { $0 != "\\" }))
  }

  private mutating func word() -> JSONPathNode {
    start = offset
    while offset < input.count, !Self.isTerminator(input[offset]) { offset += 1 }
    switch consumed() {
    case "true": return .bool(true)
    case "false": return .bool(false)
    case "range": return .range
    case "end": return .end
    case let word: return .unknown(word)
    }
  }

  private mutating func number() throws(SelectionError) -> JSONPathNode {
    start = offset
    if input[offset] == "+" || input[offset] == "-" { offset += 1 }
    while offset < input.count, input[offset] == "." || ("0"..."9").contains(input[offset]) {
      offset += 1
    }
    let text = consumed()
    if let integer = Int64(text) { return .integer(integer) }
    if let number = Double(text) { return .number(number) }
    throw SelectionError("cannot parse number \(text)")
  }

  private mutating func quoted(_ mark: Unicode.Scalar) throws(SelectionError) -> ByteString {
    start = offset - 1
    while true {
      guard let next = take(), next != "\n" else {
        throw SelectionError("unterminated quoted string")
      }
      if next == mark, input[offset - 2] != "\\" || offset - 2 == start { break }
    }
    let text = consumed()
    guard let plain = Self.unquoted(Array(text)) else {
      throw SelectionError("unquote string \(text) error invalid syntax")
    }
    return plain
  }

  /// Parses a subscript: a quoted name, an index, a slice, or a union of them.
  private mutating func array() throws(SelectionError) -> [JSONPathNode] {
    start = offset
    while true {
      guard let next = take(), next != "\n" else { throw SelectionError("unterminated array") }
      if next == "]" { break }
    }
    let text = ByteString(consumed().dropLast())
    let parts = text.split(separator: ",", omittingEmptySubsequences: false)
    if parts.count > 1 {
      var paths: [[JSONPathNode]] = []
      for part in parts {
        let trimmed = part.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()
        paths.append(try inner("[" + ByteString(trimmed) + "]"))
      }
      return [.union(paths)]
    }
    if text.hasPrefix("'"), text.hasSuffix("'"), text.count >= 2,
      !text.dropFirst().dropLast().contains("'")
    {
      return try inner("." + text.dropFirst().dropLast())
    }
    return [.slice(try Self.slice(text == "*" ? ":" : text))]
  }

  private static func slice(_ text: ByteString) throws(SelectionError) -> JSONPathSlice {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(ByteString.init)
    let isPlain = text.allSatisfy {
      $0 == ":" || $0 == "-" || ("0"..."9").contains($0)
    }
    guard isPlain, parts.count <= 3,
      parts.allSatisfy({ $0.dropFirst().allSatisfy { $0 != "-" } })
    else { throw SelectionError("invalid array index \(text)") }
    var numbers: [Int?] = []
    for part in parts {
      guard let number = part.isEmpty ? .some(nil) : Int(part).map(Optional.some) else {
        throw SelectionError("array index \(part) is not a number")
      }
      numbers.append(number)
    }
    let start = numbers[0] ?? 0
    if numbers.count == 1 {
      return JSONPathSlice(start: start, end: start &+ 1, isIndex: true, step: nil)
    }
    return JSONPathSlice(
      start: start, end: numbers[1], isIndex: false, step: numbers.count > 2 ? numbers[2] : nil)
  }

  /// Parses `[?(LEFT OPERATOR RIGHT)]`, or the existence test `[?(PATH)]`.
  private mutating func filter() throws(SelectionError) -> JSONPathNode {
    offset += 3
    start = offset
    var quote: Unicode.Scalar?
    var isClosed = false
    scan: while true {
      guard let next = take(), next != "\n" else { throw SelectionError("unterminated filter") }
      switch next {
      case "\"", "'":
        if quote == nil {
          quote = next
        } else if next == quote, input[offset - 2] != "\\" {
          isClosed = true
        }
      case ")":
        if (quote != nil) == isClosed { break scan }
      default: continue
      }
    }
    guard take() == "]" else { throw SelectionError("unclosed array expect ]") }
    let text = Array(consumed().dropLast(2))
    let marks: Set<Unicode.Scalar> = ["!", "<", ">", "="]
    let left = text.prefix { !marks.contains($0) }
    let rest = text[left.endIndex...].drop(while: marks.contains)
    if left.isEmpty || rest.isEmpty {
      return .filter(left: try inner(ByteString(text)), operation: "exists", right: [])
    }
    return .filter(
      left: try inner(ByteString(left)),
      operation: ByteString(text[left.endIndex..<rest.startIndex]),
      right: try inner(ByteString(rest)))
  }

  /// Parses a nested path, which has no braces.
  private func inner(_ text: ByteString) throws(SelectionError) -> [JSONPathNode] {
    var parser = JSONPathParser("{" + text + "}", depth: depth + 1)
    guard case .list(let nodes)? = try parser.template().first else { return [] }
    return nodes
  }

  // MARK: Characters

  private func isNext(_ text: ByteString) -> Bool {
    input[offset...].starts(with: text)
  }

  private mutating func take() -> Unicode.Scalar? {
    guard offset < input.count else { return nil }
    defer { offset += 1 }
    return input[offset]
  }

  private mutating func consumed() -> ByteString {
    defer { start = offset }
    return ByteString(input[start..<offset])
  }

  private static func isWord(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "_" || scalar.properties.isAlphabetic || scalar.properties.numericType == .decimal
  }

  private static func isTerminator(_ scalar: Unicode.Scalar) -> Bool {
    [" ", "\t", "\n", "\r", ".", ",", "[", "]", "$", "@", "{", "}"].contains(scalar)
  }

  /// Removes the quotes and decodes Go's escape sequences. Returns nil for an invalid escape.
  private static func unquoted(_ quoted: [Unicode.Scalar]) -> ByteString? {
    let mark = quoted[0]
    let text = quoted.dropFirst().dropLast()
    var bytes: [UInt8] = []
    var offset = text.startIndex
    let letters: [Unicode.Scalar: UInt8] = [
      "a": 0x07, "b": 0x08, "f": 0x0c, "n": 0x0a, "r": 0x0d, "t": 0x09, "v": 0x0b,
      "\\": 0x5c,
    ]
    func number(_ count: Int, _ radix: Int) -> UInt32? {
      guard text.endIndex - offset >= count else { return nil }
      let digits = ByteString(text[offset..<offset + count])
      guard digits.utf8.first != UInt8(ascii: "+"), digits.utf8.first != UInt8(ascii: "-") else {
        return nil
      }
      return UInt32(digits, radix: radix)
    }
    while offset < text.endIndex {
      let scalar = text[offset]
      offset += 1
      guard scalar == "\\" else {
        if scalar == "\n" { return nil }
        bytes += ByteString(scalar).utf8
        continue
      }
      guard offset < text.endIndex else { return nil }
      let escape = text[offset]
      offset += 1
      switch escape {
      case "x":
        guard let byte = number(2, 16) else { return nil }
        offset += 2
        bytes.append(UInt8(byte))
      case "u", "U":
        let width = escape == "u" ? 4 : 8
        guard let code = number(width, 16).flatMap(Unicode.Scalar.init) else { return nil }
        offset += width
        bytes += ByteString(code).utf8
      case "0"..."7":
        offset -= 1
        guard let byte = number(3, 8), byte < 256 else { return nil }
        offset += 3
        bytes.append(UInt8(byte))
      case mark: bytes += ByteString(escape).utf8
      default:
        guard let byte = letters[escape] else { return nil }
        bytes.append(byte)
      }
    }
    return ByteString(decoding: bytes)
  }
}
