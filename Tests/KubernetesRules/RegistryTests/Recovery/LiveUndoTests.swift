import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonSerialization

@Suite("An undo beside operators and controllers")
struct LiveUndoTests {
  private let store: RecordedCluster
  private let all = WriteSelection()
  private let robot: ByteString = "system:serviceaccount:default:robot"

  init() throws { store = RecordedCluster(try ControlledCluster()) }

  @discardableResult
  private func create(_ manifest: ByteString, as user: ByteString = "admin") throws -> Value {
    try store.act(as: user) { try $0.create(manifest) }
  }

  @discardableResult
  private func core(
    _ kind: ByteString, _ name: ByteString, _ rest: ByteString = "", as user: ByteString = "admin"
  ) throws -> Value {
    try create("{apiVersion: v1, kind: \(kind), metadata: {name: \(name)}, \(rest)}", as: user)
  }

  private func workload(_ kind: ByteString, _ name: ByteString, account: ByteString = "default")
    -> ByteString
  {
    """
    {apiVersion: apps/v1, kind: \(kind), metadata: {name: \(name)}, spec: {selector: {matchLabels: {a: b}},
     template: {metadata: {labels: {a: b}}, spec: {serviceAccountName: \(account), containers: [{name: c, image: i}]}}}}
    """
  }

  private func delete(_ objects: Value...) throws {
    for object in objects {
      try store.act(as: "ann") { try $0.delete(object) }
    }
  }

  private func patch(_ object: Value, _ patch: ByteString, as user: ByteString = "ann") throws {
    try store.act(as: user) { try $0.patch(object, patch) }
  }

  private func isLiving(_ object: Value) throws -> Bool {
    let live = try store.cluster.get(object)?["metadata"]
    return live?["uid"] == object[path: "metadata", "uid"] && live?["deletionTimestamp"] == nil
  }

  @discardableResult
  private func undo(after start: Revision, _ selection: WriteSelection = WriteSelection())
    async throws -> RecoveryPlan
  {
    var plan = try await store.plan(after: start, selection)
    try await store.execute(&plan)
    return plan
  }

  // MARK: What is reversed

  @Test("leaves and names what programs wrote, unless they are selected")
  func programs() async throws {
    let settings = try core("ConfigMap", "settings")
    let certificate = try core("Secret", "tls", as: robot)
    let start = store.revision
    try delete(settings)
    try patch(certificate, #"{"data": {"k": "bmV3"}}"#, as: robot)
    try core("Secret", "issued", as: robot)

    let plan = try await store.plan(after: start, all)
    #expect(plan.lines == ["+ configmap/settings"])
    #expect(plan.steps.map(\.authors) == [["ann"]])
    #expect(
      plan.notices == [.programWrites(["secret/issued in default", "secret/tls in default"])])
    let selected = try await store.plan(after: start, WriteSelection(author: robot))
    #expect(selected.lines == ["- secret/issued", "~ secret/tls"])
  }

  @Test("reverses a person's edit of a derived object, and names the deletion of one")
  func derivedObjects() async throws {
    let owner = ControlledCluster.reference(to: try core("ConfigMap", "owner"))
    let start = store.revision
    let sets = try ["edited", "deleted", "untouched"].map { (name: ByteString) in
      try store.cluster.create(
        workload("ReplicaSet", "\(name), ownerReferences: [\(owner.jsonText)]"))
    }
    try patch(sets[0], #"{"metadata": {"labels": {"app": "wrong"}}}"#)
    try delete(sets[1])

    let plan = try await undo(after: start)
    #expect(plan.lines == ["~ replicaset.apps/edited"])
    #expect(plan.notices == [.leftToControllers(["replicaset.apps/deleted in default"])])
    #expect(try store.cluster.get(sets[0])?[path: "metadata", "labels", "app"] == nil)
  }

  @Test(
    "deletes the replacement of a relabelled ReplicaSet, with the pods that were relabelled too")
  func relabelling() async throws {
    let web = ControlledCluster.reference(to: try create(workload("Deployment", "web")))
    func createSet(_ name: ByteString) throws -> Value {
      try store.cluster.create(
        workload("ReplicaSet", "\(name), ownerReferences: [\(web.jsonText)]"))
    }
    func relabel(_ object: Value) throws {
      try patch(object, #"{"metadata": {"labels": {"a": "wrong"}}}"#)
      try store.cluster.patch(object, #"{"metadata": {"ownerReferences": null}}"#)
    }

    let old = try createSet("old")
    let start = store.revision
    try relabel(old)
    let pod: ByteString =
      "{apiVersion: v1, kind: Pod, metadata: {name: new}, spec: {containers: [{name: c, image: i}]}}"
    let replacement = try createSet("new")
    try relabel(try store.cluster.create(pod, ownedBy: replacement))

    let log = try await WriteLog(after: start, of: store)
    var goal = UndoSearch(all, in: log, served: .kubernetes).goal
    try await goal.addReplacements(in: store)
    let lines = try await store.plan(towards: goal).lines
    #expect(lines == ["- pod/new", "- replicaset.apps/new", "~ replicaset.apps/old"])
  }

  @Test("takes an earlier, narrower undo for no interference")
  func earlierUndo() async throws {
    let map = try core("ConfigMap", "map", "data: {k: good}")
    let record = try core("Secret", "record")
    let start = store.revision
    try patch(map, #"{"data": {"k": "bad"}}"#)
    try patch(record, #"{"metadata": {"labels": {"status": "uninstalling"}}}"#)
    let middle = store.revision
    try patch(map, #"{"data": {"k": "worse"}}"#)
    try delete(record)
    try patch(map, #"{"data": {"other": "bob's"}}"#, as: "bob")

    let ann = WriteSelection(author: "ann")
    try await undo(after: middle, ann)
    #expect(try await undo(after: start, ann).lines == ["~ configmap/map", "~ secret/record"])
    #expect(try store.cluster.get(map)?["data"] == .object(["k": "good", "other": "bob's"]))
    #expect(try store.cluster.get(record)?[path: "metadata", "labels"] == nil)

    // A write that repeats the accident is no edit to keep in silence.
    try patch(map, #"{"data": {"k": "bad"}}"#, as: "bob")
    #expect(try await store.plan(after: start, ann).lines == ["! configmap/map"])
  }

  @Test("takes a Helm release for a name and a namespace, with objects anywhere")
  func releases() async throws {
    let start = store.revision
    for home in ["shop", "staging"] as [ByteString] {
      let marks: ByteString =
        "{meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: \(home)}"
      try core("ConfigMap", "\(home), namespace: kube-system, annotations: \(marks)", as: "ann")
    }

    var selection = WriteSelection()
    selection.release = "web"
    let log = try await WriteLog(after: start, of: store)
    #expect(
      UndoSearch(selection, in: log, served: .kubernetes).releaseNamespaces == ["shop", "staging"])
    selection.namespace = "shop"
    #expect(try await store.plan(after: start, selection).lines == ["- configmap/shop"])

    try core("Namespace", "shop")
    let hook: ByteString =
      "annotations: {helm.sh/hook: x}, labels: {app.kubernetes.io/instance: web}"
    try core("Secret", "hook, namespace: shop, \(hook)", as: "ann")
    #expect(try await store.plan(after: start, selection).lines.last == "- secret/hook")

    try core("Secret", "sh.helm.release.v1.web.v1, namespace: shop", as: "ann")
    selection.release = nil
    var selective = try await WriteLog(ofCRDsAfter: start, in: store)
    try await selective.add(selection, .kubernetes, from: store)
    let goal = UndoSearch(selection, in: selective, served: .kubernetes).goal
    #expect(try await store.plan(towards: goal).lines.contains("- configmap/shop"))
  }

  @Test("revives no account that may have been revoked", arguments: ["alone", "replaced", "used"])
  func credentials(way: String) async throws {
    let account = try core("ServiceAccount", "ci")
    let web = try create(workload("Deployment", "web", account: "ci"))
    let start = store.revision
    try delete(account)
    if way == "replaced" {
      try delete(try core("ServiceAccount", "ci", as: "ann"))
    }
    if way != "alone" {
      try delete(web)
    }

    let conflicts = try await store.plan(after: start, all).conflicts
    #expect(conflicts == (way == "used" ? [] : [.revivesCredential]))
    #expect(
      try await store.plan(after: start, all) { $0.allowed = [.revivedCredential] }.conflicts == [])
    var named = WriteSelection()
    named.objects = [.init(.serviceAccounts, namespace: "default", name: "ci")]
    #expect(try await store.plan(after: start, named).lines == ["+ serviceaccount/ci"])
  }

  @Test("deletes a replaced object before the old one returns", arguments: [nil, 128] as [Int?])
  func replacement(operationsMax: Int?) async throws {
    store.operationsMax = operationsMax
    let old = try core("ConfigMap", "map")
    let start = store.revision
    try delete(old)
    try core("ConfigMap", "map", as: "ann")

    let end = store.revision
    try await undo(after: start)
    let key = ResourceType.configMaps.key(namespace: "default", name: "map")
    let versions = store.cluster.store.history.filter { $0.key == key && $0.modRevision > end }
    #expect(versions.map(\.uid) == [nil, old.string("metadata", "uid")])

    // A repeated `recover` must not take that for the last deletion.
    let last = try await LastVersions(of: [key], in: store)
    #expect(last.deleted[key]?.record.uid == old.string("metadata", "uid"))
  }

  @Test("restarts the pods of a replaced claim, and fails for one that has no controller")
  func mountedClaim() async throws {
    let spec: ByteString =
      "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
    let old = try core("PersistentVolumeClaim", "data", spec)
    let owner = ControlledCluster.reference(to: try core("ConfigMap", "owner"))
    let start = store.revision
    try delete(old)
    try core("PersistentVolumeClaim", "data", spec, as: "ann")
    let pods = try ["bare", "owned, ownerReferences: [\(owner.jsonText)]"].map {
      (name: ByteString) in
      try core(
        "Pod", name,
        "spec: {containers: [{name: c, image: i}], volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}",
        as: "bob")
    }

    var plan = try await store.plan(after: start, WriteSelection(author: "ann")) {
      $0.allowed = [.erasedVolume]
    }
    try await store.execute(&plan)
    #expect(try pods.map(isLiving) == [true, false])
    #expect(plan.notices.contains(.omission(.podKeepsVolume("pod/bare in default"))))
  }

  @Test("fails only if an undone value comes back", arguments: ["bad", "third"] as [ByteString])
  func laterWrite(value: ByteString) async throws {
    let map = try core("ConfigMap", "map", "data: {k: good}")
    let start = store.revision
    try patch(map, #"{"data": {"k": "bad"}}"#)
    store.duringPause = { try patch(map, #"{"data": {"k": "\#(value)"}}"#, as: robot) }
    #expect(try await undo(after: start).conflicts == (value == "bad" ? [.changedAfterwards] : []))
  }

  @Test("does not end the hold of volumes")
  func volumeHold() async throws {
    let start = store.revision
    try create(
      """
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy,
       metadata: {name: keelson-volume-hold}, spec: {validations: [{expression: 'true'}], matchConstraints:
         {resourceRules: [{apiGroups: [a], apiVersions: [v1], operations: [UPDATE], resources: [b]}]}}}
      """)
    #expect(try await store.plan(after: start, all).lines == [])
  }

  // MARK: Terminations

  private func createDatabase() throws -> (crd: Value, database: Value) {
    let crd = try create(DeletionModel.crd("Part").jsonText)
    let metadata: ByteString = "{name: orders, finalizers: [example.com/drop]}"
    return (crd, try create("{apiVersion: example.com/v1, kind: Part, metadata: \(metadata)}"))
  }

  @Test("cancels the deletion of a CRD, and names the finalizers that may have begun")
  func terminatingCRD() async throws {
    let (crd, database) = try createDatabase()
    let start = store.revision
    try delete(crd)

    let plan = try await undo(after: start)
    #expect(plan.steps.map(\.isCancellation) == [true, true])
    #expect(plan.notices == [.finalizersMayHaveRun(["part.example.com/orders in default"])])
    #expect(try isLiving(crd) && isLiving(database))
    try create("{apiVersion: example.com/v1, kind: Part, metadata: {name: new}}")
    try delete(crd)
    try patch(database, #"{"metadata": {"finalizers": null}}"#)
    #expect(try store.cluster.get(crd) == nil)
  }

  @Test("brings no operator back while one of its objects stays terminating")
  func operators() async throws {
    let (_, database) = try createDatabase()
    let rbac: ByteString = "apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: operator}"
    try create(
      "{\(rbac), kind: ClusterRole, rules: [{apiGroups: [example.com], resources: ['*'], verbs: [patch]}]}"
    )
    try create(
      "{\(rbac), kind: ClusterRoleBinding, roleRef: {kind: ClusterRole, name: operator}, "
        + "subjects: [{kind: ServiceAccount, namespace: default, name: robot}]}")
    let workloads = try [
      workload("Deployment", "operator", account: "robot"), workload("Deployment", "web"),
    ]
    .map { try create($0) }
    let start = store.revision
    try delete(database)
    let middle = store.revision
    try delete(workloads[0], workloads[1])

    let narrow = try await store.plan(after: middle, all)
    #expect(narrow.lines == ["! deployment.apps/operator", "+ deployment.apps/web"])
    #expect(narrow.conflicts == [.finishesDeletion(of: ["part.example.com/orders in default"])])
    #expect(try await store.plan(after: start, all).conflicts == [])
  }

  @Test("deletes no workload before the finalizers have run", arguments: [true, false])
  func installation(isOperated: Bool) async throws {
    let (_, existing) = try createDatabase()
    let start = store.revision
    let program = try create(workload("Deployment", "operator"))
    let database = try create(
      "{apiVersion: example.com/v1, kind: Part, metadata: {name: new, finalizers: [example.com/drop]}}"
    )
    store.duringPause = {
      guard isOperated, try isLiving(program), try store.cluster.get(database) != nil else {
        return
      }
      try patch(database, #"{"metadata": {"finalizers": null}}"#, as: robot)
    }

    let plan = try await undo(after: start)
    let sign: ByteString = isOperated ? "-" : "!"
    #expect(plan.lines == ["\(sign) deployment.apps/operator", "- part.example.com/new"])
    #expect(try isLiving(program) != isOperated)
    #expect(try isLiving(existing))

    try await undo(after: start)
    #expect(try isLiving(program) != isOperated)
  }

  /// Deletes a database, and creates another one of its name.
  private func recreateDatabase() throws -> (old: Value, new: Value, start: Revision) {
    let (_, old) = try createDatabase()
    let start = store.revision
    try delete(old)
    try finalize(old)
    let metadata: ByteString = "{name: orders, finalizers: [example.com/drop]}"
    let new = try create("{apiVersion: example.com/v1, kind: Part, metadata: \(metadata)}")
    return (old, new, start)
  }

  /// Acts as the operator, and returns whether the object was waiting for it.
  @discardableResult
  private func finalize(_ object: Value) throws -> Bool {
    guard let live = try store.cluster.get(object)?["metadata"], live["deletionTimestamp"] != nil,
      live["uid"] == object[path: "metadata", "uid"],
      live.list("finalizers").contains("example.com/drop")
    else { return false }
    let others = Value.array(live.list("finalizers").filter { $0 != "example.com/drop" })
    try patch(object, #"{"metadata": {"finalizers": \#(others.jsonText)}}"#, as: robot)
    return true
  }

  @Test(
    "lets the operator finalize a replaced object, and keeps what that has adopted",
    arguments: [true, false])
  func replacedFinalizer(isForced: Bool) async throws {
    let data = try core("ConfigMap", "data")
    let (old, new, start) = try recreateDatabase()
    let owner = ControlledCluster.reference(to: new).jsonText
    try patch(data, #"{"metadata": {"ownerReferences": [\#(owner)]}}"#)
    var finalizations = 0
    store.duringPause = {
      finalizations += try finalize(new) ? 1 : 0
      try store.cluster.settle(seconds: 30)
      #expect(try isLiving(data))
    }

    var plan = try await store.plan(after: start, all) { $0.isForced = isForced }
    #expect(plan.notices.contains(.runsFinalizers(["part.example.com/orders in default"])))
    try await store.execute(&plan)
    #expect(finalizations == 1)
    #expect(plan.lines == ["~ configmap/data", "~ part.example.com/orders"])
    #expect(!plan.notices.contains(.skippedFinalizers(["part.example.com/orders in default"])))
    #expect(try isLiving(old))
  }

  @Test(
    "leaves a replaced object whose finalizer does not finish, until it has or --force is given",
    arguments: [true, false])
  func unfinishedFinalizer(isForced: Bool) async throws {
    let (old, new, start) = try recreateDatabase()
    let program = try create(workload("Deployment", "operator"))
    let names: [ByteString] = ["part.example.com/orders in default"]
    #expect(
      try await undo(after: start).conflicts == [
        .awaitsFinalizers(of: names), .unfinishedFinalizers(["example.com/drop"]),
      ])
    #expect(try isLiving(program))

    // A repeated `recover` must still look for the old object.
    let key = Bytes("/registry/example.com/parts/default/orders".utf8)
    let last = try await LastVersions(of: [key], in: store)
    #expect(last.deleted[key]?.record.uid == old.string("metadata", "uid"))

    if !isForced {
      #expect(try finalize(new))
    }
    var plan = try await store.plan(after: start, all) { $0.isForced = isForced }
    try await store.execute(&plan)
    #expect(plan.conflicts == [])
    #expect(plan.notices.contains(.skippedFinalizers(names)) == isForced)
    #expect(try isLiving(old))
  }

  @Test("does not delete a replaced Namespace for its finalizer's sake")
  func replacedContainer() async throws {
    let old = try core("Namespace", "shop")
    let start = store.revision
    try delete(old)
    try core("Namespace", "shop, finalizers: [example.com/billing]", as: "ann")
    let map = try core("ConfigMap", "prices, namespace: shop", as: "bob")

    let ann = WriteSelection(author: "ann")
    let refused = try await store.plan(after: start, ann) { $0.allowed = [.otherNamespace] }
    #expect(refused.conflicts.contains(.skipsFinalizers(["example.com/billing"])))
    var plan = try await store.plan(after: start, ann) {
      $0.allowed = [.otherNamespace]
      $0.isForced = true
    }
    try await store.execute(&plan)
    #expect(try isLiving(old) && isLiving(map))
  }

  @Test("outlasts the running pass of a namespace's deletion, and keeps its plan's digest")
  func runningPass() async throws {
    let shop = try core("Namespace", "shop")
    var maps = try (0..<6).map { try core("ConfigMap", "m\($0), namespace: shop") }[...]
    let contents = maps
    let start = store.revision
    try store.attribute(to: "ann") { try $0.delete(shop) }
    let digest = try await store.plan(after: start, all).digest

    // As in kube-controller-manager, the pass does not look at the Namespace again.
    try store.cluster.delete(maps.removeFirst())
    store.duringPause = { [store] in
      if let map = maps.popFirst() { return try store.cluster.delete(map) }
      try store.cluster.settle(seconds: 30)
    }
    var plan = try await store.plan(after: start, all)
    #expect(plan.digest == digest)
    try await store.execute(&plan)

    #expect(plan.conflicts == [])
    #expect(try contents.allSatisfy(isLiving))
    #expect(try store.cluster.get(shop)?["spec"] == shop["spec"])
    #expect(try store.cluster.get(shop)?[path: "metadata", "finalizers"] == nil)

    // A later deletion in that namespace is its author's own.
    try store.act(as: "bob") { try $0.delete(contents[0]) }
    #expect(
      try await store.plan(after: start, WriteSelection(author: "bob")).lines == ["+ configmap/m0"])
  }

  @Test("finishes a cancellation that was interrupted")
  func interruptedHalt() async throws {
    let shop = try core("Namespace", "shop")
    let map = try core("ConfigMap", "prices, namespace: shop")
    let start = store.revision
    try store.attribute(to: "ann") { try $0.delete(shop) }
    store.duringPause = { throw CancellationError() }
    await #expect(throws: CancellationError.self) { try await undo(after: start) }

    store.duringPause = nil
    try store.cluster.settle(seconds: 60)
    #expect(try isLiving(map))
    #expect(try await undo(after: start).lines == ["~ namespace/shop"])
    #expect(try isLiving(shop))
  }

  @Test("repeats its write for an object whose deletion arrives after it")
  func lateRequest() async throws {
    let (crd, _) = try createDatabase()
    let part = try create("{apiVersion: example.com/v1, kind: Part, metadata: {name: plain}}")
    let start = store.revision
    try store.attribute(to: "ann") { try $0.delete(crd) }
    var isSent = false
    store.duringPause = { [store] in
      guard !isSent, try isLiving(crd) else { return }
      isSent = true
      try store.cluster.delete(part)
    }

    let plan = try await undo(after: start)
    #expect(isSent)
    #expect(plan.conflicts == [])
    #expect(try isLiving(part))
  }
}
