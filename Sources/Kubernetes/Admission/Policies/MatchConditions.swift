internal import CEL
internal import Documents

/// Expressions that all must hold for a policy or a webhook to be asked at all.
struct MatchConditions: Sendable {
  enum Outcome {
    case met
    case unmet
    /// None is false, but some have no value.
    case failed(String)
  }

  let expressions: [AdmissionExpression]

  /// What all of them together may cost.
  private static let cost = ExpressionLimits.objectCost / 4

  init(_ conditions: [Value], _ names: AdmissionExpression.Names) {
    expressions = conditions.map {
      AdmissionExpression($0.text("expression"), names, results: [.bool])
    }
  }

  func outcome(_ scope: AdmissionScope) -> Outcome {
    if expressions.isEmpty { return .met }
    return scope.withBudget(Self.cost) {
      var failures: [String] = []
      for expression in expressions {
        switch scope.result(of: expression) {
        case .success(.bool(false)): return .unmet
        case .success: break
        case .failure(let failure):
          if scope.isSpent { return .failed(AdmissionScope.overBudget) }
          failures.append(failure.message)
        }
      }
      if failures.isEmpty { return .met }
      return .failed(
        failures.count == 1 ? failures[0] : "[\(failures.joined(separator: ", "))]")
    }
  }
}
