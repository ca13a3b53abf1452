internal import HTTPTransport
internal import Primitives

struct LeaseWorkload: Workload {
  let id = "lease"

  func run(_ bench: Bench) async throws {
    var section = Report.Section(
      title: "Leases",
      text: """
        Clients grant leases of ten minutes, and renew leases. Each stream renews one lease, and \
        waits for the response before the next renewal.
        """
    )
    let grants = [(1, 1), (10, 10)].map { connections, depth in
      LoadRow(
        "lease-grant-\(connections)x\(depth)", "grant", connections, depth, keys: 0, valueBytes: 0)
    }
    // Nodes renew at a fixed rate, each on its own connection. The closed loop shows the maximum throughput.
    let loads: [(Int, Int, Pace, bar: String?)] = [
      (1, 1, .closed, nil), (100, 1, .open(perSecond: 1_000), "lease-cpu-open"),
      (10, 10, .closed, "lease-cpu"),
    ]
    let renewals = loads.map { connections, depth, pace, bar in
      LoadRow(
        "lease-keepalive-\(connections)x\(depth)", "keep-alive", connections, depth, pace: pace,
        keys: 0, valueBytes: 0, streamMethod: Methods.leaseKeepAlive,
        cpuBar: bar)
    }
    try await bench.withServers { servers in
      await bench.measure(renewals, servers, into: &section) { row, server in
        try await RenewalTraffic.granted(
          on: server, clients: row.shape.connections * row.shape.depth)
      }
      await bench.measure(grants, servers, into: &section) { _, _ in GrantTraffic() }
    }
    bench.report.add(section)
  }
}

/// Lease grants with server-chosen IDs.
final class GrantTraffic: Traffic {
  private let grant = Requests.leaseGrant(seconds: 600)
  let writes = 0

  func request(_ client: Int) -> (method: String, message: Bytes) { (Methods.leaseGrant, grant) }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    (Responses.number(2, response) ?? 0) > 0
  }
}

/// Renewals of one lease for each client.
final class RenewalTraffic: Traffic {
  private let renewals: [Bytes]
  let writes = 0

  private init(_ renewals: [Bytes]) { self.renewals = renewals }

  static func granted(on server: RunningServer, clients: Int) async throws -> RenewalTraffic {
    let connection = try await server.connect()
    let traffic = try await granted(on: connection, clients: clients)
    await connection.close()
    return traffic
  }

  /// Grants a lease for each client.
  static func granted(
    on connection: ClientConnection, clients: Int
  ) async throws -> RenewalTraffic {
    var renewals: [Bytes] = []
    for _ in 0..<clients {
      let response = try await connection.unary(
        Methods.leaseGrant, message: Requests.leaseGrant(seconds: 600))
      guard let lease = Responses.number(2, response) else {
        throw BenchError("no lease was granted")
      }
      renewals.append(Requests.leaseKeepAlive(lease))
    }
    return RenewalTraffic(renewals)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    (Methods.leaseKeepAlive, renewals[client])
  }

  /// The response for an expired lease has no TTL.
  func isCorrect(_ response: Bytes, _ client: Int) -> Bool { Responses.number(3, response) == 600 }
}
