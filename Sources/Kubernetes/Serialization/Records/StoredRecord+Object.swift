public import APIMachinery
public import Documents
internal import Kinds
internal import Primitives

extension StoredRecord {
  /// The object of the record in one version of its kind, with its revision.
  /// - Parameter stored: what the record's value was read as, if it has been read.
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
  /// An object in another version of its kind; as it is where that has no place for it.
  public func converted(_ object: Value, to apiVersion: String) -> Value {
    // Versions of stored definitions have the same fields, unless there is a webhook: then those ask it who come here.
    isCustom
      ? object.with("apiVersion", .string(apiVersion))
      : StorageVersion.converted(object, to: apiVersion)
  }
}
