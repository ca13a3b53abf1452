public struct ExpressionVariable: Hashable, Sendable {
  public var name: String
  public var type: ExpressionType

  public init(_ name: String, _ type: ExpressionType = .dyn) {
    self.name = name
    self.type = type
  }
}
