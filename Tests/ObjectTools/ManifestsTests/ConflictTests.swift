import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

private let set = "applySet=shop&prune=true"

private func service(_ name: ByteString = "web", port: Int = 80) -> ByteString {
  manifest("Service", name, "spec: {ports: [{name: http, port: \(port)}]}")
}

@Suite("A manifest that conflicts with an edit")
struct ConflictTests {
  private let target = Target()

  @Test(
    "wins in an apply and in a rollback, and names the field and its writer",
    arguments: [
      (
        "env: [{name: DB, valueFrom: {secretKeyRef: {name: s, key: k}}}]",
        "env: [{name: DB, value: standby, valueFrom: null}]", #"env[name="DB"].value"#
      ),
      (
        "env: [{name: DB, value: main}]",
        "env: [{name: DB, value: null, valueFrom: {configMapKeyRef: {name: s, key: k}}}]",
        "valueFrom"
      ),
      (
        "livenessProbe: {httpGet: {port: 80}}",
        "livenessProbe: {httpGet: null, exec: {command: [check]}}", "livenessProbe.exec.command"
      ),
      (
        "ports: [{name: http, containerPort: 80}]",
        "ports: [{$patch: delete, containerPort: 80}, {name: http, containerPort: 81}]",
        "ports[containerPort=81"
      ),
      (
        "resources: {limits: {cpu: 1}}", "resources: {limits: {cpu: 4}, requests: {cpu: 2}}",
        "resources.requests.cpu"
      ),
    ] as [(ByteString, ByteString, ByteString)], [false, true])
  func exclusiveFields(
    change: (manifest: ByteString, edit: ByteString, field: ByteString), isRollback: Bool
  ) async throws {
    try await target.apply(webDeployment(change.manifest), set)
    let original = try target.container()
    try await target.apply(webDeployment(change.manifest, image: "web:2"), set)
    try await target.edit(
      "deployments/web", podPatch(change.edit), as: .strategic, by: "kubectl-set")

    let result = try await target.apply(
      webDeployment(change.manifest), isRollback ? "applySet=shop&rollbackTo=1" : set)
    #expect(result.errors == [])
    #expect(try target.container() == original)
    #expect(result.messages.contains(change.field))
    #expect(result.messages.contains("which kubectl-set (2023-11-14T22:14:20Z) set"))
  }

  @Test(
    "wins without an apply set, and over a controller if that is allowed",
    arguments: ["kubectl-edit", "operator"])
  func ports(manager: ByteString) async throws {
    try await target.apply(service())
    try await target.edit(
      "services/web", "{spec: {ports: [{name: http, port: 8080}]}}", by: manager)
    let first = try await target.apply(service(), "atomic=false")
    #expect(first.messages.contains(manager))
    #expect(first.errors.isEmpty == (manager == "kubectl-edit"))
    try await target.apply(service(), "atomic=false&allow=force-conflicts")
    #expect(try target.get("services/web")?.list("spec", "ports").map { $0["port"] } == [80])
  }

  @Test("leaves the edits that do not conflict, also those that need each other")
  func minimalRemoval() async throws {
    let manifest = webDeployment("livenessProbe: {httpGet: {port: 80}}")
    try await target.apply(manifest, set)
    let edit = podPatch(
      """
      livenessProbe: {httpGet: null, tcpSocket: {port: 81}}, workingDir: /srv,
      volumeMounts: [{name: scratch, mountPath: /tmp}]
      """, "volumes: [{name: scratch, emptyDir: {}}]")
    try await target.edit("deployments/web", edit, as: .strategic)

    #expect(try await target.apply(manifest, set).errors == [])
    let container = try #require(try target.container())
    #expect(container[path: "livenessProbe", "tcpSocket"] == nil)
    #expect(container["workingDir"] == "/srv")
    #expect(container.list("volumeMounts").count == 1)
  }

  @Test("removes no field that only shares the limit of an object's size")
  func sharedLimit() async throws {
    let half = ByteString(repeating: "x", count: 600_000)
    try await target.apply(manifest("ConfigMap", "a"), set)
    try await target.edit("configmaps/a", "{data: {theirs: \(half)}}", by: "operator")
    #expect(
      try await target.apply(manifest("ConfigMap", "a", "data: {own: \(half)}"), set).summary.failed
        == 1)
  }

  @Test("removes no field that only forbids the change")
  func protection() async throws {
    let rule =
      "x-kubernetes-validations: [{rule: '!has(self.protect) || self.size >= oldSelf.size'}]"
    try await target.apply(
      crd("Disk").replacing(
        "properties: {", with: "\(rule), properties: {protect: {type: boolean}, "))
    try await target.apply(manifest("Disk", "d", "size: 2", in: "example.test/v1"), set)
    target.store.state.withLock { state in
      state.change(Bytes("/registry/example.test/disks/default/d".utf8)) { disk in
        let entry = Value.object([
          "apiVersion": "example.test/v1", "fieldsType": "FieldsV1", "manager": "kubectl-edit",
          "fieldsV1": .object(["f:protect": .emptyObject]), "operation": "Update",
        ])
        disk["protect"] = true
        disk["metadata"] = disk["metadata"]?.with("managedFields", .array([entry]))
      }
    }
    #expect(
      try await target.apply(manifest("Disk", "d", "size: 1", in: "example.test/v1"), set).summary
        .failed == 1)
  }

  @Test("says who edited an object that cannot be repaired")
  func immutable() async throws {
    let settings = manifest("ConfigMap", "a", "data: {k: v}")
    try await target.apply(settings, set)
    try await target.edit("configmaps/a", "{immutable: true, data: {k: theirs}}")
    let result = try await target.apply(settings, set)
    #expect(result.summary.failed == 1)
    #expect(
      result.messages.contains("kubectl-edit (2023-11-14T22:14:20Z) edited the stored object"))
  }
}
