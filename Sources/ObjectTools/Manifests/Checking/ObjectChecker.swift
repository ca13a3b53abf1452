internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Checks one object of a known type, and strips the fields that only the server sets.
struct ObjectChecker {
  let file: ByteString
  let type: ResourceType
  let schema: SchemaType?
  let apiVersion: ByteString
  let root: SourceNode
  let rules: ManifestChecker
  let unknownValues: UnknownValues?
  /// About the fields that the target release lacks. They have been removed from `root`.
  let laterFields: [Diagnostic]
  private(set) var findings: [Diagnostic] = []

  mutating func checked() -> ManifestChecker.Outcome {
    guard let metadata = root["metadata"], !metadata.isNull else {
      reportMissingName(root.position, "the object has no metadata")
      return outcome(nil)
    }
    guard metadata.members != nil else {
      report(metadata.position, "metadata must be a map, not \(metadata.kindName)")
      return outcome(nil)
    }
    let name = checkedName(metadata)
    let namespace = checkedNamespace(metadata)
    let hasIdentity = findings.isEmpty
    var fields = SchemaChecker(
      bytesHint: type.isA(.secrets)
        ? "; text as it is belongs into stringData" : "")
    if let schema {
      fields.check(root, as: schema)
    } else {
      fields.check(metadata, as: EmbeddedResources.metadataType, at: "metadata")
    }
    // Prefer the more precise findings about the name and namespace above.
    findings += fields.diagnostics.filter { finding in
      !findings.contains { $0.position == finding.position }
    }
    findings += laterFields
    if let unknownValues {
      findings.removeAll { unknownValues.isUnknown(at: $0.position) }
    }
    guard let name else { return outcome(nil) }
    let isRatcheted = hasIdentity && hasOnlySchemaViolations(metadata)
    guard isRatcheted || findings.allSatisfy(\.isStrictOnly) else {
      // Report name errors now, because full validation is skipped for this object.
      for text in NameRules.errorMessages(name: name, rule: type.strategy.traits.nameRule) {
        report(metadata["name"]?.position ?? root.position, "metadata.name \"\(name)\": \(text)")
      }
      return outcome(nil)
    }
    let (object, applied) = storable(namespace: namespace)
    var manifest = Manifest(
      file: file, position: root.position, type: type, schema: schema, namespace: namespace,
      namespacePosition: metadata["namespace"]?.position ?? root.position, name: name,
      object: object, applied: applied, root: root, purpose: rules.isExport ? .export : .input)
    manifest.unknownValues = unknownValues
    if isRatcheted {
      manifest.errorsIfNew = errors
      return .manifest(manifest, warnings: [])
    }
    if findings.isEmpty || rules.mode != .strict { return outcome(manifest) }
    if let warnings = warningsIfOnlyUnlisted() { return .manifest(manifest, warnings: warnings) }
    return .errors(errors, of: manifest)
  }

  private var hasCatalogSchema: Bool {
    rules.kindsWithoutCRD.contains(GroupVersionKind(apiVersion: apiVersion, kind: type.kind))
  }

  /// Returns the findings as warnings, if all are about fields that may be newer than the schema.
  private func warningsIfOnlyUnlisted() -> [ManifestError]? {
    guard rules.allowsUnlistedFields, hasCatalogSchema, let schema else { return nil }
    let unlisted = UnlistedFields(in: root, schema)
    var warnings: [ManifestError] = []
    for var warning in errors {
      guard let position = warning.position, let name = unlisted.names[position] else { return nil }
      warning.omission = Omission(.unlistedField, "\(name) in \(apiVersion)/\(type.kind)")
      warnings.append(warning)
    }
    return warnings
  }

  /// Whether there are findings, and all concern values that a CRD's schema constrains.
  private func hasOnlySchemaViolations(_ metadata: SourceNode) -> Bool {
    guard rules.allowsRatcheting, type.isCustom, !findings.isEmpty,
      !findings.contains(where: \.isStrictOnly)
    else { return false }
    var fields = SchemaChecker(bytesHint: "")
    fields.check(metadata, as: EmbeddedResources.metadataType, at: "metadata")
    return fields.diagnostics.isEmpty
  }

  private var errors: [ManifestError] {
    findings.sorted { $0.position < $1.position }.map {
      var error = ManifestError(file: file, position: $0.position, message: $0.message)
      error.cause = $0.cause
      if $0.isStrictOnly, !$0.message.hasSuffix("?"), hasCatalogSchema {
        error.message +=
          "; if your CRD is newer than the schema, name it with --with, or give "
          + "--allow-unchecked \(Omission.Cause.unlistedField.rawValue)"
      }
      return error
    }
  }

  private func outcome(_ manifest: Manifest?) -> ManifestChecker.Outcome {
    guard let manifest else { return .errors(errors, of: nil) }
    return .manifest(manifest, warnings: rules.mode == .warn ? errors : [])
  }

  private mutating func report(_ position: Position, _ message: ByteString) {
    findings.append(Diagnostic(position: position, message: message))
  }

  private mutating func reportMissingName(_ position: Position, _ message: ByteString) {
    let cause = FieldError(reason: .required, field: "metadata.name", message: message)
    findings.append(Diagnostic(position: position, message: message, cause: cause))
  }

  private mutating func checkedName(_ metadata: SourceNode) -> ByteString? {
    guard let node = metadata["name"], !node.isNull, node.string != "" else {
      if rules.isOffline, let start = metadata["generateName"]?.string, !start.isEmpty {
        // The server shortens the start, and appends five characters.
        return ByteString(decoding: start.utf8.prefix(58)) + "xxxxx"
      }
      let message =
        metadata["generateName"] == nil
        ? "metadata has no name"
        : "metadata has no name, and generateName gives a new one with every import: use name"
      reportMissingName(metadata.position, message)
      return nil
    }
    guard let name = node.string else {
      report(node.position, "metadata.name must be a string, not \(node.kindName)")
      return nil
    }
    return name
  }

  private mutating func checkedNamespace(_ metadata: SourceNode) -> ByteString? {
    var written: ByteString?
    if let node = metadata["namespace"], !node.isNull, node.string != "" {
      guard let text = node.string else {
        report(node.position, "metadata.namespace must be a string, not \(node.kindName)")
        return nil
      }
      // The namespace of a cluster-scoped object is ignored.
      if !type.isNamespaced { return nil }
      if let errorMessage = NamespaceName.errorMessage(text) {
        report(node.position, "metadata.namespace \"\(text)\" \(errorMessage)")
        return nil
      }
      if unknownValues?.isUnknown(at: node.position) == true { return text }
      if rules.requiresNamespace, text != rules.defaultNamespace {
        report(
          node.position,
          "the object belongs to the namespace \"\(text)\", not to "
            + "\"\(rules.defaultNamespace)\", which was requested; --allow-other-namespaces allows that"
        )
        return nil
      }
      written = text
    }
    return type.isNamespaced ? written ?? rules.defaultNamespace : nil
  }

  /// Returns the object without server-set and unknown fields, and the last-applied configuration if it differs.
  private func storable(namespace: ByteString?) -> (Value, applied: Value?) {
    var value = root.value
    if !findings.isEmpty, let schema { value = value.pruningUnknownFields(of: .structure(schema)) }
    guard case .object(var object) = value, case .object(var metadata)? = object["metadata"]
    else { fatalError("a checked object has no metadata") }
    object["apiVersion"] = .string(apiVersion)
    object["kind"] = .string(type.kind)
    if let namespace { metadata["namespace"] = .string(namespace) }
    object["metadata"] = .object(metadata)
    let applied = Value.object(object)
    let extra = ServerFields.names.filter { metadata[$0] != nil }
    if extra.isEmpty, type.isNamespaced || metadata["namespace"] == nil { return (applied, nil) }
    for field in extra { metadata[field] = nil }
    metadata["namespace"] = namespace.map(Value.string)
    object["metadata"] = .object(metadata)
    return (.object(object), applied)
  }
}
