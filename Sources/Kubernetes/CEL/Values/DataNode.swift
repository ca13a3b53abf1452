internal import Primitives
internal import Documents

/// A part of somebody's own tree of data, which expressions read where it is: nothing is copied.
public protocol DataNode: Sendable {
  /// What it is. Cost: O(1).
  var form: DataForm { get }
  /// An element of a list; asked only for places that `form` promises.
  func element(at index: Int) -> any DataNode
  /// A member of a map, by its place; asked only for places that `form` promises.
  func member(at index: Int) -> (name: String, value: any DataNode)
  /// A member of a map, by its name; nil if there is none.
  func member(named name: String) -> (any DataNode)?
}

/// What a node is, one level deep.
public enum DataForm: Sendable {
  /// Nothing.
  case null
  /// True or false.
  case bool(Bool)
  /// A whole number.
  case integer(Int64)
  /// Any other number.
  case number(Double)
  /// Text.
  case string(String)
  /// A list of so many elements.
  case list(count: Int)
  /// A map of so many members.
  case map(count: Int)
}

extension DataNode {
  /// The text, if it is text.
  var text: String? {
    if case .string(let text) = form { text } else { nil }
  }

  /// The truth value, if it is one.
  var boolValue: Bool? {
    if case .bool(let boolValue) = form { boolValue } else { nil }
  }

  /// The elements of a list; none of anything else.
  var elements: [any DataNode] {
    if case .list(let count) = form { (0..<count).map(element(at:)) } else { [] }
  }

  /// The members of a map; none of anything else.
  var members: [(name: String, value: any DataNode)] {
    if case .map(let count) = form { (0..<count).map(member(at:)) } else { [] }
  }

  /// A member of a map; nil if there is none, or if this is no map.
  subscript(name: String) -> (any DataNode)? {
    if case .map = form { member(named: name) } else { nil }
  }
}

extension ExpressionValue {
  /// A node as expressions see it. Its type decides what a text is: with `timestamp`, a moment.
  public init(_ node: any DataNode, as type: ExpressionType = .dyn) throws(EvaluationError) {
    switch node.form {
    case .null: self = .null
    case .bool(let boolValue): self = .bool(boolValue)
    case .integer(let number): self = type == .double ? .double(Double(number)) : .int(number)
    case .number(let number): self = .double(number)
    case .string(let text): self = try Self.value(of: text, as: type)
    case .list(let count): self = .list(ListValue(node, count: count, as: type))
    case .map(let count): self = .map(MapValue(node, count: count, as: type))
    }
  }

  private static func value(
    of text: String, as type: ExpressionType
  ) throws(EvaluationError) -> ExpressionValue {
    switch type {
    case .timestamp:
      guard let timestamp = Timestamp(dateTime: text) ?? Timestamp(date: text) else {
        throw EvaluationError("\(quoted(text)) is no date")
      }
      return .timestamp(timestamp)
    case .duration:
      guard let nanoseconds = DurationText.nanoseconds(text) else {
        throw EvaluationError("\(quoted(text)) is no duration")
      }
      return .duration(nanoseconds)
    case .bytes:
      guard let bytes = Base64.decodedWithOptionalPadding(text) else {
        throw EvaluationError("\(quoted(text)) is no base64")
      }
      return .bytes(bytes)
    default: return .string(text)
    }
  }
}
