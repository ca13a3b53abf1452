internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives

/// Decides whether an object that a repository needs and lacks is an error, a warning or fine.
struct MissingObjects {
  /// The manifests of `--with`.
  let given: Repository
  /// The cluster of `--with-cluster`.
  let cluster: (any ObjectSource)?
  let isStrict: Bool

  func report(of repository: Repository, to findings: inout ManifestValidation.Findings)
    async throws
  {
    if repository.missingObjects.isEmpty { return }
    var present = ObjectNames()
    for part in given.clusters {
      _ = given.forEachObject(in: part) { object, _, _ in
        present.insert(ObjectName.all(dueTo: object))
      }
    }
    let kinds = try await cluster?.kinds().table
    // With several clusters in the input, it is not known which one the kubeconfig names.
    let isSameCluster =
      repository.clusters.count { $0.isDeclared && !repository.input(of: $0).isEmpty } == 1

    var seen: Set<ManifestError> = []
    for missing in repository.missingObjects where !present.contains(missing.name) {
      let exists = missing.isRemote ? nil : await exists(missing.name, among: kinds)
      guard exists != true, seen.insert(missing.message).inserted else { continue }

      var message = missing.message
      if isStrict || missing.isCertain || exists == false && isSameCluster {
        findings.errors.append(message)
        findings.summary.failed += 1
        findings.renderFailures += 1
      } else {
        message.message +=
          " (if it is made elsewhere, name it with --with; --strict-references makes this an error)"
        findings.warnings.append(message)
      }
    }
  }

  /// Returns nil without a cluster, or if it does not tell, as when the user may not read Secrets.
  private func exists(_ name: ObjectName, among kinds: ResourceTable?) async -> Bool? {
    guard let cluster, let kinds, let group = name.group else { return nil }
    guard let type = kinds.types(inGroup: group).first(where: { $0.kind == name.kind }) else {
      return false
    }

    var found = false
    // A name without a namespace may be in any.
    let isAnywhere = type.isNamespaced && name.namespace.isEmpty
    let selection = ObjectSelection(
      type, in: isAnywhere ? nil : name.namespace, named: isAnywhere ? nil : name.name)
    do {
      try await cluster.list(selection) {
        found = found || $0.value?.string("metadata", "name") == name.name
      }
      .require()
    } catch { return nil }
    return found
  }
}
