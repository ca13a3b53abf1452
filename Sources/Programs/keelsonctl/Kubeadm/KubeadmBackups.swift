internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonKubeadm
internal import KeelsonLinuxEnvironment
internal import KeelsonRecovery
internal import KeelsonStoredObjects

/// The flags that give a node access to a backup target.
struct TargetAccessOptions: ParsableArguments {
  @Option(valueName: "file", help: "The file with the backups' keys.", completion: .file())
  var backupKeyFile: String?

  @Option(
    valueName: "file", help: "The bucket's credentials, in the format of ~/.aws/credentials.",
    completion: .file())
  var credentialsFile: String?

  func access(to target: String?) -> TargetAccess {
    var access = TargetAccess()
    access.target = target
    access.keyFile = backupKeyFile
    access.credentialsFile = credentialsFile
    access.environment = Subprocess.environment
    return access
  }
}

struct KubeadmSetUpBackups: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "set-up-backups",
    abstract: "Gives this node's member a backup target, and restarts it.",
    usage: "keelsonctl kubeadm set-up-backups [<target>] [options]",
    discussion: """
      The command checks the target, and writes keelson.env, the key and the credentials to the \
      folder with etcd's certificates. It uploads an encrypted copy of the cluster's CAs and keys, \
      restarts the member and kube-apiserver, and waits for a backup.

      Run it on each control plane node. The first run creates a key, and the others need that key \
      in --backup-key-file. The credentials can also come from AWS_ACCESS_KEY_ID and \
      AWS_SECRET_ACCESS_KEY, or from the machine's role. Without a target, the command keeps \
      the node's own.
      """,
    examples: [
      "keelsonctl kubeadm set-up-backups s3://backups/prod --credentials-file aws"
    ])

  @Argument(
    help: ArgumentHelp(
      "The target: s3://BUCKET/PREFIX?endpoint=URL&region=NAME.", valueName: "target"))
  var words: [String] = []

  @OptionGroup var access: TargetAccessOptions

  func run() async throws {
    guard words.count <= 1 else { throw Failure.usage("kubeadm set-up-backups takes one target") }
    try await BackupSetup(on: KubeadmNode(), access.access(to: words.first)).run()
  }
}

struct KubeadmUploadFiles: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "upload-files",
    abstract: "Updates the backup target's copy of the cluster's CAs, keys and other files.",
    usage: "keelsonctl kubeadm upload-files",
    discussion: """
      Run it after you have changed a CA, a service account key, the encryption configuration, \
      another file of the control plane, or the backup key. The copy is encrypted with that key.
      """,
    examples: ["keelsonctl kubeadm upload-files"])

  func run() async throws { try FileUpload(on: KubeadmNode()).run() }
}

struct KubeadmDownloadFiles: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "download-files",
    abstract: "Writes the backup target's copy of the cluster's files to a new folder.",
    usage: "keelsonctl kubeadm download-files <dir> [options]",
    discussion: """
      Use it on any machine, such as to get the encryption configuration for an old backup. The \
      folder then has the keys of the cluster's CAs, so delete it afterwards.
      """,
    examples: ["keelsonctl kubeadm download-files old --at 2026-01-31T12:00:00Z"])

  @Argument(help: ArgumentHelp("The folder to create.", valueName: "dir"), completion: .directory)
  var words: [String] = []

  @Option(
    valueName: "moment", help: "The copy that was current this long ago (7d), or at this time.")
  var at: String?

  @Option(valueName: "url", help: "The backup target (default: this node's).")
  var backupTarget: String?

  @OptionGroup var access: TargetAccessOptions

  func run() async throws {
    try words.require(count: 1, or: "kubeadm download-files needs a folder")
    var seconds = Int64.max
    if let at, case .time(let time) = RestorePoint(try PastMoment(at: at)) {
      seconds = time.seconds
    }
    try access.access(to: backupTarget).openArchive(on: KubeadmNode())
      .downloadClusterFiles(at: seconds, to: words[0])
  }
}
