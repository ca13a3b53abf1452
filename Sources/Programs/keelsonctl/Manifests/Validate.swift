internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct Validate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate",
    abstract: "Validates Kubernetes manifests without a server.",
    usage: "\(Invocation.kube) validate [options] -f <file|folder|->",
    discussion: """
      It runs the server's own code: schemas, defaults, the rules of each kind, CRDs with their \
      CEL rules, LimitRanges, Pod Security and admission policies. Service accounts and \
      classes that the input lacks are assumed to exist.

      A repository is built and applied as Flux or Argo CD would, and the objects of each cluster \
      are checked together, with their references. Helm charts and the files of other tools \
      are skipped. The summary says what was not checked, and why.

      The exit code is 0 if all objects are valid, 1 if some are not or if a subfolder or a \
      remote base was not read, and 2 if it could not run.
      """,
    examples: [
      "\(Invocation.kube) validate -R -f manifests/ --with crds/",
      "\(Invocation.kube) validate -R -f . --schema-location ../CRDs-catalog",
      "helm template shop ./chart | \(Invocation.kube) validate -f - -o junit",
    ])

  @OptionGroup var input: InputOptions
  @OptionGroup var reading: RepositoryOptions

  @Option(
    valueName: "file",
    help: "Manifests of what the cluster has already, such as CRDs and policies; may be repeated.",
    completion: .file())
  var with: [String] = []

  @Flag(help: "Read CRDs, policies and Namespaces from the cluster of the kubeconfig.")
  var withCluster = false

  @OptionGroup var kube: KubeconfigOptions

  @Option(
    valueName: "location",
    help: "A file, folder, URL or template with JSON Schemas of custom kinds; may be repeated.",
    completion: .directory)
  var schemaLocation: [String] = []

  @Option(valueName: "kind", help: "Skip the objects of this kind; may be repeated.")
  var skip: [String] = []

  @Flag(help: "Skip custom resources without a schema.")
  var ignoreMissingSchemas = false

  @Flag(
    help:
      "Fail if Flux or Argo CD needs an object that is in no file, even if a cluster may have it.")
  var strictReferences = false

  @Flag(help: "Print the objects of each cluster with their source files, and check nothing.")
  var render = false

  @Option(
    valueName: "version",
    help: "The release of the cluster that the manifests are for, from \(TargetRelease.oldest) on.",
    completion: .list(TargetRelease.all.map(\.description)))
  var kubernetesVersion = TargetRelease.newest.description

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "text, json, junit, sarif or github.",
    completion: .list(ValidationFormat.allCases.map { String($0.rawValue) }))
  var output = "text"

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let format = ValidationFormat(rawValue: ByteString(output)) else {
      throw Failure.badArguments("--output must be text, json, junit, sarif or github")
    }
    guard let release = TargetRelease(version: ByteString(kubernetesVersion)) else {
      throw Failure.badArguments(
        "--kubernetes-version must be between \(TargetRelease.oldest) and \(TargetRelease.newest)")
    }
    var validation = RepositoryValidation(
      now: { WallClock.seconds }, random: { SystemRandomNumberGenerator.number })
    validation.options = try options(for: release)
    validation.gaps = try reading.gapPolicy()
    let locations = try SchemaLocations(schemaLocation)
    if !schemaLocation.isEmpty { validation.schemas = { try await locations.schema(of: $0) } }

    let (repository, given) = try readManifests()
    if render { return try printObjects(of: repository, validation.gaps) }
    validation.given = given
    for notice in given.skipped where notice.omission?.cause.leavesGap == true {
      Output.writeError("Warning: \(notice)\n")
    }
    if withCluster {
      try await addCluster(to: &validation, for: repository.clusters + given.clusters)
    }

    let verdict: RepositoryValidation.Verdict
    do { verdict = try await validation.verdict(on: repository) } catch let error
      as RepositoryValidation.InvalidContext
    {
      throw Failure(error.errors, heading: "the manifests of --with are invalid:\n")
    }
    // A commit hook names its files without -f, and they may all belong to other tools.
    try report(
      verdict, as: format, expectsObjects: repository.expectsObjects || !input.filename.isEmpty)
  }

  private func options(for release: TargetRelease) throws -> ValidationOptions {
    var options = ValidationOptions(reading: try AtomicRequest(flags: input.query()).options)
    options.release = release
    options.ignoresMissingSchemas = ignoreMissingSchemas
    options.skippedKinds = skip.flatMap { $0.split(separator: ",") }.map { ByteString(String($0)) }
    return options
  }

  /// Returns the input, and the files of `--with`, which count whether or not a cluster applies them.
  private func readManifests() throws -> (input: Repository, given: Repository) {
    let names = try input.names(for: "validate")
    var options = Repository.Options()
    var whole = reading
    whole.onlyApplied = false
    let given = try whole.read(
      render ? [] : with, isRecursive: true, excluding: input.exclude, options)

    options.hasStrictReferences = strictReferences
    let rules = given.clusters.flatMap { $0.rules() }
    options.parameterKinds = Set(rules.compactMap { $0[path: "spec", "paramKind", "kind"]?.string })
    let repository = try reading.read(
      names, kustomizations: input.kustomize, isRecursive: input.recursive,
      excluding: input.exclude,
      options)
    return (repository, given)
  }

  /// Adds the objects of the kubeconfig's cluster that bear on the manifests.
  private func addCluster(
    to validation: inout RepositoryValidation, for clusters: [ClusterManifests]
  )
    async throws
  {
    let client = try kube.connect()
    let source = APISource(client)
    validation.namespace = ByteString(client.namespace ?? "default")
    if input.namespace == nil { validation.options.defaultNamespace = validation.namespace }
    validation.stored = try await source.validationRecords(
      for: Set(clusters.flatMap { $0.customKinds() }), rules: clusters.flatMap { $0.rules() })
    let kinds = try await source.kinds().table
    validation.exists = { await source.has($0, among: kinds) }
  }

  private func report(
    _ verdict: RepositoryValidation.Verdict, as format: ValidationFormat, expectsObjects: Bool
  ) throws {
    let findings = verdict.findings
    // A renderer that has failed leaves empty input, which must not pass.
    guard verdict.hasObjects || !expectsObjects else {
      // The objects may all be in what was left out, such as a remote base.
      for line in Coverage(findings).lines {
        Output.writeError("\(line)\n")
      }
      throw Failure(.error, "the files hold no objects")
    }

    Output.write(format.render(findings))
    if findings.errors.contains(where: { $0.position == nil }) {
      throw Failure(.inputOutput, "a file cannot be read")
    }
    if verdict.passes { return }
    if !verdict.gaps.isEmpty {
      explain(verdict.gaps)
    } else if verdict.lacksContext {
      Output.writeError(
        "Error: some rules around the input could not be read, and --fail-on-unchecked is set\n")
    }
    throw CheckFailed()
  }

  private func explain(_ gaps: [Omission.Cause]) {
    let names = gaps.map(\.rawValue).joined(separator: ",")
    let reason: ByteString =
      gaps.allSatisfy(\.isUnreadInput)
      ? "some of the input was not read"
      : "some objects were not checked, and --fail-on-unchecked is set"
    Output.writeError("Error: \(reason); to accept that, give --allow-unchecked \(names)\n")
  }

  private func printObjects(of repository: Repository, _ policy: GapPolicy) throws {
    var errors = repository.errors
    for cluster in repository.clusters {
      errors += repository.forEachObject(in: cluster) { object, source, renderer in
        var comments: [ByteString] = ["Cluster: \(cluster.name)", "Source: \(source)"]
        if let renderer { comments.append("Rendered by: \(renderer)") }
        let header = comments.map { "# \(TerminalText.printable($0))\n" as ByteString }.joined()
        Output.write(repository.revealed("---\n" + header + object.yaml))
      }
    }
    for message in repository.skipped + errors { Output.writeError("\(message)\n") }
    let gaps = policy.refused(among: repository.skipped.compactMap(\.omission?.cause))
    if !gaps.isEmpty { explain(gaps) }
    if !errors.isEmpty || !gaps.isEmpty { throw CheckFailed() }
  }
}
