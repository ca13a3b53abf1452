import KeelsonTestPeers
import KeelsonTestSupport
import Testing

@testable import KeelsonClient

@Suite("the order of progress notifications and events")
struct ProgressOrderingTests {
  @Test("is guaranteed from the etcd releases on that fixed it")
  func versions() {
    for version in ["3.4.31", "3.5.13", "3.6.0-rc.1", "3.7.1", "4.0.0"] {
      #expect(ProgressOrdering(serverVersion: version) == .afterEvents, "\(version)")
    }
    for version in ["3.3.40", "3.4.30", "3.5.0", "3.5.12", "", "unknown"] {
      #expect(ProgressOrdering(serverVersion: version) == .mayOvertakeEvents, "\(version)")
    }
  }

  @Test(
    "is not assumed of etcd 3.5.1", .enabled(if: RealEtcd.isInstalled, "\(RealEtcd.missingReason)"))
  func oldServer() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    let (_, slot) = try await client.pool.connection(within: Deadline(after: nil))
    let ordering = try await eventually("etcd's version") {
      await client.progressOrdering(at: slot)
    }
    #expect(ordering == .mayOvertakeEvents)
    await client.shutdown()
  }
}
