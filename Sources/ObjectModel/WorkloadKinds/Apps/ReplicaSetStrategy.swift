internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ReplicaSetStrategy: SubresourceStrategy {
  typealias Object = ReplicaSet

  static let traits = KindTraits {
    $0.generation = .countsChanges
    $0.useOfNameInDNS = "Pod names and hostnames"
    $0.podTemplatePath = (\ReplicaSet.spec.template).fieldNames
  }

  static let immutableFields: [Object.Field] = [\.spec.selector]

  func validateStatus(of object: ReplicaSet, _ checker: inout RuleChecker) {
    checker.checkReplicaCounts(
      \.status.fullyLabeledReplicas, \.status.readyReplicas, \.status.availableReplicas, of: object)
    checker.checkCounters(\.status.terminatingReplicas, of: object)
  }

  static let typeRules: [TypeRule] = [
    .defaults(ReplicaSetSpec.self, values: [\.replicas: 1]),
    .fields(
      ReplicaSetSpec.self,
      rules: [\.replicas: .nonNegative, \.minReadySeconds: .nonNegative]),
    .check(ReplicaSetSpec.self) { $0.checkReplicaSet($1) },
  ]
}

extension ReplicaSetStrategy: TableStrategy {
  static let cells = replicaCells
}
