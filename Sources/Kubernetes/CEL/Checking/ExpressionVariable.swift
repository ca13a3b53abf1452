/// A variable that an expression may name.
public struct ExpressionVariable: Hashable, Sendable {
  /// Its name, such as `self`.
  public var name: String
  /// What is known of its value.
  public var type: ExpressionType

  /// Describes a variable.
  public init(_ name: String, _ type: ExpressionType = .dyn) {
    self.name = name
    self.type = type
  }
}
