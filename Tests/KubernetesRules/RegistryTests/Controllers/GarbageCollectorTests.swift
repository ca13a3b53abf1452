import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Controllers: garbage collection")
struct GarbageCollectorTests {
  /// A deployment with two replica sets, of which one has pods, of which one has a config map.
  struct Family {
    var deployment: Value
    var sets: [Value] = []
    var pods: [Value] = []
    var map: Value

    var all: [Value] { [map] + pods + sets + [deployment] }

    init(in cluster: inout ControlledCluster) throws {
      let spec = """
        selector: {matchLabels: {a: b}}
        template:
          metadata: {labels: {a: b}}
          spec: {containers: [{name: c, image: i}]}
        """.split(separator: "\n").map { "  \($0)" }.joined(separator: "\n")
      deployment = try cluster.create(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n\(spec)")
      for name in ["new", "old"] {
        sets.append(
          try cluster.create(
            "apiVersion: apps/v1\nkind: ReplicaSet\nmetadata: {name: \(name)}\nspec:\n\(spec)",
            ownedBy: deployment))
      }
      for name in ["one", "two"] {
        pods.append(
          try cluster.create(
            "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, "
              + "spec: {containers: [{name: c, image: i}]}}", ownedBy: sets[0]))
      }
      map = try cluster.create(
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: notes}}", ownedBy: pods[0])
    }
  }

  private static func map(_ name: ByteString, _ metadata: ByteString = "") -> ByteString {
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name)\(metadata)}}"
  }

  @Test("three levels of dependents are deleted after their owner, and other objects stay")
  func background() throws {
    var cluster = try ControlledCluster()
    let family = try Family(in: &cluster)
    let other = try cluster.create(Self.map("other"))
    try cluster.settle()
    #expect(cluster.log.isEmpty, "nobody touches what has its owner: \(cluster.log)")
    try cluster.delete(family.deployment)
    #expect(try cluster.get(family.deployment) == nil)
    try cluster.settle()
    for object in family.all { #expect(try cluster.get(object) == nil) }
    #expect(try cluster.get(other) != nil)
    #expect(cluster.refusals == [])
  }

  @Test("an owner that is deleted in the foreground is removed last, level by level")
  func foreground() throws {
    var cluster = try ControlledCluster()
    let family = try Family(in: &cluster)
    try cluster.settle()
    try cluster.delete(family.deployment, .foreground)
    #expect(
      try cluster.get(family.deployment)?.list("metadata", "finalizers") == ["foregroundDeletion"])
    var last: [Int] = []
    cluster.isDone = { _ in true }
    while try cluster.step() == 0 {
      let left = try family.all.map { try cluster.get($0) != nil }
      // A dependent is removed no later than its owner.
      if left[1] { #expect(left[3]) }
      if left[3] { #expect(left[5]) }
      last = left.indices.filter { left[$0] }
    }
    #expect(last == [])
    #expect(cluster.refusals == [])
  }

  @Test("an owner does not wait for non-blocking dependents, which are deleted after it")
  func unblocked() throws {
    var cluster = try ControlledCluster()
    let owner = try cluster.create(Self.map("owner"))
    // Another finalizer keeps the dependent for longer than its owner.
    let held = try cluster.create(
      Self.map("held", ", finalizers: [a.example/b]"), ownedBy: owner, blocks: false)
    try cluster.delete(owner, .foreground)
    try cluster.settle()
    #expect(try cluster.get(owner) == nil)
    #expect(try cluster.get(held)?[path: "metadata", "deletionTimestamp"] != nil)
    try cluster.patch(held, #"{"metadata": {"finalizers": null}}"#)
    #expect(try cluster.get(held) == nil)
  }

  @Test("an owner waits for blocking dependents, however long they take")
  func blocked() throws {
    var cluster = try ControlledCluster()
    let owner = try cluster.create(Self.map("owner"))
    let held = try cluster.create(Self.map("held", ", finalizers: [a.example/b]"), ownedBy: owner)
    try cluster.delete(owner, .foreground)
    try cluster.settle(seconds: 10_000)
    #expect(try cluster.get(owner) != nil)
    #expect(try cluster.get(held)?[path: "metadata", "deletionTimestamp"] != nil)
    try cluster.patch(held, #"{"metadata": {"finalizers": null}}"#)
    try cluster.settle(seconds: 0)
    #expect(try cluster.get(owner) == nil)
  }

  @Test("an owner waits once for a dependent that references it twice")
  func repeatedReferences() throws {
    var cluster = try ControlledCluster()
    let owner = try cluster.create(Self.map("owner"))
    let references = [true, false, true].map { ControlledCluster.reference(to: owner, blocks: $0) }
    let key = Bytes("/registry/configmaps/default/object".utf8)
    let object = Value.object(["apiVersion": "v1", "kind": "ConfigMap"]).withMetadata {
      $0["name"] = "object"
      $0["namespace"] = "default"
      $0["uid"] = "1"
      $0["ownerReferences"] = .array(references)
    }
    cluster.store.put(key, object.json)
    try cluster.settle()
    try cluster.delete(owner, .foreground)
    try cluster.settle()
    #expect(cluster.store.records[key] == nil)
    #expect(try cluster.get(owner) == nil)
  }

  @Test(
    "an object with tens of thousands of owners is indexed quickly", CPULimit(seconds: 60))
  func manyReferences() {
    var index = DependentIndex()
    func references(_ range: Range<Int>) -> [DependentIndex.Reference] {
      range.map { .init(owner: Bytes("/\($0)".utf8), uid: "\($0)", blocksOwnerDeletion: true) }
    }
    #expect(index.set(references(0..<30_000), of: [1]).count == 30_000)
    #expect(index.set(references(15_000..<45_000), of: [1]).count == 15_000)
  }

  @Test("orphans lose their owner reference, and keep their own dependents")
  func orphan() throws {
    var cluster = try ControlledCluster()
    let family = try Family(in: &cluster)
    try cluster.settle()
    try cluster.delete(family.deployment, .orphan)
    try cluster.settle()
    #expect(try cluster.get(family.deployment) == nil)
    for set in family.sets {
      let left = try #require(try cluster.get(set))
      #expect(left[path: "metadata", "ownerReferences"] == nil)
    }
    #expect(try cluster.get(family.pods[0])?.list("metadata", "ownerReferences").count == 1)
    #expect(cluster.refusals == [])
  }

  @Test("an object with several owners stays until the last one is gone")
  func severalOwners() throws {
    var cluster = try ControlledCluster()
    let first = try cluster.create(Self.map("first"))
    let second = try cluster.create(Self.map("second"))
    let both = try cluster.create(Self.map("both"), ownedBy: first, second)
    try cluster.settle()
    try cluster.delete(first)
    try cluster.settle()
    let owners = try #require(try cluster.get(both)).list("metadata", "ownerReferences")
    #expect(owners.map { $0["name"] } == ["second"])
    try cluster.delete(second)
    try cluster.settle()
    #expect(try cluster.get(both) == nil)
  }

  @Test("owners are matched by UID: one that never existed, or was re-created, counts as deleted")
  func identity() throws {
    var cluster = try ControlledCluster()
    let never = json(
      #"{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "never", "uid": "1"}}"#)
    let lost = try cluster.create(Self.map("lost"), ownedBy: never)
    let first = try cluster.create(Self.map("owner"))
    let old = try cluster.create(Self.map("old"), ownedBy: first)
    try cluster.settle()
    #expect(try cluster.get(lost) == nil)
    // The owner is deleted and re-created before the collector runs.
    try cluster.delete(first)
    let second = try cluster.create(Self.map("owner"))
    let new = try cluster.create(Self.map("new"), ownedBy: second)
    try cluster.settle()
    #expect(try cluster.get(old) == nil)
    #expect(try cluster.get(new) != nil && cluster.get(second) != nil)
  }

  @Test("cluster-scoped objects can own namespaced ones, but not the other way round")
  func scopes() throws {
    var cluster = try ControlledCluster()
    let node = try cluster.create("{apiVersion: v1, kind: Node, metadata: {name: n1}}")
    let lease = try cluster.create(
      "{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: n1, "
        + "namespace: kube-node-lease}, spec: {}}", ownedBy: node)
    let map = try cluster.create(Self.map("m"))
    let role = try cluster.create(
      "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r}}",
      ownedBy: map)
    // An object in another namespace does not match the reference.
    let stray = try cluster.create(
      Self.map("stray", ", namespace: kube-system"), ownedBy: map)
    try cluster.settle()
    #expect(try cluster.get(lease) != nil)
    #expect(try cluster.get(stray) == nil)
    try cluster.delete(node)
    try cluster.delete(map)
    try cluster.settle()
    #expect(try cluster.get(lease) == nil)
    #expect(try cluster.get(role) != nil)
  }

  @Test("an owner whose kind becomes known later is an owner nevertheless")
  func lateKinds() throws {
    var cluster = try ControlledCluster()
    cluster.store.kinds.define(Samples.definition)
    let gadget = try cluster.create(
      "{apiVersion: shop.example/v1, kind: Gadget, metadata: {name: g}}")
    let map = try cluster.create(Self.map("m"), ownedBy: gadget)
    let kinds = cluster.store.kinds
    cluster.store.kinds = .kubernetes
    cluster.changeLeader()
    try cluster.settle()
    #expect(try cluster.get(map) != nil)
    cluster.store.kinds = kinds
    try cluster.create(Samples.definition.jsonText)
    try cluster.settle()
    #expect(try cluster.get(map) != nil)
    try cluster.delete(gadget)
    try cluster.settle()
    #expect(try cluster.get(map) == nil)
  }

  @Test("a CRD that claims another CRD's kind does not make owners count as deleted")
  func contestedKinds() throws {
    for other in ["barrels", "crates"] {
      var cluster = try ControlledCluster()
      func define(_ plural: ByteString) throws {
        try cluster.create(
          """
          apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata: {name: \(plural).shop.example}
          spec:
            group: shop.example
            scope: Namespaced
            names: {plural: \(plural), kind: Box}
            versions:
            - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
          """)
      }
      try define("boxes")
      let box = try cluster.create("{apiVersion: shop.example/v1, kind: Box, metadata: {name: b}}")
      let map = try cluster.create(Self.map("m"), ownedBy: box)
      cluster.time += 1
      try define(other)
      cluster.changeLeader()
      try cluster.settle()
      #expect(try cluster.get(map) != nil)
      try cluster.delete(box)
      try cluster.settle()
      #expect(try cluster.get(map) == nil)
    }
  }

  @Test("two objects that wait for each other are both deleted", arguments: [false, true])
  func circle(isDeletedTwice: Bool) throws {
    var cluster = try ControlledCluster()
    let first = try cluster.create(Self.map("first"))
    let second = try cluster.create(Self.map("second"), ownedBy: first)
    let owners = Value.array([ControlledCluster.reference(to: second)]).jsonText
    try cluster.patch(first, #"{"metadata": {"ownerReferences": \#(owners)}}"#)
    try cluster.settle()
    #expect(cluster.log == [])
    try cluster.delete(first, .foreground)
    // It makes no difference whether the other one is deleted explicitly too.
    if isDeletedTwice { try cluster.delete(second, .foreground) }
    try cluster.settle()
    #expect(try cluster.get(first) == nil && cluster.get(second) == nil)
  }

  @Test("an unreadable object is left alone, and keeps its dependents")
  func unreadable() throws {
    var cluster = try ControlledCluster()
    let owner = try cluster.create(Self.map("owner"))
    let object = try cluster.create(Self.map("object"), ownedBy: owner)
    try cluster.settle()
    let key = Bytes("/registry/configmaps/default/owner".utf8)
    cluster.store.put(key, Bytes("k8s:enc:aescbc:v1:key:...".utf8))
    try cluster.settle()
    cluster.changeLeader()
    try cluster.settle()
    #expect(try cluster.get(object) != nil)
  }

  @Test("nothing is deleted while the store cannot be read")
  func broken() throws {
    var cluster = try ControlledCluster()
    let family = try Family(in: &cluster)
    cluster.store.isBroken = true
    #expect(throws: StoreFailure.self) { try cluster.step() }
    cluster.store.isBroken = false
    cluster.changeLeader()
    try cluster.settle()
    #expect(try cluster.get(family.map) != nil && cluster.log == [])
  }
}
