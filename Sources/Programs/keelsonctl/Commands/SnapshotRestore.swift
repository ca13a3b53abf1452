internal import ArgumentParser
internal import EtcdReplay
internal import Member
internal import Primitives
internal import SnapshotFile

struct SnapshotRestore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract:
      "Creates a data directory from a snapshot of Keelson or etcd, or from etcd's own data"
      + " directory.",
    usage: "keelsonctl snapshot restore <filename|etcd-dir> --data-dir <dir> [options]",
    discussion: """
      The source is a snapshot file, or the data directory of an etcd that is not running. From a \
      directory, the command also reads etcd's log, so every acknowledged write is there. If etcd \
      had several members, use the directory of the last leader.

      The new directory belongs to a new cluster. To restore a cluster of several members, run \
      this command for each of them with the same file and the same --initial-cluster, and then \
      start them together.

      The command raises the revision, and marks the history before it as compacted. So clients \
      notice that the store has changed, and read everything again. If no client has seen data \
      that is newer than the snapshot, you can keep revisions and history with \
      --bump-revision 0 --mark-compacted=false.

      Credentials that were revoked after the snapshot was taken are valid again. The command \
      lists what to repeat.

      Example:
        keelsonctl snapshot restore backup.db --data-dir ./data
        keelsonctl snapshot restore /var/lib/etcd --data-dir /var/lib/keelson
        keelsonctl snapshot restore backup.db --data-dir ./data --name m1 \\
          --initial-advertise-peer-urls http://10.0.0.1:2380 \\
          --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380
      """)

  @Argument(
    help: ArgumentHelp("The file, or the data directory of an etcd.", valueName: "filename"))
  var words: [String] = []

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The directory to create (default: <name>.etcd).", valueName: "dir"))
  var dataDir: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The directory for the log (default: in the data directory).", valueName: "dir"))
  var walDir: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The directory with etcd's log (default: in its data directory).", valueName: "dir"))
  var sourceWalDir: String?

  @Option(parsing: .unconditional, help: ArgumentHelp("The member's name.", valueName: "name"))
  var name = "default"

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("The member's peer URLs.", valueName: "urls"))
  var initialAdvertisePeerUrls = "http://localhost:2380"

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "The members of the new cluster (default: only this one).", valueName: "name=url,…")
  )
  var initialCluster: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("A unique token for the cluster.", valueName: "token"))
  var initialClusterToken = "etcd-cluster"

  @Flag(help: "Accept a file without a hash, such as a copy from a data directory.")
  var skipHashCheck = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Raise the revision by exactly this much (default: above all earlier revisions).",
      valueName: "count"))
  var bumpRevision: Int64?

  @Flag(inversion: .prefixedNo, help: "Mark everything up to the new revision as compacted.")
  var markCompacted = RestoreOptions().marksCompacted

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count == 1 else {
      throw Failure.badArguments("snapshot restore requires exactly one argument")
    }
    let options = try restoreOptions()
    let directory = dataDir ?? name + ".etcd"
    let result: RestoreResult
    do {
      result = try DataDirectory.create(at: directory, from: source(), options: options)
    } catch let error as SnapshotError {
      var hint = ""
      if case .badHash = error {
        hint = "; a file that was copied from a data directory needs --skip-hash-check"
      }
      throw Failure(.error, "\(words[0]): \(error)\(hint)")
    }
    let replayed =
      result.replayed == 0 ? "" : " and \(result.replayed) entries of the log behind them"
    Output.write(
      "restored \(result.records) records\(replayed) at revision \(result.revision) to"
        + " \(directory), "
        + "member \(result.member) of cluster \(result.cluster)\n")
    if options.jumpsAtStart {
      Output.writeError(
        "note: the cluster raises the revision at its first start, above all that clients have seen\n"
      )
    }
    Output.writeError(Self.revocationWarning)
  }

  private static let revocationWarning = """
    warning: credentials that were revoked after this data was saved are valid again. Before clients connect, repeat:
      - keelsonctl kube revoke, and keelsonctl kube rotate-token-key --keep 0
      - deletions of ServiceAccounts, token Secrets and RBAC bindings, and changes of roles
      - changes of etcd users, passwords and roles, and keelsonctl auth enable

    """

  /// Opens the snapshot file or etcd data directory.
  private func source() throws -> RestoreSource {
    guard EtcdDirectory.isOne(words[0]) else {
      if sourceWalDir != nil {
        throw Failure.badArguments(
          "--source-wal-dir belongs to a data directory of etcd, and \(words[0]) is none")
      }
      return try RestoreSource(
        SnapshotReader(
          FileAccess(path: words[0]), integrity: skipHashCheck ? .skipped : .required))
    }
    let etcd = try EtcdDirectory(path: words[0], walPath: sourceWalDir)
    if let torn = etcd.tornTail {
      Output.writeError("note: the log ends in a record that was not written to its end: \(torn)\n")
    }
    if etcd.uncommittedCount > 0 {
      Output.writeError(
        "note: \(etcd.uncommittedCount) entries at the log's end are left out, because this member"
          + " did not "
          + "know them to be committed; one of the other members' directories may have more\n")
    }
    return try RestoreSource(etcd)
  }

  private func restoreOptions() throws(Failure) -> RestoreOptions {
    var options = RestoreOptions()
    options.name = name
    options.peerURLs = initialAdvertisePeerUrls.split(separator: ",").map(String.init)
    do throws(MemberURLError) { _ = try MemberURL.reachable(options.peerURLs) } catch {
      throw .badArguments("--initial-advertise-peer-urls: \(error)")
    }
    options.clusterToken = initialClusterToken
    options.logDirectory = walDir
    options.marksCompacted = markCompacted
    guard bumpRevision ?? 0 >= 0 else {
      throw .badArguments("--bump-revision must not be negative")
    }
    options.bumpRevision = bumpRevision
    if let initialCluster {
      do throws(InitialClusterError) {
        options.initialMembers = try InitialMember.cluster(
          initialCluster.split(separator: ",").map(String.init), with: name, at: options.peerURLs)
      } catch { throw .badArguments(error.description) }
    }
    return options
  }
}
