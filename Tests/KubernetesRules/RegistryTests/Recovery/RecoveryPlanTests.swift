import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonRegistry
@testable import KeelsonSerialization
import KeelsonStoredObjects

@Suite("The plan of a recovery")
struct RecoveryPlanTests {
  /// - Parameter title: `RESOURCE/NAME`. A namespaced object is in `shop`.
  private func object(
    _ title: ByteString, uid: ByteString? = nil, _ metadata: ByteString = "",
    _ rest: ByteString = ""
  ) throws -> PastObject {
    let parts = title.split(separator: "/").map { ByteString($0) }
    let type = try #require(ResourceTable.kubernetes.type(named: parts[0]))
    let value = try yaml(
      "{apiVersion: \(type.apiVersion(type.versions[0])), kind: \(type.kind), "
        + "metadata: {name: \(parts[1]), uid: \(uid ?? parts[1]), \(metadata)}, \(rest)}")
    let key = type.key(namespace: type.isNamespaced ? "shop" : nil, name: parts[1])
    return PastObject(StoredRecord(key: key, value: value.json, modRevision: Revision(2)), of: type)
  }

  private func owner(_ name: ByteString, uid: ByteString? = nil) -> ByteString {
    "ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: \(name), uid: \(uid ?? name)}]"
  }

  private let terminating = "deletionTimestamp: '2027-01-01T00:00:00Z'"

  private func plan(
    _ past: [PastObject], live: [PastObject] = [], hasNamespace: Bool = true,
    overwrites: Bool = false, allowed: Set<Harm> = [],
    _ adjust: (inout LiveState) -> Void = { _ in }
  ) throws -> RecoveryPlan {
    var goal = RecoveryGoal(table: .kubernetes, pastTable: .kubernetes)
    goal.targets = past.map { .init(object: $0) }
    goal.overwrites = overwrites
    goal.allowed = allowed

    var state = LiveState()
    for object in (hasNamespace ? [try object("ns/shop")] : []) + live {
      state.records[object.key] = object.record
    }
    state.dependents = live.map(\.record)
    adjust(&state)
    return RecoveryPlan(from: state, to: goal)
  }

  @Test("leaves a live object alone unless it may overwrite it")
  func liveObjects() throws {
    var named = try object("cm/named")
    named.isNamed = true
    let past = try [
      object("cm/content"), object("cm/going"), named, object("cm/other"), object("cm/same"),
    ]
    let live = try [
      object("cm/content", "", "data: {k: v}"), object("cm/going", terminating),
      object("cm/named", "", "data: {k: v}"), object("cm/other", uid: "new"), object("cm/same"),
    ]
    #expect(
      try plan(past, live: live).steps.map(\.action) == [
        .keep, .overwrite, .conflict(.hasChanged), .conflict(.nameIsTaken),
        .unchanged,
      ])
    #expect(
      try plan(past, live: live, overwrites: true).steps.count { $0.action == .overwrite } == 4)
  }

  @Test("keeps a pod that its controller has created again")
  func derivedObjects() throws {
    let live = try [object("cm/a"), object("pods/db-0", uid: "new", owner("a"))]
    #expect(try plan([object("pods/db-0", owner("a"))], live: live).steps.map(\.action) == [.keep])
  }

  @Test("needs a namespace that lasts")
  func namespaces() throws {
    let map = try object("cm/a")
    #expect(try plan([map], hasNamespace: false).conflicts == [.namespaceIsGone("shop")])
    let going = try object("ns/shop", terminating)
    #expect(try plan([map], live: [going]).conflicts == [.namespaceIsTerminating("shop")])
    #expect(
      try plan([map, object("ns/shop")], live: [going]).steps.map(\.returns) == [true, true])
    #expect(
      try plan([map, object("ns/shop", uid: "old")], live: [going], overwrites: true).conflicts == [
        .namespaceIsTerminating("shop"), .isEmptying,
      ])
  }

  @Test("returns nothing into another namespace of the same name")
  func bindings() throws {
    var past = try [object("cm/a"), object("rolebindings/team")]
    for index in past.indices {
      past[index].namespaceUID = "earlier"
      past[index].isNamed = true
    }
    let conflicts = try plan(past, overwrites: true).conflicts
    #expect(conflicts == [.belongsToOtherNamespace, .belongsToOtherNamespace])
    #expect(try plan(past, allowed: [.otherNamespace]).conflicts == [])

    past.append(try object("ns/shop", uid: "earlier"))
    #expect(try plan(past, overwrites: true).lines.allSatisfy { $0.hasPrefix("!") })
    #expect(try plan(past, overwrites: true, allowed: [.otherNamespace]).conflicts == [])
  }

  @Test("keeps the status, and makes no update that the API forbids")
  func updates() throws {
    func claim(_ size: ByteString, _ labels: ByteString = "{}") throws -> PastObject {
      try object(
        "pvc/data", "namespace: shop, labels: \(labels)",
        "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: \(size)}}}, "
          + "status: {phase: Bound, capacity: {storage: \(size)}}")
    }
    let shrinking = try plan([claim("1Gi")], live: [claim("5Gi")], overwrites: true)
    let error = "spec.resources.requests.storage: field can not be less than status.capacity"
    #expect(shrinking.conflicts == [.forbiddenUpdate([error])])

    let growing = try plan([claim("5Gi", "{a: b}")], live: [claim("1Gi")], overwrites: true)
    let written = try #require(growing.steps[0].object.record.object)
    #expect(growing.conflicts == [])
    #expect(written.string("metadata", "labels", "a") == "b")
    #expect(written.string("status", "capacity", "storage") == "1Gi")
  }

  @Test("rejects the dependents of a rejected owner, at any depth")
  func owners() throws {
    let past = try [object("cm/a"), object("cm/b", owner("a")), object("cm/c", owner("b"))]
    #expect(try plan(past).conflicts == [])
    #expect(
      try plan(past, live: [object("cm/a", uid: "new")]).conflicts == [
        .nameIsTaken, .ownerIsGone("configmap/a"), .ownerIsGone("configmap/b"),
      ])
  }

  @Test("names what the replacement of a live owner takes along")
  func losses() throws {
    let live = try [object("cm/a", uid: "new"), object("secrets/s", owner("a", uid: "new"))]
    let plan = try plan([object("cm/a")], live: live, overwrites: true)
    #expect(plan.losses == ["secret/s in shop"])
  }

  @Test("gives an address to one Service only")
  func addresses() throws {
    let past = try ["svc/a", "svc/b"].map {
      try object($0, "namespace: shop", "spec: {clusterIP: 10.0.0.5, clusterIPs: [10.0.0.5]}")
    }
    let plan = try plan(past) { $0.allocator = ServiceAllocator(ranges: ["10.0.0.0/24"]) }
    #expect(plan.lines == ["+ service/a", "! service/b"])
  }

  @Test("retains a volume that returns, and says that its data may be gone")
  func volumes() throws {
    let volume = try object(
      "pv/disk", "",
      "spec: {persistentVolumeReclaimPolicy: Delete, claimRef: {namespace: shop, name: data, uid: data}}, "
        + "status: {phase: Bound}")
    let claim = try object("pvc/data", "", "spec: {volumeName: disk}")
    let both = try plan([volume, claim])
    #expect(Volume(both.steps[1].object.record)?.policy == "Retain")
    #expect(
      both.notices == [
        .volumeIsRetained("persistentvolume/disk", formerPolicy: "Delete", hasClaim: true),
        .omission(.volumeMayBeErased("persistentvolume/disk")),
      ])
    let title = "persistentvolume/disk of persistentvolumeclaim/data"
    #expect(try plan([claim]).notices == [.omission(.volumeIsGone(title))])

    let successor = try object("pvc/data", uid: "new", "finalizers: [example.com/snapshot]")
    let swap = try plan(
      [volume, claim], live: [successor], overwrites: true, allowed: [.erasedVolume])
    #expect(swap.conflicts == [.oldVolumeIsErased("persistentvolume/disk")])
  }

  @Test(
    "runs the finalizers of a replaced claim, apart from Kubernetes' protections",
    arguments: [
      "example.com/snapshot", "kubernetes.io/pvc-protection",
      "snapshot.storage.kubernetes.io/pvc-as-source-protection",
    ] as [ByteString])
  func claimFinalizers(name: ByteString) throws {
    let successor = try object("pvc/data", uid: "new", "finalizers: [\(name)]")
    let notices = try plan([object("pvc/data")], live: [successor], overwrites: true).notices
    let runs = notices.contains(.runsFinalizers(["persistentvolumeclaim/data in shop"]))
    #expect(runs == name.hasPrefix("example"))
  }

  @Test("writes accounts first, a Namespace after its contents, and rights and quotas last")
  func order() throws {
    let titles = ["sa/robot", "cm/a", "ns/shop", "rolebindings/team", "quota/q"]
    let plan = try plan(titles.reversed().map { try object($0) }, hasNamespace: false)
    let names = plan.order.transactions.flatMap { transaction -> [ByteString] in
      guard case .write(let batch) = transaction else { return [] }
      return batch.map { plan.steps[$0].object.name }
    }
    #expect(names == ["robot", "a", "shop", "team", "q"])
  }
}
