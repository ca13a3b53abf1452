import KeelsonEnvironment
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesMetrics
@testable import KeelsonKubernetesRuntime

@Suite("Slow Kubernetes requests in the log")
struct SlowRequestLogTests {
  @Test("show the user, the request, and where the time went")
  func line() async throws {
    let server = try await TestServer(slowRequestNanoseconds: 0)
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try await server.create("m")
    let path = "/api/v1/namespaces/shop/configmaps"
    _ = try await server.text("GET", path + "?limit=5")
    _ = try await server.sendRequest("GET", path, as: "ann")
    await server.stop()
    let blocked = server.notices.all.filter { $0.hasPrefix("a request blocked its event loop") }
    #expect(blocked.count { $0.contains(#""\#(path)" "ann" "#) } == 1)
    let lines = server.notices.all.filter { $0.contains("configmaps") && !$0.contains("blocked") }
    for (place, start) in [
      #"POST "\#(path)" "admin" 127.0.0.1:"#, #"LIST "\#(path)?limit=5" "admin" 127.0.0.1:"#,
      #"LIST "\#(path)" "ann" 127.0.0.1:"#,
    ].enumerated() {
      try #require(lines.count > place)
      #expect(lines[place].hasPrefix("a request took long: " + start), "\(lines[place])")
      #expect(lines[place].contains(" configmaps "), "\(lines[place])")
    }
  }

  @Test("are few, on one line each, whatever clients send")
  func bounds() {
    let notices = Notices()
    let log = SlowRequestLog(nanosecondsMax: 1_000) { notice in
      notices.append(notice.details.map { "\($0.name)=\($0.value)" }.joined(separator: " "))
    }
    let times = RequestTimes()
    times.add(.webhooks, since: RequestTimes.now + .seconds(-3))
    times.add(.client, since: RequestTimes.now + .seconds(-1))
    #expect(!log.includes(nanoseconds: times[.client] + 1_000, times))
    #expect(log.includes(nanoseconds: times[.client] + 1_001, times))
    let request = SlowRequestLog.Request(
      verb: "GET", resource: "", target: "/" + ByteString(repeating: "é", count: 100_000),
      user: "a\nb", remoteAddress: "::1")
    let (webhooks, client) = (times[.webhooks], times[.client])
    #expect(webhooks >= 3_000_000_000 && client >= 1_000_000_000)
    for _ in 0..<1_000 { log.note(request, nanoseconds: webhooks + client + 400_000_000, times) }
    let lines = notices.all
    #expect((10...20).contains(lines.count))
    #expect(lines.allSatisfy { $0.utf8.count < 1_000 && !$0.contains("\n") })
    let first = lines.first ?? ""
    #expect(first.contains(#"user="a\nb""#) && first.contains("longest=webhooks"), "\(first)")
    let parts = "webhooks-ms=\(webhooks / 1_000_000) client-ms=\(client / 1_000_000) work-ms=400"
    #expect(first.contains(parts), "\(first)")
  }
}
