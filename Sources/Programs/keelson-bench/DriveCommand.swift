internal import ArgumentParser
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOPosix

/// Sends a fixed number of requests to a running server, for external profiling such as instruction counts.
struct DriveCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drive",
    abstract: "Sends a number of requests to a server that is already running.",
    discussion: """
      The keys are below /registry/drive/. The command fails if a response is wrong. With --kind \
      watch, each call in flight is a watch, and --requests is the number of events: a put is one \
      event for each watch.
      """)

  enum Kind: String, ExpressibleByArgument, CaseIterable {
    case get
    case put
    case update
    case renew
    case watch
  }

  @Option(help: "HOST:PORT of the server.")
  var server: String

  @Option(help: "What to send: \(Kind.allCases.map(\.rawValue).joined(separator: ", ")).")
  var kind = Kind.get

  @Option(help: "Connections x calls in flight on each, for example 10x10.")
  var load = LoadShape(connections: 10, depth: 10)

  @Option(help: "How many requests.")
  var requests = 10_000

  @Option(help: "Bytes of the values.")
  var valueBytes = 1_024

  func validate() throws {
    guard (1...1_000_000_000).contains(requests) else {
      throw ValidationError("--requests: 1 or more")
    }
    guard (1...1_000_000).contains(valueBytes) else {
      throw ValidationError("--value-bytes: 1 to 1000000")
    }
    _ = try endpoint()
  }

  private func endpoint() throws -> Endpoint {
    let url = SplitURL(ByteString(server))
    guard let port = url.portNumber else { throw ValidationError("--server: HOST:PORT") }
    return .tcp(host: String(url.host), port: port)
  }

  func run() async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    var connections: [ClientConnection] = []
    for _ in 0..<load.connections {
      connections.append(try await ClientConnection.connect(to: endpoint(), group: group))
    }
    let clients = load.clients
    if kind == .watch { return try await follow(connections, clients: clients) }
    let run = LoadRun(
      connections: connections, loop: group.next(), clients: clients,
      streamMethod: kind == .renew ? Methods.leaseKeepAlive : nil,
      traffic: try await traffic(connections[0], clients: clients))
    try await run.start(requests: requests)
    try await run.drain(seconds: 600)
    for connection in connections { await connection.close() }
  }

  /// Opens a watch per client, and sends each put after all watches have received the previous event.
  private func follow(_ connections: [ClientConnection], clients: Int) async throws {
    let keys = KeySpace("drive", count: 100, valueBytes: valueBytes)
    let writer = connections[0]
    let watchGroup = try await WatchGroup.start(
      connections, of: server, prefix: keys.prefix, count: clients)
    for number in 1...max(1, requests / clients) {
      let request = Requests.put(keys.key(number % keys.count), keys.value)
      _ = try await writer.unary(Methods.put, message: request)
      try await watchGroup.wait(events: number * clients)
    }
    await watchGroup.end()
  }

  private func traffic(_ connection: ClientConnection, clients: Int) async throws -> any Traffic {
    let keys = KeySpace("drive", count: 100, valueBytes: valueBytes)
    switch kind {
    case .put: return PutTraffic(keys)
    case .update: return UpdateTraffic(clients: clients, keys: 1_000)
    case .renew: return try await RenewalTraffic.granted(on: connection, clients: clients)
    case .watch: throw BenchError("watches have no requests of their own")
    case .get:
      var pairs: [ReadTraffic.Pair] = []
      for number in 0..<10 {
        let put = keys.put(number, template: keys.putTemplate)
        _ = try await connection.unary(Methods.put, message: put)
      }
      for number in 0..<10 {
        let request = Requests.range(keys.key(number))
        pairs.append((request, try await connection.unary(Methods.range, message: request)))
      }
      return ReadTraffic(pairs, clients: clients)
    }
  }
}
