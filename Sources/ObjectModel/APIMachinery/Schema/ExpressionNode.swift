public import KeelsonCEL
public import KeelsonDocuments
public import KeelsonPrimitives

/// Exposes a `Value` to CEL expressions without copying it.
public struct ExpressionNode: DataNode {
  public let value: Value

  public init(_ value: Value) { self.value = value }

  public var form: DataForm {
    switch value {
    case .null: .null
    case .bool(let boolValue): .bool(boolValue)
    case .integer(let number): .integer(number)
    case .number(let number): .number(number)
    case .string(let text): .string(text)
    case .array(let elements): .list(count: elements.count)
    case .object(let object): .map(count: object.count)
    }
  }

  public func element(at index: Int) -> any DataNode {
    ExpressionNode(value.elements?[index] ?? .null)
  }

  public func member(at index: Int) -> (name: ByteString, value: any DataNode) {
    guard let member = value.object?.members[index] else { return ("", ExpressionNode(.null)) }
    return (member.name, ExpressionNode(member.value))
  }

  public func member(named name: ByteString) -> (any DataNode)? {
    value[name].map(ExpressionNode.init)
  }
}
