public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Validates custom resources against their CRD, with kube-apiserver's messages.
public struct CustomObjectRules {
  private let type: ResourceType
  private let schema: SchemaType
  /// Whether the write is to the `status` subresource, which validates only the status against the schema.
  private let isStatus: Bool

  /// The error reasons that prevent the evaluation of CEL validation rules.
  private static let blocking: Set<FieldError.Reason> = [
    .notSupported, .required, .tooLong, .tooMany, .typeInvalid,
  ]

  /// Validates a pruned and defaulted custom resource. `existing` is the stored object, or nil on create.
  public static func errors(
    in object: Value, replacing existing: Value?, _ type: ResourceType, _ schema: SchemaType,
    subresource: ByteString? = nil
  ) -> [FieldError] {
    let rules = CustomObjectRules(type: type, schema: schema, isStatus: subresource == "status")
    var content = rules.newContentErrors(in: object, replacing: existing)
    content += BackupScheduleRules.errors(in: object, replacing: existing, type)
    let errors = ObjectRules.errors(in: object, replacing: existing, type, schema) + content
    guard let expressions = schema.contents.rules else { return errors }
    guard errors.contains(where: { blocking.contains($0.reason) }) else {
      return errors + expressions.errors(in: object, replacing: existing)
    }
    let skipped =
      "some validation rules were not checked because the object was invalid; correct the "
      + "existing errors to complete validation"
    return errors + [.invalid("<nil>", nil, skipped)]
  }

  /// Returns the errors that the stored object does not excuse.
  private func newContentErrors(in object: Value, replacing existing: Value?) -> [FieldError] {
    guard let existing else { return contentErrors(in: object, replacing: nil) }

    // The request chooses the `apiVersion`, and the stored object was only converted to it.
    if !isStatus, let rule = schema.structural?.property("apiVersion"),
      let apiVersion = object["apiVersion"], !rule.errors(in: apiVersion).isEmpty
    {
      return contentErrors(in: object, replacing: existing.with("apiVersion", nil))
    }

    let errors = contentErrors(in: object, replacing: existing)
    return errors.isEmpty || areInherited(errors, by: object, from: existing) ? [] : errors
  }

  private func contentErrors(in object: Value, replacing existing: Value?) -> [FieldError] {
    guard let root = schema.structural else { return [] }
    var errors: [FieldError] = []
    if !isStatus {
      errors = root.errors(in: object, replacing: existing)
    } else if let status = object["status"], let schema = root.property("status") {
      errors = schema.errors(in: status, replacing: existing?["status"], at: "status")
    }
    errors += scaleErrors(in: object)
    if !isStatus { errors += EmbeddedResources.errors(in: object, root) }
    let duplicates = root.listErrors(in: object)
    // List types are ratcheted for the whole object: one old duplicate turns the check off.
    if !duplicates.isEmpty, existing.map({ root.listErrors(in: $0).isEmpty }) ?? true {
      errors += duplicates
    }
    return errors
  }

  /// Returns whether an update changes only metadata or status, and the unchanged rest causes all its errors.
  ///
  /// kube-apiserver does not ratchet every check, such as those of embedded resources. Earlier releases lacked these
  /// checks, and the objects that they stored must still take labels and lose finalizers.
  private func areInherited(_ errors: [FieldError], by object: Value, from existing: Value) -> Bool
  {
    guard ServerFields.counted(object) == ServerFields.counted(existing) else {
      return false
    }
    let keepsStatus = object["status"] == existing["status"]
    let unchanged = keepsStatus ? existing : existing.with("status", nil)
    return Set(contentErrors(in: unchanged, replacing: nil)).isSuperset(of: errors)
  }

  // MARK: The scale subresource

  private func scaleErrors(in object: Value) -> [FieldError] {
    let version = ResourceTable.groupAndVersion(schema.kind?.apiVersion ?? "").version
    guard let paths = type.scalePaths(in: version) else { return [] }
    return [
      isStatus ? nil : Self.scaleError(in: object, at: paths.replicas, zero: 0),
      Self.scaleError(in: object, at: paths.currentReplicas, zero: 0),
      paths.selector.flatMap { Self.scaleError(in: object, at: $0, zero: "") },
    ].compactMap(\.self)
  }

  /// Checks a field that a `Scale` shows, if it is present. `zero` has the type that the field must have.
  private static func scaleError(in object: Value, at path: [ByteString], zero: Value)
    -> FieldError?
  {
    if path.isEmpty { return nil }
    func invalid(_ value: Value, _ rule: ByteString) -> FieldError {
      .invalid("." + path.joined(separator: "."), value, rule)
    }
    func mismatch(_ value: Value, _ wanted: ByteString, depth: Int) -> FieldError {
      invalid(
        zero,
        ".\(path.prefix(depth).joined(separator: ".")) accessor error: \(GoText.text(value)) is of "
          + "the type \(GoText.type(of: value)), expected \(wanted)")
    }
    var value = object
    for (index, name) in path.enumerated() {
      if value.object == nil, !value.isNull {
        return mismatch(value, "map[string]interface{}", depth: index + 1)
      }
      guard let member = value[name] else { return nil }
      value = member
    }
    if GoText.type(of: value) != GoText.type(of: zero) {
      return mismatch(value, GoText.type(of: zero), depth: path.count)
    }
    let count = value.integerValue ?? 0
    if count < 0 { return invalid(value, "should be a non-negative integer") }
    return count > Int32.max ? invalid(value, "should be less than or equal to \(Int32.max)") : nil
  }
}
