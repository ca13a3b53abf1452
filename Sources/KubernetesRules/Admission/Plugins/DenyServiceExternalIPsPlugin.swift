internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Rejects new `externalIPs`, with which a Service can intercept traffic to any address. Existing ones may stay.
struct DenyServiceExternalIPsPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .denyServiceExternalIPs }
  var resources: [ResourceType]? { [.builtIn("services")] }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    try validate(object, replacing: .emptyObject, "", chain)
  }

  var updates: [ByteString] { [""] }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    let existing = Set(Service(old).spec.externalIPs)
    guard existing.isSuperset(of: Service(object).spec.externalIPs) else {
      throw chain.forbidden("Use of external IPs is denied by admission control")
    }
    return []
  }
}
