internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

struct Rollback: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rollback",
    abstract: "Returns an apply set to an earlier version, all or nothing.",
    usage: "\(Invocation.kube) rollback [options] <name>",
    discussion: """
      It shows a diff, asks, applies that version's manifests, and prunes the objects that the set has \
      created since. The result is a new version, so a second rollback undoes the first. Ten \
      versions are kept, and the last one that did not fail is always among them.
      """,
    examples: [
      "\(Invocation.kube) rollback shop --list",
      "\(Invocation.kube) rollback shop --to 3",
    ])

  @OptionGroup var set: ApplySetName

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "The namespace of the set, as given to 'apply'.")
  var namespace: String?

  @Option(valueName: "number", help: "The version to return to (default: the previous one).")
  var to: String?

  @Option(valueName: "kind/name", help: "An object to leave as it is; may be repeated.")
  var skip: [String] = []

  @Flag(help: "Only list the versions.")
  var list = false

  @Flag(help: "Only show the diff.")
  var dryRun = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @Flag(help: "Remove the fields that kubectl and similar tools have added to the set's objects.")
  var removeDrift = false

  @OptionGroup var deletions: DeletionAllowances
  @OptionGroup var updates: UpdateAllowances
  @OptionGroup var waiting: WaitOptions
  @OptionGroup var server: ServerOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let applyset = try set.name(for: "rollback")
    if let to, Int64(to) == nil { throw Failure.badArguments("--to must be a number") }
    let duration = try waiting.duration(isDryRun: dryRun || list)
    var query = ["applySet": applyset]
    query["namespace"] = namespace
    let target = try await server.open(
      global, toWrite: !(list || dryRun))
    let status = try await target.report(query)
    let versions = status.list("versions").map(ApplySetVersion.init)
    guard let last = versions.last else {
      throw Failure(
        .error, "the namespace has no apply set \"\(applyset)\"; -n selects another one")
    }
    if list { return Output.write(Self.table(versions)) }

    let current = last.number
    let unfinished = status["hooks"].map(HookProgress.init)?.rollbackTarget(at: current)
    let number = to.flatMap { Int64($0) } ?? unfinished ?? last.rollbackTarget
    guard versions.contains(where: { $0.number == number }) else {
      let wanted = to == nil && versions.count == 1 ? "earlier version" : "version \(number)"
      throw Failure(.error, "the apply set has no \(wanted); --list shows its versions")
    }
    // An apply while the user reads the diff must not be undone unseen.
    (query["rollbackTo"], query["expectedVersion"]) = ("\(number)", "\(current)")
    query.merge(deletions.harms.union(updates.harms).query) { $1 }
    query["skip"] = skip.isEmpty ? nil : skip.joined(separator: ",")
    query["removeDrift"] = removeDrift ? "true" : nil
    query["hooks"] = waiting.hooks.noHooks ? "skip" : nil
    let preview = query.merging(["diff": "true", "dryRun": "All"]) { $1 }
    let planned = try await target.apply([], preview, report: ApplyReport(listsObjects: false))
    try planned.summary.checkAtomic()
    if dryRun { return }
    if !yes { try Confirmation.ask("Return \(applyset) from version \(current) to \(number)?") }

    var change = SetChange(
      [], query, waiting.hooks, in: target, report: ApplyReport(after: planned))
    let result = try await change.writeObjects()
    Output.write("\(result.summary.text); version \(result.version ?? current)\n")

    guard let duration else { return try await change.finish() }
    // A source that has listed CRDs stays at that revision.
    let kinds = try await server.open(global).kinds()
    let command = VersionWait.Command.rollback(skipsObjects: !skip.isEmpty)
    let awaited = RecoverableSet(query, waiting.hooks, in: target)
    try await AwaitedVersion(result, of: command, from: versions.last, in: awaited)
      .wait(for: result.objects, kinds: kinds, timeout: duration) { try await change.finish() }
  }

  private static func table(_ versions: [ApplySetVersion]) -> String {
    var table = TableText(["VERSION", "TIME", "USER", "OBJECTS", "CHANGE"])
    let rows = versions.map { version in
      [
        "\(version.number)", version.time, version.user, "\(version.objects)",
        version.restores.map { "rollback to \($0)" } ?? "apply",
      ].map(TerminalText.printable)
    }
    return String(table.lines(rows, withTitles: true))
  }
}
