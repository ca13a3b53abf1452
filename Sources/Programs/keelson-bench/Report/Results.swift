/// The tables of one or more runs, as the data file stores them.
///
/// The file has tab-separated fields. The first field of a line says what the others are, and
/// `table` starts the next table.
struct Results: Equatable {
  struct Table: Equatable {
    var title: String
    /// The command, date, versions and machine of the run that measured the table.
    var run = ""
    var method: [String] = []
    /// The title of each plot, by file name.
    var plots: [String: String] = [:]
    var columns: [String] = []
    var rows: [[String]] = []
  }

  static let fileName = "results.tsv"

  /// Returns the title of the placeholder for a workload that could not be measured.
  static func missing(_ workload: String) -> String { "Not measured: \(workload)" }

  private(set) var tables: [Table] = []

  init() {}

  init(tsv: String) throws {
    for line in tsv.split(separator: "\n") {
      var fields = line.split(separator: "\t", omittingEmptySubsequences: false).map { String($0) }
      let kind = fields.removeFirst()
      let last = tables.count - 1
      switch (kind, fields.count, tables.isEmpty) {
      case ("table", 1, _): tables.append(Table(title: fields[0]))
      case ("run", 1, false): tables[last].run = fields[0]
      case ("method", 1, false): tables[last].method.append(fields[0])
      case ("plot", 2, false): tables[last].plots[fields[0]] = fields[1]
      case ("columns", _, false): tables[last].columns = fields
      case ("row", _, false): tables[last].rows.append(fields)
      default: throw BenchError("\(Self.fileName) has an invalid line: \(line)")
      }
    }
  }

  var tsv: String {
    tables.map { table in
      var text = Self.line("table", [table.title])
      if !table.run.isEmpty { text += Self.line("run", [table.run]) }
      for paragraph in table.method { text += Self.line("method", [paragraph]) }
      for (file, title) in table.plots.sorted(by: { $0.key < $1.key }) {
        text += Self.line("plot", [file, title])
      }
      if !table.columns.isEmpty { text += Self.line("columns", table.columns) }
      for row in table.rows { text += Self.line("row", row) }
      return text
    }.joined(separator: "\n")
  }

  /// Adds a run's tables, each in place of its earlier version or its workload's placeholder.
  /// A failed or partial workload leaves earlier results as they are.
  /// - Returns: the plots to write.
  mutating func add(_ report: Report, run: String) -> [Plot] {
    let old = tables.first { $0.title == Summary.title }?.rows ?? []
    let summary = Summary(report.findings, run: run, keeping: old).section
    let sections =
      [summary]
      + report.sections.filter { section in
        if section.isPartial { return !tables.contains { $0.title == section.title } }
        return tables.isEmpty || !section.isMissing
      }
    for section in sections {
      var table = Table(
        title: section.title, run: section.title == Summary.title ? "" : run,
        method: section.text.split(separator: "\n").map { String($0) },
        columns: section.columns, rows: section.rows)
      for plot in section.plots { table.plots["\(plot.name).svg"] = plot.title }

      let index =
        tables.firstIndex { $0.title == section.title }
        ?? tables.firstIndex { $0.title == Self.missing(section.workload) }
      if let index { tables[index] = table } else { tables.append(table) }
    }
    return sections.flatMap(\.plots)
  }

  private static func line(_ kind: String, _ fields: [String]) -> String {
    // A cell can quote a server's error, which may contain either separator.
    let cleaned = fields.map { $0.split { $0 == "\t" || $0.isNewline }.joined(separator: " ") }
    return ([kind] + cleaned).joined(separator: "\t") + "\n"
  }
}
