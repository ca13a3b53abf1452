public import APIMachinery
public import Documents
internal import Kinds
internal import Primitives

extension StoredRecord {
  /// Returns the record's object in an API version, with `resourceVersion` set.
  /// - Parameter stored: the decoded value, if the caller already has it.
  public func object(
    _ type: ResourceType, in apiVersion: String, readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    let stored = stored ?? StoredValue(value)
    guard let object = stored.object else {
      throw .internalError("\(String(decoding: key, as: UTF8.self)) holds \(stored.name)")
    }
    return type.converted(StorageVersion.served(object), to: apiVersion).withMetadata {
      $0["resourceVersion"] = .string(modRevision.description)
    }
  }

}

extension ResourceType {
  /// Converts an object to another version of its kind. An object that cannot be converted is returned unchanged.
  public func converted(_ object: Value, to apiVersion: String) -> Value {
    // All versions of a CRD have the same fields, unless it has a conversion webhook, which the caller must invoke.
    isCustom
      ? object.with("apiVersion", .string(apiVersion))
      : StorageVersion.converted(object, to: apiVersion)
  }
}
