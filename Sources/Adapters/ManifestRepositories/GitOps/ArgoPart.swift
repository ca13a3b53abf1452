internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifestFolders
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

  var manifests = ClusterManifests([])
  /// The titles of the Applications.
  var applications: Set<ByteString> = []
  var sources: [Source] = []
  var namespaces: [ManagedNamespace] = []
  /// Nil if its references are not checked.
  var contents: ClusterContents?

  /// Adds the clusters that the parts of one destination form.
  static func publish(_ parts: [ArgoPart], in reader: RepositoryReader) {
    let repository = reader.result
    let groups = parts.count > 1 ? joined(parts) : parts
    for (index, group) in groups.enumerated() {
      repository.add(group.manifests, creating: group.namespaces)
      group.contents?.check(in: reader)

      // Only two Applications of one name prove that there are two clusters.
      let other = groups.indices.first {
        $0 != index && groups[$0].applications.isDisjoint(with: group.applications)
          && !repository.input(of: groups[$0].manifests).isEmpty
      }
      guard let other, group.hasRules else { continue }
      let message: ByteString = """
        its policies and LimitRanges were not applied to \(groups[other].manifests.name), because \
        several clusters seem to have their destination; if they share one, name the rules with --with
        """
      repository.warn(about: group.manifests, message)
    }
  }

  /// Joins the parts that overlap with no other.
  private static func joined(_ parts: [ArgoPart]) -> [ArgoPart] {
    let claims = parts.map { $0.claims() }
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
    guard together.count > 1 else { return parts }

    let others: ByteString =
      together.count == 2 ? together[1].manifests.name : "\(together.count - 1) other folders"
    let manifests = ClusterManifests(
      together.flatMap(\.manifests.files), name: "\(together[0].manifests.name) and \(others)",
      isDeclared: true)
    let applications = Set(together.flatMap(\.applications))
    let known = together.compactMap(\.contents)
    let contents = ClusterContents(
      items: known.flatMap(\.items), roots: known.flatMap(\.roots),
      isRemote: known.contains(where: \.isRemote))
    let whole = ArgoPart(
      manifests: manifests, applications: applications, namespaces: together.flatMap(\.namespaces),
      contents: contents)
    return [whole] + separate
  }

  /// Returns the Applications, files and objects of this part. Objects count as they are written,
  /// because the check of a named file does not render every folder.
  private func claims() -> Set<ByteString> {
    var claims = applications
    for source in sources {
      claims.insert(ByteString(source.path))
      PathFile(path: source.path).forEachObject { node in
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

  private var hasRules: Bool { manifests.files.contains { $0.hasRules } }
}

extension ManifestFile {
  /// Whether it holds a LimitRange, an admission policy or a binding of one.
  var hasRules: Bool {
    var hasRules = false
    forEachObject(mentioning: ["LimitRange", "AdmissionPolicy"]) { node in
      let kind = node["kind"]?.string ?? ""
      hasRules = hasRules || kind == "LimitRange" || kind.contains("AdmissionPolicy")
    }
    return hasRules
  }
}
