/// The remaining runtime cost budget for evaluating expressions.
///
/// Costs follow Kubernetes (https://kubernetes.io/docs/reference/using-api/cel, "Resource constraints"): 1 for a
/// variable, a field or a call, and 0.1 for each character traversed. In addition, each list element that is copied or
/// compared costs 0.1, and a regular expression is charged for its actual steps, so the budget also bounds CPU time.
public struct CostBudget: Hashable, Sendable {
  public private(set) var units: Int

  /// Creates a budget, by default the limit for all validation rules of one object.
  public init(units: Int = ExpressionLimits.objectCost) { self.units = units }

  /// Deducts a cost. The budget never drops below zero.
  public mutating func spend(_ cost: Int) { units = max(0, units - cost) }
}
