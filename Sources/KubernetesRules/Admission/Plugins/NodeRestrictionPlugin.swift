internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Applies `NodeRestriction` to the requests of kubelets.
struct NodeRestrictionPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .nodeRestriction }
  var resources: [ResourceType]? { nil }
  var creates: [ByteString] { ["*"] }
  var updates: [ByteString] { ["*"] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    let isRequest = target.type.isA(.podCertificateRequests)
    guard isRequest || target.type.isA(.pods), let node = target.options.requester.node else {
      return []
    }
    return [ResourceType.nodes.key(namespace: nil, name: node)]
      + (isRequest ? NodeRestriction.keys(namedBy: object, in: target.namespace) : [])
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    try NodeRestriction(chain)?.checkCreation(object, chain)
  }

  func checkUpdate(_ sent: Value, replacing old: Value, _ chain: AdmissionChain) throws(APIError) {
    try NodeRestriction(chain)?.checkUpdate(sent, replacing: old)
  }

  func checkDeletion(_ chain: AdmissionChain) throws(APIError) {
    guard let restriction = NodeRestriction(chain), let old = try chain.currentObject() else {
      return
    }
    try restriction.checkDeletion(of: old)
  }
}
