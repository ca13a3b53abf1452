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
      \(Invocation.kube) history [options] [<kind>] --since <time> | --user <name> | --people
      """,
    discussion: """
      For an object, the command shows all versions since the last compaction, the oldest first, \
      and what changed between them. This also works for deleted objects. The times are the \
      leader's. If the store has none, as etcd, they come from the object's metadata.

      Without a name, it lists the changes in all namespaces, except those of Leases, Events and \
      status. There, --user means --author, unless --author or a password is given too. \
      --people shows what people and their tools did, and only counts the work of controllers.

      It continues into the member's backups for an older period, and for an object that the \
      store's history lacks. --timeline shows the changes from before a restore.
      """,
    examples: [
      "\(Invocation.kube) history deployment web -n shop",
      "\(Invocation.kube) history deploy/web -o table",
      "\(Invocation.kube) history --since 1h --people",
      "\(Invocation.kube) history --since 1h --user ann",
      "\(Invocation.kube) get deploy/web -o yaml --revision 1200",
    ])

  /// The number of changes at which a list ends.
  private static let changesMax = 10_000

  enum Style: String, ExpressibleByArgument, CaseIterable {
    case diff, table, yaml
  }

  @OptionGroup var scope: NamespaceOptions

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "diff, table, or yaml for each version in full (default: diff).",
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

  @Flag(help: "Read the member's backups too, even if the period does not need them.")
  var fromBackups = false

  @Argument(help: "A kind and a name.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let style = Style(rawValue: output ?? "diff") else {
      throw Failure(
        .badFeature, "unsupported output format \"\(output ?? "")\": there are diff, table, yaml")
    }
    try scope.check()
    let selection = try selection()
    if words.count < 2, words.first?.contains("/") != true { return try await list(selection) }
    if people { throw Failure.badArguments("--people is for lists, and takes no object's name") }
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
  private var needsAllTimelines: Bool {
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
  private func open(_ global: ConnectionOptions, for selection: HistoryQuery) async throws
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

  /// Lists the changes of all objects, or of one kind.
  private func list(_ given: HistoryQuery) async throws {
    var (selection, global, flags) = (given, global, Plugin.flags)
    if author == nil, let name = flags?.selection.userName.take() ?? takeAuthor(from: &global) {
      selection.author = try Self.userName(name)
    }
    guard selection.author != nil || since != nil || until != nil || people else {
      throw Failure.badArguments(
        "history command needs the kind and the name of one object, --since, --user or --people"
      )
    }
    guard output ?? "table" == "table",
      try self.source.moment() == nil || self.source.archive.target != nil
    else {
      throw Failure.badArguments(
        "a list of changes is a table up to now; -o, --at and --revision need an object")
    }
    let source = try await Plugin.$flags.withValue(flags) {
      try await open(global, for: given)
    }
    if !words.isEmpty {
      let requests = try await KubeQuery(words, command: "history", in: source).requests
      guard requests.count == 1 else {
        throw Failure.badArguments("history command takes one kind")
      }
      selection.type = requests[0].type
    }
    if selection.type?.isNamespaced != false {
      selection.namespace = scope.namespace.map(ByteString.init)
    }

    let unseen = try await (source as? StoreSource)?.unseenPeriods() ?? []
    var rows: [[ByteString]] = []
    var controllerRows = 0
    let gaps = try await source.changes(selection) { [selection] change in
      guard selection.matches(change.time, change.author) else { return true }
      controllerRows += change.isControllerWork ? 1 : 0
      let time = unseen.hideTime(of: change.revision) ? nil : change.time
      rows.append([
        time.map(ChangeTime.text) ?? "<unknown>", ByteString(change.revision.rawValue),
        change.action, change.namespace ?? "-", change.title,
        change.author.cell(isMirrored: !unseen.isEmpty),
      ])
      return rows.count < Self.changesMax
    }
    var layout = TableText(["TIME", "REVISION", "CHANGE", "NAMESPACE", "OBJECT", "AUTHOR"])
    if rows.isEmpty {
      // The names may be known only in an earlier timeline.
      if gaps.controllerChanges == 0, gaps.earlierTimelines == nil {
        try await KnownNames(source, reaching: selection).requireAll()
      }
      Output.writeError("No changes match.\n")
    } else {
      Output.write(
        layout.lines(rows.reversed().map { $0.map(TerminalText.printable) }, withTitles: true))
    }

    if gaps.controllerChanges > 0 {
      let count = gaps.controllerChanges
      Output.writeError("\(count) \(count == 1 ? "change" : "changes") by controllers left out\n")
    } else if selection.author == nil, controllerRows * 2 > rows.count {
      Output.writeError(
        "Note: controllers made \(controllerRows) of these \(rows.count) changes;"
          + " --people leaves them out\n")
    }
    let missed = unseen.report(since: selection.since, after: gaps.compacted)
    // What was compacted before the period is not missing from it.
    let start = selection.since?.components.seconds ?? .min
    let isCovered = gaps.reach.seconds.map { $0 < start } ?? false
    gaps.report(of: isCovered ? nil : "changes")
    if rows.count == Self.changesMax {
      throw Failure(
        .error, "only the newest \(rows.count) changes are shown; --until shows earlier ones")
    }
    try gaps.requireContinuous(besides: missed, throughRestores: needsAllTimelines)
  }

  /// Takes a service account also in the short form of the review's commands.
  static func userName(_ word: String) throws -> ByteString {
    word.hasPrefix("sa/") ? try AccessSubject(arguments: [word]).user().name : ByteString(word)
  }

  /// Removes and returns the value of `--user`, unless it is a login for the etcd API.
  private func takeAuthor(from global: inout ConnectionOptions) -> String? {
    guard let user = global.user else { return nil }
    let hasPassword = global.password != nil || user.contains(":") && !user.hasPrefix("system:")
    let usesEtcd = source.server.kube.kubeconfig == nil && source.archive.target == nil
    return usesEtcd && hasPassword ? nil : global.user.take()
  }
}

extension HistoryGaps {
  fileprivate var hint: String { hasBackups ? "; --from-backups reaches further" : "" }

  /// A reader takes a list without a change for proof that there was none.
  fileprivate func requireContinuous(besides missed: [UnseenPeriod], throughRestores: Bool)
    throws(Failure)
  {
    if throughRestores, earlierTimelines != nil {
      throw Failure(
        .error, "the history is incomplete, because the period begins in an earlier timeline")
    }
    if missed.contains(where: { $0.start != .origin && $0.lostAfter != nil }) {
      throw Failure(
        .error, "the history is incomplete, because the mirror has missed changes of its source")
    }
    guard isInterrupted else { return }
    throw Failure(
      .error,
      "the history is incomplete, because the backups have a gap. In a cluster without a backup"
        + " target, another member's local archive may have those changes")
  }

  /// - Parameter items: what the compaction has removed, if anything.
  fileprivate func report(of items: String?) {
    for warning in warnings { Output.writeError("Warning: \(TerminalText.printable(warning))\n") }
    if let earlierTimelines {
      return Output.writeError("Warning: \(TerminalText.printable(earlierTimelines))\n")
    }
    guard compacted != .zero, let items else { return }
    Output.writeError("earlier \(items) are not shown: \(reach)\(hint)\n")
  }
}

extension ChangeAuthor? {
  fileprivate func cell(isMirrored: Bool) -> ByteString {
    map { ByteString($0.description) } ?? (isMirrored ? "<unknown>" : "-")
  }
}

extension [UnseenPeriod] {
  fileprivate func hideTime(of revision: Revision) -> Bool {
    contains { $0.hidesTime(of: revision) }
  }

  /// Warns of the periods that reach into the history that was shown, and returns them.
  fileprivate func report(since: Duration?, after compacted: Revision) -> [UnseenPeriod] {
    let start = since?.components.seconds ?? 0
    let shown = filter { period in
      period.end.map { $0.revision >= compacted && $0.time.seconds >= start } ?? true
    }
    for period in shown { Output.writeError("Warning: \(period.warning)\n") }
    return shown
  }
}

/// Prints an object's versions in order.
private struct VersionPrinter {
  let style: KubeHistory.Style
  let keepsManagedFields: Bool
  let unseen: [UnseenPeriod]
  var count = 0
  var before: (text: String, revision: Revision)?
  var rows: [[String]] = []

  mutating func print(_ version: ObjectVersion, isShown: Bool) {
    let object = version.object
    // Beside an author, a time from the object would pass for that of the change, even for a recovered object.
    let fallback =
      version.author == nil ? object?.stored.object?.changeTime(isFirst: version.number == 1) : nil
    let recorded = version.time.map(ChangeTime.text) ?? fallback
    let time = unseen.hideTime(of: version.revision) ? nil : recorded
    var text = ""
    if let object {
      text =
        object.stored.object.map(yaml) ?? "(\(object.stored.name), \(object.byteCount) bytes)\n"
    }
    defer { before = version.change == .deleted ? nil : (text, version.revision) }
    guard isShown else { return }
    count += 1
    switch style {
    case .table:
      rows.append([
        version.revision.description, version.number == 0 ? "-" : String(version.number),
        version.change.rawValue, String(time ?? "<unknown>"), String(object?.byteCount ?? 0),
        String(TerminalText.printable(version.author.cell(isMirrored: !unseen.isEmpty))),
      ])
    case .yaml:
      Output.write("\(count > 1 ? "---\n" : "")# \(title(version, time.map(String.init)))\n\(text)")
    case .diff:
      Output.write("\(count > 1 ? "\n" : "")\(title(version, time.map(String.init)))\n")
      if let before, version.change != .deleted {
        let difference = LineDiff.unified(
          ByteString(before.text), ByteString(text), oldName: "revision \(before.revision)",
          newName: "revision \(version.revision)")
        let painted = Palette.standardOutput.diff(difference)
        Output.write(styled: difference.isEmpty ? "(no difference that is shown)\n" : painted)
      }
    }
  }

  func finish() {
    guard style == .table, count > 0 else { return }
    var layout = TableText(["REVISION", "VERSION", "CHANGE", "TIME", "BYTES", "AUTHOR"])
    Output.write(layout.lines(rows.map { $0.map(ByteString.init) }, withTitles: true))
  }

  private func title(_ version: ObjectVersion, _ time: String?) -> String {
    "revision \(version.revision) \(version.change.rawValue)"
      + (version.number > 0 ? ", version \(version.number)" : "")
      + (time.map { ", \(TerminalText.printable($0))" } ?? "")
      + (version.author.map { ", by \(TerminalText.printable($0.description))" } ?? "")
  }

  /// Formats the object without its resourceVersion, which differs in every version.
  private func yaml(_ value: Value) -> String {
    let shown = keepsManagedFields ? value : value.withoutManagedFields
    return String(shown.withMetadata { $0["resourceVersion"] = nil }.yaml)
  }
}
