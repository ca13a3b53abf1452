import Foundation
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import Testing

@Suite(
  "Custom resources, compared with a real kube-apiserver", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct CustomResourceDifferentialTests {
  @Test(
    "random requests under random, changing schemas have the same status, causes and stored object",
    .long)
  func randomRequests() async throws { try await randomRequests(with: .defaults) }

  @Test("they are also the same with every feature on")
  func randomRequestsWithEveryFeature() async throws { try await randomRequests(with: .all) }

  private func randomRequests(with features: KubernetesCluster.Features) async throws {
    let files = try TemporaryDirectory()
    let tokens = files.path + "/tokens"
    try "secret,boss,1,system:masters\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    let member = try await KubernetesCluster(features, flags: ["--token-auth-file", tokens])
    let store = try await KubernetesCluster()
    // Without a watch cache, no response depends on how far that cache has caught up.
    let reference = try await APIServer(on: store, flags: ["--watch-cache=false"])
    var run = DifferentialRun(
      ours: try await ComparedServer(port: member.kubePorts[0], on: member),
      theirs: try await ComparedServer(port: reference.port, on: store),
      generator: SchemaGenerator(random: .fromEnvironment()))
    while run.cases < TestSettings.size(200, long: 1_000), run.failures.count < 20 {
      try await run.round()
    }
    let intended = run.intended.map { "\($0) \($1)" }.sorted()
    let statuses = run.statuses.map { "\($0): \($1)" }.sorted()
    print("\(run.cases) cases with the statuses \(statuses); intended differences: \(intended)")
    // A class that matches this often may hide other differences.
    for (kind, count) in run.intended { #expect(count < run.cases / 20, "\(kind)") }
    let replay = run.generator.random.replay("CustomResourceDifferentialTests")
    for failure in run.failures { Issue.record("\(failure)\n\(replay)") }
    for status in [200, 201, 422] { #expect(run.statuses[status, default: 0] > run.cases / 50) }
    withExtendedLifetime((files, member, store, reference)) {}
  }
}

/// Sends the same random requests to both servers, and collects the differences.
private struct DifferentialRun {
  let ours: ComparedServer
  let theirs: ComparedServer
  var generator: SchemaGenerator
  private(set) var cases = 0
  private(set) var statuses: [Int: Int] = [:]
  private(set) var intended: [IntendedDifference: Int] = [:]
  private(set) var failures: [String] = []
  private var schemas: [String: Value] = [:]
  private var subresources = Value.emptyObject
  private var marks = 0

  init(ours: ComparedServer, theirs: ComparedServer, generator: SchemaGenerator) {
    self.ours = ours
    self.theirs = theirs
    self.generator = generator
  }

  /// Writes objects under a new schema, and goes on after each of two changes of that schema.
  mutating func round() async throws {
    subresources = Value.emptyObject.with("status", generator.chance(70) ? .emptyObject : nil)
    if generator.chance(30) {
      let paths: Value = .object([
        "specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas",
        "labelSelectorPath": ".status.a",
      ])
      subresources = subresources.with("scale", paths)
    }
    for phase in 0..<3 {
      while try await !defineSchemas(isNew: phase == 0) {}
      for _ in 0..<(phase == 0 ? 20 : 15) { try await step(isSchemaChanged: phase > 0) }
    }
    try await delete(ComparedServer.path("v1"))
  }

  private func delete(_ path: String) async throws {
    for server in [ours, theirs] { _ = try await server.api.send(.DELETE, path) }
  }

  /// Draws the schemas of both versions, and puts them into effect. Returns false if kube-apiserver rejects them.
  private mutating func defineSchemas(isNew: Bool) async throws -> Bool {
    var first = isNew ? generator.root() : schemas["v1"] ?? .null
    for _ in 0..<(isNew ? 0 : generator.number(1...4)) { first = generator.changed(first) }
    let selected = Value.object(["type": "string"]).with(
      "default", generator.pick([nil, "a", "b"]))
    marks += 1
    let mark = "mark-\(marks)"
    first = first.with(path: ["properties", "selected"], selected).with(
      path: ["properties", "probe"],
      .object(["type": "string", "enum": .array([.string(ByteString(mark))])]))
    let spec = generator.changed(first[path: "properties", "spec"] ?? .null)
    let second = generator.chance(25) ? first.with(path: ["properties", "spec"], spec) : first
    let versions = [("v1", first), ("v2", second)].map { name, schema in
      Value.object([
        "name": .string(name), "served": true, "storage": .bool(name == "v1"),
        "schema": .object(["openAPIV3Schema": schema]), "subresources": subresources,
        "selectableFields": .array([.object(["jsonPath": ".selected"])]),
      ])
    }
    let crd = Value.object([
      "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
      "metadata": .object(["name": "samples.example.com"]),
      "spec": .object([
        "group": "example.com", "scope": "Cluster", "versions": .array(versions),
        "names": .object(["plural": "samples", "kind": "Sample"]),
      ]),
    ])
    if let message = try await theirs.define(crd) {
      try #require(message.contains("is invalid") && marks < 100 + cases, "\(message)")
      return false
    }
    let rejection = try await ours.define(crd)
    try #require(rejection == nil, "only kube-apiserver accepts \(crd.jsonText)")
    for server in [ours, theirs] { try await server.waitForSchema(marked: mark) }
    schemas = ["v1": first, "v2": second]
    return true
  }

  private mutating func step(isSchemaChanged: Bool) async throws {
    let name = "s\(generator.number(0...3))"
    // Each object is written in one version. Across versions, kube-apiserver lets writes that it discards end ownership.
    let version = name == "s1" ? "v2" : "v1"
    let (path, schema) = ("\(ComparedServer.path(version))/\(name)", schemas[version] ?? .null)
    let read = try await ours.api.send(.GET, path)
    let current = read.status == 200 ? read.object : nil
    let request = generator.request(about: name, current, in: version, schema)
    async let pending = { [theirs] in try await theirs.outcome(of: request) }()
    let (here, there) = try await (ours.outcome(of: request), pending)
    cases += 1
    statuses[there.status, default: 0] += 1
    let differences = here.differences(from: there)
    if differences.isEmpty { return }
    if let kind = IntendedDifference(
      here: here, there: there, of: request, current: current,
      mayBeInvalid: isSchemaChanged || version != "v1"
        || schema[path: "properties", "status", "default"] != nil)
    {
      intended[kind, default: 0] += 1
    } else {
      failures.append(
        """
        case \(cases): \(request.method) \(request.path) \(request.type) \(request.body?.jsonText ?? "")
        \(differences.joined(separator: "\n"))
        before: \(current?.jsonText ?? "nothing")
        schema: \(schema.jsonText)
        """)
    }
    // The objects may differ now, which later cases must not report again.
    try await delete(path)
  }
}
