internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Requires the permission `attest` on a signer to publish its trust anchors.
struct ClusterTrustBundleAttestPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .clusterTrustBundleAttest }
  var resources: [ResourceType]? { [.clusterTrustBundles] }
  var updates: [ByteString] { [""] }

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    let signer = ClusterTrustBundle(object).spec.signerName
    if signer.isEmpty { return [] }
    if try chain.isAuthorized(to: "attest", for: signer) { return [] }
    throw chain.forbidden("user not permitted to attest for signerName \(GoText.quoted(signer))")
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    // The garbage collector and the storage version migrator cannot attest.
    func content(_ bundle: Value) -> Value {
      bundle.changingMetadata {
        ($0.finalizers, $0.managedFields, $0.ownerReferences) = ([], [], [])
      }
    }
    return content(object) == content(old) ? [] : try validate(object, chain)
  }
}
