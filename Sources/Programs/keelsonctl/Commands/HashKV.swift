internal import ArgumentParser
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct HashKV: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hashkv",
    abstract: "Prints the hash of the history in a snapshot file.",
    usage: "keelsonctl hashkv <filename> [options]",
    discussion: """
      The hash is the same as that of 'endpoint hashkv' for a server with the same data. The \
      command also prints the revision up to which it has hashed, and the last compacted revision \
      (-1 if there is none).

      The file can also be the database of an etcd that is not running (member/snap/db).
      """,
    examples: ["keelsonctl hashkv backup.db --rev 1000"])

  @Argument(help: ArgumentHelp("The file.", valueName: "filename"), completion: .file())
  var words: [String] = []

  @Option(valueName: "revision", help: "Only the history up to this revision. 0 means all.")
  var rev: Int64 = 0

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "hashkv requires exactly one argument")
    guard rev >= 0 else { throw Failure.badArguments("--rev must not be negative") }
    let session = try Session(global, tables: true, messages: false)
    let found: SnapshotHash
    do {
      let reader = try SnapshotReader(FileAccess(path: words[0]), integrity: .present)
      found = try SnapshotHash(of: reader, at: Revision(rev))
    } catch {
      throw Failure(.error, "\(words[0]): \(error)")
    }
    try session.print(
      .fileHash(
        CommandResult.FileHash(
          hash: found.hash, revision: found.revision.rawValue,
          compactRevision: found.compacted == .zero ? -1 : found.compacted.rawValue)))
  }
}
