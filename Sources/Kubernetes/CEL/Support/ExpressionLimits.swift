/// The bounds of expressions.
public enum ExpressionLimits {
  /// Cost of one evaluation. Beyond: it ends with an error that says so.
  public static let callCost = 1_000_000
  /// Cost of all rules of one object. Beyond: no further rule is evaluated, and the object is refused.
  public static let objectCost = 10_000_000
  /// Bytes of an expression. Beyond: it is not compiled.
  public static let sourceBytes = 100_000
  /// Brackets inside one another. Beyond: the expression is not compiled.
  public static let nesting = 100
  /// Operators that wait for one another's results. Beyond: the expression is not compiled.
  public static let height = 250
  /// Lists and maps inside one another that an expression makes. Beyond: an error.
  public static let valueDepth = 250
  /// States of a regular expression. Beyond: it is refused.
  public static let patternStates = 20_000
}
