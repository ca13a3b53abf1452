internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeRecover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Brings deleted objects back, with their UIDs.",
    usage: """
      keelsonctl kube recover [options] <kind>/<name> ... | <kind> <name> ...
             keelsonctl kube recover [options] <kind>[,<kind>] -l <labels> | --all
      """,
    discussion: """
      Objects return as they were before their deletion started, with everything that they owned. \
      A namespace returns with its contents, and a CRD with its custom resources. Events and \
      Leases are left out. The command shows what it would do, and asks first.

      It uses the store's history since the last compaction. For older states, give --from-backups. \
      The objects are written as they were stored, without admission. If an object \
      cannot be recovered, the command writes the others, and the exit code is 1. If owners return with \
      their dependents, restart kube-controller-manager first: the command refuses otherwise.

      With the etcd API, --target or --snapshot takes the place of --from-backups.
      """,
    examples: [
      "keelsonctl kube recover namespace/shop",
      "keelsonctl kube recover deployment/web -n shop --at 20m --overwrite",
      "keelsonctl kube recover secrets -l app=web --from-backups",
    ])

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Flag(help: "All deleted objects of these kinds in the namespace, or with -A in all namespaces.")
  var all = false

  @OptionGroup var source: SourceOptions

  @Flag(help: "Through the Kubernetes API: read the members' backup target.")
  var fromBackups = false

  @Flag(help: "Replace live objects that differ.")
  var overwrite = false

  @Flag(help: "Write even if controllers may then delete these objects, or others.")
  var force = false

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
    if source.archive.timeline != nil, source.archive.target == nil, !fromBackups {
      throw Failure.badArguments("--timeline needs --target or --from-backups")
    }
    var request = RecoveryRequest()
    (request.moment, request.timeline) = (try source.moment(), try source.archive.timelineID())
    (request.overwrites, request.isForced, request.showsContents) = (overwrite, force, diff)
    request.usesBackups = fromBackups
    if let client = try source.server.client(global) {
      try await recover(request, through: APISource(client))
    } else {
      try await recoverThroughEtcd(request)
    }
  }

  private func recover(_ request: RecoveryRequest, through member: APISource) async throws {
    guard source.snapshot == nil, source.archive.target == nil else {
      throw Failure.badArguments(
        "--snapshot and --target need the etcd API; --from-backups reads the members' own target")
    }
    var request = try await selecting(request, in: member)
    request.isDryRun = true
    let plan = try await member.recover(request)
    (request.isDryRun, request.expectedPlan) = (false, plan.digest)
    try await confirm(plan) { try await member.recover(request) }
  }

  private func recoverThroughEtcd(_ request: RecoveryRequest) async throws {
    if fromBackups {
      throw Failure.badArguments(
        "--from-backups needs --kubeconfig; with the etcd API, give --target")
    }
    let store = try await KeelsonStore(
      global, source.server.encryption.keys(), for: dryRun ? nil : yes ? .confirmed : .unconfirmed)
    if let mirror = try await store.mirrorState() {
      throw Failure(
        .error,
        "this store is a mirror's copy, and no cluster reads it. Recover into the source: give"
          + " --endpoints \(TerminalText.printable(mirror.source)) with its credentials,"
          + " and --target with the copy's backup target")
    }
    let selection = try await selecting(request, in: StoreSource(store))
    var origin = StoreRecovery.Origin.history
    if let path = source.snapshot {
      try checkUnseenPeriods(inSnapshot: path)
      origin = .snapshot(path: path)
    } else if source.archive.target != nil {
      origin = try await .archive(
        source.archive.open().caching, own: ArchiveOptions.timeline(of: store.client))
    }

    var recovery = await makeRecovery(selection, from: origin, store.client, store.keys)
    var preparation = try await recovery.prepare(from: origin)
    try await confirm(preparation.report) {
      // The store and its keys may have changed while the question waited.
      if !yes {
        recovery = await makeRecovery(selection, from: origin, store.client, store.keys)
        preparation = try await recovery.prepare(again: preparation)
        if preparation.report.refusal != nil { return preparation.report }
      }
      return try await recovery.execute(&preparation)
    }
  }

  private func makeRecovery(
    _ request: RecoveryRequest, from origin: StoreRecovery.Origin, _ client: StoreClient,
    _ keys: EncryptionKeys
  ) async -> StoreRecovery {
    var store = KeelsonStore(client, keys)
    store.mayHaveRetiredKeys = !skipKeyCheck
    var recovery = StoreRecovery(
      request, in: store, history: EtcdHistory(store), keys: keys,
      olderStates: "--target or --snapshot")
    if case .history = origin, keys.prefix.isStandard,
      let keysSince = (try? await client.get(EncryptionRecord.key))?.modRevision
    {
      // The members have a local key that they wrote with, unless their keys have changed since.
      recovery.membersDecrypt = {
        keysSince < $0.modRevision && !EncryptionKeys.keyName(of: $0.value).hasPrefix("kms:")
      }
    }
    return recovery
  }

  /// For a snapshot of a mirror's copy: refuses a state of a comparison, and warns of lost changes.
  private func checkUnseenPeriods(inSnapshot path: String) throws {
    let revision = source.revision.map { Revision($0) }
    let records = try BackupHistory(snapshotArgument: path)
      .records(at: [MirrorKeys.prefix], revision: revision) { _ in true }
    guard let record = records.first(where: { $0.key == MirrorKeys.state }) else { return }
    let state = MirrorState(record.value) ?? MirrorState()
    try state.checkIsComplete()
    guard revision == nil else { return }

    let ended = records.first { $0.key == MirrorKeys.periods }?.value
    for period in state.periods(ended, at: state.seen.time)
    where period.lostAfter != nil && period.start != .origin {
      Output.writeError("warning: \(period.warning)\n")
    }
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

  /// Shows a plan, asks, executes it, and shows what has turned out otherwise.
  private func confirm(_ plan: RecoveryReport, execute: () async throws -> RecoveryReport)
    async throws
  {
    for warning in plan.warnings { Output.writeError(TerminalText.printable(warning) + "\n") }
    Output.write("From \(TerminalText.printable(plan.source)):\n")
    for object in plan.objects where object.action != .unchanged {
      Output.write(line(object))
      Output.write(object.difference)
    }
    for author in Set(plan.objects.compactMap(\.deletedBy?.description)).sorted() {
      let titles = plan.objects.filter { $0.deletedBy?.description == author }.map(\.title)
      let objects = titles.count == 1 ? "\(titles[0])" : counted(titles.count, "object")
      Output.write(TerminalText.printable("note: \(author) deleted \(objects)") + "\n")
    }
    for omission in plan.omissions { Output.write("! \(TerminalText.printable(omission))\n") }
    for note in plan.notes { Output.write("note: \(TerminalText.printable(note))\n") }
    if let refusal = plan.refusal { throw Failure(.error, refusal) }

    let count = plan.objects.count(where: \.isWritten)
    guard count > 0, !dryRun else { return try finish(plan) }
    if !yes { try Confirmation.ask("Recover \(counted(count, "object"))?") }
    let outcome: RecoveryReport
    do {
      outcome = try await execute()
    } catch  where String(describing: error).contains("until that is compacted") {
      Output.writeError(
        "Do not compact, which discards what is to be recovered. Remove the budget, repeat the "
          + "command, and set the budget again.\n")
      throw error
    }
    for warning in outcome.warnings where !plan.warnings.contains(warning) {
      Output.writeError(TerminalText.printable(warning) + "\n")
    }
    if let refusal = outcome.refusal { throw Failure(.error, refusal) }
    let planned = Set(plan.objects.map(line))
    for text in outcome.objects.map(line) where !planned.contains(text) { Output.write(text) }
    for omission in outcome.omissions where !plan.omissions.contains(omission) {
      Output.write("! \(TerminalText.printable(omission))\n")
    }
    for note in outcome.notes where !plan.notes.contains(note) {
      Output.write("note: \(TerminalText.printable(note))\n")
    }
    try finish(outcome)
  }

  private func line(_ object: RecoveryReport.Object) -> String {
    let title = object.title + (object.namespace.map { " in \($0)" } ?? "")
    let text =
      switch object.action {
      case .create: "+ \(title)"
      case .overwrite: "~ \(title)"
      case .unchanged, .keep:
        "= \(title): it has changed, and stays as it is; --overwrite replaces it"
      case .conflict: "! \(title): \(object.reason)"
      }
    return TerminalText.printable(text) + "\n"
  }

  private func finish(_ report: RecoveryReport) throws(Failure) {
    let written = report.objects.count(where: \.isWritten)
    let conflicts = report.objects.count { $0.action == .conflict }
    let present = report.objects.count - written - conflicts
    Output.write(
      "\(counted(written, "object")) \(dryRun ? "would be " : "")recovered, \(present) already present\n"
    )
    if conflicts > 0 {
      throw Failure(
        .error, "\(counted(conflicts, "object")) cannot be recovered: see the lines with !")
    }
    if !report.omissions.isEmpty {
      throw Failure(.error, "the recovery is incomplete: see the lines with !")
    }
  }
}
