internal import Authorization
internal import APITypes
internal import CEL
internal import Documents
internal import Primitives

/// The `matchConditions` of a policy or webhook, which must all be true for it to run.
struct MatchConditions: Sendable {
  enum Outcome {
    case met
    case unmet
    /// No condition is false, but at least one failed to evaluate.
    case failed(ByteString)
  }

  let expressions: [AdmissionExpression]

  /// The cost budget shared by all conditions.
  private static let cost = ExpressionLimits.objectCost / 4

  init(_ conditions: ListView<MatchCondition>, _ names: AdmissionExpression.Names) {
    expressions = conditions.map {
      AdmissionExpression($0.text(\.expression), names, results: [.bool])
    }
  }

  func outcome(_ scope: AdmissionScope) -> Outcome {
    if expressions.isEmpty { return .met }
    return scope.withBudget(Self.cost) {
      var failures: [ByteString] = []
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
