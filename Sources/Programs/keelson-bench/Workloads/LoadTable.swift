/// One row of a load table.
struct LoadRow: Sendable {
  /// The ID for `--only` and for the summary.
  let id: String
  let title: String
  let shape: LoadShape
  /// The number of windows per server; nil for the default.
  let windows: Int?

  /// - Parameter group: the start of the ID, whose end is the shape.
  init(_ group: String, _ title: String, _ connections: Int, _ depth: Int, windows: Int? = nil) {
    id = "\(group)-\(connections)x\(depth)"
    self.title = title
    self.windows = windows
    shape = LoadShape(connections: connections, depth: depth)
  }
}

extension Bench {
  /// Measures the selected rows in order, on the same servers, and adds a line for each server.
  ///
  /// A failed row shows its error, and the next row still runs.
  func measure<Target: MeasuredTarget>(
    _ rows: [LoadRow], _ servers: [Target], into table: inout Table,
    _ traffic: (LoadShape, Target) async throws -> any Traffic
  ) async {
    table.columns = [
      "load", "connections × streams", "server", "CPU µs", "per second", "p50 µs", "p99 µs",
      "resident MiB",
    ]
    if !rows.allSatisfy({ wants($0.id) }) { table.isPartial = true }
    for row in rows where wants(row.id) {
      let load = [row.title, "\(row.shape)"]
      do {
        guard hasTime else { throw BenchError("out of time") }
        let results = try await alternate(servers, row.shape, windows: isQuick ? nil : row.windows)
        {
          try await traffic(row.shape, $0)
        }
        for (server, windows) in zip(servers, results) {
          table.rows.append(load + [server.name] + Self.cells(windows))
        }
        let cpu = results.map(\.serverMicroseconds)
        report.findings[row.id] = Finding(values: cpu, unit: "µs")
        log("\(row.id): CPU \(cpu.map(\.brief).joined(separator: " against ")) µs")
      } catch {
        log("\(row.id): \(error)")
        report.failures[row.id] = "\(error)"
        table.rows.append(load + ["error: \(error)"])
      }
    }
  }

  private static func cells(_ windows: Windows) -> [String] {
    let others = [
      windows.rate, windows.median { $0.quantile(0.5) }, windows.median { $0.quantile(0.99) },
      windows.median(\.memory.residentMebibytes),
    ]
    return [windows.serverMicroseconds.brief] + others.map { $0.rounded(to: 0) }
  }
}
