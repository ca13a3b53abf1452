internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonAuthorization
internal import KeelsonClient
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeHistory: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Shows who has changed an object or the store, when, and how.",
    usage: """
      \(Invocation.kube) history [options] <kind> <name> | <kind>/<name>
      \(Invocation.kube) history [options] [<kind>] --since <time> | --user <name> | --people | --watch
      """,
    discussion: """
      For an object, the command shows all versions since the last compaction, the oldest first, \
      and what changed between them. This also works for deleted objects. The times are the \
      leader's. If the store has none, as etcd, they come from the object's metadata.

      Without a name, it lists the operations in all namespaces. An operation is the writes of one \
      command, with what controllers did in consequence, and undo takes its ID. -o table has one row \
      for each write instead. Neither list has Leases, Events and status. In a list, --user means \
      --author, unless --author or a password is given too.

      It continues into the member's backups for an older period, and for an object that the \
      store's history lacks. --timeline shows the changes from before a restore.
      """,
    examples: [
      "\(Invocation.kube) history deployment web -n shop",
      "\(Invocation.kube) history deploy/web -o table",
      "\(Invocation.kube) history --since 1h --people",
      "\(Invocation.kube) history --since 1h --user ann",
      "\(Invocation.kube) history --release web -n shop -o json",
      "\(Invocation.kube) get deploy/web -o yaml --revision 1200",
    ])

  enum Style: String, ExpressibleByArgument, CaseIterable {
    case diff, table, yaml, json
  }

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "table or json; for an object also yaml, or diff, which is its default.",
    completion: .list(Style.allCases.map(\.rawValue)))
  var output: String?

  @Flag(help: "Also show metadata.managedFields.")
  var showManagedFields = false

  @Option(
    valueName: "time",
    help: "Only the changes of this period (1h, 7d), or since this time (2026-01-31T12:00:00Z).")
  var since: String?

  @Option(valueName: "time", help: "Only the changes up to this long ago, or up to this time.")
  var until: String?

  @Flag(help: "In a list, leave out the changes by controllers.")
  var people = false

  @Option(
    valueName: "name", help: "Only the changes by this user, also while impersonating another.")
  var author: String?

  @Option(
    name: [.customShort("l"), .long], valueName: "labels",
    help: "In a list, only what has changed an object that matches this label selector.")
  var selector: String?

  @Option(valueName: "name", help: "In a list, only what has changed this Helm release.")
  var release: String?

  @Flag(
    name: [.customShort("w"), .long], help: "After the list, print new changes until interrupted.")
  var watch = false

  @Flag(help: "Read the member's backups too, even if the period does not need them.")
  var fromBackups = false

  @Argument(help: "A kind and a name.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let style = Style(rawValue: output ?? "diff") else {
      throw Failure(
        .badFeature,
        "unsupported output format \"\(output ?? "")\": there are diff, table, yaml, json")
    }
    try scope.check()
    let selection = try selection()
    if words.count < 2, words.first?.contains("/") != true { return try await list(selection) }
    let listFlags = [
      ("--people", people), ("--selector", selector != nil), ("--release", release != nil),
      ("--watch", watch),
    ]
    if let (flag, _) = listFlags.first(where: \.1) {
      throw Failure.badArguments("\(flag) is for lists, and takes no object's name")
    }
    if scope.allNamespaces {
      throw Failure.badArguments("names cannot be combined with --all-namespaces")
    }
    var login = global
    if author == nil, let name = Plugin.flags?.selection.userName ?? takeAuthor(from: &login) {
      Output.writeError(
        "Note: with an object, --user is the login; --author \(name) selects changes\n")
    }
    try await show(selection, in: style)
  }

  /// Shows the versions of the object that the arguments name.
  private func show(_ selection: HistoryQuery, in style: Style) async throws {
    let source = try await open(global, for: selection)
    let query = try await KubeQuery(words, command: "history", in: source)
    guard query.isOne, let request = query.requests.first, let name = request.names.first else {
      throw Failure.badArguments("history command needs the kind and the name of one object")
    }
    let type = request.type
    let object = ObjectReference(
      type, namespace: scope.namespace(in: source).map(ByteString.init), name: ByteString(name))
    let unseen = try await (source as? StoreSource)?.unseenPeriods() ?? []
    var printer = VersionPrinter(
      style: style, keepsManagedFields: showManagedFields, unseen: unseen)
    var (count, isComplete) = (0, false)
    let gaps = try await source.versions(of: object, selection) { version in
      isComplete = count == 0 && version.change == .existing && version.number == 1
      count += 1
      printer.print(version, isShown: selection.matches(version.time, version.author))
    }
    printer.finish()
    let compacted = gaps.compacted
    let missed = unseen.report(since: selection.since, after: compacted)
    if count == 0, let deeper = await continuing(after: gaps) {
      return try await deeper.show(deeper.selection(), in: style)
    }
    if count == 0 {
      gaps.report(of: nil)
      let names = KnownNames(source, reaching: selection)
      let similar = await names.suggestion(for: object)
      let limit = ", and the history has no trace of it. It \(gaps.reach.predicate)\(gaps.hint)"
      throw Failure(
        .error,
        "\(type.qualifiedName) \"\(name)\" not found" + (compacted == .zero ? "" : limit) + similar,
        advice: similar.isEmpty ? .missingObject(listing: "history") : nil)
    }
    if printer.count == 0 {
      var scope = selection
      scope.namespace = type.isNamespaced ? object.namespace : nil
      if let author = selection.author, gaps.earlierTimelines == nil {
        try await KnownNames(source, reaching: scope).require(author: author)
      }
      Output.writeError("No changes match.\n")
    }
    gaps.report(of: isComplete ? nil : "versions")
    try gaps.requireContinuous(besides: missed, throughRestores: needsAllTimelines)
  }

  /// Whether the command reads a running store through the etcd API, or backups of its own choice.
  private var usesEtcd: Bool {
    source.snapshot == nil && source.server.kube.kubeconfig == nil && Plugin.flags == nil
  }

  /// Whether the user has asked for a period, and not for one timeline's part of it.
  var needsAllTimelines: Bool {
    since != nil && source.archive.timeline == nil && source.archive.target == nil
  }

  /// Returns the command that also reads the member's backups, if this one has left them unread.
  private func continuing(after gaps: HistoryGaps) async -> KubeHistory? {
    guard gaps.compacted != .zero, !fromBackups, since == nil, source.snapshot == nil,
      source.archive.target == nil, source.archive.timeline == nil, source.state.at == nil,
      source.state.revision == nil
    else { return nil }

    var deeper = self
    deeper.fromBackups = true
    guard usesEtcd else { return gaps.hasBackups ? deeper : nil }
    guard (try? await Session(global).client.backupTarget()) != nil else { return nil }
    do { deeper.source.archive = try await source.archive.caughtUp(with: global) } catch {
      Output.writeError("Warning: the backups were not searched: \(Failure(error).message)\n")
      return nil
    }
    return deeper
  }

  /// Through the etcd API, the command reads the member's backups itself.
  func open(_ global: ConnectionOptions, for selection: HistoryQuery) async throws
    -> any ObjectSource
  {
    var source = source
    guard usesEtcd else {
      // The member reads the timeline of the selection.
      if selection.timeline != nil { source.archive.timeline = nil }
      return try await source.open(global)
    }

    var usesBackups = fromBackups || selection.timeline != nil
    if !usesBackups, source.archive.target == nil, let time = selection.since ?? selection.until {
      usesBackups = try await Self.hasOnlyInBackups(time, at: Session(global).client)
    }
    if usesBackups { source.archive = try await source.archive.caughtUp(with: global) }
    return try await source.open(global)
  }

  /// Whether a member has compacted the changes of a time, and keeps backups. etcd tells neither.
  private static func hasOnlyInBackups(_ time: Duration, at client: StoreClient) async -> Bool {
    guard let start = try? await client.historyStart(),
      HistoryReach.Cause(rawValue: start.cause) != .start,
      start.seconds ?? .max >= time.components.seconds
    else { return false }
    return (try? await client.backupTarget()) != nil
  }

  private func selection() throws -> HistoryQuery {
    var selection = HistoryQuery()
    selection.author = try author.map(Self.userName)
    selection.usesBackups = fromBackups
    selection.omitsControllers = people
    if source.archive.target == nil, source.snapshot == nil {
      selection.timeline = try source.archive.timelineID()
    }

    selection.since = try time(of: since.map(PastMoment.init(since:))).map { $0 + .nanoseconds(1) }
    selection.until = try time(of: until.map { try PastMoment(at: $0, flag: "--until") })
    if let since = selection.since, let until = selection.until, until < since {
      throw Failure.badArguments("--until is earlier than --since")
    }
    return selection
  }

  private func time(of moment: PastMoment?) throws -> Duration? {
    guard case .time(let time, _) = moment else { return nil }
    if source.snapshot != nil { throw Failure.badArguments("a snapshot has no times") }
    return time
  }

  /// Takes a service account also in the short form of the review's commands.
  static func userName(_ word: String) throws -> ByteString {
    word.hasPrefix("sa/") ? try AccessSubject(arguments: [word]).user().name : ByteString(word)
  }

  /// Removes and returns the value of `--user`, unless it is a login for the etcd API.
  func takeAuthor(from global: inout ConnectionOptions) -> String? {
    let usesEtcd = source.server.kube.kubeconfig == nil && source.archive.target == nil
    return usesEtcd && global.hasPassword ? nil : global.user.take()
  }
}
