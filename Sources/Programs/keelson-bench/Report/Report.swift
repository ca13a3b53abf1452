/// A table of the document, with its method.
struct Table: Equatable, Sendable {
  var title: String
  /// How the figures were measured, one paragraph to an element.
  var method: [String]
  var columns: [String]
  var rows: [[String]]
  /// The command, date, versions and machine of the run that measured the table.
  var run = ""
  /// Whether `--only` has left out rows, so that it must not replace an earlier table.
  var isPartial = false

  init(title: String, text: String = "", columns: [String] = [], rows: [[String]] = []) {
    self.title = title
    self.columns = columns
    self.rows = rows
    method = text.split(separator: "\n").map { String($0) }
  }
}

/// One figure, for Keelson and, if one was measured, for its peer.
struct Finding: Sendable {
  /// Keelson's value comes first.
  var values: [Double]
  var unit: String

  var cells: [String] { values.map { "\($0.brief) \(unit)" } }
  /// The peer's value, divided by Keelson's.
  var ratio: String? { values.count == 2 ? (values[1] / values[0]).rounded(to: 1) : nil }
}

/// A row that compares Keelson with kube-apiserver.
struct ComparedRow: Sendable {
  /// The ID by which the summary refers to the row.
  var id: String?
  var title: String
  var finding: Finding
}

/// Collects the results of a run.
struct Report: Sendable {
  private(set) var tables: [Table] = []
  /// The figures that the summary may show, by row ID.
  var findings: [String: Finding] = [:]
  /// Why workloads have no results, by their ID.
  var failures: [String: String] = [:]

  mutating func add(_ table: Table) { tables.append(table) }

  mutating func addComparison(title: String, text: String, rows: [ComparedRow]) {
    var table = Table(
      title: title, text: text, columns: ["", "keelson", "kube-apiserver and etcd", "ratio"])
    for row in rows {
      let rest = row.finding.ratio.map { ["1/\($0)"] } ?? ["–", "–"]
      table.rows.append([row.title] + row.finding.cells + rest)
      if let id = row.id { findings[id] = row.finding }
    }
    add(table)
  }
}
