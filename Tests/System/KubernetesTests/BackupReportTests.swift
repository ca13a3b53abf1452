import KeelsonProcessHarness
import Testing

@Suite(
  "Commands for backups, recoveries and keys",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct BackupReportTests {
  @Test("report only what they have checked")
  func reports() async throws { try await runPythonTests("backups/reports") }
}
