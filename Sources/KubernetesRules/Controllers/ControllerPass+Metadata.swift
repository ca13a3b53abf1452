internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension ControllerPass {
  /// Removes a finalizer from a terminating object, if present.
  mutating func release(_ record: StoredRecord, _ type: ResourceType, from finalizer: ByteString) {
    guard let metadata = ObjectMetadata(record.value), metadata.isDeleted,
      metadata.finalizers.contains(finalizer)
    else { return }
    let others = metadata.finalizers.filter { $0 != finalizer }
    set(\.finalizers, to: others.map(Value.string), of: record, type)
  }

  /// Replaces a list in an object's metadata if the record is unchanged. The rest stays as it is stored.
  mutating func set(
    _ field: ObjectMeta.Field, to list: [Value], of record: StoredRecord, _ type: ResourceType,
    needsSpace: Bool = false
  ) {
    let change = Value.emptyObject.changingMetadata {
      $0[field] = list.isEmpty ? .null : .array(list)
    }
    patch(record, type, change, isMetadataOnly: true, needsSpace: needsSpace)
  }
}
