import Foundation
import KeelsonPrimitives
import Testing

/// The scenario files next to this file.
enum ScenarioFiles {
  static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Scenarios")

  static let names: [String] = {
    let files = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return files.filter { $0.hasSuffix(".txt") }.sorted()
  }()

  static let isRewriting = ProcessInfo.processInfo.environment["KEELSON_REWRITE"] != nil
}

@Suite("Scenarios")
struct ScenarioTests {
  @Test("are all found")
  func found() { #expect(ScenarioFiles.names.count >= 20) }

  /// With KEELSON_REWRITE set, the traces in the files are regenerated. The `expect` lines are still checked.
  @Test("match their recorded traces", arguments: ScenarioFiles.names)
  func run(name: String) throws {
    let file = ScenarioFiles.folder.appendingPathComponent(name)
    let text = try String(contentsOf: file, encoding: .utf8)
    var scenario = Scenario()
    let found = scenario.run(text)
    #expect(scenario.failures.isEmpty, "\(name): \(scenario.failures)")
    if ScenarioFiles.isRewriting {
      try found.write(to: file, atomically: true, encoding: .utf8)
      return
    }
    let difference = zip(
      text.split(separator: "\n", omittingEmptySubsequences: false),
      found.split(separator: "\n", omittingEmptySubsequences: false)
    ).first { $0 != $1 }
    #expect(
      found == text,
      "\(name): first \(String(describing: difference)); KEELSON_REWRITE=1 writes the traces anew")
  }

  @Test(
    "detect a planted bug",
    arguments: [
      ("vote-once.txt", PlantedBug.forgottenVote), ("old-term.txt", .oldTermCommit),
      ("own-log.txt", .earlyOwnCount), ("read-pause.txt", .unconfirmedRead),
    ])
  func plantedBug(name: String, bug: PlantedBug) async {
    // The node's own invariants may terminate the process first.
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      [name, bug = bug.rawValue as String] in
      let file = ScenarioFiles.folder.appendingPathComponent(name)
      var scenario = Scenario(plantedBug: PlantedBug(rawValue: bug))
      _ = scenario.run(try String(contentsOf: file, encoding: .utf8))
      invariant(scenario.failures.isEmpty, "\(scenario.failures)")
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(errors.contains("invariant violated: "), "\(errors)")
  }
}
