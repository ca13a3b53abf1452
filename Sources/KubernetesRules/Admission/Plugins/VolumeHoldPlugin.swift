internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Keeps a volume from becoming Released, and so from being erased, during its grace period.
///
/// `VolumeHoldPolicy` is the same rule for a kube-apiserver.
struct VolumeHoldPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { nil }
  var resources: [ResourceType]? { [.builtIn("persistentvolumes")] }
  var creates: [ByteString] { [] }
  var updates: [ByteString] { ["status"] }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    guard chain.settings.volumeGraceSeconds > 0, PersistentVolume(object).status.phase == .released,
      let volume = ErasableVolume(old), !volume.mayBeReleased
    else { return [] }
    throw chain.forbidden(
      "Keelson holds the volume for --volume-grace-period, so that its claim can be brought back."
        + " To erase it now, run: kubectl keelson release-volume \(volume.name)")
  }
}
