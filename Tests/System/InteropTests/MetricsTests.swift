import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf
import KeelsonTestSupport
import Testing

@Suite("metrics", .serialized)
struct MetricsTests {
  @Test(
    "/metrics is well formed, and has the families and help strings of docs/reference/metrics.md")
  func table() async throws {
    let documented = try MetricTable()
    try await withServer(.keelson) { server in
      try await exercise(server)
      let families = try Exposition.parse(try await page(server)).families
      for (name, family) in families {
        guard let row = documented.served[name] else {
          Issue.record("\(name) is not in docs/reference/metrics.md")
          continue
        }
        #expect(family.type == row.type, "\(name)")
        #expect(family.help == row.meaning, "\(name)")
        for sample in family.samples {
          #expect(sample.labels.keys.sorted() == row.labels, "\(name)")
        }
        if family.type == "counter" { #expect(family.samples.allSatisfy { $0.value >= 0 }) }
      }
      #expect(
        Set(documented.served.keys).subtracting(families.keys) == [],
        "listed in docs/reference/metrics.md and not served")
    }
  }

  @Test("call counters count by status, and the histograms have the same counts", .release)
  func calls() async throws {
    try await withServer(.keelson) { server in
      let before = try Exposition.parse(try await page(server))
      try await exercise(server)
      let after = try Exposition.parse(try await page(server))
      let put = ["grpc_service": "etcdserverpb.KV", "grpc_method": "Put", "grpc_type": "unary"]
      func rise(_ name: String, _ labels: [String: String]) -> Double {
        (after.value(name, labels) ?? -1) - (before.value(name, labels) ?? 0)
      }
      #expect(rise("grpc_server_started_total", put) == 11)
      #expect(rise("grpc_server_msg_received_total", put) == 11)
      #expect(rise("grpc_server_msg_sent_total", put) == 10)
      #expect(rise("grpc_server_handled_total", put.merging(["grpc_code": "OK"]) { $1 }) == 10)
      #expect(
        rise("grpc_server_handled_total", put.merging(["grpc_code": "InvalidArgument"]) { $1 })
          == 1)
      #expect(rise("grpc_server_handling_seconds_count", put) == 11)
      #expect(
        rise("grpc_server_handling_seconds_bucket", put.merging(["le": "+Inf"]) { $1 }) == 11)
      #expect(rise("etcd_mvcc_put_total", [:]) == 10)
      #expect(rise("etcd_debugging_lease_granted_total", [:]) == 1)
      #expect(rise("etcd_debugging_mvcc_total_put_size_in_bytes", [:]) == 10 * 10)
      let unary = ["client_api_version": "unknown", "type": "unary"]
      #expect(rise("etcd_server_client_requests_total", unary) >= 14)
      for (success, count) in [("true", 10.0), ("false", 1)] {
        #expect(
          rise(
            "etcd_server_request_duration_seconds_count", ["type": "Put", "success": success])
            == count)
      }
      let compaction = "etcd_debugging_mvcc_db_compaction_"
      #expect(rise(compaction + "total_duration_milliseconds_count", [:]) == 1)
      #expect(rise(compaction + "last", [:]) > 1_700_000_000)
      let loop = "etcd_debugging_server_watch_send_loop_"
      for kind in ["watch_stream", "control_stream"] {
        #expect(rise(loop + kind + "_duration_seconds_count", [:]) > 0, "\(kind)")
      }
      #expect(rise("etcd_disk_wal_fsync_duration_seconds_count", [:]) > 0)
      #expect((after.value("etcd_network_client_grpc_received_bytes_total", [:]) ?? 0) > 0)
    }
  }

  @Test(
    "what etcd serves is served as well, with the same type, or docs/reference/metrics.md says why not",
    .release,
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func besideEtcd() async throws {
    let documented = try MetricTable()
    try await withServer(.etcd, flags: ["--metrics", "extensive"]) { server in
      let theirs = try Exposition.parse(try await page(server)).families
      #expect(theirs.count > 50)
      for (name, family) in theirs where !name.hasPrefix("go_") && !name.hasPrefix("promhttp_") {
        if let row = documented.served[name] {
          #expect(row.type == family.type, "\(name)")
          if let sample = family.samples.first {
            #expect(row.labels == sample.labels.keys.sorted(), "\(name)")
          }
        } else {
          #expect(
            documented.omitted.contains(name), "docs/reference/metrics.md does not speak of \(name)"
          )
        }
      }
    }
  }

  @Test("slow applies are counted", arguments: [("1ns", true), ("1h", false)])
  func slowApplies(threshold: String, isSlow: Bool) async throws {
    try await withServer(.keelson, flags: ["--warning-unary-request-duration", threshold]) {
      server in
      try await exercise(server)
      let metrics = try await page(server)
      #expect(metrics.contains("\netcd_server_slow_apply_total 0\n") != isSlow)
    }
  }

  /// The metrics that the etcd community's alerts and dashboards query, with the labels that they select or group by.
  /// Peer traffic metrics have samples only if there are peers.
  private static let mixin: [(name: String, labels: [String])] = [
    ("etcd_disk_backend_commit_duration_seconds_bucket", ["le"]),
    ("etcd_disk_wal_fsync_duration_seconds_bucket", ["le"]),
    ("etcd_mvcc_db_total_size_in_bytes", []), ("etcd_mvcc_db_total_size_in_use_in_bytes", []),
    ("etcd_network_client_grpc_received_bytes_total", []),
    ("etcd_network_client_grpc_sent_bytes_total", []),
    ("etcd_network_peer_received_bytes_total", ["From"]),
    ("etcd_network_peer_round_trip_time_seconds_bucket", ["To", "le"]),
    ("etcd_network_peer_sent_bytes_total", ["To"]),
    ("etcd_network_peer_sent_failures_total", ["To"]), ("etcd_server_has_leader", []),
    ("etcd_server_leader_changes_seen_total", []), ("etcd_server_proposals_applied_total", []),
    ("etcd_server_proposals_committed_total", []), ("etcd_server_proposals_failed_total", []),
    ("etcd_server_proposals_pending", []), ("etcd_server_quota_backend_bytes", []),
    ("grpc_server_handled_total", ["grpc_code", "grpc_method", "grpc_service", "grpc_type"]),
    ("grpc_server_handling_seconds_bucket", ["grpc_method", "grpc_service", "grpc_type", "le"]),
    ("grpc_server_started_total", ["grpc_method", "grpc_service", "grpc_type"]),
    ("process_resident_memory_bytes", []),
  ]

  @Test(
    "the metrics that the community's alerts and dashboards query are served, with their labels")
  func mixin() async throws {
    let documented = try MetricTable()
    try await withServer(.keelson) { server in
      try await exercise(server)
      let exposition = try Exposition.parse(try await page(server))
      for (name, labels) in Self.mixin {
        let samples = exposition.samples.filter { $0.name == name }
        for sample in samples { #expect(sample.labels.keys.sorted() == labels.sorted(), "\(name)") }
        if samples.isEmpty {
          let family = name.replacing(/_bucket$/, with: "")
          #expect(exposition.families[family] != nil, "\(name)")
          #expect(
            documented.served[family]?.labels == labels.filter { $0 != "le" }.sorted(), "\(name)")
          #expect(labels.contains("To") || labels.contains("From"), "\(name) has no samples")
        }
      }
    }
  }

  private func page(_ server: ServerProcess) async throws -> String {
    try await HTTPConnection.get("/metrics", port: server.clientPort).text
  }

  /// Ten puts, one that is refused, a lease, a hash, a watch and a compaction.
  private func exercise(_ server: ServerProcess) async throws {
    let client = try await WireClient(port: server.clientPort)
    for number in 0..<10 { try await client.put("key \(number)", "value") }
    await #expect(throws: CallStatus.self) { try await client.put("", "value") }
    let _: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 100 })
    let _: Etcdserverpb_HashKVResponse = try await client.call(
      "Maintenance/HashKV", Etcdserverpb_HashKVRequest())
    let watch = try await client.watches()
    try await watch.create {
      $0.key = Data("key 0".utf8)
      $0.startRevision = 2
    }
    _ = try await watch.events(1)
    let _: Etcdserverpb_CompactionResponse = try await client.call(
      "KV/Compact",
      Etcdserverpb_CompactionRequest.with {
        $0.revision = 5
        $0.physical = true
      })
  }
}

/// The tables of docs/reference/metrics.md: `| name | type | labels | meaning |`, and `| name | reason |`.
private struct MetricTable {
  var served: [String: (type: String, labels: [String], meaning: String)] = [:]
  var omitted: Set<String> = []

  init() throws {
    let text = try String(
      contentsOfFile: Programs.packageRoot + "/docs/reference/metrics.md", encoding: .utf8)
    for line in text.split(separator: "\n") where line.hasPrefix("| `") {
      let cells = line.split(separator: "|").map {
        $0.trimmingCharacters(in: .whitespaces).replacingOccurrences(of: "`", with: "")
      }
      if cells.count == 4 {
        let labels = cells[2].split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
        served[cells[0]] = (cells[1], labels.sorted(), cells[3])
      } else {
        for name in cells[0].split(separator: " ") { omitted.insert(String(name)) }
      }
    }
  }
}
