internal import Documents

struct AdmissionPolicyBindingStrategy: ResourceStrategy {
  var kinds: [String] {
    [
      "admissionregistration.k8s.io/MutatingAdmissionPolicyBinding",
      "admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding",
    ]
  }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.admissionPolicyBindingCells }

  var typeRules: TypeChecks {
    [
      "admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec": {
        $0.checkPolicyBinding($1)
      }
    ]
  }
}

extension RuleChecker {
  mutating func checkPolicyBinding(_ spec: Value) {
    let actions = spec["validationActions"]?.elements ?? []
    if actions.isEmpty {
      required("validationActions", "at least one validation action is required")
    }
    check(spec["validationActions"], .eachOf(["Audit", "Deny", "Warn"]), at: "validationActions")
    if actions.contains("Deny"), actions.contains("Warn") {
      invalid(
        "validationActions", .array(actions),
        "must not contain both Deny and Warn (repeating the same validation failure information in the "
          + "API response and headers serves no purpose)")
    }
  }
}

extension Cells {
  fileprivate static let admissionPolicyBindingCells: [String: Cell] = [
    "PolicyName": { object, _ in object.string("spec", "policyName") },
    "ParamRef": { object, _ in
      guard let reference = object[path: "spec", "paramRef"] else { return unset }
      let namespace = reference.string("namespace")
      return (namespace.isEmpty ? "" : "\(namespace)/") + reference.string("name", or: "*")
    },
  ]
}
