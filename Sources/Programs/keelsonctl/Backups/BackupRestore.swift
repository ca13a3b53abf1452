internal import ArgumentParser
internal import KeelsonBackupTasks
internal import KeelsonLinuxEnvironment

struct BackupRestore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Creates a data directory from a backup target, at any moment that it covers.",
    usage: "keelsonctl backup restore [--backup-target <url>] --data-dir <dir> [options]",
    discussion: """
      The new directory belongs to a new cluster, which starts a new timeline. So it can use the \
      same target, and never changes the backups that it came from. To restore a cluster of \
      several members, run this command for each of them with the same flags, and then start them \
      together. If the original still runs, give --revision, so that all get the same state.

      On a member's machine, the command takes the target, the members, the log directory and the \
      keys from the member's settings. It stops if they do not fit the backup.

      Users who were revoked after the restored moment stay revoked, and a CA or token signing \
      keys that were replaced stay replaced. Bindings, roles, service accounts and etcd's users \
      come back as they were, and the command lists those that give access again.

      If the target has lost later changes, or with --allow-revoked, revoked credentials are \
      valid again. \(RestoreAdvice.repetitionHelp)
      """,
    examples: [
      "keelsonctl backup restore --backup-target s3://backups/prod --data-dir data",
      "keelsonctl backup restore --backup-target file:///b --data-dir data --at 10m",
    ])

  @OptionGroup var source: RestorePointOptions
  @OptionGroup var member: RestoredMemberOptions

  @Flag(help: "Also undo later revocations, and changes of the CA and the token signing keys.")
  var allowRevoked = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    var source = source
    let restored = member.restored
    do {
      try checkTargetIsClear()
      source.archive = try await source.archive.completed(by: global)
    } catch {
      try restored.markingFailure { throw error }
    }
    try restored.markingFailure {
      try restored.restore(fromBackup: source.plan, keepsRevocations: keepsRevocations)
    }
  }

  /// Throws if a flag names a server while only the member's settings name a target. That server
  /// may be another store, with other backups.
  private func checkTargetIsClear() throws(Failure) {
    let connection = global.connection
    guard connection.endpoints != nil || connection.discoverySrv != nil,
      source.archive.target == nil,
      Subprocess.environment["KEELSON_BACKUP_TARGET", default: ""].isEmpty,
      MemberSettings.variables["KEELSON_BACKUP_TARGET"]?.isEmpty == false
    else { return }

    let flag: String = connection.endpoints == nil ? "--discovery-srv" : "--endpoints"
    throw .badArguments(
      "\(flag) names a server, but \(member.directory) belongs to this machine's member: give"
        + " --backup-target, or leave out \(flag) to restore from the member's own target")
  }

  /// A pod of the chart has no way to add a flag.
  private var keepsRevocations: Bool {
    !allowRevoked && Subprocess.environment["KEELSONCTL_ALLOW_REVOKED"] != "true"
  }
}
