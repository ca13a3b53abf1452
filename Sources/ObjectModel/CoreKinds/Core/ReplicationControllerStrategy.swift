internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ReplicationControllerStrategy: SubresourceStrategy, SelectorStrategy {
  typealias Object = ReplicationController

  static let traits = KindTraits {
    $0.generation = .countsChanges
    $0.useOfNameInDNS = "Pod names and hostnames"
    $0.podTemplatePath = (\ReplicationController.spec.template).fieldNames
    $0.orphansDependentsByDefault = true
  }

  func validateStatus(of object: ReplicationController, _ checker: inout RuleChecker) {
    checker.checkReplicaCounts(
      \.status.fullyLabeledReplicas, \.status.readyReplicas, \.status.availableReplicas, of: object)
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["\(\Object.status.replicas)": SelectableField(\Object.status.replicas, missing: "0")]
  }

  static let typeRules: [TypeRule] = [
    .defaults(ReplicationControllerSpec.self, values: [\.replicas: 1]),
    .computedDefaults(ReplicationController.self, inputs: [\.spec, \.metadata.labels]) {
      controller, _ in
      guard let labels = controller[\.spec.template?.metadata.labels] else { return }
      controller.spec.setDefaults([\.selector: labels])
      if controller.metadata.isPresent { controller.metadata.setDefaults([\.labels: labels]) }
    },
    .fields(
      ReplicationControllerSpec.self,
      rules: [\.replicas: .nonNegative, \.minReadySeconds: .nonNegative]),
    .check(ReplicationControllerSpec.self) { $0.checkController($1) },
  ]
}

extension RuleChecker {
  mutating func checkController(_ spec: ReplicationControllerSpec) {
    if spec.selector.isEmpty { required(\ReplicationControllerSpec.selector) }
    guard let template = spec.template else { return required(\ReplicationControllerSpec.template) }
    if !spec.selector.allSatisfy({ template.metadata.labels[$0.key] == $0.value }) {
      invalid(\.template?.metadata.labels, of: spec, "`selector` does not match template `labels`")
    }
    checkPodsKeepRunning(spec.as(ReplicaSetSpec.self), of: "ReplicationController")
  }
}

extension ReplicationControllerStrategy: TableStrategy {
  static var cells: [ByteString: CellOf<ReplicationController>] {
    var cells = replicaCells
    cells["Selector"] = { object, _ in Cells.labels(object[\.spec.selector]) }
    return cells
  }
}
