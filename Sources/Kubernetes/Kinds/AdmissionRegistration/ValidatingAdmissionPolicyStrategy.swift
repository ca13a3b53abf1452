internal import Documents

struct ValidatingAdmissionPolicyStrategy: ResourceStrategy {
  var kinds: [String] { ["admissionregistration.k8s.io/ValidatingAdmissionPolicy"] }
  var statusWritesMetadata: Bool { false }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.validatingAdmissionPolicyCells }

  var defaults: DefaultValues {
    [
      "admissionregistration.v1.ValidatingAdmissionPolicySpec admissionregistration.v1.MutatingAdmissionPolicySpec":
        ["failurePolicy": "Fail"]
    ]
  }

  var typeRules: TypeChecks {
    ["admissionregistration.v1.ValidatingAdmissionPolicySpec": { $0.checkValidatingPolicy($1) }]
  }
}

extension RuleChecker {
  mutating func checkValidatingPolicy(_ spec: Value) {
    checkConstraints(spec)
    if spec["validations"] == nil, spec["auditAnnotations"] == nil {
      for field in ["validations", "auditAnnotations"] {
        required(field, "validations or auditAnnotations must contain at least one item")
      }
    }
  }
}

extension Cells {
  fileprivate static let validatingAdmissionPolicyCells: [String: Cell] = [
    "Validations": { object, _ in String(object.list("spec", "validations").count) },
    "ParamKind": { object, _ in parameterKind(object) },
  ]

  static func parameterKind(_ object: Value) -> String {
    guard let kind = object[path: "spec", "paramKind"] else { return unset }
    return kind.string("apiVersion") + "/" + kind.string("kind")
  }
}
