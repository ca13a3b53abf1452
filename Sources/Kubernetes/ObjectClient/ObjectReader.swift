public import APIMachinery
public import Documents
internal import Kinds
public import Primitives
public import Serialization

public struct ObjectReader<Store: ObjectStore>: Sendable {
  public let store: Store

  public init(_ store: Store) { self.store = store }

  /// Returns the built-in kinds and those of the stored CRDs.
  public func table() async throws(StoreFailure) -> ResourceTable {
    var table = ResourceTable.kubernetes
    for definition in try await definitions() { table.define(definition) }
    return table
  }

  /// Returns the CRDs that can be decoded and are served, with their accepted names.
  public func definitions() async throws(StoreFailure) -> [Value] {
    StoredCRDs.served(try await list(.customResourceDefinitions).map { ($0.key, $0.stored) })
  }

  /// Returns one object, or nil if it does not exist. A zero `revision` reads the latest.
  public func object(
    _ type: ResourceType, namespace: ByteString?, name: ByteString, revision: Revision = .zero
  ) async throws(StoreFailure) -> StoredObject? {
    let key = type.key(namespace: namespace, name: name)
    guard let record = try await store.record(key, revision: revision) else { return nil }
    return StoredObject(record, type: type)
  }

  /// Lists the objects of a kind at one revision, in key order. A nil `namespace` means all.
  public func list(
    _ type: ResourceType, namespace: ByteString? = nil
  ) async throws(StoreFailure) -> [StoredObject] {
    var pages = pages(type, namespace: namespace)
    var objects: [StoredObject] = []
    while let page = try await pages.next() { objects += page }
    return objects
  }

  /// Lists objects one page at a time. A zero `revision` reads the latest.
  public func pages(
    _ type: ResourceType, namespace: ByteString? = nil, revision: Revision = .zero
  ) -> ObjectPages<Store> {
    ObjectPages(store: store, type: type, namespace: namespace, revision: revision)
  }

  /// The maximum number of events returned for one object. The last ones in name order are kept.
  private static var eventsMax: Int { 1_000 }

  /// Returns the events about an object, by scanning all events in its namespace.
  public func events(about object: StoredObject) async throws(StoreFailure) -> [Value] {
    let identity = object.stored.object?[path: "metadata", "uid"]?.string
    // Events about cluster-scoped objects are in the `default` namespace.
    var pages = pages(.builtIn("events"), namespace: object.namespace ?? "default")
    var events: [Value] = []
    while let page = try await pages.next() {
      events += page.compactMap(\.stored.object).filter { event in
        guard let target = event["involvedObject"] ?? event["regarding"] else { return false }
        let uid = target.string("uid")
        return target.string("kind") == object.type.kind
          && target.string("name") == object.name
          && (uid.isEmpty || identity == nil || uid == identity
            // In events about a Node, the kubelet uses the node's name as the UID.
            || uid == object.name)
      }
      if events.count > Self.eventsMax { events.removeFirst(events.count - Self.eventsMax) }
    }
    return events
  }
}

/// Pages through the objects of a kind at one revision, in key order.
public struct ObjectPages<Store: ObjectStore>: Sendable {
  private let type: ResourceType
  private var pages: RecordPages<Store>

  /// The revision being read. If none was requested, it is zero until the first page.
  public var revision: Revision { pages.revision }

  init(store: Store, type: ResourceType, namespace: ByteString?, revision: Revision) {
    self.type = type
    pages = RecordPages(store, prefix: type.prefix(namespace: namespace), revision: revision)
  }

  /// Returns the next page, which may be empty, or nil at the end.
  public mutating func next() async throws(StoreFailure) -> [StoredObject]? {
    try await pages.next()?.compactMap { StoredObject($0, type: type) }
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
