import Foundation
import KeelsonDocuments
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRegistry
import KeelsonRequests
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesRuntime

/// A cluster-scoped CRD for tests, whose `spec` has the given string fields.
enum Safes {
  static let crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
  static let crd = crds + "/safes.example.org"
  static let key = "/registry/apiextensions.k8s.io/customresourcedefinitions/safes.example.org"
  static let path = "/apis/example.org/v1/safes"
  static let merge = "application/merge-patch+json"

  /// - Parameter version: further members of the version, each followed by a comma.
  /// - Parameter field: further members of each field's schema, each followed by a comma.
  static func versions(_ fields: [String], version: String = "", field: String = "") -> String {
    let properties = fields.map { #""\#($0)":{\#(field)"type":"string"}"# }.joined(separator: ",")
    return """
      [{"name":"v1","served":true,"storage":true,\(version)"schema":{"openAPIV3Schema":
       {"type":"object","properties":{"spec":{"type":"object","properties":{\(properties)}}}}}}]
      """
  }

  static func definition(_ versions: String, plural: String = "safes") -> String {
    """
    {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
     "metadata":{"name":"\(plural).example.org"},"spec":{"group":"example.org","scope":"Cluster",
     "names":{"plural":"\(plural)","kind":"\(plural.dropLast().capitalized)"},"versions":\(versions)}}
    """
  }

  static func object(_ name: String, spec: String = #"{"old":"a"}"#) -> String {
    #"{"apiVersion":"example.org/v1","kind":"Safe","metadata":{"name":"\#(name)"},"spec":\#(spec)}"#
  }

  /// Creates the CRD with the field `old`, and the object `s`.
  static func install(on server: TestServer) async throws {
    let created = try await server.sendRequest("POST", crds, definition(versions(["old"])))
    try #require(created.status == 201, "\(created.text)")
    try #require(try await server.sendRequest("POST", path, object("s")).status == 201)
  }

  static func change(to versions: String, on server: TestServer) async throws {
    let patch = #"{"spec":{"versions":\#(versions)}}"#
    let changed = try await server.sendRequest("PATCH", crd, patch, type: merge)
    try #require(changed.status == 200, "\(changed.text)")
  }
}

@Suite("Requests while their CRD changes")
struct CRDLifecycleTests {
  @Test("objects that a new default enlarges are listed in several chunks, each once")
  func enlargingDefault() async throws {
    let server = try await TestServer()
    try await Safes.install(on: server)
    for name in ["a", "b", "c", "d"] {
      try #require(
        try await server.sendRequest("POST", Safes.path, Safes.object(name)).status == 201)
    }
    let field = #""default":"\#(String(repeating: "x", count: 300_000))","#
    try await Safes.change(to: Safes.versions(["new"], field: field), on: server)

    for (query, names) in [("", ["a", "b", "c", "d", "s"]), ("?limit=4", ["a", "b", "c", "d"])] {
      let list = try Value(
        json: Bytes(await server.sendRequest("GET", Safes.path + query).text.utf8))
      #expect(list.list("items").map { String($0.string("metadata", "name")) } == names)
      #expect(list.list("items").allSatisfy { $0.string("spec", "new").utf8.count == 300_000 })
    }
    await server.stop()
  }

  /// Sends a request to a follower that has not applied the writes of `meanwhile`.
  /// - Returns: the response, and the list of all objects afterwards.
  private static func onLaggingFollower(
    _ method: String, _ path: String, _ body: String = "", type: String = "application/json",
    meanwhile: (TestServer) async throws -> Void
  ) async throws -> (response: Response, stored: Bool, list: String) {
    let cluster = try await LaggingCluster()
    let leader = try await TestServer(member: cluster.leader)
    let follower = try await TestServer(member: cluster.follower)
    try await Safes.install(on: leader)
    try #require(try await follower.sendRequest("GET", Safes.path + "/s").status == 200)
    cluster.hold(true)
    try await meanwhile(leader)
    async let pending = follower.sendRequest(method, path, body, type: type)
    try await cluster.waitForRequestOfFollower()
    cluster.hold(false)
    let response = try await pending
    let list = try await leader.text("GET", Safes.path)
    let stored = leader.has("/registry/example.org/safes/t")
    await follower.stop()
    await leader.stop()
    cluster.stop()
    return (response, stored, list)
  }

  private static func addField(on leader: TestServer) async throws {
    try await Safes.change(to: Safes.versions(["old", "new"]), on: leader)
    let patch = #"{"spec":{"new":"precious"}}"#
    try #require(
      try await leader.sendRequest("PATCH", Safes.path + "/s", patch, type: Safes.merge).status
        == 200)
  }

  @Test("a lagging member's patch keeps a field that its cached CRD lacks")
  func patch() async throws {
    let (response, _, list) = try await Self.onLaggingFollower(
      "PATCH", Safes.path + "/s", #"{"metadata":{"labels":{"a":"b"}}}"#, type: Safes.merge,
      meanwhile: Self.addField)
    #expect(response.status == 200, "\(response.text)")
    #expect(list.contains(#""new":"precious""#) && list.contains(#""a":"b""#), "\(list)")
  }

  @Test("a lagging member's reads show a field that its cached CRD lacks", arguments: ["", "/s"])
  func read(name: String) async throws {
    let (response, _, _) = try await Self.onLaggingFollower(
      "GET", Safes.path + name, meanwhile: Self.addField)
    #expect(response.text.contains(#""new":"precious""#), "\(response.text)")
  }

  @Test("a lagging member decodes a body with the current CRD", arguments: ["Ignore", "Strict"])
  func create(validation: String) async throws {
    let (response, _, list) = try await Self.onLaggingFollower(
      "POST", Safes.path + "?fieldValidation=" + validation,
      Safes.object("t", spec: #"{"new":"mine"}"#), meanwhile: Self.addField)
    #expect(response.status == 201, "\(response.text)")
    #expect(list.contains(#""new":"mine""#), "\(list)")
  }

  @Test("a lagging member creates no object of a deleted CRD")
  func deletedCRD() async throws {
    let (response, stored, _) = try await Self.onLaggingFollower(
      "POST", Safes.path, Safes.object("t")
    ) { try await $0.delete(prefix: Safes.key) }
    #expect(response.status == 404 && !stored, "\(response.text)")
  }

  @Test("a lagging member serves a CRD that another member has just created")
  func newCRD() async throws {
    let (response, _, _) = try await Self.onLaggingFollower("GET", "/apis/example.org/v1/vaults") {
      let vaults = Safes.definition(Safes.versions(["old"]), plural: "vaults")
      try #require(try await $0.sendRequest("POST", Safes.crds, vaults).status == 201)
    }
    #expect(response.status == 200, "\(response.text)")
  }

  @Test("a write does not commit if its CRD changes while the proposal is on its way")
  func condition() async throws {
    let server = try await TestServer()
    try await Safes.install(on: server)
    let kinds = try server.api.context.kinds.refresh()
    let type = try #require(kinds.table.type(group: "example.org", plural: "safes"))
    let crd = try #require(kinds.crd(of: type))
    let context = server.api.context
    for (name, isCurrent) in [("before", true), ("after", false)] {
      let write = try WriteRequest(
        .create, type: type, version: type.versions[0], namespace: nil, name: "",
        body: try Value(json: Bytes(Safes.object(name).utf8)), kinds: kinds.table, at: .now)
      let transaction = ObjectTransaction(
        write, of: type, definedBy: crd, in: context.writes, on: .init(context))
      await withCheckedContinuation { continuation in transaction.admit { continuation.resume() } }
      if !isCurrent { try await Safes.change(to: Safes.versions(["old", "new"]), on: server) }
      await withCheckedContinuation { continuation in transaction.commit { continuation.resume() } }
      #expect((server.value(write.key) != nil) == isCurrent)
      #expect(isCurrent || transaction.outcome.map(\.revision) == .failure(.crdChanged))
    }
    await server.stop()
  }

  @Test("a watch survives changes of its CRD's metadata, and ends when the spec changes")
  func watchAndChange() async throws {
    let server = try await TestServer()
    try await Safes.install(on: server)
    let watch = try await server.watch(Safes.path + "?watch=1")
    try await watch.text(through: #""name":"s""#)
    let label = #"{"metadata":{"labels":{"a":"b"}}}"#
    #expect(
      try await server.sendRequest("PATCH", Safes.crd, label, type: Safes.merge).status == 200)
    let created = try await server.text("POST", Safes.path, Safes.object("t"))
    try await watch.text(through: #""name":"t""#)
    try await Safes.change(
      to: Safes.versions(["old", "new"], field: #""default":"d","#), on: server)
    let events = try await watch.textToEnd()
    #expect(!events.contains("ERROR") && !events.contains(#""new":"d""#), "\(events)")

    // The same event is encoded again, with the new default.
    let revision = try #require(
      created.firstMatch(of: /"resourceVersion":"([0-9]+)"/).flatMap { Int($0.1) })
    let resumed = try await server.watch(Safes.path + "?watch=1&resourceVersion=\(revision - 1)")
    #expect(try await resumed.text(through: #""name":"t""#).contains(#""new":"d""#))
    await server.stop()
  }

  @Test("a watch gets the deletion of every object before it ends with its CRD")
  func watchAndDeletion() async throws {
    let server = try await TestServer()
    try await server.startControllers()
    try await Safes.install(on: server)
    for number in 1..<40 {
      _ = try await server.sendRequest("POST", Safes.path, Safes.object("s\(number)"))
    }
    let watch = try await server.watch(Safes.path + "?watch=1")
    try await watch.text(through: #""name":"s9""#)
    #expect(try await server.sendRequest("DELETE", Safes.crd).status == 200)
    let events = try await watch.textToEnd()
    #expect(events.ranges(of: #""type":"DELETED""#).count == 40)
    #expect(!events.contains("ERROR"))
    await server.stop()
  }

  @Test("every response for a deprecated version has a warning")
  func deprecation() async throws {
    let server = try await TestServer()
    let schema = #""schema":{"openAPIV3Schema":{"type":"object"}}"#
    let versions = """
      [{"name":"v1alpha1","served":true,"storage":false,"deprecated":true,"deprecationWarning":"too \\"old\\"",\(schema)},
       {"name":"v1beta1","served":true,"storage":false,"deprecated":true,\(schema)},
       {"name":"v1","served":true,"storage":true,\(schema)},
       {"name":"v2","served":false,"storage":false,\(schema)},
       {"name":"v3","served":true,"storage":false,"deprecated":true,\(schema)}]
      """
    #expect(
      try await server.sendRequest("POST", Safes.crds, Safes.definition(versions)).status == 201)
    for (version, warning) in [
      ("v1alpha1", #"too \"old\""#), ("v1", nil), ("v3", "example.org/v3 Safe is deprecated"),
      ("v1beta1", "example.org/v1beta1 Safe is deprecated; use example.org/v1 Safe"),
    ] {
      for name in ["", "/missing"] {
        let head = try await server.sendRequest("GET", "/apis/example.org/\(version)/safes" + name)
          .head
        let found = head.firstMatch(of: /warning: 299 - "([^\r\n]*)"/).map { String($0.1) }
        #expect(found == warning, "\(head)")
      }
    }
    await server.stop()
  }
}
