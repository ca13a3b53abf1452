package import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonManifests
package import KeelsonPrimitives

/// Finds the objects whose manifests disagree about access. A store keeps only the last of them.
package struct ManifestConflicts {
  /// The part of a manifest that a review depends on.
  private enum Meaning: Hashable {
    case role(Set<PolicyRule>, aggregation: Value?, selectedBy: [Value])
    case binding(role: [ByteString], subjects: Set<[ByteString]>)
    case namespace(isRestricted: Bool)
  }

  private static let comparedTypes = RBACIndex.types + [.namespaces]
  private static let types = comparedTypes + [.pods, .secrets] + ClusterInventory.workloads

  /// The pods, workloads and Secrets that a later manifest replaces. A review can count them all.
  package private(set) var replacedObjects: [(type: ResourceType, object: Value)] = []
  private var latest: [ByteString: Value] = [:]
  private let namespace: ByteString
  private var manifests: [ByteString: (type: ResourceType, objects: [Value])] = [:]
  private var selectors = BootstrapPolicy.items.flatMap { Self.selectors(of: $0.object) }

  /// - Parameter namespace: that of the manifests which name none.
  package init(in files: [any ManifestFile], namespace: String?) {
    self.namespace = namespace.map(ByteString.init) ?? "default"
    for file in files { file.forEachObject { add($0.value) } }
  }

  /// Returns values that are equal where two parts agree, by the titles of the objects.
  package static func definitions(in parts: [Self]) -> [[ByteString: AnyHashable]] {
    let selectors = Array(Set(parts.flatMap(\.selectors)))
    return parts.map { part in
      var part = part
      part.selectors = selectors
      return part.manifests.mapValues { AnyHashable(part.meanings(of: $0.objects, $0.type)) }
    }
  }

  private mutating func add(_ object: Value) {
    let type = Self.types.first {
      $0.kind == object.string("kind") && $0.apiVersion("v1") == object.string("apiVersion")
    }
    let name = object.string("metadata", "name")
    guard let type, !name.isEmpty else { return }
    let written = object.string("metadata", "namespace")
    let place = written.isEmpty ? namespace : written
    let title = type.isNamespaced ? "\(type.kind) \(place)/\(name)" : "\(type.kind) \(name)"

    if Self.comparedTypes.contains(type) {
      manifests[title, default: (type, [])].objects.append(object)
      selectors += Self.selectors(of: object)
    } else if let earlier = latest.updateValue(object, forKey: title) {
      replacedObjects.append(
        (type, earlier.with(path: ["metadata", "namespace"], .string(place))))
    }
  }

  /// The kinds and names of the roles, bindings and namespaces that are ambiguous.
  package var titles: [ByteString] {
    manifests.filter { _, entry in
      entry.objects.count > 1 && meanings(of: entry.objects, entry.type).count > 1
    }.keys.sorted()
  }

  private static func selectors(of role: Value) -> [Value] {
    role.list("aggregationRule", "clusterRoleSelectors")
  }

  private func meanings(of objects: [Value], _ type: ResourceType) -> Set<Meaning> {
    Set(objects.map { meaning(of: $0, type) })
  }

  private func meaning(of object: Value, _ type: ResourceType) -> Meaning {
    let labels = object[path: "metadata", "labels"]
    switch type {
    case .roles, .clusterRoles:
      return .role(
        Set(PolicyRule.all(of: object)), aggregation: object["aggregationRule"],
        selectedBy: selectors.filter { !type.isNamespaced && ObjectRules.selects($0, labels) })
    case .roleBindings, .clusterRoleBindings:
      let subjects = object.list("subjects").map(Self.identity)
      return .binding(role: Self.identity(of: object["roleRef"] ?? .null), subjects: Set(subjects))
    default:
      let level = labels?.string(ClusterInventory.levelLabel) ?? ""
      return .namespace(isRestricted: !ClusterInventory.openLevels.contains(level))
    }
  }

  private static func identity(of reference: Value) -> [ByteString] {
    ["kind", "namespace", "name"].map { reference.string($0) }
  }
}
