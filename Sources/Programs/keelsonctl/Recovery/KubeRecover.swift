internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonAPIMachinery
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonStoredObjects

struct KubeRecover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Brings deleted objects back, with their UIDs.",
    usage: """
      \(Invocation.kube) recover [options] <kind>/<name> ... | <kind> <name> ...
             \(Invocation.kube) recover [options] <kind>[,<kind>] -l <labels> | --all
      """,
    discussion: """
      Objects return as they were before their deletion started, with everything that they owned. \
      A namespace returns with its contents, and a CRD with its custom resources. A deletion \
      that is still under way is cancelled. Events and Leases are left out. The command shows what it would do, and asks first.

      Of several objects with one name, the one that was deleted last returns. Token Secrets do not \
      return with their ServiceAccount, nor Endpoints with their Service, so name them too. For \
      contents that were deleted before their namespace, give --at. A PersistentVolume returns with \
      the reclaim policy Retain.

      It reads the store's history, and the members' backups if that lacks the objects. \
      The objects are written as they were stored, without admission. If an object \
      cannot be recovered, the command writes the others, and the exit code is 1.
      """,
    etcdAPINote: """
      With the etcd API, this command reads the backups itself, or those in --backup-target or --snapshot.
      """,
    examples: [
      "\(Invocation.kube) recover namespace/shop",
      "\(Invocation.kube) recover deployment/web -n shop --at 20m --overwrite",
      "\(Invocation.kube) recover secrets -l app=web",
    ])

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Flag(help: "All deleted objects of these kinds in the namespace, or with -A in all namespaces.")
  var all = false

  @OptionGroup var source: SourceOptions

  @Flag(help: "Begin with the members' backups, even if the store's history suffices.")
  var fromBackups = false

  @Flag(help: "Replace live objects that differ.")
  var overwrite = false

  @OptionGroup var allowances: RecoveryAllowances

  @Flag(help: "With the etcd API: assume that kube-apiserver has the first encryption key.")
  var skipKeyCheck = false

  @Flag(help: "Also show the contents of the objects that are created.")
  var diff = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try scope.check()
    var request = RecoveryRequest()
    request.moment = try source.moment()
    request.overwrites = overwrite
    allowances.add(to: &request)
    request.showsContents = diff

    let run = RecoveryRun(
      server: source.server, archive: try source.archiveOfBackup(), snapshot: source.snapshot,
      fromBackups: fromBackups, skipKeyCheck: skipKeyCheck, dryRun: dryRun, yes: yes, global: global
    )
    try await run.run(request, selecting: selecting)
  }

  /// Returns the request with the objects that the arguments select.
  private func selecting(_ request: RecoveryRequest, in source: any ObjectSource) async throws
    -> RecoveryRequest
  {
    let query = try await KubeQuery(words, command: "recover", in: source)
    try query.check(selectors.filter(), all: all, scope, command: "recover")
    var request = request
    request.labelSelector = selectors.selector.map(ByteString.init)
    request.fieldSelector = selectors.fieldSelector.map(ByteString.init)
    request.objects = query.requests.flatMap { selected in
      selected.selectedNames.map { scope.selection(of: selected.type, named: $0, in: source) }
    }.map { ($0.type.qualifiedName, $0.namespace, $0.name) }
    return request
  }
}
