internal import Primitives

/// Measures the cost of a small unary call: a repeated Range of one small key.
struct TransportWorkload: Workload {
  let id = "transport"

  func run(_ bench: Bench) async throws {
    var section = Report.Section(
      title: "The transport: a small unary call",
      text: """
        Each request is a Range of one key of 24 bytes, with a value of 16 bytes.
        """)
    let keys = KeySpace("transport", count: 1, valueBytes: 16)
    try await bench.withServers { servers in
      for server in servers { try await bench.fill(server, keys) }
      for isSerializable in [true, false] {
        let kind = isSerializable ? "serializable" : "linearizable"
        let rows = [(1, 1), (1, 32), (16, 32)].map { connections, depth in
          let bar = isSerializable && depth > 1 ? "transport-\(connections)x\(depth)" : nil
          return LoadRow(
            "transport-\(kind)-\(connections)x\(depth)", "Range, \(kind)", connections, depth,
            keys: 1, valueBytes: 16, cpuBar: bar)
        }
        await bench.measure(rows, servers, into: &section) { row, server in
          try await GetWorkload.traffic(
            server, keys, isSerializable: isSerializable,
            clients: row.shape.connections * row.shape.depth)
        }
      }
    }
    bench.report.add(section)
  }
}
