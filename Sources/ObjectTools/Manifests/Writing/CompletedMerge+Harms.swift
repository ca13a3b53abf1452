internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The harms of updating or replacing one object.
extension CompletedMerge {
  /// - Parameter unrecorded: the entries that the stored `managedFields` lack.
  func harms(of manifest: Manifest, unrecorded: [Value]) -> [FoundHarm] {
    guard let before else { return [] }
    let texts: [(Harm, ByteString?)] = [
      (.changedSecret, manifest.changedSecretValues(from: before, to: object)),
      (.resetField, resetFields(of: manifest, unrecorded)),
      (.erasedVolume, lostClaims(of: manifest, before)),
      (.erasedVolume, reclaimedData(of: manifest, before)),
    ]
    return texts.compactMap { harm, text in text.map { FoundHarm(harm, of: manifest, $0) } }
  }

  private func resetFields(of manifest: Manifest, _ unrecorded: [Value]) -> ByteString? {
    guard ControllerFields.areRespected(in: manifest.type) else { return nil }
    // A replacement is meant to start anew, apart from the size of a workload.
    var reset = overwritten(unrecorded: unrecorded) {
      $0.isController && (way != .replacement || $0.subresource == "scale")
    }
    if reset.isEmpty { return nil }

    // An element that leaves the manifest takes its values along, as a webhook its injected CA.
    let removed = overwritten { !$0.isController }.filter { $0.isRemoved && $0.field.name == nil }
    reset.removeAll { value in removed.contains { value.field.title.hasPrefix($0.field.title) } }
    if reset.isEmpty { return nil }

    let parts = OtherWriters.byWriter(reset.map(\.field)).map { "\($1), which \($0.title) set" }
    return "the manifest overwrites " + parts.joined(separator: ", and ")
  }

  private func lostClaims(of manifest: Manifest, _ before: Value) -> ByteString? {
    guard manifest.type.scalesClaimsAway(from: before, to: object) else { return nil }
    return "Kubernetes deletes the claims of the replicas that it loses, with their data"
  }

  /// Only its reclaim policy protects a volume whose claim is deleted. That deletion may be under way
  /// or about to follow, so a volume that is still bound counts too.
  private func reclaimedData(of manifest: Manifest, _ before: Value) -> ByteString? {
    func policy(of volume: Value) -> ByteString {
      volume.string("spec", "persistentVolumeReclaimPolicy", or: "Retain")
    }
    guard manifest.type.isVolume, !before.string("spec", "claimRef", "uid").isEmpty,
      policy(of: before) == "Retain", policy(of: object) != "Retain"
    else { return nil }
    return "it changes the reclaim policy from Retain to \(policy(of: object)), which erases the "
      + "volume's data once its claim is gone"
  }
}

extension Manifest {
  /// A chart that cannot look up its Secret generates a new password each time that it is rendered.
  func changedSecretValues(from before: Value, to object: Value) -> ByteString? {
    guard type.isA(.secrets), isFromChart else { return nil }
    let after = object["data"]
    let changed = (before["data"]?.object?.members ?? []).filter { stored in
      stored.value != "" && after?[stored.name].map { $0 != stored.value } == true
    }
    if changed.isEmpty { return nil }

    let names = TerminalText.printable(changed.map(\.name).abridged)
    return "the chart's output changes the stored value of \(names); if the chart generates it, "
      + "render the chart with helm template --dry-run=server --take-ownership"
  }

  private var isFromChart: Bool {
    let labels = object[path: "metadata", "labels"] ?? .emptyObject
    return isHelmOutput || labels["helm.sh/chart"] != nil
      || labels["app.kubernetes.io/managed-by"] == "Helm" || labels["heritage"] == "Helm"
  }
}

extension [ByteString] {
  private static let namedMax = 5

  /// The first elements, and the number of the others.
  var abridged: ByteString {
    let named = prefix(Self.namedMax).joined(separator: ", ")
    return count > Self.namedMax ? "\(named) and \(count - Self.namedMax) more" : named
  }
}
