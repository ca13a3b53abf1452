import Primitives
import Testing

@testable import APIMachinery
@testable import Admission
@testable import Controllers
@testable import Documents
@testable import FieldManager
@testable import Kinds
@testable import Registry
@testable import Requests
@testable import Serialization

/// A store in memory that controllers look into.
struct MemoryStore: StoreView {
  var kinds = ResourceTable.kubernetes
  private(set) var records: [Bytes: StoredRecord] = [:]
  private var keys: [Bytes] = []
  private var revision: Int64 = 100
  private var changes: [(key: Bytes, value: Bytes?)] = []
  /// Whether the disk is gone.
  var isBroken = false
  /// Whether a controller keeps count for quotas.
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
    var (low, high) = (0, keys.count)
    while low < high {
      let middle = (low + high) / 2
      if isOrdered(keys[middle], before: key) { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// Puts a value there; nil takes away what is there.
  mutating func put(_ key: Bytes, _ value: Bytes?) {
    revision += 1
    changes.append((key, value))
    if records[key] == nil, value != nil { keys.insert(key, at: place(of: key)) }
    if records[key] != nil, value == nil { keys.remove(at: place(of: key)) }
    records[key] = value.map {
      StoredRecord(key: key, value: $0, modRevision: Revision(revision))
    }
  }

  /// The keys of all that has changed since the last call.
  mutating func takeChanges() -> [Bytes] {
    defer { changes = [] }
    return changes.map(\.key)
  }

  /// The keys of those that concern some controllers.
  mutating func takeChanges(for controllers: inout ObjectControllers) -> [Bytes] {
    defer { changes = [] }
    controllers.updateKinds(kinds)
    return changes.filter { change in controllers.concerns(change.key) { change.value } }
      .map(\.key)
  }

  /// Plans a write, and does it.
  mutating func carryOut(_ write: WriteRequest) throws(APIError) -> Value {
    var others: [Bytes: StoredRecord] = [:]
    for need in write.requiredKeys {
      if need.last == UInt8(ascii: "/") {
        let found = keys[place(of: need)...].prefix { $0.starts(with: need) }
        for key in found { others[key] = records[key] }
      } else {
        others[need] = records[need]
      }
    }
    let allocator = write.needsAllocator ? ServiceAllocator(ranges: ["10.0.0.0/16"]) : nil
    var write = write
    if write.quotaNamespace(exists: records[write.key] != nil) != nil {
      write.quotas = try? NamespaceQuotas(
        for: write, in: self, hasController: countsQuotas, at: RequestStamp(seconds: 0, random: 0))
    }
    let plan = try write.plan(records[write.key], others, allocator: allocator)
    for related in plan.related where plan.change != .none {
      if related.value != nil || related.isRemoved { put(related.key, related.value) }
    }
    switch plan.change {
    case .write(let bytes): put(write.key, bytes)
    case .delete: put(write.key, nil)
    case .none: break
    }
    let answer = plan.response(at: Revision(revision))
    if answer["kind"] == "CustomResourceDefinition" { readKinds() }
    return answer
  }

  /// Learns the kinds of all stored definitions.
  private mutating func readKinds() {
    let prefix = ResourceType.builtIn("customresourcedefinitions").prefix()
    let definitions = keys.filter { $0.starts(with: prefix) }
      .compactMap { key in records[key].map { (key, StoredValue($0.value)) } }
    kinds = .kubernetes
    for definition in StoredCRDs.served(definitions) { kinds.define(definition) }
  }
}

/// A cluster with one leader, whose controllers do what they decide.
struct ControlledCluster {
  var store = MemoryStore()
  var controllers: ObjectControllers
  /// Seconds since 1970.
  var time: Int64 = 1_767_323_045
  /// What becomes of a write that is to be done: whether it is done.
  var isDone: (ControllerWrite) -> Bool = { _ in true }
  /// What was written, as `CONTROLLER VERB KEY`, the newest last.
  private(set) var log: [String] = []
  /// Why writes were refused.
  private(set) var refusals: [String] = []
  /// The most writes that one call decided.
  private(set) var writesMax = 0
  /// How often controllers were called.
  private(set) var calls = 0
  private var numbers = SeededNumbers(seed: 1)

  static let description: ClusterDescription = {
    var cluster = ClusterDescription()
    cluster.rootCertificates = "-----BEGIN CERTIFICATE-----\n"
    cluster.proxyCertificates = "-----BEGIN CERTIFICATE-----\n"
    cluster.serverAddresses = ["192.0.2.2", "192.0.2.1"]
    return cluster
  }()

  /// A cluster of which all controllers have made what every cluster has. Made once: that is more than a hundred objects.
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

  /// Another member becomes the leader, and knows nothing but the store.
  mutating func changeLeader() {
    controllers = ObjectControllers(Self.description)
    _ = store.takeChanges()
  }

  var stamp: RequestStamp { RequestStamp(seconds: time, random: numbers.next()) }

  /// The keys of the changes since the last call that concern a controller.
  mutating func takeChanges() -> [Bytes] { store.takeChanges(for: &controllers) }

  /// Calls the controllers once, and does what they decide.
  /// - Returns: after how many seconds they want to be called again.
  mutating func step() throws -> Int64? {
    calls += 1
    let changed = takeChanges()
    let step = try controllers.reconcile(store, changed: changed, at: stamp)
    writesMax = max(writesMax, step.writes.count)
    for write in step.writes where isDone(write) {
      do throws(APIError) {
        _ = try store.carryOut(write.write)
        log.append("\(write.controller) \(String(decoding: write.write.key, as: UTF8.self))")
      } catch {
        refusals.append("\(write.controller): \(error.message)")
      }
    }
    return step.writes.isEmpty ? step.pauseSeconds : 0
  }

  /// Lets the controllers work until nothing happens for some time.
  mutating func settle(seconds: Int64 = 9) throws {
    let end = time + seconds
    while let pause = try step(), time + pause <= end {
      time += pause
      if calls > 100_000 { throw APIError.unknown("the controllers find no end: \(log.suffix(9))") }
    }
    time = max(time, end)
  }

  // MARK: What users do

  private func write(
    _ verb: WriteRequest.Verb, _ object: Value, patch: ObjectPatch? = nil,
    _ options: WriteOptions = WriteOptions()
  ) throws -> WriteRequest {
    let apiVersion = object.text("apiVersion")
    let type = try #require(
      store.kinds.type(apiVersion: apiVersion, kind: object.text("kind")), "\(object)")
    return try WriteRequest(
      verb, type: type, version: String(apiVersion.split(separator: "/").last ?? ""),
      namespace: object.text("metadata", "namespace", or: "default"),
      name: verb == .create ? "" : object.text("metadata", "name"),
      body: verb == .create ? object : nil, patch: patch, options: options, kinds: store.kinds,
      at: stamp)
  }

  /// Creates an object; what it belongs to is given as objects.
  @discardableResult
  mutating func create(_ text: String, ownedBy owners: Value..., blocks: Bool = true) throws
    -> Value
  {
    var object = try yaml(text)
    if !owners.isEmpty {
      object = object.withMetadata {
        $0["ownerReferences"] = .array(owners.map { Self.reference(to: $0, blocks: blocks) })
      }
    }
    return try store.carryOut(try write(.create, object))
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
    _ = try store.carryOut(try write(.delete, object, options))
  }

  /// Changes an object.
  mutating func patch(_ object: Value, _ change: String) throws {
    _ = try store.carryOut(try write(.patch, object, patch: ObjectPatch(.merge, json(change))))
  }

  /// An object as it is now; nil if it is gone.
  func get(_ object: Value) throws -> Value? {
    let write = try write(.delete, object)
    return store.records[write.key].flatMap { record in
      StoredValue(record.value).object?.withMetadata {
        $0["resourceVersion"] = .string(record.modRevision.description)
      }
    }
  }

  /// An object by what names it.
  func get(
    _ apiVersion: String, _ kind: String, _ name: String, in namespace: String = "default"
  ) throws -> Value? {
    try get(
      .object([
        "apiVersion": .string(apiVersion), "kind": .string(kind),
        "metadata": .object(["name": .string(name), "namespace": .string(namespace)]),
      ]))
  }

  /// The names of all objects whose keys begin with a path.
  func names(in path: String) -> [String] {
    let prefix = Bytes("/registry/\(path)/".utf8)
    return store.records.keys.filter { $0.starts(with: prefix) }
      .map { String(decoding: $0.dropFirst(prefix.count), as: UTF8.self) }.sorted()
  }
}
