import KeelsonPrimitives

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Draws objects, an accident by ann and writes by bob, undoes the accident, and lets the real
/// controllers settle. Its oracle only compares whole states before and after each request.
struct UndoModel {
  /// An object's UID and its labels, which every edit changes.
  private typealias State = [Bytes: Value]

  private let store: RecordedCluster
  private var random: SplitMix64
  private var counter = 0
  /// The manifests that were created, whose names can be used again.
  private var manifests: [Value] = []
  /// The state of each key before ann's first change of it.
  private var earlier: [Bytes: Value?] = [:]
  /// The keys that bob has changed after that.
  private var contested: Set<Bytes> = []

  private(set) var violations: [ByteString] = []
  /// The changes of each request, and the plan.
  private(set) var trace: [ByteString] = []
  /// How often the plans had each kind of step.
  private(set) var counts: [ByteString: Int] = [:]

  init(from start: ControlledCluster, seed: UInt64) {
    store = RecordedCluster(start)
    random = SplitMix64(seed: seed)
  }

  mutating func run() async throws {
    // Without authors, only the end of the period tells bob's writes from ann's.
    store.recordsAuthors = !chance(in: 3)
    store.operationsMax = chance(in: 3) ? 4 : nil
    let hasBystander = !chance(in: 3)
    for _ in 0..<10 {
      try create(as: "admin")
    }

    let start = store.revision
    for _ in 0..<Int.random(in: 1...6, using: &random) {
      try step(as: hasBystander && store.recordsAuthors && chance(in: 3) ? "bob" : "ann")
    }
    var selection = store.recordsAuthors ? WriteSelection(author: "ann") : WriteSelection()
    selection.end = store.revision
    for _ in 0..<(hasBystander ? 2 : 0) {
      try step(as: "bob")
    }

    let before = state
    let end = store.revision
    var plan = try await store.plan(after: start, selection)
    try await store.execute(&plan)
    trace += plan.lines
    check(plan, from: before, hasBystander: hasBystander)
    try await checkRepetition(after: start, selection)
    try await checkReversal(after: end, restores: before)
  }

  // MARK: Checks

  private mutating func check(_ plan: RecoveryPlan, from before: State, hasBystander: Bool) {
    let after = state
    let reported = Set(plan.steps.filter { !$0.changesStore && $0.action != .unchanged }.map(\.key))
    for key in Set(before.keys).union(after.keys).union(earlier.keys) {
      let name = ByteString(decoding: key)
      guard let wanted = earlier[key], !contested.contains(key), !reported.contains(key) else {
        if after[key] != before[key] { violations.append("\(name) was changed") }
        continue
      }
      // bob's object in ann's short-lived namespace has nothing to return to.
      let isHomeless = hasBystander && after[key] == nil && !plan.steps.contains { $0.key == key }
      if after[key] != wanted, !isHomeless { violations.append("\(name) is not as it was") }
    }

    if !hasBystander, !reported.isEmpty {
      violations.append("conflicts without a bystander: \(plan.lines.joined(separator: ", "))")
    }
    for line in plan.lines {
      counts[ByteString(line.prefix(1)), default: 0] += 1
    }
  }

  private mutating func checkRepetition(after start: Revision, _ selection: WriteSelection)
    async throws
  {
    let again = try await store.plan(after: start, selection)
    if again.steps.contains(where: \.changesStore) {
      violations.append("a second undo is not empty: \(again.lines.joined(separator: ", "))")
    }
  }

  private mutating func checkReversal(after end: Revision, restores before: State) async throws {
    var plan = try await store.plan(after: end, WriteSelection())
    try await store.execute(&plan)
    if state != before {
      violations.append("the undo was not undone: \(plan.lines.joined(separator: ", "))")
    }
  }

  // MARK: Requests

  private var objects: [Value] {
    let records = store.cluster.store.records.values.filter { record in
      record.key.split(separator: UInt8(ascii: "/")).last?.starts(with: "obj".utf8) == true
    }
    return records.sorted { isOrdered($0.key, before: $1.key) }.compactMap(\.object)
  }

  private var state: State {
    let pairs = objects.map { object -> (Bytes, Value) in
      let metadata = object["metadata"] ?? .emptyObject
      let type = store.cluster.store.kinds.type(
        apiVersion: object.string("apiVersion"), kind: object.string("kind"))
      let key = type?.key(namespace: metadata["namespace"]?.string, name: metadata.string("name"))
      return (key ?? [], .array([metadata["uid"] ?? .null, metadata["labels"] ?? .null]))
    }
    return Dictionary(uniqueKeysWithValues: pairs)
  }

  private mutating func chance(in count: Int) -> Bool {
    Int.random(in: 0..<count, using: &random) == 0
  }

  private mutating func step(as user: ByteString) throws {
    let before = state
    let object = objects.randomElement(using: &random)
    switch (Int.random(in: 0..<7, using: &random), object) {
    case (0...1, let object?):
      counter += 1
      let patch = #"{"metadata": {"labels": {"edit": "\#(counter)"}}}"#
      try store.act(as: user) { try $0.patch(object, patch) }
    case (2...4, let object?):
      let policy: WriteOptions.PropagationPolicy = chance(in: 3) ? .foreground : .background
      try store.act(as: user) { try $0.delete(object, policy) }
    case (5, _): try recreate(as: user)
    default: try create(as: user)
    }

    let after = state
    for key in Set(before.keys).union(after.keys) where before[key] != after[key] {
      let verb = before[key] == nil ? "creates" : after[key] == nil ? "deletes" : "edits"
      trace.append("\(user) \(verb) \(ByteString(decoding: key))")
      if user == "bob", earlier[key] != nil {
        contested.insert(key)
      } else if user == "ann", earlier[key] == nil {
        earlier[key] = .some(before[key])
      }
    }
  }

  private mutating func create(as user: ByteString) throws {
    counter += 1
    let existing = objects
    let namespaces = existing.filter { $0["kind"] == "Namespace" }
    let namespace = namespaces.randomElement(using: &random)?.string("metadata", "name")
    let kinds = ["ConfigMap", "ConfigMap", "Part", "ServiceAccount", "ClusterRole", "Namespace"]
    let kind = namespace == nil ? "Namespace" : kinds.randomElement(using: &random) ?? ""
    let home = kind == "ClusterRole" || kind == "Namespace" ? nil : namespace
    let groups = ["Part": "example.com/", "ClusterRole": "rbac.authorization.k8s.io/"]

    let manifest = try yaml("{apiVersion: \(groups[kind] ?? "")v1, kind: \(kind), metadata: {}}")
      .withMetadata { [counter] metadata in
        metadata["name"] = .string("obj\(counter)")
        metadata["namespace"] = home.map(Value.string)
      }
    manifests.append(manifest)

    let candidates = existing.filter {
      [nil, home].contains($0[path: "metadata", "namespace"]?.string)
    }
    let owners = candidates.shuffled(using: &random).prefix(.random(in: 0...2, using: &random))
    let references = Value.array(owners.map { ControlledCluster.reference(to: $0) })
    let owned = manifest.with(path: ["metadata", "ownerReferences"], references)
    trace.append(
      "obj\(counter) is owned by [\(owners.map { $0.string("metadata", "name") }.joined(separator: ", "))]"
    )
    try store.act(as: user) { try $0.create(owned.jsonText) }
  }

  /// Uses the name of a deleted object again.
  private mutating func recreate(as user: ByteString) throws {
    let names = Set(objects.map { $0.string("metadata", "name") })
    let free = manifests.filter { manifest in
      let namespace = manifest[path: "metadata", "namespace"]?.string
      return !names.contains(manifest.string("metadata", "name"))
        && namespace.map(names.contains) != false
    }
    guard let manifest = free.randomElement(using: &random) else { return }
    try store.act(as: user) { try $0.create(manifest.jsonText) }
  }
}
