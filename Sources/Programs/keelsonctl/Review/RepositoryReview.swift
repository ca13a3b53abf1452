internal import KeelsonAccessReview
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectQueries
internal import KeelsonPrimitives

/// Reviews the access in all parts of a repository that can be read, and names the others.
struct RepositoryReview {
  private let repository: Repository
  private let namespace: String?
  private let gaps: GapPolicy
  private let clusters: [ClusterManifests]
  /// What could not be rendered, and the objects that no cluster would accept.
  private var errors: [ManifestError]

  /// - Parameter namespace: that of the objects that name none.
  init(of repository: Repository, in namespace: String?, _ gaps: GapPolicy) {
    self.repository = repository
    self.namespace = namespace
    self.gaps = gaps
    clusters = repository.clusters.filter { !repository.input(of: $0).isEmpty }
    errors = repository.errors
  }

  /// Reviews each part alone, because another may restrict it, and then those that may be combined.
  mutating func findings() async throws -> Findings {
    var parts: [(cluster: ByteString, findings: Findings)] = []
    for (index, cluster) in clusters.enumerated() {
      let (findings, invalid) = try await review([index])
      parts.append((cluster.name, findings))
      errors += invalid
    }

    var unseen = omissions
    var sawAllTogether = clusters.count == 1
    let definitions = ManifestConflicts.definitions(
      in: clusters.map { ManifestConflicts(in: repository.input(of: $0), namespace: namespace) })
    for group in repository.combinations(of: clusters, defining: definitions) {
      let name: ByteString = "\(clusters[group[0]].name) with other manifests of no cluster"
      let (findings, invalid) = try await review(group)
      if let new = invalid.first(where: { !errors.contains($0) && isApplied($0) }) {
        unseen.append("\(name), which are invalid together: \(new)")
        continue
      }
      parts.append((name, findings))
      for index in group where !clusters[index].isDeclared {
        parts[index].findings.dropMissingReferences()
      }
      if group.count == clusters.count { sawAllTogether = true }
    }
    if !sawAllTogether, !clusters.isEmpty {
      unseen.append(
        "paths between separate clusters or overlays; if they are one cluster, pipe the output "
          + "of validate --render into check-access -f -")
    }

    // A mistake in a file that no cluster applies says nothing about access.
    unseen += errors.map {
      isApplied($0) ? $0.description : "the invalid parts of \($0.file), which no cluster applies"
    }
    var findings = Findings(merging: parts, unseen: unseen, rewording: repository.revealed)
    let unread = gaps.refused(among: repository.skipped.compactMap(\.omission?.cause))
    if errors.contains(where: isApplied) || !unread.isEmpty || clusters.isEmpty {
      findings.isIncomplete = true
    }
    return findings
  }

  private func isApplied(_ error: ManifestError) -> Bool {
    !repository.unappliedFiles.contains(error.file)
  }

  /// Returns the findings of some parts as one cluster, without the objects that have errors.
  private func review(_ group: [Int]) async throws -> (Findings, [ManifestError]) {
    let files = group.flatMap { repository.input(of: clusters[$0]) }
    let (source, errors) = try await ManifestOptions.source(
      holding: files, of: repository, in: namespace)

    var findings = try await ReviewTarget(source).findings()
    if group.contains(where: { repository.isUnapplied(clusters[$0]) }) {
      findings.isIncomplete = false
    }
    findings.locate(
      in: files, namespace: ByteString(namespace ?? "default"), traced: repository.traced)
    findings.consider(group.flatMap { repository.charts(in: clusters[$0]) })
    return (findings, errors)
  }

  private var omissions: [ByteString] {
    var omissions = repository.skipped.compactMap(\.omission).filter {
      ![.otherTool, .unapplied, .serviceAccount].contains($0.cause)
    }
    for cluster in repository.clusters {
      _ = repository.forEachObject(in: cluster) { object, source, _ in
        guard object["sops"] != nil, object["kind"] != "Secret" else { return }
        omissions.append(Omission(.encrypted, source))
      }
    }

    var unseen: [ByteString] = omissions.map { omission in
      let remedy: ByteString = omission.cause.isUnreadInput ? " (\(omission.cause.remedy))" : ""
      return "\(omission.cause.title): \(omission.subject)\(remedy)"
    }
    unseen += repository.unread.map { "\($0.file): \($0.message)" }
    let chartCount = repository.clusters.flatMap(repository.charts).count
    if chartCount > 0 {
      unseen.append("the objects of \(chartCount) Helm \(chartCount == 1 ? "chart" : "charts")")
    }
    let variables = repository.unknownVariables.sorted().joined(separator: ", ")
    if !variables.isEmpty { unseen.append("the values of \(variables): give --var NAME=VALUE") }
    return unseen
  }
}
