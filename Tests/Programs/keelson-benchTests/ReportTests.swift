import Primitives
import Testing

@testable import keelson_bench

@Suite("Figures and their formatting")
struct ReportTests {
  @Test("a table with only some of its rows does not replace the whole one")
  func partial() {
    var results = Results()
    for (run, isPartial) in [("first", true), ("second", false), ("third", true)] {
      var (report, section) = (Report(), Report.Section(title: "Puts", text: ""))
      section.isPartial = isPartial
      report.add(section)
      _ = results.add(report, run: run)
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
    histogram.add(other)
    #expect(histogram.count == 100_007)
  }

  @Test("a call that never gets a response counts as slower than all others")
  func endless() {
    var histogram = Histogram()
    for _ in 0..<98 { histogram.add(1_000) }
    histogram.addIncomplete(1)
    #expect(histogram.quantile(0.98) < 1.1 && histogram.quantile(0.99) == .infinity)
  }

  @Test("each target reports whether it was reached, by its own measure")
  func bars() throws {
    var report = Report()
    report.note("cpu-put-10x10", ours: 10, theirs: 50, unit: "µs")
    report.note("rate-put", ours: 29, theirs: 10, unit: "/s")
    report.note("compaction-ratio", ours: 1.3, theirs: 4, unit: "×")
    let lines = report.bars.split(separator: "\n")
    #expect(lines.contains { $0.hasPrefix("| server CPU per put") && $0.contains("1/5.00 | met") })
    #expect(lines.contains { $0.contains("2.90×") && $0.contains("not met") })
    #expect(lines.count == 5 && lines.count { $0.hasSuffix("| not met |") } == 2)
    #expect(Set(PerformanceTarget.all.map(\.id)).count == PerformanceTarget.all.count)
  }

  @Test("the short page links to the tables and plots that it leaves out")
  func document() {
    var report = Report()
    let plot = Plot(
      name: "p", title: "a < b & c", shape: .lines, labels: ["1", "2"],
      series: [.init(name: "keelson", values: [1, .nan]), .init(name: "etcd", values: [2, 3])])
    report.add(
      .init(
        title: "First", text: "Words.", columns: ["a", "b"], rows: [["1", "2"]], plots: [plot]))
    report.add(.init(title: "Failover", text: "Kills.", columns: ["c"], rows: [["3"]]))
    var results = Results()
    _ = results.add(report, run: "Monday")
    let short = Page(results: results, folder: "b").markdown
    #expect(short.contains("Kills.\n\nFrom [run 1](#runs).\n\n| c |\n| --- |\n| 3 |\n"))
    #expect(short.contains("\n- First; [a < b & c](b/p.svg)\n"))
    #expect(!short.contains("| 1 | 2 |"))
    #expect(short.hasSuffix("## Runs\n\n1. Monday\n"))
    #expect(Page(results: results, folder: nil).markdown.contains("| 1 | 2 |"))
    #expect(plot.svg.contains("a &lt; b &amp; c") && plot.svg.hasSuffix("</svg>\n"))
    #expect(!plot.svg.contains("nan"))
  }

  @Test("a run that measures a part replaces this part of an earlier document, and nothing else")
  func replacement() throws {
    var first = Report()
    first.note("cpu-get-10x10", ours: 1, theirs: 5, unit: "µs")
    first.note("cpu-put-10x10", ours: 2, theirs: 6, unit: "µs")
    first.add(.init(title: "Puts", text: "Old puts."))
    first.workload = "neighbours"
    first.addMissing(because: "requests get no response")
    first.workload = "idle"
    first.add(.init(title: "Idle", text: "Old words.", columns: ["a"], rows: [["1"]]))
    var old = Results()
    _ = old.add(first, run: "Monday")
    #expect(old.tables.map(\.title) == ["Summary", "Puts", "Not measured: neighbours", "Idle"])

    var second = Report()
    second.note("cpu-put-10x10", ours: 2, theirs: 8, unit: "µs")
    second.workload = "neighbours"
    second.add(.init(title: "Large requests", text: "New.", columns: ["a"], rows: [["2"]]))
    second.workload = "growth"
    second.add(.init(title: "Growth", text: "New."))
    second.workload = "idle"
    second.addMissing(because: "out of time")
    var new = try Results(tsv: old.tsv)
    #expect(new == old)
    let plots = new.add(second, run: "Friday")

    #expect(new.tables.map(\.title) == ["Summary", "Puts", "Large requests", "Idle", "Growth"])
    #expect(new.tables.map(\.run) == ["", "Monday", "Friday", "Monday", "Friday"])
    #expect(new.tables[0].rows.compactMap(\.last) == ["Monday", "Friday"])
    #expect(plots.first?.series.first?.values == [5, 4])
  }

  @Test("separators in a cell do not damage the data file, and a damaged file is refused")
  func dataFile() throws {
    var report = Report()
    report.add(.init(title: "Puts", text: "", columns: ["", "a"], rows: [["x\ty\nz", ""]]))
    var results = Results()
    _ = results.add(report, run: "Monday")
    #expect(try Results(tsv: results.tsv).tables[1].rows == [["x y z", ""]])
    #expect(throws: BenchError.self) { try Results(tsv: "row\t1\n") }
  }

  @Test("the published page shows the published data")
  func published() throws {
    let file: String = #filePath
    let root: String = file.split(separator: "/").dropLast(4).joined(separator: "/")
    let results = try Results(tsv: SystemFile.read("/\(root)/docs/benchmarks/results.tsv"))
    let page = Page(results: results, folder: "benchmarks")
    #expect(page.markdown == SystemFile.read("/\(root)/docs/benchmarks.md"))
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
