import Foundation
import KeelsonTestSupport
import Testing

@testable import keelson_bench

@Suite("Benchmarked servers, and their cleanup", .release)
struct ServerTests {
  @Test(
    "An etcd gets the flags that its version knows",
    arguments: [("3.5.1", true), ("3.6.0", false), ("3.7.0-rc.0", false), ("3.10.2", false)])
  func flags(version: String, isExperimental: Bool) {
    let flags = KubernetesServer.etcdFlags("etcd Version: \(version)")
    #expect(flags.count == 2)
    #expect(flags.allSatisfy { $0.hasPrefix("--experimental-") == isExperimental })
  }

  @Test("A client without a single response has an infinite latency")
  func silence() {
    var finding = SteadyClient.Finding()
    #expect(finding.longest == .infinity)
    finding.waits.add(2_000_000_000)
    #expect(abs(finding.longest - 2) < 0.1)
  }

  @Test("Folders are removed once the process that created them has exited")
  func leftovers() async throws {
    let root = FileManager.default.temporaryDirectory.appending(path: "bench-\(UUID())").path
    try FileManager.default.createDirectory(
      atPath: root + "/data/member", withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: root) }
    // The returned handle stands for the process, whose exit would close it.
    let held = try Leftovers.remove(root + "/data")
    // A premature removal would happen during this time.
    try await Task.sleep(for: .milliseconds(300))
    #expect(try FileManager.default.contentsOfDirectory(atPath: root) == ["data"])
    close(held)
    try await waitUntil("the removal of the folders") {
      try FileManager.default.contentsOfDirectory(atPath: root).isEmpty
    }
  }
}
