internal import APIMachinery
internal import Documents
internal import Primitives

struct ReplicaSetStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apps/ReplicaSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: ByteString? { "Pod names and hostnames" }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var cells: [ByteString: Cell] { Cells.replicaSetCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec.selector")] }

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

  var typeChecks: TypeChecks { ["apps.v1.ReplicaSetSpec": { $0.checkReplicaSet($1) }] }
}

extension Cells {
  fileprivate static let replicaSetCells: [ByteString: Cell] = joined(replicas, template)
}
