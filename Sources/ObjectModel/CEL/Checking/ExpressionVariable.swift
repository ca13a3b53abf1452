public import KeelsonPrimitives

public struct ExpressionVariable: Hashable, Sendable {
  public var name: ByteString
  public var type: ExpressionType

  public init(_ name: ByteString, _ type: ExpressionType = .dyn) {
    self.name = name
    self.type = type
  }
}
