internal import APIMachinery
internal import Documents
internal import Primitives

/// Adds the `not-ready` taint to a new Node, so that no pod is scheduled there before its conditions are known.
struct TaintNodesByConditionPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .taintNodesByCondition }
  var resources: [ResourceType]? { [.nodes] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) {
    let taint = Value.object(["key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"])
    let taints = object.list("spec", "taints")
    if taints.contains(where: { $0["key"] == taint["key"] && $0["effect"] == taint["effect"] }) {
      return
    }
    object = object.with(
      "spec", (object["spec"] ?? .emptyObject).with("taints", .array(taints + [taint])))
  }
}
