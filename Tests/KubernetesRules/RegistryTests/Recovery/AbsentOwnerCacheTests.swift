import KeelsonControllers
import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonSerialization

/// A garbage collector that caches absent owners, as that of kube-controller-manager does.
private final class CachingCollector {
  private let store: RecordedCluster
  private let capacity: Int
  /// The UIDs, the least recently used first.
  private(set) var absent: [ByteString] = []
  private var objects: [Bytes: ObjectMetadata] = [:]
  private var position: Int

  init(in store: RecordedCluster, capacity: Int) {
    self.store = store
    self.capacity = capacity
    position = store.cluster.store.history.count
  }

  func run() throws {
    while position < store.cluster.store.history.count {
      let change = store.cluster.store.history[position]
      position += 1
      let old = objects[change.key]
      objects[change.key] = change.value.isEmpty ? nil : ObjectMetadata(change.value)

      if let old, change.value.isEmpty {
        let dependents = objects.filter { $0.value.owners.contains { $0.uid == old.uid } }.keys
        if !dependents.isEmpty {
          use(old.uid)
        }
        try dependents.forEach(examine)
      } else if objects[change.key]?.owners.contains(where: { !exists($0.uid) }) == true {
        try examine(change.key)
      }
    }
  }

  private func exists(_ uid: ByteString) -> Bool { objects.values.contains { $0.uid == uid } }

  private func use(_ uid: ByteString) {
    absent = (absent.filter { $0 != uid } + [uid]).suffix(capacity)
  }

  private func examine(_ key: Bytes) throws {
    guard let object = store.cluster.store.records[key]?.object,
      let type = ResourceTable.kubernetes.type(ofKey: key)
    else { return }
    let solid = object.list("metadata", "ownerReferences").filter { owner in
      let uid = owner.string("uid")
      let record = store.cluster.store.records[
        type.key(namespace: object.string("metadata", "namespace"), name: owner.string("name"))]
      if record?.uid == uid, !absent.contains(uid) { return true }
      use(uid)
      return false
    }
    let kept = object.withMetadata { $0["ownerReferences"] = .array(solid) }
    if kept == object { return }
    store.cluster.store.put(
      key, solid.isEmpty ? nil : try ObjectCodec.encodeForStorage(kept, type).bytes)
  }
}

@Suite("The garbage collector's cache of absent owners")
struct AbsentOwnerCacheTests {
  private let store: RecordedCluster

  init() throws { store = RecordedCluster(try ControlledCluster()) }

  private var probeKeys: [Bytes] {
    store.cluster.store.records.keys.filter { $0.starts(with: CollectorProbe.keyPrefix) }
  }

  private func holdManagerLease() throws {
    try store.cluster.create(
      """
      {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: kube-controller-manager, namespace: kube-system},
       spec: {holderIdentity: a, leaseDurationSeconds: 15, renewTime: '2200-01-01T00:00:00.000000Z'}}
      """)
  }

  /// Deletes an owner with its dependent, and returns the plan that brings them back.
  private func accident(beside collector: CachingCollector) async throws -> (RecoveryPlan, Value) {
    let owner = try store.cluster.create(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}}")
    try store.cluster.create(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: owned}}", ownedBy: owner)
    let start = store.revision
    try store.attribute(to: "ann") { try $0.delete(owner) }
    try collector.run()
    store.duringPause = collector.run
    return (try await store.plan(after: start, WriteSelection()), owner)
  }

  @Test(
    "loses the owner before its dependents return, and nothing is left behind",
    arguments: [nil, 128] as [Int?])
  func eviction(operationsMax: Int?) async throws {
    store.operationsMax = operationsMax
    let collector = CachingCollector(in: store, capacity: 500)
    var (plan, owner) = try await accident(beside: collector)
    let uid = owner.string("metadata", "uid")
    #expect(collector.absent == [uid])

    var wasCachedAtWrite: Bool?
    store.beforeCommit = { wasCachedAtWrite = collector.absent.contains(uid) }
    try await store.execute(&plan)
    #expect(wasCachedAtWrite == false)
    #expect(plan.lines == ["+ configmap/owned", "+ configmap/owner"])
    #expect(plan.notices == [])
    #expect(probeKeys == [])
  }

  @Test("that cannot be evicted stops the dependents, and only that asks for a restart")
  func failure() async throws {
    try holdManagerLease()
    let collector = CachingCollector(in: store, capacity: .max)
    var (plan, owner) = try await accident(beside: collector)
    let error = await #expect(throws: SourceFailure.self) { try await store.execute(&plan) }
    #expect(error?.message.contains("still in its cache. Restart it" as String) == true)
    #expect(try store.cluster.get(owner) == nil)
    #expect(probeKeys == [])
  }

  @Test(
    "of a silent collector is a failure only while a manager holds its Lease",
    arguments: [false, true])
  func silence(hasManager: Bool) async throws {
    if hasManager {
      try holdManagerLease()
    }
    store.duringPause = {}
    let failure = AbsentOwnerCache.Eviction.failed(
      reason: "its garbage collector has not responded to a probe")
    #expect(try await AbsentOwnerCache.evict(in: store.live) == (hasManager ? failure : .needless))
    #expect(probeKeys == [])
  }

  @Test("is not mistaken for that of the built-in collector, which does not respond")
  func builtIn() async throws {
    #expect(try await AbsentOwnerCache.evict(in: store.live) == .needless)
    try holdManagerLease()
    #expect(try await AbsentOwnerCache.evict(in: store.live) != .needless)
  }

  @Test(
    "leaves nothing after a crash at any moment, once the store's lease has ended",
    arguments: [0, 2, 3, 4, 10])
  func crash(pauses: Int) async throws {
    let collector = CachingCollector(in: store, capacity: 500)
    var remaining = pauses
    store.duringPause = {
      remaining -= 1
      if remaining < 0 { throw CancellationError() }
      try collector.run()
    }
    _ = try? await AbsentOwnerCache.evict(in: store.live)
    try collector.run()

    // The collector's update takes a probe off the lease.
    for key in probeKeys where store.leasedKeys.contains(key) {
      let versions = store.cluster.store.history.suffix(4).filter { $0.key == key }
      if versions.count < 2 || store.cluster.store.records[key]?.value == versions.first?.value {
        store.cluster.store.put(key, nil)
      }
    }
    try collector.run()
    #expect(probeKeys == [])
  }
}
