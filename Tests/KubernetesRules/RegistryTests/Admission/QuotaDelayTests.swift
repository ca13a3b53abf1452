import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Quotas delay")
struct QuotaDelayTests {
  private static let pods = ResourceType.builtIn("pods")
  private static let pod = #"{"metadata": {"name": "p"}, "spec": {"activeDeadlineSeconds": 9}}"#

  /// Changes to existing and missing objects, and whether quotas may apply to them.
  private static let changes:
    [(
      verb: WriteRequest.Verb, type: ByteString, part: ByteString?, patch: ObjectPatch.Kind?,
      body: ByteString,
      isThere: Bool, isHeld: Bool
    )] = [
      (.create, "pods", nil, nil, "{}", false, true),
      (.create, "pods", "binding", nil, "{}", true, false),
      (.create, "events", nil, nil, "{}", false, false),
      (.create, "nodes", nil, nil, "{}", false, false),
      (.delete, "pods", nil, nil, "{}", true, false),
      (.update, "pods", "resize", nil, #"{"metadata": {"name": "p"}}"#, true, true),
      (.update, "pods", "status", nil, #"{"metadata": {"name": "p"}}"#, true, false),
      (.update, "pods", nil, nil, #"{"metadata": {"name": "p"}}"#, true, false),
      (.update, "pods", nil, nil, pod, true, true),
      (.patch, "pods", nil, .strategic, #"{"metadata": {"finalizers": null}}"#, true, false),
      (.patch, "pods", nil, .merge, pod, true, true),
      (.patch, "pods", nil, .json, "[]", true, true),
      (.patch, "configmaps", nil, .apply, "{}", true, false),
      (.patch, "configmaps", nil, .apply, "{}", false, true),
      (.update, "leases", nil, nil, #"{"metadata": {"name": "p"}}"#, true, false),
      (.update, "leases", nil, nil, #"{"metadata": {"name": "p"}}"#, false, true),
      (.patch, "services", nil, .merge, "{}", true, true),
    ]

  @Test("only requests that may increase usage")
  func changes() throws {
    for change in Self.changes {
      var options = WriteOptions()
      options.fieldManager = "m"
      let body = json(change.body)
      let write = try WriteRequest(
        change.verb, type: .builtIn(change.type), version: "v1", namespace: "n",
        name: change.verb == .create && change.part == nil ? "" : "p", subresource: change.part,
        body: change.patch == nil ? body : nil,
        patch: try change.patch.map { try ObjectPatch($0, body) }, options: options,
        kinds: .kubernetes, at: RequestStamp(seconds: 0, random: 0))
      let namespace = write.quotaNamespace(exists: change.isThere)
      #expect(namespace == (change.isHeld ? "n" : nil), "\(change)")
    }
  }

  // MARK: Large namespaces

  private static let quota =
    "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: '1'}}}"

  private static func pod(_ name: ByteString) -> ByteString {
    "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {containers: [{name: c, image: i}]}}"
  }

  private static func cluster(pods count: Int) throws -> ControlledCluster {
    var cluster = try ControlledCluster()
    try cluster.create(pod("p"))
    let value = cluster.store.records[Bytes("/registry/pods/default/p".utf8)]?.value
    for number in 1..<count {
      cluster.store.put(Bytes("/registry/pods/default/p\(number)".utf8), value)
    }
    try cluster.settle()
    return cluster
  }

  private static func used(_ cluster: ControlledCluster) throws -> Value? {
    try cluster.get("v1", "ResourceQuota", "q")?[path: "status", "used", "pods"]
  }

  @Test("no other controller for long, however much there is to count")
  func parts() throws {
    var cluster = try Self.cluster(pods: 2_500)
    try cluster.create(Self.quota)
    for _ in 0..<2 {
      let changed = cluster.takeChanges()
      let step = try cluster.controllers.reconcile(
        cluster.store, changed: changed, at: cluster.stamp)
      #expect(!step.writes.contains { $0.controller == "resourcequota" } && step.pauseSeconds == 0)
    }
    try cluster.settle(seconds: 0)
    #expect(try Self.used(cluster) == "2500")

    cluster.store.put(Bytes("/registry/pods/default/p7".utf8), nil)
    try cluster.create("{apiVersion: v1, kind: Secret, metadata: {name: s}}")
    try cluster.settle(seconds: 1)
    #expect(try Self.used(cluster) == "2499")
    #expect(QuotaController.delay(releasesQuota: true, size: 100) == 0)
    #expect(QuotaController.delay(releasesQuota: true, size: 10_000) == 1)
    #expect(QuotaController.delay(releasesQuota: false, size: 100) == 5)
    #expect(QuotaController.delay(releasesQuota: false, size: 1_000_000) == 50)
  }

  @Test("no request while a large namespace is counted: until then a new quota is not enforced")
  func largeNamespace() throws {
    var cluster = try Self.cluster(pods: 10_001)
    try cluster.create(Self.quota)
    try cluster.create(Self.pod("a"))
    #expect(try Self.used(cluster) == nil)
    try cluster.settle()
    #expect(try Self.used(cluster) == "10002")
    #expect(throws: APIError.self) { try cluster.create(Self.pod("b")) }
  }

  @Test("no request that they do not apply to")
  func others() throws {
    var cluster = try ControlledCluster()
    try cluster.create(Self.quota)
    func quotas(_ name: ByteString) throws -> [ByteString] {
      let write = try WriteRequest(
        .create, type: .builtIn(name), version: "v1", namespace: "default", name: "",
        body: json("{}"), kinds: .kubernetes, at: cluster.stamp)
      return try NamespaceQuotas(
        for: write, in: cluster.store, hasController: true, at: cluster.stamp
      ).quotas.map(\.used.text)
    }
    #expect(try quotas("configmaps") == [])
    #expect(try quotas("pods") == ["pods=0"])
  }
}
