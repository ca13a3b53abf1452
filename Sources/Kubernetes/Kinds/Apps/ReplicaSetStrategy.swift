internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct ReplicaSetStrategy: SubresourceStrategy {
  typealias Object = ReplicaSet

  var kinds: [ByteString] { ["apps/ReplicaSet"] }

  var traits: KindTraits {
    KindTraits {
      $0.generation = .countsChanges
      $0.useOfNameInDNS = "Pod names and hostnames"
      $0.podTemplatePath = (\ReplicaSet.spec.template).fieldNames
    }
  }

  var immutableFields: [ImmutableField<ReplicaSet>] { [.init(\.spec.selector)] }

  func validateStatus(of object: ReplicaSet) -> [FieldError] {
    validateReplicaCounts(
      of: object,
      [\.status.fullyLabeledReplicas, \.status.readyReplicas, \.status.availableReplicas])
      + validateCounters(of: object, [\.status.terminatingReplicas])
  }

  var typeRules: [TypeRule] {
    [
      .defaults(ReplicaSetSpec.self, values: [\.replicas: 1]),
      .fields(
        ReplicaSetSpec.self, also: ReplicationControllerSpec.self,
        rules: [\.replicas: .nonNegative, \.minReadySeconds: .nonNegative]),
      .check(ReplicaSetSpec.self) { $0.checkReplicaSet($1) },
    ]
  }
}

extension ReplicaSetStrategy: TableStrategy {
  var cells: [ByteString: CellOf<ReplicaSet>] { replicaCells }
}
