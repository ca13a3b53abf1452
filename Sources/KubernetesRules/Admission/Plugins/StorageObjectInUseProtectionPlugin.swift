internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Adds the finalizer that delays the deletion of a PVC, a PV or a VolumeAttributesClass while it is in use.
struct StorageObjectInUseProtectionPlugin: AdmissionPlugin {
  private static let finalizers: [(type: ResourceType, name: ByteString)] = [
    (.persistentVolumeClaims, "kubernetes.io/pvc-protection"),
    (.builtIn("persistentvolumes"), "kubernetes.io/pv-protection"),
    (.builtIn("volumeattributesclasses"), "kubernetes.io/vac-protection"),
  ]

  var name: AdmissionPluginName? { .storageObjectInUseProtection }
  var resources: [ResourceType]? { Self.finalizers.map(\.type) }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) {
    let present = object.metadata.finalizers
    for (type, name) in Self.finalizers where chain.target.type.isA(type) && !present.contains(name)
    {
      object.metadata.finalizers = present + [name]
    }
  }
}
