import KeelsonDependencies
import KeelsonPrimitives

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// Draws objects and changes, and compares their forecast with what the real controllers do.
struct ForecastModel {
  private var cluster: ControlledCluster
  private var random: SplitMix64
  /// Without the CRD. Each object is as it was created.
  private var objects: [Value] = []
  private let crd: Value

  /// The objects whose fate was not the predicted one.
  private(set) var mismatches: [ByteString] = []
  /// How often each kind of prediction was made.
  private(set) var counts: [ByteString: Int] = [:]

  /// The controllers need a while to read a new cluster, so all seeds start from the same one.
  static func start() throws -> (cluster: ControlledCluster, crd: Value) {
    var cluster = try ControlledCluster()
    cluster.controllers = ObjectControllers(ControlledCluster.description, signer: { _ in "token" })
    let crd = try cluster.create(DeletionModel.crd("Part").jsonText)
    try cluster.settle()
    return (cluster, crd)
  }

  init(from start: (cluster: ControlledCluster, crd: Value), seed: UInt64) {
    cluster = start.cluster
    crd = start.crd
    random = SplitMix64(seed: seed)
  }

  mutating func run() throws {
    for number in 0..<16 {
      try createObject(named: "o\(number)")
    }
    try addCycle()
    try cluster.settle()

    // This deletion is still under way when the forecast is made.
    if chance(in: 2), let object = objects.randomElement(using: &random) {
      let policies: [WriteOptions.PropagationPolicy] = [.background, .foreground, .orphan]
      try cluster.delete(object, policies.randomElement(using: &random) ?? .background)
    }

    let graph = DependencyGraph(complete: cluster.store.records.values, cluster.store.kinds)
    let changed = (objects + [crd]).shuffled(using: &random).prefix(
      .random(in: 1...3, using: &random))
    let forecast = graph.forecast(after: try changed.compactMap { try change($0, in: graph) })
    try cluster.settle(seconds: 30)
    compare(forecast)
  }

  private mutating func chance(in count: Int) -> Bool {
    Int.random(in: 0..<count, using: &random) == 0
  }

  private mutating func createObject(named name: ByteString) throws {
    let namespaces = objects.filter { $0["kind"] == "Namespace" }.map {
      $0.string("metadata", "name")
    }
    let namespace = namespaces.randomElement(using: &random) ?? ""
    let account = objects.last {
      $0["kind"] == "ServiceAccount" && $0.string("metadata", "namespace") == namespace
    }

    let kinds = [
      "ConfigMap", "ConfigMap", "Part", "ServiceAccount", "Secret", "ClusterRole", "Namespace",
    ]
    let kind = namespace.isEmpty ? "Namespace" : kinds.randomElement(using: &random) ?? ""
    let isNamespaced = kind != "ClusterRole" && kind != "Namespace"
    let groups = ["Part": "example.com/", "ClusterRole": "rbac.authorization.k8s.io/"]

    var metadata = "name: \(name)" + (isNamespaced ? ", namespace: \(namespace)" : "")
    var rest = ""
    if kind == "Secret", let account = account?.string("metadata", "name") {
      metadata += ", annotations: {kubernetes.io/service-account.name: \(account)}"
      rest = ", type: kubernetes.io/service-account-token"
    }
    if kind == "ConfigMap", chance(in: 8) {
      metadata += ", finalizers: [orphan]"
    }

    let candidates = possibleOwners(in: isNamespaced ? namespace : nil).shuffled(using: &random)
    let owners = candidates.prefix(.random(in: 0...2, using: &random))
    let references = Value.array(owners.map { ControlledCluster.reference(to: $0) })
    metadata += ", ownerReferences: \(references.jsonText)"
    objects.append(
      try cluster.create(
        "{apiVersion: \(groups[kind] ?? "")v1, kind: \(kind), metadata: {\(metadata)}\(rest)}"))
  }

  private func possibleOwners(in namespace: ByteString?) -> [Value] {
    objects.filter { [nil, namespace].contains($0[path: "metadata", "namespace"]?.string) }
  }

  /// Gives an object a later one as its only owner.
  private mutating func addCycle() throws {
    guard let object = objects.filter({ $0["kind"] == "ConfigMap" }).randomElement(using: &random),
      let owner = possibleOwners(in: object.string("metadata", "namespace")).last, owner != object
    else { return }
    let reference = ControlledCluster.reference(to: owner).jsonText
    try cluster.patch(object, #"{"metadata": {"ownerReferences": [\#(reference)]}}"#)
  }

  private func key(of object: Value) -> Bytes {
    cluster.store.kinds.type(apiVersion: object.string("apiVersion"), kind: object.string("kind"))?
      .key(
        namespace: object[path: "metadata", "namespace"]?.string,
        name: object.string("metadata", "name")) ?? []
  }

  /// Deletes an object, or replaces it with one that has another UID.
  private mutating func change(_ object: Value, in graph: DependencyGraph) throws -> Forecast
    .Change?
  {
    let key = key(of: object)
    guard let node = graph.nodes[key], !node.isTerminating, let type = node.type,
      let stored = cluster.store.records[key].flatMap({ StoredValue($0.value).object })
    else { return nil }
    if type.isContainer || chance(in: 2) {
      try cluster.delete(object)
      return .delete(key)
    }

    let successor = stored.withMetadata { $0["uid"] = .string("new-\(node.name)") }
    cluster.store.put(key, nil)
    cluster.store.put(key, try ObjectCodec.encodeForStorage(successor, type).bytes)
    return cluster.store.records[key].map(Forecast.Change.write)
  }

  private mutating func compare(_ forecast: Forecast) {
    // An APIService is the server's own record of the groups that it serves.
    let nodes = forecast.graph.nodes.filter { $0.value.type?.kind != "APIService" }
    for (key, node) in nodes.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      let exists = cluster.store.records[key].flatMap { ObjectMetadata($0.value) }?.uid == node.uid
      switch forecast.fate(of: key) {
      case .stays:
        if !exists { mismatches.append("\(node.place) is gone") }
        if !node.owners.isEmpty { counts["stays with an owner", default: 0] += 1 }
      case .deleted(let deletion):
        if exists { mismatches.append("\(node.place) is still there") }
        counts[
          deletion.through.map { ByteString(String(describing: $0.relation)) } ?? "origin",
          default: 0] += 1
      case .unknown: counts["unknown", default: 0] += 1
      }
    }
  }
}
