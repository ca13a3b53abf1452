import Foundation
import ProcessHarness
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
    _ what: String, sourceLocation: SourceLocation = #_sourceLocation,
    _ holds: () async throws -> Bool
  ) async throws {
    let deadline = ContinuousClock.now + .seconds(60)
    while try await !holds() {
      try #require(
        ContinuousClock.now < deadline, "\(what); the log ends with \(log().suffix(2_000))",
        sourceLocation: sourceLocation)
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
