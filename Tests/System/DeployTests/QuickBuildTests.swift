import Foundation
import KeelsonProcessHarness
import Testing

@Suite("a build with planted bugs")
struct QuickBuildTests {
  @Test(
    "is neither shipped nor measured",
    arguments: [
      "build/install-programs", "release/package", "bench/against-etcd", "bench/startup",
      "bench/check-instructions",
    ])
  func refused(by script: String) async throws {
    let folder = try TemporaryDirectory()
    let outcome = try await run(
      Programs.packageRoot + "/scripts/" + script, [Bundle.main.bundlePath, folder.path],
      environment: ["DESTDIR": folder.path])
    #expect(outcome.code == 1)
    #expect(outcome.errors.contains("is a quick build"))
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path).isEmpty)
  }
}
