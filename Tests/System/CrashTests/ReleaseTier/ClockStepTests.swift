import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// Steps the wall clock of a running member forwards by a day and back by three. `faketime` does this for one process:
/// its wall clock follows a file, and its monotonic clock is unaffected.
@Suite(
  "a wall clock step", .release,
  .enabled(if: SteppedClock.library != nil, "faketime is not installed"),
  .serialized)
struct ClockStepTests {
  @Test("expires no lease early or late, loses nothing, and does not prevent a restart")
  func steps() async throws {
    let server = try ServerProcess(.keelson)
    let clock = try SteppedClock(in: server.folder.path)
    try await server.start(wrapper: clock.wrapper)
    defer { server.kill() }
    var client = try await WireClient(port: server.clientPort)
    let long = try await grant(client, seconds: 600)
    try await client.put("long", "1", lease: long)

    for seconds in [86_400, -2 * 86_400] {
      let start = ContinuousClock.now
      let short = try await grant(client, seconds: 3)
      try await client.put("short", "1", lease: short)
      try clock.set(secondsAhead: seconds)
      try await waitUntil("the lease to expire after a step of \(seconds) s") {
        try await !exists(client, "short")
      }
      let lasted = ContinuousClock.now - start
      #expect(lasted > .seconds(2.9), "stepped by \(seconds) s: gone after \(lasted)")
      #expect(try await remaining(client, long) > 500)
    }

    // libfaketime also shifts timers on the monotonic clock, which a shutdown would wait for.
    try clock.set(secondsAhead: 0)
    #expect(try await server.stop() == 0)
    try clock.set(secondsAhead: -30 * 86_400)
    try await server.start(wrapper: clock.wrapper)
    // The log's timestamps confirm that the clock was stepped.
    let date = try #require(server.log.firstMatch(of: /"ts":"(\d{4}-\d\d-\d\d)/)).1
    #expect(String(date) < clock.today, "\(server.log.suffix(400))")
    client = try await WireClient(port: server.clientPort)
    #expect(try await exists(client, "long"))
    #expect(try await remaining(client, long) > 500)
  }

  private func grant(_ client: WireClient, seconds: Int64) async throws -> Int64 {
    let response: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = seconds })
    return response.id
  }

  private func exists(_ client: WireClient, _ key: String) async throws -> Bool {
    try await client.range(.with { $0.key = Data(key.utf8) }).count == 1
  }

  private func remaining(_ client: WireClient, _ lease: Int64) async throws -> Int64 {
    let response: Etcdserverpb_LeaseTimeToLiveResponse = try await client.call(
      "Lease/LeaseTimeToLive", Etcdserverpb_LeaseTimeToLiveRequest.with { $0.id = lease })
    return response.ttl
  }
}
