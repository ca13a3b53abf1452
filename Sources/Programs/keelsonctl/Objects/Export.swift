internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives

struct Export: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export",
    abstract: "Writes objects to a folder, as clean manifests.",
    usage: "\(Invocation.kube) export [--out] <dir> [options] [<kind> ...]",
    discussion: """
      Each object becomes NAMESPACE/RESOURCE/NAME.yaml, without status and server fields. \
      Cluster-scoped objects go to _cluster, with -A or if you name their kind. Owned objects \
      and runtime state are left out. If an object cannot be read, nothing is written.
      """,
    examples: [
      "\(Invocation.kube) export shop -n shop --include-secrets",
      "\(Invocation.kube) export --out all -A --exclude 'kube-*'",
      "\(Invocation.kube) export --out web deployments,services -l app=web",
    ])

  @Option(
    valueName: "dir", help: "A new folder, or one with only hidden files.", completion: .directory)
  var out: String?

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("l"), .long], valueName: "labels", help: "Only objects with these labels.")
  var selector: String?

  @Option(
    valueName: "glob",
    help: "Leave out files and folders with such a name or path; may be repeated.")
  var exclude: [String] = []

  @Flag(help: "Also write Secrets, in clear text.")
  var includeSecrets = false

  @Argument(
    help: "The folder, unless --out names it, and the kinds (default: every kind).",
    completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var folderArgument: String? { out == nil ? words.first : nil }
  var kindArguments: ArraySlice<String> { words.dropFirst(folderArgument == nil ? 0 : 1) }

  func folderName() throws(Failure) -> String {
    guard let name = out ?? folderArgument else {
      throw .usage("export command needs a folder, as its first argument or with --out")
    }
    return name
  }

  func run() async throws {
    let output = try folderName()
    try scope.check()
    let labels = try selector.map(LabelSelector.init(flag:))
    let source = try await source.open(global, or: manifests, in: scope.namespace)
    if includeSecrets, source.traits.masksSecrets {
      throw Failure.badArguments(
        "the history of the Kubernetes API masks Secrets: give --snapshot or --backup-target")
    }

    let kinds = try await source.kinds()
    var export = ObjectExport(from: source, in: scope.namespace(in: source))
    export.labels = labels
    export.excluded = exclude
    export.includesSecrets = includeSecrets
    try await export.write(namedTypes(in: kinds.table), of: kinds, to: output)
  }

  /// Returns nil if the arguments name no kinds.
  private func namedTypes(in table: ResourceTable) throws(Failure) -> [ResourceType]? {
    // A user who has forgotten the folder must not get every kind in a folder named after one.
    if let name = folderArgument,
      let first = name.prefix(while: { $0 != "/" }).split(separator: ",").first,
      first.first != ".",
      (try? KubeQuery([String(first)], command: "export", table: table)) != nil
    {
      throw .badArguments(
        "export command needs a folder before the kinds; for a folder named \(name), write ./\(name)"
      )
    }

    if kindArguments.isEmpty { return nil }

    let kinds = kindArguments.joined(separator: ",")
    if kinds.contains("/") { throw .badArguments("export command takes kinds, not names") }
    return try KubeQuery([kinds], command: "export", table: table).requests.map(\.type)
  }
}
