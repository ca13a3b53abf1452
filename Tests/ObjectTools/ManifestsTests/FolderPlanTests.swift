import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

private let set = "applySet=shop&prune=true"

@Suite("The manifests folder")
struct FolderPlanTests {
  private let target = Target()

  private func settings(_ name: ByteString, _ value: ByteString) -> ByteString {
    manifest("ConfigMap", name, "data: {k: \(value)}")
  }

  private func value(of name: ByteString) throws -> Value? {
    try target.get("configmaps/\(name)")?[path: "data", "k"]
  }

  @Test("leaves out an object that cannot be changed, with its dependents, and applies the rest")
  func blockedObject() async throws {
    let owner = "ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: frozen, uid: any}]"
    func release(_ value: ByteString) -> ByteString {
      settings("frozen", value) + settings("dependent, \(owner)", value) + settings("free", value)
    }
    _ = try await target.sync(release("old") + settings("leaving", "old"))
    try await target.edit("configmaps/frozen", "{immutable: true}")

    let result = try await target.sync(release("new"))
    #expect(result.errors == [])
    #expect(result.leftOut.map(\.blockedObject?.name) == ["frozen"])
    #expect(result.messages.contains("left out, because it depends on configmap/frozen"))
    #expect(
      try ["frozen", "dependent", "free", "leaving"].map(value) == ["old", "old", "new", "old"])
    #expect(try await target.members().count == 4)
    #expect(try await target.sync(release("new")).version == result.version)

    // A user's own apply stays all or nothing.
    #expect(try await target.apply(release("newer"), set).summary.failed > 0)
    target.set("/registry/configmaps/default/frozen", nil)
    #expect(try await target.sync(release("new")).leftOut == [])
    #expect(try ["frozen", "dependent", "leaving"].map(value) == ["new", "new", nil])
  }

  @Test("leaves out another set's object, and a prune that would delete a kept one")
  func otherObstacles() async throws {
    let kept = manifest("Secret", "kept, annotations: {keelson.dev/keep: 'true'}")
    _ = try await target.sync(settings("free", "old") + settings("owner", "old") + kept)
    let theirs = manifest("ServiceAccount", "theirs")
    try await target.apply(theirs, "applySet=other")
    let reference =
      "{apiVersion: v1, kind: ConfigMap, name: owner, uid: '\(try target.uid(of: "cm/owner"))'}"
    try await target.edit(
      "secrets/kept", "{metadata: {ownerReferences: [\(reference)]}}", by: "operator")

    let result = try await target.sync(settings("free", "new") + theirs + kept)
    #expect(result.leftOut.map(\.blockedObject?.name) == ["theirs"])
    let next = try await target.sync(settings("free", "new") + kept)
    #expect(next.leftOut.map(\.blockedObject?.name) == ["owner"])
    #expect(try ["free", "owner"].map(value) == ["new", "old"])
  }

  @Test(
    "writes no binding without its role, and only prunes rights beside a left-out object"
  )
  func unsafeParts() async throws {
    let rbac = "rbac.authorization.k8s.io/v1"
    let role = manifest("Role", "reader", in: rbac)
    let binding = manifest(
      "RoleBinding", "bob",
      "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}", in: rbac)
    try await target.apply(role, "applySet=other")
    let elsewhere = manifest("Namespace", "bank") + settings("far, namespace: bank", "old")
    _ = try await target.sync(
      manifest("Role", "former", in: rbac) + settings("leaving", "old") + elsewhere)

    let result = try await target.sync(role + binding)
    #expect(result.objects.map(\.action) == [.pruned, .pruned])
    #expect(result.postponed.map(\.name).sorted() == ["bank", "leaving"])
    #expect(try target.get("roles/former") == nil)
  }

  @Test("takes rights from a role, but adds none, while a binding is left out")
  func staleBinding() async throws {
    let rbac = "rbac.authorization.k8s.io/v1"
    func release(verbs: ByteString, bound role: ByteString) -> ByteString {
      manifest(
        "Role", "dev", "rules: [{apiGroups: [''], resources: [secrets], verbs: [\(verbs)]}]",
        in: rbac)
        + manifest(
          "RoleBinding", "intern",
          "roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: \(role)}", in: rbac)
    }
    func verbs() throws -> [Value]? {
      try target.get("roles/dev")?.list("rules").first?.list("verbs")
    }
    _ = try await target.sync(release(verbs: "get, list", bound: "dev"))

    for _ in 0..<2 {
      let result = try await target.sync(release(verbs: "'*'", bound: "viewer"))
      #expect(result.leftOut.map(\.blockedObject?.name) == ["intern"])
      #expect(try verbs() == ["get", "list"])
    }
    _ = try await target.sync(release(verbs: "get", bound: "viewer"))
    #expect(try verbs() == ["get"])

    target.set("/registry/rolebindings/default/intern", nil)
    _ = try await target.sync(release(verbs: "'*'", bound: "viewer"))
    #expect(try verbs() == ["*"])
  }

  @Test("leaves out the objects of a CRD that it leaves out, whatever fields they have")
  func blockedCRD() async throws {
    let order = manifest("Order", "one", "size: 1", in: "example.test/v1")
    try await target.apply(crd("Order").replacing("size:", with: "other:"), "applySet=other")
    let result = try await target.sync(crd("Order") + order + settings("free", "new"))
    #expect(result.errors == [])
    #expect(result.summary.skipped == 2)
    #expect(try value(of: "free") == "new")
  }

  @Test(
    "applies nothing of a broken input",
    arguments: [
      manifest("ConfigMap", "INVALID"), manifest("ConfigMop", "a"), "---\n[",
      manifest("Service", "s", "spec: {ports: [{port: 99999}]}"), manifest("ConfigMap", "frozen"),
    ])
  func brokenInput(mistake: ByteString) async throws {
    _ = try await target.sync(settings("frozen", "old") + settings("free", "old"))
    try await target.edit("configmaps/frozen", "{immutable: true}")
    let result = try await target.sync(
      settings("frozen", "new") + settings("free", "new") + mistake)
    #expect(result.summary.failed == 1)
    #expect(try value(of: "free") == "old")
  }
}
