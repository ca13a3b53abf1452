internal import ArgumentParser
internal import KeelsonCredentials
internal import KeelsonEncryption
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonSourceClients

struct KubeReencrypt: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reencrypt",
    abstract: "Rewrites objects under the current key, and says which old keys are still needed.",
    usage: "keelsonctl kube reencrypt --encryption-provider-config <file> [options]",
    discussion: """
      Run it when all members write with the new key. It rewrites each value that has another \
      key, including the cluster's own keys, without changing the object. You can interrupt it, \
      and run it again. If a value cannot be rewritten, the exit code is 1.

      It then looks for old keys in the store's history, and in the backups of --backup-target and \
      --snapshot, which it reads completely.

      Example:
        keelsonctl kube reencrypt --encryption-provider-config encryption.yaml
        keelsonctl kube reencrypt --encryption-provider-config encryption.yaml \\
          --dry-run --backup-target s3://backups/prod
      """)

  @Flag(help: "Only count and report.")
  var dryRun = false

  @Option(
    valueName: "file", help: "Also look for old keys in this snapshot file; may be repeated.",
    completion: .file())
  var snapshot: [String] = []

  @OptionGroup var archive: ArchiveOptions

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "kube reencrypt command takes no arguments")
    let keys = try encryption.keys()
    if !keys.isConfigured {
      throw Failure.badArguments("kube reencrypt command needs --encryption-provider-config")
    }
    guard keys.outages.isEmpty else {
      throw Failure(.error, "the current KMS key is not known")
    }
    let hasTarget = archive.target != nil || ArchiveOptions.configuredTarget != nil
    var target = hasTarget ? try archive.open() : nil
    let store = try await KeelsonStore(global, keys, toWrite: true)
    do {
      let failures = try await Reencryption(in: store, isDryRun: dryRun).run()
      var usage = KeyUsage(keys)
      try await usage.addStore(store.client)
      // The local archive has old values too. If it cannot be read here, the report says so.
      if !hasTarget { target = await archive.localArchive(of: store.client) }
      if let target { try usage.add(target, only: archive.timelineID()) }
      for path in snapshot {
        try usage.add(BackupHistory(snapshotArgument: path), as: ByteString(path))
      }
      Output.write(usage.report)
      if !dryRun { Output.writeError(KeyUsage.reminder) }
      if failures > 0 { throw Failure(.error, "\(counted(failures, "value")) cannot be rewritten") }
    } catch let failure as StoreFailure { throw Failure(ofStore: failure) }
  }
}
