internal import APIMachinery
internal import Documents
internal import FieldManager
internal import Primitives
internal import Requests

extension WriteTarget {
  /// Books who set which fields, which has to happen before the server adds what belongs to nobody.
  /// - Parameter proposed: what the request wants: it may say itself who owns what.
  /// - Parameter old: the object that it replaces; nil if it is new.
  func owned(
    _ object: Value, _ proposed: ProposedObject, replacing old: Value?, _ subresource: String? = nil
  ) throws(APIError) -> Value {
    // Defaults leave empty lists out, and an empty list ends the bookkeeping.
    let managedFields = (proposed.applied ?? proposed.object)[path: "metadata", "managedFields"]
    let isKept = Value.areIdentical(managedFields, object[path: "metadata", "managedFields"])
    let object = isKept ? object : object.withMetadata { $0["managedFields"] = managedFields }
    if proposed.applied != nil { return object }
    var elsewhere: [String: FieldComparison] = [:]
    // Metadata has the same fields in all versions. And nobody is refused a change because the object can no longer be shown
    // in the version that somebody else has used.
    if let old, !keepsVersion, let versions = FieldVersions(self, subresource, isNeeded: false) {
      let managers = [object, old].flatMap { $0.list("metadata", "managedFields") }
      elsewhere = try versions.changes(
        from: old, to: object, for: managers.map { $0.text("apiVersion") })
    }
    return FieldOwnership.recorded(
      object, replacing: old, manager: options.manager, subresource: subresource ?? "",
      apiVersion: apiVersion, time: Timestamp.text(stamp.seconds), schema: schema,
      areDefaulted: true, otherVersions: elsewhere)
  }

  /// Books who sets the fields of a new object, if that can be told without comparing anything, and nobody looks at the
  /// fields before the object is stored.
  /// - Returns: the object with an entry that names no fields, and these in JSON; nil: `owned` is needed.
  func created(_ object: Value, _ proposed: ProposedObject) -> (object: Value, fields: Bytes)? {
    guard proposed.applied == nil, proposed.object["metadata"]?["managedFields"] == nil,
      // Else it turns out only when the object is written in which form that is.
      type.isStoredAsProtobuf, apiVersion == type.storageVersion,
      object["apiVersion"]?.text == apiVersion, let schema, schema.kind?.apiVersion == apiVersion,
      schema.hasMessage, let index = schema.builtInIndex, ResetFields.areUsual(schema),
      let fields = CreatorFields.text(
        of: object, index, besides: FieldOwnership.emptyObject(schema))
    else { return nil }
    let entry = ManagedFields.Entry(
      manager: .init(options.manager, applies: false, apiVersion: apiVersion, subresource: ""),
      apiVersion: apiVersion, time: Timestamp.text(stamp.seconds), fields: FieldSet())
    return (object.withMetadata { $0["managedFields"] = .array([entry.value]) }, fields)
  }
}
