internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension WriteTarget {
  /// Like `read`, for the record that a write replaces.
  ///
  /// The driver cannot complete a record that is JSON, in an old version or with an unknown field,
  /// because the write must notice that form. Admission and validation still need its `ReadDefaults`.
  func read(
    replaced record: StoredRecord, with defaults: ReadDefaults, readAs decoded: StoredValue? = nil
  ) throws(APIError) -> Value {
    guard type.isStoredAsProtobuf else { return try read(record, readAs: decoded) }

    let stored = decoded ?? StoredValue(record.value)
    if case .protobuf = stored, stored.issues.isEmpty,
      stored.object?["apiVersion"]?.string == type.storageVersion
    {
      return try read(record, readAs: stored)
    }
    return try read(defaults.completed(record))
  }
}
