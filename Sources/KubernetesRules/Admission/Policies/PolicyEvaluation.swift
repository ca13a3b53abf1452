internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Evaluates validating policies for one request, and collects the results.
struct PolicyEvaluation {
  let request: AdmissionAttributes
  let namespace: Value?
  let records: [Bytes: StoredRecord]
  let parameterReader: ParameterReader?
  let annotations: AuditAnnotations?
  private(set) var warnings: [ByteString] = []
  private(set) var rejection: APIError?

  private static let codes = [
    "Unauthorized": 401, "Forbidden": 403, "RequestEntityTooLarge": 413,
  ]

  /// Evaluates a policy once for each matching binding and each of its parameter objects.
  mutating func run(_ policy: ValidatingPolicy, _ bindings: BindingIndex) {
    guard let matched = policy.base.matcher.match(request, in: namespace) else { return }
    for binding in bindings.matching(request, in: namespace) {
      do throws(PolicyError) {
        let parameters = try binding.parameters(
          policy.base.parameterKind, request.target, records, parameterReader)
        for object in parameters where !WorkBudget.isExceeded {
          let scope = AdmissionScope(
            request, as: matched, in: namespace, parameters: object,
            variables: policy.base.variables)
          for denial in policy.denials(scope, auditingTo: annotations) {
            applyActions(denial, policy, binding)
          }
        }
      } catch {
        if policy.base.ignoresFailures, error.canBeIgnored { continue }
        deny(.init(message: "failed to configure binding: \(error.message)"), policy, binding)
      }
    }
  }

  /// Applies the binding's `validationActions` to a failed validation.
  private mutating func applyActions(
    _ denial: ValidatingPolicy.Denial, _ policy: ValidatingPolicy, _ binding: PolicyBinding
  ) {
    guard WorkBudget.spend(bytes: 200 + denial.message.utf8.count) else { return }
    if binding.actions.contains("Deny") { deny(denial, policy, binding) }
    if binding.actions.contains("Audit") {
      annotations?.add(
        failure: .object([
          "message": .string(denial.message), "policy": .string(policy.base.name),
          "binding": .string(binding.name), "expressionIndex": .integer(Int64(denial.index)),
          "validationActions": .array(binding.actions.sorted().map(Value.string)),
        ]))
    }
    if binding.actions.contains("Warn") {
      warnings.append(
        "Validation failed for ValidatingAdmissionPolicy '\(policy.base.name)' with binding "
          + "'\(binding.name)': \(denial.message)")
    }
  }

  private mutating func deny(
    _ denial: ValidatingPolicy.Denial, _ policy: ValidatingPolicy, _ binding: PolicyBinding
  ) {
    // Only the first denial is returned to the client.
    if rejection != nil { return }
    let message =
      "ValidatingAdmissionPolicy '\(policy.base.name)' with binding '\(binding.name)' denied "
      + "request: \(denial.message)"
    var error = request.target.denial(message)
    error.reason = denial.reason
    error.code = Self.codes[denial.reason] ?? 422
    error.details?.causes = [FieldError(.unexpected, "", message)]
    rejection = error
  }
}
