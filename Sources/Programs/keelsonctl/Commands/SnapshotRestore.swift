internal import ArgumentParser
internal import KeelsonBackupTasks
internal import KeelsonMember
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput

struct SnapshotRestore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract:
      "Creates a data directory from a snapshot of Keelson or etcd, or from etcd's own data"
      + " directory.",
    usage: "keelsonctl snapshot restore <filename|etcd-dir> --data-dir <dir> [options]",
    discussion: """
      \(SnapshotInput.help) From a data directory, the command also reads etcd's whole log. \
      The directory of one of several members may lack acknowledged writes, and needs \
      --allow-missing-writes. To move from etcd, start keelson on each member's directory instead.

      The new directory belongs to a new cluster. To restore a cluster of several members, stop \
      all of them, run this command for each with the same file, and then start them with their \
      usual flags. If those lack --initial-cluster, give it to this command.

      The command raises the revision, and marks the history before it as compacted. So clients \
      notice that the store has changed, and read everything again. If no client has seen data \
      that is newer than the snapshot, you can keep revisions and history with \
      --bump-revision 0 --mark-compacted=false.

      A snapshot knows nothing of later events, so credentials that were revoked after it was \
      saved are valid again. \(RestoreAdvice.repetitionHelp)

      Example:
        keelsonctl snapshot restore backup.db --data-dir ./data
        keelsonctl snapshot restore /var/lib/etcd --data-dir /var/lib/keelson
        keelsonctl snapshot restore backup.db --data-dir ./data --name m1 \\
          --initial-advertise-peer-urls http://10.0.0.1:2380 \\
          --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380
      """)

  @Argument(
    help: ArgumentHelp("The file, or the data directory of an etcd.", valueName: "filename"),
    completion: .file())
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var snapshot: String?

  mutating func validate() { words += [snapshot].compactMap(\.self) }

  @OptionGroup var member: RestoredMemberOptions

  @Option(
    valueName: "dir", help: "The directory with etcd's log (default: in its data directory).",
    completion: .directory)
  var sourceWalDir: String?

  @Flag(help: "Accept a file whose hash is wrong.")
  var skipHashCheck = false

  @Flag(help: "Accept the data directory of one of etcd's several members.")
  var allowMissingWrites = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let restored = member.restored
    try restored.markingFailure {
      try words.require(count: 1, or: "snapshot restore requires exactly one argument")
      try restored.restore(fromSnapshot: source, named: words[0])
    }
  }

  private func source() throws -> RestoreSource {
    if sourceWalDir != nil, !EtcdDirectory.isOne(words[0]) {
      throw Failure.badArguments(
        "--source-wal-dir belongs to a data directory of etcd, and \(words[0]) is none")
    }
    var options = SnapshotInput.Options(skipsHashCheck: skipHashCheck)
    options.logDirectory = sourceWalDir

    let input = try SnapshotInput(words[0], options)
    if let doubt = input.doubt, !allowMissingWrites {
      throw Failure(
        .error,
        "\(input.name): \(doubt). Nothing was restored. To move from etcd, start keelson in its place"
          + " on each member's directory. To restore nevertheless, take the directory with the"
          + " highest term and then index, and add --allow-missing-writes")
    }
    input.printNotes()
    return try input.restoreSource()
  }
}
