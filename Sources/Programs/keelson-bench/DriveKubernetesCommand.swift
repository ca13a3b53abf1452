internal import ArgumentParser
internal import NIOCore
internal import NIOPosix

/// Sends a fixed number of requests to a running member's Kubernetes API, for external profiling.
struct DriveKubernetesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drive-kubernetes",
    abstract:
      "Sends a number of requests to the Kubernetes API of a member that is already running.",
    discussion: """
      The objects are in the namespace load. The command fails if a response is wrong. It first \
      creates the objects that it needs. So compare two runs with different numbers of requests to \
      find the cost of one request.
      """)

  enum Kind: String, ExpressibleByArgument, CaseIterable {
    /// Gets a pod.
    case get
    /// Lists 100 pods as JSON.
    case list
    /// Lists 100 pods as protobuf.
    case protobuf
    /// Creates a pod.
    case pod
    /// Creates a ConfigMap of 1 KiB.
    case map
    /// Renews a node's Lease with a full update, as the kubelet does.
    case lease
    /// Renews a node's Lease with a patch.
    case patch
    /// Creates Secrets, with one watch per connection.
    case watch
  }

  @Option(help: "The member's data folder.")
  var data: String

  @Option(help: "The port of its Kubernetes API on this machine.")
  var port: Int

  @Option(help: "What to send: \(Kind.allCases.map(\.rawValue).joined(separator: ", ")).")
  var kind = Kind.get

  @Option(help: "How many connections there are, with one request at a time on each.")
  var connections = 4

  @Option(help: "How many requests, or events.")
  var requests = 100

  func validate() throws {
    guard (1...10_000).contains(connections) else {
      throw ValidationError("--connections: 1 to 10000")
    }
    guard requests >= connections, requests <= 100_000_000 else {
      throw ValidationError("--requests: as many as there are connections, or more")
    }
  }

  func run() async throws {
    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    let (connector, _) = try await KubernetesConnector.whenReady(on: loop) {
      try KubernetesConnector(data: data, port: port)
    }
    let preparer = try await connector.connect(on: loop)
    try await KubernetesObjects.prepare(preparer)
    for request in preparation { _ = try await preparer.call(request) }
    // The server would close the other connections, if they were silent during a slow preparation.
    let clients = try await [preparer] + connector.connect(connections - 1, on: loop)

    // New objects need names that no earlier run has used.
    let first = Int(ProcessClock.now * 1e3) % 1_000_000_000 * 1_000
    if kind == .watch {
      let watchGroup = try await KubernetesWatchGroup.start(clients, on: loop)
      let writer = try await connector.connect(on: loop)
      try await watchGroup.tell(of: requests / connections, from: first, by: writer)
      for client in clients + [writer] { client.close() }
      return
    }
    if kind == .lease {
      try await KubernetesRenewals.run(requests, clients, on: loop)
      for client in clients { client.close() }
      return
    }
    var number = 0
    let status = kind == .pod || kind == .map ? 201 : 200
    let load = KubernetesLoad(clients, on: loop, status: status) {
      number += 1
      return number > requests ? nil : request(first + number)
    }
    load.start()
    try await load.wait()
    for client in clients { client.close() }
  }

  private var preparation: [KubernetesRequest] {
    switch kind {
    case .get: [KubernetesObjects.pod(0)]
    case .list, .protobuf: (0..<100).map(KubernetesObjects.pod)
    case .lease, .patch: KubernetesObjects.newLeases
    case .pod, .map, .watch: []
    }
  }

  private func request(_ number: Int) -> KubernetesRequest {
    let page = KubernetesObjects.pods + "?limit=100"
    return switch kind {
    case .get: KubernetesRequest("GET", KubernetesObjects.pods + "/p0")
    case .lease: KubernetesRequest("GET", KubernetesObjects.lease(of: number))
    case .list: KubernetesRequest("GET", page)
    case .protobuf:
      KubernetesRequest("GET", page, accept: "application/vnd.kubernetes.protobuf")
    case .pod: KubernetesObjects.pod(number)
    case .map: KubernetesObjects.configMap(number)
    case .patch: KubernetesObjects.patch(number)
    case .watch: KubernetesObjects.secret(number)
    }
  }
}
