internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonDocuments
internal import KeelsonManifestRepositories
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
    // A code scanner must not take the results of an incomplete check for all that there are.
    if findings.isIncomplete {
      throw Failure(
        .badConnection, "the check is incomplete: some of its input is unread, invalid or ambiguous"
      )
    }
    if let threshold, findings.reach(threshold) { throw CheckFailed() }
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
    if repository.errors.isEmpty, repository.skipped.isEmpty {
      try manifests.checkInput(repository.clusters.flatMap(repository.input))
    }
    var parts = RepositoryReview(of: repository, in: namespace, try reading.gapPolicy())
    return try await parts.findings()
  }
}
