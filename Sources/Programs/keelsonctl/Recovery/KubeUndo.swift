internal import ArgumentParser
internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonLinuxEnvironment
internal import KeelsonObjectSources
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeUndo: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "undo",
    abstract: "Reverses what people and their tools did: one operation, or a period.",
    usage: """
      \(Invocation.kube) undo [options] --since <time> [<kind>[,<kind>] | <kind>/<name> ...]
      \(Invocation.kube) undo [options] [<operation>]
      """,
    discussion: """
      An operation is named by its ID from history. Without one and without a period, the command \
      lists the last operations on a terminal, and asks which one you mean.

      The flags select writes, in all namespaces unless you give one. Deleted objects come back \
      with their UIDs, changed fields change back, and created objects are deleted. What Kubernetes \
      has deleted with an object returns with it, and a deletion that is still under way is cancelled.

      Later edits of other fields stay. So do status, Events, Leases and the pods of controllers. \
      The writes of operators and other programs are undone only if you name their object or author.

      The period starts at --since, or after the state that --at or --revision names. With \
      --snapshot, it starts at the snapshot's end by default.

      The command shows its plan, and asks. It leaves an object whose undone fields others have \
      changed since, marks it with !, and exits with 1.

      An administrator's undo bypasses admission. A user without the verb recover can undo in one \
      namespace whose history they may read. Each write is then their own request, so deleted \
      objects return as new ones, and what they may not write is left.

      It reads the store's history, and the members' backups if the period starts earlier. \
      With the etcd API, --backup-target or --snapshot names other backups.
      """,
    examples: [
      "\(Invocation.kube) undo 1204-1236.9f3a1c --except configmap/prices",
      "\(Invocation.kube) undo --since 15m --author ann",
      "\(Invocation.kube) undo --since 10:02 --release web -n shop",
      "\(Invocation.kube) undo --since 3h --until 2h networkpolicies",
    ])

  @Option(
    valueName: "time",
    help: "The start of the period: this long ago (15m), or a time (10:02, 2026-01-31T12:00:00Z).")
  var since: String?

  @Option(valueName: "time", help: "The end of the period (default: now).")
  var until: String?

  @Option(valueName: "revision", help: "End the period with this revision instead.")
  var untilRevision: Int64?

  @Option(
    valueName: "name", help: "Only the writes of this user, also while impersonating another.")
  var author: String?

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help:
      "Only this namespace, with its volumes and all objects of its Helm releases.")
  var namespace: String?

  @Flag(name: [.customShort("A"), .long], help: "All namespaces, which is the default.")
  var allNamespaces = false

  @Option(
    name: [.customShort("l"), .long], valueName: "labels",
    help: "Only the objects that match this label selector, before a write or after it.")
  var selector: String?

  @Option(
    valueName: "name", help: "Only the objects of this Helm release, and Helm's records of it.")
  var release: String?

  @Option(valueName: "kind/name", help: "Leave this object as it is; may be repeated.")
  var except: [String] = []

  @Flag(help: "Begin with the members' backups, even if the store's history suffices.")
  var fromBackups = false

  @OptionGroup var source: SourceOptions

  @Flag(help: "Also undo the fields that others have changed since, and lose those changes.")
  var overwrite = false

  @OptionGroup var allowances: RecoveryAllowances

  @Flag(help: "With the etcd API: assume that kube-apiserver has the first encryption key.")
  var skipKeyCheck = false

  @Flag(help: "Also show the contents of the objects that return, or are deleted.")
  var diff = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @Argument(
    help: "The ID of an operation. Further words select only these kinds, or these objects.",
    completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try checkFlags()
    let operation = try await operation()

    var undo = UndoRequest()
    undo.until =
      try until.map { try PastMoment(at: $0, flag: "--until") }
      ?? untilRevision.map { .revision(Revision($0)) }
    undo.author = try author.map(KubeHistory.userName)
    undo.namespace = allNamespaces ? nil : namespace.map(ByteString.init)
    undo.release = release.map(ByteString.init)
    undo.exceptions = except.map(ByteString.init)

    var request = RecoveryRequest()
    request.moment = try since.map(PastMoment.init(since:)) ?? source.moment()
    if let operation {
      undo.operation = operation
      undo.until = .revision(operation.revisions.upperBound)
      request.moment = .revision(Revision(operation.revisions.lowerBound.rawValue - 1))
    }
    request.undo = undo
    request.labelSelector = selector.map(ByteString.init)
    request.overwrites = overwrite
    allowances.add(to: &request)
    request.showsContents = diff

    let run = RecoveryRun(
      server: source.server, archive: try source.archiveOfBackup(), snapshot: source.snapshot,
      fromBackups: fromBackups,
      skipKeyCheck: skipKeyCheck, dryRun: dryRun, yes: yes, global: global,
      needsAllNamespaces: allNamespaces)
    try await run.run(request, selecting: selecting)
  }

  /// The first argument, if it is meant as an ID. No kind starts with a digit.
  private var operationWord: String? {
    words.first.flatMap { $0.first?.isNumber == true ? $0 : nil }
  }

  private var hasStart: Bool {
    since != nil || source.state.at != nil || source.state.revision != nil
  }

  /// Returns nil if the flags select a period.
  private func operation() async throws -> OperationID? {
    if let word = operationWord {
      guard let id = OperationID(word) else {
        throw Failure.badArguments(
          "\"\(word)\" is not the ID of an operation, such as 1204-1236.9f3a1c; history lists them")
      }
      return id
    }
    if hasStart || source.snapshot != nil { return nil }

    let readsOthers = source.archive.target != nil || source.archive.timeline != nil || fromBackups
    let hasOtherFlags = readsOthers || until != nil || untilRevision != nil || !words.isEmpty
    guard isatty(STDIN_FILENO) == 1, !hasOtherFlags else {
      throw Failure.badArguments(
        "undo command needs the start of a period, such as --since 15m, or the ID of an operation")
    }
    var selection = HistoryQuery()
    selection.author = try author.map(KubeHistory.userName)
    selection.namespace = namespace.map(ByteString.init)
    let filter = try ChangeFilter(selector: selector, release: release, in: namespace)
    return try await OperationChoice.ask(among: selection, filter, in: source.open(global))
  }

  private func checkFlags() throws(Failure) {
    let alternatives = [
      (since != nil && source.state.at != nil, "--since and --at"),
      (since != nil && source.state.revision != nil, "--since and --revision"),
      (until != nil && untilRevision != nil, "--until and --until-revision"),
      (source.snapshot != nil && source.archive.target != nil, "--snapshot and --backup-target"),
      (namespace != nil && allNamespaces, "--namespace and --all-namespaces"),
      (
        operationWord != nil && (hasStart || until != nil || untilRevision != nil),
        "an ID and a period"
      ),
    ]
    if let (_, flags) = alternatives.first(where: \.0) {
      throw .badArguments("\(flags) exclude each other")
    }

    // For history it selects an author. Here it would be a login, which may well be ignored.
    if let user = global.user, author == nil, !global.hasPassword,
      Subprocess.environment["ETCDCTL_PASSWORD"] == nil
    {
      throw Failure(
        .badArguments, "--user is a login, and selects no changes; give --author \(user)",
        advice: "To log in with a prompt for the password, set ETCDCTL_USER.")
    }
    if source.snapshot != nil, since != nil || until != nil {
      throw .badArguments("a snapshot has no times: use --revision and --until-revision")
    }
    if untilRevision ?? 1 < 1 { throw .badArguments("--until-revision begins at 1") }
    if let namespace, let complaint = NamespaceName.errorMessage(ByteString(namespace)) {
      throw .badArguments("--namespace \(complaint)")
    }
    if let selector { _ = try LabelSelector(flag: selector) }
  }

  /// Returns the request with the kinds and objects that the arguments name.
  private func selecting(_ request: RecoveryRequest, in source: any ObjectSource) async throws
    -> RecoveryRequest
  {
    var request = request
    let words = Array(words.dropFirst(operationWord == nil ? 0 : 1))
    guard !words.isEmpty else {
      request.objects = [(UndoRequest.allResources, nil, nil)]
      return request
    }

    let query = try await KubeQuery(words, command: "undo", in: source)
    if query.hasNames, allNamespaces {
      throw Failure.badArguments("names cannot be combined with --all-namespaces")
    }
    // As in kubectl, a name is one in the context's namespace.
    let home = ByteString(namespace ?? source.traits.namespace)
    request.objects = query.requests.flatMap { selected in
      selected.selectedNames.map { name in
        let isNamespaced = name != nil && selected.type.isNamespaced
        return (selected.type.qualifiedName, isNamespaced ? home : nil, name.map(ByteString.init))
      }
    }
    return request
  }
}
