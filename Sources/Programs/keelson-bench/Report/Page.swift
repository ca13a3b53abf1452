/// Renders results as Markdown.
struct Page {
  let results: Results
  /// The path of the summary's plot, relative to the page.
  var plot: String?
  /// Why workloads of this run have no results, by their ID.
  var failures: [String: String] = [:]

  var markdown: String {
    var runs: [String] = []
    func number(_ run: String) -> String {
      let index = runs.firstIndex(of: run) ?? runs.count
      if index == runs.count { runs.append(run) }
      return "\(index + 1)"
    }

    var blocks = ["# Benchmarks"]
    for var table in results.tables {
      blocks += ["## \(table.title)"] + table.method
      let isSummary = table.title == Summary.title
      if isSummary {
        table.rows = table.rows.map { Array($0.dropLast()) + [number($0.last ?? "")] }
      } else {
        blocks.append("From [run \(number(table.run))](#runs).")
      }
      if !table.columns.isEmpty { blocks.append(Self.table(table.columns, table.rows)) }
      if isSummary, let plot { blocks.append("![\(Summary.plotTitle)](\(plot))") }
    }
    for (workload, reason) in failures.sorted(by: <) {
      blocks += ["## Not measured: \(workload)", "This part of the run has failed: \(reason)."]
    }

    let list = runs.enumerated().map { "\($0.offset + 1). \($0.element)" }
    blocks += ["## Method", Self.method]
    blocks += ["## Runs", list.joined(separator: "\n")]
    return blocks.joined(separator: "\n\n") + "\n"
  }

  private static func table(_ columns: [String], _ rows: [[String]]) -> String {
    let rule = columns.indices.map { $0 == 0 ? "---" : "---:" }
    return ([columns, rule] + rows).map { "| " + $0.joined(separator: " | ") + " |" }
      .joined(separator: "\n")
  }

  private static let method = """
    `make bench` writes this page. `make bench BENCH="--etcd PATH"` compares with another etcd. \
    `make bench BENCH="--only NAME --keep"` repeats the tables of a run, and keeps the others. \
    [Real-sized objects](benchmarks/objects.md) have a page of their own.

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
