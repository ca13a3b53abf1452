internal import AccessReview
internal import ArgumentParser
internal import Authorization
internal import Encryption
internal import Manifests
internal import ObjectClient
internal import Primitives
internal import Serialization
internal import SnapshotFile

/// The result of `diff` or `validate` that has exit code 1. Their failures have exit code 2.
struct CheckFailed: Error {
  static let commands = ["diff", "validate"]
}

struct Diff: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff",
    abstract: "Shows what applying Kubernetes manifests would change.",
    usage: "keelsonctl diff [options] -f <file|folder|->",
    discussion: """
      It makes the same plan as 'apply', and writes nothing. The values of Secrets are hidden. If \
      roles or bindings change, comments at the end say who gains and loses which rights. As \
      with kubectl, the exit code is 0 without differences, 1 with some, and 2 after an error.

      Example:
        keelsonctl diff -R -f manifests/ --applyset shop --prune
        keelsonctl diff -f shop.yaml --snapshot yesterday.db
      """)

  @OptionGroup var input: InputOptions
  @OptionGroup var pruning: PruneOptions

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Compare with a snapshot instead of a server.", valueName: "file"),
    completion: .file())
  var snapshot: String?

  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup var encryption: EncryptionOptions
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    var query = try input.query().merging(pruning.query()) { $1 }
    (query["atomic"], query["diff"], query["dryRun"]) = (
      "\(pruning.applyset != nil)", "true", "All"
    )
    let files = try input.files(for: "diff")
    let target = try snapshot.map(target) ?? ApplyTarget(kube, encryption, global)

    let report = ApplyReport(listsObjects: false, files: files)
    let summary = try await target.apply(files, query, report: report).summary
    if summary.failed > 0 { throw Failure(.error, "\(counted(summary.failed, "object")) failed") }
    if !report.accessChanges.isEmpty {
      let source: any ReviewSource =
        switch target {
        case .store(let store, _, _): StoreReviewSource(store)
        case .api(let client): APIReviewSource(client: client)
        }
      Output.write(try await ClusterAccess(source).effects(of: report.accessChanges))
    }
    if report.hasDifferences { throw CheckFailed() }
  }

  private func target(snapshot path: String) throws -> ApplyTarget {
    guard kube.kubeconfig == nil else {
      throw Failure.badArguments("--snapshot cannot be combined with --kubeconfig")
    }
    let keys = try encryption.keys()
    do {
      let records = try BackupStates(records: SnapshotReader(FileAccess(path: path)).forEachRecord)
        .records(at: [keys.prefix.root, ApplySetKeys.prefix], revision: nil) { _ in true }
      return .store(
        StagedStore(holding: records.map(keys.readable)), root: keys.prefix.root, user: "")
    } catch { throw Failure(.error, "\(path): \(error)") }
  }
}
