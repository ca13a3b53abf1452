internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension ObjectUpdate {
  /// Plans a controller's change of metadata fields. A null in `change` removes the field.
  ///
  /// The object is not converted, pruned, defaulted or validated, so the write works for any stored version and cannot
  /// lose data. Admission can reject the write, but its mutations are ignored.
  func plan(
    metadata change: Value, _ current: StoredRecord, with defaults: ReadDefaults
  ) throws(APIError) -> WritePlan {
    try checkVersion(change, current)
    let stored = StoredValue(current.value)
    let old = try target.storedObject(stored)
    var new = old.withMetadata { metadata in
      for field in change["metadata"]?.object?.members ?? [] where field.name != "resourceVersion" {
        metadata[field.name] = field.value.isNull ? nil : field.value
      }
    }
    new = try withManagedFields(new, replacing: old)
    let bytes = try target.encoded(new, replacing: stored)
    var warnings: [ByteString] = []
    if admission.needsSlowAdmission(.update) {
      let record = StoredRecord(key: current.key, value: bytes, modRevision: current.modRevision)
      let before = part(of: try target.read(replaced: current, with: defaults, readAs: stored))
      let after = part(of: try target.read(replaced: record, with: defaults))
      _ = try admission.mutateDynamically(after, by: .update, replacing: before)
      warnings = try admission.validateDynamically(.update, after, replacing: before)
    }
    guard isFinished(new, old) else {
      return WritePlan(new == old ? .none : .write(bytes), response: new, warnings: warnings)
    }
    var plan = WritePlan(.delete, response: new, warnings: warnings)
    plan.related = releases(old)
    return plan
  }

  /// Updates the ownership of the changed metadata. A kind that is not served has no schema to do that with.
  private func withManagedFields(_ new: Value, replacing old: Value) throws(APIError) -> Value {
    if target.schema == nil || old.list("metadata", "managedFields").isEmpty { return new }
    func bare(_ object: Value) -> Value {
      .object([
        "apiVersion": .string(target.apiVersion), "kind": .string(target.type.kind),
        "metadata": object["metadata"] ?? .emptyObject,
      ])
    }
    let owned = try target.owned(bare(new), ProposedObject(bare(new)), replacing: bare(old))
    return new.withMetadata { $0["managedFields"] = owned[path: "metadata", "managedFields"] }
  }
}

extension WriteTarget {
  /// Returns a record's value with the metadata that a deletion sets, taken from `terminating`.
  func marked(_ record: StoredRecord, as terminating: Value) throws(APIError) -> Bytes {
    let stored = StoredValue(record.value)
    let marked = try storedObject(stored).withMetadata { metadata in
      for field in ["deletionGracePeriodSeconds", "deletionTimestamp", "finalizers", "generation"] {
        metadata[field] = terminating[path: "metadata", field]
      }
    }
    return try encoded(marked, replacing: stored)
  }

  /// Returns the object exactly as it is stored.
  fileprivate func storedObject(_ stored: StoredValue) throws(APIError) -> Value {
    guard let object = stored.object else {
      throw .undecodable(type, key: key, format: stored.problem)
    }
    return object
  }

  /// Encodes an object in its own version, and in the format of `stored` if that can represent it.
  fileprivate func encoded(_ object: Value, replacing stored: StoredValue) throws(APIError) -> Bytes
  {
    try checkLoss(of: stored.issues, in: object)
    guard case .protobuf = stored,
      let encoded = try? ObjectCodec.encode(object, as: .protobuf, rawExtensions: rawExtensions),
      encoded.issues.isEmpty
    else { return object.json }
    return encoded.bytes
  }
}
