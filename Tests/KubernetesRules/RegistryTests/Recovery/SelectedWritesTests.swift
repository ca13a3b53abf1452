import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonSerialization

@Suite("What an undo reads")
struct SelectedWritesTests {
  /// Passes on what a member's index would, in its order, and counts that.
  private final class CountedHistory: RecordHistory {
    let store: RecordedCluster
    private(set) var count = 0

    init(_ store: RecordedCluster) { self.store = store }

    func reach() -> HistoryReach { store.reach() }
    func revision(at moment: PastMoment) -> Revision? { store.revision(at: moment) }

    func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) throws -> Revision
    {
      try store.forEachVersion(of: keys) {
        count += 1
        try body($0)
      }
    }

    func forEachChange(
      below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
    ) {
      count += Int(revisions.upperBound.rawValue - revisions.lowerBound.rawValue) + 1
      store.forEachChange(below: prefix, in: revisions, body)
    }

    func forEachWrite(
      of keys: [Bytes], after start: Revision, through last: Revision?,
      where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
    ) throws -> Revision {
      var writes: [(record: StoredRecord, author: ChangeAuthor?)] = []
      let end = try store.forEachWrite(
        of: keys, after: start, through: last, where: { _ in true },
        body: { writes.append(($0, $1)) })
      count += writes.count
      for (record, author) in writes.sorted(by: { isOrdered($0.record.key, before: $1.record.key) })
      where isWanted(record) {
        try body(record, author)
      }
      return end
    }

    func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool)
      -> [StoredRecord]
    {
      let records = store.records(at: keys, revision: revision) { _ in true }
      count += records.count
      return records.filter(isWanted)
    }

    func replacedRecords(
      at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
    ) -> [StoredRecord] {
      let records = store.records(at: keys, revision: revision) {
        store.cluster.store.records[$0.key]?.modRevision != $0.modRevision
      }
      count += records.count
      return records.filter(isWanted)
    }
  }

  private let store: RecordedCluster
  private let configMaps = ResourceType.configMaps

  init() throws {
    store = RecordedCluster(try ControlledCluster())
    for name: ByteString in ["shop", "other"] {
      try create("Namespace", name, in: nil)
    }
  }

  @discardableResult
  private func create(
    _ kind: ByteString, _ name: ByteString, in namespace: ByteString?, owners: [Value] = [],
    release: ByteString? = nil, as user: ByteString = "admin"
  ) throws -> Value {
    let group: ByteString = kind == "ClusterRole" ? "rbac.authorization.k8s.io/" : ""
    let marks = Value.object([
      "meta.helm.sh/release-name": .string(release ?? ""), "meta.helm.sh/release-namespace": "shop",
    ])
    let manifest = try yaml("{apiVersion: \(group)v1, kind: \(kind), metadata: {name: \(name)}}")
      .withMetadata { metadata in
        metadata["namespace"] = namespace.map(Value.string)
        metadata["ownerReferences"] = .array(owners.map { ControlledCluster.reference(to: $0) })
        metadata["annotations"] = release == nil ? nil : marks
      }
    return try store.act(as: user) { try $0.create(manifest.jsonText) }
  }

  private func label(_ object: Value, _ value: Int, as user: ByteString) throws {
    try store.act(as: user) {
      try $0.patch(object, #"{"metadata": {"labels": {"n": "\#(value)"}}}"#)
    }
  }

  private func naming(_ object: Value) throws -> WriteSelection {
    let type = try #require(
      store.cluster.store.kinds.type(
        apiVersion: object.string("apiVersion"), kind: object.string("kind")))
    var selection = WriteSelection()
    selection.objects = [
      ObjectReference(
        type, namespace: object[path: "metadata", "namespace"]?.string,
        name: object.string("metadata", "name"))
    ]
    return selection
  }

  private func log(after start: Revision, _ selection: WriteSelection, in history: CountedHistory)
    async throws -> WriteLog
  {
    var log = try await WriteLog(ofCRDsAfter: start, in: history)
    try await log.add(selection, log.kinds(besides: store.table()), from: history)
    return log
  }

  private func lines(_ selection: WriteSelection, in log: WriteLog) async throws -> [ByteString] {
    let goal = UndoSearch(selection, in: log, served: try await store.table()).goal
    let live = try await LiveState(for: goal, in: store, store) { _ in false }
    let plan = RecoveryPlan(from: live, to: goal)
    let deleters = plan.steps.compactMap { step in
      step.deletedBy.map { "\(step.title): \($0.user)" as ByteString }
    }
    return plan.lines + deleters + plan.notices.filter(\.isOmission).map(\.message)
  }

  @Test("does not grow with the unrelated writes", arguments: ["other", "shop"])
  func oneObject(busy: String) async throws {
    let owner = try create("ConfigMap", "owner", in: "shop")
    try create("Secret", "owned", in: "shop", owners: [owner])
    let bystander = try create("ConfigMap", "bystander", in: ByteString(busy))
    let start = store.revision
    try store.act(as: "ann") { try $0.delete(owner) }

    var counts: [Int] = []
    for round in [0..<2, 2..<40] {
      for number in round {
        try label(bystander, number, as: "bob")
        try create("ConfigMap", "new\(number)", in: ByteString(busy), as: "bob")
      }
      let history = CountedHistory(store)
      let selection = try naming(owner)
      let log = try await log(after: start, selection, in: history)
      let search = UndoSearch(selection, in: log, served: try await store.table())
      #expect(try await search.widerAccident(before: start, in: history) == nil)
      #expect(search.goal.targets.map(\.object.title) == ["configmap/owner", "secret/owned"])
      counts.append(history.count)
    }
    #expect(counts[0] == counts[1])
  }

  @Test("does not grow with the writes to other namespaces, if it selects one namespace")
  func oneNamespace() async throws {
    let start = store.revision
    try create("ConfigMap", "mistake", in: "shop", as: "ann")
    var selection = WriteSelection()
    selection.namespace = "shop"

    var counts: [Int] = []
    for number in 0..<2 {
      try create("ConfigMap", "new\(number)", in: "other", as: "bob")
      let history = CountedHistory(store)
      _ = try await log(after: start, selection, in: history)
      counts.append(history.count)
    }
    #expect(counts[0] == counts[1])
  }

  @Test("is kept in memory only if it can be selected")
  func memory() async throws {
    let part = try create("ConfigMap", "part", in: "other", release: "web")
    let bystanders = try ["shop", "other"].map { try create("ConfigMap", "bystander", in: $0) }
    let start = store.revision
    try label(part, 1, as: "ann")
    for bystander in bystanders {
      try label(bystander, 1, as: "bob")
    }

    var release = WriteSelection()
    release.release = "web"
    var namespace = WriteSelection()
    namespace.namespace = "other"
    for (selection, count) in [(release, 1), (WriteSelection(author: "ann"), 1), (namespace, 2)] {
      let log = try await log(after: start, selection, in: CountedHistory(store))
      #expect(log.entries.count == count)
      #expect(log.initial.count == count)
    }
  }

  @Test("gives the plan that all writes would give")
  func model() async throws {
    let initial = store.cluster
    for seed in TestSettings.seeds(12, long: 60) {
      store.cluster = initial
      var random = SplitMix64(seed: seed)
      var objects: [Value] = []
      for number in 0..<12 {
        let places: [(ByteString, ByteString?)] = [
          ("ConfigMap", "shop"), ("Secret", "shop"), ("ConfigMap", "other"), ("ClusterRole", nil),
        ]
        let (kind, home) = try #require(places.randomElement(using: &random))
        let candidates = objects.filter {
          [nil, home].contains($0[path: "metadata", "namespace"]?.string)
        }
        let owners = candidates.shuffled(using: &random).prefix(.random(in: 0...2, using: &random))
        let release: ByteString? = Bool.random(using: &random) ? "web" : nil
        objects.append(
          try create(kind, "o\(number)", in: home, owners: Array(owners), release: release))
      }
      objects.append(
        try #require(
          try store.cluster.get(yaml("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"))))

      let start = store.revision
      try create("Secret", "sh.helm.release.v1.web.v1", in: "shop", as: "ann")
      for number in 0..<6 {
        let object = try #require(objects.randomElement(using: &random))
        let user: ByteString = Bool.random(using: &random) ? "ann" : "bob"
        guard try store.cluster.get(object) != nil else { continue }
        if Bool.random(using: &random) {
          try label(object, number, as: user)
        } else {
          try store.act(as: user) { try $0.delete(object) }
        }
      }

      var broad = [WriteSelection](repeating: WriteSelection(), count: 5)
      broad[1].namespace = "shop"
      broad[2].release = "web"
      broad[3].objects = [ObjectReference(configMaps, namespace: nil, name: "")]
      broad[4].labels = try LabelSelector("n")
      let whole = try await WriteLog(after: start, of: store)
      for var selection in try broad + objects.map(naming) {
        selection.author = Bool.random(using: &random) ? "ann" : nil
        let selected = try await log(after: start, selection, in: CountedHistory(store))
        let expected = try await lines(selection, in: whole)
        let replay = TestSettings.replay(seed: seed, filter: "SelectedWritesTests/model")
        let found = try await lines(selection, in: selected)
        #expect(found == expected, "\(replay)")
      }
    }
  }
}
