internal import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives

/// A repository does not always tell which of its parts go to the same cluster.
extension Repository {
  /// Returns groups of parts that may share a cluster, as indexes. A group has at most one declared
  /// cluster, which comes first. Parts that define one right in different ways are alternatives.
  /// - Parameter definitions: for each part, what its objects mean for access, by their titles.
  package func combinations(
    of parts: [ClusterManifests], defining definitions: [[ByteString: some Equatable]]
  ) -> [[Int]] {
    let undeclared = parts.indices.filter { !parts[$0].isDeclared }
    guard parts.count > 1, !undeclared.isEmpty else { return [] }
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

  /// A user who names a policy and a workload expects the policy to apply to that workload.
  mutating func warnOfSeparateClusters() {
    let message: ByteString = """
      this cluster was checked apart from the input that it does not apply; name policies and \
      Namespaces with --with to apply them to all
      """
    for cluster in clusters where cluster.isDeclared && !input(of: cluster).isEmpty {
      warnings.append(ManifestError(about: cluster.name, message: message))
    }
  }

  /// Other folders may be examples, or be meant for other clusters, so their rules fail nothing.
  mutating func warnOfOutsidePolicies() {
    guard let part = clusters.first(where: { !$0.isDeclared && !input(of: $0).isEmpty }) else {
      return
    }
    let files = outsideRules.filter {
      sources.tree.documents(in: $0).contains(where: \.value.setsRules)
    }
    guard let first = files.first else { return }
    let others: ByteString = files.count > 1 ? " and \(files.count - 1) more" : ""
    let message: ByteString = """
      the policies and LimitRanges of \(sources.names[first])\(others) lie outside the input, and are \
      applied only if --with names them
      """
    warnings.append(ManifestError(about: part.name, message: message))
  }

  /// Most such sources hold no rules, so they get one warning together, and fail nothing.
  mutating func warn(ofUnfollowed unfollowed: Set<String>) {
    guard let first = unfollowed.min(),
      let cluster = clusters.first(where: { $0.isDeclared && !input(of: $0).isEmpty })
    else { return }
    let others: ByteString = unfollowed.count > 1 ? " and \(unfollowed.count - 1) more" : ""
    let message: ByteString = """
      some sources or settings of \(sources.names[first])\(others) were not followed, so any rules in \
      them were not applied; a check of the whole repository lists them
      """
    warnings.append(ManifestError(about: cluster.name, message: message))
  }

  /// Returns a warning for each namespace that a part uses, and that only another part restricts.
  func unappliedPodSecurity() -> [ManifestError] {
    let outside = outsideRules.map {
      ClusterManifests([sources.tree.file(at: $0)], name: sources.names[$0])
    }
    let parts = clusters + outside
    guard parts.count > 1 else { return [] }
    var defined = parts.map { _ in Set<ByteString>() }
    var restrictedBy: [ByteString: ByteString] = [:]
    for (index, cluster) in parts.enumerated() {
      for file in cluster.files {
        file.forEachObject(mentioning: ["Namespace"]) { node in
          guard node["kind"]?.string == "Namespace" else { return }
          let name = node.value.string("metadata", "name")
          defined[index].insert(name)
          let level = node.value.podSecurityLevel ?? "privileged"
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
          warnings.append(ManifestError(about: cluster.name, message: message))
        }
      }
    }
    return warnings
  }
}
