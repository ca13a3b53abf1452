import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// An in-memory store for controllers.
struct MemoryStore: StoreView, MemoryDriver {
  var kinds = ResourceTable.kubernetes
  private(set) var records: [Bytes: StoredRecord] = [:]
  private var keys: [Bytes] = []
  private(set) var revision: Int64 = 100
  private var changes: [(key: Bytes, value: Bytes?)] = []
  /// All versions, oldest first. That of a deletion is empty.
  private(set) var history: [StoredRecord] = []
  /// Whether to simulate a disk failure.
  var isBroken = false
  /// Whether a controller tracks quota usage.
  var countsQuotas = true

  func record(_ key: Bytes) throws(StoreFailure) -> StoredRecord? {
    if isBroken { throw StoreFailure("the disk is gone", isFinal: true) }
    return records[key]
  }

  func records(
    prefix: Bytes, from key: Bytes, limit: Int
  ) throws(StoreFailure) -> RecordPage {
    let found = keys[place(of: key)...].prefix(limit + 1).prefix { $0.starts(with: prefix) }
    return RecordPage(
      records: found.prefix(limit).compactMap { records[$0] }, hasMore: found.count > limit,
      revision: Revision(revision))
  }

  private func place(of key: Bytes) -> Int {
    keys.indices.partitioningIndex { !isOrdered(keys[$0], before: key) }
  }

  /// Sets the value of a key; nil deletes it.
  mutating func put(_ key: Bytes, _ value: Bytes?) {
    revision += 1
    changes.append((key, value))
    history.append(StoredRecord(key: key, value: value ?? [], modRevision: Revision(revision)))
    if records[key] == nil, value != nil { keys.insert(key, at: place(of: key)) }
    if records[key] != nil, value == nil { keys.remove(at: place(of: key)) }
    records[key] = value.map {
      StoredRecord(key: key, value: $0, modRevision: Revision(revision))
    }
  }

  /// Returns the keys that have changed since the last call.
  mutating func takeChanges() -> [Bytes] {
    defer { changes = [] }
    return changes.map(\.key)
  }

  /// Returns the keys of the oldest changes that are relevant to the controllers.
  mutating func takeChanges(for controllers: inout ObjectControllers, limit: Int = .max) -> [Bytes]
  {
    defer { changes = Array(changes.dropFirst(limit)) }
    return changes.prefix(limit).filter { change in
      controllers.concerns(change.key) { change.value }
    }
    .map(\.key)
  }

  /// The revision up to which the changes have been taken.
  var takenRevision: Revision { Revision(revision - Int64(changes.count)) }

  func records(for write: WriteRequest) -> WriteMachine.Records {
    var others: [Bytes: StoredRecord] = [:]
    for need in write.requiredKeys {
      if need.last == UInt8(ascii: "/") {
        let found = keys[place(of: need)...].prefix { $0.starts(with: need) }
        for key in found { others[key] = records[key] }
      } else {
        others[need] = records[need]
      }
    }
    var found = WriteMachine.Records(current: records[write.key], others: others)
    if write.needsAllocator { found.allocator = ServiceAllocator(ranges: ["10.0.0.0/16"]) }
    if write.quotaNamespace(exists: found.current != nil) != nil {
      found.quotas = try? NamespaceQuotas(
        for: write, in: self, hasController: countsQuotas, at: RequestStamp(seconds: 0, random: 0))
    }
    return found
  }

  /// Writes the object's own record last, so that its revision is the store's.
  mutating func commit(_ transaction: RecordTransaction) -> WriteMachine.Event {
    for (key, value) in transaction.writes.dropFirst() + transaction.writes.prefix(1) {
      put(key, value)
    }
    return .committed(Revision(revision))
  }

  /// Plans a write, and applies it.
  mutating func applyCommand(_ write: WriteRequest) throws(APIError) -> Value {
    let received = try execute(write).plan.response(at: Revision(revision))
    if write.key.starts(with: ResourceType.customResourceDefinitions.prefix()) { readKinds() }
    return received
  }

  /// Loads the kinds of all stored CRDs.
  mutating func readKinds() {
    let prefix = ResourceType.builtIn("customresourcedefinitions").prefix()
    let definitions = keys.filter { $0.starts(with: prefix) }
      .compactMap { key in records[key].map { (key, StoredValue($0.value)) } }
    kinds = .kubernetes
    for definition in StoredCRDs.served(definitions) { kinds.define(definition) }
  }
}

/// A cluster with one leader, which applies the writes of its controllers.
struct ControlledCluster {
  var store = MemoryStore()
  var controllers: ObjectControllers
  /// Seconds since 1970.
  var time: Int64 = 1_767_323_045
  /// Decides whether a controller's write is applied.
  var isDone: (ControllerWrite) -> Bool = { _ in true }
  /// Plants a fault: the controllers are told that they have seen all changes.
  var hidesBacklog = false
  /// The writes, as `CONTROLLER VERB KEY`, the newest last.
  private(set) var log: [ByteString] = []
  /// Why writes were refused.
  private(set) var refusals: [ByteString] = []
  /// The largest number of writes from one call.
  private(set) var writesMax = 0
  /// How often controllers were called.
  private(set) var calls = 0
  private var numbers = SeededNumbers(seed: 1)

  static let description: ClusterDescription = {
    var cluster = ClusterDescription()
    cluster.rootCertificates = "-----BEGIN CERTIFICATE-----\n"
    cluster.proxyCertificates = "-----BEGIN CERTIFICATE-----\n"
    cluster.serviceRanges.cidrs = ["10.0.0.0/16"]
    cluster.serverAddresses = ["192.0.2.2", "192.0.2.1"]
    return cluster
  }()

  /// A cluster in which the controllers have created all default objects. It is cached, because that is more than a
  /// hundred objects.
  private nonisolated(unsafe) static let begun = Result {
    try ControlledCluster(beginning: .init())
  }

  /// A cluster after its first start.
  init(_ selection: ControllerSelection = ControllerSelection()) throws {
    self =
      try selection == ControllerSelection()
      ? Self.begun.get() : ControlledCluster(beginning: selection)
    // Tests that start from the same cached cluster must not draw from one sequence.
    numbers = SeededNumbers(seed: 2)
  }

  private init(beginning selection: ControllerSelection) throws {
    controllers = ObjectControllers(Self.description, selection)
    try settle()
    log = []
  }

  /// Elects another leader, which has no state but the store.
  mutating func changeLeader() {
    controllers = ObjectControllers(Self.description)
    _ = store.takeChanges()
  }

  var stamp: RequestStamp { RequestStamp(seconds: time, random: numbers.next()) }

  /// Returns the keys that have changed since the last call and are relevant to a controller.
  mutating func takeChanges() -> [Bytes] { store.takeChanges(for: &controllers) }

  /// Calls the controllers once, and applies their writes.
  /// - Parameter changesMax: the number of pending changes that they see. The rest is a backlog.
  /// - Returns: the seconds until they need to be called again.
  mutating func step(changesMax: Int = .max) throws -> Int64? {
    calls += 1
    let changed = store.takeChanges(for: &controllers, limit: changesMax)
    let step = try controllers.reconcile(
      store, changed: changed,
      through: hidesBacklog ? Revision(store.revision) : store.takenRevision, at: stamp)
    writesMax = max(writesMax, step.writes.count)
    for write in step.writes where isDone(write) {
      do throws(APIError) {
        _ = try store.applyCommand(write.write)
        log.append("\(write.controller) \(ByteString(decoding: write.write.key))")
      } catch {
        refusals.append("\(write.controller): \(error.message)")
      }
    }
    return step.writes.isEmpty ? step.pauseSeconds : 0
  }

  /// Runs the controllers until they have been idle for some time.
  mutating func settle(seconds: Int64 = 9) throws {
    let end = time + seconds
    while let pause = try step(), time + pause <= end {
      time += pause
      if calls > 100_000 { throw APIError.unknown("the controllers find no end: \(log.suffix(9))") }
    }
    time = max(time, end)
  }

  // MARK: User actions

  private func write(
    _ verb: WriteRequest.Verb, _ object: Value, patch: ObjectPatch? = nil,
    _ options: WriteOptions = WriteOptions()
  ) throws -> WriteRequest {
    let apiVersion = object.string("apiVersion")
    let type = try #require(
      store.kinds.type(apiVersion: apiVersion, kind: object.string("kind")), "\(object)")
    return try WriteRequest(
      verb, type: type, version: ByteString(apiVersion.split(separator: "/").last ?? ""),
      namespace: object.string("metadata", "namespace", or: "default"),
      name: verb == .create ? "" : object.string("metadata", "name"),
      body: verb == .create ? object : nil, patch: patch, options: options, kinds: store.kinds,
      at: stamp)
  }

  /// Creates an object with the given owners.
  @discardableResult
  mutating func create(_ text: ByteString, ownedBy owners: Value..., blocks: Bool = true) throws
    -> Value
  {
    var object = try yaml(text)
    if !owners.isEmpty {
      object = object.withMetadata {
        $0["ownerReferences"] = .array(owners.map { Self.reference(to: $0, blocks: blocks) })
      }
    }
    return try store.applyCommand(try write(.create, object))
  }

  static func reference(to owner: Value, blocks: Bool = true) -> Value {
    .object([
      "apiVersion": owner["apiVersion"] ?? "", "kind": owner["kind"] ?? "",
      "name": owner["metadata"]?["name"] ?? "", "uid": owner["metadata"]?["uid"] ?? "",
      "blockOwnerDeletion": .bool(blocks),
    ])
  }

  /// Deletes an object as `kubectl delete --cascade` does.
  mutating func delete(
    _ object: Value, _ policy: WriteOptions.PropagationPolicy = .background
  ) throws {
    var options = WriteOptions()
    options.propagationPolicy = policy
    _ = try store.applyCommand(try write(.delete, object, options))
  }

  /// Changes an object.
  mutating func patch(_ object: Value, _ change: ByteString) throws {
    _ = try store.applyCommand(try write(.patch, object, patch: ObjectPatch(.merge, json(change))))
  }

  /// Returns the current state of an object; nil if it has been deleted.
  func get(_ object: Value) throws -> Value? {
    let write = try write(.delete, object)
    return store.records[write.key].flatMap { record in
      StoredValue(record.value).object?.withMetadata {
        $0["resourceVersion"] = .string("\(record.modRevision)")
      }
    }
  }

  /// Returns an object by its kind and name.
  func get(
    _ apiVersion: ByteString, _ kind: ByteString, _ name: ByteString,
    in namespace: ByteString = "default"
  ) throws -> Value? {
    try get(
      .object([
        "apiVersion": .string(apiVersion), "kind": .string(kind),
        "metadata": .object(["name": .string(name), "namespace": .string(namespace)]),
      ]))
  }

  /// The names of all objects whose keys begin with a path.
  func names(in path: ByteString) -> [ByteString] {
    let prefix = Bytes("/registry/\(path)/".utf8)
    return store.records.keys.filter { $0.starts(with: prefix) }
      .map { ByteString(decoding: $0.dropFirst(prefix.count)) }.sorted()
  }
}
