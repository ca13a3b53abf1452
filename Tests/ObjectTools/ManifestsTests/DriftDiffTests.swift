import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonSerialization
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

@Suite("The diff of a member that has drifted")
struct DriftDiffTests {
  private let target = Target()
  private let set: ByteString = "applySet=shop"

  /// Returns the added and removed lines of the set's only member.
  private func changedLines() async throws -> [ByteString] {
    let member = try #require(try await target.members(withDiffs: true).first)
    return member.string("diff").split(separator: "\n").dropFirst(2).map { ByteString($0) }
      .filter { $0.hasPrefix("+") || $0.hasPrefix("-") }
  }

  @Test("is returned only on request, and not for a member that matches")
  func onRequest() async throws {
    try await target.apply(manifest("ConfigMap", "c", "data: {a: one}"), set)
    #expect(try await target.members(withDiffs: true).map { $0["diff"] } == [nil])

    try await target.edit("configmaps/c", "{data: {a: two}}")
    #expect(try await target.members().map { $0["diff"] } == [nil])
    #expect(try await changedLines() == ["-  a: one", "+  a: two"])
  }

  @Test("has what people changed, removed and added, but no default and no controller's field")
  func edits() async throws {
    let deployment = manifest(
      "Deployment", "web",
      """
      spec: {replicas: 2, minReadySeconds: 5, selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: web}]}}}
      """, in: "apps/v1")
    try await target.apply(deployment, set)
    try await target.edit("deployments/web", "{metadata: {labels: {shard: a}}}", by: "operator")
    try await target.edit(
      "deployments/web", "{spec: {replicas: 5, minReadySeconds: null, paused: true}}")

    #expect(
      try await changedLines().sorted() == [
        "+  paused: true", "+  replicas: 5", "-  minReadySeconds: 5", "-  replicas: 2",
      ])
  }

  @Test("has an immutable field, and an added one beside it")
  func immutable() async throws {
    try await target.apply(manifest("ConfigMap", "c", "data: {a: one}"), set)
    try await target.edit("configmaps/c", "{data: {a: two}, immutable: true}")

    #expect(try await changedLines().sorted() == ["+  a: two", "+immutable: true", "-  a: one"])
  }

  @Test("masks the values of a Secret", arguments: ["false", "true"] as [ByteString])
  func secret(isImmutable: ByteString) async throws {
    try await target.apply(manifest("Secret", "s", "stringData: {a: one, b: same}"), set)
    try await target.edit("secrets/s", "{stringData: {a: two}, immutable: \(isImmutable)}")

    let values = try await changedLines().filter { !$0.contains("immutable") }
    #expect(values.map { ByteString($0.prefix(10)) } == ["-  a: '***", "+  a: '***"])
  }

  @Test("is the whole manifest if the member is missing, also masked")
  func missing() async throws {
    try await target.apply(manifest("Secret", "s", "stringData: {a: swordfish}"), set)
    let key = try target.reference("secrets/s").key
    target.store.state.withLock { $0.records[key] = nil }

    let lines = try await changedLines()
    #expect(lines.contains("-kind: Secret"))
    #expect(lines.contains { $0.hasPrefix("-  a: '***") })
    #expect(!lines.contains { $0.contains("swordfish") })
  }
}
