import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonFieldManager
import KeelsonPrimitives
import KeelsonRequests
import KeelsonStoredObjects
import Testing

@testable import KeelsonManifests

private let set: ByteString = "applySet=shop&prune=true"

@Suite("The versions of a set")
struct ReadBackTests {
  private let target = Target()

  init() async throws {
    for value: ByteString in ["one", "two", "three"] {
      let input =
        manifest("ConfigMap", "c", "data: {k: \(value)}") + hookJob("last", "pre-delete")
        + manifest("Secret", "s", "stringData: {password: secret-\(value)}")
      try await target.apply(input, set)
    }
  }

  @Test("are read back with their hooks, and without the values of Secrets")
  func manifests() async throws {
    let manifests = try await target.report("applySet=shop&view=manifests&version=2").list(
      "manifests")
    #expect(manifests.map { $0["kind"] } == ["ConfigMap", "Secret", "Job"])
    #expect(manifests[0]["data"] == .object(["k": "two"]))
    #expect(manifests[1].string("data", "password").hasPrefix("***"))
    #expect(!manifests[1].yaml.contains("secret-"))
  }

  @Test("are compared in either direction")
  func changes() async throws {
    let changes = try await target.report("applySet=shop&view=changes&from=3&version=1").list(
      "changes")
    #expect(changes.map { $0["title"] } == ["configmap/c", "secret/s"])
    #expect(changes[0].string("diff").contains("-  k: three\n+  k: one\n"))
    #expect(!changes[1].string("diff").contains("secret-"))
  }

  @Test(
    "need the rights to get their objects and hooks, and to read the history",
    arguments: ["get configmaps", "get jobs", "read history"] as [ByteString])
  func rights(denied: ByteString) async throws {
    let error = await #expect(throws: APIError.self) {
      try await target.report(
        "applySet=shop&view=manifests&version=2", as: TestUser(denied: [denied]))
    }
    #expect(error?.code == 403)
  }

  @Test("that cannot be read are counted in a list, unlike those that may not be listed")
  func unreadable() async throws {
    let closed = try await target.report("view=sets", as: TestUser(denied: ["get secrets"]))
    #expect(closed.number("unreadable") == 1)
    let hidden = try await target.report("view=sets", as: TestUser(denied: ["list secrets"]))
    #expect(hidden["unreadable"] == nil)
  }
}

@Suite("A value that admission has put in place of the manifest's")
struct AdmittedValueTests {
  private let target = Target()
  private let image: ByteString = #"spec.template.spec.containers[name="c"].image"#
  private let etcdClient = ChangeAuthor(user: "root", manager: "etcd-api")

  init() async throws {
    let policy = manifest(
      "MutatingAdmissionPolicy", "mirror",
      """
      spec:
        reinvocationPolicy: Never
        matchConstraints: {resourceRules: [{apiGroups: [apps, batch], apiVersions: [v1],
          operations: [CREATE], resources: [deployments, jobs]}]}
        mutations:
        - patchType: JSONPatch
          jsonPatch:
            expression: >-
              [JSONPatch{op: "replace", path: "/spec/template/spec/containers/0/image",
              value: "mirror/" + object.spec.template.spec.containers[0].image}]
      """, in: "admissionregistration.k8s.io/v1")
    let binding = manifest(
      "MutatingAdmissionPolicyBinding", "mirror", "spec: {policyName: mirror}",
      in: "admissionregistration.k8s.io/v1")
    try #require(try await target.apply(policy + binding).errors == [])
  }

  private func deployment(_ image: ByteString) -> ByteString {
    manifest(
      "Deployment", "web",
      """
      spec: {minReadySeconds: 5, selector: {matchLabels: {a: b}},
        template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: \(image)}]}}}
      """, in: "apps/v1")
  }

  private func drift(in recorded: RecordedStore? = nil) async throws -> [ByteString] {
    let store: any WritableObjectStore = recorded ?? target.store
    var report = ApplySetReport(in: store, for: TestUser())
    report.recordHistory = recorded
    let request = try AtomicRequest(QueryParameters("applySet=shop&view=status").all)
    let member = try #require(try await report.response(to: request).list("members").first)
    return [member.string("drift")]
      + member.list("fields").map { "\($0.string("field")) \($0.string("change"))" }
  }

  @Test("is no drift, and hides none")
  func status() async throws {
    try await target.apply(deployment("web"), set)
    #expect(try target.get("deployments/web")?.yaml.contains("mirror/web") == true)
    #expect(try await drift() == ["none"])

    try await target.edit("deployments/web", "{spec: {minReadySeconds: null}}")
    #expect(try await drift() == ["changed", "spec.minReadySeconds removed"])

    let patch: ByteString =
      "{spec: {minReadySeconds: 5, template: {spec: {containers: [{name: c, image: mine}]}}}}"
    try await target.edit("deployments/web", patch, as: .strategic)
    #expect(try await drift() == ["changed", "\(image) changed"])
  }

  @Test("is told from that of another apply, which has the same field manager")
  func otherApply() async throws {
    try await target.apply(deployment("web"), set)
    try await target.apply(deployment("other"))
    #expect(try await drift() == ["changed", "\(image) changed"])
  }

  /// Applies the Deployment, and puts another image into its record.
  private func editedThroughEtcd() async throws -> RecordedStore {
    var recorded = RecordedStore(target.store, key: try target.reference("deployments/web").key)
    try await target.apply(deployment("web"), set)
    try await recorded.noteWrite(by: etcdClient)
    #expect(try await drift(in: recorded) == ["none"])

    let text = try #require(try target.get("deployments/web")).json
    let edited = ByteString(decoding: text).replacing("mirror/web", with: "mirror/other")
    target.set(ByteString(decoding: recorded.key), edited)
    try await recorded.noteWrite(by: etcdClient)
    return recorded
  }

  @Test("is told from an edit through the etcd API, also after later writes")
  func etcdEdit() async throws {
    var recorded = try await editedThroughEtcd()
    #expect(try await drift(in: recorded) == ["changed", "\(image) changed"])

    try await target.edit("deployments/web", "{spec: {paused: true}}", by: "operator")
    try await recorded.noteWrite(by: ChangeAuthor(user: "operator"))
    #expect(try await drift(in: recorded) == ["changed", "\(image) changed"])
  }

  @Test("is not assumed if the history begins with an etcd client's write")
  func compactedEtcdEdit() async throws {
    var recorded = try await editedThroughEtcd()
    recorded.compact()
    #expect(try await drift(in: recorded) == ["unknown", "\(image) changed"])
  }

  @Test("is no drift after a compaction")
  func compactedApply() async throws {
    var recorded = RecordedStore(target.store, key: try target.reference("deployments/web").key)
    try await target.apply(deployment("web"), set)
    try await recorded.noteWrite(by: ChangeAuthor(user: "ann"))
    recorded.compact()
    #expect(try await drift(in: recorded) == ["none"])
  }

  @Test("is not assumed for a resource that no rule names")
  func otherResource() async throws {
    try await target.apply(manifest("ConfigMap", "c", "data: {k: one}"), set)
    // Like a write through the etcd API, this leaves the field with its manager.
    try await target.edit("configmaps/c", "{data: {k: two}}", by: ObjectImport.fieldManager)
    #expect(try await drift() == ["changed", "data.k changed"])
  }

  @Test("replaces a Job only when its manifest changes")
  func replacement() async throws {
    func job(_ image: ByteString) -> ByteString {
      manifest(
        "Job", "j, annotations: {keelson.dev/replace: 'true'}",
        "spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: \(image)}]}}}",
        in: "batch/v1")
    }
    try await target.apply(job("one"), set)
    #expect(try await target.lines(job("one"), set) == ["job.batch/j unchanged"])
    #expect(try await drift() == ["none"])
    #expect(try await target.lines(job("two"), set) == ["job.batch/j replaced"])
  }
}
