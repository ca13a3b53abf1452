internal import APIMachinery
internal import Documents
internal import Kinds

/// Lets a Pod stay for five minutes on a node that is not ready or unreachable, unless it tolerates that itself.
struct DefaultTolerationSecondsPlugin: AdmissionPlugin {
  var resources: [ResourceType]? { [.pods] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    try object.withSpec { (spec) throws(APIError) in
      var tolerations = spec["tolerations"]?.elements ?? []
      for (key, toleration) in Self.defaultTolerations {
        let isTolerated = tolerations.contains {
          ["", key].contains($0.text("key")) && ["", "NoExecute"].contains($0.text("effect"))
        }
        if !isTolerated { tolerations.append(toleration) }
      }
      spec["tolerations"] = .array(tolerations)
    }
  }

  private static let defaultTolerations = InjectedValue.tolerations.map { part in
    (key: part.value.text("key"), toleration: part.value)
  }
}
