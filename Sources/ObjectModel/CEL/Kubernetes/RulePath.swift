public import KeelsonPrimitives

/// The path of the field that a validation rule reports.
public struct RulePath: Hashable, Sendable {
  public enum Part: Hashable, Sendable {
    case field(ByteString)
    case index(Int)
    case key(ByteString)
  }

  public private(set) var parts: [Part] = []

  public init() {}

  /// The path in kube-apiserver's notation: `spec.ports[0].name`, `spec.labels[a]`.
  public var text: ByteString {
    var text = ""
    for part in parts {
      switch part {
      case .field(let name): text += text.isEmpty ? name : ".\(name)"
      case .index(let index): text += "[\(index)]"
      case .key(let key): text += "[\(key)]"
      }
    }
    return text
  }

  func appending(_ part: Part) -> RulePath {
    var path = self
    path.parts.append(part)
    return path
  }

  func appending(_ other: RulePath) -> RulePath {
    var path = self
    path.parts += other.parts
    return path
  }

  /// Parses a path such as `.spec.name` or `.labels['a.b']`, and finds the field's type.
  public static func resolve(
    _ text: ByteString, in schema: any DataNode, allowsBrackets: Bool = true
  ) throws(RulePathError) -> (path: RulePath, type: ByteString?) {
    var rest = text[...]
    var schema = schema
    var path = RulePath()
    while !rest.isEmpty {
      let name: ByteString
      switch try token(&rest) {
      case ".": name = try token(&rest)
      case "[" where allowsBrackets: name = try quotedName(&rest)
      case "[": throw RulePathError(message: "array notation is not allowed")
      case let other: throw RulePathError(message: "expected [ or . but got: \(other)")
      }
      let properties = schema["properties"]
      let isField = if case .map(1...)? = properties?.form { true } else { false }
      guard let next = isField ? properties?[name] : schema["additionalProperties"] else {
        throw RulePathError(message: "does not refer to a valid field")
      }
      path.parts.append(isField ? .field(name) : .key(name))
      schema = next
    }
    return (path, schema["type"]?.string)
  }

  /// Reads a delimiter, or the text up to the next one.
  private static func token(
    _ rest: inout ByteSubstring
  ) throws(RulePathError) -> ByteString {
    guard !rest.isEmpty else { throw RulePathError(message: "unexpected end of JSON path") }
    let token = rest.prefix(max(1, rest.prefix { !".[]".contains($0) }.count))
    rest = rest.dropFirst(token.count)
    return ByteString(token)
  }

  private static let escapes: [Unicode.Scalar: Unicode.Scalar] = [
    "a": "\u{7}", "b": "\u{8}", "f": "\u{c}", "n": "\n", "r": "\r", "t": "\t", "v": "\u{b}",
    "'": "'", "\\": "\\",
  ]

  private static func quotedName(
    _ rest: inout ByteSubstring
  ) throws(RulePathError) -> ByteString {
    guard rest.popFirst() == "'" else {
      throw RulePathError(message: "expected a name between single quotes")
    }
    var name = ""
    while let scalar = rest.popFirst() {
      if scalar == "'" {
        guard rest.popFirst() == "]" else { throw RulePathError(message: "expected ]") }
        return name
      }
      if scalar == "\\" {
        guard let escaped = rest.popFirst().flatMap({ escapes[$0] }) else {
          throw RulePathError(message: "invalid escape sequence")
        }
        name.append(escaped)
      } else {
        name.append(scalar)
      }
    }
    throw RulePathError(message: "unexpected end of JSON path")
  }
}

public struct RulePathError: Error {
  public let message: ByteString
}
