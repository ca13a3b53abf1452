internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Adds the `not-ready` taint to a new Node, so that no pod is scheduled there before its conditions are known.
struct TaintNodesByConditionPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .taintNodesByCondition }
  var resources: [ResourceType]? { [.nodes] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) {
    let taint = Taint { ($0.key, $0.effect) = ("node.kubernetes.io/not-ready", .noSchedule) }
    let taints = Node(object).spec.taints
    if taints.contains(where: { $0.key == taint.key && $0.effect == taint.effect }) { return }
    object = Node(object).changed { $0.spec.taints.append(taint) }.raw
  }
}
