import Foundation
import KeelsonKubernetesAPI
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// `KEELSON_TEST_DATA=FOLDER make check FILTER=RecordedAccessTests` checks both APIs against the decisions of a kube-apiserver.
@Suite(
  "Recorded decisions are the same through both APIs", .release,
  .enabled(
    if: AccessRecording.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedAccessTests {
  /// Resources whose keys need more than the verb, because a raw write could grant permissions.
  private static let guarded: Set<String> = [
    "certificatesigningrequests", "clusterrolebindings", "clusterroles", "rolebindings", "roles",
  ]

  /// A long campaign asks every recorded question, and other runs ask a random sample.
  private static let oneIn = TestSettings.size(10, long: 1)

  private static let gadgets =
    #"{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","#
    + #""metadata":{"name":"gadgets.shop.example"},"spec":{"group":"shop.example","scope":"Namespaced","#
    + #""names":{"kind":"Gadget","plural":"gadgets"},"versions":[{"name":"v1","served":true,"#
    + #""storage":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}"#

  @Test("the API, its reviews, the webhook and keys")
  func decisions() async throws {
    let lines = try AccessRecording.lines()
    let server = try await TestServer()
    try await server.startControllers()
    for name in ["team", "other"] {
      let namespace = #"{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"\#(name)"}}"#
      try await AccessChecks.make(server, try Value(json: Bytes(namespace.utf8)))
    }
    let definition = try Value(json: Bytes(Self.gadgets.utf8))
    try await AccessChecks.make(server, definition)
    var askers: [String: TestUser] = [:]
    for line in lines {
      if let object = line["object"] { try await AccessChecks.make(server, object) }
      guard let groups = line["groups"]?.elements, let user = line["user"]?.string else { continue }
      askers[String(user)] = TestUser(
        name: String(user), groups: groups.compactMap(\.string).map(String.init))
    }
    try await Self.waitForAggregation(server)
    server.api.stopControllers()

    var kinds = ResourceTable.kubernetes
    kinds.define(definition)
    let checks = try await AccessChecks(server, kinds)
    var queries: [String: [(query: AccessRequest, isAllowed: Bool)]] = [:]
    for line in lines {
      queries[(line["user"]?.string).map(String.init) ?? "", default: []] += Self.queries(in: line)
    }
    try await checks.occupy(queries.values.flatMap { $0.map(\.query) })
    var asked = 0
    var counts: [AccessChecks.Method: Int] = [:]
    var random = SeededGenerator.fromEnvironment()
    for (user, all) in queries.sorted(by: { $0.key < $1.key }) {
      guard let requester = askers[user] else { continue }
      let sample = all.filter { _ in Int.random(in: 0..<Self.oneIn, using: &random) == 0 }
      asked += sample.count
      let decisions = try await checks.decisions(about: requester, sample.map(\.query))
      for ((query, isAllowed), decision) in zip(sample, decisions) {
        // A request about a namespace is one within it; a review may leave that out.
        let isOutside = query.resource == "namespaces" && query.namespace.isEmpty
        for (method, reply) in decision {
          counts[method, default: 0] += 1
          if isOutside, !query.name.isEmpty, method == .api || method == .keys { continue }
          var isAllowed = isAllowed
          // The recording holds reviews. A real GET that opens a session needs `create` as well.
          if method == .api, query.verb == "get", query.subresource == "exec" {
            var creation = query
            creation.verb = "create"
            isAllowed = isAllowed && all.contains { $0.query == creation && $0.isAllowed }
          }
          let isGuarded =
            method == .keys && Self.guarded.contains(query.resource)
            && ["create", "update"].contains(query.verb)
          // The recorded server had no Node authorizer, which gives kubelets more access. `NodeTests` compares them
          // with another recording.
          let isForNode = method != .keys && reply && user.hasPrefix("system:node:")
          #expect(
            reply == isAllowed || isGuarded && !reply || isForNode,
            "\(method) \(user): \(query)")
        }
      }
    }
    #expect(TestSettings.isLong ? asked == 11_238 : asked > 1_000)
    #expect(counts[.review] == asked && counts[.webhook] == asked, "\(counts)")
    #expect(counts[.api, default: 0] > TestSettings.size(700, long: 8_000), "\(counts)")
    #expect(counts[.keys, default: 0] > TestSettings.size(350, long: 4_000), "\(counts)")
    await checks.etcd.stop()
    await server.stop()
  }

  /// Waits for aggregated roles, which get their rules a moment later.
  private static func waitForAggregation(_ server: TestServer) async throws {
    try await waitUntil("aggregated roles") {
      let role = try await server.text(
        "GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles/admin")
      let own = try await server.text(
        "GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles/monitoring")
      return role.contains("gadgets") && own.contains("endpoints") && own.contains("jobs")
    }
  }

  private static func queries(
    in line: Value
  ) -> [(query: AccessRequest, isAllowed: Bool)] {
    func text(_ name: String) -> String { String(line[ByteString(name)]?.string ?? "") }
    return [("allowed", true), ("denied", false)].flatMap { field, isAllowed in
      (line[ByteString(field)]?.object?.members ?? []).flatMap { $0.value.elements ?? [] }
        .compactMap(\.string).map { verb in
          var query = AccessRequest(verb: String(verb))
          query.path = line["path"]?.string.map(String.init)
          (query.group, query.resource) = (text("group"), text("resource"))
          (query.subresource, query.name) = (text("subresource"), text("name"))
          query.namespace = text("namespace")
          return (query, isAllowed)
        }
    }
  }
}
