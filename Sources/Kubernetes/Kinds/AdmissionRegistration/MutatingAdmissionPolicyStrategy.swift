internal import APIMachinery
internal import Documents
internal import Primitives

struct MutatingAdmissionPolicyStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["admissionregistration.k8s.io/MutatingAdmissionPolicy"] }
  var allowsUnconditionalUpdate: Bool { false }
  var finalizerDomains: FinalizerDomains { .optional }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.mutatingAdmissionPolicyCells }

  var defaults: DefaultValues {
    [
      "admissionregistration.v1.MatchResources": [
        "matchPolicy": "Equivalent", "namespaceSelector": .emptyObject,
        "objectSelector": .emptyObject,
      ]
    ]
  }

  var fieldRules: FieldRules {
    [
      "admissionregistration.v1.Mutation admissionregistration.v1.ApplyConfiguration admissionregistration.v1.JSONPatch":
        ["*": .custom]
    ]
  }

  var typeChecks: TypeChecks {
    ["admissionregistration.v1.MutatingAdmissionPolicySpec": { $0.checkMutatingPolicy($1) }]
  }
}

extension RuleChecker {
  fileprivate mutating func checkMutatingPolicy(_ spec: Value) {
    checkAdmissionPolicy(spec)
    ifSet("matchConstraints", of: spec) { $0.checkMutatedOperations($1) }
    if spec["mutations"] == nil {
      required("mutations", "mutations must contain at least one item")
    }
    each("mutations", of: spec) { $0.checkMutation($2) }
    requireChoice("reinvocationPolicy", of: spec, ["IfNeeded", "Never"])
  }

  /// Rejects rules for operations that have no object to mutate. Errors name no index.
  mutating func checkMutatedOperations(_ match: Value) {
    for rule in match.list("resourceRules") {
      check(
        rule["operations"], .listOf(["*", "CONNECT", "CREATE", "UPDATE"]),
        at: "resourceRules.operations")
    }
  }

  private mutating func checkMutation(_ mutation: Value) {
    let fields = ["ApplyConfiguration": "applyConfiguration", "JSONPatch": "jsonPatch"]
    let type = mutation.string("patchType")
    requireChoice("patchType", of: mutation, fields.keys.sorted())
    guard let own = fields[type] else { return }
    if mutation[own] == nil { required(own, "must be specified when patchType is \(type)") }
    ifSet(own, of: mutation) { $0.requireText("expression", of: $1) }
    for other in fields.values where other != own && mutation[other] != nil {
      invalid(other, "{\(other)}", ["must not be specified when patchType is \(type)"])
    }
  }
}

extension Cells {
  fileprivate static let mutatingAdmissionPolicyCells: [ByteString: Cell] = [
    "Mutations": { object, _ in ByteString(object.list("spec", "mutations").count) },
    "ParamKind": { object, _ in parameterKind(object) },
  ]
}
