public import KeelsonPrimitives

/// Checks the expressions in one schema's `x-kubernetes-validations` as kube-apiserver does when a CRD is written.
public struct RuleAnalyzer {
  /// The properties of a valid expression.
  public struct Analysis: Sendable {
    /// The estimated worst-case cost of one evaluation.
    public let cost: Estimate
    public let usesOldSelf: Bool
  }

  public enum Failure: Error {
    case compilation(ExpressionIssues)
    case resultType
    /// The expression compiles, but a constant in it cannot be evaluated.
    case instantiation(ByteString, usesOldSelf: Bool)
  }

  private let type: ExpressionType
  private let size: SchemaSize

  /// Returns nil if the schema has no CEL type. Cost: O(size of the schema).
  /// - Parameter isRoot: whether the schema is that of the whole custom resource.
  public init?(schema: any DataNode, isRoot: Bool) {
    guard let type = ExpressionType(schema: schema, isResource: isRoot),
      let size = SchemaSize.of(schema, isResource: isRoot)
    else { return nil }
    self.type = type
    self.size = size
  }

  /// How many values of the schema fit into one request.
  public var occurrencesMax: Estimate { size.occurrencesMax }

  public func analyze(
    _ source: ByteString, as result: ExpressionType, hasOptionalOldSelf: Bool
  ) -> Result<Analysis, Failure> {
    let tree: TypedSyntax
    do throws(ExpressionIssues) {
      tree = try TypedSyntax(
        source, variables: ValidationRule.variables(type, hasOptionalOldSelf: hasOptionalOldSelf))
    } catch {
      return .failure(.compilation(error))
    }
    let errors = tree.restrictionErrors
    guard errors.isEmpty else { return .failure(.compilation(.init(errors, in: source))) }
    guard tree.type(of: tree.root) == result else { return .failure(.resultType) }

    let usesOldSelf = tree.uses("oldSelf")
    if let error = tree.instantiationError {
      return .failure(.instantiation(error, usesOldSelf: usesOldSelf))
    }
    return .success(Analysis(cost: CostEstimator.cost(of: tree, size), usesOldSelf: usesOldSelf))
  }
}
