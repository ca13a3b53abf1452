internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives

/// Adds five-minute tolerations for the `not-ready` and `unreachable` taints to a Pod that lacks them.
struct DefaultTolerationSecondsPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .defaultTolerationSeconds }
  var resources: [ResourceType]? { [.pods] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    try object.withSpec { (spec) throws(APIError) in
      var tolerations = spec["tolerations"]?.elements ?? []
      for (key, toleration) in Self.defaultTolerations {
        let isTolerated = tolerations.contains {
          ["", key].contains($0.string("key")) && ["", "NoExecute"].contains($0.string("effect"))
        }
        if !isTolerated { tolerations.append(toleration) }
      }
      spec["tolerations"] = .array(tolerations)
    }
  }

  private static let defaultTolerations = InjectedValue.tolerations.map { part in
    (key: part.value.string("key"), toleration: part.value)
  }
}
