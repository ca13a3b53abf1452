internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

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

  func errors(at list: ByteString) -> [FieldError] {
    expressions.enumerated().flatMap {
      $1.errors(at: "\(list)[\($0)].\(\MatchCondition.expression)")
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
      return failures.isEmpty ? .met : .failed(failures.aggregated)
    }
  }
}
