public struct FieldPath: Sendable {
  public enum Step: Sendable {
    case field(String)
    case element(Int)
    case key(String)
  }

  public var steps: [Step] = []

  public init() {}

  @inlinable public mutating func push(_ step: Step) { steps.append(step) }

  @inlinable public mutating func pop() { steps.removeLast() }

  /// The path in the form `spec.containers[0].resources.limits[cpu]`; empty for the root.
  public var text: String {
    var text = ""
    for step in steps {
      switch step {
      case .field(let name): text += text.isEmpty ? name : ".\(name)"
      case .element(let index): text += "[\(index)]"
      case .key(let key): text += "[\(key)]"
      }
    }
    return text
  }
}

/// A field that a codec could not encode or decode.
public struct FieldIssue: Hashable, Sendable, CustomStringConvertible {
  /// The field's path, such as `spec.containers[0].image`; empty for the whole object.
  public var path: String
  public var message: String

  public init(path: String, message: String) {
    self.path = path
    self.message = message
  }

  public var description: String { path.isEmpty ? message : "\(path): \(message)" }
}

public struct CodecError: Error, Hashable, Sendable, CustomStringConvertible {
  public var issue: FieldIssue

  public init(_ path: FieldPath, _ message: String) {
    issue = FieldIssue(path: path.text, message: message)
  }

  public init(_ message: String) { issue = FieldIssue(path: "", message: message) }

  public var description: String { issue.description }
}
