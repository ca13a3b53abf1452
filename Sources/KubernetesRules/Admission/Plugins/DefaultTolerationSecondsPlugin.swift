internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Adds five-minute tolerations for the `not-ready` and `unreachable` taints to a Pod that lacks them.
struct DefaultTolerationSecondsPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .defaultTolerationSeconds }
  var resources: [ResourceType]? { [.pods] }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    try object.withSpec { (spec) throws(APIError) in
      var tolerations = spec.tolerations
      for (key, toleration) in Self.defaultTolerations {
        let isTolerated = tolerations.contains {
          ["", key].contains($0.text(\.key)) && ["", "NoExecute"].contains($0.text(\.effect))
        }
        if !isTolerated { tolerations.append(toleration) }
      }
      spec.tolerations = tolerations
    }
  }

  private static let defaultTolerations = InjectedValue.tolerations.map { part in
    (key: Toleration(part.value).key, toleration: Toleration(part.value))
  }
}
