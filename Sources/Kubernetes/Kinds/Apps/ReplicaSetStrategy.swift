internal import APIMachinery
internal import Documents

struct ReplicaSetStrategy: ResourceStrategy {
  var kinds: [String] { ["apps/ReplicaSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: String? { "Pod names and hostnames" }
  var podTemplatePath: [String]? { ["spec", "template"] }
  var cells: [String: Cell] { Cells.replicaSetCells }
  var immutableFields: [ImmutableField] { [.init("spec.selector")] }

  func validateStatus(of object: Value) -> [FieldError] {
    validateReplicaCounts(
      of: object, ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas"])
      + validateCounters(of: object, ["terminatingReplicas"])
  }

  var defaults: DefaultValues { ["apps.v1.ReplicaSetSpec": ["replicas": 1]] }

  var fieldRules: FieldRules {
    [
      "apps.v1.ReplicaSetSpec core.v1.ReplicationControllerSpec": [
        "replicas": .nonNegative, "minReadySeconds": .nonNegative,
      ]
    ]
  }

  var typeRules: TypeChecks { ["apps.v1.ReplicaSetSpec": { $0.checkReplicaSet($1) }] }
}

extension Cells {
  fileprivate static let replicaSetCells: [String: Cell] = joined(replicas, template)
}
