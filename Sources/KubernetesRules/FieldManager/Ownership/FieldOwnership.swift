public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonSerialization

/// Tracks field ownership in `metadata.managedFields`, and implements server-side apply.
///
/// Source: https://kubernetes.io/docs/reference/using-api/server-side-apply.
public enum FieldOwnership {
  /// Updates `managedFields` after a create, an update, or a patch other than apply.
  ///
  /// The manager takes ownership of the added and modified fields. A client may also send `managedFields` itself. An
  /// empty list, or a list with one empty entry, stops the tracking until the next apply.
  /// - Parameter after: defaulted, but without the unowned values that the server adds, such as ClusterIPs.
  /// - Parameter before: the stored object; nil on create.
  /// - Parameter subresource: empty for the main resource.
  /// - Parameter time: the current time, as in `2006-01-02T15:04:05Z`.
  /// - Parameter areDefaulted: whether both objects already have all fields of a response, except null fields.
  /// - Parameter otherVersions: the same change in the API versions that have different fields.
  public static func recorded(
    _ after: Value, replacing before: Value?, manager: ByteString, subresource: ByteString,
    apiVersion: ByteString, time: ByteString, schema: SchemaType?, areDefaulted: Bool = false,
    otherVersions: [ByteString: FieldComparison] = [:]
  ) -> Value {
    let stored = before?["metadata"]?["managedFields"]
    // Most requests leave `managedFields` unchanged, and then it need not be removed before the comparison.
    let isUnchanged = stored == after["metadata"]?["managedFields"]
    let changes = changes(
      from: isUnchanged ? before : before?.withManagedFields(nil),
      to: isUnchanged ? after : after.withManagedFields(nil), subresource, schema,
      areDefaulted: areDefaulted)
    // As in kube-apiserver, a list element without its key ends the tracking.
    if changes.hasUnkeyedElement { return after.withManagedFields(nil) }
    let manager = ManagedFields.Manager(
      manager, applies: false, apiVersion: apiVersion, subresource: subresource)
    // kube-apiserver records writes to `scale` without a timestamp.
    let time = subresource == "scale" ? nil : time
    if isUnchanged, otherVersions.isEmpty, let time,
      let updated = StoredManagedFields(stored)?.noting(changes, by: manager, time: time)
    {
      return after.withManagedFields(updated)
    }
    guard var managed = managedFields(after, replacing: before, subresource) else {
      return after.withManagedFields(nil)
    }
    managed.record(
      changes, otherVersions: otherVersions, by: manager, apiVersion: apiVersion, time: time)
    return after.withManagedFields(managed.value)
  }

  /// Returns the fields that a write changes and can own. See `recorded` for the parameters.
  package static func changes(
    from before: Value?, to after: Value, _ subresource: ByteString, _ schema: SchemaType?,
    areDefaulted: Bool
  ) -> FieldComparison {
    func normalize(_ object: Value) -> Value {
      normalized(object, schema, isDefaulted: areDefaulted)
    }
    return FieldComparison(
      before.map(normalize) ?? emptyObject(schema), normalize(after), ValueSchema(schema)
    ).excluding(ResetFields.of(schema, subresource))
  }

  /// Performs a server-side apply, and returns the merged object before defaulting and validation.
  ///
  /// Fields that the manager applied before and now omits are removed, unless another manager owns them.
  /// - Parameter live: the stored object; nil if none exists.
  /// - Parameter force: whether the manager takes ownership of conflicting fields.
  /// - Parameter versions: nil unless the kind has a conversion webhook.
  /// - Throws: the conflicts unless `force` is set, or an error if the configuration does not match the schema.
  public static func applied(
    _ configuration: Value, to live: Value?, manager: ByteString, force: Bool,
    subresource: ByteString,
    apiVersion: ByteString, time: ByteString, schema: SchemaType?, versions: FieldVersions? = nil
  ) throws(APIError) -> Value {
    try check(configuration, live, apiVersion, schema)
    var managed = ManagedFields(live?["metadata"]?["managedFields"]) ?? ManagedFields()
    if managed.entries.isEmpty, let live {
      // The existing fields of an untracked object are attributed to a placeholder manager.
      let changes = FieldComparison(
        owned(.emptyObject, schema), owned(live, schema), ValueSchema(schema))
      if changes.hasUnkeyedElement {
        throw .unknown(
          "failed to create manager for existing fields: \(ConfigurationChecker.errorMessage(about: live, ValueSchema(schema)) ?? "")"
        )
      }
      managed.record(
        changes.excluding(ResetFields.of(schema, subresource)),
        by: .init(
          "before-first-apply", applies: false, apiVersion: apiVersion, subresource: subresource),
        apiVersion: apiVersion, time: time)
    }
    let request = ApplyRequest(
      configuration: configuration, live: live.map { owned($0, schema) } ?? .emptyObject,
      manager: .init(manager, applies: true, apiVersion: apiVersion, subresource: subresource),
      apiVersion: apiVersion, time: time, schema: ValueSchema(schema),
      resetFields: ResetFields.of(schema, subresource), versions: versions)
    let merged = try request.merged(&managed, force: force)
    // Keep the last-applied annotation current, so that the user can return to client-side apply.
    return (manager == "kubectl" ? merged.withLastApplied(configuration) : merged)
      .withManagedFields(managed.value)
  }

  /// Returns whether any manager owns a field.
  public static func isOwned(_ path: [ByteString], in object: Value) -> Bool {
    let steps = ["fieldsV1"] + path.map { "f:" + $0 }
    return object.list("metadata", "managedFields").contains { $0.value(at: steps) != nil }
  }

  /// Restores the old `managedFields` if only their timestamps differ, so that the write is detected as a no-op.
  public static func keepingTimes(_ after: Value, of before: Value) -> Value {
    let former = before["metadata"]?["managedFields"]
    guard former != nil, after.isIdentical(toAllButManagersOf: before),
      after["metadata"]?["managedFields"] != former,
      let managed = ManagedFields(after["metadata"]?["managedFields"]),
      !managed.entries.isEmpty,
      let old = ManagedFields(former), managed.withoutTimes.value == old.withoutTimes.value
    else { return after }
    return after.withManagedFields(former)
  }

  /// Returns the entries to which a change is applied; nil if the object's fields are not tracked.
  private static func managedFields(
    _ after: Value, replacing before: Value?, _ subresource: ByteString
  ) -> ManagedFields? {
    let former = ManagedFields(before?["metadata"]?["managedFields"]) ?? ManagedFields()
    var managed = former
    // Only writes to the main resource may replace `managedFields`.
    if subresource.isEmpty, let given = after["metadata"]?["managedFields"]?.elements {
      if given.isEmpty || given == [.emptyObject] {
        managed = ManagedFields()
      } else if let stored = before?["metadata"]?["managedFields"],
        stored == .array(given)
      {
        // Most requests leave `managedFields` unchanged.
      } else if let read = ManagedFields(.array(given)) {
        managed = read
      }
    }
    return before != nil && managed.entries.isEmpty ? nil : managed
  }

  /// Returns an object in the form used for comparison: normalized, and without `managedFields`.
  private static func owned(_ object: Value, _ schema: SchemaType?) -> Value {
    normalized(object.withManagedFields(nil), schema)
  }

  private static func normalized(
    _ object: Value, _ schema: SchemaType?, isDefaulted: Bool = false
  ) -> Value {
    guard let schema else { return object }
    if !isDefaulted { return object.inResponseForm(schema) }
    return schema.isCustom ? object : ResponseForm.completed(object, schema)
  }

  /// Returns the empty object with which a new object is compared.
  public static func emptyObject(_ schema: SchemaType?) -> Value {
    schema?.builtInIndex.flatMap { emptyObjects[$0] } ?? owned(.emptyObject, schema)
  }

  /// The empty object of each kind, by schema type index; nil for types that are not top-level kinds.
  private static let emptyObjects: [Value?] = Schema.types.map {
    $0.kind == nil ? nil : Value.emptyObject.inResponseForm($0)
  }

  private static func check(
    _ configuration: Value, _ live: Value?, _ apiVersion: ByteString, _ schema: SchemaType?
  ) throws(APIError) {
    let kind = configuration["kind"]?.string ?? ""
    let version = configuration["apiVersion"]?.string ?? ""
    let title = "\(version.contains("/") ? "" : "/")\(version), Kind=\(kind)"
    guard version == apiVersion, kind == schema?.kind?.kind ?? live?["kind"]?.string ?? kind else {
      throw .badRequest("invalid object type: \(title)")
    }
    let metadata = configuration["metadata"]
    guard metadata?["managedFields"] ?? .null == .null else {
      throw .badRequest("metadata.managedFields must be nil")
    }
    if let errorMessage = ConfigurationChecker.errorMessage(
      about: configuration, ValueSchema(schema))
    {
      let name = "\(metadata?["namespace"]?.string ?? "")/\(metadata?["name"]?.string ?? "")"
      throw .unknown("failed to create typed patch object (\(name); \(title)): \(errorMessage)")
    }
  }
}

extension Value {
  /// Returns whether two objects are identical apart from `managedFields`.
  fileprivate func isIdentical(toAllButManagersOf other: Value) -> Bool {
    MemberPairs(changedFrom: object, to: other.object).allSatisfy { name, own, other in
      name == "metadata"
        && MemberPairs(changedFrom: own?.object, to: other?.object).allSatisfy {
          $0.name == "managedFields"
        }
    }
  }

  /// Replaces or removes `managedFields`.
  fileprivate func withManagedFields(_ managedFields: Value?) -> Value {
    guard let metadata = self["metadata"], managedFields != nil || metadata["managedFields"] != nil
    else { return self }
    return withMetadata { $0["managedFields"] = managedFields }
  }
}
