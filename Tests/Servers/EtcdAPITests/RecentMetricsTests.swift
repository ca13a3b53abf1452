import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonTelemetry
import Testing

@testable import KeelsonEtcdAPI

@Suite("the data of the overview page")
struct RecentMetricsTests {
  private func columns(_ recent: RecentMetrics, after time: Int64 = 0) throws -> [String: Any] {
    let text = recent.text(after: time)
    let all = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any]
    var columns = try #require(all?["series"] as? [String: Any])
    for part in ["latest", "times"] { columns[part] = all?[part] }
    return columns
  }

  @Test(
    "samples are columns, histograms are summed over their labels, and one value may stand for many"
  )
  func columns() throws {
    let recent = RecentMetrics(MetricRegistry())
    let duration = "etcd_server_request_duration_seconds"
    for (time, reads) in [(1_000, 3), (2_000, 5)] {
      recent.add(
        """
        # HELP etcd_server_id The member.
        etcd_server_id{server_id="a b"} 1
        \(duration)_bucket{success="true",type="Put",le="0.5"} 2
        \(duration)_bucket{success="true",type="Range",le="0.5"} \(reads)
        \(duration)_sum{success="true",type="Put"} 0.25
        etcd_network_peer_round_trip_time_seconds_bucket{To="b",le="1"} 1
        """, at: Int64(time))
    }
    let all = try columns(recent)
    #expect(all["times"] as? [Int] == [1_000, 2_000])
    #expect(all[#"etcd_server_id{server_id="a b"}"#] as? Int == 1)
    #expect(all[duration + #"_bucket{le="0.5"}"#] as? [Int] == [5, 7])
    #expect(all[duration + "_sum"] as? Double == 0.25)
    #expect(all.count == 5)
    let last = try columns(recent, after: 1_000)
    #expect(last["times"] as? [Int] == [2_000])
    #expect(last[duration + #"_bucket{le="0.5"}"#] as? Int == 7)
    #expect(try columns(recent, after: 2_000)["latest"] as? Int == 2_000)
  }

  @Test("the oldest sample is evicted first, and a backward clock step restarts the series")
  func bounds() throws {
    let recent = RecentMetrics(MetricRegistry())
    recent.add("gone 1", at: 1)
    for time in 2...EtcdLimits.recentSamples + 1 { recent.add("there 1", at: Int64(time)) }
    let all = try columns(recent)
    #expect((all["times"] as? [Int])?.count == EtcdLimits.recentSamples)
    #expect((all["times"] as? [Int])?.first == 2)
    #expect(all["there"] as? Int == 1 && all["gone"] == nil)
    recent.add((0..<1_000).map { "series_\($0) 1\n" }.joined(), at: 1)
    let anew = try columns(recent)
    #expect(anew["times"] as? [Int] == [1])
    #expect(anew.count == EtcdLimits.recentSeries + 2)
  }

  private struct NoPages: HTTPHandler {
    func handle(_ request: HTTPRequest, responder: HTTPResponder) {}
  }

  @Test(
    "the server's own page may use it regardless of --cors, but not under a rebound host name",
    arguments: [
      ("http://127.0.0.1:2379", "127.0.0.1:2379", false, true),
      ("http://[::1]:2379", "[::1]:2379", false, true),
      ("http://localhost:2379", "localhost:2379", false, true),
      ("https://store.example", "store.example", true, true),
      ("http://listed.example:1", "listed.example:1", false, true),
      ("http://stranger.example:2379", "stranger.example:2379", false, false),
      ("http://127.0.0.1:8080", "127.0.0.1:2379", false, false),
      ("http://store.example", "store.example", true, false),
      ("null", "127.0.0.1:2379", false, false),
    ])
  func origins(_ origin: String, _ host: String, _ isSecure: Bool, _ isAllowed: Bool) {
    var rules = AccessRules()
    rules.origins = ["https://console.example"]
    rules.hosts = ["listed.example"]
    let handler = ClientHTTPHandler(rules: rules, gateway: nil, pages: NoPages())
    let request = HTTPRequest(
      method: "POST", path: "/v3/kv/range",
      headers: [("host", ByteString(host)), ("origin", ByteString(origin))],
      peer: PeerIdentity(remoteAddress: "", isSecure: isSecure))
    #expect((handler.forbiddenOrigin(of: request) == nil) == isAllowed)
  }

  @Test(
    "the rules refuse unknown hosts and origins, except for probes and what is listed",
    arguments: [
      ("POST /v3/kv/put", "127.0.0.1:2379", nil, "", true),
      ("POST /v3/kv/put", "[fd00::1]:2379", nil, "", true),
      ("POST /v3/kv/put", "localhost", "http://localhost", "", true),
      ("POST /v3/kv/put", "Store.example:2379", nil, "store.example", true),
      ("POST /v3/kv/put", "any.example", "http://any.example", "*", true),
      ("POST /v3/kv/put", "localhost", "https://console.example", "", true),
      ("GET /metrics", "any.example", nil, "", true),
      ("GET /readyz/non_learner", "any.example", nil, "", true),
      ("POST /v3/kv/put", "any.example", nil, "", false),
      ("POST /v3/kv/put", "127.0.0.1.example", nil, "", false),
      ("POST /v3/kv/put", "localhost.example", nil, "store.example", false),
      ("POST /v3/kv/put", "localhost:2379", "http://localhost:8080", "*", false),
      ("POST /v3/kv/put", "localhost", "null", "", false),
      ("OPTIONS /v3/kv/put", "localhost", "http://any.example", "", false),
      ("GET /metrics", "localhost", "http://any.example", "", false),
    ] as [(String, String, String?, String, Bool)])
  func strict(line: String, host: String, origin: String?, listed: String, isAllowed: Bool) {
    var rules = AccessRules()
    rules.origins = ["https://console.example"]
    rules.hosts = listed.isEmpty ? [] : [ByteString(listed)]
    let handler = ClientHTTPHandler(rules: rules, gateway: nil, pages: NoPages())
    let words = line.split(separator: " ").map(String.init)
    var headers: Headers = [("host", ByteString(host))]
    if let origin { headers.append("origin", ByteString(origin)) }
    let request = HTTPRequest(
      method: ByteString(words[0]), path: ByteString(words[1]),
      headers: headers)
    let refused = handler.refusedHost(of: request) ?? handler.forbiddenOrigin(of: request)
    #expect((refused == nil) == isAllowed)
  }
}
