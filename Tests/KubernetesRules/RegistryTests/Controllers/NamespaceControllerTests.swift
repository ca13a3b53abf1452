import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonRequests

@Suite("Controllers: namespace lifecycle")
struct NamespaceControllerTests {
  private static let namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: team}}"

  private static func map(_ name: ByteString, _ metadata: ByteString = "") -> ByteString {
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name), namespace: team\(metadata)}}"
  }

  private static func conditions(_ namespace: Value?) -> [ByteString: ByteString] {
    let conditions = namespace?.list("status", "conditions") ?? []
    return Dictionary(
      uniqueKeysWithValues: conditions.map {
        (
          $0.string("type"),
          "\($0.string("status")) \($0.string("reason")): \($0.string("message"))"
        )
      })
  }

  @Test(
    "a new namespace gets its service account and CA certificates, which are re-created if needed")
  func content() throws {
    var cluster = try ControlledCluster()
    try cluster.create(Self.namespace)
    try cluster.settle()
    let account = try #require(try cluster.get("v1", "ServiceAccount", "default", in: "team"))
    let map = try #require(try cluster.get("v1", "ConfigMap", "kube-root-ca.crt", in: "team"))
    #expect(map["data"] == .object(["ca.crt": "-----BEGIN CERTIFICATE-----\n"]))
    #expect(
      map.string("metadata", "annotations", "kubernetes.io/description").hasPrefix("Contains"))
    #expect(map.list("metadata", "managedFields").first?["manager"] == "kube-controller-manager")
    try cluster.delete(account)
    try cluster.patch(
      map, #"{"data": {"ca.crt": "x", "other": "y"}, "metadata": {"labels": {"a": "b"}}}"#)
    try cluster.settle()
    #expect(try cluster.get(account) != nil)
    let healed = try #require(try cluster.get(map))
    #expect(healed["data"] == map["data"] && healed[path: "metadata", "labels", "a"] == "b")
    #expect(cluster.refusals == [])
  }

  @Test("a deleted namespace is emptied, pods first, and removed when nothing is left")
  func deletion() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    try cluster.settle()
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .create, type: .builtIn("customresourcedefinitions"), version: "v1", namespace: nil,
        name: "",
        body: Samples.definition, kinds: .kubernetes, at: cluster.stamp))
    try cluster.create(Self.map("m"))
    try cluster.create(
      "{apiVersion: shop.example/v1, kind: Gadget, metadata: {name: g, namespace: team}}")
    let pod = try cluster.create(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: p, namespace: team}
      spec: {nodeName: n1, containers: [{name: c, image: i}]}
      """)
    try cluster.delete(namespace)
    try cluster.settle()
    // Its node has to stop the pod first.
    let waiting = Self.conditions(try cluster.get(namespace))
    #expect(
      waiting["NamespaceContentRemaining"]
        == "True SomeResourcesRemain: Some resources are remaining: pods. has 1 resource instances")
    #expect(cluster.names(in: "configmaps/team") == ["kube-root-ca.crt", "m"])
    #expect(cluster.names(in: "shop.example/gadgets/team") == ["g"])
    var options = WriteOptions()
    options.gracePeriodSeconds = 0
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .delete, type: .builtIn("pods"), version: "v1", namespace: "team", name: "p",
        options: options, kinds: .kubernetes, at: cluster.stamp))
    #expect(try cluster.get(pod) == nil)
    try cluster.settle(seconds: 0)
    #expect(try cluster.get(namespace) == nil)
    #expect(cluster.store.records.keys.allSatisfy { !$0.contains("/team/") })
    #expect(cluster.refusals == [])
  }

  @Test(
    "a namespace is deleted whatever the propagation policy",
    arguments: [WriteOptions.PropagationPolicy.foreground, .orphan])
  func policies(policy: WriteOptions.PropagationPolicy) throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    try cluster.create(Self.map("m"), ownedBy: namespace)
    try cluster.delete(namespace, policy)
    try cluster.settle()
    #expect(try cluster.get(namespace) == nil)
    #expect(cluster.names(in: "configmaps/team") == [])
  }

  @Test("the conditions report what blocks a namespace's deletion")
  func finalizers() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    let held = try cluster.create(Self.map("held", ", finalizers: [a.example/b]"))
    try cluster.create(Self.map("free"))
    try cluster.delete(namespace)
    try cluster.settle(seconds: 100)
    let conditions = Self.conditions(try cluster.get(namespace))
    #expect(
      conditions["NamespaceFinalizersRemaining"]
        == "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: "
        + "a.example/b in 1 resource instances")
    #expect(
      conditions["NamespaceContentRemaining"]
        == "True SomeResourcesRemain: Some resources are remaining: configmaps. has 1 resource "
        + "instances")
    #expect(cluster.names(in: "configmaps/team") == ["held"])
    let calls = cluster.calls
    try cluster.settle(seconds: 1_000)
    #expect(cluster.calls - calls < 150, "nobody hurries while nothing happens")
    try cluster.patch(held, #"{"metadata": {"finalizers": null}}"#)
    try cluster.settle(seconds: 0)
    #expect(try cluster.get(namespace) == nil)
  }

  @Test("one corrupt object does not block the deletion of others, and is reported")
  func broken() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    try cluster.create(Self.map("m"))
    let key = Bytes("/registry/secrets/team/s".utf8)
    cluster.store.put(key, Bytes("k8s:enc:aescbc:v1:key:...".utf8))
    try cluster.delete(namespace)
    try cluster.settle(seconds: 20)
    #expect(cluster.names(in: "configmaps/team") == [])
    let condition = Self.conditions(try cluster.get(namespace))["NamespaceDeletionContentFailure"]
    #expect(
      condition?.hasPrefix("True ContentDeletionFailed: Failed to delete all resource types, 1")
        ?? false)
    #expect(condition?.contains("encrypted") ?? false)
    cluster.store.put(key, nil)
    try cluster.settle(seconds: 0)
    #expect(try cluster.get(namespace) == nil)
  }

  @Test(
    "the CA certificates are published as kube-controller-manager does it",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func recordedCertificates() throws {
    let wanted = try #require(
      try RecordedExchange.all().flatMap(\.objects).first {
        $0["kind"] == "ConfigMap" && $0[path: "metadata", "name"] == "kube-root-ca.crt"
      })
    let cluster = try ControlledCluster()
    let found = try #require(try cluster.get("v1", "ConfigMap", "kube-root-ca.crt"))
    let masked = try Value(json: Bytes(Recordings.masked(wanted.jsonText).utf8))
    for field in ["annotations", "managedFields"] {
      #expect(
        Recordings.difference(
          masked[path: "metadata", field] ?? .null, found[path: "metadata", field] ?? .null) == nil)
    }
  }

  @Test(
    "an empty namespace is removed as kube-controller-manager does it",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func recorded() throws {
    let exchange = try #require(
      try RecordedExchange.all().last { $0.title == "kubectl delete namespace team" })
    let recorded = (exchange.line["events"]?.elements ?? []).compactMap { $0["object"]?.value }
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    try cluster.settle()
    try cluster.delete(namespace)
    var states: [Value] = []
    while try cluster.step() == 0 {
      if let state = try cluster.get(namespace)?["status"], state != states.last {
        states.append(state)
      }
    }
    let wanted = recorded.filter { $0["status"]?["phase"] != nil }.map { $0["status"] ?? .null }
    #expect(states.count == 2)
    let masked = try Value(json: Bytes(Recordings.masked(wanted.last?.jsonText ?? "").utf8))
    #expect(Recordings.difference(masked, states.last ?? .null) == nil)
  }

  @Test("an object that replaces a deleted one stays, although a stale leader is still running")
  func lateDeletion() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create(Self.namespace)
    let map = try cluster.create(Self.map("m"))
    try cluster.settle()
    try cluster.delete(namespace)
    let step = try cluster.controllers.reconcile(
      cluster.store, changed: cluster.store.takeChanges(), at: cluster.stamp)
    let write = try #require(step.writes.first { $0.write.name == "m" }).write
    // Meanwhile the namespace has been deleted and re-created.
    cluster.store.put(write.key, map.withMetadata { $0["uid"] = "another" }.json)
    #expect(throws: APIError.self) { try cluster.store.applyCommand(write) }
    #expect(cluster.store.records[write.key] != nil)
  }

  @Test("a namespace whose name differs from its key deletes no objects of another namespace")
  func otherName() throws {
    var cluster = try ControlledCluster()
    let map = try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}")
    let namespace = try #require(try cluster.get("v1", "Namespace", "default"))
    cluster.store.put(
      Bytes("/registry/namespaces/other".utf8),
      namespace.withMetadata { $0["deletionTimestamp"] = "2026-01-02T03:04:05Z" }.json)
    try cluster.settle()
    #expect(try cluster.get(map) != nil)
  }
}

extension Bytes {
  /// Returns whether the bytes contain a string.
  fileprivate func contains(_ text: ByteString) -> Bool {
    ByteString(decoding: self).contains(text)
  }
}
