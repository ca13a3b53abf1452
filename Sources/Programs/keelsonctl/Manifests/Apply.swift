internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonObjectPrinting
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

struct Apply: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply",
    abstract: "Applies Kubernetes manifests, all or nothing.",
    usage: "\(Invocation.kube) apply [options] -f <file|folder|->",
    discussion: """
      The order of the objects in the files does not matter. If one has an error, nothing is \
      written, unless --partial is given, and the exit code is 1. The same holds for a harm, such as \
      an erased volume, unless its flag allows it. A member checks each object against \
      the rights of the kubeconfig's user, admission and quotas.

      An object that already exists is merged as by kubectl. Fields in the manifest get its \
      values. Fields that were in the manifest last time, and are not in it now, are removed. All \
      other fields stay, unless they conflict with the manifest. A value that a controller has set \
      stays while its field in the manifest is unchanged.

      --prune deletes objects that were applied before and are no longer in the files: those of \
      the --applyset, or those with the labels of --selector in the namespaces of the files. \
      After an error, or without any object, it deletes nothing.

      The annotations keelson.dev/keep, replace, create-once, ignore-fields and allow set rules for \
      single objects.
      """,
    etcdAPINote: """
      With the etcd API, which is used unless --kubeconfig is given, the objects are written \
      directly, with the same defaults and validation. With --partial, the input then streams.
      """,
    examples: [
      "\(Invocation.kube) apply -f shop.yaml",
      "\(Invocation.kube) apply -R -f manifests/ --applyset shop --prune",
      "\(Invocation.kube) apply -k overlays/production --applyset shop --prune --wait",
      "helm template shop ./chart | \(Invocation.kube) apply -f -",
    ])

  @OptionGroup var input: InputOptions

  @Flag(help: "Write everything in one transaction, or nothing. This is the default.")
  var atomic = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(help: "Show what changes in each object. The values of Secrets are hidden.")
  var diff = false

  @OptionGroup var pruning: PruneOptions
  @OptionGroup var deletions: DeletionAllowances
  @OptionGroup var updates: UpdateAllowances
  @OptionGroup var mistakes: InputAllowances
  @OptionGroup var waiting: WaitOptions

  @Flag(help: "If the wait fails, return the --applyset to its last version that did not fail.")
  var rollbackOnFailure = false

  @Option(valueName: "number", help: "How many objects to write at the same time.")
  var concurrency = "16"

  @OptionGroup var server: ServerOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let concurrency = Int(concurrency), (1...1024).contains(concurrency) else {
      throw Failure.badArguments("--concurrency must be a number from 1 to 1024")
    }
    if atomic, pruning.partial { throw Failure.badArguments("--atomic excludes --partial") }
    let harms = deletions.harms.union(updates.harms).union(mistakes.harms)
    var query = try input.query().merging(pruning.query(allowing: harms)) { $1 }
    query["diff"] = "\(diff)"
    query["dryRun"] = dryRun ? "All" : nil
    let duration = try waiting.duration(isDryRun: dryRun)
    if rollbackOnFailure, duration == nil || pruning.applyset == nil {
      throw Failure.badArguments("--rollback-on-failure needs --wait and --applyset")
    }

    if waiting.hooks.noHooks, pruning.applyset == nil {
      throw Failure.badArguments("--no-hooks needs --applyset")
    }
    if waiting.hooks.timeout != nil, duration == nil, pruning.applyset == nil {
      throw Failure.badArguments("--timeout needs --wait or --applyset")
    }

    let files = try input.files(for: "apply")
    let suffix = dryRun ? " (dry run)" : ""
    let target = try await server.open(global, toWrite: !dryRun)

    let report = ApplyReport(suffix: suffix, files: files)
    if duration != nil { report.applied = [] }
    if pruning.applyset != nil {
      return try await change(files, query, in: target, report: report, waiting: duration)
    }

    let result = try await target.apply(files, query, concurrency: concurrency, report: report)
    if !pruning.partial { try result.summary.checkAtomic() }
    printSummary(of: result)
    if result.summary.failed > 0 { throw Failure(.error, "") }

    guard let duration, let applied = report.applied else { return }
    let set = RecoverableSet(query, waiting.hooks, in: target)
    try await AwaitedVersion(result, of: .apply(prunes: pruning.prune), from: nil, in: set)
      .wait(for: applied, kinds: try await currentKinds(), timeout: duration) {}
  }

  /// Installs or upgrades the apply set.
  private func change(
    _ files: [any ManifestFile], _ query: ObjectSource.Query, in target: any ObjectSource,
    report: ApplyReport, waiting duration: Duration?
  ) async throws {
    let set = RecoverableSet(query, waiting.hooks, in: target)
    let before = duration == nil ? nil : try await target.versions(query).last
    var change = SetChange(files, query, waiting.hooks, in: target, report: report)
    var written: Int64?
    do {
      let result = try await change.writeObjects()
      written = result.version
      printSummary(of: result)
      guard let duration else { return try await change.finish() }

      try await AwaitedVersion(result, of: .apply(prunes: pruning.prune), from: before, in: set)
        .wait(
          for: result.objects, kinds: try await currentKinds(), timeout: duration,
          rollsBackOnFailure: rollbackOnFailure
        ) { try await change.finish() }
    } catch let failure as HookFailure {
      // A migration that may have succeeded must not get the old version back.
      guard rollbackOnFailure, failure.progress.state == .failed else { throw failure }
      let recovery = await set.rollBack(
        from: written ?? before?.number ?? 0, isFailed: written != nil)
      throw Failure(.error, "\(failure); \(recovery)")
    }
  }

  private func printSummary(of result: ApplyResult) {
    let version = result.version.map { "; version \($0)" } ?? ""
    Output.write("\(result.summary.text)\(version)\(dryRun ? " (dry run)" : "")\n")
  }

  /// A source that has listed CRDs stays at that revision, so this opens another one.
  private func currentKinds() async throws -> SourceKinds { try await server.open(global).kinds() }
}

extension SystemRandomNumberGenerator {
  static var number: UInt64 {
    var generator = SystemRandomNumberGenerator()
    return generator.next()
  }
}
