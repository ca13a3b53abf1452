public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonSerialization

extension ObjectStore {
  /// Returns the built-in kinds and those of the stored CRDs.
  package func table() async throws(StoreFailure) -> ResourceTable {
    var table = ResourceTable.kubernetes
    for definition in try await definitions() { table.define(definition) }
    return table
  }

  /// Returns the CRDs that can be decoded and are served, with their accepted names.
  package func definitions() async throws(StoreFailure) -> [Value] {
    StoredCRDs.served(try await storedCRDs())
  }

  package func storedCRDs() async throws(StoreFailure) -> [(key: Bytes, value: StoredValue)] {
    let type = ResourceType.customResourceDefinitions
    var crds: [StoredObject?] = []
    try await forEach(below: type.prefix()) { crds.append(StoredObject($0, type: type)) }
    return crds.compactMap(\.self).map { ($0.key, $0.stored) }
  }
}

/// An object in the store, which may be undecodable.
public struct StoredObject: Sendable {
  public var type: ResourceType
  /// The object's namespace; nil for cluster-scoped kinds.
  public var namespace: ByteString?
  public var name: ByteString
  public var stored: StoredValue
  public var key: Bytes
  public var byteCount: Int

  /// Decodes a record, using its revision as the `resourceVersion`; nil if its key does not belong to `type`.
  public init?(_ record: StoredRecord, type: ResourceType) {
    guard let identity = type.identity(ofKey: record.key) else { return nil }
    self.type = type
    namespace = identity.namespace
    name = identity.name
    key = record.key
    byteCount = record.value.count
    stored = StoredValue(record.value)
    guard let value = stored.object.map({ Self.served($0, type) }) else { return }
    let version = Value.string(ByteString(record.modRevision.rawValue))
    stored = stored.replacing(value.withMetadata { $0["resourceVersion"] = version })
  }

  /// Wraps an object that an API server has served.
  package init(served value: Value, type: ResourceType) {
    self.type = type
    namespace = type.isNamespaced ? value.string("metadata", "namespace") : nil
    name = value.string("metadata", "name")
    key = type.key(namespace: namespace, name: name)
    (stored, byteCount) = (.json(value), value.json.count)
  }

  /// Returns the object as an API server would serve it.
  private static func served(_ value: Value, _ type: ResourceType) -> Value {
    let value = StorageVersion.converted(
      StorageVersion.served(value), to: type.apiVersion(type.versions[0]))
    guard type.isStoredAsProtobuf,
      let schema = Schema.kubernetes.type(
        apiVersion: value["apiVersion"]?.string ?? "", kind: type.kind)
    else { return value }
    return ResponseForm.completed(value, schema)
  }

  /// The name for messages, such as `deployment.apps/web`.
  public var title: ByteString { type.title(of: name) }
}

extension Value {
  public var withoutManagedFields: Value {
    with(path: ["metadata", "managedFields"], nil)
  }

  /// Returns the time of the last change: the creation time if `isFirst`, or else the latest `managedFields` time.
  public func changeTime(isFirst: Bool) -> ByteString? {
    if isFirst, let created = self[path: "metadata", "creationTimestamp"]?.string { return created }
    return list("metadata", "managedFields").compactMap { $0["time"]?.string }
      .max { (Timestamp.seconds($0) ?? .min) < (Timestamp.seconds($1) ?? .min) }
  }
}
