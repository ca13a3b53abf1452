internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// One server-side apply of a configuration to an object.
struct ApplyRequest {
  let configuration: Value
  /// The stored object; an empty object if none exists.
  let live: Value
  let manager: ManagedFields.Manager
  let apiVersion: ByteString
  let time: ByteString
  let schema: ValueSchema
  /// The fields that the request cannot write.
  let resetFields: FieldSet
  /// Converts objects between API versions; nil unless the kind has a conversion webhook.
  var versions: FieldVersions?

  /// Returns the merged object, and updates the field ownership in `managed`.
  func merged(_ managed: inout ManagedFields, force: Bool) throws(APIError) -> Value {
    let former = managed[manager]
    let own = TypedValue.fields(of: configuration, schema).subtractingWhole(resetFields)
    var entry = ManagedFields.Entry(
      manager: manager, apiVersion: apiVersion, time: former?.time, fields: own)
    managed[manager] = entry
    var merged = TypedValue.merged(configuration, into: live, schema)
    // Controllers mostly apply the same fields again, and then there is nothing to remove. kube-apiserver prunes
    // even then, and drops an applied `{}` in which only empty lists would remain.
    if versions != nil || former?.fields.subtracting(own).isEmpty == false {
      merged = try pruned(merged, former, managed)
    }
    let changes = FieldComparison(live, merged, schema).excluding(resetFields)
    let otherVersions =
      try versions?.changes(from: live, to: merged, for: managed.versions) ?? [:]
    if !force,
      let conflicts = OwnershipConflicts(changes, otherVersions, of: manager, with: managed),
      let refused = conflicts.excluding(fieldsAppliedByClient())
    {
      throw refused.error
    }
    managed.take(changes, otherVersions, from: manager)
    entry.fields = own.subtracting(ManagedFields.unowned)
    if merged != live { entry.time = time }
    managed[manager] = entry.fields.isEmpty ? nil : entry
    return merged
  }

  /// Removes the fields that the manager applied before but now omits, unless another manager owns them.
  private func pruned(
    _ merged: Value, _ former: ManagedFields.Entry?, _ managed: ManagedFields
  ) throws(APIError) -> Value {
    guard let former, !former.fields.isEmpty,
      let origin = try converted(merged, in: former.apiVersion)
    else { return merged }
    let all = origin.fields
    // Other servers and releases have recorded fields that this write cannot change, and so cannot remove.
    let applied = former.fields.subtractingWhole(resetFields).includingNamedFields(origin.schema)
    var rest = Versioned(
      object: TypedValue.removing(applied, from: origin.object, origin.schema),
      schema: origin.schema)
    rest.restore(
      ownedBy: managed.entries(in: versions == nil ? nil : former.apiVersion), of: origin, all)
    for apiVersion in versions == nil ? [] : managed.versions where apiVersion != former.apiVersion
    {
      // Versions can have different fields, so each manager's fields are restored in that manager's version.
      guard let whole = try converted(merged, in: apiVersion),
        let part = try converted(rest.object, in: apiVersion)
      else { continue }
      rest = part
      rest.restore(ownedBy: managed.entries(in: apiVersion), of: whole, whole.fields)
    }
    let kept = try converted(rest.object, in: former.apiVersion)?.fields ?? all
    let pruned = TypedValue.removing(
      all.subtracting(kept).intersection(applied), from: origin.object, origin.schema,
      keepsEmpty: true)
    return try converted(pruned, in: apiVersion)?.object ?? merged
  }

  /// An object with the schema of its version.
  private struct Versioned {
    var object: Value
    var schema: ValueSchema

    var fields: FieldSet { TypedValue.fields(of: object, schema).includingNamedFields(schema) }

    /// Restores the fields that the managers own, together with their parents.
    /// - Parameter whole: the unpruned object, whose fields are `all`.
    mutating func restore(
      ownedBy managers: [ManagedFields.Entry], of whole: Versioned, _ all: FieldSet
    ) {
      let owned = FieldSet.union(of: managers.map(\.fields)).includingNamedFields(schema)
      object = TypedValue.removing(
        all.subtracting(fields.union(owned)), from: whole.object, schema)
    }
  }

  /// Converts an object; nil if the version no longer exists.
  private func converted(_ object: Value, in apiVersion: ByteString) throws(APIError) -> Versioned?
  {
    guard let versions else { return Versioned(object: object, schema: schema) }
    // Pruning may have removed the metadata, but conversion webhooks need the object's name, namespace and UID.
    let named = object.withMetadata { metadata in
      for field in ["name", "namespace", "uid"] where metadata[field] == nil {
        metadata[field] = live[path: "metadata", field]
      }
    }
    return try versions.converted([named], in: apiVersion).map {
      Versioned(object: $0.objects[0], schema: ValueSchema($0.schema))
    }
  }

  /// Returns the unchanged fields of the last client-side apply, which kubectl may take over without force.
  private func fieldsAppliedByClient() -> FieldSet {
    guard manager.name == "kubectl", let applied = LastApplied.configuration(of: live),
      applied["apiVersion"]?.string == apiVersion,
      ConfigurationChecker.errorMessage(about: applied, schema) == nil
    else { return FieldSet() }
    let changes = FieldComparison(applied, live, schema)
    return TypedValue.fields(of: applied, schema).subtracting(changes.modified)
      .subtracting(changes.added).subtracting(changes.removed)
  }
}

extension FieldSet {
  /// Adds the parents that are named fields in the schema. Parents that are list elements or map entries are not added.
  fileprivate func includingNamedFields(_ schema: ValueSchema) -> FieldSet {
    FieldSet(
      branches.map { branch in
        var branch = branch
        var inner = schema.element
        if case .field(let name) = branch.element {
          let member = schema.member(name)
          inner = member?.schema ?? .opaque
          if member?.isNamed == true { branch.isMember = true }
        }
        branch.inside = branch.inside.includingNamedFields(inner)
        return branch
      })
  }
}

extension Value {
  /// Updates the last-applied-configuration annotation, if the object has one.
  func withLastApplied(_ configuration: Value) -> Value {
    guard var annotations = self[path: "metadata", "annotations"]?.object,
      annotations[LastApplied.annotation]?.string?.isEmpty == false
    else { return self }
    let applied = configuration.with(
      path: ["metadata", "annotations", LastApplied.annotation], nil)
    let text = ByteString(decoding: applied.goJSON) + "\n"
    annotations[LastApplied.annotation] = .string(text)
    let bytes = annotations.members.reduce(0) {
      $0 + $1.name.utf8.count + ($1.value.string?.utf8.count ?? 0)
    }
    if bytes > LastApplied.annotationBytesMax { annotations[LastApplied.annotation] = nil }
    return withMetadata { $0["annotations"] = .object(annotations) }
  }
}
