internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonAuthorization
internal import KeelsonEnvironment
internal import KeelsonKubernetesConnection
internal import KeelsonLinuxEnvironment
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

extension KubeHistory {
  private static var now: Duration { .nanoseconds(LinuxClock().wallTime().nanoseconds) }

  /// Lists the changes of all objects, or of one kind.
  func list(_ given: HistoryQuery) async throws {
    var selection = given
    var global = global
    var flags = Plugin.flags
    if author == nil, let name = flags?.selection.userName.take() ?? takeAuthor(from: &global) {
      selection.author = try Self.userName(name)
    }
    let filter = try ChangeFilter(selector: selector, release: release, in: scope.namespace)
    let hasPast = selection.author != nil || since != nil || until != nil || people
    guard hasPast || watch || !filter.isEmpty else {
      throw Failure.badArguments(
        "history command needs the kind and the name of one object, --since, --user or --people")
    }
    var printer = ChangePrinter(try listStyle(), filter)
    if watch, since == nil {
      selection.since = Self.now
    }

    let source = try await Plugin.$flags.withValue(flags) { try await open(global, for: given) }
    try await narrow(&selection, in: source)
    if !scope.allNamespaces {
      try await selection.keepWithinRights(in: source)
    }
    printer.scope = selection.scope
    printer.unseen = try await (source as? StoreSource)?.unseenPeriods() ?? []
    let list = try await ChangeList(selection, in: source)
    try filter.check(list.changes)

    let count = printer.print(list.changes, isStream: watch)
    if count == 0 {
      // The names may be known only in an earlier timeline.
      if list.changes.isEmpty, list.gaps.controllerChanges == 0, list.gaps.earlierTimelines == nil {
        try await KnownNames(source, reaching: selection).requireAll()
      }
      if !watch { Output.writeError("No changes match.\n") }
    }
    try report(list, of: selection, printer.unseen)

    guard watch else { return }
    // The list may have come from the backups.
    let live = try await Plugin.$flags.withValue(flags) { try await self.source.open(global) }
    try await follow(selection, after: list.gaps.newest, in: live, &printer)
  }

  private func listStyle() throws -> ChangePrinter.Style {
    let isPresent = try source.moment() == nil
    let styles: [String?: ChangePrinter.Style] = [nil: .operations, "table": .rows, "json": .json]
    guard let style = styles[output], isPresent || source.archive.target != nil else {
      throw Failure.badArguments(
        "a list of changes goes up to now; -o diff, -o yaml, --at and --revision need an object")
    }
    let hasEnd =
      until != nil || source.snapshot != nil || source.archive.target != nil
      || source.archive.timeline != nil
    if watch, hasEnd {
      throw Failure.badArguments(
        "--watch follows a running store, and takes no --until, snapshot, backup target or timeline"
      )
    }
    return style
  }

  /// Says what a list lacks, and throws if a reader would not expect that.
  private func report(_ list: ChangeList, of selection: HistoryQuery, _ unseen: [UnseenPeriod])
    throws
  {
    let gaps = list.gaps
    let byControllers = list.changes.count(where: \.isControllerWork)
    if gaps.controllerChanges > 0 {
      Output.writeError("\(counted(gaps.controllerChanges, "change")) by controllers left out\n")
    } else if selection.author == nil, byControllers * 2 > list.changes.count {
      Output.writeError(
        "Note: controllers made \(byControllers) of these \(list.changes.count) changes;"
          + " --people leaves them out\n")
    }

    let missed = unseen.report(since: selection.since, after: gaps.compacted)
    // What was compacted before the period is not missing from it.
    let start = selection.since?.components.seconds ?? .min
    let isCovered = gaps.reach.seconds.map { $0 < start } ?? false
    gaps.report(of: isCovered ? nil : "changes")
    if list.isCut {
      throw Failure(
        .error,
        "only the newest \(list.changes.count) changes are shown; --until shows earlier ones")
    }
    try gaps.requireContinuous(besides: missed, throughRestores: needsAllTimelines)
  }

  /// Polls, because the Kubernetes API has no watch of the history.
  private func follow(
    _ selection: HistoryQuery, after start: Revision, in source: any ObjectSource,
    _ printer: inout ChangePrinter
  ) async throws {
    var query = selection
    query.since = nil
    query.usesBackups = false
    var feed = OperationFeed(after: start, in: query.scope)
    while true {
      try await Task.sleep(for: .seconds(1))
      query.after = feed.newest
      let list = try await ChangeList(query, in: source)
      guard !list.isCut, list.gaps.compacted == .zero else {
        throw Failure(.error, "the watch has missed changes after revision \(feed.newest)")
      }

      let now = Self.now
      let changes = list.changes.map { change in
        var dated = change
        dated.time = change.time ?? now
        return dated
      }
      try printer.filter.check(changes)
      let finished = feed.add(changes, through: list.gaps.newest, at: now)
      printer.print(changes, finished, isStream: true)
    }
  }

  /// Narrows a list to the namespace, and to the kind that the arguments name.
  private func narrow(_ selection: inout HistoryQuery, in source: any ObjectSource) async throws {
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
  }
}
