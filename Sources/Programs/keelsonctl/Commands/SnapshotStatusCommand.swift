internal import ArgumentParser
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput

struct SnapshotStatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows the hash, revision, number of keys and size of a snapshot file.",
    usage: "keelsonctl snapshot status <filename>",
    examples: ["keelsonctl snapshot status backup.db -o table"])

  @Argument(help: ArgumentHelp("The file.", valueName: "filename"), completion: .file())
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var snapshot: String?

  mutating func validate() { words += [snapshot].compactMap(\.self) }

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "snapshot status requires exactly one argument")
    let session = try Session(global, tables: true, messages: false)
    // As in etcdutl, the hash at the end is not checked.
    let input = try SnapshotInput(argument: words[0], .init(skipsHashCheck: true))
    let status = try input.naming { try SnapshotStatus(of: input.reader().database) }
    try session.print(
      .snapshot(
        CommandResult.Snapshot(
          hash: status.hash, revision: status.revision.rawValue,
          totalKeys: Int64(status.totalKeys), totalBytes: status.totalSize,
          version: status.version)))
  }
}
