internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the Argo CD Applications that begin in one folder send to one destination.
///
/// Parts with one destination are one cluster, unless they overlap. Each cluster may run its own
/// Argo CD, and then all of them have the destination `in-cluster`.
struct ArgoPart {
  struct Source {
    var path: String
    var defaultNamespace: ByteString
  }

  var cluster = Cluster(name: "")
  /// The titles of the Applications.
  var applications: Set<ByteString> = []
  var sources: [Source] = []

  /// Joins the parts of one destination that overlap with no other.
  /// - Parameter identifier: that of the joined cluster, whichever folders it has.
  static func joined(_ parts: [ArgoPart], as identifier: ByteString, in tree: any FileTree)
    -> [ArgoPart]
  {
    let claims = parts.map { parts.count > 1 ? $0.claims(in: tree) : [] }
    var counts: [ByteString: Int] = [:]
    for claim in claims.joined() {
      counts[claim, default: 0] += 1
    }

    var separate: [ArgoPart] = []
    var together: [ArgoPart] = []
    for (part, own) in zip(parts, claims) {
      if own.allSatisfy({ counts[$0] == 1 }) {
        together.append(part)
      } else {
        separate.append(part)
      }
    }
    guard together.count > 1 else {
      for index in together.indices {
        together[index].cluster.identifier = identifier
      }
      return together + separate
    }

    let clusters = together.map(\.cluster)
    let others: ByteString =
      clusters.count == 2 ? clusters[1].name : "\(clusters.count - 1) other folders"
    let origins = clusters.compactMap(\.origin)
    let origin = Cluster.Origin(
      roots: origins.flatMap(\.roots), isRemote: origins.contains(where: \.isRemote),
      hasFailures: origins.contains(where: \.hasFailures))
    let whole = Cluster(
      name: "\(clusters[0].name) and \(others)",
      identifier: identifier,
      objects: clusters.flatMap(\.objects),
      namespaces: clusters.flatMap(\.namespaces), isDeclared: true, origin: origin)
    return [ArgoPart(cluster: whole, applications: Set(together.flatMap(\.applications)))]
      + separate
  }

  /// Returns the Applications, files and objects of this part. Objects count as they are written,
  /// because the check of a named file does not build every folder.
  private func claims(in tree: any FileTree) -> Set<ByteString> {
    var claims = applications
    for source in sources {
      claims.insert(ByteString(source.path))
      tree.file(at: source.path).forEachObject { node in
        let object = node.value
        guard let name = object[path: "metadata", "name"]?.string else { return }
        let kind = object.string("kind")
        let type = ResourceTable.kubernetes.type(
          apiVersion: object.string("apiVersion"), kind: kind)
        let namespace = object.string("metadata", "namespace", or: source.defaultNamespace)
        claims.insert(
          type?.isNamespaced == false ? "\(kind)/\(name)" : "\(kind)/\(namespace)/\(name)")
      }
    }
    return claims
  }
}
