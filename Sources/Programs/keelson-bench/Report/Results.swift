/// The tables of one or more runs, as the data file stores them.
///
/// The file has tab-separated fields. The first field of a line says what the others are, and
/// `table` starts the next table.
struct Results: Equatable {
  static let fileName = "results.tsv"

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
      // Earlier releases listed the plots of a table.
      case ("plot", 2, false): break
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
      if !table.columns.isEmpty { text += Self.line("columns", table.columns) }
      for row in table.rows { text += Self.line("row", row) }
      return text
    }.joined(separator: "\n")
  }

  /// Adds a run's tables, each in place of its earlier version. A partial table replaces nothing.
  mutating func add(_ report: Report, run: String) {
    let earlier = tables.first { $0.title == Summary.title }?.rows ?? []
    replace(with: Summary.table(report.findings, run: run, keeping: earlier))
    for var table in report.tables {
      if table.isPartial, tables.contains(where: { $0.title == table.title }) { continue }
      table.run = run
      replace(with: table)
    }
  }

  private mutating func replace(with table: Table) {
    if let index = tables.firstIndex(where: { $0.title == table.title }) {
      tables[index] = table
    } else {
      tables.append(table)
    }
  }

  private static func line(_ kind: String, _ fields: [String]) -> String {
    // A cell can quote a server's error, which may contain either separator.
    let cleaned = fields.map { $0.split { $0 == "\t" || $0.isNewline }.joined(separator: " ") }
    return ([kind] + cleaned).joined(separator: "\t") + "\n"
  }
}
