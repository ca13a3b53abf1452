internal import KeelsonDocuments
public import KeelsonPrimitives

/// A compiled expression of the Common Expression Language (CEL), which can be evaluated many times.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, with the functions of Kubernetes 1.36
/// (https://kubernetes.io/docs/reference/using-api/cel).
public struct Expression: Sendable {
  /// How strictly an expression is type-checked at compile time.
  public enum Checking: Sendable {
    /// Types must match, and list and map literals must be homogeneous, as Kubernetes requires.
    case kubernetes
    /// Types must match.
    case language
    /// Type errors are reported only at run time.
    case none
  }

  public let source: ByteString
  public let type: ExpressionType
  /// The depth of the syntax tree, which determines how much stack an evaluation needs.
  public let height: Int
  private let code: Code
  private let locals: Int
  private let names: [ByteString]

  /// Compiles an expression. Cost: O(length).
  /// - Parameter allowsPatchTypes: whether to allow the literals of mutating admission policies, such as `Object{spec:
  ///   Object.spec{replicas: 3}}` and `JSONPatch{op: "remove", path: "/spec/replicas"}`.
  public init(
    _ source: ByteString, variables: [ExpressionVariable] = [], checking: Checking = .kubernetes,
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

  public func uses(_ variable: ByteString) -> Bool { names.contains(variable) }

  /// Evaluates the expression, and deducts its cost from the budget.
  /// - Parameter inputs: the values of the variables in declaration order, with nil for an unset variable.
  public func evaluate(
    _ inputs: [ExpressionValue?] = [], budget: inout CostBudget, timeZones: TimeZoneSource? = nil
  ) throws(EvaluationError) -> ExpressionValue {
    // Evaluations nest when the variables of a policy refer to each other.
    let levels = height + 10
    guard WorkBudget.spend(steps: 30), WorkBudget.descend(levels) else { throw .overBudget }
    defer { WorkBudget.ascend(levels) }

    var frame = Frame(
      locals: locals, inputs: inputs, zones: timeZones,
      allowance: min(budget.units, ExpressionLimits.callCost))
    defer {
      budget.spend(frame.cost)
      _ = frame.settle()
    }
    do {
      let value = try code(&frame)
      // A predicate such as `isIP` may have swallowed the cost limit error, so check the budget again.
      try frame.charge(0)
      return value
    } catch let error as EvaluationError {
      throw error
    } catch {
      throw EvaluationError("\(error)")
    }
  }
}
