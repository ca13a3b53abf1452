internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonEncoding
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// The object or subresource that a request proposes, after any patch has been applied.
struct ProposedObject: Sendable {
  var object: Value
  /// For server-side apply, the whole object with its new managed fields.
  var applied: Value?
  var warnings: [ByteString] = []

  init(_ body: Value) {
    var warnings: [ByteString] = []
    object = Self.withDistinctOwners(body, warnings: &warnings)
    self.warnings = warnings
  }

  /// Returns the object, pruned and defaulted if it is a custom resource. Server-side apply has defaulted it already.
  func decoded(for target: WriteTarget) throws(APIError) -> Value {
    if let message = target.type.strategy.conversionError(in: object) {
      let kind = target.type.kind
      throw applied != nil
        ? .unknown(message)
        : .badRequest(
          "\(kind) in version \"\(target.version)\" cannot be handled as a \(kind): \(message)")
    }
    return applied == nil ? target.decoded(object) : object
  }

  /// Removes owner references that equal an earlier one, and warns about them.
  static func withDistinctOwners(
    _ object: Value, after event: ByteString = "", warnings: inout [ByteString]
  ) -> Value {
    let owners = object.list("metadata", "ownerReferences")
    if owners.count < 2 { return object }
    var seen: Set<Value> = []
    let kept = owners.filter { seen.insert($0).inserted }
    if kept.count == owners.count { return object }
    seen = []
    let repeated = owners.filter { !seen.insert($0).inserted }.map { $0.string("uid") }
    warnings.append(
      ".metadata.ownerReferences contains duplicate entries\(event); API server dedups owner references "
        + "in 1.20+, and may reject such requests as early as 1.24; please fix your requests; "
        + "duplicate UID(s) observed: \(repeated.joined(separator: ", "))")
    return object.withMetadata { $0["ownerReferences"] = .array(kept) }
  }

  /// Applies a patch to `old`, which is the object or subresource in its response form and has the given `kind`.
  init(
    _ patch: ObjectPatch, of old: Value, _ kind: GroupVersionKind, _ target: WriteTarget
  ) throws(APIError) {
    let schema = target.kinds.schema.type(kind) ?? target.schema
    var patched = try patch.applied(to: old, schema: schema)
    // A strategic merge patch cannot change the kind. Ansible names the parent's kind in a patch of `scale`.
    if patch.kind == .strategic, patch.body["kind"] != nil || patch.body["apiVersion"] != nil {
      patched = patched.with("kind", .string(kind.kind)).with(
        "apiVersion", .string(kind.apiVersion))
    }
    guard let schema else {
      object = patched
      return
    }
    func invalidPatch(_ message: ByteString) -> APIError {
      let text = Self.text(of: patched, after: patch, schema)
      return .invalid(
        group: "", kind: "", name: "",
        [FieldError(.invalid, "patch", "Invalid value: \(GoText.quoted(text)): \(message)")])
    }
    let named = GroupVersionKind(
      apiVersion: patched.string("apiVersion"), kind: patched.string("kind"))
    if let errorMessage = ObjectBody.errorMessage(about: named, as: kind, target.kinds) {
      throw invalidPatch(errorMessage)
    }
    var errorMessages = patch.errorMessages
    if let plain = patched.read(fastPath: schema) {
      object = plain
    } else {
      var reader = FieldReader(patch.kind == .strategic ? .maps : .json)
      // Managed fields are large and rarely patched, so they are not decoded again if unchanged.
      let owners = old[path: "metadata", "managedFields"]
      let isOwnedAsBefore =
        owners.map { patched[path: "metadata", "managedFields"] == $0 }
        ?? false
      let written = isOwnedAsBefore ? patched.withMetadata { $0["managedFields"] = nil } : patched
      do throws(FieldReader.Failure) {
        object = try reader.read(parsed: written, as: schema)
        if isOwnedAsBefore { object = object.withMetadata { $0["managedFields"] = owners } }
      } catch {
        throw invalidPatch(error.message)
      }
      errorMessages += reader.strictMessages
    }
    if let message = target.type.strategy.conversionError(in: object) {
      throw patch.kind == .strategic ? .unknown(message) : invalidPatch(message)
    }
    if object["apiVersion"]?.string != kind.apiVersion {
      object = object.with("apiVersion", .string(kind.apiVersion))
    }
    switch target.options.fieldValidation {
    case .strict where !errorMessages.isEmpty:
      throw invalidPatch("strict decoding error: " + errorMessages.joined(separator: ", "))
    case .warn: warnings = errorMessages
    case .strict, .ignore: break
    }
  }

  /// Returns the value that kube-apiserver quotes in a decoding error: a strategic merge patch itself, or else the
  /// patched object with the keys of the patched maps sorted.
  private static func text(
    of patched: Value, after patch: ObjectPatch, _ schema: SchemaType
  ) -> ByteString {
    if patch.kind == .strategic { return GoText.text(patch.body) }
    var json = TextBuffer()
    ValueJSON.append(patched, .structure(schema), sorted: patch.changedMaps, to: &json)
    return ByteString(decoding: json.bytes)
  }

  /// Performs a server-side apply. `old` is nil if the object does not exist.
  init(
    applying patch: ObjectPatch, to old: Value?, _ subresource: ByteString?, _ target: WriteTarget
  ) throws(APIError) {
    let options = target.options
    let paths = subresource == "scale" ? target.type.scalePaths(in: target.version) : nil
    var configuration = patch.body
    if let paths {
      // Ownership is tracked by the parent object's field paths, not by those of the Scale.
      configuration = Value.object([
        "apiVersion": .string(target.apiVersion), "kind": .string(target.type.kind),
        "metadata": patch.body["metadata"] ?? .emptyObject,
      ])
      if let replicas = patch.body[path: "spec", "replicas"] {
        configuration = configuration.with(path: paths.replicas[...], replicas)
      }
    }
    var applied = try FieldOwnership.applied(
      configuration, to: old, manager: options.manager, force: options.isForced ?? false,
      subresource: subresource ?? "", apiVersion: target.apiVersion,
      time: Timestamp.text(target.stamp.seconds), schema: target.schema,
      versions: FieldVersions(target, subresource))
    if let schema = target.schema {
      var reader = FieldReader(.maps)
      do throws(FieldReader.Failure) {
        if schema.isCustom, let structural = schema.structural {
          // kube-apiserver does not prune an applied custom resource, so validation sees its nulls.
          let bare = Value.emptyObject.with("metadata", applied["metadata"])
          let metadata = try reader.read(parsed: bare, as: schema)["metadata"]
          applied = structural.defaulted(applied.with("metadata", metadata))
        } else {
          applied = try reader.read(parsed: applied, as: schema)
        }
      } catch {
        throw .unknown("failed to convert new typed object to object: \(error.message)")
      }
    }
    self.applied = applied
    object = paths.map { Scale.of(applied, $0) } ?? applied
    if patch.errorMessages.isEmpty { return }
    let errorMessage = "error strict decoding YAML: " + patch.errorMessages.joined(separator: ", ")
    switch options.fieldValidation {
    case .strict: throw .badRequest(errorMessage)
    case .warn: warnings = [errorMessage]
    case .ignore: break
    }
  }
}
