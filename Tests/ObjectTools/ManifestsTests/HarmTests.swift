import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonRequests
import KeelsonSerialization
import Synchronization
import Testing

@testable import KeelsonManifests
@testable import KeelsonStoredObjects

private let set: ByteString = "applySet=shop&prune=true"
private let selector: ByteString = "prune=true&labelSelector=app%3Dshop"
private let partial: ByteString = "atomic=false&" + selector
private let base = manifest("ConfigMap", "a") + manifest("ConfigMap", "b")

private func allowing(_ harm: Harm) -> ByteString {
  "annotations: {keelson.dev/allow: \(harm.rawValue)}"
}

/// The manifests of the tests of harms. `metadata` has further fields.
enum Harmful {
  static func claim(_ name: ByteString = "data", _ metadata: ByteString = "") -> ByteString {
    manifest(
      "PersistentVolumeClaim", "\(name), \(metadata)",
      "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")
  }

  static func orders(_ fields: [ByteString], _ metadata: ByteString = "") -> ByteString {
    let properties = fields.map { "\($0): {type: string}" as ByteString }.joined(separator: ", ")
    return crd("Order").replacing("size: {type: integer, }", with: properties)
      .replacing("name: orders.example.test", with: "name: orders.example.test, \(metadata)")
  }

  static func password(_ value: ByteString, _ metadata: ByteString = "") -> ByteString {
    manifest("Secret", "db, \(metadata)", "stringData: {user: admin, password: \(value)}")
      .replacing("app: shop", with: "app: shop, helm.sh/chart: shop-1")
  }

  static func web(replicas: Int?, image: ByteString = "web", _ metadata: ByteString = "")
    -> ByteString
  {
    manifest(
      "Deployment", "web, \(metadata)",
      """
      spec: {\(replicas.map { "replicas: \($0), " } ?? "")selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: \(image)}]}}}
      """, in: "apps/v1")
  }

  static let signingKey = manifest("Secret", "signing", "data: {key: ''}")
}

extension Target {
  /// Stores a bound volume, as a provisioner does.
  func provision(_ volume: ByteString, for claim: ByteString, policy: ByteString) async throws {
    let reference = "{namespace: default, name: \(claim), uid: '\(try uid(of: "pvc/\(claim)"))'}"
    let text = manifest(
      "PersistentVolume", volume,
      """
      spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /disk},
        persistentVolumeReclaimPolicy: \(policy), claimRef: \(reference)}
      """)
    try await apply(text.replacing("app: shop", with: "app: provisioner"))
  }

  /// Stores a custom resource, as another team does.
  func addOrder(_ name: ByteString, with field: ByteString) {
    set(
      "/registry/example.test/orders/default/\(name)",
      """
      {"apiVersion":"example.test/v1","kind":"Order","\(field)":"x",
      "metadata":{"name":"\(name)","namespace":"default","uid":"\(name)"}}
      """)
  }

  func autoscale(to replicas: Int) async throws {
    try await edit(
      "deployments/web", "{spec: {replicas: \(replicas)}}", by: "kube-controller-manager",
      subresource: "scale")
  }

  var revision: Int64 { store.state.withLock(\.revision) }
}

@Suite("A harm")
struct HarmTests {
  private let target = Target(allowed: [])

  private static let harms: [Harm] = [
    .erasedVolume, .droppedFields, .changedSecret, .resetField, .prunedSet, .deletedDependents,
  ]

  /// Prepares the store, and returns an input that causes the harm.
  /// - Parameter metadata: further metadata of the object that the harm is about.
  private func prepare(_ harm: Harm, _ query: ByteString, _ metadata: ByteString = "")
    async throws -> ByteString
  {
    switch harm {
    case .erasedVolume:
      try await target.apply(base + Harmful.claim("data", metadata), query)
      try await target.provision("disk", for: "data", policy: "Delete")
      return base
    case .droppedFields:
      try await target.apply(base + Harmful.orders(["price", "code"]), query)
      target.addOrder("spring", with: "code")
      return base + Harmful.orders(["price"], metadata)
    case .changedSecret:
      try await target.apply(base + Harmful.password("first"), query)
      return base + Harmful.password("second", metadata)
    case .resetField:
      try await target.apply(base + Harmful.web(replicas: 2), query)
      try await target.autoscale(to: 40)
      return base + Harmful.web(replicas: 3, metadata)
    case .prunedSet:
      let others = ["c", "d", "e"].map { manifest("ConfigMap", "\($0), \(metadata)") }
      try await target.apply(base + others.joined(), query)
      return base
    case .deletedDependents:
      try await target.apply(base + manifest("Secret", "s"), query)
      let owner = "ownerReferences: [{apiVersion: v1, kind: Secret, name: gone, uid: old}]"
      return base + manifest("Secret", "s, \(owner), \(metadata)")
    case .deletedContents, .unorderedHooks, .revivedCredential, .otherNamespace:
      Issue.record("it has a test of its own")
      return base
    }
  }

  @Test(
    "is refused before any write, until its flag allows it", arguments: harms,
    [set, selector, partial])
  func flag(harm: Harm, query: ByteString) async throws {
    let input = try await prepare(harm, query)
    let revision = target.revision
    let others = Set(Harm.allCases).subtracting([harm]).parameter

    let refusal = try await target.apply(input, query + "&allow=\(others)")
    #expect(refusal.failure?.code == 409)
    #expect(refusal.summary.failed == 1)
    #expect(refusal.messages.contains("give \(harm.flag) "))
    #expect(target.revision == revision)

    let allowed = try await target.apply(input, query + "&allow=\(harm.rawValue)")
    #expect(allowed.errors == [])
    #expect(allowed.messages.contains("(allowed by \(harm.flag))"))
    #expect(target.revision > revision)
  }

  @Test("is allowed by an annotation that names it", arguments: harms, [set, partial])
  func annotation(harm: Harm, query: ByteString) async throws {
    let input = try await prepare(harm, query, allowing(harm))
    let revision = target.revision
    #expect(try await target.apply(input, query).errors == [])
    #expect(target.revision > revision)
  }

  @Test("is not allowed by an annotation that names another one", arguments: harms)
  func otherAnnotation(harm: Harm) async throws {
    let input = try await prepare(harm, set, allowing(.unorderedHooks))
    #expect(try await target.apply(input, set).errors.map(\.harm) == [harm])
  }

  @Test("is shown by a diff, together with the change", arguments: harms)
  func diff(harm: Harm) async throws {
    let result = try await target.apply(try await prepare(harm, set), set + "&dryRun=All&diff=true")
    #expect(result.response.list("errors").map { $0.string("harm") } == [harm.rawValue])
    #expect(result.objects.contains { !$0.difference.isEmpty })
  }

  @Test(
    "keeps only its own object out of a followed folder",
    arguments: [.erasedVolume, .droppedFields, .changedSecret, .resetField] as [Harm])
  func folder(harm: Harm) async throws {
    let result = try await target.sync(try await prepare(harm, set) + manifest("ConfigMap", "new"))
    #expect(result.leftOut.map(\.harm) == [harm])
    #expect(result.objects.filter { $0.action != .unchanged }.map(\.title) == ["configmap/new"])
  }

  @Test(
    "is refused where the store is written directly, and its object is not read first",
    arguments: [.droppedFields, .changedSecret, .resetField] as [Harm])
  func streamed(harm: Harm) async throws {
    let input = try await prepare(harm, "").replacing(base, with: "")
    let revision = target.revision
    let (lines, _) = try await importing(input, into: target.store)
    #expect(lines.count == 1)
    #expect(lines.first?.contains(harm.flag) == true)
    #expect(target.revision == revision)
  }

  @Test("of an unknown name is not allowed, and fails the request")
  func unknownName() {
    #expect(throws: APIError.self) { try AtomicRequest(QueryParameters("allow=everything").all) }
  }

  @Test("is a hook outside an apply set")
  func hook() async throws {
    let hook = manifest("ConfigMap", "h, annotations: {helm.sh/hook: pre-upgrade}")
    #expect(try await target.apply(base + hook).errors.map(\.harm) == [.unorderedHooks])
    #expect(try await target.apply(base + hook, "allow=hooks-as-objects").summary.created == 3)
  }

  @Test("is a changed Secret in Helm's output without labels, but not in a person's file")
  func helmOutput() async throws {
    func secret(_ value: ByteString) -> ByteString {
      manifest("Secret", "db", "# Source: shop/templates/db.yaml\nstringData: {password: \(value)}")
    }
    try await target.apply(secret("first"))
    #expect(try await target.apply(secret("second")).errors.map(\.harm) == [.changedSecret])
    #expect(try await target.apply(secret("second").replacing("Source", with: "Note")).errors == [])
  }

  @Test("is no field that the same apply removes from its own objects")
  func removedField() async throws {
    func order(_ rest: ByteString) -> ByteString {
      manifest("Order", "own", rest, in: "example.test/v1")
    }
    try await target.apply(Harmful.orders(["price", "code"]) + order("code: x"), set)
    #expect(try await target.apply(Harmful.orders(["price"]) + order(""), set).errors == [])
  }

  @Test("is no prune of generated ConfigMaps that only get new hashes")
  func generatedNames() async throws {
    func release(_ hash: ByteString) -> ByteString {
      Harmful.web(replicas: 1) + manifest("ConfigMap", "a-\(hash)")
        + manifest("Secret", "b-\(hash)")
    }
    try await target.apply(release("5g7k9m2t4b"), set)
    #expect(try await target.apply(release("8h6d4c2f9k"), set).summary.pruned == 2)
  }

  @Test("is a smaller StatefulSet whose policy deletes claims")
  func scaledClaims() async throws {
    func database(replicas: Int) -> ByteString {
      manifest(
        "StatefulSet", "db",
        """
        spec: {replicas: \(replicas), selector: {matchLabels: {a: b}},
          persistentVolumeClaimRetentionPolicy: {whenScaled: Delete},
          template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
          volumeClaimTemplates: [{metadata: {name: data},
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}
        """, in: "apps/v1")
    }
    try await target.apply(database(replicas: 3))
    #expect(try await target.apply(database(replicas: 1)).errors.map(\.harm) == [.erasedVolume])
  }

  @Test(
    "is an erased volume in a rollback, and in the deletion of a set",
    arguments: ["applySet=shop&rollbackTo=1", "applySet=shop&delete=true"] as [ByteString])
  func withoutInput(query: ByteString) async throws {
    try await target.apply(base, set)
    _ = try await prepare(.erasedVolume, set)
    #expect(try await target.apply("", query).errors.map(\.harm) == [.erasedVolume])
    #expect(try await target.apply("", query + "&allow=delete-volumes").errors == [])
  }
}

@Suite("A value that a controller has set")
struct ControllerFieldTests {
  private let target = Target(allowed: [])

  private func replicas() throws -> Int64? {
    try target.get("deployments/web")?.number("spec", "replicas")
  }

  @Test(
    "stays while its field in the manifest is unchanged, or leaves it",
    arguments: [set, "", partial])
  func kept(query: ByteString) async throws {
    try await target.apply(Harmful.web(replicas: 2) + Harmful.signingKey, query)
    try await target.autoscale(to: 40)
    try await target.edit("secrets/signing", "{data: {key: a2V5}}", by: "key-controller")

    for (count, image) in [(2, "web"), (2, "next"), (nil, "next")] as [(Int?, ByteString)] {
      let input = Harmful.web(replicas: count, image: image) + Harmful.signingKey
      let result = try await target.apply(input, query)
      #expect(result.errors == [])
      #expect(result.messages.contains("spec.replicas stays as kube-controller") == (count != nil))
      #expect(try replicas() == 40)
      #expect(try target.get("secrets/signing")?.string("data", "key") == "a2V5")
    }
  }

  @Test("stays inside an element of a list")
  func element() async throws {
    try await target.apply(Harmful.web(replicas: 2), set)
    try await target.edit(
      "deployments/web", "{spec: {template: {spec: {containers: [{name: c, image: pinned}]}}}}",
      as: .strategic, by: "image-updater")
    #expect(try await target.apply(Harmful.web(replicas: 3), set).summary.configured == 1)
    let containers = try target.get("deployments/web")?.list(
      "spec", "template", "spec", "containers")
    #expect(containers?.map { $0.string("image") } == ["pinned"])
  }

  @Test("stays when the flag allows another conflict, but not against its own object's annotation")
  func allowed() async throws {
    try await target.apply(Harmful.web(replicas: 2), set)
    try await target.autoscale(to: 40)
    try await target.apply(Harmful.web(replicas: 2), set + "&allow=force-conflicts")
    #expect(try replicas() == 40)
    try await target.apply(Harmful.web(replicas: 2, allowing(.resetField)), set)
    #expect(try replicas() == 2)
  }

  @Test(
    "is no edit by a person or by a deploy tool",
    arguments: ["kubectl-edit", "helm"] as [ByteString])
  func edit(manager: ByteString) async throws {
    try await target.apply(Harmful.web(replicas: 2), set)
    try await target.edit("deployments/web", "{spec: {replicas: 0}}", by: manager)
    try await target.apply(Harmful.web(replicas: 2), set)
    #expect(try replicas() == 2)
  }

  @Test("is no subject of a binding")
  func rights() async throws {
    let binding = manifest(
      "RoleBinding", "r", "roleRef: {kind: Role, name: r}\nsubjects: [{kind: User, name: ann}]",
      in: "rbac.authorization.k8s.io/v1")
    try await target.apply(binding, set)
    try await target.edit("rolebindings/r", "{subjects: [{kind: User, name: bob}]}", by: "script")
    try await target.apply(binding, set)
    #expect(try target.get("rolebindings/r")?.list("subjects").map { $0.string("name") } == ["ann"])
  }
}

@Suite("A rollback")
struct RollbackHarmTests {
  private let target = Target(allowed: [])

  @Test(
    "binds a returning claim to its only retained volume, or else names the volumes",
    arguments: [1, 2])
  func retainedVolume(count: Int) async throws {
    try await target.apply(manifest("Namespace", "default").replacing("app: shop", with: ""))
    try await target.apply(base + Harmful.claim(), set)
    for number in 1...count {
      try await target.provision("disk-\(number)", for: "data", policy: "Retain")
    }
    #expect(try await target.apply(base, set).summary.pruned == 1)
    target.set("/registry/persistentvolumeclaims/default/data", nil)

    let result = try await target.apply("", "applySet=shop&rollbackTo=1")
    #expect(result.messages.contains("persistentvolume/disk-\(count)"))
    let volume = try target.get("pvc/data")?.string("spec", "volumeName")
    let holder = try target.get("pv/disk-1")?.string("spec", "claimRef", "uid")
    #expect(volume == (count == 1 ? "disk-1" : ""))
    #expect((holder == (try target.uid(of: "pvc/data"))) == (count == 1))
    #expect(try await target.apply(base + Harmful.claim(), set).summary.unchanged == 3)
  }

  @Test("of a followed folder holds until the files change")
  func hold() async throws {
    func sync(_ release: ByteString, changedAt version: Int64) async throws -> ApplyResult {
      var request = try AtomicRequest(QueryParameters("applySet=shop").all)
      request.operation = .sync(prunes: true, due: nil)
      request.versionAtLastChange = version
      let input = MemoryFile(manifest("ConfigMap", "a", "data: {release: \(release)}"))
      return try await AtomicApply(
        request, to: target.store, by: "folder", now: { 1_700_000_000 }, random: target.random
      ).run([input])
    }
    _ = try await sync("good", changedAt: 0)
    _ = try await sync("bad", changedAt: 1)
    try await target.apply("", "applySet=shop&rollbackTo=1")

    #expect(try await sync("bad", changedAt: 1).holdingRollback == 3)
    #expect(try target.get("cm/a")?.string("data", "release") == "good")
    #expect(try await sync("fixed", changedAt: 3).version == 4)
  }
}
