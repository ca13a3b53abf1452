internal import APIMachinery
internal import CEL
internal import Documents

/// What the expressions of one policy see of one request, with a bound on what they cost together.
///
/// Used by one thread, for one request.
final class AdmissionScope: @unchecked Sendable {
  /// The expressions of `variables`, by their names.
  private let variables: [String: AdmissionExpression]
  private var values: [String: Result<ExpressionValue, EvaluationError>] = [:]
  private var inputs: [ExpressionValue?] = []
  private var budget = CostBudget()
  /// Parts of expressions that wait for one another: variables may need variables.
  private var height = 0

  /// What `height` may become. Beyond: the expression has no value.
  private static let heightMax = 4 * ExpressionLimits.height
  /// What it takes to begin with another expression, as parts of one.
  private static let startHeight = 10

  /// - Parameter matched: the resource and version under which a rule took the request.
  /// - Parameter namespace: the object's namespace; nil if it has none.
  /// - Parameter parameters: the object that the binding names; nil if there is none.
  init(
    _ request: AdmissionAttributes, as matched: MatchedResource, in namespace: Value?,
    parameters: Value? = nil, variables: [String: AdmissionExpression] = [:]
  ) {
    self.variables = variables
    func value(_ value: Value?, _ type: ExpressionType = .dyn) -> ExpressionValue {
      // Only a text can fail to fit a type, and these are none.
      value.flatMap { try? ExpressionValue(ExpressionNode($0), as: type) } ?? .null
    }
    inputs = [
      value(request.object.map { request.converted($0, to: matched) }),
      value(request.old.map { request.converted($0, to: matched) }),
      value(request.request(as: matched), .object(AdmissionExpression.request)),
      value(request.isNamespace ? nil : namespace, .object(AdmissionExpression.namespace)),
      .map(MapValue(ScopeVariables(self), names: variables.keys.sorted())), value(parameters),
    ]
  }

  /// Computes expressions that have a budget of their own.
  func withBudget<Output>(_ units: Int, _ body: () -> Output) -> Output {
    let former = budget
    budget = CostBudget(units: units)
    defer { budget = former }
    return body()
  }

  /// Whether nothing more can be computed.
  var isSpent: Bool { budget.units == 0 }

  /// What is said when nothing more can be computed.
  static let overBudget =
    "validation failed due to running out of cost budget, no further validation rules will be run"

  /// Computes an expression, and says of a failure which one it was.
  func result(of expression: AdmissionExpression) -> Result<ExpressionValue, EvaluationError> {
    guard let code = expression.code else {
      return .failure(EvaluationError("compilation error: \(expression.problem ?? "")"))
    }
    do throws(EvaluationError) { return .success(try evaluate(code)) } catch {
      return .failure(
        EvaluationError("expression '\(expression.source)' resulted in error: \(error.message)"))
    }
  }

  /// Computes an expression.
  private func evaluate(_ code: Expression) throws(EvaluationError) -> ExpressionValue {
    height += code.height + Self.startHeight
    defer { height -= code.height + Self.startHeight }
    if height > Self.heightMax { throw EvaluationError("too many variables need one another") }
    // Variables that the expression comes to are paid from the same budget meanwhile.
    let before = budget.units
    var own = budget
    defer { budget.spend(before - own.units) }
    return try code.evaluate(inputs, budget: &own, timeZones: ZoneFiles.file)
  }

  /// Computes a variable, once.
  fileprivate func variable(_ name: String) throws(EvaluationError) -> ExpressionValue? {
    guard let variable = variables[name] else { return nil }
    if let known = values[name] { return try known.get() }
    let result: Result<ExpressionValue, EvaluationError>
    if let code = variable.code {
      do throws(EvaluationError) { result = .success(try evaluate(code)) } catch {
        result = .failure(error)
      }
    } else {
      result = .failure(EvaluationError("composited variable \(name) fails to compile"))
    }
    values[name] = result
    return try result.get()
  }
}

/// The member `variables` of a scope. It does not keep the scope, which may keep what a variable gave.
private final class ScopeVariables: DeferredMembers {
  private unowned let scope: AdmissionScope

  init(_ scope: AdmissionScope) { self.scope = scope }

  func value(named name: String) throws(EvaluationError) -> ExpressionValue? {
    try scope.variable(name)
  }
}
