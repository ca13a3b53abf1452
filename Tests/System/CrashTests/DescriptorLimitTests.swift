import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a member with a low file descriptor limit")
struct DescriptorLimitTests {
  @Test("rejects connections before its log runs out of descriptors")
  func idleConnections() async throws {
    let server = try ServerProcess(.keelson)
    defer { server.kill() }
    let limit = ["/bin/sh", "-c", "ulimit -n 160; exec \"$@\"", "sh"]
    try await server.start(wrapper: limit)
    let client = try await WireClient(port: server.clientPort)
    let idle = try (0..<200).map { _ in try RawSocket(port: server.clientPort) }
    // Writes more than two log segments hold.
    let value = String(repeating: "x", count: 1_400_000)
    for number in 0..<100 { try await client.put("k\(number % 5)", value) }
    try await client.put("last", "1")
    #expect(server.process?.hasEnded == false)
    try await waitUntil("the log line") { server.log.contains("descriptors are in use") }
    withExtendedLifetime(idle) {}
  }

  @Test("grows its descriptor table to full size before the first client connects")
  func places() async throws {
    let server = try ServerProcess(.keelson)
    defer { server.kill() }
    try await server.start(wrapper: ["/bin/sh", "-c", "ulimit -n 2000; exec \"$@\"", "sh"])
    let process = try #require(server.process)
    let status = try String(contentsOfFile: "/proc/\(process.pid)/status", encoding: .utf8)
    let line = status.split(separator: "\n").first { $0.hasPrefix("FDSize:") }
    let places = Int(line?.split(separator: "\t").last ?? "") ?? 0
    #expect(places >= 2_000)
  }
}
