internal import Glibc
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The repositories and destinations that an AppProject of Argo CD permits. In doubt, it permits.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/projects.
struct AppProject {
  let value: Value
  let isSelected: Bool

  /// The name and the server of the cluster in which Argo CD runs.
  private static let localCluster: [ByteString: ByteString] = [
    "name": "in-cluster", "server": "https://kubernetes.default.svc",
  ]

  var title: ByteString { "the AppProject \(value.string("metadata", "name"))" }

  func permits(repository url: ByteString) -> Bool {
    value.list("spec", "sourceRepos").compactMap(\.string).contains {
      Self.matches(Self.normalized(url), Self.normalized($0))
    }
  }

  /// - Parameter cluster: the `destination` of an Application.
  func permits(namespace: ByteString, in cluster: Value) -> Bool {
    value.list("spec", "destinations").contains { entry in
      Self.matches(namespace, entry.string("namespace"))
        && Self.localCluster.keys.contains { Self.mayMatch(cluster, entry, in: $0) }
    }
  }

  /// A destination has either a name or a server. Only Argo CD knows the other, unless it is local.
  private static func mayMatch(_ cluster: Value, _ entry: Value, in field: ByteString) -> Bool {
    let pattern = normalized(entry.string(field))
    if pattern.isEmpty { return false }
    let isLocal = localCluster.contains { normalized(cluster.string($0.key)) == $0.value }
    let own = isLocal ? localCluster[field] ?? "" : normalized(cluster.string(field))
    // The local cluster can be registered under another name.
    if own.isEmpty || isLocal && field == "name" && cluster["name"] == nil {
      return isLocal || pattern != localCluster[field]
    }
    return matches(own, pattern)
  }

  private static func normalized(_ url: ByteString) -> ByteString {
    var text = url.lowercased().replacing("oci://", with: "")
    for ending: ByteString in ["/", ".git"] where text.hasSuffix(ending) {
      text = ByteString(text.dropLast(ending.count))
    }
    return text
  }

  /// Patterns that deny or that list alternatives are not evaluated.
  private static func matches(_ text: ByteString, _ pattern: ByteString) -> Bool {
    if pattern.hasPrefix("!") || pattern.contains("{" as ByteString) { return true }
    return unsafe fnmatch(String(pattern), String(text), 0) == 0
  }
}
