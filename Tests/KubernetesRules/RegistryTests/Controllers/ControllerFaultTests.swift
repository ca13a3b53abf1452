import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Controllers: failures")
struct ControllerFaultTests {
  /// Sets up a namespace with owners and dependents, a deployment that is deleted in the foreground, and one that
  /// orphans its replica sets.
  private static func story(_ cluster: inout ControlledCluster) throws -> [Bytes] {
    let namespace = try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
    for name in ["a", "b", "c"] {
      try cluster.create(
        "{apiVersion: v1, kind: Secret, metadata: {name: \(name), namespace: team}}")
    }
    let family = try GarbageCollectorTests.Family(in: &cluster)
    let owner = try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}}")
    for name in ["left", "right"] {
      try cluster.create(
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name)}}", ownedBy: owner)
    }
    try cluster.delete(family.deployment, .foreground)
    try cluster.delete(owner, .orphan)
    try cluster.delete(namespace)
    return [
      Bytes("/registry/configmaps/default/left".utf8),
      Bytes("/registry/configmaps/default/right".utf8),
    ]
  }

  private static func check(_ cluster: ControlledCluster, _ orphans: [Bytes], _ comment: Comment)
    throws
  {
    #expect(cluster.names(in: "namespaces").count == 4, comment)
    #expect(cluster.names(in: "secrets") == [], comment)
    #expect(cluster.names(in: "deployments") + cluster.names(in: "replicasets") == [], comment)
    #expect(cluster.names(in: "pods") == [], comment)
    #expect(
      cluster.names(in: "configmaps/default") == ["kube-root-ca.crt", "left", "right"], comment)
    for key in orphans {
      let metadata = try #require(cluster.store.records[key].flatMap { ObjectMetadata($0.value) })
      #expect(metadata.owners == [] && metadata.finalizers == [], comment)
    }
  }

  @Test("after a crash following any write, the next leader continues")
  func crashes() throws {
    var isOver = false
    var writes = 0
    while !isOver {
      var cluster = try ControlledCluster()
      let orphans = try Self.story(&cluster)
      writes += 1
      // Each write in turn is the last one that this leader makes.
      let counter = Counter(writes)
      cluster.isDone = { _ in counter.takeOne() }
      while try cluster.step() == 0, !counter.isSpent {}
      isOver = !counter.isSpent
      cluster.isDone = { _ in true }
      cluster.changeLeader()
      try cluster.settle(seconds: 30)
      try Self.check(cluster, orphans, "a crash behind write \(writes)")
    }
    #expect(writes > 15)
  }

  @Test("two concurrent leaders, whose writes sometimes fail, converge on the same state")
  func twoLeaders() throws {
    for seed in 1...UInt64(TestSettings.size(8, long: 20)) {
      var cluster = try ControlledCluster()
      let orphans = try Self.story(&cluster)
      var other = ObjectControllers(ControlledCluster.description)
      let random = Coin(seed)
      for _ in 0..<60 {
        // Both leaders see all changes.
        let changes = cluster.store.takeChanges()
        for round in 0..<2 {
          let step = try cluster.controllers.reconcile(
            cluster.store, changed: changes, at: cluster.stamp)
          for write in step.writes where random.toss() {
            _ = try? cluster.store.applyCommand(write.write)
          }
          if round == 0 { swap(&cluster.controllers, &other) }
        }
        swap(&cluster.controllers, &other)
        cluster.time += 1
      }
      cluster.changeLeader()
      try cluster.settle(seconds: 30)
      try Self.check(cluster, orphans, "seed \(seed)")
    }
  }

  @Test("a controller with writes in flight does not reconcile, and the others continue")
  func passedOver() throws {
    var cluster = try ControlledCluster()
    try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
    func decided(skipping busy: Set<ByteString> = []) throws -> [ByteString] {
      let changed = cluster.takeChanges()
      return try cluster.controllers.reconcile(
        cluster.store, changed: changed, at: cluster.stamp, skipping: busy
      ).writes.map(\.controller)
    }
    #expect(try decided(skipping: ["serviceaccount"]) == ["root-ca-certificate-publisher"])
    #expect(try decided() == ["serviceaccount"])
  }

  /// Objects with random owner references, and random user actions on them.
  private struct Crowd {
    var cluster: ControlledCluster
    let random: Coin
    private(set) var objects: [Value] = []
    /// The names of the objects that a user deleted, or gave new owners.
    private(set) var touched: Set<ByteString> = []

    init(_ seed: UInt64) throws {
      cluster = try ControlledCluster()
      random = Coin(seed)
      let coin = random
      cluster.isDone = { _ in coin.toss() }
    }

    private func any() -> Value { objects[random.number(below: objects.count)] }

    private mutating func touch() -> Value {
      let object = any()
      touched.insert(object.string("metadata", "name"))
      return object
    }

    mutating func act() throws {
      switch random.number(below: 10) {
      case 0...4:
        var references: [Value] = []
        for _ in 0..<random.number(below: 3) where !objects.isEmpty {
          let reference = ControlledCluster.reference(to: any(), blocks: random.toss())
          if !references.contains(where: { $0["uid"] == reference["uid"] }) {
            references.append(reference)
          }
        }
        let name = "m\(objects.count)"
        objects.append(
          try cluster.create(
            #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "\#(name)", "#
              + #""ownerReferences": \#(Value.array(references).jsonText)}}"#))
      case 5 where objects.count > 1:
        // Sometimes two objects own each other.
        let body = Value.array([ControlledCluster.reference(to: any())]).jsonText
        try? cluster.patch(touch(), #"{"metadata": {"ownerReferences": \#(body)}}"#)
      case 6...7 where !objects.isEmpty:
        try? cluster.delete(touch(), [.background, .foreground, .orphan][random.number(below: 3)])
      case 8: _ = try cluster.step()
      default: if random.toss() { cluster.changeLeader() }
      }
    }
  }

  @Test("after any deletions with any policy, exactly the objects with an owner remain")
  func randomFamilies() throws {
    for seed in TestSettings.seeds(8, long: 50) {
      let replay = TestSettings.replay(seed: seed, filter: "ControllerFaultTests/randomFamilies")
      var crowd = try Crowd(seed)
      for _ in 0..<40 { try crowd.act() }
      var cluster = crowd.cluster
      cluster.isDone = { _ in true }
      try cluster.settle(seconds: 1_000)
      var safe: Set<ByteString> = []
      for object in crowd.objects {
        let name = object.string("metadata", "name")
        let owners = object.list("metadata", "ownerReferences").map { $0.string("name") }
        if !crowd.touched.contains(name), owners.isEmpty || !safe.isDisjoint(with: owners) {
          safe.insert(name)
        }
        guard let found = try cluster.get(object) else {
          #expect(!safe.contains(name), "\(name) is gone; \(replay)")
          continue
        }
        let metadata = try #require(ObjectMetadata(found.json))
        #expect(!metadata.isDeleted, "\(name) is half deleted; \(replay)")
        for owner in metadata.owners {
          let other = try cluster.get("v1", "ConfigMap", owner.name)
          #expect(other?.string("metadata", "uid") == owner.uid, "\(name) is alone; \(replay)")
        }
      }
    }
  }

  @Test("thousands of objects are deleted in bounded steps")
  func many() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
    let owner = try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}}")
    let references = Value.array([ControlledCluster.reference(to: owner)]).jsonText
    for number in 0..<1_500 {
      for (folder, metadata) in [
        ("team", ""), ("default", #", "ownerReferences": \#(references)"#),
      ] {
        let key = Bytes("/registry/configmaps/\(folder)/m\(number)".utf8)
        let object = json(
          #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m\#(number)", "#
            + #""namespace": "\#(folder)", "uid": "\#(folder)\#(number)"\#(metadata)}}"#)
        cluster.store.put(
          key, try ObjectCodec.encodeForStorage(object, .builtIn("configmaps")).bytes)
      }
    }
    try cluster.settle()
    #expect(cluster.names(in: "configmaps").count == 3_008)
    let calls = cluster.calls
    try cluster.delete(owner, .foreground)
    try cluster.delete(namespace)
    try cluster.settle()
    #expect(cluster.names(in: "configmaps/team") == [])
    #expect(cluster.names(in: "configmaps/default") == ["kube-root-ca.crt"])
    #expect(cluster.names(in: "namespaces").count == 4)
    #expect(cluster.writesMax <= 2 * ControllerPass.writesMax + 10)
    #expect(cluster.calls - calls < 60)
    #expect(cluster.log.count < 3_050, "nothing is deleted twice")
  }
}

/// Counts down.
private final class Counter: @unchecked Sendable {
  private var left: Int
  private(set) var isSpent = false

  init(_ count: Int) { left = count }

  func takeOne() -> Bool {
    if left == 0 { isSpent = true }
    left -= left > 0 ? 1 : 0
    return !isSpent
  }
}

/// A coin flip that is reproducible from its seed.
private final class Coin: @unchecked Sendable {
  private var state: UInt64

  init(_ seed: UInt64) { state = seed &* 0x9e37_79b9_7f4a_7c15 }

  func toss() -> Bool { number(below: 3) != 0 }

  func number(below bound: Int) -> Int {
    state ^= state << 13
    state ^= state >> 7
    state ^= state << 17
    return Int(state >> 33) % bound
  }
}
