internal import KeelsonCertificates
internal import KeelsonHTTPTransport
internal import NIOCore
internal import Synchronization

/// The kubelets of a cluster, and their objects. Each has its own certificate and connection, 30 pods and three watches.
final class NodeFleet: Sendable {
  static let podsPerNode = 30
  private static let leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

  let count: Int
  /// The events that the kubelets' watches have received.
  let events = Atomic<Int>(0)
  private let server: KubernetesServer
  private let folder: String
  private let loop: any EventLoop
  private let clients = Mutex<[Int: KubernetesClient]>([:])
  private let leaseVersions = Mutex<[Int: String]>([:])
  /// Makes each write differ from all earlier ones.
  private let writes = Atomic<Int>(0)

  var podCount: Int { count * Self.podsPerNode }
  private var namespaceCount: Int { max(1, count / 10) }

  /// - Parameter folder: contains the CA of a `ServerSecurity`. The kubelets' certificates are written there.
  init(count: Int, of server: KubernetesServer, folder: String, on loop: any EventLoop) throws {
    (self.count, self.server, self.folder, self.loop) = (count, server, folder, loop)
    let files = CertificateDirectory(folder)
    let authority = try files.read("ca.crt", "ca.key")
    for node in 0..<count {
      let description = CertificateDescription(
        commonName: "system:node:node-\(node)", organization: "system:nodes", alternativeNames: [],
        usage: [.client], validSeconds: 86_400)
      try files.write(
        try CertificateIssuer.issue(description, by: authority), "node-\(node).crt",
        "node-\(node).key")
    }
  }

  /// Runs `body` for each number below `count`, `width` at a time. Stops early after `seconds`.
  /// - Returns: how often it ran.
  @discardableResult
  static func forEach(
    _ count: Int, width: Int = 8, seconds: Double = .infinity,
    _ body: @escaping @Sendable (Int) async throws -> Void
  ) async throws -> Int {
    let deadline = ProcessClock.now + seconds
    return try await withThrowingTaskGroup(of: Void.self) { group in
      var started = 0
      while started < count, ProcessClock.now < deadline {
        if started >= width { try await group.next() }
        group.addTask { [started] in try await body(started) }
        started += 1
      }
      try await group.waitForAll()
      return started
    }
  }

  // MARK: Connections

  /// Connects with the certificate `NAME.crt`. `root` is an administrator.
  func connect(as name: String = "root") async throws -> KubernetesClient {
    let tls = TLSConfiguration.client(
      authorityFile: server.authority, certificateFile: "\(folder)/\(name).crt",
      privateKeyFile: "\(folder)/\(name).key")
    return try await KubernetesClient(port: server.port, tls: tls, on: loop)
  }

  func connect(node: Int) async throws {
    let client = try await connect(as: "node-\(node)")
    clients.withLock { $0[node] = client }
  }

  func disconnect() async {
    for client in clients.withLock({ exchange(&$0, with: [:]) }).values { await client.close() }
  }

  /// Returns the connection of a node, or of a pod's node.
  func kubelet(_ number: Int) throws -> KubernetesClient {
    guard let client = clients.withLock({ $0[number % count] }) else {
      throw BenchError("a kubelet is not connected")
    }
    return client
  }

  // MARK: Objects

  /// Returns the namespace of a pod, which all pods of its node share.
  private func namespace(_ number: Int) -> String {
    "/api/v1/namespaces/team-\(number % count % namespaceCount)"
  }

  func pod(_ number: Int) -> String { "\(namespace(number))/pods/pod-\(number % podCount)" }

  /// Returns the lists that a kubelet watches: its pods, its Node and a ConfigMap.
  func lists(of number: Int) -> [String] {
    [
      "/api/v1/pods?fieldSelector=spec.nodeName%3Dnode-\(number % count)",
      "/api/v1/nodes?fieldSelector=metadata.name%3Dnode-\(number % count)",
      namespace(number) + "/configmaps?fieldSelector=metadata.name%3Dsettings",
    ]
  }

  /// Creates everything except the pods.
  func prepare(by client: KubernetesClient) async throws {
    /// Creates an object, unless the server's own controllers already have.
    @Sendable func ensure(_ name: String, in path: String) async throws {
      do {
        try await client.call("POST", path, #"{"metadata":{"name":"\#(name)"}}"#)
      } catch let error as KubernetesClient.StatusError where error.status == 409 {}
    }
    try await ensure("kube-node-lease", in: "/api/v1/namespaces")
    try await Self.forEach(namespaceCount) { [self] number in
      try await ensure("team-\(number)", in: "/api/v1/namespaces")
      try await ensure("settings", in: namespace(number) + "/configmaps")
      try await ensure("default", in: namespace(number) + "/serviceaccounts")
    }
    try await Self.forEach(count) { [self] node in
      try await client.call("POST", "/api/v1/nodes", #"{"metadata":{"name":"node-\#(node)"}}"#)
      try await writeLease("POST", Self.leases, of: node, by: client)
    }
  }

  func createPod(_ number: Int, by client: KubernetesClient) async throws {
    let body = """
      {"metadata":{"name":"pod-\(number)","labels":{"app":"app-\(number / Self.podsPerNode)","tier":"front"}},\
      "spec":{"nodeName":"node-\(number % count)","containers":[{"name":"main","image":"registry.example/web:1",\
      "ports":[{"containerPort":8080}],"envFrom":[{"configMapRef":{"name":"settings"}}],\
      "resources":{"requests":{"cpu":"100m","memory":"64Mi"}}}]}}
      """
    try await client.call("POST", namespace(number) + "/pods", body)
  }

  // MARK: Requests of kubelets

  func watch(node: Int, after revision: String) async throws {
    for path in lists(of: node) {
      try await kubelet(node).watch(path, after: revision) {
        self.events.add(1, ordering: .relaxed)
      }
    }
  }

  func renewLease(_ number: Int) async throws {
    try await writeLease(
      "PUT", "\(Self.leases)/node-\(number % count)", of: number % count, by: kubelet(number))
  }

  func patchPodStatus(_ number: Int) async throws {
    try await kubelet(number).call(
      "PATCH", pod(number) + "/status", #"{"status":{"phase":"Running",\#(conditions())}}"#)
  }

  func patchNodeStatus(_ number: Int) async throws {
    try await kubelet(number).call(
      "PATCH", "/api/v1/nodes/node-\(number % count)/status", #"{"status":{\#(conditions())}}"#)
  }

  private func conditions() -> String {
    #""conditions":[{"type":"Ready","status":"True","message":"report \#(writes.add(1, ordering: .relaxed).newValue)"}]"#
  }

  private func writeLease(
    _ method: String, _ path: String, of node: Int, by client: KubernetesClient
  ) async throws {
    let microseconds = 100_000 + writes.add(1, ordering: .relaxed).newValue % 900_000
    let body = """
      {"metadata":{"name":"node-\(node)","resourceVersion":"\(leaseVersions.withLock { $0[node] } ?? "")"},\
      "spec":{"holderIdentity":"node-\(node)","leaseDurationSeconds":40,"renewTime":"2026-01-01T00:00:00.\(microseconds)Z"}}
      """
    let version = try await client.resourceVersion(method, path, body)
    leaseVersions.withLock { $0[node] = version }
  }

  /// Waits until the kubelets have received `total` events, and fails if they get fewer or more.
  func expectEvents(_ total: Int) async throws {
    let deadline = ProcessClock.now + 60
    while events.load(ordering: .relaxed) < total, ProcessClock.now < deadline {
      try await Task.sleep(for: .milliseconds(2))
    }
    let received = events.load(ordering: .relaxed)
    guard received == total else {
      throw BenchError("\(server.name): \(received) events, for \(total) changes")
    }
  }
}
