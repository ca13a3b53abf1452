import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import Testing

@testable import KeelsonManifests
@testable import KeelsonStoredObjects

@Suite("A value that a program has put in place of the manifest's")
struct KeptValueTests {
  private let target = Target()
  private let set: ByteString = "applySet=shop&prune=true"

  private func status() async throws -> [ByteString] {
    let member = try #require(try await target.members().first)
    return [member.string("drift")]
      + member.list("fields").map {
        "\($0.string("field")) \($0.string("change")) by \($0.string("manager"))"
      }
  }

  private func addAutoscaler(minimum: Int = 1) throws {
    try target.add(
      "hpa/a",
      """
      spec: {minReplicas: \(minimum), maxReplicas: 30,
        scaleTargetRef: {kind: Deployment, name: web}}
      """)
  }

  private func scale(to replicas: Int) async throws {
    try await target.edit(
      "deployments/web", "{spec: {replicas: \(replicas)}}", by: "scaler", subresource: "scale")
  }

  private func replicas() throws -> Value? {
    try target.get("deployments/web")?[path: "spec", "replicas"]
  }

  @Test("is drift, unless the manifest's is empty", arguments: ["one", ""] as [ByteString])
  func drift(value: ByteString) async throws {
    try await target.apply(manifest("ConfigMap", "c", "data: {k: '\(value)'}"), set)
    try await target.edit("configmaps/c", "{data: {k: two}}", by: "my-tool")
    #expect(try await status() == [value.isEmpty ? "none" : "changed", "data.k kept by my-tool"])

    let diff = try await target.members(withDiffs: true).first?["diff"]?.string
    #expect(diff?.contains("-  k: one\n+  k: two\n") == (value.isEmpty ? nil : true))
  }

  @Test("is no drift if its field is ignored")
  func ignored() async throws {
    let metadata: ByteString = "c, annotations: {keelson.dev/ignore-fields: data.k}"
    try await target.apply(manifest("ConfigMap", metadata, "data: {k: one}"), set)
    try await target.edit("configmaps/c", "{data: {k: two}}", by: "my-tool")
    #expect(try await status() == ["none"])
  }

  @Test("is no drift if an autoscaler can have set it")
  func autoscaled() async throws {
    try await target.apply(webDeployment(), set)
    try await scale(to: 9)
    #expect(try await status() == ["changed", "spec.replicas kept by scaler"])

    try addAutoscaler()
    #expect(try await status() == ["none", "spec.replicas kept by scaler"])
  }

  @Test("stays after a scaling to zero, which has left the replicas without a manager")
  func unrecordedScale() async throws {
    try await target.apply(webDeployment(), set)
    try addAutoscaler(minimum: 0)
    for count in [0, 20] {
      try await scale(to: count)
      #expect(try await target.apply(webDeployment(image: "web:\(count)"), set).errors == [])
      #expect(try replicas() == .integer(Int64(count)))
      #expect(try await status() == ["none", "spec.replicas kept by an autoscaler"])
    }

    let resized = webDeployment().replacing("replicas: 2", with: "replicas: 3")
    #expect(try await target.apply(resized, set).errors.map(\.harm) == [.resetField])
  }

  @Test("is reset if the workload's autoscaler cannot have scaled it to zero")
  func stoppedByHand() async throws {
    try await target.apply(webDeployment(), set)
    try addAutoscaler()
    try await scale(to: 0)
    #expect(try await status().first == "changed")

    try await target.apply(webDeployment(), set)
    #expect(try replicas() == 2)
  }

  @Test("stays if a script has filled it in, also when its field leaves the manifest")
  func filledIn() async throws {
    try await target.apply(manifest("Secret", "s", "stringData: {key: '', other: x}"), set)
    try await target.edit("secrets/s", "{data: {key: a2V5}}", by: "OpenAPI-Generator")
    try await target.apply(manifest("Secret", "s", "stringData: {other: x}"), set)
    #expect(try target.get("secrets/s")?.string("data", "key") == "a2V5")
  }
}
