public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

extension StoredRecord {
  /// Returns the record's object in an API version, with `resourceVersion` set. A custom resource is pruned and
  /// defaulted.
  /// - Parameter stored: the decoded value, if the caller already has it.
  public func object(
    _ type: ResourceType, in apiVersion: ByteString, readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    let stored = stored ?? StoredValue(value)
    guard let object = stored.object else {
      throw .undecodable(type, key: key, format: stored.problem)
    }
    // With a conversion webhook, the caller normalizes the object before it is converted.
    let current =
      type.isCustom && type.conversion == nil
      ? type.normalized(stored: object) : StorageVersion.served(object)
    return type.converted(current, to: apiVersion).withMetadata {
      $0["resourceVersion"] = .string("\(modRevision)")
    }
  }

}

extension ResourceType {
  /// Converts an object to another version of its kind. An object that cannot be converted is returned unchanged.
  public func converted(_ object: Value, to apiVersion: ByteString) -> Value {
    // If the CRD has a conversion webhook, the caller must invoke it.
    isCustom ? relabeled(object, as: apiVersion) : StorageVersion.converted(object, to: apiVersion)
  }
}
