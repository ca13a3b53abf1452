internal import ArgumentParser
internal import KeelsonKinds
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

struct Validate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validate",
    abstract: "Validates Kubernetes manifests without a server.",
    usage: "keelsonctl validate [options] -f <file|folder|->",
    discussion: """
      It runs the server's own code: schemas, defaults, the rules of each kind, CRDs with their \
      CEL rules, LimitRanges, Pod Security and admission policies. Namespaces, service accounts \
      and classes that the input lacks are assumed to exist.

      In a folder, each kustomization that no other one includes is rendered and checked on its \
      own. Helm charts and the files of other tools are skipped.

      The exit code is 0 if all objects are valid, 1 if some are not, and 2 if it could not run.
      """,
    examples: [
      "keelsonctl validate -R -f manifests/ --with crds/",
      "helm template shop ./chart | keelsonctl validate -f - -o junit",
    ])

  @OptionGroup var input: InputOptions

  @Option(
    valueName: "file",
    help: "Manifests of what the cluster has already, such as CRDs and policies; may be repeated.",
    completion: .file())
  var with: [String] = []

  @Option(valueName: "kind", help: "Skip the objects of this kind; may be repeated.")
  var skip: [String] = []

  @Flag(help: "Skip custom resources whose CRD is not given.")
  var ignoreMissingSchemas = false

  @Option(
    valueName: "version",
    help: "The release of the cluster that the manifests are for: 1.36 or 1.37.",
    completion: .list(KubernetesRelease.allCases.map(\.description)))
  var kubernetesVersion = KubernetesRelease.newest.description

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "text, json, junit, sarif or github.",
    completion: .list(ValidationFormat.allCases.map { String($0.rawValue) }))
  var output = "text"

  @Argument(
    help: ArgumentHelp("Further files or folders, as with -f.", valueName: "file"),
    completion: .file())
  var paths: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard let format = ValidationFormat(rawValue: ByteString(output)) else {
      throw Failure.badArguments("--output must be text, json, junit, sarif or github")
    }
    guard let release = KubernetesRelease(version: ByteString(kubernetesVersion)) else {
      let known = KubernetesRelease.allCases.map(\.description).joined(separator: " or ")
      throw Failure.badArguments("--kubernetes-version must be \(known)")
    }
    var options = try AtomicRequest(flags: input.query()).options
    options.release = release
    options.ignoresMissingSchemas = ignoreMissingSchemas
    options.skippedKinds = skip.flatMap { $0.split(separator: ",") }.map { ByteString(String($0)) }
    var inFolders: [PathFile] = []
    let named = try input.files(for: "validate", and: paths) { inFolders += $0 }
    let repository: Repository
    do { repository = try Repository(inFolders) } catch { throw Failure(searching: error) }
    options.isAboutVariable = repository.isAboutVariable
    let validation = ManifestValidation(
      options, now: { WallClock.seconds }, random: { SystemRandomNumberGenerator.number })

    let problems = try await validation.assume(
      ManifestFiles.find(with, isRecursive: true, excluding: input.exclude))
    guard problems.isEmpty else {
      throw Failure(
        .error, problems.reduce("the manifests of --with are invalid:") { "\($0)\n\($1)" })
    }
    let units = [named + repository.files].filter { !$0.isEmpty } + repository.units
    var findings = try await validation.validate(units: units)
    let objects = findings.summary.objects
    repository.complete(&findings)
    // A renderer that has failed leaves empty input, which must not pass.
    guard objects > 0 || findings.summary.failed > 0 || named.isEmpty && inFolders.isEmpty else {
      throw Failure(.error, "the files hold no objects")
    }
    Output.write(format.render(findings))
    if findings.errors.contains(where: { $0.position == nil }) {
      throw Failure(.inputOutput, "a file cannot be read")
    }
    if findings.summary.failed > 0 { throw CheckFailed() }
  }
}
