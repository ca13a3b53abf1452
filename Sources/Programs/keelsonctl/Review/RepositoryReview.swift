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
  /// What was left out of the review.
  private let omissions: [Omission]
  private let chartCount: Int
  private let causes: Set<Omission.Cause>
  /// What could not be rendered, and the objects that no cluster would accept.
  private var errors: [ManifestError]

  /// - Parameter namespace: that of the objects that name none.
  init(of repository: Repository, in namespace: String?, _ gaps: GapPolicy) {
    self.repository = repository
    self.namespace = namespace
    self.gaps = gaps
    clusters = repository.clusters.filter { !repository.input(of: $0).isEmpty }
    errors = repository.errors

    var omissions = repository.skipped.compactMap(\.omission).filter {
      ![.otherTool, .unapplied, .serviceAccount].contains($0.cause)
    }
    for cluster in clusters {
      _ = repository.forEachObject(in: cluster) { object, source, _ in
        guard object["sops"] != nil, object["kind"] != "Secret" else { return }
        omissions.append(Omission(.encrypted, source))
      }
    }
    self.omissions = omissions
    chartCount = clusters.flatMap(repository.charts).count
    causes = Set(omissions.map(\.cause) + (chartCount > 0 ? [.unrenderedChart] : []))
  }

  /// Reviews each part alone, because another may restrict it, and then those that may be combined.
  mutating func findings() async throws -> Findings {
    var parts: [(cluster: ByteString, findings: Findings)] = []
    for (index, cluster) in clusters.enumerated() {
      var (findings, invalid) = try await review([index])
      findings.assign(toCluster: repository.identifiers[cluster.name] ?? "")
      parts.append((cluster.name, findings))
      errors += invalid
    }

    var unseen = unseen
    var sawAllTogether = clusters.count == 1
    let definitions = ManifestConflicts.definitions(
      in: clusters.map { ManifestConflicts(in: repository.input(of: $0), namespace: namespace) })
    for group in repository.combinations(of: clusters, defining: definitions) {
      let name: ByteString = "\(clusters[group[0]].name) with other manifests of no cluster"
      var (findings, invalid) = try await review(group)
      if let new = invalid.first(where: { !errors.contains($0) && isApplied($0) }) {
        unseen.append("\(name), which are invalid together: \(new)")
        continue
      }
      let first = clusters[group[0]]
      let start: ByteString =
        first.isDeclared ? "\(repository.identifiers[first.name] ?? "") with " : ""
      findings.assign(
        toCluster: start + "manifests of no cluster", combining: group.map { parts[$0].findings })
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
    let refused = gaps.refused(among: causes)
    if !refused.isEmpty {
      findings.add(
        note:
          "to accept what was not seen, give --allow-unchecked \(refused.map(\.rawValue).joined(separator: ","))"
      )
    }
    let lacksContext = gaps.failsOnUnchecked && !repository.unread.isEmpty
    if errors.contains(where: isApplied) || !refused.isEmpty || lacksContext || clusters.isEmpty {
      findings.isIncomplete = true
    }
    return findings
  }

  private func isApplied(_ error: ManifestError) -> Bool {
    // What is not evaluated may apply any file.
    let hidden: Set<Omission.Cause> = [.applicationSet, .artifact, .unmodelled]
    return !repository.unappliedFiles.contains(error.file) || !hidden.isDisjoint(with: causes)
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

  private var unseen: [ByteString] {
    var unseen: [ByteString] = omissions.map { omission in
      let remedy: ByteString = omission.cause.isUnreadInput ? " (\(omission.cause.remedy))" : ""
      return "\(omission.cause.title): \(omission.subject)\(remedy)"
    }
    unseen += repository.unread.map { "\($0.file): \($0.message)" }
    if chartCount > 0 {
      unseen.append("the objects of \(chartCount) Helm \(chartCount == 1 ? "chart" : "charts")")
    }
    let variables = repository.unknownVariables.sorted().joined(separator: ", ")
    if !variables.isEmpty { unseen.append("the values of \(variables): give --var NAME=VALUE") }
    return unseen
  }
}
