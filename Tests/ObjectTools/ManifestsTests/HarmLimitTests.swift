import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonRequests
import Testing

@testable import KeelsonManifests
@testable import KeelsonStoredObjects

@Suite("An apply that succeeds has done what it was asked, and no more")
struct HarmLimitTests {
  private let target = Target(allowed: [])
  private let set: ByteString = "applySet=shop&prune=true"

  @Test(
    "it ends the retention of no volume that has had a claim",
    arguments: ["Available", "Bound", "Released"] as [ByteString])
  func retainedVolume(phase: ByteString) async throws {
    let volume = manifest(
      "PersistentVolume", "disk",
      """
      spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /disk},
        persistentVolumeReclaimPolicy: Delete}
      """)
    try await target.apply(volume, set)
    try await target.edit("pv/disk", "{spec: {persistentVolumeReclaimPolicy: Retain}}")
    let isUsed = phase != "Available"
    if isUsed {
      try await target.edit(
        "pv/disk", "{spec: {claimRef: {namespace: default, name: data, uid: u}}}",
        by: "kube-controller-manager")
    }
    try await target.edit(
      "pv/disk", "{status: {phase: \(phase)}}", by: "kube-controller-manager", subresource: "status"
    )

    let harms = try await target.apply(volume, set).errors.map(\.harm)
    #expect(harms == (isUsed ? [.erasedVolume] : []))
    #expect(try await target.apply(volume, set + "&allow=delete-volumes").errors == [])
  }

  @Test(
    "it reverts a script's edit, but not what the script has filled in",
    arguments: ["OpenAPI-Generator", "python-requests"] as [ByteString])
  func script(manager: ByteString) async throws {
    let input = Harmful.web(replicas: 2) + Harmful.signingKey
    try await target.apply(input, set)
    try await target.edit("deployments/web", "{spec: {replicas: 9}}", by: manager)
    try await target.edit("secrets/signing", "{data: {key: a2V5}}", by: manager)

    let messages = try await target.apply(input, set).messages
    #expect(messages.contains("overwrites spec.replicas, which \(manager)"))
    #expect(try target.get("deployments/web")?.number("spec", "replicas") == 2)
    #expect(try target.get("secrets/signing")?.string("data", "key") == "a2V5")
  }

  @Test("it names a whole list that stays as a controller has set it, and the way to reset it")
  func keptList() async throws {
    func policy(_ metadata: ByteString) -> ByteString {
      manifest(
        "NetworkPolicy", "web, \(metadata)",
        "spec: {podSelector: {}, policyTypes: [Ingress], ingress: [{ports: [{port: 80}]}]}",
        in: "networking.k8s.io/v1")
    }
    try await target.apply(policy(""), set)
    try await target.edit("networkpolicies/web", "{spec: {ingress: [{}]}}", by: "operator")

    let messages = try await target.apply(policy(""), set).messages
    #expect(messages.contains("spec.ingress stays as operator"))
    #expect(messages.contains("keelson.dev/allow: force-conflicts"))

    try await target.apply(policy("annotations: {keelson.dev/allow: force-conflicts}"), set)
    let rules = try target.get("networkpolicies/web")?.list("spec", "ingress")
    #expect(rules?.map { $0.list("ports").count } == [1])
  }

  @Test(
    "a rollback leaves a CRD only on request",
    arguments: ["skip=crd/orders.example.test", "leaveCRDs=true", "allow=drop-fields"]
      as [ByteString])
  func rolledBackCRD(remedy: ByteString) async throws {
    func release(_ name: ByteString, _ fields: [ByteString]) -> ByteString {
      Harmful.orders(fields) + manifest("ConfigMap", "a", "data: {release: \(name)}")
    }
    try await target.apply(release("good", ["price"]), set)
    try await target.apply(release("bad", ["price", "code"]), set)
    target.addOrder("spring", with: "code")
    let revision = target.revision

    let refusal = try await target.apply("", "applySet=shop&rollbackTo=1")
    #expect(refusal.failure?.code == 409)
    #expect(refusal.messages.contains("--drop-fields allows that; --skip "))
    #expect(target.revision == revision)

    #expect(try await target.apply("", "applySet=shop&rollbackTo=1&" + remedy).errors == [])
    #expect(try target.get("cm/a")?.string("data", "release") == "good")
  }

  @Test("it removes an element of a list together with a controller's value in it")
  func removedElement() async throws {
    let both = Harmful.web(replicas: 2, image: "web}, {name: side, image: proxy")
    try await target.apply(both, set)
    try await target.edit(
      "deployments/web", "{spec: {template: {spec: {containers: [{name: side, image: pinned}]}}}}",
      as: .strategic, by: "image-updater")

    #expect(try await target.apply(Harmful.web(replicas: 2), set).errors == [])
    let pod = try target.get("deployments/web")?[path: "spec", "template", "spec"]
    #expect(pod?.list("containers").map { $0.string("name") } == ["c"])
  }

  @Test("the annotation for a large prune works as its refusal says")
  func pruneAdvice() async throws {
    func input(_ metadata: ByteString) -> ByteString {
      manifest("ConfigMap", "a") + manifest("ConfigMap", "b, \(metadata)")
        + manifest("ConfigMap", "c, \(metadata)")
    }
    try await target.apply(input(""), set)
    let refusal = try await target.apply(manifest("ConfigMap", "a"), set).messages
    #expect(
      refusal.hasSuffix("apply the annotation keelson.dev/allow: prune-most to those objects"))

    try await target.apply(input("annotations: {keelson.dev/allow: prune-most}"), set)
    #expect(try await target.apply(manifest("ConfigMap", "a"), set).summary.pruned == 2)
  }

  @Test("a refusal names the flag of the program that applies")
  func advice() async throws {
    try await target.apply(Harmful.password("first"), set)
    var request = try AtomicRequest(QueryParameters(set).all)
    request.options.allowingPrefix = "--manifests-allow="
    let messages = try await target.apply(Harmful.password("second"), request).messages
    #expect(messages.contains("give --manifests-allow=change-secrets "))
  }
}
