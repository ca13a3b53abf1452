internal import APIMachinery
public import Documents
public import Primitives
internal import Requests

/// Copies the zone and the region of a node to the Pods that are created on it or bound to it.
struct PodTopologyLabelsPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .podTopologyLabels }
  var resources: [ResourceType]? { [.pods] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    AdmissionChain.keys(ofNode: object.string("spec", "nodeName"))
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    chain.addTopologyLabels(to: &object, ofNode: object.string("spec", "nodeName"))
  }
}

extension AdmissionChain {
  /// Returns the key of a node, or no key for an empty name.
  public static func keys(ofNode name: String) -> [Bytes] {
    name.isEmpty || name.utf8.last == UInt8(ascii: "/")
      ? [] : [ResourceType.nodes.key(namespace: nil, name: name)]
  }

  /// Adds a node's topology labels to a Pod or a Binding.
  public func addTopologyLabels(to object: inout Value, ofNode name: String) {
    guard !name.isEmpty, let labels = self.object(.nodes, name)?[path: "metadata", "labels"] else {
      return
    }
    for label in ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"] {
      if let value = labels[label] {
        object = object.with(path: ["metadata", "labels", label], value)
      }
    }
  }
}
