internal import APIMachinery
internal import Authorization
internal import Documents
internal import Primitives
internal import Requests
internal import Serialization

/// One request on its way through the policies.
struct PolicyEvaluation {
  let request: AdmissionAttributes
  /// The object's namespace; nil if it has none.
  let namespace: Value?
  let others: [Bytes: StoredRecord]
  /// Hear what is to be noted; nil: nobody does.
  let annotations: AuditAnnotations?
  /// What is let pass with a warning.
  private(set) var warnings: [String] = []
  /// The answer to the first denial.
  private(set) var refusal: APIError?

  init(
    request: AdmissionAttributes, namespace: Value?, others: [Bytes: StoredRecord],
    annotations: AuditAnnotations?
  ) {
    self.request = request
    self.namespace = namespace
    self.others = others
    self.annotations = annotations
  }

  private static let codes = [
    "Unauthorized": 401, "Forbidden": 403, "RequestEntityTooLarge": 413,
  ]

  /// Evaluates a policy for each binding that is about the request, and for each of its parameters.
  mutating func run(_ policy: ValidatingPolicy, _ bindings: [PolicyBinding]) {
    guard let place = policy.frame.matcher.match(request, in: namespace) else { return }
    for binding in bindings where binding.matcher.match(request, in: namespace) != nil {
      do throws(PolicyProblem) {
        let parameters = try binding.parameters(
          policy.frame.parameterKind, request.target, others)
        for object in parameters {
          let scope = AdmissionScope(
            request, as: place, in: namespace, parameters: object,
            variables: policy.frame.variables)
          for denial in policy.denials(scope, noting: annotations) {
            note(denial, policy, binding)
          }
        }
      } catch {
        for denial in policy.failure("failed to configure binding: \(error.message)") {
          deny(denial, policy, binding)
        }
      }
    }
  }

  /// Does what the binding wants done with a denial.
  private mutating func note(
    _ denial: ValidatingPolicy.Denial, _ policy: ValidatingPolicy, _ binding: PolicyBinding
  ) {
    if binding.actions.contains("Deny") { deny(denial, policy, binding) }
    if binding.actions.contains("Audit") {
      annotations?.add(
        failure: .object([
          "message": .string(denial.message), "policy": .string(policy.frame.name),
          "binding": .string(binding.name), "expressionIndex": .integer(Int64(denial.place)),
          "validationActions": .array(binding.actions.sorted().map(Value.string)),
        ]))
    }
    if binding.actions.contains("Warn") {
      warnings.append(
        "Validation failed for ValidatingAdmissionPolicy '\(policy.frame.name)' with binding "
          + "'\(binding.name)': \(denial.message)")
    }
  }

  private mutating func deny(
    _ denial: ValidatingPolicy.Denial, _ policy: ValidatingPolicy, _ binding: PolicyBinding
  ) {
    // The first one is answered.
    if refusal != nil { return }
    let message =
      "ValidatingAdmissionPolicy '\(policy.frame.name)' with binding '\(binding.name)' denied "
      + "request: \(denial.message)"
    let target = request.target
    var error = APIError.forbidden(target.type, target.name, message)
    error.reason = denial.reason
    error.code = Self.codes[denial.reason] ?? 422
    error.details?.causes = [FieldError(.unexpected, "", message)]
    refusal = error
  }
}
