import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Controllers: safe deletion")
struct DeletionTests {
  private static func map(_ name: ByteString) -> ByteString {
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name)}}"
  }

  private static let part =
    "{apiVersion: example.com/v1, kind: Part, metadata: {name: p}, spec: {size: large}}"

  @Test("under backlog, leader changes and CRD changes, exactly the garbage is deleted")
  func model() throws {
    for seed in TestSettings.seeds(6, long: 200) {
      var model = try DeletionModel(seed: seed)
      try model.run(actions: 120)
      let replay = TestSettings.replay(seed: seed, filter: "DeletionTests/model")
      try #require(model.violations == [], "\(replay)")
    }
  }

  @Test("the model detects a garbage collector that ignores its backlog")
  func plantedBacklog() throws {
    let isDetected = try (1...15).contains { seed in
      var model = try DeletionModel(seed: UInt64(seed), hidesBacklog: true)
      try model.run(actions: 120)
      return model.violations.contains { $0.hasSuffix("was deleted") }
    }
    #expect(isDetected)
  }

  @Test("orphaning changes only the owner references and their ownership")
  func metadataOnly() throws {
    var cluster = try ControlledCluster()
    try cluster.create(DeletionModel.crd("Part").jsonText)
    let owner = try cluster.create(Self.map("owner"))
    let part = try cluster.create(Self.part, ownedBy: owner)
    #expect(part[path: "metadata", "managedFields"]?.jsonText.contains("ownerReferences") == true)
    try cluster.delete(owner, .orphan)
    try cluster.settle()
    let found = try #require(try cluster.get(part))
    #expect(found.with("metadata", nil) == part.with("metadata", nil))
    #expect(found["metadata"]?.jsonText.contains("ownerReferences") == false)
    #expect(found.list("metadata", "managedFields").count == 1)
  }

  @Test("an owner that is updated all the time is released although the backlog never ends")
  func progress() throws {
    var cluster = try ControlledCluster()
    let owner = try cluster.create(Self.map("owner"))
    let dependent = try cluster.create(Self.map("dependent"), ownedBy: owner)
    try cluster.delete(owner, .orphan)
    for round in 0..<60 where try cluster.get(owner) != nil {
      for write in 0..<2 { try cluster.patch(owner, #"{"data": {"a": "\#(round).\#(write)"}}"#) }
      _ = try cluster.step(changesMax: 1)
      cluster.time += 1
    }
    #expect(try cluster.get(owner) == nil)
    #expect(try cluster.get(dependent)?.list("metadata", "ownerReferences") == [])
  }

  /// Counts the reads of a store.
  private final class CountingView: StoreView {
    let store: MemoryStore
    var reads = 0
    var kinds: ResourceTable { store.kinds }

    init(_ store: MemoryStore) { self.store = store }

    func record(_ key: Bytes) throws(StoreFailure) -> StoredRecord? {
      reads += 1
      return try store.record(key)
    }

    func records(prefix: Bytes, from key: Bytes, limit: Int) throws(StoreFailure) -> RecordPage {
      let page = try store.records(prefix: prefix, from: key, limit: limit)
      reads += 1 + page.records.count
      return page
    }
  }

  @Test("a new CRD causes the same reads however many CRDs and unresolved owners exist")
  func costOfCRDs() throws {
    func reads(besides count: Int) throws -> Int {
      var cluster = try ControlledCluster()
      for number in 0..<count {
        try cluster.create(DeletionModel.crd("Kind\(number)").jsonText)
        let unknown = json(
          #"{"apiVersion": "other.example/v1", "kind": "A", "metadata": {"name": "a", "uid": "1"}}"#
        )
        try cluster.create(Self.map("m\(number)"), ownedBy: unknown)
      }
      try cluster.settle()
      try cluster.create(DeletionModel.crd("Part").jsonText)
      let changed = cluster.takeChanges()
      let view = CountingView(cluster.store)
      _ = try cluster.controllers.reconcile(view, changed: changed, at: cluster.stamp)
      return view.reads
    }
    #expect(try reads(besides: 1) == reads(besides: 12))
  }

  @Test(
    "without a policy, Jobs and ReplicationControllers orphan their dependents",
    arguments: [
      ("jobs", "{}", "", ["orphan"]), ("replicationcontrollers", "{}", "", ["orphan"]),
      ("replicasets", "{}", "", []), ("cronjobs", "{}", "", []),
      ("jobs", #"{"propagationPolicy": "Background"}"#, "", []),
      ("jobs", #"{"orphanDependents": false}"#, "", []),
      ("jobs", "{}", #""foregroundDeletion""#, ["foregroundDeletion"]),
      ("jobs", "{}", #""a.example/b""#, ["a.example/b", "orphan"]),
    ] as [(ByteString, ByteString, ByteString, [ByteString])])
  func defaultPolicy(
    resource: ByteString, options: ByteString, present: ByteString, wanted: [ByteString]
  ) throws {
    let type = ResourceType.builtIn(resource)
    let key = type.key(namespace: "default", name: "o")
    var store = MemoryStore()
    let object = json(
      """
      {"apiVersion": "\(type.storageVersion)", "kind": "\(type.kind)",
       "metadata": {"name": "o", "namespace": "default", "uid": "1", "finalizers": [\(present)]}}
      """)
    store.put(key, object.json)
    _ = try store.applyCommand(
      WriteRequest(
        .delete, type: type, version: "v1", namespace: "default", name: "o",
        options: WriteOptions(deletion: Bytes(options.utf8), contentType: "application/json"),
        kinds: .kubernetes, at: RequestStamp(seconds: 0, random: 0)))
    #expect((store.records[key].flatMap { ObjectMetadata($0.value) }?.finalizers ?? []) == wanted)
  }
}
