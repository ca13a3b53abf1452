import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonStoredObjects
import Synchronization
import Testing

@testable import KeelsonManifests

private let set = "applySet=shop&prune=true"
private let base = manifest("ConfigMap", "base")

@Suite("A field that another client adds")
struct DriftTests {
  private let target = Target()
  private let privileged = podPatch("securityContext: {privileged: true}")

  @Test(
    "is drift until a flag removes it, if a person's tool has added it",
    arguments: [
      "kubectl-edit", "kubectl-patch", "kubectl", "k9s", "Mozilla",
    ])
  func person(manager: ByteString) async throws {
    try await target.apply(webDeployment(), set)
    let original = try target.container()
    try await target.edit("deployments/web", privileged, as: .strategic, by: manager)
    let field = #"spec.template.spec.containers[name="c"].securityContext.privileged"#

    let member = try #require(try await target.members().first)
    #expect(member["drift"] == "changed")
    #expect(member.list("fields").map { $0.string("field") } == [field])
    #expect(member.list("fields").map { $0.string("manager") } == [manager])
    for query in [set + "&dryRun=All&diff=true", set] {
      #expect(try await target.apply(webDeployment(), query).messages.contains("added \(field)"))
    }

    #expect(try await target.apply(webDeployment(), set + "&removeDrift=true").version == 1)
    #expect(try target.container() == original)
    #expect(try await target.members().map { $0["drift"] } == ["none"])
  }

  @Test(
    "is no drift if it is a controller's, is ignored, or only addresses tools",
    arguments: [
      ("{spec: {paused: true}}", "operator"), ("{spec: {minReadySeconds: 5}}", "kubectl-edit"),
      ("{metadata: {annotations: {keelson.dev/keep: 'true'}}}", "kubectl-annotate"),
      (
        "{spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}}",
        "kubectl-rollout"
      ),
    ] as [(ByteString, ByteString)])
  func others(patch: ByteString, manager: ByteString) async throws {
    let manifest = webDeployment(
      "", "annotations: {keelson.dev/ignore-fields: spec.minReadySeconds}")
    try await target.apply(manifest, set)
    try await target.edit("deployments/web", patch, by: manager)
    #expect(try await target.members().map { $0["drift"] } == ["none"])
    #expect(
      try await target.lines(manifest, set + "&removeDrift=true") == [
        "deployment.apps/web unchanged"
      ])
  }

  @Test(
    "is drift if a person has scaled the workload, and not if an autoscaler has",
    arguments: [(5, false), (5, true), (0, false), (0, true)] as [(Int64, Bool)])
  func scale(replicas: Int64, isAutoscaled: Bool) async throws {
    let unsized = manifest(
      "Deployment", "web",
      """
      spec: {selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: web}]}}}
      """, in: "apps/v1")
    try await target.apply(unsized, set)
    let scaled: ByteString = isAutoscaled ? "web" : "other"
    try target.add(
      "hpa/a",
      "spec: {minReplicas: 0, maxReplicas: 9, scaleTargetRef: {kind: Deployment, name: \(scaled)}}")
    try await target.edit(
      "deployments/web", "{spec: {replicas: \(replicas)}}",
      by: isAutoscaled ? "kube-controller-manager" : "kubectl", subresource: "scale")
    let fields = try await target.members().first?.list("fields").map { $0.string("field") }
    #expect(fields == (isAutoscaled ? [] : ["spec.replicas"]))

    try await target.apply(unsized, set + "&removeDrift=true")
    #expect(
      try target.get("deployments/web")?.number("spec", "replicas") == (isAutoscaled ? replicas : 1)
    )
  }

  @Test("is no drift if KEDA holds the workload at zero without an autoscaler")
  func pausedByKEDA() async throws {
    let unsized = manifest(
      "Deployment", "web",
      """
      spec: {selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: web}]}}}
      """, in: "apps/v1")
    try await target.apply(unsized, set)
    let scaled = """
      {"apiVersion":"keda.sh/v1alpha1","kind":"ScaledObject","metadata":{"name":"a"},\
      "spec":{"scaleTargetRef":{"name":"web"}}}
      """
    target.store.state.withLock {
      $0.set(Bytes("/registry/keda.sh/scaledobjects/default/a".utf8), Bytes(scaled.utf8))
    }
    try await target.edit(
      "deployments/web", "{spec: {replicas: 0}}", by: "keda", subresource: "scale")

    try await target.apply(unsized, set + "&removeDrift=true")
    #expect(try target.get("deployments/web")?[path: "spec", "replicas"] == .integer(0))
  }

  @Test("is removed without a controller's fields beside it, and a changed default returns")
  func sharedMap() async throws {
    try await target.apply(webDeployment(), set)
    let mine = "{spec: {revisionHistoryLimit: 3, template: {metadata: {annotations: {mine: x}}}}}"
    try await target.edit("deployments/web", mine)
    try await target.edit(
      "deployments/web", "{spec: {template: {metadata: {annotations: {theirs: x}}}}}",
      by: "operator")

    try await target.apply(webDeployment(), set + "&removeDrift=true")
    let spec = try #require(try target.get("deployments/web")?["spec"])
    #expect(spec[path: "template", "metadata", "annotations"] == .object(["theirs": "x"]))
    #expect(spec["revisionHistoryLimit"] == 10)
  }

  @Test("stays drift if it cannot be removed, and does not stop the removal of others")
  func immutableDrift() async throws {
    let claim = manifest(
      "PersistentVolumeClaim", "data",
      "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
    try await target.apply(claim, set)
    try await target.edit("pvc/data", "{metadata: {labels: {mine: x}}, spec: {volumeName: disk}}")
    let result = try await target.apply(claim, set + "&removeDrift=true")
    #expect(result.errors == [])
    #expect(result.messages.contains("it cannot be removed"))
    #expect(
      try await target.members().first?.list("fields").map { $0["field"] } == ["spec.volumeName"])
  }

  @Test("is no drift if it is the label that the server gives to a Namespace")
  func namespaceLabel() async throws {
    try await target.apply(manifest("Namespace", "bank") + base, set)
    target.store.state.withLock { state in
      state.change(Bytes("/registry/namespaces/bank".utf8)) { namespace in
        let labels = Value.object(["f:kubernetes.io/metadata.name": .emptyObject])
        let entry = Value.object([
          "apiVersion": "v1", "fieldsType": "FieldsV1", "manager": "kubectl-create",
          "fieldsV1": .object(["f:metadata": .object(["f:labels": labels])]), "operation": "Update",
        ])
        namespace["metadata"] = namespace["metadata"]?.with("managedFields", .array([entry]))
      }
    }
    #expect(try await target.members().map { $0["drift"] } == ["none", "none"])
  }

  @Test("is named without its value in a Secret, whose stringData is no drift")
  func secret() async throws {
    let secret = manifest("Secret", "s", "stringData: {a: one}")
    try await target.apply(secret, set)
    try await target.edit("secrets/s", "{stringData: {a: two, b: swordfish}}")
    let messages = try await target.apply(secret, set).messages
    #expect(messages.contains("overwrites data.a,"))
    #expect(messages.contains("added data.b,"))
    #expect(!messages.contains("swordfish"))
  }
}
