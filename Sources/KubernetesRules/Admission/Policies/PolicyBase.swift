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
  /// The variables as they are written, with those that lack a name or an expression.
  private let declarations: [(name: ByteString, expression: AdmissionExpression)]
  private let declaredCount: Int

  /// The maximum number of variables in a policy. Excess variables are not compiled, and the policy is rejected.
  private static let variablesMax = 1_000

  private typealias Policy = ValidatingAdmissionPolicy

  init(_ policy: Value) {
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

    var variables: [ByteString: AdmissionExpression] = [:]
    var declarations: [(name: ByteString, expression: AdmissionExpression)] = []
    for variable in spec.variables.prefix(Self.variablesMax) {
      let name = variable.text(\.name)
      let expression = AdmissionExpression(variable.text(\.expression), names, results: [])
      declarations.append((name, expression))
      if name.allSatisfy(\.isWhitespace) || expression.source.allSatisfy(\.isWhitespace) {
        continue
      }

      variables[name] = expression
      names.variables.append(
        ObjectType.Field(name: name, type: expression.code?.type.asVariable ?? .dyn))
    }

    self.variables = variables
    self.declarations = declarations
    self.names = names
    declaredCount = spec.variables.count
  }

  /// The validation errors in variables and match conditions.
  var errors: [FieldError] {
    var errors = conditions.errors(at: "\(\Policy.spec.matchConditions)")
    if declaredCount > Self.variablesMax {
      errors.append(
        FieldError(
          .tooMany, "\(\Policy.spec.variables)",
          "Too many: \(declaredCount): must have at most \(Self.variablesMax) items"))
    }

    for (index, (name, expression)) in declarations.enumerated() {
      let field = "\(\Policy.spec.variables)[\(index)]"
      errors += expression.errors(at: "\(field).\(\Variable.expression)")
      // The kind's own rules report a missing name.
      if !name.allSatisfy(\.isWhitespace), !Self.isName(name) {
        errors.append(
          .invalid(
            "\(field).\(\Variable.name)", .string(name), "name is not a valid CEL identifier"))
      }
    }
    return errors
  }

  /// Whether a name is a valid CEL identifier.
  private static func isName(_ name: ByteString) -> Bool {
    let expression = try? Expression(name, variables: [ExpressionVariable(name)])
    return expression?.uses(name) == true && !name.utf8.contains(UInt8(ascii: "."))
  }
}
