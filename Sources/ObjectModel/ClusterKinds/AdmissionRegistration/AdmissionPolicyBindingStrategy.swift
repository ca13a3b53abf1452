internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct AdmissionPolicyBindingStrategy: ResourceStrategy {
  typealias Object = ValidatingAdmissionPolicyBinding

  static let kinds = [
    "admissionregistration.k8s.io/MutatingAdmissionPolicyBinding",
    "admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding",
  ]
  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
    $0.generation = .countsChanges
  }

  static let typeRules: [TypeRule] = [
    .fields(
      ValidatingAdmissionPolicyBindingSpec.self, also: MutatingAdmissionPolicyBindingSpec.self,
      ParamRef.self, replacesSchema: true),
    .check(ValidatingAdmissionPolicyBindingSpec.self) { checker, spec in
      checker.requireName(\.policyName, of: spec, .subdomain)
      checker.checkValidationActions(spec.validationActions)
    },
    .check(MutatingAdmissionPolicyBindingSpec.self) { checker, spec in
      checker.requireName(\.policyName, of: spec, .subdomain)
      checker.ifSet(\.matchResources, of: spec) { $0.checkMutatedOperations($1) }
    },
    .check(ParamRef.self) { $0.checkParameterReference($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkParameterReference(_ reference: ParamRef) {
    if !reference.name.isEmpty { requireName(\.name, of: reference, .pathSegment) }
    let present = [\ParamRef.name, \ParamRef.selector].filter { reference[$0] != nil }
    if present.isEmpty { required("", "one of name or selector must be specified") }
    if present.count > 1 {
      forbid(\.name, \.selector, of: reference, "name and selector are mutually exclusive")
    }
    requireChoice(\.parameterNotFoundAction, of: reference, ["Deny", "Allow"])
  }

  fileprivate mutating func checkValidationActions(_ actions: ListView<ByteString>) {
    let field = \ValidatingAdmissionPolicyBindingSpec.validationActions
    if actions.isEmpty { required(field, "at least one validation action is required") }
    check(actions.raw, .eachOf(["Audit", "Deny", "Warn"]), at: field)
    rejectRepeats(actions.values, in: field)
    if actions.contains("Deny"), actions.contains("Warn") {
      invalid(
        field, actions.raw,
        "must not contain both Deny and Warn (repeating the same validation failure information in the "
          + "API response and headers serves no purpose)")
    }
  }
}

extension AdmissionPolicyBindingStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ValidatingAdmissionPolicyBinding>] = [
    "PolicyName": { binding, _ in binding.spec.policyName },
    "ParamRef": { binding, _ in
      guard let reference = binding.spec.paramRef else { return Cells.unset }
      let name = Cells.text(reference.name, or: "*")
      return reference.namespace.isEmpty ? name : "\(reference.namespace)/\(name)"
    },
  ]
}
