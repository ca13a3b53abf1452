import NIOCore
import Testing

@testable import keelson_bench

@Suite("Syncs of a server's log")
struct LogSyncTests {
  private func metrics(_ counts: [Int]) -> String {
    let name = "etcd_disk_wal_fsync_duration_seconds"
    let buckets = zip(["0.008", "0.016", "0.032", "+Inf"], counts).map {
      "\(name)_bucket{le=\"\($0)\"} \($1)"
    }
    return (["# TYPE \(name) histogram"] + buckets + ["\(name)_sum 1.5", "other 3", ""])
      .joined(separator: "\n")
  }

  @Test("are counted between two scrapes of the metrics, by duration")
  func counts() throws {
    #expect(SyncCounts(metrics: "other 3\n") == nil)
    let before = try #require(SyncCounts(metrics: metrics([5, 6, 7, 9])))
    let after = try #require(SyncCounts(metrics: metrics([15, 17, 19, 21])))
    let between = after.since(before)
    #expect(between.count == 12 && between.count(above: 0.016) == 1 && between.longest == 0.032)
    #expect((between + before).count(above: 0.016) == 4)
    #expect(before.longest == .infinity && before.since(before).longest.isNaN)
  }

  @Test("show which slow calls they delayed")
  func logged() {
    func line(_ time: String, _ message: String, _ rest: String) -> String {
      #"{"level":"warn","ts":"2026-12-22T\#(time)Z","caller":"a.swift:1","msg":"\#(message)"\#(rest)}"#
    }
    let slow = "a sync of the log took long"
    let syncs = SlowSyncs(
      log: [
        line("02:47:00.566000", slow, #","others":3,"took-ms":66"#),
        line("02:47:00.600000", "a request took long", #","took-ms":100"#),
        line("02:47:01.020000", slow, #","took-ms":20"#), "not JSON",
      ].joined(separator: "\n"))
    // date -u -d 2026-12-22T02:47:00Z +%s
    let start = 1_797_907_620.0
    #expect(syncs.unlogged == 3 && syncs.times.count == 2)
    #expect(abs(syncs.times[0].lowerBound - start - 0.5) < 0.001)
    func held(_ from: Double, _ to: Double) -> Bool {
      syncs.count(keeping: [start + from..<start + to], above: 0.025) == 1
    }
    #expect(held(0.5, 0.57) && held(0.52, 0.58))
    // Too little overlap, or none.
    #expect(!held(0.4, 0.52) && !held(0.7, 0.8))
    // These calls overlap two syncs.
    #expect(held(0.55, 1.03) == false && held(0.99, 1.03))
  }

  @Test("appear in the tables, with the median and the highest latencies")
  func report() throws {
    func finding(_ milliseconds: Int64) -> NeighbourFinding {
      var finding = NeighbourFinding(neighbour: .list)
      finding.gets.add(milliseconds * 1_000_000)
      finding.puts.add(1_000_000)
      finding.recovery = .responded(seconds: 0)
      finding.syncs = SyncCounts(metrics: metrics([1, 2, 3, 3]))
      let now = NIODeadline.now()
      if milliseconds > 25 { finding.note(slow: [now - .milliseconds(milliseconds)..<now]) }
      finding.explain(by: SlowSyncs(log: ""))
      return finding
    }
    let server = NeighboursReport.Server(name: "keelson", kinds: [[5, 40, 10].map { finding($0) }])
    let report = NeighboursReport(servers: [server])
    let amounts = NeighboursWorkload.Amounts(keys: 1, leased: 1, connections: 1)
    let row = report.latencies(amounts).rows[0]
    #expect(row[0] == "keelson, list" && row[3].hasSuffix(")") && row[3].hasPrefix("10"))
    let disk = try #require(report.disk)
    #expect(disk.rows == [["keelson, list", "9", "3", "32", "1", "0"]])
    #expect(disk.text.contains("Of its 1 gets and puts"))

    var quick = finding(5)
    quick.syncs = SyncCounts(metrics: metrics([3, 3, 3, 3]))
    #expect(NeighboursReport(servers: [.init(name: "keelson", kinds: [[quick]])]).disk == nil)
  }
}
