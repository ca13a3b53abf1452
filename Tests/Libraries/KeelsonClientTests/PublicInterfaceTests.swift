import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("The public interface of the libraries")
struct PublicInterfaceTests {
  /// The build that these tests come from.
  private static let build = URL(filePath: CommandLine.arguments[0]).deletingLastPathComponent()
    .path

  private func check(_ script: String, _ arguments: [String] = []) async throws {
    let outcome = try await run(
      Programs.packageRoot + "/scripts/library/" + script, [Self.build] + arguments,
      environment: ProcessInfo.processInfo.environment, seconds: 600)
    try #require(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
  }

  @Test("keeps every released declaration")
  func releasedDeclarations() async throws { try await check("check-api") }

  @Test("has documentation without warnings, with all fields on a type's page", .release)
  func documentation() async throws {
    let folder = try TemporaryDirectory()
    try await check("build-docs", [folder.path])

    let pages = "/KeelsonKubernetes.doccarchive/data/documentation/keelsonkubernetes"
    let page = try String(contentsOfFile: folder.path + pages + "/pod.json", encoding: .utf8)
    #expect(page.contains("What is to run, and how."))
    // This field is declared in a protocol.
    #expect(page.contains("The name, labels and annotations of the pod."))
  }
}
