internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Lets a PersistentVolumeClaim grow only if its StorageClass allows that.
struct PersistentVolumeClaimResizePlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .persistentVolumeClaimResize }
  var resources: [ResourceType]? { [.persistentVolumeClaims] }
  var creates: [ByteString] { [] }
  var updates: [ByteString] { [""] }

  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] {
    [ResourceType.storageClasses.prefix()]
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    func size(_ claim: Value) -> Int128 {
      Quantity(PersistentVolumeClaim(claim).spec.resources.requests.raw.string("storage"))?
        .billionths ?? 0
    }
    func storageClass(_ claim: Value) -> ByteString {
      claim.metadata[\.annotations]?["volume.beta.kubernetes.io/storage-class"]?.string
        ?? PersistentVolumeClaim(claim).spec.text(\.storageClassName)
    }
    if size(object) <= size(old) { return [] }
    let name = storageClass(old)
    if name == storageClass(object),
      StorageClass(chain.object(.storageClasses, name) ?? .null).allowVolumeExpansion == true
    {
      return []
    }
    throw chain.forbidden(
      "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize"
    )
  }
}
