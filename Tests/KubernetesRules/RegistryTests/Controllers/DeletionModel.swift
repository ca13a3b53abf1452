import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Random user actions and faults on a cluster, with a model of which objects must survive them.
struct DeletionModel {
  private enum Fate {
    case stays
    case goes
    /// The outcome depends on the order in which the controllers see the deletions.
    case either
  }

  private struct Object {
    var value: Value
    var key: Bytes
    /// The content outside `metadata`, as it was first stored.
    var content: Value?
    /// The indices of the owners, which are always older.
    var owners: [Int]
    var deletion: WriteOptions.PropagationPolicy?
    /// Whether its CRD was missing while its namespace was being deleted.
    var mayOutliveNamespace = false

    var namespace: ByteString { value.string("metadata", "namespace") }
    var kind: ByteString { value.string("kind") }
  }

  private enum CRDState: Equatable {
    case served
    case unserved
    /// The CRD's key was deleted through the etcd API, and its objects remain.
    case removed(Bytes)
    case deleted
  }

  private var cluster: ControlledCluster
  private var random: SplitMix64
  private var objects: [Object] = []
  private var crds: [ByteString: CRDState] = [:]
  private var namespaces = ["default"]
  private var deletedNamespaces: Set<ByteString> = []
  private(set) var violations: [ByteString] = []

  private static let kinds = ["Part", "Tool"]
  private static let hold = "example.com/hold"

  init(seed: UInt64, hidesBacklog: Bool = false) throws {
    cluster = try ControlledCluster()
    cluster.hidesBacklog = hidesBacklog
    random = SplitMix64(seed: seed)
    for kind in Self.kinds { try define(kind) }
    try addNamespace()
    try cluster.settle()
  }

  /// Returns a CRD whose first version lacks one field of the storage version, and defaults another.
  static func crd(_ kind: ByteString, isServed: Bool = true) -> Value {
    func version(_ name: ByteString, _ properties: ByteString) -> ByteString {
      """
      {"name": "\(name)", "served": \(isServed), "storage": \(name == "v1"), "schema":
       {"openAPIV3Schema": {"type": "object", "properties": {"spec": {"type": "object",
        "properties": {\(properties)}}}}}}
      """
    }
    let plural = kind.lowercased() + "s"
    return json(
      """
      {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
       "metadata": {"name": "\(plural).example.com"},
       "spec": {"group": "example.com", "scope": "Namespaced",
        "names": {"plural": "\(plural)", "kind": "\(kind)"},
        "versions": [\(version("v2", #""color": {"type": "string", "default": "red"}"#)),
         \(version("v1", #""size": {"type": "string"}"#))]}}
      """)
  }

  private static func key(ofCRD kind: ByteString) -> Bytes {
    ResourceType.customResourceDefinitions.key(
      namespace: nil, name: crd(kind).string("metadata", "name"))
  }

  private mutating func number(below bound: Int) -> Int {
    Int.random(in: 0..<bound, using: &random)
  }

  // MARK: The model

  private var fates: [Fate] {
    var fates: [Fate] = []
    for object in objects {
      let kept = object.owners.filter { objects[$0].deletion != .orphan }
      if object.deletion != nil {
        fates.append(.goes)
      } else if deletedNamespaces.contains(object.namespace) {
        fates.append(object.mayOutliveNamespace ? .either : .goes)
      } else if kept.isEmpty || kept.contains(where: { fates[$0] == .stays }) {
        fates.append(.stays)
      } else {
        fates.append(
          kept == object.owners && kept.allSatisfy { fates[$0] == .goes } ? .goes : .either)
      }
    }
    return fates
  }

  private func stored(_ key: Bytes) -> Value? {
    cluster.store.records[key].flatMap { StoredValue($0.value).object }
  }

  private mutating func check(isSettled: Bool) {
    for (object, fate) in zip(objects, fates) {
      let found = stored(object.key)
      if fate == .stays, found == nil || found?[path: "metadata", "deletionTimestamp"] != nil {
        violations.append("\(text(object.key)) was deleted")
      }
      if let found, found.with("metadata", nil) != object.content {
        violations.append("\(text(object.key)) changed outside its metadata")
      }
      if isSettled, fate == .goes, found != nil { violations.append("\(text(object.key)) remains") }
    }
    for name in deletedNamespaces where isSettled && cluster.names(in: "namespaces").contains(name)
    {
      violations.append("the namespace \(name) remains")
    }
  }

  // MARK: Actions

  /// Takes random actions, ends all faults, and lets the controllers finish. It stops at the first violation.
  mutating func run(actions: Int) throws {
    for _ in 0..<actions where violations.isEmpty {
      switch number(below: 40) {
      case 0..<13: try create()
      case 13..<15: try deleteDuringBacklog()
      case 15..<21: try delete()
      case 21..<25: try changeCRD()
      case 25: cluster.changeLeader()
      case 26: try replaceNamespace()
      default: try step()
      }
    }
    if violations.isEmpty { try finish() }
  }

  /// Runs the controllers on a part of the pending changes, and loses some of their writes.
  private mutating func step(changesMax: Int? = nil) throws {
    let isFailing = number(below: 5) == 0
    let parity = number(below: 2)
    cluster.isDone = { !isFailing || Int($0.write.key.last ?? 0) % 2 == parity }
    let changes = number(below: 4) == 0 ? Int.max : number(below: 3)
    _ = try cluster.step(changesMax: changesMax ?? changes)
    cluster.time += Int64(number(below: 3))
    check(isSettled: false)
  }

  private func isServed(_ kind: ByteString) -> Bool { (crds[kind] ?? .served) == .served }

  private mutating func create(ownedBy parent: Int? = nil) throws {
    let kind = (Self.kinds + ["ConfigMap"])[number(below: 3)]
    let namespace =
      parent.map { objects[$0].namespace } ?? namespaces[number(below: namespaces.count)]
    guard isServed(kind) else { return }
    let fates = fates
    let living = objects.indices.filter {
      fates[$0] == .stays && objects[$0].namespace == namespace
    }
    var owners: [Int] = []
    for _ in 0..<[0, 1, 1, 2][number(below: 4)] where !living.isEmpty {
      let owner = living[number(below: living.count)]
      if !owners.contains(owner) { owners.append(owner) }
    }
    if let parent { owners = [parent] }
    let blocks = number(below: 2) == 0
    let references = owners.map {
      ControlledCluster.reference(to: objects[$0].value, blocks: blocks)
    }
    let isHeld = number(below: 3) == 0
    let isCustom = kind != "ConfigMap"
    let body = Value.object([
      "apiVersion": isCustom ? "example.com/v1" : "v1", "kind": .string(kind),
      isCustom ? "spec" : "data": .object(["size": "large"]),
    ]).withMetadata {
      $0["name"] = .string("o\(objects.count)")
      $0["namespace"] = .string(namespace)
      $0["ownerReferences"] = references.isEmpty ? nil : .array(references)
      $0["finalizers"] = isHeld ? .array([.string(Self.hold)]) : nil
    }
    let value = try cluster.create(body.jsonText)
    let type = try #require(
      cluster.store.kinds.type(apiVersion: body.string("apiVersion"), kind: kind))
    let key = type.key(namespace: namespace, name: body.string("metadata", "name"))
    objects.append(
      Object(value: value, key: key, content: stored(key)?.with("metadata", nil), owners: owners))
  }

  private mutating func delete() throws {
    let fates = fates
    let living = objects.indices.filter { fates[$0] == .stays && isServed(objects[$0].kind) }
    if living.isEmpty { return }
    try delete(living[number(below: living.count)])
  }

  /// Deletes a new owner while the controllers have yet to see it and its dependent, and then feeds them slowly.
  private mutating func deleteDuringBacklog() throws {
    try step(changesMax: .max)
    let owner = objects.count
    try create()
    if objects.count == owner { return }
    try create(ownedBy: owner)
    try delete(owner)
    for _ in 0..<3 { try step(changesMax: 1) }
  }

  private mutating func delete(_ index: Int) throws {
    let policies: [WriteOptions.PropagationPolicy] = [.background, .foreground, .orphan, .orphan]
    let policy = policies[number(below: policies.count)]
    try cluster.delete(objects[index].value, policy)
    objects[index].deletion = policy
  }

  private mutating func addNamespace() throws {
    namespaces.append("team\(deletedNamespaces.count)")
    try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: \(namespaces[1])}}")
  }

  private mutating func replaceNamespace() throws {
    let name = namespaces.removeLast()
    try cluster.delete(try #require(try cluster.get("v1", "Namespace", name)))
    deletedNamespaces.insert(name)
    noteRemovedCRDs()
    try addNamespace()
  }

  private mutating func noteRemovedCRDs() {
    for index in objects.indices where deletedNamespaces.contains(objects[index].namespace) {
      if case .removed? = crds[objects[index].kind] { objects[index].mayOutliveNamespace = true }
    }
  }

  private mutating func define(_ kind: ByteString) throws {
    try cluster.create(Self.crd(kind).jsonText)
    crds[kind] = .served
  }

  private mutating func serve(_ kind: ByteString, _ isServed: Bool) throws {
    let crd = Self.crd(kind, isServed: isServed)
    try cluster.patch(crd, Value.object(["spec": crd["spec"] ?? .null]).jsonText)
    crds[kind] = isServed ? .served : .unserved
  }

  private mutating func changeCRD() throws {
    let kind = Self.kinds[number(below: Self.kinds.count)]
    guard crds[kind] == .served else { return try restore(kind) }
    let key = Self.key(ofCRD: kind)
    switch number(below: 6) {
    case 0..<3: try serve(kind, false)
    case 3..<5:
      crds[kind] = .removed(try #require(cluster.store.records[key]).value)
      cluster.store.put(key, nil)
      cluster.store.readKinds()
      noteRemovedCRDs()
    default:
      try cluster.delete(Self.crd(kind))
      crds[kind] = .deleted
      for index in objects.indices where objects[index].kind == kind {
        objects[index].deletion = objects[index].deletion ?? .background
      }
    }
  }

  /// Serves a kind again, unless its CRD is still terminating.
  private mutating func restore(_ kind: ByteString) throws {
    switch crds[kind] {
    case .unserved?: try serve(kind, true)
    case .removed(let value)?:
      cluster.store.put(Self.key(ofCRD: kind), value)
      cluster.store.readKinds()
      crds[kind] = .served
    case .deleted? where cluster.store.records[Self.key(ofCRD: kind)] == nil: try define(kind)
    default: break
    }
  }

  private mutating func finish() throws {
    cluster.isDone = { _ in true }
    for kind in Self.kinds { try restore(kind) }
    for object in objects {
      let finalizers = stored(object.key)?.list("metadata", "finalizers") ?? []
      guard finalizers.contains(.string(Self.hold)) else { continue }
      let others = Value.array(finalizers.filter { $0 != .string(Self.hold) })
      try cluster.patch(object.value, #"{"metadata": {"finalizers": \#(others.jsonText)}}"#)
    }
    try cluster.settle(seconds: 600)
    // An owner of an unknown kind counts as present, so its dependents go only when the kind is back.
    for kind in Self.kinds { try restore(kind) }
    try cluster.settle(seconds: 600)
    check(isSettled: true)
  }
}
