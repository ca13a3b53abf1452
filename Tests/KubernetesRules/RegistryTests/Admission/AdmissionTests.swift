import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Built-in admission of new objects")
struct AdmissionTests {
  private static func pod(_ container: ByteString = "", _ spec: ByteString = "") -> Value {
    json(
      #"{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {\#(spec)"#
        + #""containers": [{"name": "c", "image": "i:1"\#(container)}]}}"#)
  }

  @Test("a pod gets a service account and its token, unless either opts out")
  func accounts() throws {
    var store = ObjectServer()
    let pod = store.post(Self.pod()).received
    #expect(pod.string("spec", "serviceAccountName") == "default")
    let volume = pod.list("spec", "volumes").first?.string("name") ?? ""
    #expect(volume.hasPrefix("kube-api-access-"))
    #expect(pod.list("spec", "containers")[0].list("volumeMounts").first?.string("name") == volume)
    var other = ObjectServer()
    let plain = other.post(Self.pod("", #""automountServiceAccountToken": false, "#)).received
    #expect(plain.list("spec", "volumes").isEmpty)
    let refusal = store.post(Self.pod("", #""serviceAccountName": "x", "#)).refusal
    #expect(refusal?.message.contains("serviceaccount \"x\" not found") == true)
  }

  @Test("a namespace's limit ranges supply defaults, and are enforced")
  func limits() throws {
    var store = ObjectServer()
    let range = json(
      #"{"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "l"}, "spec": {"limits": ["#
        + #"{"type": "Container", "default": {"cpu": "1"}, "max": {"cpu": "2"}}, "#
        + #"{"type": "Pod", "max": {"cpu": "1500m"}, "maxLimitRequestRatio": {"cpu": "2"}}]}}"#)
    #expect(store.post(range).status == 201)
    func refusal(_ limit: ByteString, _ request: ByteString) throws -> ByteString {
      let resources =
        #", "resources": {"limits": {"cpu": "\#(limit)"}, "requests": {"cpu": "\#(request)"}}"#
      return store.post(Self.pod(resources), parameters: "?dryRun=All").refusal?.message ?? ""
    }
    #expect(try refusal("1", "1") == "")
    #expect(try refusal("3", "2").contains("maximum cpu usage per Container is 2, but limit is 3"))
    #expect(try refusal("1600m", "1").contains("per Pod is 1500m, but limit is 1600m"))
    #expect(try refusal("1", "300m").contains("provided ratio is 3.333333"))
    #expect(try refusal("1E", "1n").contains("provided ratio is 1000000000000000"))
    let pod = store.post(Self.pod()).received
    #expect(pod.list("spec", "containers")[0].string("resources", "limits", "cpu") == "1")
  }

  @Test("a namespace enforces a Pod Security level on its pods")
  func security() throws {
    var store = ObjectServer()
    let namespace = json(
      #"{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "n", "labels": "#
        + #"{"pod-security.kubernetes.io/enforce": "baseline", "#
        + #""pod-security.kubernetes.io/warn": "restricted"}}}"#)
    #expect(store.post(namespace).status == 201)
    store.create("v1", "ServiceAccount", "default", in: "n")
    func post(_ container: ByteString, _ spec: ByteString) throws -> ObjectServer.Outcome {
      let pod = Self.pod(container, spec).withMetadata { $0["namespace"] = "n" }
      return store.post(pod, parameters: "?dryRun=All")
    }
    let plain = try post("", "")
    #expect(plain.status == 201 && plain.warnings.count == 1)
    let refused = try post(
      #", "ports": [{"containerPort": 1, "hostPort": 2}], "securityContext": "#
        + #"{"capabilities": {"add": ["SYS_ADMIN"]}}"#, #""hostPID": true, "#)
    #expect(
      refused.refusal?.message
        == "pods \"p\" is forbidden: violates PodSecurity \"baseline:latest\": non-default "
        + "capabilities (container \"c\" must not include \"SYS_ADMIN\" in "
        + "securityContext.capabilities.add), host namespaces (hostPID=true), hostPort (container "
        + "\"c\" uses hostPort 2)")
    let safe = try post(
      #", "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}"#,
      #""securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}}, "#)
    #expect(safe.warnings.isEmpty)
  }

  @Test("services get free ClusterIPs and NodePorts until none are left")
  func allocator() throws {
    var store = ObjectServer()
    store.allocator = ServiceAllocator(ranges: ["10.1.2.0/29"], ports: 30_000...30_003)
    func post(_ name: ByteString, _ spec: ByteString = "") throws -> ObjectServer.Outcome {
      store.post(
        json(
          #"{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "\#(name)"}, "spec": "#
            + #"{\#(spec)"type": "NodePort", "ports": [{"port": 80}]}}"#))
    }
    var addresses: Set<ByteString> = []
    var ports: Set<Int64> = []
    for index in 0..<4 {
      let service = try post("s\(index)").received
      addresses.insert(service.string("spec", "clusterIP"))
      ports.insert(service.list("spec", "ports")[0].number("nodePort"))
    }
    #expect(addresses.count == 4 && addresses.allSatisfy { $0.hasPrefix("10.1.2.") })
    #expect(ports == [30_000, 30_001, 30_002, 30_003])
    let taken = try post("t", "\"clusterIP\": \"\(addresses.first ?? "")\", ")
    #expect(taken.refusal?.message.contains("provided IP is already allocated") == true)
  }

  @Test("ClusterIPs keep their bitmap short, and fill a whole range")
  func addressWindow() throws {
    var random = SplitMix64(seed: 1)
    func allocate(_ count: Int, in range: ByteString) -> ServiceAllocator {
      var allocator = ServiceAllocator(ranges: [range])
      for _ in 0..<count {
        let target = WriteTarget(
          type: .builtIn("services"), version: "v1", namespace: "n", name: "s", kinds: .kubernetes,
          options: WriteOptions(), stamp: RequestStamp(seconds: 0, random: UInt128(random.next())))
        guard let address = allocator.freeAddress(in: allocator.usable[0], target) else { break }
        var claims = ServiceAllocations()
        claims.addresses = [address]
        allocator.markAllocated(claims)
      }
      return allocator
    }

    let large = allocate(4_000, in: "10.96.0.0/12")
    #expect(large.allocatedAddresses.count == 4_000)
    #expect(large.ranges[0].taken.number().count < 1_000)
    #expect(allocate(300, in: "10.1.2.0/24").allocatedAddresses.count == 254)
  }

  @Test("allocations are recorded where kube-apiserver records them")
  func ranges() throws {
    var store = ObjectServer()
    store.allocator = ServiceAllocator(ranges: ["10.1.2.0/24"])
    func record(_ name: ByteString) throws -> Value? {
      try store.records[Bytes("/registry/ranges/\(name)".utf8)]
        .map { try ObjectCodec.decode($0.value).value }
    }
    func post(_ name: ByteString, _ spec: ByteString) throws {
      let service = #"{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "\#(name)"}, "#
      let outcome = store.post(json(service + #""spec": {\#(spec), "ports": [{"port": 80}]}}"#))
      try #require(outcome.status == 201, "\(outcome.received.jsonText)")
    }
    try post("a", #""clusterIP": "10.1.2.1""#)
    #expect(try record("serviceips")?["range"] == "10.1.2.0/24")
    #expect(try record("serviceips")?["data"] == .string(ByteString(Base64.encoded([1]))))
    #expect(try record("servicenodeports") == nil)
    try post("b", #""clusterIP": "10.1.2.10""#)
    #expect(try record("serviceips")?["data"] == .string(ByteString(Base64.encoded([2, 1]))))
    try post("c", #""type": "NodePort", "clusterIP": "10.1.2.11""#)
    #expect(try record("servicenodeports")?["range"] == "30000-32767")
    // The first addresses and ports are reserved for static allocation.
    let port = try #require(store.allocator.allocatedPorts.first)
    #expect(port >= 30_086)
    try post("d", #""type": "ClusterIP""#)
    let last = try #require(store.get("v1", "Service", "d", in: "default"))
    #expect(IPAddress(last.string("spec", "clusterIP")).map { $0.bits & 255 > 16 } == true)
  }

  private static func service(_ name: ByteString, _ spec: ByteString) -> Value {
    json(
      #"{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "\#(name)"}, "#
        + #""spec": {\#(spec), "ports": [{"port": 80}]}}"#)
  }

  @Test(
    "a service and its IPAddress objects are created and deleted together",
    arguments: ["DELETE", "PATCH"])
  func addressObjects(method: ByteString) throws {
    var store = ObjectServer()
    func object(_ key: ByteString) -> Value? {
      store.records[Bytes("/registry/\(key)".utf8)].flatMap { StoredValue($0.value).object }
    }
    func ports() -> Bytes? {
      object("ranges/servicenodeports").flatMap { Base64.decoded($0.string("data")) }
    }
    let web = Self.service("web", #""type": "NodePort", "clusterIP": "10.0.3.4""#)
    #expect(store.post(web).status == 201)
    let address = try #require(object("ipaddresses/10.0.3.4"))
    #expect(address.string("spec", "parentRef", "resource") == "services")
    #expect(address.string("spec", "parentRef", "namespace") == "default")
    #expect(address.string("spec", "parentRef", "name") == "web")
    #expect(address.string("metadata", "labels", "ipaddress.kubernetes.io/ip-family") == "IPv4")
    #expect(ports()?.contains { $0 != 0 } == true)
    // An ExternalName service has neither a ClusterIP nor a NodePort.
    let body = #"{"spec": {"type": "ExternalName", "externalName": "a.b"}}"#
    let outcome = store.handle(
      .init(
        method: method, path: "/api/v1/namespaces/default/services/web",
        body: method == "PATCH" ? Bytes(body.utf8) : [],
        contentType: "application/merge-patch+json"))
    #expect(outcome.status == 200, "\(outcome.received.jsonText)")
    #expect(object("ipaddresses/10.0.3.4") == nil)
    #expect(ports()?.allSatisfy { $0 == 0 } == true)
  }

  @Test("an address that another server has allocated is not given to another service")
  func foreignAddresses() throws {
    var store = ObjectServer()
    func note(_ address: ByteString, _ parent: ByteString) {
      let object =
        #"{"apiVersion": "networking.k8s.io/v1", "kind": "IPAddress", "metadata": {"name": "\#(address)"}, "#
        + #""spec": {"parentRef": \#(parent)}}"#
      #expect(store.post(json(object)).status == 201)
    }
    func post(_ name: ByteString, _ address: ByteString) -> ByteString {
      store.post(Self.service(name, #""clusterIP": "\#(address)""#)).refusal?.message ?? ""
    }
    note("10.0.3.4", #"{"resource": "services", "namespace": "default", "name": "web"}"#)
    note("10.0.3.5", #"{"resource": "services", "namespace": "default", "name": "web"}"#)
    note("10.0.3.6", #"{"group": "example.com", "resource": "gates", "name": "web"}"#)
    #expect(post("other", "10.0.3.4").hasSuffix("provided IP is already allocated"))
    #expect(post("web", "10.0.3.4").isEmpty)
    // The service was never created, so the server that reserved the address has given up.
    store.time += 60
    #expect(post("other", "10.0.3.5").isEmpty)
    #expect(post("third", "10.0.3.6").hasSuffix("provided IP is already allocated"))
  }

  private static func service(_ name: ByteString, with spec: ByteString) -> Value {
    json(
      #"{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "\#(name)"}, "spec": {\#(spec)}}"#
    )
  }

  private static let isFull = "Internal error occurred: failed to allocate a"

  @Test("a NodePort belongs to one service, whichever field names it")
  func nodePorts() throws {
    var store = ObjectServer()
    store.allocator = ServiceAllocator(ranges: ["10.1.2.0/24"], ports: 30_000...30_003)
    func post(_ name: ByteString, _ spec: ByteString) -> ObjectServer.Outcome {
      store.post(Self.service(name, with: spec))
    }
    func patch(_ member: ByteString) -> ObjectServer.Outcome {
      store.handle(
        .init(
          method: "PATCH", path: "/api/v1/namespaces/default/services/checked",
          body: Bytes(#"{"spec": {\#(member)}}"#.utf8), contentType: "application/merge-patch+json")
      )
    }
    let both = post(
      "both",
      #""type": "NodePort", "ports": [{"name": "a", "port": 53, "protocol": "UDP"}, "#
        + #"{"name": "b", "port": 53, "protocol": "TCP", "nodePort": 30001}]"#)
    #expect(both.received.list("spec", "ports").map { $0["nodePort"] } == [30_001, 30_001])

    let balanced = #""type": "LoadBalancer", "allocateLoadBalancerNodePorts": false, "#
    let named = post("named", balanced + #""ports": [{"port": 80, "nodePort": 30001}]"#)
    #expect(
      named.refusal?.message.hasSuffix(
        "spec.ports[0].nodePort: Invalid value: 30001: provided port is already allocated") == true)
    let local = balanced + #""externalTrafficPolicy": "Local", "ports": [{"port": 80}]"#
    #expect(
      post("other", local + #", "healthCheckNodePort": 30001"#).refusal?.message
        == "Internal error occurred: failed to allocate requested HealthCheck NodePort 30001: "
        + "provided port is already allocated")
    let checked = post("checked", local + #", "healthCheckNodePort": 30002"#)
    #expect(checked.status == 201, "\(checked.received.jsonText)")
    // The port is kept when the update omits it, and cannot be changed.
    let kept = patch(#""healthCheckNodePort": null"#).received
    #expect(kept.number("spec", "healthCheckNodePort") == 30_002)
    #expect(
      patch(#""healthCheckNodePort": 30003"#).refusal?.message.hasSuffix(
        "spec.healthCheckNodePort: Forbidden: field is immutable") == true)

    let plain = #""type": "NodePort", "ports": [{"port": 80}]"#
    #expect(post("a", plain).status == 201 && post("b", plain).status == 201)
    #expect(post("c", plain).refusal?.message == Self.isFull + " nodePort: range is full")
  }

  @Test("all addresses of a range but its first and last are allocated, recently used ones last")
  func wholeRange() throws {
    var store = ObjectServer()
    store.allocator = ServiceAllocator(ranges: ["10.1.2.0/29"])
    func post(_ name: ByteString, _ spec: ByteString = "") -> ObjectServer.Outcome {
      store.post(Self.service(name, with: #"\#(spec)"ports": [{"port": 80}]"#))
    }
    for end in ["10.1.2.0", "10.1.2.7"] {
      let message = post("end", #""clusterIP": "\#(end)", "#).refusal?.message
      #expect(message?.hasSuffix("does not match the current range") == true)
    }
    // Another server has deleted their services, and is about to delete these objects.
    for number in 1...5 {
      let object =
        #"{"apiVersion": "networking.k8s.io/v1", "kind": "IPAddress", "metadata": {"name": "10.1.2.\#(number)"}, "#
        + #""spec": {"parentRef": {"resource": "services", "namespace": "x", "name": "x"}}}"#
      #expect(store.post(json(object)).status == 201)
    }
    store.time += 60
    let addresses = (0..<6).map { post("s\($0)").received.string("spec", "clusterIP") }
    #expect(addresses.first == "10.1.2.6" && Set(addresses).count == 6, "\(addresses)")
    #expect(post("last").refusal?.message == Self.isFull + " serviceIP: range is full")
  }

  @Test("a service cannot take an allocated address by spelling it differently")
  func otherWays() throws {
    var store = ObjectServer()
    store.allocator = ServiceAllocator(ranges: ["fd00::/108"])
    func refusal(_ name: ByteString, _ spec: ByteString) -> ByteString {
      store.post(Self.service(name, spec)).refusal?.message ?? ""
    }
    #expect(refusal("one", #""clusterIP": "fd00::5""#).isEmpty)
    #expect(refusal("two", #""clusterIP": "fd00:0::5""#).hasSuffix("already allocated"))
    let list = #"["None", "fd00::5"]"#
    #expect(
      refusal("three", #""clusterIP": "None", "clusterIPs": \#(list)"#).hasSuffix(
        "'None' must be the first and only value"))
    func cost(_ count: Int) -> Double {
      let many = Array(repeating: #""10.0.0.1""#, count: count).joined(separator: ",")
      return processorTime {
        let message = refusal("many", #""clusterIPs": [\#(many)]"#)
        #expect(message.contains("may only hold up to 2 values"))
      }
    }
    // Linear work grows by a factor of 50, and quadratic work by 2,500.
    #expect(cost(20_000) / cost(400) < 400)
    // Such a service may have been stored earlier.
    let claims = ServiceAllocations(
      json(#"{"spec": {"clusterIP": "None", "clusterIPs": \#(list)}}"#))
    #expect(claims.isEmpty)
    #expect(
      refusal("four", #""ipFamilies": ["IPv4", "IPv6"], "ipFamilyPolicy": "RequireDualStack""#)
        .contains("this cluster is not configured for dual-stack services"))
  }

  @Test("a service with a finalizer releases all its allocations when it is finally deleted")
  func heldService() throws {
    var store = ObjectServer()
    let service = Self.service("web", #""type": "LoadBalancer", "clusterIP": "10.0.3.4""#)
      .withMetadata { $0["finalizers"] = .array(["service.kubernetes.io/load-balancer-cleanup"]) }
    #expect(store.post(service).status == 201)
    let path = "/api/v1/namespaces/default/services/web"
    #expect(store.handle(.init(method: "DELETE", path: path)).status == 200)
    let address = Bytes("/registry/ipaddresses/10.0.3.4".utf8)
    #expect(store.records[address] != nil)
    // Cloud controllers do this through the service's status.
    let outcome = store.handle(
      .init(
        method: "PATCH", path: path + "/status",
        body: Bytes(#"{"metadata": {"finalizers": null}}"#.utf8),
        contentType: "application/merge-patch+json"))
    #expect(outcome.status == 200, "\(outcome.received.jsonText)")
    #expect(store.get(service) == nil)
    #expect(store.records[address] == nil)
    let ports = try #require(store.records[Bytes("/registry/ranges/servicenodeports".utf8)])
    let data = StoredValue(ports.value).object?.string("data") ?? ""
    #expect(Base64.decoded(data)?.allSatisfy { $0 == 0 } == true)
  }

  @Test("the allocation records of two services are never identical")
  func distinctRecords() throws {
    var allocator = ServiceAllocator(ranges: ["10.1.2.0/24"])
    for key in allocator.rangeKeys { allocator.rangeStates[key] = .changed(at: .zero) }
    let service = json(
      #"{"spec": {"clusterIP": "10.1.2.1", "clusterIPs": ["10.1.2.1"], "ports": [{"nodePort": 30080}]}}"#
    )
    let records = (1...2).flatMap {
      allocator.related(
        to: service, replacing: nil, at: RequestStamp(seconds: 1, random: UInt128($0)))
    }
    #expect(records.count == 6 && Set(records.map(\.value)).count == 6)
  }

  @Test("addresses are written in canonical form")
  func addresses() {
    for text in ["10.0.0.1", "::", "::1", "fd00::", "2001:db8::1:0:0:1", "1:2:3:4:5:6:7:8"] {
      #expect(IPAddress(text)?.text == text)
    }
    #expect(IPAddress("2001:0db8:0:0:1:0:0:1")?.text == "2001:db8::1:0:0:1")
    #expect(IPAddress("1:0:3:4:5:6:7:8")?.text == "1:0:3:4:5:6:7:8")
  }

  @Test("a group of an IPv6 address has no sign", arguments: ["2001:+db8::-0", "::+1", "::-0"])
  func signedGroups(text: ByteString) {
    #expect(IPAddress(text) == nil)
    #expect(IPRange(text + "/64") == nil)
  }
}
