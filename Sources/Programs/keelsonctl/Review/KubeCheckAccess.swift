internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectQueries
internal import KeelsonPrimitives

struct KubeCheckAccess: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check-access",
    abstract: "Finds risky roles and bindings, and paths to cluster-admin.",
    usage: "\(Invocation.kube) check-access [options]",
    discussion: """
      It reports wildcards, rules that allow nothing, bindings to missing roles or service accounts, \
      grants to anonymous or all users, and each subject that can become cluster-admin, with the \
      steps. Unchanged default roles are left out. The exit code is 1 with findings, 2 if the check \
      fails or cannot read all roles and bindings, 128 for a wrong command line, and otherwise 0.
      """,
    examples: [
      "\(Invocation.kube) check-access",
      "\(Invocation.kube) check-access -R -f manifests/ --write-accepted accepted.yaml",
      "\(Invocation.kube) check-access -R -f manifests/ --accepted accepted.yaml",
    ])

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "With -f, the namespace for objects that name none.")
  var namespace: String?

  @Option(
    valueName: "severity",
    help: "The lowest severity that gives exit code 1: low, medium, high or never.")
  var failOn = "low"

  @OptionGroup var acceptance: AcceptanceOptions

  @Option(
    valueName: "glob", help: "With -f, skip the files and folders that match; may be repeated.")
  var exclude: [String] = []

  @Argument(
    help: ArgumentHelp("Further files or folders, as with -f.", valueName: "file"),
    completion: .file())
  var paths: [String] = []

  @OptionGroup var review: ReviewOptions
  @OptionGroup var reading: RepositoryOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  mutating func validate() { review.manifests.filename += paths }

  func run() async throws {
    if namespace != nil, review.manifests.first == nil {
      throw Failure.badArguments("--namespace needs -f: a cluster is checked as a whole")
    }
    let threshold = Finding.Severity(rawValue: ByteString(failOn))
    guard threshold != nil || failOn == "never" else {
      throw Failure.badArguments("--fail-on must be low, medium, high or never")
    }

    try acceptance.checkFlags()

    var findings: Findings
    do {
      findings = try await check()
    } catch { throw Failure(.badConnection, Failure(error).message, cause: error) }
    try acceptance.apply(to: &findings)

    if review.output == "sarif" {
      let input = review.manifests.first ?? acceptance.accepted
      Output.write(
        findings.sarif(about: input.map(ByteString.init)).indentedJSON + [UInt8(ascii: "\n")])
    } else {
      review.print(findings.report)
    }
    if let threshold, findings.reach(threshold) { throw CheckFailed() }
    if findings.isIncomplete {
      throw Failure(
        .badConnection, "the check is incomplete: some of its input is unreadable or ambiguous")
    }
  }

  private func check() async throws -> Findings {
    let formats = ["json", "sarif"]
    let manifests = review.manifests
    if manifests.first == nil {
      return try await review.target(global, formats: formats).findings()
    }

    try review.checkFlags(namespace: namespace, formats: formats)
    let repository = try reading.read(
      manifests.filename, kustomizations: manifests.kustomize, isRecursive: manifests.recursive,
      excluding: exclude)
    let errors = repository.errors.filter { !repository.unappliedFiles.contains($0.file) }
    guard errors.isEmpty else { throw Failure(errors) }
    let clusters = repository.clusters.filter { !repository.input(of: $0).isEmpty }
    try manifests.checkInput(clusters.flatMap(repository.input))
    return try await check(clusters, of: repository)
  }

  /// Reviews each part alone, because another may restrict it, and then those that may be combined.
  private func check(_ clusters: [ClusterManifests], of repository: Repository) async throws
    -> Findings
  {
    // A mistake in a file that no cluster applies says nothing about access.
    var invalidFiles = Set(repository.errors.map(\.file))
    // Swift 6.2 does not infer this isolation for a local function.
    nonisolated(nonsending) func findings(in group: [Int]) async throws -> Findings {
      let files = group.flatMap { repository.input(of: clusters[$0]) }
      let source = try await ManifestOptions.source(holding: files, of: repository, in: namespace) {
        guard repository.unappliedFiles.contains($0.file) else { return false }
        invalidFiles.insert($0.file)
        return true
      }

      var findings = try await ReviewTarget(source).findings()
      if group.contains(where: { repository.isUnapplied(clusters[$0]) }) {
        findings.isIncomplete = false
      }
      findings.locate(
        in: files, namespace: ByteString(namespace ?? "default"), traced: repository.traced)
      findings.consider(group.flatMap { repository.charts(in: clusters[$0]) })
      return findings
    }

    var parts: [(cluster: ByteString, findings: Findings)] = []
    for (index, cluster) in clusters.enumerated() {
      parts.append((cluster.name, try await findings(in: [index])))
    }

    var unseen = unseen(in: repository)
    var sawAllTogether = clusters.count == 1
    let definitions = ManifestConflicts.definitions(
      in: clusters.map { ManifestConflicts(in: repository.input(of: $0), namespace: namespace) })
    for group in repository.combinations(of: clusters, defining: definitions) {
      let name: ByteString = "\(clusters[group[0]].name) with other manifests of no cluster"
      do {
        parts.append((name, try await findings(in: group)))
      } catch {
        unseen.append("\(name), which are invalid together: \(Failure(error).message)")
        continue
      }
      for index in group where !clusters[index].isDeclared {
        parts[index].findings.dropMissingReferences()
      }
      if group.count == clusters.count { sawAllTogether = true }
    }
    if !sawAllTogether {
      unseen.append(
        "paths between separate clusters or overlays; if they are one cluster, pipe the output "
          + "of validate --render into check-access -f -")
    }
    unseen += invalidFiles.sorted().map { "the invalid parts of \($0), which no cluster applies" }
    return Findings(merging: parts, unseen: unseen, rewording: repository.revealed)
  }

  private func unseen(in repository: Repository) -> [ByteString] {
    var omissions = repository.skipped.compactMap(\.omission).filter {
      $0.cause != .otherTool && $0.cause != .unapplied
    }
    for cluster in repository.clusters {
      _ = repository.forEachObject(in: cluster) { object, source, _ in
        guard object["sops"] != nil, object["kind"] != "Secret" else { return }
        omissions.append(Omission(.encrypted, source))
      }
    }

    var unseen: [ByteString] = omissions.map { "\($0.cause.title): \($0.subject)" }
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
