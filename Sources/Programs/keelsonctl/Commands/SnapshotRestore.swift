internal import ArgumentParser
internal import KeelsonMember
internal import KeelsonPrimitives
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
      \(SnapshotInput.help) From a data directory, the command also reads etcd's log, so every \
      acknowledged write is there. If etcd had several members, use the directory of the last leader.

      The new directory belongs to a new cluster. To restore a cluster of several members, stop \
      all of them, run this command for each with the same file, and then start them with their \
      usual flags. If those lack --initial-cluster, give it to this command.

      The command raises the revision, and marks the history before it as compacted. So clients \
      notice that the store has changed, and read everything again. If no client has seen data \
      that is newer than the snapshot, you can keep revisions and history with \
      --bump-revision 0 --mark-compacted=false.

      A snapshot knows nothing of later events, so credentials that were revoked after it was \
      saved are valid again. \(RestoreAdvice.repetitionHelp)

      \(RestoreAdvice.help)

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

  @OptionGroup var member: RestoredMemberOptions

  @Option(
    valueName: "dir", help: "The directory with etcd's log (default: in its data directory).",
    completion: .directory)
  var sourceWalDir: String?

  @Flag(help: "Accept a file whose hash is wrong.")
  var skipHashCheck = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws { try member.markingFailure(restore) }

  private func restore() throws {
    try words.require(count: 1, or: "snapshot restore requires exactly one argument")
    var options = try member.restoreOptions()
    let directory = member.directory
    let result: RestoreResult
    let saved: RestoredMembership.Saved
    do {
      let meter = ProgressMeter()
      let source = Self.showingProgress(of: try source(), on: meter)
      let voters = SavedVoters(ofSnapshot: source.members)
      saved = .init(
        voters: voters?.list, ids: Set(source.members.map(\.id)), voterIDs: voters?.idsByURLs ?? [:]
      )
      try member.chooseMembers(&options, saved)
      result = try member.create(options, keys: member.keys()) { check in
        defer { meter.clear() }
        return try DataDirectory.create(
          at: directory, from: check.inspecting(source), options: options)
      }
    } catch let error as SnapshotError {
      throw Failure(.error, "\(words[0]): \(error)")
    }
    let replayed =
      result.replayed == 0 ? "" : " and \(result.replayed) entries of the log behind them"
    Output.write(
      "restored \(result.records) records\(replayed) at revision \(result.revision) to"
        + " \(directory), "
        + "member \(result.member) of cluster \(result.cluster)\n")
    member.printAdvice(options, saved)
  }

  private static func showingProgress(of source: RestoreSource, on meter: ProgressMeter)
    -> RestoreSource
  {
    var shown = source
    shown.forEachRecord = { body in
      var count = 0
      try source.forEachRecord { record in
        count += 1
        meter.show("restoring record \(count)")
        return try body(record)
      }
    }
    return shown
  }

  private func source() throws -> RestoreSource {
    if sourceWalDir != nil, !EtcdDirectory.isOne(words[0]) {
      throw Failure.badArguments(
        "--source-wal-dir belongs to a data directory of etcd, and \(words[0]) is none")
    }
    var options = SnapshotInput.Options(skipsHashCheck: skipHashCheck)
    options.logDirectory = sourceWalDir

    return try SnapshotInput(argument: words[0], options).restoreSource()
  }
}
