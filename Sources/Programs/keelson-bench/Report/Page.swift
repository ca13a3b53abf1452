/// Renders results as Markdown.
struct Page {
  /// The beginnings of the titles of the tables that the short page shows.
  private static let featured = [
    Summary.title, "Failover", "Planned restarts", "Kubelets in a", "A cluster of",
    Results.missing(""),
  ]

  let results: Results
  /// The folder of the data file and the plots, relative to the page. Without one, the page shows
  /// every table.
  let folder: String?

  var markdown: String {
    var runs: [String] = []
    func number(_ run: String) -> String {
      let index = runs.firstIndex(of: run) ?? runs.count
      if index == runs.count { runs.append(run) }
      return "\(index + 1)"
    }

    var blocks = ["# Benchmarks"]
    var others: [String] = []
    for var table in results.tables {
      let plots = table.plots.sorted { $0.key < $1.key }.compactMap { plot in
        folder.map { "[\(plot.value)](\($0)/\(plot.key))" }
      }
      guard folder == nil || Self.featured.contains(where: { table.title.hasPrefix($0) }) else {
        others.append((["- \(table.title)"] + plots).joined(separator: "; "))
        continue
      }

      blocks += ["## \(table.title)"] + table.method
      if table.title == Summary.title {
        table.rows = table.rows.map { Array($0.dropLast()) + [number($0.last ?? "")] }
      } else {
        blocks.append("From [run \(number(table.run))](#runs).")
      }
      if !table.columns.isEmpty { blocks.append(Self.table(table.columns, table.rows)) }
      blocks += plots.map { "!\($0)" }
    }

    if let folder, !others.isEmpty {
      let link = "[\(Results.fileName)](\(folder)/\(Results.fileName))"
      blocks += ["## All tables", "\(link) also has these tables, each with its method and run:"]
      blocks.append(others.joined(separator: "\n"))
    }
    let list = runs.enumerated().map { "\($0.offset + 1). \($0.element)" }
    blocks += ["## Method", Self.method, "## Runs", list.joined(separator: "\n")]
    return blocks.joined(separator: "\n\n") + "\n"
  }

  /// - Parameter textColumns: how many columns are aligned to the left.
  static func table(_ columns: [String], _ rows: [[String]], textColumns: Int = 1) -> String {
    let rule = columns.indices.map { $0 < textColumns ? "---" : "---:" }
    return ([columns, rule] + rows).map { "| " + $0.joined(separator: " | ") + " |" }
      .joined(separator: "\n")
  }

  private static let method = """
    `make bench` writes this page. `make bench BENCH="--etcd PATH"` compares with another etcd.

    Unless a table says otherwise, each server is a single member. Both have the same flags and \
    disk, and sync every write. They run at the same time, and get the load in alternating \
    *windows*, each with a warm-up. Figures are medians over the windows.

    "10 × 32" means 10 connections with 32 requests in flight on each. In a *closed* loop, a \
    client waits for each response. An *open* loop sends at a fixed rate, and measures latency \
    from when a request was due.

    CPU is the time of all the server's threads, per request. Prefer it to throughput, which also \
    depends on the load generator, one thread on the same machine. Revisions, values, \
    transaction results and events are checked; a wrong response turns its row into an error.
    """
}
