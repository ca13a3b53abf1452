internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Copies the zone and the region of a node to the Pods that are created on it or bound to it.
struct PodTopologyLabelsPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .podTopologyLabels }
  var resources: [ResourceType]? { [.pods] }
  var creates: [ByteString] { ["", "binding"] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    let node = Self.node(of: object)
    // A key that ends with a slash would be read as a prefix.
    return node.isEmpty || node.utf8.last == UInt8(ascii: "/")
      ? [] : [ResourceType.nodes.key(namespace: nil, name: node)]
  }

  /// Returns the node that a Pod or a Binding names, or an empty string.
  private static func node(of object: Value) -> ByteString {
    let binding = Binding(object)
    if binding[\.target] == nil { return Pod(object).spec.text(\.nodeName) }
    return binding.target.kind == "Node" ? binding.target.text(\.name) : ""
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    let node = Self.node(of: object)
    guard !node.isEmpty, let labels = chain.object(.nodes, node)?.metadata[\.labels] else {
      return
    }
    for label in ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"] {
      if let value = labels[label] {
        object.metadata.labels.object[label] = value
      }
    }
  }
}
