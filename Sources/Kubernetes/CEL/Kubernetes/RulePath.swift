/// The path of the field that a validation rule reports.
public struct RulePath: Hashable, Sendable {
  public enum Part: Hashable, Sendable {
    case field(String)
    case index(Int)
    case key(String)
  }

  public private(set) var parts: [Part] = []

  public init() {}

  /// The path in kube-apiserver's notation: `spec.ports[0].name`, `spec.labels[a]`.
  public var text: String {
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

  /// Parses a rule's `fieldPath`, such as `.spec.name` or `.labels['a.b']`. The field must exist in the schema.
  init(fieldPath text: String, in schema: any DataNode) throws(RulePathError) {
    var rest = text.unicodeScalars[...]
    var schema = schema
    while let mark = rest.popFirst() {
      let name: String
      switch mark {
      case ".":
        let plain = rest.prefix { $0 != "." && $0 != "[" }
        rest = rest.dropFirst(plain.count)
        name = String(plain)
      case "[": name = try Self.quotedName(&rest)
      default: throw RulePathError(message: "expected [ or . but got: \(mark)")
      }
      if let properties = schema["properties"] {
        guard let next = properties[name] else {
          throw RulePathError(message: "does not refer to a valid field")
        }
        parts.append(.field(name))
        schema = next
      } else if let values = schema["additionalProperties"], case .map = values.form {
        parts.append(.key(name))
        schema = values
      } else {
        throw RulePathError(message: "does not refer to a valid field")
      }
    }
  }

  private static func quotedName(
    _ rest: inout Substring.UnicodeScalarView
  ) throws(RulePathError) -> String {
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
        guard let escaped = rest.popFirst(), escaped == "'" || escaped == "\\" else {
          throw RulePathError(message: "invalid escape sequence")
        }
        name.unicodeScalars.append(escaped)
      } else {
        name.unicodeScalars.append(scalar)
      }
    }
    throw RulePathError(message: "unexpected end of JSON path")
  }
}

struct RulePathError: Error {
  let message: String
}
