public import KeelsonPrimitives

public struct FieldPath: Sendable {
  public enum Step: Sendable {
    case field(ByteString)
    case element(Int)
    case key(ByteString)
  }

  public var steps: [Step] = []

  public init() {}

  @inlinable public mutating func push(_ step: Step) { steps.append(step) }

  @inlinable public mutating func pop() { steps.removeLast() }

  /// The path in the form `spec.containers[0].resources.limits[cpu]`; empty for the root.
  public var text: ByteString {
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
public struct FieldIssue: Hashable, Sendable, ByteStringConvertible {
  /// The field's path, such as `spec.containers[0].image`; empty for the whole object.
  public var path: ByteString
  public var message: ByteString

  public init(path: ByteString, message: ByteString) {
    self.path = path
    self.message = message
  }

  public var description: ByteString { path.isEmpty ? message : "\(path): \(message)" }
}

public struct CodecError: Error, Hashable, Sendable, ByteStringConvertible {
  public var issue: FieldIssue

  public init(_ path: FieldPath, _ message: ByteString) {
    issue = FieldIssue(path: path.text, message: message)
  }

  public init(_ message: ByteString) { issue = FieldIssue(path: "", message: message) }

  public var description: ByteString { issue.description }
}
