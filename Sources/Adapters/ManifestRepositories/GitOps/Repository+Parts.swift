internal import KeelsonDocuments
package import KeelsonManifests
internal import KeelsonPrimitives

/// A repository does not always tell which of its parts go to the same cluster.
extension Repository {
  private static let levelPath: [ByteString] = [
    "metadata", "labels", "pod-security.kubernetes.io/enforce",
  ]

  /// Returns groups of parts that may share a cluster, as indexes. A group has at most one declared
  /// cluster, which comes first. Parts that define one right in different ways are alternatives.
  package func combinations(of parts: [ClusterManifests]) -> [[Int]] {
    let undeclared = parts.indices.filter { !parts[$0].isDeclared }
    guard parts.count > 1, !undeclared.isEmpty else { return [] }
    let definitions = parts.map(accessDefinitions)
    var groups: [[Int]] = []
    var covered: Set<Int> = []

    for first in parts.indices.filter({ parts[$0].isDeclared }) + undeclared {
      guard !covered.contains(first), groups.count < RepositoryLimits.combinations else { continue }
      var group = [first]
      var defined = definitions[first]
      for other in undeclared where other != first {
        let agrees = definitions[other].allSatisfy {
          defined[$0.key, default: $0.value] == $0.value
        }
        guard agrees else { continue }
        defined.merge(definitions[other]) { known, _ in known }
        group.append(other)
      }
      covered.formUnion(group)
      if group.count > 1 { groups.append(group) }
    }
    return groups
  }

  /// Returns the roles, bindings and Pod Security levels, by `KIND/NAMESPACE/NAME`.
  private func accessDefinitions(in part: ClusterManifests) -> [ByteString: Value] {
    var definitions: [ByteString: Value] = [:]
    _ = forEachObject(in: part) { object, _, _ in
      let kind = object.string("kind")
      let name = object.string("metadata", "name")
      let namespace = kind.hasPrefix("Role") ? object.string("metadata", "namespace") : ""
      let key: ByteString = "\(kind)/\(namespace)/\(name)"
      if kind == "Namespace" {
        definitions[key] = object.value(at: Self.levelPath) ?? .string("privileged")
      } else if object.string("apiVersion").hasPrefix("rbac.authorization.k8s.io/") {
        definitions[key] = object.with("metadata", nil)
      }
    }
    return definitions
  }

  /// Returns a warning for each namespace that a part uses, and that only another part restricts.
  func unappliedPodSecurity() -> [ManifestError] {
    guard clusters.count > 1 else { return [] }
    var defined = clusters.map { _ in Set<ByteString>() }
    var restrictedBy: [ByteString: ByteString] = [:]
    for (index, cluster) in clusters.enumerated() {
      for file in cluster.files {
        file.forEachObject(mentioning: ["Namespace"]) { node in
          guard node["kind"]?.string == "Namespace" else { return }
          let name = node.value.string("metadata", "name")
          defined[index].insert(name)
          let level = node.value.value(at: Self.levelPath)?.string ?? "privileged"
          if level != "privileged" { restrictedBy[name] = cluster.name }
        }
      }
    }
    if restrictedBy.isEmpty { return [] }

    var warnings: [ManifestError] = []
    for (index, cluster) in clusters.enumerated() {
      for file in input(of: cluster) {
        file.forEachObject(mentioning: ["containers"]) { node in
          let name = node.value.string("metadata", "namespace")
          guard let other = restrictedBy[name], defined[index].insert(name).inserted else { return }
          let message: ByteString = """
            it was checked apart from \(other), which sets the Pod Security level of the \
            namespace \(revealed(name)); if they share a cluster, name the Namespace with --with
            """
          warnings.append(ManifestError(file: cluster.name, position: nil, message: message))
        }
      }
    }
    return warnings
  }
}
