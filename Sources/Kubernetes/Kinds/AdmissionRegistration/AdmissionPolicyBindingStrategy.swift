internal import APIMachinery
internal import Documents
internal import Primitives

struct AdmissionPolicyBindingStrategy: UntypedStrategy {
  var kinds: [ByteString] {
    [
      "admissionregistration.k8s.io/MutatingAdmissionPolicyBinding",
      "admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding",
    ]
  }
  var allowsUnconditionalUpdate: Bool { false }
  var finalizerDomains: FinalizerDomains { .optional }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.admissionPolicyBindingCells }

  var fieldRules: FieldRules {
    [
      """
      admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec \
      admissionregistration.v1.MutatingAdmissionPolicyBindingSpec admissionregistration.v1.ParamRef
      """: ["*": .custom]
    ]
  }

  var typeChecks: TypeChecks {
    [
      "admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec": { checker, spec in
        checker.requireName("policyName", of: spec, .subdomain)
        checker.checkValidationActions(spec)
      },
      "admissionregistration.v1.MutatingAdmissionPolicyBindingSpec": { checker, spec in
        checker.requireName("policyName", of: spec, .subdomain)
        checker.ifSet("matchResources", of: spec) { $0.checkMutatedOperations($1) }
      },
      "admissionregistration.v1.ParamRef": { $0.checkParameterReference($1) },
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkParameterReference(_ reference: Value) {
    if reference["name"] != nil { requireName("name", of: reference, .pathSegment) }
    let present = ["name", "selector"].filter { reference[$0] != nil }
    if present.isEmpty { required("", "one of name or selector must be specified") }
    for field in present where present.count > 1 {
      forbidden(field, "name and selector are mutually exclusive")
    }
    requireChoice("parameterNotFoundAction", of: reference, ["Deny", "Allow"])
  }

  fileprivate mutating func checkValidationActions(_ spec: Value) {
    let actions = spec["validationActions"]?.elements ?? []
    if actions.isEmpty {
      required("validationActions", "at least one validation action is required")
    }
    check(spec["validationActions"], .eachOf(["Audit", "Deny", "Warn"]), at: "validationActions")
    rejectRepeats(actions, in: "validationActions")
    if actions.contains("Deny"), actions.contains("Warn") {
      invalid(
        "validationActions", .array(actions),
        "must not contain both Deny and Warn (repeating the same validation failure information in the "
          + "API response and headers serves no purpose)")
    }
  }
}

extension Cells {
  fileprivate static let admissionPolicyBindingCells: [ByteString: Cell] = [
    "PolicyName": { object, _ in object.string("spec", "policyName") },
    "ParamRef": { object, _ in
      guard let reference = object[path: "spec", "paramRef"] else { return unset }
      let namespace = reference.string("namespace")
      return (namespace.isEmpty ? "" : "\(namespace)/") + reference.string("name", or: "*")
    },
  ]
}
