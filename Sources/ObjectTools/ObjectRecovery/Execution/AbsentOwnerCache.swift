internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Makes the garbage collector of kube-controller-manager forget the owners that it has seen deleted.
///
/// It caches their UIDs as absent, and deletes their dependents even after they have returned. Only
/// 500 newer entries evict one. So this puts a canary into the cache, fills the cache with throwaway
/// owners, and proves that the canary has left. Every entry that was older has then left too (ADR 54).
struct AbsentOwnerCache {
  enum Eviction: Equatable {
    /// No collector runs, or it has no such cache.
    case needless
    /// The cache has no entry that was last used before this revision.
    case proven(before: Revision)
    case failed(reason: ByteString)
  }

  private struct Failure: Error {
    let reason: ByteString
  }

  private static let roundOwners = 100
  private static let rounds = 6
  /// The throwaway objects go with this lease if the process dies.
  private static let leaseSeconds: Int64 = 300
  /// How long a collector gets to respond that has no Lease, as with `--leader-elect=false`.
  private static let briefPatience = Duration.seconds(1)
  /// A holder renews its Lease every two seconds.
  private static let renewalWait = Duration.seconds(5)
  private static let managerKey = ResourceType.leases.key(
    namespace: "kube-system", name: "kube-controller-manager")

  private let cluster: LiveCluster
  /// Tells these objects from those of another recovery.
  private let run: ByteString
  private var lease = LeaseID.none
  private var objectCount = 0
  private var written: Set<Bytes> = []
  private var revision = Revision.zero

  static func evict(in cluster: LiveCluster) async throws -> Eviction {
    var cache = AbsentOwnerCache(
      cluster: cluster, run: ByteString(cluster.stamp().random, radix: 16))
    var eviction: Eviction
    do {
      eviction = try await cache.evict()
    } catch let failure as Failure {
      eviction = try await cache.hasManager() ? .failed(reason: failure.reason) : .needless
    }
    await cache.cleanUp()
    return eviction
  }

  private mutating func evict() async throws -> Eviction {
    guard let granted = await cluster.store.grantLease(seconds: Self.leaseSeconds) else {
      throw Failure(reason: "the store has granted no lease for a probe")
    }
    lease = granted

    // The collector works in order, so this also waits for a cascade that is under way.
    let canary = makeObject()
    let dependent = makeObject(ownedBy: [canary])
    let first = makeObject(ownedBy: [makeObject()])
    try await write([canary, dependent, first])
    if try await !isCollected(first, within: Self.briefPatience) {
      guard try await hasManager() else { return .needless }
      try await awaitCollection(of: first)
    }

    try await delete([canary])
    try await awaitCollection(of: dependent)
    try await write([canary])
    let start = revision
    guard try await isCached(canary) else { return .needless }

    // A second attempt serves a cache of twice the size.
    for attempt in 1...2 {
      try await fill(rounds: attempt * Self.rounds)
      if try await !isCached(canary) { return .proven(before: start) }
    }
    throw Failure(reason: "a probe has found a deleted owner still in its cache")
  }

  /// Each owner that is deleted while it has a dependent becomes an entry.
  private mutating func fill(rounds: Int) async throws {
    let families = (0..<rounds).map { _ in
      let owners = (0..<Self.roundOwners).map { _ in makeObject() }
      return (owners: owners, dependent: makeObject(ownedBy: owners))
    }
    // The collector would have to look up each owner that it has not seen, which takes far longer.
    let last = makeObject(ownedBy: [makeObject()])
    try await write(families.flatMap { $0.owners + [$0.dependent] } + [last])
    try await awaitCollection(of: last)

    for (owners, dependent) in families {
      try await delete(owners)
      try await awaitCollection(of: dependent)
    }
  }

  /// Probes with an object that has this owner and an invented one. The collector deletes it if it takes
  /// both for absent. Otherwise it removes only the second reference.
  private mutating func isCached(_ owner: Value) async throws -> Bool {
    let probe = makeObject(ownedBy: [owner, makeObject()])
    try await write([probe])
    var live: StoredRecord?
    let hasResponded = try await cluster.wait { _ in
      true
    } until: {
      live = try await cluster.store.record(Self.key(of: probe), revision: .zero)
      return live.flatMap { ObjectMetadata($0.value) }?.owners.count != 2
    }
    guard hasResponded else { throw Self.silence }
    return live == nil
  }

  // MARK: Throwaway objects

  private static let silence = Failure(reason: "its garbage collector has not responded to a probe")

  private func isCollected(_ object: Value, within patience: Duration) async throws -> Bool {
    try await cluster.wait(patience) { _ in
      patience != Self.briefPatience
    } until: {
      try await cluster.store.record(Self.key(of: object), revision: .zero) == nil
    }
  }

  private func awaitCollection(of object: Value) async throws {
    guard try await isCollected(object, within: LiveCluster.patience) else { throw Self.silence }
  }

  private mutating func makeObject(ownedBy owners: [Value] = []) -> Value {
    objectCount += 1
    let name: ByteString = "keelson-probe-\(run)-\(objectCount)"
    let identity = Value.object(["apiVersion": "coordination.k8s.io/v1", "kind": "Lease"])
    let references = owners.map { owner in
      let name = owner[path: "metadata", "name"]
      return identity.with("name", name).with("uid", name)
    }
    return identity.withMetadata { metadata in
      metadata["name"] = .string(name)
      metadata["namespace"] = "kube-system"
      metadata["ownerReferences"] = references.isEmpty ? nil : .array(references)
      metadata["uid"] = .string(name)
    }
  }

  private static func key(of object: Value) -> Bytes {
    ResourceType.leases.key(namespace: "kube-system", name: object.string("metadata", "name"))
  }

  private mutating func write(_ objects: [Value]) async throws {
    written.formUnion(objects.map(Self.key))
    try await commit(
      objects.map { (Self.key(of: $0), try ObjectCodec.encodeForStorage($0, .leases).bytes) })
  }

  private mutating func delete(_ objects: [Value]) async throws {
    try await commit(objects.map { (Self.key(of: $0), nil) })
    written.subtract(objects.map(Self.key))
  }

  private mutating func commit(_ writes: [(key: Bytes, value: Bytes?)]) async throws {
    var transaction = RecordTransaction()
    transaction.writes = writes
    transaction.lease = lease
    transaction.isEssential = writes.allSatisfy { $0.value == nil }
    let outcome: WriteOutcome?
    do throws(StoreFailure) { outcome = try await cluster.commit(each: transaction) } catch {
      throw Failure(reason: "a probe cannot be written: \(error.message)")
    }
    guard case .written(let last)? = outcome else {
      throw Failure(reason: "the store has no space for a probe")
    }
    revision = last
  }

  /// What this leaves after an error goes with the lease, or with its owner.
  private mutating func cleanUp() async {
    let keys = written.sorted { isOrdered($0, before: $1) }
    guard let left = try? await cluster.store.records(at: keys), !left.isEmpty else { return }
    try? await commit(left.map { ($0.key, nil) })
  }

  // MARK: The manager

  /// Whether a kube-controller-manager holds its Lease, so that silence is a failure.
  private func hasManager() async throws -> Bool {
    guard let lease = try? await cluster.store.record(Self.managerKey, revision: .zero) else {
      return false
    }
    if let spec = lease.object?["spec"] {
      if spec.string("holderIdentity").isEmpty { return false }
      let renewed = Timestamp.seconds(spec.string("renewTime")) ?? 0
      if renewed &+ spec.number("leaseDurationSeconds") > cluster.stamp().seconds { return true }
    }
    // This machine's clock may be ahead of the holder's.
    try await cluster.pause(Self.renewalWait)
    let later = try await cluster.store.record(Self.managerKey, revision: .zero)
    return later?.modRevision != lease.modRevision
  }
}
