import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonOperations

@Suite("Operations")
struct OperationTests {
  /// Writes objects, and lists the changes as a client of the history API reads them.
  private struct Timeline {
    private(set) var changes: [StoreChange] = []
    private(set) var writes: [PastWrite] = []
    private var objects: [Bytes: Value] = [:]
    var milliseconds = 0

    var operations: [Operation] { Operation.group(changes, in: OperationScope()) }
    var summaries: [ByteString] { operations.map(\.summary) }

    func selection(of id: OperationID) -> [Revision] {
      zip(changes, writes).filter { id.includes($1, at: $0.revision, by: $0.author) }.map(
        \.0.revision)
    }

    /// - Parameter metadata: in YAML; nil deletes the object.
    mutating func write(
      _ type: ResourceType, _ name: ByteString, _ metadata: ByteString? = "{}",
      by author: ChangeAuthor?
    ) throws {
      let namespace: ByteString? = type.isNamespaced ? "shop" : nil
      let key = type.key(namespace: namespace, name: name)
      let revision = Int64(changes.count + 2)
      let new = try metadata.map { text in
        try yaml("{metadata: \(text), data: {n: \(revision)}}").withMetadata {
          $0["name"] = .string(name)
          $0["namespace"] = namespace.map(Value.string)
        }
      }
      let write = PastWrite(type, from: objects[key], to: new, by: author)
      let action: Value = new == nil ? "deleted" : objects[key] == nil ? "created" : "modified"
      objects[key] = new

      let change = Value.emptyObject.with("action", action).with("name", .string(name))
        .with("resource", .string(type.qualifiedName)).with("revision", .integer(revision))
        .with("byController", write.isControllerWork ? true : nil)
        .with("traits", WriteTraits(of: write, at: key, by: author, .kubernetes).value)
      let item = Value.emptyObject.with("author", author?.value)
        .with("time", .string(ChangeTime.text(.milliseconds(milliseconds))))
      changes.append(StoreChange(change, in: item))
      writes.append(write)
    }

    mutating func record(
      _ version: Int, of release: ByteString, _ status: ByteString?, by: ChangeAuthor?
    )
      throws
    {
      let metadata = status.map { "{labels: {status: \($0)}, \(helmsFields)}" as ByteString }
      try write(.secrets, "sh.helm.release.v1.\(release).v\(version)", metadata, by: by)
    }
  }

  private static let helmsFields: ByteString =
    "managedFields: [{manager: helm, fieldsV1: {'f:data': {}, 'f:metadata': {'f:labels': {}}}}]"

  private static func marks(of release: ByteString) -> ByteString {
    "{annotations: {meta.helm.sh/release-name: \(release)}, \(helmsFields)}"
  }

  private let ann = ChangeAuthor(user: "ann", manager: "kubectl")
  private let controller = ChangeAuthor(user: "system:kube-controller-manager")

  @Test(
    "are the commands of concurrent users, and an ID selects exactly its own",
    arguments: TestSettings.seeds(20, long: 400))
  func commands(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let authors = [
      ann, ChangeAuthor(user: "bob", manager: "kubectl"),
      ChangeAuthor(user: "ann", manager: "terraform"),
      ChangeAuthor(user: "ann", impersonator: "bob", manager: "kubectl"),
    ]
    var writes: [(time: Int, author: ChangeAuthor, command: Int)] = []
    var command = 0
    for author in authors {
      var time = 0
      for _ in 0..<4 {
        command += 1
        time += Int.random(in: 2_001...3_000, using: &random)
        for _ in 0..<Int.random(in: 1...6, using: &random) {
          time += Int.random(in: 1...1_900, using: &random)
          writes.append((time, author, command))
        }
      }
    }

    var timeline = Timeline()
    var expected: [Int: [Revision]] = [:]
    for (index, write) in writes.sorted(by: { $0.time < $1.time }).enumerated() {
      timeline.milliseconds = write.time
      try timeline.write(.configMaps, "map-\(index)", by: write.author)
      expected[write.command, default: []].append(timeline.changes[index].revision)
    }

    #expect(Set(timeline.operations.map { $0.changes.map(\.revision) }) == Set(expected.values))
    for operation in timeline.operations {
      let id = try #require(operation.id.flatMap { OperationID($0.description) })
      #expect(timeline.selection(of: id) == operation.changes.map(\.revision))

      let digest = try #require(id.description.split(separator: ".").last)
      let mistyped = try #require(OperationID("2-999.\(digest)"))
      #expect(timeline.selection(of: mistyped).isEmpty)
    }
  }

  @Test(
    "of Helm last through a wait, and end with the release's record",
    arguments: [
      ChangeAuthor(user: "ann", manager: "Helm"), ChangeAuthor(user: "root", manager: "etcd-api"),
      nil,
    ])
  func helm(author: ChangeAuthor?) throws {
    var timeline = Timeline()
    for release: ByteString in ["web", "db"] {
      try timeline.record(1, of: release, "pending-install", by: author)
    }
    for release: ByteString in ["web", "db"] {
      try timeline.write(.configMaps, release, Self.marks(of: release), by: author)
    }
    timeline.milliseconds += 300_000
    try timeline.write(.services, "web", Self.marks(of: "web"), by: author)
    try timeline.record(1, of: "web", "deployed", by: author)

    try timeline.record(1, of: "web", "uninstalling", by: author)
    try timeline.write(.configMaps, "web", nil, by: author)
    try timeline.write(.services, "web", nil, by: author)
    try timeline.record(1, of: "web", nil, by: author)
    #expect(
      timeline.summaries == [
        "helm install web: 2 objects created", "helm install db: 1 object created",
        "helm uninstall web: 2 objects deleted",
      ])
  }

  @Test("of a pending release take no write that shows nothing of Helm")
  func pendingRelease() throws {
    var timeline = Timeline()
    try timeline.record(1, of: "web", "pending-install", by: nil)
    for type in [ResourceType.configMaps, .secrets] {
      try timeline.write(type, "web", Self.marks(of: "web"), by: nil)
    }
    try timeline.write(.configMaps, "web", Self.marks(of: "web"), by: nil)
    timeline.milliseconds += 30_000
    try timeline.write(.secrets, "web", nil, by: nil)
    #expect(
      timeline.summaries == [
        "helm install web: 2 objects created", "modified configmaps/web", "deleted secrets/web",
      ])
  }

  @Test("of a narrowed list have IDs that select only what it shows")
  func narrowed() throws {
    var timeline = Timeline()
    try timeline.write(.configMaps, "a", by: ann)
    try timeline.write(.clusterRoles, "b", by: ann)
    try timeline.write(.secrets, "c", by: ann)
    try timeline.write(.configMaps, "d", by: ann)

    for (scope, shown) in [
      (OperationScope(namespace: "shop"), [0, 2, 3]),
      (OperationScope(resource: "configmaps"), [0, 3]),
    ] {
      let changes = shown.map { timeline.changes[$0] }
      let id = try #require(Operation.group(changes, in: scope).first?.id)
      #expect(timeline.selection(of: id) == changes.map(\.revision))
    }
  }

  @Test("of kubectl end when it writes an object again")
  func repeated() throws {
    var timeline = Timeline()
    for name: ByteString in ["a", "b", "a", "c", "d", "e"] {
      try timeline.write(.configMaps, name, by: ann)
    }
    #expect(
      timeline.summaries == [
        "created configmaps/a, configmaps/b",
        "1 object modified, 3 created, such as configmaps/a",
      ])
  }

  @Test("have the work of controllers that follows from them, and no other")
  func consequences() throws {
    let owned: ByteString =
      "{ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: a}]}"
    let script = ChangeAuthor(user: "system:serviceaccount:ci:job", manager: "python-requests")
    var timeline = Timeline()
    try timeline.write(.configMaps, "owner", by: ann)
    try timeline.write(.secrets, "child", owned, by: controller)
    try timeline.write(.secrets, "unrelated", by: controller)
    try timeline.write(.configMaps, "owner", by: script)
    timeline.milliseconds += 600_000
    try timeline.write(.secrets, "late", owned, by: controller)

    let operations = timeline.operations
    #expect(operations.map { $0.consequences.map(\.title) } == [["secrets/child"], [], [], []])
    #expect(operations.map { $0.id != nil } == [true, false, false, false])
  }

  @Test("that delete a namespace have its contents, unless another user deleted them")
  func namespace() throws {
    var timeline = Timeline()
    try timeline.write(.namespaces, "shop", by: nil)
    try timeline.write(.configMaps, "one", by: nil)
    try timeline.write(.configMaps, "two", by: nil)
    timeline.milliseconds += 60_000
    try timeline.write(.namespaces, "shop", "{deletionTimestamp: now}", by: ann)
    timeline.milliseconds += 600_000
    try timeline.write(.configMaps, "one", nil, by: nil)
    try timeline.write(.configMaps, "two", nil, by: ChangeAuthor(user: "bob"))
    try timeline.write(.namespaces, "shop", nil, by: nil)

    #expect(
      timeline.summaries.dropFirst() == ["deleted namespaces/shop", "deleted configmaps/two"])
    #expect(
      timeline.operations[1].consequences.map(\.title) == ["configmaps/one", "namespaces/shop"])
  }

  @Test(
    "have no ID in a text that has lost or gained a character",
    arguments: [
      "12-20.9f3a1", "12-20.9f3a1c0", "12-.9f3a1c", "20-12.9f3a1c", "12", "12.", "0.9f3a1c",
      "12-12.9f3a1c", "12-15-20.9f3a1c", "12-9223372036854775807.9f3a1c",
    ] as [String])
  func malformed(text: String) {
    #expect(OperationID(text) == nil)
  }

  @Test("leave a feed after their pause, and again with later consequences")
  func feed() throws {
    var timeline = Timeline()
    var feed = OperationFeed(after: Revision(1), in: OperationScope())
    var returned: [Int: [ByteString]] = [:]
    for second in 0..<10 {
      timeline.milliseconds = second * 1_000
      let count = timeline.changes.count
      if second < 2 {
        try timeline.write(.configMaps, "map-\(second)", by: ann)
      }
      if second == 5 {
        try timeline.write(.configMaps, "map-0", by: controller)
      }
      let newest = try #require(timeline.changes.last).revision
      let finished = feed.add(
        Array(timeline.changes[count...]), through: newest, at: .seconds(second))
      returned[second] =
        finished.isEmpty ? nil : finished.map { "\($0.changes.count) and \($0.consequences.count)" }
    }
    #expect(returned == [4: ["2 and 0"], 8: ["2 and 1"]])
  }

  @Test("are undone without the writes between theirs, and without their exceptions")
  func undo() async throws {
    let store = RecordedCluster(try ControlledCluster())
    let start = store.revision
    for (user, name) in [("ann", "a"), ("bob", "b"), ("ann", "c"), ("ann", "d")] {
      let manifest: ByteString =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: \(name), namespace: default}}"
      try store.act(as: user) { try $0.create(manifest) }
    }

    let origin = WriteOrigin(ChangeAuthor(user: "ann"), WriteTraits(), isControllerWork: false)
    var selection = WriteSelection()
    selection.operation = OperationID(
      start.next...Revision(start.rawValue + 3), origin, in: OperationScope())
    #expect(
      try await store.plan(after: start, selection).lines == ["- configmap/a", "- configmap/c"])

    selection.exceptions = ["c", "b"].map { ObjectReference(.configMaps, namespace: nil, name: $0) }
    #expect(try await store.plan(after: start, selection).lines == ["- configmap/a"])
    let log = try await WriteLog(after: start, of: store)
    let search = UndoSearch(selection, in: log, served: try await store.table())
    #expect(search.unusedExceptions.map(\.name) == ["b"])
  }
}
