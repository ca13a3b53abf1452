import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonRegistry
@testable import KeelsonSerialization

@Suite("Controllers: change filtering")
struct ControllerConcernTests {
  private static let pod =
    "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: i}]}}"

  /// Returns the keys that have changed since the last call and are relevant to a controller.
  private static func concerning(_ cluster: inout ControlledCluster) -> [ByteString] {
    cluster.takeChanges().map { ByteString(decoding: $0) }
  }

  @Test("objects without an owner or pending deletion wake no controller, whatever changes in them")
  func plainObjects() throws {
    var cluster = try ControlledCluster()
    let definition = try cluster.store.applyCommand(
      WriteRequest(
        .create, type: .builtIn("customresourcedefinitions"), version: "v1", namespace: nil,
        name: "",
        body: Samples.definition, kinds: .kubernetes, at: cluster.stamp))
    try cluster.settle()
    let pod = try cluster.create(Self.pod)
    let map = try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}")
    let gadget = try cluster.create(
      "{apiVersion: shop.example/v1, kind: Gadget, metadata: {name: g}, spec: {size: 1}}")
    try cluster.patch(pod, #"{"metadata": {"labels": {"ownerReferences": "x"}}}"#)
    try cluster.patch(map, #"{"data": {"finalizers": "x"}}"#)
    try cluster.patch(gadget, #"{"metadata": {"annotations": {"a": "\\\"finalizers\\\":"}}}"#)
    cluster.store.put(Bytes("/registry/pods".utf8), [1])
    cluster.store.put(Bytes("/registry/others/a".utf8), [1])
    #expect(Self.concerning(&cluster) == [])
    try cluster.delete(map)
    #expect(Self.concerning(&cluster) == [])

    try cluster.patch(gadget, #"{"metadata": {"finalizers": ["shop.example/wait"]}}"#)
    try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: next}}", ownedBy: pod)
    try cluster.patch(definition, #"{"metadata": {"labels": {"a": "b"}}}"#)
    #expect(
      Self.concerning(&cluster) == [
        "/registry/shop.example/gadgets/default/g", "/registry/configmaps/default/next",
        "/registry/apiextensions.k8s.io/customresourcedefinitions/gadgets.shop.example",
      ])
  }

  @Test("the deletion of an object wakes the controllers that wait for it")
  func ends() throws {
    var cluster = try ControlledCluster()
    let pod = try cluster.create(Self.pod)
    let map = try cluster.create(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}", ownedBy: pod)
    try cluster.settle()
    cluster.store.put(Bytes("/registry/pods/default/p".utf8), nil)
    #expect(Self.concerning(&cluster) == ["/registry/pods/default/p"])
    cluster.store.put(Bytes("/registry/configmaps/default/m".utf8), nil)
    #expect(Self.concerning(&cluster) == ["/registry/configmaps/default/m"])
    #expect(try cluster.get(map) == nil)
  }

  @Test("a value that cannot be inspected wakes the controllers that read it")
  func damagedValues() {
    var object = Bytes("k8s\0".utf8)
    #expect(!ObjectMetadata.mayAffectDeletion(object))
    // Compressed, truncated, not an object, and a name with an escape.
    object += [0x12, 0, 0x1a, 1, 0x78]
    #expect(ObjectMetadata.mayAffectDeletion(object))
    #expect(ObjectMetadata.mayAffectDeletion(Bytes("k8s\0".utf8) + [0x12, 9, 1]))
    for text in ["", "x", "{", #"{"metadata": 1}"#, #"{"met\u0061data": {}}"#] {
      #expect(ObjectMetadata.mayAffectDeletion(Bytes(text.utf8)), "\(text)")
    }
    #expect(
      !ObjectMetadata.mayAffectDeletion(
        Bytes(#"{"spec": {"finalizers": []}, "metadata": {}}"#.utf8)))
  }

  @Test("if other programs do all the work, no controller runs and no change is relevant")
  func otherPrograms() {
    var others = OtherControlPlane()
    others.hasControllerManager = true
    #expect(!ObjectControllers(ControlledCluster.description, alongside: others).isEmpty)
    others.hasAPIServer = true
    let none = ObjectControllers(ControlledCluster.description, alongside: others)
    #expect(none.isEmpty)
    #expect(!none.concerns(Bytes("/registry/namespaces/default".utf8)) { [] })
  }

  @Test("kinds are resolved from keys as everywhere else, and no kind's prefix is within another's")
  func kinds() throws {
    var kinds = ResourceTable.kubernetes
    kinds.define(Samples.definition)
    let inner = try yaml(
      """
      spec:
        {group: pods, scope: Cluster, names: {plural: default, kind: Inner},
        versions: [{name: v1, served: true, storage: true}]}
      """)
    #expect(kinds.define(inner) == nil)
    let followers = KindSubscribers(kinds) { _ in [] }
    let ends = ["", "a", "a/b", "default/a", "default", "zeta/a", "specs/a"]
    let keys =
      kinds.types.flatMap { type in ends.map { type.prefix() + Bytes($0.utf8) } }
      + ["", "/", "/registry/", "/registry/pods", "/registry/podt/a/b", "/registry/~"]
      .map { Bytes($0.utf8) }
    for key in keys {
      #expect(
        followers.entry(of: key)?.type == kinds.type(ofKey: key),
        "\(ByteString(decoding: key))")
    }
  }
}
