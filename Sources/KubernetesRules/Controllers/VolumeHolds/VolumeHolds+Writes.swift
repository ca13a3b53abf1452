package import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAdmission
package import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
package import KeelsonRegistry
internal import KeelsonRequests
package import KeelsonSerialization

extension VolumeHolds.Change {
  /// The change as a JSON merge patch. It depends only on the volume's revision.
  package var patch: Value {
    Value.emptyObject.changingMetadata {
      $0.resourceVersion = "\(revision)"
      $0[\.annotations] = .object([ErasableVolume.annotation: annotation.map(Value.string) ?? .null]
      )
    }
  }

  /// Plans the change, which leaves the rest of the volume as a kube-apiserver has stored it.
  /// - Returns: nil if `record` is another version of the volume.
  package func transaction(replacing record: StoredRecord, at stamp: RequestStamp)
    throws(APIError) -> RecordTransaction?
  {
    guard record.modRevision == revision, let volume = StoredValue(record.value).object else {
      return nil
    }
    // A write of only the metadata replaces each of its fields as a whole.
    let annotations = (volume.metadata[\.annotations] ?? .emptyObject)
      .with(ErasableVolume.annotation, annotation.map(Value.string))
    let body = patch.changingMetadata {
      $0[\.annotations] = annotations == .emptyObject ? .null : annotations
    }

    var request = try WriteRequest(
      .patch, type: VolumeHolds.volumeType, version: "v1", namespace: nil,
      name: volume.metadata.text(\.name), patch: ObjectPatch(.merge, body), options: .volumeHold,
      kinds: .kubernetes, at: stamp)
    request.isMetadataOnly = true
    guard case .write(let bytes) = try request.plan(record).change else { return nil }

    var transaction = RecordTransaction(key, changedAt: revision, value: bytes)
    transaction.conditions.append((claimKey, .changed(at: claimRevision)))
    // Releasing volumes must not depend on the space in the store.
    transaction.isEssential = true
    return transaction
  }
}

extension WriteOptions {
  static var volumeHold: WriteOptions {
    var options = WriteOptions()
    options.userAgent = "keelson"
    options.requester = .administrator("system:apiserver")
    return options
  }
}
