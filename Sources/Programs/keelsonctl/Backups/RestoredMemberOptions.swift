internal import ArgumentParser
internal import KeelsonBackupTasks
internal import KeelsonEncryption
internal import KeelsonLinuxEnvironment
internal import KeelsonMember

/// The flags that describe the member that a restore creates.
struct RestoredMemberOptions: ParsableArguments {
  @Option(
    valueName: "dir", help: "The directory to create (default: <name>.etcd).",
    completion: .directory)
  var dataDir: String?

  @Option(
    valueName: "dir", help: "The directory for the log (default: as in the member's settings).",
    completion: .directory)
  var walDir: String?

  @Option(valueName: "name", help: "The member's name.")
  var name = "default"

  @Option(valueName: "urls", help: "The member's peer URLs.")
  var initialAdvertisePeerUrls = "http://localhost:2380"

  @Option(
    valueName: "name=url,…",
    help: "The members of the new cluster (default: from the member's settings).")
  var initialCluster: String?

  @Option(valueName: "token", help: "A unique token for the cluster.")
  var initialClusterToken = "etcd-cluster"

  @Option(
    valueName: "count",
    help: "Raise the revision by exactly this much (default: above all earlier revisions).")
  var bumpRevision: Int64?

  @Flag(inversion: .prefixedNo, help: "Mark everything up to the new revision as compacted.")
  var markCompacted = RestoreOptions().marksCompacted

  @OptionGroup var encryption: EncryptionOptions

  @Flag(help: "Restore even if the encryption keys cannot read the data.")
  var skipKeyCheck = false

  var directory: String { dataDir ?? name + ".etcd" }

  mutating func validate() { MemberSettings.allow(ifOf: directory) }

  var restored: RestoredMember {
    let settings = MemberEnvironment(of: directory, Session.environment)
    var member = RestoredMember(in: directory, settings: settings)
    member.name = name
    member.peerURLs = initialAdvertisePeerUrls.split(separator: ",").map(String.init)
    member.initialCluster = initialCluster
    member.clusterToken = initialClusterToken
    member.logDirectory = walDir
    member.bumpRevision = bumpRevision
    member.marksCompacted = markCompacted
    member.startScript = MemberSettings.startScript
    member.mayBeMisplaced = dataDir == nil && MemberSettings.ownTarget != nil && settings == nil
    member.keys = { try keys(isOwn: settings != nil) }
    return member
  }

  private func keys(isOwn: Bool) throws(Failure) -> EncryptionKeys {
    // A pod of the chart has no way to add a flag.
    if skipKeyCheck || Subprocess.environment["KEELSONCTL_SKIP_KEY_CHECK"] == "true" {
      return .none
    }
    // The keys of this machine's member say nothing about a copy for another place.
    return try encryption.keys(environment: isOwn ? Session.environment : Subprocess.environment)
  }
}
