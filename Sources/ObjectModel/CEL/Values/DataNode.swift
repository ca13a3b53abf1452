internal import KeelsonDocuments
public import KeelsonPrimitives

/// A node of the caller's data tree, which expressions read in place without copying.
public protocol DataNode: Sendable {
  /// The node's type, with its scalar value or its size. Cost: O(1).
  var form: DataForm { get }
  /// Returns an element of a list. The index is less than the count in `form`.
  func element(at index: Int) -> any DataNode
  /// Returns a member of a map. The index is less than the count in `form`.
  func member(at index: Int) -> (name: ByteString, value: any DataNode)
  func member(named name: ByteString) -> (any DataNode)?
}

/// A shallow view of a `DataNode`.
public enum DataForm: Sendable {
  case null
  case bool(Bool)
  case integer(Int64)
  case number(Double)
  case string(ByteString)
  case list(count: Int)
  case map(count: Int)
}

extension DataNode {
  var string: ByteString? {
    if case .string(let text) = form { text } else { nil }
  }

  var boolValue: Bool? {
    if case .bool(let boolValue) = form { boolValue } else { nil }
  }

  /// The elements of a list; empty for any other node.
  var elements: [any DataNode] {
    if case .list(let count) = form { (0..<count).map(element(at:)) } else { [] }
  }

  /// The members of a map; empty for any other node.
  var members: [(name: ByteString, value: any DataNode)] {
    if case .map(let count) = form { (0..<count).map(member(at:)) } else { [] }
  }

  /// The member with this name; nil if it is absent or the node is not a map.
  subscript(name: ByteString) -> (any DataNode)? {
    if case .map = form { member(named: name) } else { nil }
  }
}

extension ExpressionValue {
  /// Converts a node to a CEL value. A string is parsed if `type` is `timestamp`, `duration` or `bytes`.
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
    of text: ByteString, as type: ExpressionType
  ) throws(EvaluationError) -> ExpressionValue {
    // These types are parsed again at each access.
    if text.utf8.count > 64, [.timestamp, .duration, .bytes].contains(type),
      !WorkBudget.spend(steps: text.utf8.count / 2)
    {
      throw .overBudget
    }
    switch type {
    case .timestamp:
      if let date = Timestamp(date: text) { return .timestamp(date) }
      guard let time = ExpressionValue(dateTime: text) else {
        throw EvaluationError("\(quoted(text)) is no date")
      }
      return time
    case .duration:
      guard let nanoseconds = GoDuration.nanoseconds(text) else {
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
