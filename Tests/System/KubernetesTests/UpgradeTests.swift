import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs the scripts in `Tests/System/Python/upgrades`, which start their own servers.
@Suite("An upgrade", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct UpgradeTests {
  private static let previous = ProcessInfo.processInfo.environment["KEELSON_PREVIOUS"] ?? ""

  @Test("keeps the store's feature level until it is finalized", .testHooks)
  func finalizing() async throws {
    try await runPythonTests("upgrades/finalizing", environment: ["TEST_NEWEST_LEVEL": "6"])
  }

  @Test(
    "can be undone and repeated under writes",
    .enabled(if: !previous.isEmpty, "a long campaign: set PREVIOUS to an earlier release's folder"))
  func wayBack() async throws {
    try await runPythonTests("upgrades/way_back", environment: ["PREVIOUS": Self.previous])
  }
}
