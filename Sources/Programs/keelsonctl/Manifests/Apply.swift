internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonObjectPrinting
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives

struct Apply: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply",
    abstract: "Applies Kubernetes manifests, all or nothing if you wish.",
    usage: "keelsonctl apply [options] -f <file|folder|->",
    discussion: """
      The order of the objects in the files does not matter. If some have errors, the exit code is \
      1, and the others are written, unless --atomic is given. A member checks each object against \
      the rights of the kubeconfig's user, admission and quotas.

      With the etcd API, which is used unless --kubeconfig is given, the objects are written \
      directly, with the same defaults and validation.

      An object that already exists is merged as by kubectl. Fields in the manifest get its \
      values. Fields that were in the manifest last time, and are not in it now, are removed. All \
      other fields stay.

      --prune deletes objects that were applied before and are no longer in the files: those of \
      the --applyset, or those with the labels of --selector in the namespaces of the files. \
      After an error, or without any object, it deletes nothing.

      The annotations keelson.dev/keep, replace, create-once and ignore-fields set rules for \
      single objects.
      """,
    examples: [
      "keelsonctl apply -f shop.yaml",
      "keelsonctl apply -R -f manifests/ --atomic --kubeconfig ~/.kube/config",
      "keelsonctl apply -k overlays/production --applyset shop --prune --wait",
      "kubectl create ns shop --dry-run=client -o yaml | keelsonctl apply -f -",
    ])

  @OptionGroup var input: InputOptions

  @Flag(help: "Write everything in one transaction, or nothing.")
  var atomic = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(help: "Show what changes in each object. The values of Secrets are hidden.")
  var diff = false

  @OptionGroup var pruning: PruneOptions
  @OptionGroup var waiting: WaitOptions

  @Option(valueName: "number", help: "How many objects to write at the same time.")
  var concurrency = "16"

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var server: ServerOptions
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 0, or: "apply command accepts no arguments: name files with -f")
    guard let concurrency = Int(concurrency), (1...1024).contains(concurrency) else {
      throw Failure.badArguments("--concurrency must be a number from 1 to 1024")
    }
    let isAtomic = atomic || pruning.applyset != nil
    var query = try input.query().merging(pruning.query()) { $1 }
    (query["atomic"], query["diff"]) = ("\(isAtomic)", "\(diff)")
    query["dryRun"] = dryRun ? "All" : nil
    let duration = try waiting.duration(hasApplySet: pruning.applyset != nil, isDryRun: dryRun)

    let files = try input.files(for: "apply")
    let suffix = dryRun ? " (dry run)" : ""
    let target = try await server.open(global.connection, for: dryRun ? nil : .unconfirmed)
    try await input.skippedSubfolders(for: "apply", besides: files)?
      .check(applying: files, query, to: target)

    let report = ApplyReport(suffix: suffix, files: files)
    if duration != nil { report.applied = [] }
    let hasOutcome = duration != nil && pruning.applyset != nil
    let before = hasOutcome ? try await target.versions(query).last : nil
    let result = try await target.apply(files, query, concurrency: concurrency, report: report)
    let summary = result.summary
    if isAtomic { try summary.checkAtomic() }
    Output.write("\(summary.text)\(result.version.map { "; version \($0)" } ?? "")\(suffix)\n")
    if summary.failed > 0 { throw Failure(.error, "") }

    guard let duration, let applied = report.applied else { return }
    for hook in result.unseenHooks {
      Output.writeError(
        "Warning: \(TerminalText.printable(hook.title)): this hook was not waited for before the"
          + " rollback, so its outcome is unknown\n")
    }

    let objects = applied + result.earlierHooks
    // A source that has listed CRDs stays at that revision.
    let kinds = try await server.open(global.connection).kinds()
    var wait: ReadinessWait
    do {
      wait = try ReadinessWait(for: objects, since: result.revision, kinds: kinds, in: target)
    } catch { throw Failure(.error, TerminalText.printable(error.message)) }
    let repeated = before?.number == result.version ? before : nil
    // The same input gets a new version too, as when a member that it lacks has been deleted.
    let isSameInput = repeated != nil || !result.earlierHooks.isEmpty
    let failure = try await waiting.follow(
      &wait, for: duration, hasFailedBefore: isSameInput && before?.hasFailed == true)

    let version = result.version.map { AwaitedVersion($0, query, in: target) }
    guard let failure else {
      // A wait for a part of an earlier version says nothing about the rest.
      let hasAllMembers = pruning.prune || Int64(summary.objects) >= repeated?.objects ?? 0
      let isWhole = repeated == nil || hasAllMembers && !result.lacksHooks
      if isWhole, result.unseenHooks.isEmpty, !isSameInput || wait.absent.isEmpty {
        await version?.record(.ready)
      } else if let repeated, repeated.outcome != .ready, result.lacksHooks {
        Output.writeError(
          "Warning: version \(repeated.number) is not recorded as ready, because the input lacks"
            + " one of its hooks\n")
      }
      return
    }
    // A migration that has succeeded must not get the old version back.
    if wait.isUndecided {
      throw Failure(.error, waiting.rollbackOnFailure ? "\(failure); not rolled back" : failure)
    }
    await version?.record(.failed)
    guard waiting.rollbackOnFailure, let version else { throw Failure(.error, failure) }
    guard repeated == nil else {
      throw Failure(.error, "\(failure); not rolled back, because this apply wrote no new version")
    }
    throw Failure(.error, "\(failure); \(await version.rollBack())")
  }
}

extension ImportSummary {
  func checkAtomic() throws(Failure) {
    if failed == 0 { return }
    throw Failure(.error, "nothing was written, because \(counted(failed, "object")) failed")
  }
}

enum WallClock {
  static var seconds: Int64 { LinuxClock().wallTime().seconds }
}

extension SystemRandomNumberGenerator {
  static var number: UInt64 {
    var generator = SystemRandomNumberGenerator()
    return generator.next()
  }
}
