internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Assigns the newest default StorageClass to a PersistentVolumeClaim that has no class.
struct DefaultStorageClassPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .defaultStorageClass }
  var resources: [ResourceType]? { [.persistentVolumeClaims] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    [ResourceType.storageClasses.prefix()]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    var claim = PersistentVolumeClaim(object)
    guard claim.spec.isPresent, claim.spec[\.storageClassName] == nil,
      let name = chain.defaults(.storageClasses, "storageclass.kubernetes.io/is-default-class")
        .first
    else { return }
    claim.spec[\.storageClassName] = .string(name)
    object = claim.raw
  }
}
