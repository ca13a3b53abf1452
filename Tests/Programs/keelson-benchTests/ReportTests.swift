import ArgumentParser
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import keelson_bench

@Suite("Figures and their formatting", .release)
struct ReportTests {
  @Test("a table with only some of its rows does not replace the whole one")
  func partial() {
    var results = Results()
    for (run, isPartial) in [("first", true), ("second", false), ("third", true)] {
      var (report, table) = (Report(), Table(title: "Puts"))
      table.isPartial = isPartial
      report.add(table)
      results.add(report, run: run)
      #expect(results.tables.last?.run == (run == "third" ? "second" : run))
    }
  }

  @Test("a quantile is within 2% of the true value")
  func quantiles() {
    var histogram = Histogram()
    #expect(histogram.quantile(0.5).isNaN)
    for value: Int64 in 1...100_000 { histogram.add(value * 1_000) }
    for (share, expected) in [(0.5, 50_000.0), (0.99, 99_000), (0.999, 99_900), (1, 100_000)] {
      #expect(abs(histogram.quantile(share) / expected - 1) < 0.02)
    }
    var other = Histogram()
    for value: Int64 in [-5, 0, 1, 63, 64, 65, .max] { other.add(value) }
    #expect(other.count == 7 && other.quantile(0.5) == 0.063)
    #expect(other.quantile(1) > 9e15)
  }

  @Test("a call that never gets a response counts as slower than all others")
  func endless() {
    var histogram = Histogram()
    for _ in 0..<98 { histogram.add(1_000) }
    histogram.addIncomplete(1)
    #expect(histogram.quantile(0.98) < 1.1 && histogram.quantile(0.99) == .infinity)
  }

  @Test("a run that measures a part replaces this part of an earlier document, and nothing else")
  func replacement() throws {
    var first = Report()
    first.findings["get-linearizable-10x10"] = Finding(values: [1, 5], unit: "µs")
    first.findings["put-1k-10x10"] = Finding(values: [2, 6], unit: "µs")
    first.add(Table(title: "Puts", text: "Old puts."))
    first.add(Table(title: "Gets", text: "Old gets.", columns: ["a"], rows: [["1"]]))
    var old = Results()
    old.add(first, run: "Monday")

    var second = Report()
    second.findings["put-1k-10x10"] = Finding(values: [2, 8], unit: "µs")
    // Without a peer, there is nothing for the summary to compare.
    second.findings["get-linearizable-10x10"] = Finding(values: [3], unit: "µs")
    second.add(Table(title: "Failover", text: "New."))
    second.add(Table(title: "Puts", text: "New.", columns: ["a"], rows: [["2"]]))
    var new = try Results(tsv: old.tsv)
    #expect(new == old)
    new.add(second, run: "Friday")

    #expect(new.tables.map(\.title) == ["Summary", "Puts", "Gets", "Failover"])
    #expect(new.tables.map(\.run) == ["", "Friday", "Monday", "Friday"])
    #expect(new.tables[0].rows.map { $0.suffix(2) } == [["5.0", "Monday"], ["4.0", "Friday"]])
    let page = Page(results: new, failures: ["get": "out of time"]).markdown
    #expect(page.contains("## Not measured: get\n\nThis part of the run has failed: out of time."))
  }

  @Test("separators in a cell do not damage the data file, and a damaged file is refused")
  func dataFile() throws {
    var report = Report()
    report.add(.init(title: "Puts", text: "", columns: ["", "a"], rows: [["x\ty\nz", ""]]))
    var results = Results()
    results.add(report, run: "Monday")
    #expect(try Results(tsv: results.tsv).tables[1].rows == [["x y z", ""]])
    #expect(throws: BenchError.self) { try Results(tsv: "row\t1\n") }
  }

  @Test("the published page shows the published data")
  func published() throws {
    let file: String = #filePath
    let root: String = file.split(separator: "/").dropLast(4).joined(separator: "/")
    let results = try Results(tsv: SystemFile.read("/\(root)/docs/benchmarks/results.tsv"))
    let page = Page(results: results, plot: "benchmarks/summary.svg")
    #expect(page.markdown == SystemFile.read("/\(root)/docs/benchmarks.md"))
    let plot = Summary.plot(results.tables[0].rows)
    #expect(plot == SystemFile.read("/\(root)/docs/benchmarks/summary.svg"))
  }

  @Test("numbers are written with their significant digits")
  func numbers() {
    #expect([0.123, 12.34, 1234.5].map(\.brief) == ["0.12", "12.3", "1235"])
    #expect(Double.nan.brief == "–")
    #expect([3, 1, 2].median == 2 && [4.0, 1].median == 2.5 && [Double]().median.isNaN)
  }

  @Test("every group of rows can be selected separately")
  func choice() {
    let bench = Bench(
      programs: [], folder: "", only: ["put-1k"], isQuick: true, port: 1, deadline: 0)
    #expect(bench.wants("put-1k-10x10") && bench.wants("put-1k"))
    #expect(!bench.wants("put-256-10x10") && !bench.wants("get-linearizable-1x1"))
    #expect(!bench.hasTime)
  }
}
