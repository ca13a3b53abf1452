internal import ArgumentParser
internal import KeelsonBackupTasks
internal import KeelsonEncryption

struct BackupVerify: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Reads all backups in a target, and names every object that is damaged or missing.",
    usage: "keelsonctl backup verify [--backup-target <url>] [options]",
    discussion: """
      The command decrypts and decodes each full backup and the changes after it, and checks that \
      no revision is missing. It writes nothing. If there is a problem, the exit code is 1.

      With --encryption-provider-config, it also checks that this file reads every state that can \
      be restored. Use it to test the copies of the key files that you keep for a disaster.
      """,
    examples: ["keelsonctl backup verify --backup-target s3://b/prod --backup-key-file key"])

  @OptionGroup var archive: ArchiveOptions

  @Option(valueName: "id", help: "Only this full backup, and the changes after it.")
  var backup: String?

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let opened = try await archive.completed(by: global).open()
    // The server's variable does not count: members may drop a key that only backups need.
    let keys = encryption.encryptionProviderConfig == nil ? .none : try encryption.keys()
    try opened.verify(timeline: archive.timelineID(), backup: backup, with: keys) {
      Output.write($0)
    }
  }
}
