public import APIMachinery
public import Documents
internal import Serialization

/// Who set which fields: `metadata.managedFields`.
///
/// Source: https://kubernetes.io/docs/reference/using-api/server-side-apply.
public enum FieldOwnership {
  /// The object with `managedFields` brought up to date after an ordinary create, update or patch.
  ///
  /// What is new or different since `before` belongs to the manager, and no longer to others. A client may hand in the
  /// list itself: an empty list, or one with an empty entry, ends the bookkeeping until something is applied.
  /// - Parameters:
  ///   - after: with the defaults of its kind, but before the server itself adds something (cluster IPs, volumes of
  ///     tokens): nobody owns that.
  ///   - before: as it is stored; nil if the object is new.
  ///   - manager: the request's `fieldManager`, else what its `User-Agent` has in front of the first slash.
  ///   - subresource: what is written, such as `status` or `scale`; empty for the object itself.
  ///   - apiVersion: the version that the object is in.
  ///   - time: now, as in `2006-01-02T15:04:05Z`.
  ///   - schema: what the kind is made of; nil if that is not known.
  ///   - areFilled: whether both have all that an answer has, but for what is null there.
  ///   - elsewhere: the same change in versions that have other fields.
  public static func recorded(
    _ after: Value, replacing before: Value?, manager: String, subresource: String,
    apiVersion: String, time: String, schema: SchemaType?, areDefaulted: Bool = false,
    otherVersions: [String: FieldComparison] = [:]
  ) -> Value {
    let stored = before?["metadata"]?["managedFields"]
    // Most requests hand in what they have found. It does not count as a part of the object.
    let isUnchanged = Value.areIdentical(stored, after["metadata"]?["managedFields"])
    func normalize(_ object: Value) -> Value {
      normalized(
        isUnchanged ? object : object.withManagedFields(nil), schema, isDefaulted: areDefaulted)
    }
    let changes = FieldComparison(
      before.map(normalize) ?? emptyObject(schema), normalize(after), ValueSchema(schema)
    ).excluding(ResetFields.of(schema, subresource))
    let manager = ManagedFields.Manager(
      manager, applies: false, apiVersion: apiVersion, subresource: subresource)
    // A kube-apiserver books what is scaled without a time.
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

  /// Server-side apply: the merged object with its new `managedFields`, before defaults and validation.
  ///
  /// What the manager applied before and no longer names goes away, unless somebody else owns it.
  /// - Parameters:
  ///   - configuration: all that the manager wants.
  ///   - live: as it is stored; nil if there is no such object yet.
  ///   - force: whether fields that others set are taken from them.
  ///   - versions: nil if all versions have the same fields.
  /// - Throws: the conflicts as kube-apiserver words them, unless `force`; what is wrong with a configuration that does
  ///   not fit the schema.
  public static func applied(
    _ configuration: Value, to live: Value?, manager: String, force: Bool, subresource: String,
    apiVersion: String, time: String, schema: SchemaType?, versions: FieldVersions? = nil
  ) throws(APIError) -> Value {
    try check(configuration, live, apiVersion, schema)
    var managed = ManagedFields(live?["metadata"]?["managedFields"]) ?? ManagedFields()
    if managed.entries.isEmpty, let live {
      // Whatever is there belongs to whoever put it there.
      let changes = FieldComparison(
        owned(.emptyObject, schema), owned(live, schema), ValueSchema(schema))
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
    // Whoever goes back to applying on the client finds what was applied here.
    return (manager == "kubectl" ? merged.withLastApplied(configuration) : merged)
      .withManagedFields(managed.value)
  }

  /// The object that is to be written, with the times of the former one if nothing else is new: such a write changes
  /// nothing, and need not happen.
  public static func keepingTimes(_ after: Value, of before: Value) -> Value {
    let former = before["metadata"]?["managedFields"]
    guard after.isIdentical(toAllButManagersOf: before),
      let managed = ManagedFields(after["metadata"]?["managedFields"]),
      !managed.entries.isEmpty,
      let old = ManagedFields(former), managed.withoutTimes.value == old.withoutTimes.value
    else { return after }
    return after.withManagedFields(former)
  }

  /// What is known of the owners before a change; nil if nothing is booked, and nothing is to be.
  private static func managedFields(
    _ after: Value, replacing before: Value?, _ subresource: String
  ) -> ManagedFields? {
    let former = ManagedFields(before?["metadata"]?["managedFields"]) ?? ManagedFields()
    var managed = former
    // Only those who write the object itself may change the list.
    if subresource.isEmpty, let given = after["metadata"]?["managedFields"]?.elements {
      if given.isEmpty || given == [.emptyObject] {
        managed = ManagedFields()
      } else if let stored = before?["metadata"]?["managedFields"],
        stored.isIdentical(to: .array(given))
      {
        // Most requests hand in what they have found.
      } else if let read = ManagedFields(.array(given)) {
        managed = read
      }
    }
    return before != nil && managed.entries.isEmpty ? nil : managed
  }

  /// An object in the form in which versions of it are compared.
  private static func owned(_ object: Value, _ schema: SchemaType?) -> Value {
    normalized(object.withManagedFields(nil), schema)
  }

  /// - Parameter isDefaulted: whether the object has the defaults of its kind.
  private static func normalized(
    _ object: Value, _ schema: SchemaType?, isDefaulted: Bool = false
  ) -> Value {
    guard let schema else { return object }
    if !isDefaulted { return object.inResponseForm(schema) }
    return schema.isCustom ? object : ResponseForm.completed(object, schema)
  }

  /// What is compared with a new object.
  public static func emptyObject(_ schema: SchemaType?) -> Value {
    schema?.builtInIndex.flatMap { emptyObjects[$0] } ?? owned(.emptyObject, schema)
  }

  /// In the order of the schema's types; nil for those that are only parts of objects.
  private static let emptyObjects: [Value?] = Schema.types.map {
    $0.kind == nil ? nil : Value.emptyObject.inResponseForm($0)
  }

  private static func check(
    _ configuration: Value, _ live: Value?, _ apiVersion: String, _ schema: SchemaType?
  ) throws(APIError) {
    let kind = configuration["kind"]?.text ?? ""
    let version = configuration["apiVersion"]?.text ?? ""
    let title = "\(version.contains("/") ? "" : "/")\(version), Kind=\(kind)"
    guard version == apiVersion, kind == schema?.kind?.kind ?? live?["kind"]?.text ?? kind else {
      throw .badRequest("invalid object type: \(title)")
    }
    let metadata = configuration["metadata"]
    guard metadata?["managedFields"] ?? .null == .null else {
      throw .badRequest("metadata.managedFields must be nil")
    }
    if let errorMessage = ConfigurationChecker.errorMessage(
      about: configuration, ValueSchema(schema))
    {
      let name = "\(metadata?["namespace"]?.text ?? "")/\(metadata?["name"]?.text ?? "")"
      throw .unknown("failed to create typed patch object (\(name); \(title)): \(errorMessage)")
    }
  }
}

extension Value {
  /// Whether two objects differ in nothing but who has set their fields.
  fileprivate func isIdentical(toAllButManagersOf other: Value) -> Bool {
    guard case .object(let own) = self, case .object(let others) = other,
      own.count == others.count
    else { return isIdentical(to: other) }
    return own.members.indices.allSatisfy { index in
      let (member, other) = (own.members[index], others.members[index])
      guard member.hasSameName(as: other) else { return false }
      if member.name != "metadata" { return member.value.isIdentical(to: other.value) }
      return MemberPairs(member.value.object, other.value.object).allSatisfy { name, own, other in
        if name == "managedFields" { return true }
        guard let own, let other else { return false }
        return own.isIdentical(to: other)
      }
    }
  }

  /// The object with another `managedFields`, or with none.
  fileprivate func withManagedFields(_ managedFields: Value?) -> Value {
    guard let metadata = self["metadata"], managedFields != nil || metadata["managedFields"] != nil
    else { return self }
    return withMetadata { $0["managedFields"] = managedFields }
  }
}
