internal import APIMachinery
internal import Documents
internal import Primitives
internal import Requests

/// Restricts what a kubelet may create. `WriteRequest` applies `NodeRestriction` to its updates and deletions.
struct NodeRestrictionPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .nodeRestriction }
  var resources: [ResourceType]? { nil }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    guard target.type.isA(.pods), let node = target.options.requester.node else { return [] }
    return [ResourceType.nodes.key(namespace: nil, name: node)]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    guard let restriction = NodeRestriction(chain.target) else { return }
    try restriction.checkCreation(object, owner: chain.object(.nodes, restriction.node))
  }
}
