import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Resource quotas")
struct QuotaTests {
  private static func pod(_ name: ByteString, _ containers: ByteString = "{name: c, image: i}")
    -> ByteString
  {
    "{apiVersion: v1, kind: Pod, metadata: {name: \(name)}, spec: {containers: [\(containers)]}}"
  }

  private static func quota(_ spec: ByteString) -> ByteString {
    "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {\(spec)}}"
  }

  // MARK: Rejections

  /// Returns the error message of a rejected request; empty if it is accepted.
  private static func refusal(_ request: () throws -> Void) throws -> ByteString {
    do { try request() } catch let error as APIError {
      #expect(error.code == 403 && error.reason == "Forbidden")
      return error.message
    }
    return ""
  }

  private static let refused: [(hard: ByteString, objects: [ByteString], message: ByteString)] = [
    (
      "pods: '2', count/pods: '9'", [pod("a"), pod("b"), pod("c")],
      """
      pods "c" is forbidden: exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2
      """
    ),
    (
      "limits.cpu: '1', requests.memory: 1Gi",
      [
        pod("a", "{name: d, image: i}, {name: c, image: i, resources: {limits: {memory: 1Mi}}}")
      ],
      """
      pods "a" is forbidden: failed quota: q: must specify limits.cpu for: c,d; \
      requests.memory for: d
      """
    ),
    (
      "requests.cpu: '1', memory: 3Gi, pods: '9'",
      [
        pod("a", "{name: c, image: i, resources: {requests: {cpu: 600m, memory: 2Gi}}}"),
        pod("b", "{name: c, image: i, resources: {requests: {cpu: 600m, memory: 2Gi}}}"),
      ],
      """
      pods "b" is forbidden: exceeded quota: q, requested: memory=2Gi,requests.cpu=600m, \
      used: memory=2Gi,requests.cpu=600m, limited: memory=3Gi,requests.cpu=1
      """
    ),
    (
      "requests.storage: 3Gi", [claim("a"), claim("b")],
      """
      persistentvolumeclaims "b" is forbidden: exceeded quota: q, requested: requests.storage=2Gi, \
      used: requests.storage=2Gi, limited: requests.storage=3Gi
      """
    ),
    (
      "count/deployments.apps: '0'",
      [
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: a}
        spec:
          selector: {matchLabels: {a: b}}
          template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
        """
      ],
      """
      deployments.apps "a" is forbidden: exceeded quota: q, requested: count/deployments.apps=1, \
      used: count/deployments.apps=0, limited: count/deployments.apps=0
      """
    ),
    (
      "gpu.deviceclass.resource.k8s.io/devices: '3'", [devices("a"), devices("b")],
      """
      resourceclaims.resource.k8s.io "b" is forbidden: exceeded quota: q, \
      requested: gpu.deviceclass.resource.k8s.io/devices=2, \
      used: gpu.deviceclass.resource.k8s.io/devices=2, \
      limited: gpu.deviceclass.resource.k8s.io/devices=3
      """
    ),
  ]

  private static func devices(_ name: ByteString) -> ByteString {
    """
    apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: {name: \(name)}
    spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, count: 2}}]}}
    """
  }

  private static func claim(_ name: ByteString) -> ByteString {
    """
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: \(name)}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
    """
  }

  @Test("reject what exceeds them, as kube-apiserver does", arguments: refused)
  func refusals(hard: ByteString, objects: [ByteString], message: ByteString) throws {
    var cluster = try ControlledCluster()
    // The quota is enforced immediately, and also after its status has been written.
    for isSettled in [false, true] {
      let quota = try cluster.create(Self.quota("hard: {\(hard)}"))
      if isSettled { try cluster.settle() }
      var made: [Value] = []
      for object in objects.dropLast() { made.append(try cluster.create(object)) }
      let refusal = try Self.refusal { try cluster.create(objects.last ?? "") }
      #expect(refusal == message)
      for object in made + [quota] { try cluster.delete(object) }
      // The PVC protection controller releases the claims.
      try cluster.settle()
    }
  }

  @Test("an update that increases usage must fit too, and one that does not is always allowed")
  func changes() throws {
    var cluster = try ControlledCluster()
    let service = try cluster.create(
      "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {ports: [{port: 80}]}}")
    let pod = try cluster.create(Self.pod("p"))
    try cluster.create(Self.quota("hard: {services.nodeports: '0', limits.cpu: '0', pods: '0'}"))
    try cluster.settle()
    try cluster.patch(service, #"{"metadata": {"labels": {"a": "b"}}}"#)
    try cluster.patch(pod, #"{"metadata": {"labels": {"a": "b"}}}"#)
    let refusal = try Self.refusal {
      try cluster.patch(service, #"{"spec": {"type": "NodePort"}}"#)
    }
    let message = """
      services "s" is forbidden: exceeded quota: q, requested: services.nodeports=1, \
      used: services.nodeports=0, limited: services.nodeports=0
      """
    #expect(refusal == message)
  }

  @Test("a pod that is resized upwards must fit too, and a dry run uses no quota")
  func resize() throws {
    var cluster = try ControlledCluster()
    func pod(_ name: ByteString) throws -> Value {
      try yaml(Self.pod(name, "{name: c, image: i, resources: {requests: {cpu: 600m}}}"))
    }
    func write(
      _ verb: WriteRequest.Verb, _ object: Value, part: ByteString? = nil, isDryRun: Bool = false
    ) throws {
      var options = WriteOptions()
      options.isDryRun = isDryRun
      _ = try cluster.store.applyCommand(
        WriteRequest(
          verb, type: .builtIn("pods"), version: "v1", namespace: "default",
          name: part == nil ? "" : "a", subresource: part, body: object, options: options,
          kinds: .kubernetes, at: cluster.stamp))
    }
    try cluster.create(Self.quota("hard: {requests.cpu: '1'}"))
    for _ in 0..<2 { try write(.create, pod("a"), isDryRun: true) }
    try write(.create, pod("a"))
    let refusal = try Self.refusal { try write(.create, pod("b"), isDryRun: true) }
    #expect(
      refusal.hasSuffix(
        "requested: requests.cpu=600m, used: requests.cpu=600m, limited: requests.cpu=1"))

    let stored = try #require(try cluster.get("v1", "Pod", "a"))
    func resized(to amount: ByteString) throws -> Value {
      let containers = stored.list("spec", "containers").map {
        $0.with("resources", json(#"{"requests": {"cpu": "\#(amount)"}}"#))
      }
      return stored.with("spec", stored["spec"]?.with("containers", .array(containers)))
    }
    let second = try Self.refusal { try write(.update, resized(to: "1100m"), part: "resize") }
    #expect(
      second == """
        pods "a" is forbidden: exceeded quota: q, requested: requests.cpu=500m, \
        used: requests.cpu=600m, limited: requests.cpu=1
        """)
    try write(.update, resized(to: "900m"), part: "resize")
    #expect(try Self.used(cluster) == "requests.cpu=900m")
  }

  @Test("have immutable scopes, and limit only resources that objects in those scopes can use")
  func scopes() throws {
    var cluster = try ControlledCluster()
    func errorMessage(_ request: () throws -> Void) -> ByteString {
      do { try request() } catch { return (error as? APIError)?.message ?? "\(error)" }
      return ""
    }
    let quota = try cluster.create(
      Self.quota("hard: {pods: '1', count/pods: '1'}, scopes: [BestEffort, Terminating]"))
    try cluster.patch(quota, #"{"spec": {"scopes": ["Terminating", "BestEffort"]}}"#)
    let change = errorMessage {
      try cluster.patch(quota, #"{"spec": {"scopes": ["BestEffort"]}}"#)
    }
    #expect(change.hasSuffix(#"spec.scopes: Invalid value: ["BestEffort"]: field is immutable"#))
    let creation = errorMessage {
      try cluster.create(
        Self.quota(
          """
          hard: {secrets: '1'},
          scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: Exists}]}
          """))
    }
    let message = """
      spec.scopeSelector.matchExpressions: Invalid value: \
      {"MatchExpressions":[{"ScopeName":"PriorityClass","Operator":"Exists","Values":null}]}: \
      unsupported scope applied to resource
      """
    #expect(creation.hasSuffix(message))
  }

  @Test("the storage allocated to a volume counts, and is not rejected afterwards")
  func grownVolume() throws {
    var cluster = try ControlledCluster()
    try cluster.create(Self.quota("hard: {requests.storage: 3Gi}"))
    let claim = try cluster.create(Self.claim("c"))
    let grown = claim.with(
      "status", json(#"{"phase": "Bound", "allocatedResources": {"storage": "4Gi"}}"#))
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .update, type: .builtIn("persistentvolumeclaims"), version: "v1", namespace: "default",
        name: "c", subresource: "status", body: grown, kinds: .kubernetes, at: cluster.stamp))
    #expect(try Self.used(cluster) == "requests.storage=4Gi")
    let refusal = try Self.refusal { try cluster.create(Self.claim("d")) }
    #expect(refusal.hasSuffix("used: requests.storage=4Gi, limited: requests.storage=3Gi"))
  }

  @Test("without a quota controller, they are enforced as far as usage has been recorded")
  func uncounted() throws {
    var cluster = try ControlledCluster(ControllerSelection("-resourcequota"))
    cluster.store.countsQuotas = false
    let quota = try cluster.create(Self.quota("hard: {pods: '0'}"))
    try cluster.create(Self.pod("a"))
    try cluster.settle(seconds: 600)
    #expect(try cluster.get(quota)?[path: "status", "used"] == nil)
    func write(status: ByteString) throws {
      let object = try #require(try cluster.get(quota)).with("status", json(status))
      _ = try cluster.store.applyCommand(
        WriteRequest(
          .update, type: .resourceQuotas, version: "v1", namespace: "default", name: "q",
          subresource: "status", body: object, kinds: .kubernetes, at: cluster.stamp))
    }
    try write(status: #"{"hard": {"pods": "2"}}"#)
    let refusal = try Self.refusal { try cluster.create(Self.pod("b")) }
    #expect(refusal == #"pods "b" is forbidden: status unknown for quota: q, resources: pods"#)
    try write(status: #"{"hard": {"pods": "2"}, "used": {"pods": "1"}}"#)
    try cluster.create(Self.pod("b"))
    #expect(try cluster.get(quota)?[path: "status", "used", "pods"] == "2")
  }

  // MARK: Usage tracking

  /// Returns the usage in a quota's status.
  private static func used(_ cluster: ControlledCluster) throws -> ByteString {
    let quota = try cluster.get("v1", "ResourceQuota", "q")
    return ResourceList(quota?[path: "status", "used"]).text
  }

  @Test("report their usage, and promptly reflect released resources")
  func controller() throws {
    var cluster = try ControlledCluster()
    var pods: [Value] = []
    for name in ["a", "b", "c"] { pods.append(try cluster.create(Self.pod(name))) }
    let quota = try cluster.create(
      Self.quota(
        "hard: {pods: '3', count/pods: '9', count/gadgets.shop.example: '1', example.com/other: '1'}"
      ))
    try cluster.settle()
    let all = "count/gadgets.shop.example=0,count/pods=3,pods=3"
    #expect(try Self.used(cluster) == all)
    #expect(
      try cluster.get(quota)?[path: "status", "hard"] == quota[path: "spec", "hard"])
    let revision = try cluster.get(quota)?[path: "metadata", "resourceVersion"]
    try cluster.settle(seconds: 3_000)
    #expect(
      try cluster.get(quota)?[path: "metadata", "resourceVersion"] == revision,
      "what is right is not written again")

    try cluster.delete(pods[0])
    var ended = try #require(try cluster.get(pods[1]))
    ended = ended.with("status", ended["status"]?.with("phase", "Succeeded"))
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .update, type: .builtIn("pods"), version: "v1", namespace: "default", name: "b",
        subresource: "status", body: ended, kinds: .kubernetes, at: cluster.stamp))
    try cluster.settle(seconds: 1)
    #expect(try Self.used(cluster) == "count/gadgets.shop.example=0,count/pods=2,pods=1")

    // Writes to the store directly, bypassing the API.
    let key = Bytes("/registry/pods/default/c".utf8)
    cluster.store.put(Bytes("/registry/pods/default/d".utf8), cluster.store.records[key]?.value)
    try cluster.settle()
    #expect(try Self.used(cluster) == "count/gadgets.shop.example=0,count/pods=3,pods=2")

    try cluster.patch(quota, #"{"spec": {"hard": {"count/pods": null, "secrets": "1"}}}"#)
    try cluster.settle(seconds: 1)
    #expect(try Self.used(cluster) == "count/gadgets.shop.example=0,pods=2,secrets=0")
    cluster.changeLeader()
    try cluster.settle()
    #expect(try Self.used(cluster) == "count/gadgets.shop.example=0,pods=2,secrets=0")
  }

  @Test("an object created concurrently with a recount is not missed")
  func race() throws {
    var cluster = try ControlledCluster()
    try cluster.create(Self.quota("hard: {pods: '9'}"))
    let changed = cluster.takeChanges()
    let step = try cluster.controllers.reconcile(
      cluster.store, changed: changed, at: cluster.stamp)
    try cluster.create(Self.pod("p"))
    #expect(step.writes.count == 1)
    for write in step.writes { _ = try cluster.store.applyCommand(write.write) }
    #expect(try Self.used(cluster) == "pods=1")
  }

  @Test("changes in other namespaces affect none of them, and few changes in their own do")
  func concern() throws {
    var cluster = try ControlledCluster()
    try cluster.create(
      "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: kube-public}, spec: {}}"
    )
    try cluster.settle()
    func create(_ name: ByteString, in namespace: ByteString) throws {
      try cluster.create(
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name), namespace: \(namespace)}}")
    }
    for name in ["a", "b"] { try create(name, in: "default") }
    var concerning = cluster.takeChanges()
    #expect(concerning == [])
    for name in ["a", "b"] {
      try create(name, in: "kube-public")
      _ = try cluster.step()
    }
    try create("c", in: "kube-public")
    concerning = cluster.takeChanges()
    #expect(concerning == [])
  }
}
