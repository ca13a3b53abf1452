import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonSerialization

@Suite("Controllers: system objects")
struct SystemControllerTests {
  @Test("a new cluster has its namespaces, classes and the kubernetes service")
  func start() throws {
    let cluster = try ControlledCluster()
    let names = ["default", "kube-node-lease", "kube-public", "kube-system"]
    #expect(cluster.names(in: "namespaces") == names)
    #expect(cluster.names(in: "serviceaccounts") == names.map { "\($0)/default" })
    #expect(
      cluster.names(in: "priorityclasses") == ["system-cluster-critical", "system-node-critical"])
    let service = try #require(try cluster.get("v1", "Service", "kubernetes"))
    #expect(service[path: "spec", "clusterIP"] == "10.0.0.1")
    let slice = try #require(
      try cluster.get("discovery.k8s.io/v1", "EndpointSlice", "kubernetes"))
    #expect(slice.list("endpoints").map { $0["addresses"] }.count == 2)
    #expect(slice.list("ports").first?["port"] == 6443)
    #expect(try cluster.get("v1", "Endpoints", "kubernetes")?.list("subsets").count == 1)
    #expect(cluster.refusals == [])
    let identities = Set(
      cluster.store.records.values.compactMap { ObjectMetadata($0.value)?.uid })
    #expect(identities.count == cluster.store.records.count)
  }

  @Test("the service is re-created, and points to the members")
  func heal() throws {
    var cluster = try ControlledCluster()
    let service = try #require(try cluster.get("v1", "Service", "kubernetes"))
    let slice = try #require(
      try cluster.get("discovery.k8s.io/v1", "EndpointSlice", "kubernetes"))
    try cluster.delete(service)
    try cluster.patch(slice, #"{"endpoints": []}"#)
    try cluster.settle()
    #expect(try cluster.get(service)?["spec"] == service["spec"])
    #expect(try cluster.get(slice)?["endpoints"] == slice["endpoints"])
    var description = ControlledCluster.description
    description.serverAddresses = ["192.0.2.7"]
    cluster.controllers = ObjectControllers(description)
    try cluster.settle()
    let moved = try #require(try cluster.get(slice))
    #expect(moved.list("endpoints").map { $0["addresses"] } == [.array(["192.0.2.7"])])
    let log = cluster.log
    cluster.controllers = ObjectControllers(description)
    try cluster.settle()
    #expect(cluster.log == log, "what is right is not written again")
  }

  @Test("a member's record has format 1, and only addresses that Endpoints may have")
  func members() throws {
    let stored = Bytes(#"{"address":"192.0.2.9","format":1,"port":6443}"#.utf8)
    #expect(ServerRecord(address: "192.0.2.9", port: 6_443)?.encoded == stored)
    #expect(ServerRecord(stored)?.address == "192.0.2.9")
    #expect(ServerRecord(Bytes(#"{"address":"192.0.2.9","format":2,"port":6443}"#.utf8)) == nil)
    for address in ["127.0.0.1", "0.0.0.0", "169.254.1.1", "fe80::1", "example.com"] {
      #expect(ServerRecord(address: address, port: 6_443) == nil)
    }
  }

  @Test("extension API servers get the client CA")
  func clientAuthority() throws {
    var cluster = try ControlledCluster()
    let map = try #require(
      try cluster.get("v1", "ConfigMap", "extension-apiserver-authentication", in: "kube-system"))
    let certificates = Value.string(ControlledCluster.description.rootCertificates)
    #expect(map[path: "data", "client-ca-file"] == certificates)
    #expect(map[path: "data", "requestheader-allowed-names"] == "[]")

    try cluster.patch(
      map, #"{"data": {"client-ca-file": "", "requestheader-allowed-names": "[\"a\"]"}}"#)
    try cluster.settle()
    let merged = map["data"]?.with("requestheader-allowed-names", #"["a","front-proxy-client"]"#)
    #expect(try cluster.get(map)?["data"] == merged)
  }

  @Test(
    "the work of kube-apiserver and kube-controller-manager is left to them while they hold their leases"
  )
  func others() throws {
    var cluster = try ControlledCluster()
    func hold(_ name: ByteString, seconds: Int) throws {
      try cluster.create(
        """
        apiVersion: coordination.k8s.io/v1
        kind: Lease
        metadata: {name: \(name), namespace: kube-system}
        spec: {holderIdentity: a, leaseDurationSeconds: \(seconds), renewTime: "\(
          Timestamp.text(cluster.time).dropLast()).000000Z"}
        """)
    }
    func others(after seconds: Int64) throws -> [Bool] {
      var leases = ControlPlaneLeases()
      let others = try leases.poll(in: cluster.store, at: cluster.time + seconds)
      return [others.hasAPIServer, others.hasControllerManager]
    }
    #expect(try others(after: 0) == [false, false])
    try hold("kube-controller-manager", seconds: 15)
    #expect(try others(after: 0) == [false, true])
    try hold("apiserver-abc", seconds: 3600)
    #expect(try others(after: 14) == [true, true])
    #expect(try others(after: 15) == [true, false])
    #expect(try others(after: 3600) == [false, false])

    let map = try #require(
      try cluster.get("v1", "ConfigMap", RootCertificatePublisher.name, in: "kube-system"))
    try cluster.patch(map, #"{"data": {"ca.crt": "another"}}"#)
    var both = OtherControlPlane()
    both.hasAPIServer = true
    cluster.controllers = ObjectControllers(ControlledCluster.description, alongside: both)
    try cluster.settle()
    #expect(try cluster.get(map)?[path: "data", "ca.crt"] == "another")
    cluster.controllers = ObjectControllers(ControlledCluster.description)
    try cluster.settle()
    #expect(try cluster.get(map)?["data"] == map["data"])
  }

  @Test(
    "a lease is held as long as it is renewed, whatever its holder's clock says",
    arguments: [-90, 90])
  func clocks(skew: Int64) throws {
    var cluster = try ControlledCluster()
    func lease(_ seconds: Int64) -> ByteString {
      let time = Timestamp.text(cluster.time + seconds + skew).dropLast()
      return #"{"spec": {"holderIdentity": "a", "renewTime": "\#(time).000000Z"}}"#
    }
    let made = try cluster.create(
      """
      apiVersion: coordination.k8s.io/v1
      kind: Lease
      metadata: {name: kube-controller-manager, namespace: kube-system}
      spec: {leaseDurationSeconds: 15}
      """)
    var leases = ControlPlaneLeases()
    var held: [Bool] = []
    for second in 0..<40 as Range<Int64> {
      // It is renewed every two seconds, until its holder fails.
      if second <= 20, second % 2 == 0 { try cluster.patch(made, lease(second)) }
      let others = try leases.poll(in: cluster.store, at: cluster.time + second)
      held.append(others.hasControllerManager)
    }
    // At the first observation only the clocks are available.
    #expect(held[2...34].allSatisfy { $0 })
    #expect(!held[35...].contains(true))
  }

  @Test(
    "the service matches the one that kube-apiserver creates",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func recorded() throws {
    let wanted = try #require(
      try RecordedExchange.all().flatMap(\.objects).first {
        $0["kind"] == "Service" && $0[path: "metadata", "name"] == "kubernetes"
      })
    var description = ControlledCluster.description
    description.serverPort = wanted.list("spec", "ports").first?.number("targetPort") ?? 0
    var cluster = try ControlledCluster()
    try cluster.delete(try #require(try cluster.get("v1", "Service", "kubernetes")))
    cluster.controllers = ObjectControllers(description)
    try cluster.settle()
    let found = try #require(try cluster.get("v1", "Service", "kubernetes"))
    #expect(Recordings.difference(wanted["spec"] ?? .null, found["spec"] ?? .null) == nil)
    for field in ["labels", "managedFields"] {
      let text = Recordings.masked(wanted[path: "metadata", field]?.jsonText ?? "")
      let masked = try Value(json: Bytes(text.utf8))
      #expect(Recordings.difference(masked, found[path: "metadata", field] ?? .null) == nil)
    }
  }

  @Test("a key determines the kind of its object")
  func keys() {
    var kinds = ResourceTable.kubernetes
    kinds.define(Samples.definition)
    for (key, kind) in [
      ("/registry/pods/a/b", "Pod"), ("/registry/services/specs/a/b", "Service"),
      ("/registry/services/endpoints/a/b", "Endpoints"), ("/registry/minions/a", "Node"),
      ("/registry/shop.example/gadgets/a/b", "Gadget"), ("/registry/shop.example/others/a", nil),
      ("/registry/pods", nil), ("/other/pods/a/b", nil), ("", nil),
    ] {
      #expect(kinds.type(ofKey: Bytes(key.utf8))?.kind == kind, "\(key)")
    }
  }

  // MARK: Time

  @Test("events expire an hour after their last change, whichever member leads")
  func events() throws {
    var cluster = try ControlledCluster()
    func event(_ name: ByteString) throws -> Value {
      let time = Timestamp.text(cluster.time)
      return try cluster.create(
        """
        {apiVersion: v1, kind: Event, metadata: {name: \(name), namespace: default}, \
        involvedObject: {kind: Pod, namespace: default, name: p}, lastTimestamp: "\(time)"}
        """)
    }
    let first = try event("first")
    let second = try event("second")
    cluster.time += 3_000
    let last = Timestamp.text(cluster.time)
    try cluster.patch(second, #"{"count": 2, "lastTimestamp": "\#(last)"}"#)
    try cluster.settle(seconds: 500)
    #expect(try cluster.get(first) != nil)
    cluster.changeLeader()
    try cluster.settle(seconds: 200)
    #expect(try cluster.get(first) == nil && cluster.get(second) != nil)
    try cluster.settle(seconds: 3_000)
    #expect(try cluster.get(second) == nil)
  }

  @Test("a finished job is deleted after its TTL")
  func finishedJobs() throws {
    var cluster = try ControlledCluster()
    let job = try cluster.create(
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: j}
      spec:
        ttlSecondsAfterFinished: 100
        template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}
      """)
    try cluster.settle(seconds: 1_000)
    #expect(try cluster.get(job) != nil)
    let time = Timestamp.text(cluster.time)
    var done = try #require(try cluster.get(job))
    let conditions = try ["SuccessCriteriaMet", "Complete"].map {
      try yaml("{type: \($0), status: 'True', lastTransitionTime: '\(time)'}")
    }
    done = done.with(
      "status",
      try yaml("{startTime: '\(time)', completionTime: '\(time)'}")
        .with("conditions", .array(conditions)))
    _ = try cluster.store.applyCommand(
      WriteRequest(
        .update, type: .builtIn("jobs"), version: "v1", namespace: "default", name: "j",
        subresource: "status", body: done, kinds: .kubernetes, at: cluster.stamp))
    try cluster.settle(seconds: 90)
    #expect(try cluster.get(job) != nil)
    try cluster.settle(seconds: 20)
    #expect(try cluster.get(job) == nil)
  }

  // MARK: The flag

  @Test("controllers are disabled by name")
  func selection() throws {
    var cluster = try ControlledCluster(ControllerSelection("-garbagecollector"))
    let owner = try cluster.create("{apiVersion: v1, kind: ConfigMap, metadata: {name: owner}}")
    let object = try cluster.create(
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}", ownedBy: owner)
    try cluster.delete(owner)
    try cluster.settle()
    #expect(try cluster.get(object) != nil)
    #expect(cluster.names(in: "serviceaccounts/default") == ["default"])
    let few = try ControllerSelection("namespace, garbage-collector-controller")
    #expect(few.includes(GarbageCollector.self) && few.includes(EventExpiry.self))
    #expect(!few.includes(ServiceAccountController.self))
    #expect(try ControllerSelection("namespace,*").includes(ServiceAccountController.self))
    #expect(try ControllerSelection("") == .apiServerOnly)
    let failure = #expect(throws: ControllerSelection.Failure.self) {
      try ControllerSelection("-nothing")
    }
    #expect(failure?.message.contains("garbagecollector") ?? false)
  }
}
