import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonSerialization

@Suite("An undo")
struct UndoTests {
  private let store: RecordedCluster
  private let ann = WriteSelection(author: "ann")

  init() throws { store = RecordedCluster(try ControlledCluster()) }

  @discardableResult
  private func create(
    _ kind: ByteString, _ name: ByteString, _ rest: ByteString = "", as user: ByteString = "admin"
  ) throws -> Value {
    try store.act(as: user) {
      try $0.create("{apiVersion: v1, kind: \(kind), metadata: {name: \(name)}, \(rest)}")
    }
  }

  private func edit(_ object: Value, _ value: ByteString, as user: ByteString) throws {
    try store.act(as: user) { try $0.patch(object, #"{"data": {"k": "\#(value)"}}"#) }
  }

  private func value(of object: Value) throws -> ByteString? {
    try store.cluster.get(object)?.string("data", "k")
  }

  @Test("returns the selected objects to their earlier state, and loses no bystander's write")
  func model() async throws {
    let start = try ForecastModel.start().cluster
    var counts: [ByteString: Int] = [:]
    let seeds = TestSettings.seeds(120, long: 400)
    for seed in seeds {
      var model = UndoModel(from: start, seed: seed)
      try await model.run()
      let replay = TestSettings.replay(seed: seed, filter: "UndoTests/model")
      #expect(model.violations == [], "\(model.trace.joined(separator: "\n"))\n\(replay)")
      counts.merge(model.counts, uniquingKeysWith: +)
    }

    // A single seed, as in a replay, need not reach every kind of step.
    guard seeds.count > 1 else { return }
    for sign in ["+", "~", "-", "!", "cancelled", "late", "merged"] {
      #expect(counts[sign, default: 0] > 0, "\(sign)")
    }
  }

  @Test("can be undone after it has replaced a namespace, and deleted the contents of that")
  func replacedNamespace() async throws {
    let namespace = try create("Namespace", "shop")
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(namespace) }
    try create("Namespace", "shop", as: "ann")
    let manifest: ByteString =
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: new, namespace: shop}}"
    let created = try store.act(as: "ann") { try $0.create(manifest) }

    let end = store.revision
    var undo = try await store.plan(after: start, ann)
    try await store.execute(&undo)
    #expect(try store.cluster.get(created) == nil)

    var reversal = try await store.plan(after: end, WriteSelection())
    try await store.execute(&reversal)
    #expect(reversal.lines.contains("+ configmap/new"))
    #expect(try store.cluster.get(created) != nil)
  }

  @Test("deletes a namespace that was created twice, without a conflict")
  func namespaceCreatedTwice() async throws {
    let start = store.revision
    let namespace = try create("Namespace", "shop", as: "ann")
    try store.act(as: "ann") { try $0.delete(namespace) }
    try create("Namespace", "shop", as: "ann")

    let plan = try await store.plan(after: start, ann)
    #expect(plan.lines == ["- namespace/shop"])
  }

  /// Creates the ConfigMap `db`, for which a controller generates the ConfigMap `password`.
  @discardableResult
  private func createDatabase(
    in namespace: ByteString, labels: ByteString = "{}", as user: ByteString
  ) throws -> Value {
    let database = try create(
      "ConfigMap", "db, namespace: \(namespace), labels: \(labels)", as: user)
    let owner = ControlledCluster.reference(to: database).with("controller", true)
    _ = try store.cluster.create(
      """
      {apiVersion: v1, kind: ConfigMap, data: {k: \(database.string("metadata", "uid"))},
       metadata: {name: password, namespace: \(namespace), labels: {app: a}, ownerReferences: [\(owner.jsonText)]}}
      """)
    return database
  }

  @Test("recovers a generated object in a new namespace that it cannot delete")
  func generatedObjectInNewNamespace() async throws {
    let start = store.revision
    try create("Namespace", "shop", as: "ann")
    try create("ConfigMap", "keep, namespace: shop", as: "bob")
    let database = try createDatabase(in: "shop", as: "bob")
    try store.act(as: "ann") { try $0.delete(database) }
    try createDatabase(in: "shop", as: "ann")

    var plan = try await store.plan(after: start, ann)
    try await store.execute(&plan)
    let password = database.with(path: ["metadata", "name"], "password")
    #expect(try value(of: password) == database.string("metadata", "uid"), "\(plan.lines)")
  }

  @Test("reports a generated object whose earlier owner is not selected")
  func generatedObjectOfUnselectedOwner() async throws {
    let database = try createDatabase(in: "default", as: "bob")
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(database) }
    try createDatabase(in: "default", labels: "{app: a}", as: "ann")

    var selection = WriteSelection()
    selection.labels = try LabelSelector("app=a")
    #expect(try await store.plan(after: start, selection).lines.contains("! configmap/password"))
  }

  @Test(
    "writes one transaction, unless the store is too small for it",
    arguments: [nil, 128, 2] as [Int?])
  func atomicity(operationsMax: Int?) async throws {
    let changed = try create("ConfigMap", "changed", "data: {k: old}")
    let deleted = try create("ConfigMap", "deleted")
    let start = store.revision
    try edit(changed, "new", as: "ann")
    try store.act(as: "ann") { try $0.delete(deleted) }
    try create("ConfigMap", "created", as: "ann")

    store.operationsMax = operationsMax
    var plan = try await store.plan(after: start, ann)
    try await store.execute(&plan)
    #expect(plan.lines == ["~ configmap/changed", "- configmap/created", "+ configmap/deleted"])
    #expect(store.commitCount == (operationsMax == 2 ? 3 : 1))
  }

  @Test("keeps a write that comes between its plan and its commit", arguments: [false, true])
  func race(isCreated: Bool) async throws {
    let first = store.revision
    let settings = try create("ConfigMap", "settings", "data: {k: old}", as: "ann")
    let start = isCreated ? first : store.revision
    try edit(settings, "bad", as: "ann")

    var plan = try await store.plan(after: start, ann)
    store.beforeCommit = { try edit(settings, "bob's", as: "bob") }
    try await store.execute(&plan)
    #expect(
      plan.conflicts == [
        isCreated ? .changedAgain(by: nil, isDeletion: false) : .changedField("data.k", by: nil)
      ])
    #expect(try value(of: settings) == "bob's")
  }

  @Test("overwrites a later write only if it is told to")
  func overwriting() async throws {
    let settings = try create("ConfigMap", "settings", "data: {k: old}")
    let start = store.revision
    try edit(settings, "bad", as: "ann")
    try edit(settings, "later", as: "bob")
    let refused = try await store.plan(after: start, ann)
    #expect(refused.conflicts == [.changedField("data.k", by: ChangeAuthor(user: "bob"))])

    var plan = try await store.plan(after: start, ann) { $0.overwrites = true }
    try await store.execute(&plan)
    #expect(try value(of: settings) == "old")
  }

  @Test("deletes no claim without its flag, and no namespace that holds one")
  func claims() async throws {
    let start = store.revision
    try create("Namespace", "shop", as: "ann")
    let spec = "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
    try create("PersistentVolumeClaim", "data, namespace: shop", spec, as: "ann")

    let careful = try await store.plan(after: start, ann) { $0.allowed = [.deletedDependents] }
    let claim = "persistentvolumeclaim/data in shop"
    #expect(careful.conflicts == [.takesAlong([claim], includesData: true), .holdsData])
    let allowed = try await store.plan(after: start, ann) { $0.allowed = [.erasedVolume] }
    #expect(allowed.lines == ["- namespace/shop", "- persistentvolumeclaim/data"])
  }

  @Test("deletes nothing that takes a bystander's object along, unless it is forced to")
  func dependents() async throws {
    let start = store.revision
    try create("Namespace", "shop", as: "ann")
    try create("ConfigMap", "notes, namespace: shop", as: "bob")

    let notes = ["configmap/notes in shop"]
    #expect(
      try await store.plan(after: start, ann).conflicts == [.takesAlong(notes, includesData: false)]
    )
    let forced = try await store.plan(after: start, ann) { $0.allowed = [.deletedDependents] }
    #expect(forced.lines == ["- namespace/shop"])
    #expect(forced.notices == [.alsoDeletes(notes)])
  }

  @Test("scales no StatefulSet down that then deletes claims, without the same flag")
  func scaling() async throws {
    let set = try store.act(as: "admin") {
      try $0.create(
        """
        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 1,
         persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, selector: {matchLabels: {a: b}},
         template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}},
         volumeClaimTemplates: [{metadata: {name: d},
           spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
        """)
    }
    let start = store.revision
    try store.act(as: "ann") { try $0.patch(set, #"{"spec": {"replicas": 3}}"#) }
    #expect(try await store.plan(after: start, ann).conflicts == [.scalesClaimsAway])
    #expect(
      try await store.plan(after: start, ann) { $0.allowed = [.erasedVolume] }.conflicts == [])
  }

  @Test("takes no version from a CRD in which objects may be stored")
  func storedVersions() async throws {
    let crd = try store.act(as: "admin") { try $0.create(DeletionModel.crd("Part").jsonText) }
    let start = store.revision
    let old = crd.list("spec", "versions").map { $0.with("storage", false) }
    let versions = Value.array(old + [old[0].with("name", "v9").with("storage", true)])
    try store.act(as: "ann") {
      try $0.patch(crd, #"{"spec": {"versions": \#(versions.jsonText)}}"#)
    }
    #expect(try await store.plan(after: start, ann).conflicts == [.dropsStoredVersion("v9")])
  }

  @Test("does not drop an operator's change of the same list")
  func operators() async throws {
    let owner = ControlledCluster.reference(to: try create("ConfigMap", "owner")).with(
      "controller", true)
    let account = try create(
      "ServiceAccount", "robot, ownerReferences: [\(owner.jsonText)]",
      "imagePullSecrets: [{name: eve}]")
    let start = store.revision
    let lists: [(ByteString, ByteString)] = [
      ("ann", #"[{"name": "eve"}, {"name": "oops"}]"#),
      ("system:serviceaccount:a:operator", #"[{"name": "oops"}]"#),
    ]
    for (user, list) in lists {
      try store.act(as: user) { try $0.patch(account, #"{"imagePullSecrets": \#(list)}"#) }
    }
    #expect(try await store.plan(after: start, ann).lines == ["! serviceaccount/robot"])
  }

  @Test("names a change that it only presumes to be a controller's, and undoes it by that name")
  func presumptions() async throws {
    store.recordsAuthors = false
    let owner = ControlledCluster.reference(to: try create("ConfigMap", "owner")).with(
      "controller", true)
    let owned = try create(
      "ConfigMap", "owned, ownerReferences: [\(owner.jsonText)]", "data: {k: v}")
    let start = store.revision
    try store.act(as: "ann") { try $0.patch(owned, #"{"data": null}"#) }

    var selection = WriteSelection()
    let notices = try await store.plan(after: start, selection).notices
    #expect(notices == [.programWrites(["configmap/owned in default"])])
    selection.objects = [.init(.configMaps, namespace: "default", name: "owned")]
    #expect(try await store.plan(after: start, selection).lines == ["~ configmap/owned"])
  }

  @Test(
    "offers its revisions only if no other client has written among them", arguments: [false, true])
  func ownRevisions(isInterleaved: Bool) async throws {
    let start = store.revision
    for name in ["a", "b", "c"] {
      try create("ConfigMap", name, as: "ann")
    }
    store.operationsMax = 2
    var plan = try await store.plan(after: start, ann)
    store.beforeCommit = {
      store.beforeCommit = isInterleaved ? { try create("ConfigMap", "other", as: "bob") } : nil
    }
    try await store.execute(&plan)
    #expect((plan.writtenRevisions == nil) == isInterleaved)
  }

  @Test("gives a Service its address back from the one that took it")
  func addresses() async throws {
    let spec = "spec: {clusterIP: 10.0.0.50, ports: [{port: 80}]}"
    let old = try create("Service", "old", spec)
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(old) }
    try create("Service", "new", spec, as: "ann")

    var plan = try await store.plan(after: start, ann)
    try await store.execute(&plan)
    #expect(plan.lines == ["- service/new", "+ service/old"])
    let address = try store.cluster.get("networking.k8s.io/v1", "IPAddress", "10.0.0.50")
    #expect(address?.string("spec", "parentRef", "name") == "old")
  }

  @Test("selects by namespace, label and Helm release, and names what it leaves out")
  func selectors() async throws {
    try create("Namespace", "shop")
    let start = store.revision
    let release =
      "annotations: {meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop}"
    try create("ConfigMap", "chart, namespace: shop, \(release)", as: "ann")
    try create("ConfigMap", "plain, namespace: shop, labels: {app: a}", as: "ann")
    try create("ConfigMap", "elsewhere", as: "ann")
    for name in ["web.v1", "web.v2.v1"] {
      try create("Secret", "sh.helm.release.v1.\(name), namespace: shop", as: "ann")
    }
    try store.act(as: "ann") {
      try $0.create(
        "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r, \(release)}}"
      )
    }

    func names(_ select: (inout WriteSelection) throws -> Void) async throws -> [ByteString] {
      var selection = WriteSelection()
      try select(&selection)
      return try await store.plan(after: start, selection).steps.map(\.object.name)
    }
    let records = ["sh.helm.release.v1.web.v1", "sh.helm.release.v1.web.v2.v1"]
    #expect(try await names { $0.namespace = "shop" } == ["r", "chart", "plain"] + records)
    #expect(try await names { $0.release = "web" } == ["r", "chart", records[0]])
    #expect(try await names { $0.labels = try LabelSelector("app=a") } == ["plain"])

    var selection = ann
    selection.namespace = "shop"
    let notices = try await store.plan(after: start, selection).notices
    #expect(notices == [.unselectedObjects(["configmap/elsewhere in default"])])
  }

  @Test("says so if its period holds only the end of a deletion")
  func lateStart() async throws {
    let shop = try create("Namespace", "shop")
    try create("ConfigMap", "prices, namespace: shop")
    try store.cluster.delete(shop)
    let start = store.revision
    try store.cluster.settle(seconds: 30)

    let notices = try await store.plan(after: start, WriteSelection()).notices
    #expect(notices == [.omission(.deletionBeganEarlier("namespace/shop"))])
  }

  @Test("brings a CRD back with the objects that went with it")
  func customResources() async throws {
    let crd = try store.act(as: "admin") { try $0.create(DeletionModel.crd("Part").jsonText) }
    let part = try store.act(as: "bob") {
      try $0.create("{apiVersion: example.com/v1, kind: Part, metadata: {name: p}}")
    }
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(crd) }

    var plan = try await store.plan(after: start, ann)
    try await store.execute(&plan)
    #expect(plan.conflicts == [])
    #expect(try store.cluster.get(part)?[path: "metadata", "uid"] == part[path: "metadata", "uid"])
  }

  @Test("is suggested for the deletions around a recovered one, and not for those of another time")
  func widerAccident() async throws {
    let shop = try create("Namespace", "shop")
    let maps = try ["old", "first", "second"].map {
      try create("ConfigMap", "\($0), namespace: shop")
    }
    try store.act(as: "ann") { try $0.delete(maps[0]) }
    try edit(maps[1], "new", as: "ann")
    try store.act(as: "bob") { try $0.delete(maps[2]) }
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(maps[1]) }
    try store.act(as: "ann") { try $0.delete(shop) }

    var search = RecoverySearch(
      [.init(.namespaces, namespace: nil, name: "shop")], in: .kubernetes, filter: nil)
    try await search.addDeletedObjects(in: store)
    let accident = try #require(search.widerAccident)
    #expect(accident.lostObjects == "configmap/first")
    #expect(accident.start == start)
    #expect(accident.namespace == "shop")

    // The same holds for an undo whose period starts too late.
    let log = try await WriteLog(after: start.next, of: store)
    let late = UndoSearch(WriteSelection(), in: log, served: .kubernetes)
    #expect(try await late.widerAccident(before: start.next, in: store)?.start == start)
  }
}
