internal import ArgumentParser
internal import Glibc
internal import KeelsonBackupTasks
internal import KeelsonClient
internal import KeelsonDescriptors
internal import KeelsonEtcdProtocol
internal import KeelsonMember
internal import KeelsonPrimitives
internal import SwiftProtobuf

struct Defrag: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "defrag",
    abstract: "Defragments members, to free the disk space of deleted data.",
    usage: "keelsonctl defrag [options]",
    discussion: """
      Keelson also does this by itself, but later. The command waits until each member has \
      freed the space, without a time limit unless you set --command-timeout. The member serves \
      requests meanwhile, and finishes even if the command is interrupted.

      With --data-dir, the command works on the files of a member that is not running.
      """,
    examples: [
      "keelsonctl defrag --cluster",
      "keelsonctl defrag --data-dir /var/lib/keelson",
    ])

  @OptionGroup var cluster: ClusterArguments

  @Option(
    valueName: "dir", help: "The data directory of a member that is not running.",
    completion: .directory)
  var dataDir: String?

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    if let dataDir {
      if cluster.cluster {
        throw Failure.badArguments(
          "--data-dir is for a stopped member, and cannot be combined with --cluster")
      }
      return try rewrite(dataDir)
    }
    let session = try Session(global, tables: true)
    let timeout: Timeout =
      global.connection.commandTimeout == nil ? .unlimited : .after(session.settings.commandTimeout)
    var failures = 0
    for endpoint in try await session.endpoints(ofCluster: cluster.cluster) {
      let begin = ContinuousClock.now
      do {
        let client = try session.settings.client(of: [endpoint])
        let response = try await client.defragment(timeout: timeout)
        let took = GoSyntax.text(ContinuousClock.now - begin)
        Output.write("Finished defragmenting etcd member[\(endpoint)]. took \(took)\n")
        // Standard output stays that of etcdctl, which scripts read.
        if let bytes = response.freedBytes {
          Output.writeError("Freed \(ByteCount.text(bytes)) of disk space.\n")
        }
      } catch {
        let took = GoSyntax.text(ContinuousClock.now - begin)
        Output.writeError(
          "Failed to defragment etcd member[\(endpoint)]. took \(took)."
            + " (\(Failure(error).message))\n"
        )
        failures += 1
      }
    }
    if failures > 0 { throw Failure(.error, "") }
  }

  private func rewrite(_ directory: String) throws {
    let begin = ContinuousClock.now
    do {
      FileModes.restrict()
      let member = directory + "/member"
      let sizes = try DirectoryOwner.keeping(of: member, in: [member]) {
        try DataDirectory.reclaim(at: directory)
      }
      Output.write(
        "Finished defragmenting directory \(directory). took \(GoSyntax.text(ContinuousClock.now - begin)), "
          + "\(sizes.before) bytes before and \(sizes.after) after\n")
    } catch let error as MemberError {
      let hasMember = unsafe access(directory + "/member", F_OK) == 0
      let advice: Advice = "Name the data directory, which contains the folder 'member'."
      throw Failure(.error, "\(error)", cause: error, advice: hasMember ? nil : advice)
    }
  }
}

extension DefragmentResponse {
  /// The disk space that the member has freed, if it reports that.
  fileprivate var freedBytes: Int64? {
    var fields = message
    fields.clearHeader()
    return (try? fields.serializedBytes() as Bytes).flatMap(FreedBytesField.read(from:))
  }
}
