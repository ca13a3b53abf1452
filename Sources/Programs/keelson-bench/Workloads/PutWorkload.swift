/// Puts of random keys, for several numbers of clients and value sizes.
struct PutWorkload: Workload {
  let id = "put"

  func run(_ bench: Bench) async throws {
    var table = Table(
      title: "Puts", text: "Each put replaces one of \(bench.defaultKeys) keys at random.")
    for (valueBytes, name) in [(1_024, "1k"), (256, "256"), (10_240, "10k")] {
      let shapes = [(1, 1), (10, 1), (10, 10), (100, 1), (100, 10)]
      let rows = shapes.map { LoadRow("put-\(name)", "put \(valueBytes) B", $0, $1) }
      guard rows.contains(where: { bench.wants($0.id) }) else {
        table.isPartial = true
        continue
      }
      let keys = KeySpace("put", count: bench.defaultKeys, valueBytes: valueBytes)
      try await bench.withServers { servers in
        await bench.measure(rows, servers, into: &table) { _, _ in PutTraffic(keys) }
      }
    }
    bench.report.add(table)
  }
}
