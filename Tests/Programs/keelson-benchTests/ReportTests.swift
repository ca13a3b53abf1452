import Primitives
import Testing

@testable import keelson_bench

@Suite("Figures and their formatting")
struct ReportTests {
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

  @Test("a document has its sections, tables and plots in order")
  func document() {
    var report = Report()
    let plot = Plot(
      name: "p", title: "a < b & c", shape: .lines, labels: ["1", "2"],
      series: [.init(name: "keelson", values: [1, .nan]), .init(name: "etcd", values: [2, 3])])
    report.add(
      .init(
        title: "First", text: "Words.", columns: ["a", "b"], rows: [["1", "2"]], plots: [plot]))
    let text = report.markdown(method: "Before.", plots: "benchmarks")
    #expect(text.contains("## First\n\nWords.\n\n| a | b |\n| --- | ---: |\n| 1 | 2 |\n"))
    #expect(text.hasSuffix("![a < b & c](benchmarks/p.svg)\n"))
    #expect(plot.svg.contains("a &lt; b &amp; c") && plot.svg.hasSuffix("</svg>\n"))
    #expect(!plot.svg.contains("nan"))
  }

  @Test("a run that measures a part replaces this part of an earlier document, and nothing else")
  func replacement() {
    var first = Report()
    first.note("cpu-get-10x10", ours: 1, theirs: 5, unit: "µs")
    first.note("cpu-put-10x10", ours: 2, theirs: 6, unit: "µs")
    first.add(.init(title: "Puts", text: "Old puts."))
    first.workload = "neighbours"
    first.addMissing(because: "requests get no response")
    first.workload = "idle"
    first.add(.init(title: "Idle", text: "Old words.", columns: ["a"], rows: [["1"]]))
    let old = first.markdown(method: "Before.", plots: "p")

    var second = Report()
    second.note("cpu-put-10x10", ours: 2, theirs: 8, unit: "µs")
    second.workload = "neighbours"
    second.add(.init(title: "Large requests", text: "New.", columns: ["a"], rows: [["2"]]))
    second.add(.init(title: "More of them", text: "New."))
    second.workload = "growth"
    second.add(.init(title: "Growth", text: "New."))
    second.workload = "idle"
    second.addMissing(because: "out of time")
    let new = second.markdown(replacingPartsOf: old, origin: "Later.", plots: "p")

    func titles(_ text: String) -> [String] {
      text.split(separator: "\n").filter { $0.hasPrefix("## ") }.map { String($0.dropFirst(3)) }
    }
    #expect(titles(old) == ["Summary", "Method", "Puts", "Not measured: neighbours", "Idle"])
    #expect(
      titles(new) == [
        "Summary", "Method", "Puts", "Large requests", "More of them", "Growth", "Idle",
      ])
    #expect(
      new.hasPrefix("# Benchmarks\n\n## Summary\n") && new.contains("\n## Method\n\nBefore.\n"))
    #expect(new.contains("\n## Large requests\n\nLater.\n\nNew.\n\n| a |\n| --- |\n| 2 |\n\n## M"))
    #expect(new.hasSuffix("\n## Idle\n\nOld words.\n\n| a |\n| --- |\n| 1 |\n"))
    #expect(EarlierDocument(new).rows(of: "Summary").map(\.last) == ["5.0", "4.0"])
    #expect(second.summary(keeping: old).plots.first?.series.first?.values == [5, 4])
    #expect(second.markdown(replacingPartsOf: new, origin: "Later.", plots: "p") == new)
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
