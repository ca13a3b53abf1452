import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Draws objects, an accident by ann, and writes by bob and by an operator. It undoes the accident,
/// also while the real controllers are still at its deletions. Its oracle only compares whole states
/// before and after each request.
struct UndoModel {
  private struct Object: Equatable {
    var uid: Value?
    /// Every edit gives one of them a new value.
    var labels: [ByteString: Value]
  }

  /// A terminating object is not in it.
  private typealias State = [Bytes: Object]

  private static let operatorName: ByteString = "system:serviceaccount:default:operator"

  private let store: RecordedCluster
  private var random: SplitMix64
  private var counter = 0
  /// The manifests that were created, whose names can be used again.
  private var manifests: [Value] = []
  /// The state of each key before ann's first change of it, with the later edits of other labels.
  private var wanted: [Bytes: Object?] = [:]
  /// The keys at which the undo would lose a write of bob.
  private var contested: Set<Bytes> = []

  private(set) var violations: [ByteString] = []
  /// The changes of each request, and the plan.
  private(set) var trace: [ByteString] = []
  /// How often the plans had each kind of step, and how often the rare paths were reached.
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
    let isUnderWay = !hasBystander && chance(in: 2)
    for _ in 0..<10 {
      try create(as: "admin")
    }

    let start = store.revision
    let isShared = hasBystander && store.recordsAuthors
    for _ in 0..<Int.random(in: 1...6, using: &random) {
      try step(as: isShared && chance(in: 3) ? "bob" : "ann")
      try operate()
    }
    if isUnderWay {
      try startDeletion()
    }
    // Without bob, the period alone selects, and so has the operator's writes.
    var selection = isShared ? WriteSelection(author: "ann") : WriteSelection()
    selection.end = store.revision
    for _ in 0..<(hasBystander ? 2 : 0) {
      try step(as: "bob")
    }

    let before = state(of: store.cluster)
    let end = store.revision
    var plan = try await plan(after: start, selection)
    let planned = Set(plan.steps.map(\.key))
    try await store.execute(&plan)
    trace += plan.lines
    counts["late", default: 0] += plan.steps.count { !planned.contains($0.key) }
    counts["cancelled", default: 0] += plan.steps.count(where: \.isCancellation)
    check(plan, from: before, hasBystander: hasBystander)

    try await checkRepetition(after: start, selection)
    // The deletion would start anew, and reach what it had not reached before.
    if !isUnderWay, !plan.steps.contains(where: \.isCancellation) {
      try await checkReversal(after: end, restores: before)
    }
  }

  private func plan(after start: Revision, _ selection: WriteSelection) async throws -> RecoveryPlan
  {
    try await store.plan(after: start, selection) { $0.allowed = [.revivedCredential] }
  }

  // MARK: Checks

  private mutating func check(_ plan: RecoveryPlan, from before: State, hasBystander: Bool) {
    let after = state(of: store.cluster)
    let reported = Set(plan.steps.filter { !$0.changesStore && $0.action != .unchanged }.map(\.key))
    for key in Set(before.keys).union(after.keys).union(wanted.keys) {
      let name = ByteString(decoding: key)
      guard let wanted = wanted[key], !contested.contains(key), !reported.contains(key) else {
        if after[key] != before[key] { violations.append("\(name) was changed") }
        continue
      }
      // bob's object in ann's short-lived namespace has nothing to return to.
      let isHomeless = hasBystander && after[key] == nil && !plan.steps.contains { $0.key == key }
      if after[key] != wanted, !isHomeless { violations.append("\(name) is not as it was") }
    }

    if !hasBystander, !reported.isEmpty {
      violations.append("conflicts without a bystander: \(plan.conflicts)")
    }
    for step in plan.steps where !contested.contains(step.key) {
      guard case .conflict(.changedField) = step.action else { continue }
      violations.append("\(step.title) conflicts with an edit of another field")
    }
    for line in plan.lines {
      counts[ByteString(line.prefix(1)), default: 0] += 1
    }
  }

  private mutating func checkRepetition(after start: Revision, _ selection: WriteSelection)
    async throws
  {
    let again = try await plan(after: start, selection)
    if again.steps.contains(where: \.changesStore) {
      violations.append("a second undo is not empty: \(again.lines.joined(separator: ", "))")
    }
  }

  private mutating func checkReversal(after end: Revision, restores before: State) async throws {
    var plan = try await plan(after: end, WriteSelection())
    try await store.execute(&plan)
    if state(of: store.cluster) != before {
      violations.append(
        "the undo was not undone: \(plan.lines.joined(separator: ", ")) \(plan.conflicts)")
    }
  }

  // MARK: States

  private func records(in cluster: ControlledCluster) -> [StoredRecord] {
    let records = cluster.store.records.values.filter { record in
      record.key.split(separator: UInt8(ascii: "/")).last?.starts(with: "obj".utf8) == true
    }
    return records.sorted { isOrdered($0.key, before: $1.key) }
  }

  private var objects: [Value] {
    records(in: store.cluster).filter { !$0.isTerminating }.compactMap(\.object)
  }

  private func state(of cluster: ControlledCluster) -> State {
    let pairs = records(in: cluster).filter { !$0.isTerminating }.map { record in
      let metadata = record.object?["metadata"]
      let labels = (metadata?["labels"]?.object?.members ?? []).map { ($0.name, $0.value) }
      let object = Object(uid: metadata?["uid"], labels: Dictionary(uniqueKeysWithValues: labels))
      return (record.key, object)
    }
    return Dictionary(uniqueKeysWithValues: pairs)
  }

  /// Tells the oracle what a user's request has changed.
  private mutating func note(from before: State, to after: State, by user: ByteString) {
    for key in Set(before.keys).union(after.keys) where before[key] != after[key] {
      let verb = before[key] == nil ? "creates" : after[key] == nil ? "deletes" : "edits"
      trace.append("\(user) \(verb) \(ByteString(decoding: key))")
      guard let earlier = wanted[key] else {
        if user == "ann" {
          wanted[key] = .some(before[key])
        }
        continue
      }
      if user == "ann" { continue }

      let isSameObject = before[key] != nil && before[key]?.uid == earlier?.uid
      if var merged = earlier, let old = before[key], let new = after[key], isSameObject {
        for (name, value) in new.labels where old.labels[name] != value {
          if merged.labels[name] != old.labels[name] {
            contested.insert(key)
          }
          merged.labels[name] = value
        }
        wanted[key] = merged
        counts["merged", default: 0] += 1
      } else if user == "bob", after[key] != nil || isSameObject {
        contested.insert(key)
      }
    }
  }

  // MARK: Requests

  private mutating func chance(in count: Int) -> Bool {
    Int.random(in: 0..<count, using: &random) == 0
  }

  private mutating func step(as user: ByteString) throws {
    let before = state(of: store.cluster)
    // Later edits go to the objects of the accident more often than chance would send them.
    var living = records(in: store.cluster).filter { !$0.isTerminating }
    if !store.recordsAuthors {
      // Without authors, the deletion of an object that was bound to go is a part of the earlier one.
      let all = store.cluster.store.records.values
      let pending = DependencyGraph(complete: all, store.cluster.store.kinds).forecast()
      living.removeAll { pending.deletion(of: $0.key) != nil }
    }
    let touched = living.filter { wanted[$0.key] != nil }
    let candidates = touched.isEmpty || chance(in: 2) ? living : touched

    switch (Int.random(in: 0..<8, using: &random), candidates.randomElement(using: &random)?.object)
    {
    case (0...2, let object?): try edit(chance(in: 2) ? "a" : "b", of: object, as: user)
    case (3...5, let object?):
      let policy: WriteOptions.PropagationPolicy = chance(in: 3) ? .foreground : .background
      // Behind a finalizer, a later request could make this deletion reach further.
      let isHeld = living.contains { $0.object?.list("metadata", "finalizers").isEmpty == false }
      try store.act(as: user) { try $0.delete(object, isHeld ? .background : policy) }
    case (6, _): try recreate(as: user)
    default: try create(as: user)
    }
    note(from: before, to: state(of: store.cluster), by: user)
  }

  private mutating func edit(_ label: ByteString, of object: Value, as user: ByteString) throws {
    counter += 1
    let patch: ByteString = #"{"metadata": {"labels": {"\#(label)": "\#(counter)"}}}"#
    try store.act(as: user) { try $0.patch(object, patch) }
  }

  /// The operator maintains a label of its own on any object.
  private mutating func operate() throws {
    guard store.recordsAuthors, chance(in: 2), let object = objects.randomElement(using: &random)
    else { return }
    let before = state(of: store.cluster)
    try edit("operated", of: object, as: Self.operatorName)
    note(from: before, to: state(of: store.cluster), by: Self.operatorName)
  }

  /// Deletes an object, and lets the controllers take only their first steps.
  private mutating func startDeletion() throws {
    let containers = objects.filter { $0["kind"] == "Namespace" }
    guard let object = (chance(in: 2) ? containers : objects).randomElement(using: &random) else {
      return
    }
    let before = state(of: store.cluster)
    let policy: WriteOptions.PropagationPolicy = chance(in: 3) ? .foreground : .background
    try store.attribute(to: "ann") { try $0.delete(object, policy) }

    var finished = store.cluster
    try finished.settle(seconds: 30)
    note(from: before, to: state(of: finished), by: "ann")
    for _ in 0..<Int.random(in: 0...3, using: &random) {
      _ = try store.cluster.step()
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

    let isHeld = kind == "Part" && chance(in: 2)
    let manifest = try yaml("{apiVersion: \(groups[kind] ?? "")v1, kind: \(kind), metadata: {}}")
      .withMetadata { [counter] metadata in
        metadata["name"] = .string("obj\(counter)")
        metadata["namespace"] = home.map(Value.string)
        metadata["finalizers"] = isHeld ? .array(["example.com/cleanup"]) : nil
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
    let taken = Set(records(in: store.cluster).map { $0.object?.string("metadata", "name") })
    let free = manifests.filter { manifest in
      let namespace = manifest[path: "metadata", "namespace"]?.string
      return !taken.contains(manifest.string("metadata", "name"))
        && namespace.map(names.contains) != false
    }
    guard let manifest = free.randomElement(using: &random) else { return }
    try store.act(as: user) { try $0.create(manifest.jsonText) }
  }
}
