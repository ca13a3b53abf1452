internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonBackupTasks
internal import KeelsonJobs
internal import KeelsonPrimitives

struct BackupPrune: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prune",
    abstract: "Deletes old backups, one backup, or a whole timeline.",
    usage: """
      keelsonctl backup prune --backup-target <url> [--timeline <id>] --backup-retention <count|age> [--backup-thinning <rules>]
             keelsonctl backup prune --backup-target <url> --backup <id>
             keelsonctl backup prune --backup-target <url> --timeline <id> --all
      """,
    discussion: """
      A cluster prunes its own timeline after each backup. Use this command for manual backups, \
      which retention never deletes, and for the timelines that restores have left behind. It \
      shows what it would delete, and asks first.
      """,
    examples: ["keelsonctl backup prune --backup-target s3://b/prod --backup-retention 14d"])

  @OptionGroup var archive: ArchiveOptions

  @Option(
    name: .customLong("backup-retention"), valueName: "count|age",
    help: "Keep this many scheduled backups, or this much time before the newest, such as 14d.")
  var retention: String?

  @Option(
    name: .customLong("backup-thinning"), valueName: "rules",
    help: "Also keep older ones, as in hourly=24,daily=7,weekly=4.")
  var thinning: String?

  @Option(valueName: "id", help: "Delete this full backup.")
  var backup: String?

  @Flag(help: "Delete everything of the timeline.")
  var all = false

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(name: [.customShort("y"), .long], help: "Do not ask.")
  var yes = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let policy = try policy()
    guard [policy != nil, backup != nil, all].count(where: \.self) == 1 else {
      throw Failure.badArguments("backup prune needs one of --backup-retention, --backup and --all")
    }
    if all, archive.timeline == nil { throw Failure.badArguments("--all needs --timeline") }

    let scope: BackupPruning.Scope =
      if let policy { .expired(policy) } else if let backup { .backup(backup) } else { .everything }
    let pruning = try BackupPruning(scope, in: archive.open(), timeline: archive.timelineID())
    for id in pruning.plan.backupIDs {
      Output.write(styled: Palette.standardOutput.change("- \(id)") + "\n")
    }
    if dryRun { return Output.write("would delete \(pruning.summary)\n") }
    if !yes, policy == nil || !pruning.plan.backupIDs.isEmpty || pruning.plan.byteCount > 0 {
      try Confirmation.ask("Delete \(pruning.summary)?")
    }
    try pruning.run()
  }

  private func policy() throws(Failure) -> RetentionPolicy? {
    guard let retention else {
      if thinning != nil { throw .badArguments("--backup-thinning needs --backup-retention") }
      return nil
    }
    guard
      let parsed = BackupRetention(
        retention, seconds: GoSyntax.duration(retention)?.components.seconds)
    else {
      throw .badArguments(
        "--backup-retention \"\(retention)\" is neither a number of backups nor a duration such as 14d"
      )
    }
    guard let policy = RetentionPolicy(parsed, thinning: thinning ?? "") else {
      throw .badArguments(
        "--backup-thinning must be like hourly=24,daily=7,weekly=4, and needs a --backup-retention other than 0"
      )
    }
    return policy
  }
}
