internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The fields of a PersistentVolume that decide what happens to its data.
struct Volume {
  static let type = ResourceType.builtIn("persistentvolumes")
  static let policyPath: [ByteString] = ["spec", "persistentVolumeReclaimPolicy"]

  let object: Value

  init?(_ record: StoredRecord?) {
    guard let object = record.flatMap({ StoredValue($0.value).object }) else { return nil }
    self.object = object
  }

  var policy: ByteString { object.value(at: Self.policyPath)?.string ?? "Retain" }
  var isRetained: Bool { policy == "Retain" }
  var phase: ByteString { object.string("status", "phase") }
  var isBound: Bool { phase == "Bound" }
  var claim: Value { object[path: "spec", "claimRef"] ?? .emptyObject }
  var claimUID: ByteString { claim.string("uid") }

  var claimKey: Bytes? {
    let name = claim.string("name")
    if name.isEmpty || name.hasSuffix("/") { return nil }
    return ResourceType.persistentVolumeClaims.key(namespace: claim.string("namespace"), name: name)
  }

  /// The status cannot tell this, because it may say `Bound` after the claim is gone.
  func hasLastingClaim(among records: [Bytes: StoredRecord], _ pending: Forecast) -> Bool {
    guard let key = claimKey, pending.deletion(of: key) == nil, let claim = records[key] else {
      return false
    }
    return ObjectMetadata(claim.value)?.uid == claimUID
  }
}
