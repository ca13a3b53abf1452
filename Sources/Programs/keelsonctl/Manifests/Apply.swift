internal import ArgumentParser
internal import Environment
internal import LinuxEnvironment
internal import Manifests
internal import Primitives

struct Apply: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply",
    abstract: "Applies Kubernetes manifests, all or nothing if you wish.",
    usage: "keelsonctl apply [options] -f <file|folder|->",
    discussion: """
      With --kubeconfig, a member applies the objects as that user. Otherwise they are written \
      through the etcd API, with the same defaults and validation. Their order in the files does \
      not matter. If some have errors, the exit code is 1, and the others are written, unless \
      --atomic is given.

      An object that already exists is merged as by kubectl. Fields in the manifest get its \
      values. Fields that were in the manifest last time, and are not in it now, are removed. All \
      other fields stay.

      --prune deletes objects that were applied before and are no longer in the files: those of \
      the --applyset, or those with the labels of --selector in the namespaces of the files. \
      After an error, or without any object, it deletes nothing.

      Example:
        keelsonctl apply -f shop.yaml
        keelsonctl apply -R -f manifests/ --atomic --kubeconfig ~/.kube/config
        keelsonctl apply -k overlays/production --applyset shop --prune
        kubectl create ns shop --dry-run=client -o yaml | keelsonctl apply -f -
      """)

  @OptionGroup var input: InputOptions

  @Flag(help: "Write everything in one transaction, or nothing.")
  var atomic = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(help: "Show what changes in each object. The values of Secrets are hidden.")
  var diff = false

  @OptionGroup var pruning: PruneOptions

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("How many objects to write at the same time.", valueName: "number"))
  var concurrency = "16"

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var server: ServerOptions
  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.isEmpty else {
      throw Failure.badArguments("apply command accepts no arguments: name files with -f")
    }
    guard let concurrency = Int(concurrency), (1...1024).contains(concurrency) else {
      throw Failure.badArguments("--concurrency must be a number from 1 to 1024")
    }
    let isAtomic = atomic || pruning.applyset != nil
    var query = try input.query().merging(pruning.query()) { $1 }
    (query["atomic"], query["diff"]) = ("\(isAtomic)", "\(diff)")
    query["dryRun"] = dryRun ? "All" : nil

    let files = try input.files(for: "apply")
    let suffix = dryRun ? " (dry run)" : ""
    let target = try await server.open(global.connection, for: dryRun ? nil : .unconfirmed)
    let (summary, version) = try await target.apply(
      files, query, concurrency: concurrency, report: ApplyReport(suffix: suffix, files: files))
    if isAtomic { try summary.checkAtomic() }
    Output.write("\(summary.text)\(version.map { "; version \($0)" } ?? "")\(suffix)\n")
    if summary.failed > 0 { throw Failure(.error, "") }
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
