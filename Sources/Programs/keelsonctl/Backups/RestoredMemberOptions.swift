internal import ArgumentParser
internal import Member

/// The flags that describe the member that a restore creates.
struct RestoredMemberOptions: ParsableArguments {
  @Option(
    valueName: "dir", help: "The directory to create (default: <name>.etcd).",
    completion: .directory)
  var dataDir: String?

  @Option(
    valueName: "dir", help: "The directory for the log (default: in the data directory).",
    completion: .directory)
  var walDir: String?

  @Option(valueName: "name", help: "The member's name.")
  var name = "default"

  @Option(valueName: "urls", help: "The member's peer URLs.")
  var initialAdvertisePeerUrls = "http://localhost:2380"

  @Option(
    valueName: "name=url,…",
    help: "The members of the new cluster (default: those in the flags of its first start).")
  var initialCluster: String?

  @Option(valueName: "token", help: "A unique token for the cluster.")
  var initialClusterToken = "etcd-cluster"

  @Option(
    valueName: "count",
    help: "Raise the revision by exactly this much (default: above all earlier revisions).")
  var bumpRevision: Int64?

  @Flag(inversion: .prefixedNo, help: "Mark everything up to the new revision as compacted.")
  var markCompacted = RestoreOptions().marksCompacted

  var directory: String { dataDir ?? name + ".etcd" }

  func restoreOptions() throws(Failure) -> RestoreOptions {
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

  /// Prints what the user must know before starting the member.
  func printNotes(_ options: RestoreOptions) {
    if options.initialMembers.count < 2 {
      Output.writeError(
        "note: the first start takes the members of the new cluster, and so its IDs, from the server's flags\n"
      )
    }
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
}
