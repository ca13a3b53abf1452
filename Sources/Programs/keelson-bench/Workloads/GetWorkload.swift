internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Reads of single keys.
struct GetWorkload: Workload {
  let id = "get"

  func run(_ bench: Bench) async throws {
    var table = Table(
      title: "Gets", text: "Each get reads one random key of 1 KiB. There are no writes.")
    let keys = KeySpace("get", count: bench.defaultKeys, valueBytes: 1_024)
    try await bench.withServers { servers in
      for server in servers { try await bench.fill(server, keys) }
      for isSerializable in [false, true] {
        let kind = isSerializable ? "serializable" : "linearizable"
        let rows = [(1, 1), (10, 10), (100, 1)].map {
          LoadRow("get-\(kind)", "get, \(kind)", $0, $1)
        }
        await bench.measure(rows, servers, into: &table) { shape, server in
          try await Self.traffic(
            server, keys, isSerializable: isSerializable, clients: shape.clients)
        }
      }
    }
    bench.report.add(table)
  }

  /// Returns reads of up to 1,000 keys. Each expected response is read once, and checked against the value that was
  /// put.
  static func traffic(
    _ server: RunningServer, _ keys: KeySpace, isSerializable: Bool = false, clients: Int
  ) async throws -> ReadTraffic {
    let connection = try await server.connect()
    var order = KeyOrder(seed: 7)
    var pairs: [ReadTraffic.Pair] = []
    for _ in 0..<min(keys.count, 1_000) {
      let key = keys.key(order.next(below: keys.count))
      let request = Requests.range(key, isSerializable: isSerializable)
      let response = try await connection.unary(Methods.range, message: request)
      guard holds(response, key, keys.value) else {
        throw BenchError("\(server.name) does not return what was put")
      }
      pairs.append((request, response))
    }
    await connection.close()
    return ReadTraffic(pairs, clients: clients)
  }

  /// Whether a RangeResponse has a count of 1, and contains the key and the value. Swift 6.3 crashes if it inlines
  /// this into an asynchronous function.
  @inline(never)
  private static func holds(_ response: Bytes, _ key: Bytes, _ value: Bytes) -> Bool {
    Responses.number(4, response) == 1 && response.contains(key) && response.contains(value)
  }
}
