internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

struct KubeCheckAccess: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check-access",
    abstract: "Finds risky roles and bindings, and paths to cluster-admin.",
    usage: "keelsonctl kube check-access [options]",
    discussion: """
      It reports wildcards, bindings to missing roles or service accounts, grants to anonymous or \
      all users, and each subject that can become cluster-admin, with the steps. Unchanged default \
      roles are left out. The exit code is 1 with findings, 2 if the check fails or cannot read \
      all roles and bindings, 128 for a wrong command line, and otherwise 0.
      """,
    examples: [
      "keelsonctl kube check-access",
      "keelsonctl kube check-access -R -f manifests/ --accepted accepted.yaml",
    ])

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "With -f, the namespace for objects that name none.")
  var namespace: String?

  @Option(
    valueName: "severity",
    help: "The lowest severity that gives exit code 1: low, medium, high or never.")
  var failOn = "low"

  @Option(
    valueName: "file", help: "A list of accepted findings, each with a reason.", completion: .file()
  )
  var accepted: String?

  @Option(
    valueName: "glob", help: "With -f, skip the files and folders that match; may be repeated.")
  var exclude: [String] = []

  @Argument(help: .private) var words: [String] = []

  @OptionGroup var review: ReviewOptions
  @OptionGroup var reading: RepositoryOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    if let word = words.first {
      throw Failure.badArguments("check-access takes no arguments; for manifests, use -f \(word)")
    }
    if namespace != nil, review.manifests.first == nil {
      throw Failure.badArguments("--namespace needs -f: a cluster is checked as a whole")
    }
    let threshold = Finding.Severity(rawValue: ByteString(failOn))
    guard threshold != nil || failOn == "never" else {
      throw Failure.badArguments("--fail-on must be low, medium, high or never")
    }

    var findings: Findings
    do {
      findings = try await check()
    } catch { throw Failure(.badConnection, Failure(error).message) }
    if let accepted {
      do {
        guard let text = Descriptor.contents(of: accepted) else {
          throw Failure(.error, "it cannot be read")
        }
        try findings.accept(OrderedValue(yaml: text, limits: DocumentLimits()).value)
      } catch let error as SyntaxError {
        throw Failure(.badConnection, "\(accepted):\(error.position): \(error.message)")
      } catch { throw Failure(.badConnection, "\(accepted): \(Failure(error).message)") }
    }

    if review.output == "sarif" {
      let input = review.manifests.first ?? accepted
      Output.write(
        findings.sarif(about: input.map(ByteString.init)).indentedJSON + [UInt8(ascii: "\n")])
    } else {
      review.print(findings.report)
    }
    if let threshold, findings.reach(threshold) { throw CheckFailed() }
    if findings.isIncomplete {
      throw Failure(
        .badConnection, "the check is incomplete: not all roles and bindings can be read")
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
    guard repository.errors.isEmpty else { throw Failure(repository.errors) }
    let clusters = repository.clusters.filter { !repository.input(of: $0).isEmpty }
    try manifests.checkInput(clusters.flatMap(repository.input))

    var parts: [(cluster: ByteString, findings: Findings)] = []
    for cluster in clusters {
      let source = try await ManifestOptions.source(
        holding: repository.input(of: cluster), of: repository, in: namespace)
      parts.append((cluster.name, try await ReviewTarget(source).findings()))
    }
    let unread = repository.skipped.compactMap(\.omission).filter { $0.cause != .otherTool }
    return Findings(
      merging: parts, unseen: unread.map { "\($0.cause.title): \($0.subject)" },
      rewording: repository.revealed)
  }
}
