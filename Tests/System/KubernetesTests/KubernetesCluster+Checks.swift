import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

extension KubernetesCluster {
  /// Runs kubectl, which must succeed, and returns its output.
  @discardableResult
  func mustKubectl(
    _ words: String..., input: String = "", sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> String {
    let outcome = try await kubectl(words, input: input)
    try #require(outcome.code == 0, "\(words): \(outcome.errors)", sourceLocation: sourceLocation)
    return outcome.output
  }

  /// Runs keelsonctl, which must succeed.
  @discardableResult
  func mustControl(
    _ words: String..., sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> Finished {
    let outcome = try await control("keelsonctl", words)
    try #require(outcome.code == 0, "\(words): \(outcome.errors)", sourceLocation: sourceLocation)
    return outcome
  }

  /// The store's current revision.
  func currentRevision() async throws -> Int64 {
    let output = try await mustControl("get", "none", "-w", "json").output
    return try #require(output.firstMatch(of: /"revision":(\d+)/).flatMap { Int64($0.1) })
  }

  /// Waits until a condition holds.
  func eventually(
    _ what: String, file: StaticString = #fileID, line: UInt = #line,
    _ holds: () async throws -> Bool
  ) async throws {
    try await waitUntil(
      "\(what); the log ends with \(log().suffix(2_000))", seconds: 60, file: file, line: line,
      holds)
  }
}
