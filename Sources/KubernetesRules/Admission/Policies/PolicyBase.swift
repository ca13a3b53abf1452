internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct PolicyBase: Sendable {
  let name: ByteString
  let matcher: RequestMatcher
  let ignoresFailures: Bool
  let parameterKind: GroupVersionKind?
  let conditions: MatchConditions
  let variables: [ByteString: AdmissionExpression]
  /// The declarations available to the policy's other expressions.
  let names: AdmissionExpression.Names
  /// The validation errors in variables and match conditions.
  let errors: [FieldError]

  /// The maximum number of variables in a policy. Excess variables are not compiled, and the policy is rejected.
  private static let variablesMax = 1_000

  init(_ policy: Value) {
    typealias Policy = ValidatingAdmissionPolicy
    let spec = Policy(policy).spec
    name = policy.metadata.text(\.name)
    matcher = RequestMatcher(spec.matchConstraints)
    ignoresFailures = spec.failurePolicy == .ignore
    parameterKind = spec[\.paramKind].map(ParamKind.init(raw:)).map {
      GroupVersionKind(apiVersion: $0.text(\.apiVersion), kind: $0.text(\.kind))
    }
    var names = AdmissionExpression.Names()
    names.hasParameters = parameterKind != nil
    conditions = MatchConditions(spec.matchConditions, names)
    var errors = conditions.errors(at: "\(\Policy.spec.matchConditions)")
    var variables: [ByteString: AdmissionExpression] = [:]
    let written = spec.variables
    if written.count > Self.variablesMax {
      errors.append(
        FieldError(
          .tooMany, "\(\Policy.spec.variables)",
          "Too many: \(written.count): must have at most \(Self.variablesMax) items"))
    }
    for (index, variable) in written.prefix(Self.variablesMax).enumerated() {
      let name = variable.text(\.name)
      let field = "\(\Policy.spec.variables)[\(index)]"
      let expression = AdmissionExpression(variable.text(\.expression), names, results: [])
      errors += expression.errors(at: "\(field).\(\Variable.expression)")
      // The kind's own rules report a missing name or expression.
      if name.allSatisfy(\.isWhitespace) { continue }
      if !Self.isName(name) {
        errors.append(
          .invalid(
            "\(field).\(\Variable.name)", .string(name), "name is not a valid CEL identifier"))
      }
      if expression.source.allSatisfy(\.isWhitespace) { continue }
      variables[name] = expression
      names.variables.append(
        ObjectType.Field(name: name, type: expression.code?.type ?? .dyn))
    }
    self.variables = variables
    self.names = names
    self.errors = errors
  }

  /// Whether a name is a valid CEL identifier.
  private static func isName(_ name: ByteString) -> Bool {
    let expression = try? Expression(name, variables: [ExpressionVariable(name)])
    return expression?.uses(name) == true && !name.utf8.contains(UInt8(ascii: "."))
  }
}
