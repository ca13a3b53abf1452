public enum ExpressionLimits {
  /// The cost limit of one evaluation. Beyond it, the evaluation fails.
  public static let callCost = 1_000_000
  /// The cost limit of all rules of one object. Exceeding it stops validation and rejects the object.
  public static let objectCost = 10_000_000
  /// The limit of a rule's estimated cost, over all the values of an object that it validates. A
  /// CRD with a costlier rule is rejected.
  public static let estimatedRuleCost = 10_000_000
  /// The limit of the estimated cost of all rules in one schema. Beyond it, the CRD is rejected.
  public static let estimatedSchemaCost = 100_000_000
  /// The maximum length of an expression. A longer one does not compile.
  public static let sourceBytes = 100_000
  /// The maximum nesting depth of brackets. A deeper expression does not compile.
  public static let nesting = 100
  /// The maximum depth of the syntax tree. A deeper expression does not compile.
  public static let height = 250
  /// The maximum nesting depth of lists and maps that an expression builds. Beyond it, the
  /// evaluation fails.
  public static let valueDepth = 250
  /// The maximum number of instructions in a compiled regular expression. A larger pattern is
  /// invalid.
  public static let patternStates = 20_000
}
