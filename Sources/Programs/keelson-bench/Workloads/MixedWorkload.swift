internal import HTTPTransport
internal import NIOCore
internal import Primitives
internal import Synchronization

/// A typical Kubernetes load: node Lease renewals, pod updates, gets and lists, with 50 watches.
struct MixedWorkload: Workload {
  let id = "mixed"

  private static let watches = 50

  func run(_ bench: Bench) async throws {
    let rate = 2_000
    let pods = bench.isQuick ? 500 : 5_000
    var section = Report.Section(
      title: "A mixed Kubernetes load",
      text: """
        Requests come at a fixed rate, on 10 × 10 streams. Of 100 requests, 40 update one of \
        \(pods) pods (1 KiB), 30 update the lease of a node (256 B), 25 get a pod, and 5 list a \
        page of 100 pods. Updates are transactions, as in a kube-apiserver. \(Self.watches) \
        clients on 10 connections watch all pods, and must see every change. The CPU time is for \
        one request, with its share of the events.
        """)
    let row = LoadRow(
      "mixed", "mixed", 10, 10, pace: .open(perSecond: rate), keys: pods, valueBytes: 1_024)
    try await bench.withServers { servers in
      var watchGroup: [WatchGroup] = []
      for server in servers {
        watchGroup.append(
          try await WatchGroup.start(server, prefix: MixedTraffic.pods, count: Self.watches, on: 10)
        )
      }
      var traffics: [MixedTraffic] = []
      await bench.measure([row], servers, into: &section) { row, _ in
        let traffic = MixedTraffic(clients: row.shape.connections * row.shape.depth, pods: pods)
        traffics.append(traffic)
        return traffic
      }
      for (follower, traffic) in zip(watchGroup, traffics) {
        let changes = try await bench.loop.submit { traffic.podChanges }.get()
        try await follower.wait(events: changes * Self.watches)
        await follower.end()
      }
    }
    bench.report.add(section)
  }
}

/// Watches that count their events.
final class WatchGroup: @unchecked Sendable {
  private var connections: [ClientConnection] = []
  private var streams: [ClientCallbackStream] = []
  private let counters = Mutex((created: 0, events: 0, ended: 0))
  private let name: String

  private init(_ name: String) { self.name = name }

  /// Opens `count` watches on a prefix, spread over new connections, each on its own stream.
  static func start(
    _ server: RunningServer, prefix: Bytes, count: Int, on connections: Int,
    onEvents: @escaping @Sendable (Int) -> Void = { _ in }
  ) async throws -> WatchGroup {
    try await start(
      server.connect(connections), of: server.name, prefix: prefix, count: count,
      onEvents: onEvents)
  }

  /// Opens the watches on existing connections, which `end()` closes.
  static func start(
    _ connections: [ClientConnection], of name: String, prefix: Bytes, count: Int,
    onEvents: @escaping @Sendable (Int) -> Void = { _ in }
  ) async throws -> WatchGroup {
    let watchGroup = WatchGroup(name)
    watchGroup.connections = connections
    let request = Requests.watch(prefix, end: Requests.end(ofPrefix: prefix))
    for number in 0..<count {
      let stream = connections[number % connections.count].openStream(Methods.watch) {
        [weak watchGroup] message in
        let events = Responses.occurrences(of: 11, message)
        watchGroup?.counters.withLock { counters in
          if events == 0 { counters.created += 1 }
          counters.events += events
        }
        if events > 0 { onEvents(events) }
      } onEnd: { [weak watchGroup] _ in
        watchGroup?.counters.withLock { $0.ended += 1 }
      }
      stream.send(request)
      watchGroup.streams.append(stream)
    }
    try await watchGroup.wait("watches") { $0.created >= count }
    return watchGroup
  }

  /// Waits until the watches have received exactly `events` events in total.
  func wait(events: Int) async throws {
    try await wait("events, \(events) expected,") { $0.events >= events }
    let seen = counters.withLock { $0.events }
    guard seen == events else { throw BenchError("\(name): \(seen) events, \(events) expected") }
  }

  private func wait(
    _ what: String, _ condition: ((created: Int, events: Int, ended: Int)) -> Bool
  ) async throws {
    let deadline = ProcessClock.now + 20 + Double(streams.count) / 1_000
    while true {
      let now = counters.withLock { $0 }
      if condition(now) { return }
      guard now.ended == 0 else { throw BenchError("\(name) has ended \(now.ended) watches") }
      guard ProcessClock.now < deadline else {
        throw BenchError("\(name): \(what) do not come: \(now)")
      }
      try await Task.sleep(for: .milliseconds(2))
    }
  }

  /// Cancels all watches, and closes their connections.
  func end() async {
    for stream in streams { stream.cancel() }
    for connection in connections { await connection.close() }
  }
}

/// The requests of `MixedWorkload`.
final class MixedTraffic: Traffic, @unchecked Sendable {
  static let pods = Bytes("/registry/pods/".utf8)
  private static let leases = Bytes("/registry/leases/".utf8)

  private enum Kind {
    case pod
    case lease
    case get
    case list
  }

  private struct Client {
    var pods: [Int64]
    var lease: Int64 = 0
    var kind = Kind.pod
    var index = 0
  }

  private let podValue = KeySpace(count: 1, valueBytes: 1_024).value
  private let leaseValue = KeySpace(count: 1, valueBytes: 256).value
  private let podList = Requests.range(
    MixedTraffic.pods, end: Requests.end(ofPrefix: MixedTraffic.pods), limit: 100)
  private var clients: [Client]
  private var turn = 0
  private(set) var podChanges = 0
  private(set) var writes = 0

  init(clients: Int, pods: Int) {
    self.clients = [Client](
      repeating: Client(pods: [Int64](repeating: 0, count: max(1, pods / clients))), count: clients)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    turn += 1
    // 37 and 100 are coprime, so the request kinds are interleaved evenly.
    let draw = turn * 37 % 100
    let index = turn / 100 % clients[client].pods.count
    let known = clients[client].pods[index]
    clients[client].index = index
    let key = Self.pods + Bytes("ns-\(client % 10)/pod-\(client)-\(index)".utf8)
    clients[client].kind =
      draw < 40 || (draw < 95 && draw >= 70 && known == 0)
      ? .pod : draw < 70 ? .lease : draw < 95 ? .get : .list
    switch clients[client].kind {
    case .pod: return (Methods.transaction, write(key, podValue, known))
    case .lease:
      let name = Self.leases + Bytes("kube-node-lease/node-\(client)".utf8)
      return (Methods.transaction, write(name, leaseValue, clients[client].lease))
    case .get: return (Methods.range, Requests.range(key, limit: 1))
    case .list: return (Methods.range, podList)
    }
  }

  private func write(_ key: Bytes, _ value: Bytes, _ revision: Int64) -> Bytes {
    revision == 0
      ? Requests.create(key, value) : Requests.update(key, value, at: revision)
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    switch clients[client].kind {
    case .get: return Responses.number(4, response) == 1 && response.count > podValue.count
    case .list: return Responses.revision(response) != nil
    case .pod, .lease:
      guard Responses.number(2, response) == 1, let revision = Responses.revision(response) else {
        return false
      }
      writes += 1
      if clients[client].kind == .lease {
        clients[client].lease = revision
      } else {
        clients[client].pods[clients[client].index] = revision
        podChanges += 1
      }
      return true
    }
  }
}
