internal import APIMachinery
internal import Archive
internal import ArgumentParser
internal import Documents
internal import Encryption
internal import Environment
internal import KeelsonClient
internal import ObjectClient
internal import ObjectPrinting
internal import ObjectRecovery
internal import Primitives
internal import Serialization
internal import SnapshotFile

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

      It uses the store's history since the last compaction. For older states, give --target or \
      --snapshot. The objects are written as they were stored, without admission. If an object \
      cannot be recovered, the command writes the others, and the exit code is 1. If owners return with \
      their dependents, restart kube-controller-manager first: the command refuses otherwise.

      Example:
        keelsonctl kube recover namespace/shop
        keelsonctl kube recover deployment/web -n shop --at 20m --overwrite
        keelsonctl kube recover secrets -l app=web --target s3://backups/prod
      """)

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Flag(help: "All deleted objects of these kinds in the namespace, or with -A in all namespaces.")
  var all = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Take the state at this time, or so long ago, such as 10m.", valueName: "time"))
  var at: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Take the state at this revision.", valueName: "revision"))
  var revision: Int64?

  @Option(
    parsing: .unconditional, help: ArgumentHelp("Read this snapshot file.", valueName: "file"),
    completion: .file())
  var snapshot: String?

  @OptionGroup var archive: ArchiveOptions

  @Flag(help: "Replace live objects that differ.")
  var overwrite = false

  @Flag(help: "Write even if kube-controller-manager may delete the objects again.")
  var force = false

  @Flag(help: "Also show the contents of the objects that are created.")
  var diff = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private static let olderStates = "; add --target or --snapshot"
  /// How long controllers get to react before the written objects are read again.
  private static let settleTime = Duration.seconds(2)

  func run() async throws {
    try scope.check()
    if at != nil, revision != nil {
      throw Failure.badArguments("--at and --revision exclude each other")
    }
    if revision ?? 1 < 1 { throw Failure.badArguments("--revision must be positive") }
    if snapshot != nil, archive.target != nil {
      throw Failure.badArguments("--snapshot and --target exclude each other")
    }
    if archive.timeline != nil, archive.target == nil {
      throw Failure.badArguments("--timeline needs --target")
    }
    if snapshot != nil, at != nil {
      throw Failure.badArguments("a snapshot has no times: use --revision")
    }
    let client = try Session(global).client
    let store = try encryption.store(client)
    do {
      var search = try await newSearch(in: store)
      let (source, moment) = try await fill(&search, store)
      if let lost = search.missing.first(where: { $0.name != nil })
        ?? (search.objects.isEmpty && search.undecided.isEmpty ? search.missing.first : nil)
      {
        throw notFound(lost, in: source)
      }
      // The members have a local key that they wrote with, unless their keys have changed since.
      let isOwnHistory = snapshot == nil && archive.target == nil && store.keys.prefix.isStandard
      let keysSince =
        isOwnHistory ? (try? await client.get(EncryptionRecord.key))?.modRevision : nil
      var plan = try await RecoveryPlan(search, in: store, overwrites: overwrite) { record in
        keysSince.map { $0 < record.modRevision } == true
          && !EncryptionKeys.keyName(of: record.value).hasPrefix("kms:")
      }
      let revisions = search.revisions.union([moment?.revision].compactMap(\.self)).sorted()
      let span = revisions.count > 1 ? " at revisions \(revisions[0]) to " : " at revision "
      let time = moment.map { ", written by \($0.time.text)" } ?? ""
      Output.write("From \(source)\(revisions.last.map { "\(span)\($0)" } ?? "")\(time):\n")
      show(plan)
      let count = plan.items.count(where: \.isWritten)
      let ownership = plan.revivedOwnership
      if !force, try await ControllerManagerCheck(store: store).remembersDeletion(of: ownership) {
        throw Failure(.error, ControllerManagerCheck.advice)
      }
      if count > 0, !dryRun {
        if !yes { try Confirmation.ask("Recover \(counted(count, "object"))?") }
        let planned = plan.items.map(\.action)
        try await plan.execute(
          in: store, at: RequestStamp(seconds: WallClock.seconds, random: .random(in: 0 ... .max)))
        try await Task.sleep(for: Self.settleTime)
        try await plan.confirm(in: store)
        for (item, action) in zip(plan.items, planned) where item.action != action {
          Output.write(line(item))
        }
      }
      try finish(plan)
    } catch let failure as StoreFailure {
      throw Failure(.error, failure.message)
    }
  }

  private func newSearch(in store: KeelsonStore) async throws -> RecoverySearch {
    let (filter, reader) = (try selectors.filter(), ObjectReader(store))
    let query = try await KubeQuery(words, command: "recover", in: reader)
    try query.check(filter, all: all, scope, command: "recover")
    let selections = query.requests.flatMap { request in
      let names: [String?] = request.names.isEmpty ? [nil] : request.names
      return names.map {
        RecoverySearch.Selection(
          request.type, namespace: scope.namespace(of: request.type).map(ByteString.init),
          name: $0.map(ByteString.init))
      }
    }
    if let name = selections.compactMap(\.name).first(where: { $0.isEmpty || $0.contains("/") }) {
      throw Failure.badArguments("\"\(name)\" is not the name of an object")
    }
    var matches: ((Value) -> Bool)?
    if !filter.isEmpty { matches = { filter.matches($0) } }
    return RecoverySearch(selections, in: try await reader.table(), filter: matches)
  }

  /// The name of what was searched and, for a backup target, the newest state that objects came from.
  private typealias Source = (name: String, moment: (revision: Revision, time: WallTime)?)

  /// Searches the source that the flags select.
  private func fill(_ search: inout RecoverySearch, _ store: KeelsonStore) async throws -> Source {
    let client = store.client
    let (time, revision) = (try at.map { try PastTime($0) }, revision.map { Revision($0) })
    if archive.target != nil {
      return try await fill(&search, fromArchiveAt: RestorePoint(revision, time), store)
    }
    guard let snapshot else {
      let history = DecryptedStates(StoreHistoryStates(client: client), store.keys)
      if let revision = try await time?.revision(in: store, hint: Self.olderStates) ?? revision {
        do throws(any Error) {
          _ = try await client.get(store.stored(Bytes("/registry/".utf8)), revision: revision)
        } catch let error as KeelsonError where error.code == .compacted {
          throw Failure(
            .error,
            "--revision \(revision): the store's history does not reach back that far\(Self.olderStates)"
          )
        }
        try await search.addObjects(at: revision, in: history)
      } else {
        try await search.addDeletedObjects(in: history)
      }
      return ("the store's history", nil)
    }
    do {
      let reader = try SnapshotReader(FileAccess(path: snapshot))
      let states = DecryptedStates(BackupStates(records: reader.forEachRecord), store.keys)
      if let revision {
        let compacted = try reader.state().compacted
        guard revision >= compacted else {
          throw Failure(.error, "\(snapshot) has no revision before \(compacted)")
        }
        try await search.addObjects(at: revision, in: states)
      } else {
        try await search.addDeletedObjects(in: states)
      }
    } catch let error as SnapshotError {
      throw Failure(.error, "\(snapshot): \(error)")
    }
    return (snapshot, nil)
  }

  private func fill(
    _ search: inout RecoverySearch, fromArchiveAt point: RestorePoint, _ store: KeelsonStore
  ) async throws -> Source {
    let opened = try archive.open().caching
    let scope: CatalogScope =
      point == .latest ? .newest(ArchiveLimits.searchedBackups) : .near(point)
    func states(_ plan: RestorePlan) -> some PastStates {
      DecryptedStates(BackupStates(plan, in: opened), store.keys)
    }
    let catalog = try await catalog(in: opened, scope, of: store.client)
    var moment: (revision: Revision, time: WallTime)?
    if point != .latest {
      let plan = try opened.plan(to: point, in: catalog.timeline)
      try await search.addObjects(at: nil, in: states(plan))
      moment = try opened.moment(of: plan)
    } else {
      if search.missing.contains(where: { $0.name == nil }), catalog.backups.count > 1,
        let newest = catalog.backups.last
      {
        Output.writeError(
          "note: for objects that were deleted before \(newest.time.text), give their names or --at\n"
        )
      }
      // Go back one full backup at a time until the named objects turn up.
      var gap: String?
      for index in catalog.backups.indices.reversed() {
        let (plan, count) = (catalog.interval(from: index), search.objects.count)
        gap = gap ?? catalog.gap(after: plan)
        try await search.addDeletedObjects(in: states(plan))
        if let gap, search.objects.count > count {
          let revision = search.revisions.min() ?? plan.end.revision
          throw Failure(
            .error,
            "nothing was written, because a later version may be lost: \(gap). --revision \(revision) takes the last known one"
          )
        }
        if moment == nil, search.objects.count > count {
          let revision = search.revisions.max() ?? plan.end.revision
          let stop = try opened.moment(of: plan.stopping(at: .revision(revision)))
          moment = (min(revision, stop.revision), stop.time)
        }
        if !search.missing.contains(where: { $0.name != nil }) { break }
      }
      if let gap { Output.writeError("warning: \(gap)\n") }
      if search.missing.contains(where: { $0.name != nil }), let oldest = catalog.backups.first {
        Output.writeError(
          "note: the search went back to \(oldest.time.text); --at selects any other time\n")
      }
    }
    return ("timeline \(catalog.timeline) of \(opened.target)", moment)
  }

  /// Returns the catalog of `--timeline`, or else of the store's own timeline.
  private func catalog(in opened: Archive, _ scope: CatalogScope, of client: StoreClient)
    async throws -> TimelineCatalog
  {
    if let timeline = try archive.timelineID() {
      return try opened.catalogs(only: timeline, scope)[0]
    }
    guard let own = try await ArchiveOptions.timeline(of: client) else {
      let all = try opened.catalogs(only: nil, scope)
      if all.count == 1 { return all[0] }
      throw Failure(
        .error, "there are several timelines; choose one with --timeline:" + Archive.describe(all))
    }

    let catalog = try opened.catalog(of: own, scope)
    if catalog.isEmpty {
      let others = Archive.describe(try opened.catalogs(only: nil))
      throw Failure(
        .error,
        "the target has no backups of this store's timeline \(own); choose another with --timeline:\(others)"
      )
    }
    if try opened.target.directories().count(where: { TimelineID($0) != nil }) > 1 {
      Output.writeError(
        "note: the target has other timelines, such as those from before a restore; --timeline selects one\n"
      )
    }
    return catalog
  }

  private func notFound(_ selection: RecoverySearch.Selection, in source: String) -> Failure {
    let title =
      selection.name.map(selection.type.title) ?? "matching \(selection.type.qualifiedName)"
    let place = selection.namespace.map { " in the namespace \($0)" } ?? ""
    guard at == nil, revision == nil else {
      return Failure(.error, "\(source) has no \(title)\(place) at that point")
    }
    guard snapshot == nil, archive.target == nil else {
      return Failure(.error, "\(source) has no \(title)\(place)")
    }
    return Failure(
      .error,
      "\(source) has no deletion of \(title)\(place). For an older one, add --target or --snapshot;"
        + " for an earlier state of a live object, add --at or --revision")
  }

  private func show(_ plan: RecoveryPlan) {
    for item in plan.items where item.action != .unchanged {
      Output.write(line(item))
      if item.action == .overwrite || diff { Output.write(item.difference) }
    }
    for omission in plan.omissions { Output.write("! \(TerminalText.printable(omission))\n") }
    for note in plan.notes { Output.write("note: \(TerminalText.printable(note))\n") }
  }

  private func line(_ item: RecoveryPlan.Item) -> String {
    let title = item.title + (item.namespace.map { " in \($0)" } ?? "")
    let text =
      switch item.action {
      case .create: "+ \(title)"
      case .overwrite: "~ \(title)"
      case .unchanged, .keep:
        "= \(title): it has changed, and stays as it is; --overwrite replaces it"
      case .conflict(let reason): "! \(title): \(reason)"
      }
    return TerminalText.printable(text) + "\n"
  }

  private func finish(_ plan: RecoveryPlan) throws(Failure) {
    let written = plan.items.count(where: \.isWritten)
    let present = plan.items.count { $0.action == .unchanged || $0.action == .keep }
    Output.write(
      "\(counted(written, "object")) \(dryRun ? "would be " : "")recovered, \(present) already present\n"
    )
    let conflicts = plan.items.count - written - present
    if conflicts > 0 {
      throw Failure(
        .error, "\(counted(conflicts, "object")) cannot be recovered: see the lines with !")
    }
    if !plan.omissions.isEmpty {
      throw Failure(.error, "the recovery is incomplete: see the lines with !")
    }
  }
}
