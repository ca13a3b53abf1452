internal import Documents

struct MutatingAdmissionPolicyStrategy: ResourceStrategy {
  var kinds: [String] { ["admissionregistration.k8s.io/MutatingAdmissionPolicy"] }
  var allowsUnconditionalUpdate: Bool { false }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.mutatingAdmissionPolicyCells }

  var defaults: DefaultValues {
    [
      "admissionregistration.v1.MatchResources": [
        "matchPolicy": "Equivalent", "namespaceSelector": .emptyObject,
        "objectSelector": .emptyObject,
      ]
    ]
  }

  var typeRules: TypeChecks {
    ["admissionregistration.v1.MutatingAdmissionPolicySpec": { $0.checkMutatingPolicy($1) }]
  }
}

extension RuleChecker {
  mutating func checkMutatingPolicy(_ spec: Value) {
    checkConstraints(spec)
    if spec["mutations"] == nil {
      required("mutations", "mutations must contain at least one item")
    }
  }
}

extension Cells {
  fileprivate static let mutatingAdmissionPolicyCells: [String: Cell] = [
    "Mutations": { object, _ in String(object.list("spec", "mutations").count) },
    "ParamKind": { object, _ in parameterKind(object) },
  ]
}
