internal import ArgumentParser
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput

struct HashKV: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hashkv",
    abstract: "Prints the hash of the history in a snapshot file.",
    usage: "keelsonctl hashkv <filename> [options]",
    discussion: """
      The hash is the same as that of 'endpoint hashkv' for a server with the same data. The \
      command also prints the revision up to which it has hashed, and the last compacted revision \
      (-1 if there is none).

      \(SnapshotInput.help)
      """,
    examples: ["keelsonctl hashkv backup.db --rev 1000"])

  @Argument(help: ArgumentHelp("The file.", valueName: "filename"), completion: .file())
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var snapshot: String?

  mutating func validate() { words += [snapshot].compactMap(\.self) }

  @Option(valueName: "revision", help: "Only the history up to this revision. 0 means all.")
  var rev: Int64 = 0

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "hashkv requires exactly one argument")
    guard rev >= 0 else { throw Failure.badArguments("--rev must not be negative") }
    let session = try Session(global, tables: true, messages: false)
    let input = try SnapshotInput(argument: words[0])
    let found = try input.naming { try SnapshotHash(of: input.reader(), at: Revision(rev)) }
    try session.print(
      .fileHash(
        CommandResult.FileHash(
          hash: found.hash, revision: found.revision.rawValue,
          compactRevision: found.compacted == .zero ? -1 : found.compacted.rawValue)))
  }
}
