/// An expression of the Common Expression Language, compiled once to be evaluated many times.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, with the functions of Kubernetes 1.36
/// (https://kubernetes.io/docs/reference/using-api/cel).
public struct Expression: Sendable {
  /// How strictly an expression is checked before it runs.
  public enum Checking: Sendable {
    /// Types must fit, and lists and maps must hold values of one type, as Kubernetes wants it.
    case kubernetes
    /// Types must fit.
    case language
    /// What does not fit is an error when the expression comes there.
    case none
  }

  /// The text.
  public let source: String
  /// What is known of the result.
  public let type: ExpressionType
  /// How many parts of it lie inside one another: its value takes as much stack.
  public let height: Int
  private let code: Code
  private let locals: Int
  private let names: [String]

  /// Compiles an expression; throws all that is wrong with it. Cost: O(length).
  /// - Parameter allowsPatchTypes: whether it may make changes of objects: `Object{spec: Object.spec{replicas: 3}}`, and
  ///   `JSONPatch{op: "remove", path: "/spec/replicas"}`.
  public init(
    _ source: String, variables: [ExpressionVariable] = [], checking: Checking = .kubernetes,
    allowsPatchTypes: Bool = false
  ) throws(ExpressionIssues) {
    self.source = source
    let syntax: Syntax
    do throws(SyntaxError) {
      syntax = try Parser.parse(source)
    } catch {
      throw ExpressionIssues([error], in: source)
    }
    var compiler = Compiler(
      variables: variables, requiresHomogeneousLiterals: checking == .kubernetes,
      allowsPatchTypes: allowsPatchTypes)
    let part = compiler.part(syntax)
    if checking != .none, !compiler.issues.isEmpty {
      throw ExpressionIssues(compiler.issues, in: source)
    }
    code = part.code
    height = syntax.height
    type = compiler.solver.resolved(part.type, isFinal: true)
    locals = compiler.slots
    names = compiler.used.sorted().map { variables[$0].name }
  }

  /// Whether the expression names a variable.
  public func uses(_ variable: String) -> Bool { names.contains(variable) }

  /// Computes the value. `inputs` are those of the variables, in the order in which they were described; nil for one
  /// that is not there. Takes the cost from the budget.
  public func evaluate(
    _ inputs: [ExpressionValue?] = [], budget: inout CostBudget, timeZones: TimeZoneSource? = nil
  ) throws(EvaluationError) -> ExpressionValue {
    var frame = Frame(
      locals: locals, inputs: inputs, zones: timeZones,
      allowance: min(budget.units, ExpressionLimits.callCost))
    defer { budget.spend(frame.cost) }
    do {
      let value = try code(&frame)
      // A function that answers a question about a text may have swallowed that the budget ended there.
      try frame.charge(0)
      return value
    } catch let error as EvaluationError {
      throw error
    } catch {
      throw EvaluationError("\(error)")
    }
  }
}
