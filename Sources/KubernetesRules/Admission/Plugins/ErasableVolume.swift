internal import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

/// A PersistentVolume whose data Kubernetes erases as soon as it reaches the phase Released.
///
/// That step is denied until the volume's annotation has the UID of its claim (ADR 53).
package struct ErasableVolume: Hashable, Sendable {
  package struct Claim: Hashable, Sendable {
    package let namespace: ByteString
    package let name: ByteString
    package let uid: ByteString
  }

  package static let annotation: ByteString = "keelson.dev/released-claim"

  package let name: ByteString
  package let uid: ByteString
  package let claim: Claim
  /// Whether the annotation allows the step to Released.
  package let mayBeReleased: Bool

  /// Returns nil for a volume that is retained, has no claim, or is past that step.
  package init?(_ object: Value) {
    let volume = PersistentVolume(object)
    let policy = volume.spec.persistentVolumeReclaimPolicy
    let phase = volume.status.phase
    claim = Claim(
      namespace: volume.spec.text(\.claimRef?.namespace), name: volume.spec.text(\.claimRef?.name),
      uid: volume.spec.text(\.claimRef?.uid))
    guard policy == .delete || policy == .recycle, !claim.uid.isEmpty, phase != .released,
      phase != .failed
    else { return nil }

    name = object.metadata.text(\.name)
    uid = object.metadata.text(\.uid)
    mayBeReleased = object.metadata[\.annotations]?[Self.annotation]?.string == claim.uid
  }
}
