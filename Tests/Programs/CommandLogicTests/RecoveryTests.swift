import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonEncryption
import KeelsonKubernetesConnection
import KeelsonObjectSources
import KeelsonPrimitives
import KeelsonSerialization
import KeelsonStoredObjects
import Testing

@testable import KeelsonRecovery
@testable import KeelsonSourceClients

@Suite("Objects from a snapshot")
struct RecoveryTests {
  private var history = History()

  init() throws {
    try history.put("namespaces/shop", "Namespace")
    try history.put("configmaps/shop/web", "ConfigMap", "data: {v: first}")
    try history.put("configmaps/shop/web", "ConfigMap", "data: {v: second}")
    try history.write("/registry/configmaps/shop/web", nil)
  }

  private func request(_ fields: String = "", name: String = "web") throws -> RecoveryRequest {
    try RecoveryRequest(
      yaml("{objects: [{resource: configmaps, namespace: shop, name: '\(name)'}], \(fields)}"))
  }

  private func prepare(_ request: RecoveryRequest) async throws -> RecoveryReport {
    let recovery = StoreRecovery(
      request, in: history.store, history: try history.snapshot(), keys: .none, olderStates: "-")
    return try await recovery.prepare(from: .history).report
  }

  @Test(
    "a source shows the state of its revision", arguments: [(3, "first"), (4, "second"), (5, nil)])
  func states(revision: Int64, expected: String?) async throws {
    let found = try await history.source(at: Revision(revision)).object(
      .builtIn("configmaps"), namespace: "shop", name: "web")
    #expect(found?.stored.object.map { String($0.string("data", "v")) } == expected)
  }

  @Test("a recovery takes the state before the deletion, or that of its moment")
  func moments() async throws {
    func planned(_ fields: String) async throws -> String {
      String(decoding: try await prepare(request(fields)).value.json, as: UTF8.self)
    }
    #expect(try await planned("diff: true").contains("v: second"))
    #expect(try await planned("diff: true, at: '3'").contains("v: first"))
  }

  @Test("a recovery replaces an existing object only on request")
  mutating func existing() async throws {
    try history.put("configmaps/shop/web", "ConfigMap", "data: {v: third}")
    #expect(try await prepare(request("at: '3'")).objects.map(\.changesStore) == [false])
    let forced = try await prepare(request("at: '3', overwrite: true"))
    #expect(forced.objects.map(\.changesStore) == [true])
  }

  @Test("a request survives its encoding, and a mistake in it selects nothing")
  func requests() async throws {
    let undo = try request("at: '3', dryRun: true, undo: {author: ann, until: '5'}")
    #expect(try RecoveryRequest(undo.value).value == undo.value)

    for fields in ["dryrun: true", "dryRun: 'true'", "at: '0'", "undo: {autor: ann}"] {
      #expect(await refusal { try request(fields) } != "", "\(fields)")
    }
    #expect(await refusal { try await prepare(request(name: "")) }.contains("not the name"))
    let unset = try request("at: '3', undo: {author: ''}")
    #expect(await refusal { try await prepare(unset) }.contains("is empty"))
  }

  @Test("a name cannot leave its segment of a request's path")
  func paths() {
    #expect(APIClient.path("apps/v1", "a/b", in: "c?d") == "/apis/apps/v1/namespaces/c%3Fd/a%2Fb")
  }
}
