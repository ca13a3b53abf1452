/// What the evaluation of expressions may cost.
///
/// Costs are counted as Kubernetes counts them (https://kubernetes.io/docs/reference/using-api/cel, "Resource
/// constraints"): one for a variable, a field or a call, a tenth for each character that is looked at. Beyond that,
/// elements that a list's copy or a comparison touches cost a tenth each, and a regular expression costs what it did:
/// so the time is bounded as well.
public struct CostBudget: Hashable, Sendable {
  /// What is left.
  public private(set) var units: Int

  /// A budget for all rules of one object.
  public init(units: Int = ExpressionLimits.objectCost) { self.units = units }

  /// Takes what something cost that was worked out elsewhere.
  public mutating func spend(_ cost: Int) { units = max(0, units - cost) }
}
