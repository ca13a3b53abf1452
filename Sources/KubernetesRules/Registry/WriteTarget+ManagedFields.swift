internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension WriteTarget {
  /// Updates `managedFields`. This must run before the server adds fields that no manager owns. `old` is nil on create.
  func owned(
    _ object: Value, _ proposed: ProposedObject, replacing old: Value?,
    _ subresource: ByteString? = nil
  ) throws(APIError) -> Value {
    if dropsManagedFields { return object.withMetadata { $0["managedFields"] = nil } }
    // Use the request's own value: defaulting drops empty lists, but an empty list turns field tracking off.
    let managedFields = (proposed.applied ?? proposed.object)[path: "metadata", "managedFields"]
    let isKept = managedFields == object[path: "metadata", "managedFields"]
    let object = isKept ? object : object.withMetadata { $0["managedFields"] = managedFields }
    if proposed.applied != nil { return object }
    var elsewhere: [ByteString: FieldComparison] = [:]
    // Compare the objects in the other managers' versions too, unless only metadata changes, which is the same in all
    // versions. A version that is no longer available must not fail the write.
    if let old, !keepsVersion, let versions = FieldVersions(self, subresource, isNeeded: false) {
      let managers = [object, old].flatMap { $0.list("metadata", "managedFields") }
      elsewhere = try versions.changes(
        from: old, to: object, for: managers.map { $0.string("apiVersion") })
    }
    let shown = schema.flatMap { ResponseForm.withEmptyLists(object, of: proposed.object, $0) }
    let owned = FieldOwnership.recorded(
      shown ?? object, replacing: old, manager: options.manager, subresource: subresource ?? "",
      apiVersion: apiVersion, time: Timestamp.text(stamp.seconds), schema: schema,
      areDefaulted: true, otherVersions: elsewhere)
    return shown == nil ? owned : object.with("metadata", owned["metadata"])
  }

  /// Returns the fields whose owner `owned` would change, for a built-in kind.
  func changes(
    from old: Value, to new: Value, _ proposed: ProposedObject, _ subresource: ByteString?
  ) -> FieldComparison {
    let shown = schema.flatMap { ResponseForm.withEmptyLists(new, of: proposed.object, $0) }
    return FieldOwnership.changes(
      from: old, to: shown ?? new, subresource ?? "", schema, areDefaulted: true)
  }

  /// The fast path for computing the `managedFields` of a new object.
  /// - Parameter showsFields: whether the entry gets its fields. If nothing reads them, their JSON is enough to store it.
  /// - Returns: the object with its entry, and the entry's fields as JSON; nil if `owned` must be used.
  func created(
    _ object: Value, _ proposed: ProposedObject, showsFields: Bool
  ) -> (object: Value, fields: Bytes)? {
    guard !dropsManagedFields, proposed.applied == nil,
      proposed.object["metadata"]?["managedFields"] == nil,
      // Require protobuf in the storage version, because other stored forms are not known before encoding.
      type.isStoredAsProtobuf, apiVersion == type.storageVersion,
      object["apiVersion"]?.string == apiVersion, let schema, schema.kind?.apiVersion == apiVersion,
      schema.hasMessage, let index = schema.builtInIndex, ResetFields.areUsual(schema),
      ResponseForm.withEmptyLists(object, of: proposed.object, schema) == nil,
      let fields = CreatorFields.text(
        of: object, index, besides: FieldOwnership.emptyObject(schema))
    else { return nil }

    var entry = ManagedFields.Entry(
      manager: .init(options.manager, applies: false, apiVersion: apiVersion, subresource: ""),
      apiVersion: apiVersion, time: Timestamp.text(stamp.seconds), fields: FieldSet()
    ).value
    if showsFields {
      guard let parsed = Value(plainJSON: fields) else { return nil }
      entry = entry.with("fieldsV1", parsed)
    }
    return (object.withMetadata { $0["managedFields"] = .array([entry]) }, fields)
  }
}
