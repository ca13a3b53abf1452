internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The variables and the shared cost budget of one policy evaluation. It is used by one thread, for one request.
final class AdmissionScope: @unchecked Sendable {
  private let variables: [ByteString: AdmissionExpression]
  private var values: [ByteString: Result<ExpressionValue, EvaluationError>] = [:]
  private var inputs: [ExpressionValue?] = []
  private var budget = CostBudget()

  init(
    _ request: AdmissionAttributes, as matched: MatchedResource, in namespace: Value?,
    parameters: Value? = nil, variables: [ByteString: AdmissionExpression] = [:]
  ) {
    self.variables = variables
    WorkBudget.charge(steps: 1_000 + 50 * variables.count)
    func value(_ value: Value?) -> ExpressionValue {
      // Only strings can fail to convert, and these values are not strings.
      value.flatMap { try? ExpressionValue(ExpressionNode($0)) } ?? .null
    }
    inputs =
      [
        value(request.object.map { request.converted($0, to: matched) }),
        value(request.old.map { request.converted($0, to: matched) }),
        value(request.request(as: matched)),
        value(request.isNamespace ? nil : namespace),
        .map(MapValue(ScopeVariables(self), names: variables.keys.sorted())), value(parameters),
      ] + request.accessChecks.map { .extended(.access($0)) }
  }

  /// Runs `body` with a separate cost budget.
  func withBudget<Output>(_ units: Int, _ body: () -> Output) -> Output {
    let former = budget
    budget = CostBudget(units: units)
    defer { budget = former }
    return body()
  }

  var isSpent: Bool { budget.units == 0 }

  static let overBudget =
    "validation failed due to running out of cost budget, no further validation rules will be run"

  /// Evaluates an expression. An evaluation error quotes the expression's source.
  func result(of expression: AdmissionExpression) -> Result<ExpressionValue, EvaluationError> {
    guard let code = expression.code else {
      return .failure(EvaluationError("compilation error: \(expression.problem ?? "")"))
    }
    do throws(EvaluationError) { return .success(try evaluate(code)) } catch {
      if !WorkBudget.spend(steps: expression.source.utf8.count + error.message.utf8.count) {
        return .failure(error)
      }
      return .failure(
        EvaluationError("expression '\(expression.source)' resulted in error: \(error.message)"))
    }
  }

  private func evaluate(_ code: Expression) throws(EvaluationError) -> ExpressionValue {
    // Variables that the expression evaluates charge `budget` themselves, so deduct only the expression's own cost.
    let before = budget.units
    var own = budget
    defer { budget.spend(before - own.units) }
    return try code.evaluate(inputs, budget: &own, timeZones: ZoneFiles.file)
  }

  /// Evaluates a variable on first use, and caches the result.
  fileprivate func variable(_ name: ByteString) throws(EvaluationError) -> ExpressionValue? {
    guard let variable = variables[name] else { return nil }
    if let known = values[name] { return try known.get() }
    let result: Result<ExpressionValue, EvaluationError>
    if let code = variable.code {
      do throws(EvaluationError) { result = .success(try evaluate(code)) } catch {
        // A fatal error ends only the variable's own evaluation.
        result = .failure(error.isOverBudget ? error : EvaluationError(error.message))
      }
    } else {
      result = .failure(EvaluationError("composited variable \(name) fails to compile"))
    }
    values[name] = result
    return try result.get()
  }
}

/// The lazy `variables` map. It does not retain the scope, because the scope retains the map.
private final class ScopeVariables: DeferredMembers {
  private unowned let scope: AdmissionScope

  init(_ scope: AdmissionScope) { self.scope = scope }

  func value(named name: ByteString) throws(EvaluationError) -> ExpressionValue? {
    try scope.variable(name)
  }
}
