internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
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

      The exit code is 0 if all objects are valid, 1 if some are not, and 2 if it could not run.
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

  @Flag(help: "Skip custom resources without a schema, and fields that may be newer than one.")
  var ignoreMissingSchemas = false

  @Flag(help: "Exit with 1 if objects could not be checked.")
  var failOnUnchecked = false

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
    var options = ValidationOptions(reading: try AtomicRequest(flags: input.query()).options)
    options.release = release
    options.ignoresMissingSchemas = ignoreMissingSchemas
    options.skippedKinds = skip.flatMap { $0.split(separator: ",") }.map { ByteString(String($0)) }
    let locations = try SchemaLocations(schemaLocation)

    let names = try input.names(for: "validate")
    let given = try givenManifests()
    let repository = try reading.read(
      names, kustomizations: input.kustomize, isRecursive: input.recursive,
      excluding: input.exclude,
      besides: given)
    if render { return try printObjects(of: repository) }

    let cluster = withCluster ? try kube.connect() : nil
    let validation = try await validation(of: repository, given, cluster, options)
    var lookUp: ManifestValidation.SchemaLookup?
    if !schemaLocation.isEmpty { lookUp = { try await locations.schema(of: $0) } }
    var findings = try await validation.validate(repository.clusters, schemas: lookUp)
    let objects = findings.summary.objects
    repository.complete(&findings)
    try await MissingObjects(
      given: given, cluster: cluster.map { APISource($0) }, isStrict: strictReferences
    )
    .report(of: repository, to: &findings)

    // A renderer that has failed leaves empty input, which must not pass. A commit hook
    // names its files without -f, and they may all belong to other tools.
    let expectsObjects = repository.expectsObjects || !input.filename.isEmpty
    guard objects > 0 || findings.summary.failed > 0 || !expectsObjects else {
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
    if findings.summary.failed > 0 { throw CheckFailed() }
    if failOnUnchecked, Coverage(findings).hasGaps || !repository.unread.isEmpty {
      Output.writeError("Error: some objects were not checked, and --fail-on-unchecked is set\n")
      throw CheckFailed()
    }
  }

  /// Reads the files of `--with`, which count whether or not a cluster applies them.
  private func givenManifests() throws -> Repository {
    var reading = reading
    reading.onlyApplied = false
    return try reading.read(render ? [] : with, isRecursive: true, excluding: input.exclude)
  }

  /// Returns a validation whose cluster has the objects of `--with-cluster` and `--with`.
  private func validation(
    of repository: Repository, _ given: Repository, _ cluster: APIClient?,
    _ options: ValidationOptions
  ) async throws -> ManifestValidation {
    var stored: [StoredRecord] = []
    var namespace: ByteString = "default"
    if let client = cluster {
      namespace = ByteString(client.namespace ?? "default")
      let clusters = repository.clusters + given.clusters
      stored = try await APISource(client).validationRecords(
        for: Set(clusters.flatMap { $0.customKinds() }), rules: clusters.flatMap { $0.rules() })
    }

    var options = options
    if input.namespace == nil { options.defaultNamespace = namespace }
    options.hasUnknownValues = repository.hasUnknownValues || given.hasUnknownValues
    options.contextFiles = repository.contextFiles
    options.appliers = repository.appliers
    let validation = ManifestValidation(
      options, stored: stored, now: { WallClock.seconds },
      random: { SystemRandomNumberGenerator.number })
    let invalid = try await validation.assume(given.clusters.flatMap(given.input), in: namespace)
    let problems = given.errors + invalid.map(given.traced)
    guard problems.isEmpty else {
      throw Failure(problems, heading: "the manifests of --with are invalid:\n")
    }
    for notice in given.skipped where notice.omission?.cause.leavesGap == true {
      Output.writeError("Warning: \(notice)\n")
    }
    return validation
  }

  private func printObjects(of repository: Repository) throws {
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
    if !errors.isEmpty { throw CheckFailed() }
  }
}
