public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

// A custom resource is pruned and defaulted by the current schema of its stored version whenever it is read. A
// conversion then prunes it by the schema of the other version, but applies no more defaults.
extension ResourceType {
  /// Returns a decoded custom resource, pruned and defaulted in its own version.
  public func normalized(stored object: Value) -> Value {
    guard let schema = storedSchema(GenericObject(object).apiVersion) else { return object }
    let defaulted = WorkBudget.presenting { schema.defaulted(schema.pruned(object)) }
    return EmbeddedResources.withUsableMetadata(EmbeddedResources.normalized(defaulted, schema))
  }

  /// Converts a custom resource without a webhook: it changes the `apiVersion`, and prunes what that version lacks.
  public func relabeled(_ object: Value, as apiVersion: ByteString) -> Value {
    if GenericObject(object).apiVersion == apiVersion { return object }
    let object = GenericObject(object).changed { $0.apiVersion = apiVersion }.raw
    guard conversion == nil, let schema = schemas[apiVersion]?.structural else { return object }
    return EmbeddedResources.normalized(schema.pruned(object), schema)
  }

  /// Returns true if reading a stored custom resource in a version changes nothing but its `apiVersion`.
  public func isNormalized(stored bytes: Bytes, in apiVersion: ByteString) -> Bool {
    scanNormalized(stored: bytes, in: apiVersion) != nil
  }

  /// Returns the scanner that has passed over a stored custom resource if `isNormalized`, or else nil. Cost: one pass
  /// over the bytes for each of the two versions.
  public func scanNormalized(stored bytes: Bytes, in apiVersion: ByteString) -> JSONScanner? {
    func scan(_ schema: StructuralSchema?) -> JSONScanner? {
      var scanner = JSONScanner(bytes, in: bytes.indices)
      return schema?.skipUnchanged(&scanner, bytes) ?? scanner.skipValue() ? scanner : nil
    }
    guard let own = Self.apiVersion(ofStored: bytes), let scanner = scan(storedSchema(own)) else {
      return nil
    }
    return own == apiVersion ? scanner : scan(schemas[apiVersion]?.structural)
  }

  /// Returns the `apiVersion` of stored JSON without decoding the rest. It is usually the first member.
  public static func apiVersion(ofStored bytes: Bytes) -> ByteString? {
    var scanner = JSONScanner(bytes, in: bytes.indices)
    var apiVersion: ByteString?
    _ = scanner.skipMembers { scanner, name in
      let start = scanner.offset
      guard scanner.skipValue() else { return false }
      guard "apiVersion".equals(bytes.span, in: name) else { return true }
      if bytes[start] == UInt8(ascii: "\"") {
        apiVersion = ByteString(decoding: bytes[start + 1..<scanner.offset - 1])
      }
      return false
    }
    if let apiVersion, !apiVersion.utf8.contains(UInt8(ascii: "\\")) { return apiVersion }

    // The name or the value may have an escape sequence.
    guard let object = try? Value(json: bytes) else { return nil }
    let decoded = GenericObject(object).apiVersion
    return decoded.isEmpty ? nil : decoded
  }

  /// Without a webhook, an object of a version that the CRD no longer has is read as one of the storage version.
  private func storedSchema(_ apiVersion: ByteString) -> StructuralSchema? {
    (schemas[apiVersion] ?? (conversion == nil ? schemas[storageVersion] : nil))?.structural
  }
}
