internal import ArgumentParser
internal import Glibc
internal import KeelsonClient
internal import KeelsonPrimitives
internal import KeelsonStoreMigration
internal import Synchronization

struct MakeMirror: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "make-mirror",
    abstract: "Mirrors keys to another store.",
    usage: "keelsonctl make-mirror [options] <destination>",
    discussion: """
      The command first copies all keys. Then it copies every change, until you interrupt it. If \
      the other store is down, it waits. Every 30 seconds it prints how many keys it has written. \
      It does not copy leases, and it keeps the other store's own keys under /keelson/. Unlike \
      migrate-from, it does not pause that store's controllers.

      If a key is deleted while the command is not running, it stays in the copy. To remove such \
      keys, start the command again with --prune. Or use --rev with the revision that the command \
      prints when you interrupt it: then it continues from there.
      """,
    examples: ["keelsonctl make-mirror --prefix /config/ --dest-prefix /copy/ 10.0.0.9:2379"])

  @Option(valueName: "prefix", help: "Only keys with this prefix (default: all).")
  var prefix = ""

  @Option(valueName: "prefix", help: "The prefix in the destination.")
  var destPrefix = ""

  @Flag(help: "Remove the prefix in the destination.")
  var noDestPrefix = false

  @Option(valueName: "revision", help: "Copy only changes, from this revision on.")
  var rev: Int64 = 0

  @Flag(
    help:
      "After copying, delete keys from the copy that the source does not have."
  )
  var prune = false

  @Option(valueName: "count", help: "Maximum number of changes in one transaction.")
  var maxTxnOps = 128

  @OptionGroup var destination: DestinationOptions

  @Argument(help: ArgumentHelp("The destination's endpoints.", valueName: "destination"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "make-mirror takes one destination argument")
    if noDestPrefix && !destPrefix.isEmpty {
      throw Failure.badArguments(
        "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one")
    }
    guard maxTxnOps > 0 else { throw Failure.badArguments("--max-txn-ops must be at least 1") }
    let session = try Session(global)
    let destination = try destination.client(at: words[0], global)
    let source = ArgumentText.bytes(prefix)
    let target =
      noDestPrefix ? [] : destPrefix.isEmpty ? source : ArgumentText.bytes(destPrefix)
    let mirror = try await Mirror(
      source: session.client, destination: destination, prefix: source, newPrefix: target,
      operationsMax: maxTxnOps)
    let reporter = Task {
      while (try? await Task.sleep(for: .seconds(30))) != nil {
        Output.write("\(mirror.written.load(ordering: .relaxed))\n")
      }
    }
    defer { reporter.cancel() }
    let interruption = TerminationSignals()
    let work = Task {
      let revision = rev > 0 ? Revision(rev - 1) : try await mirror.copyAll(prunes: prune)
      try await mirror.follow(after: revision)
    }
    let watcher = Task {
      let signal = await interruption.wait()
      if let next = mirror.nextRevision { Output.writeError("go on with --rev \(next)\n") }
      // Re-raise the signal, so that the process terminates with the usual status.
      _ = Glibc.signal(signal.number, SIG_DFL)
      _ = kill(getpid(), signal.number)
    }
    defer { watcher.cancel() }
    try await work.value
  }
}
