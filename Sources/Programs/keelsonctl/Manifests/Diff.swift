internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The result of `diff`, `validate` or `status` that has exit code 1. Their failures have exit code 2.
struct CheckFailed: Error {
  /// Returns the exit code of a failure, which must not be 1 where CI takes that for findings.
  static func status(_ usual: Int32, of arguments: ArgumentList, isParsed: Bool) -> Int32 {
    // The name also counts if the user has left out `kube`.
    let words = arguments.path.names + arguments.words
    switch words.first == "kube" ? words.dropFirst().first : words.first {
    case "diff", "validate", "status": return 2
    case "applyset" where arguments.flag(named: "exit-code") != nil: return 2
    case "check-access" where !isParsed: return ExitStatus.badArguments.rawValue
    default: return usual
    }
  }
}

struct Diff: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff",
    abstract: "Shows what applying Kubernetes manifests would change.",
    usage: "\(Invocation.kube) diff [options] -f <file|folder|->",
    discussion: """
      It makes the same plan as 'apply', and writes nothing. The values of Secrets are hidden. If \
      roles or bindings change, comments at the end say who becomes cluster-admin or can newly \
      read Secrets, and who gains and loses which rights. As \
      with kubectl, the exit code is 0 without differences, 1 with some, and 2 after an error. A \
      harm is an error, which is shown with the differences and with the flag that allows it.
      """,
    examples: [
      "\(Invocation.kube) diff -R -f manifests/ --applyset shop --prune",
      "\(Invocation.kube) diff -f shop.yaml --snapshot yesterday.db",
    ])

  @OptionGroup var input: InputOptions
  @OptionGroup var pruning: PruneOptions
  @OptionGroup var deletions: DeletionAllowances
  @OptionGroup var updates: UpdateAllowances
  @OptionGroup var mistakes: InputAllowances

  @OptionGroup var source: SourceOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let harms = deletions.harms.union(updates.harms).union(mistakes.harms)
    var query = try input.query().merging(pruning.query(allowing: harms)) { $1 }
    query["diff"] = "true"
    query["dryRun"] = "All"
    let files = try input.files(for: "diff")
    let target = try await source.open(global)

    let report = ApplyReport(listsObjects: false, files: files)
    let summary = try await target.apply(files, query, report: report).summary
    if summary.failed > 0 { throw Failure(.error, "\(counted(summary.failed, "object")) failed") }
    if !report.accessChanges.isEmpty {
      let changes = report.accessChanges + report.relatedChanges
      Output.write(try await ClusterAccess(target).effects(of: changes))
    }
    if report.hasDifferences { throw CheckFailed() }
  }
}
