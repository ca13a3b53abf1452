internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonJobs
internal import KeelsonLinuxEnvironment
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
    let opened = try archive.open()
    let catalogs = try opened.catalogs(only: archive.timelineID()).filter {
      backup == nil || $0.backupObjects["\(backup ?? "").json"] != nil
    }
    guard let catalog = catalogs.first else {
      throw Failure(.error, "there is no full backup \(backup ?? "")")
    }
    guard catalogs.count == 1 else {
      throw Failure(
        .error,
        "there are several timelines; choose one with --timeline:" + Archive.describe(catalogs))
    }
    var plan = PrunePlan(everythingIn: catalog)
    if let policy {
      if let warning = opened.clockWarning {
        throw Failure(.error, "nothing was deleted, because \(warning)")
      }
      if catalog.drills.last?.hasPassed == false || catalog.marks.contains(.shared) {
        let reason =
          catalog.marks.contains(.shared)
          ? "two stores have written this timeline" : "the last restore drill failed"
        throw Failure(
          .error, "nothing was deleted, because \(reason); --backup and --all still delete")
      }
      plan = PrunePlan(catalog, policies: ["": policy], fallback: "", isGradual: false)
    } else if let backup {
      if let named = catalog.backups.first(where: { $0.id == backup }), !catalog.canSpare(named) {
        throw Failure(
          .error,
          "the newest state cannot be restored without \(named.id): create another backup first, or delete the timeline with --all"
        )
      }
      plan = PrunePlan(backup: backup, in: catalog)
      if plan.backups.contains(where: catalog.isOnlyBase) {
        Output.writeError(
          "warning: the changes up to the next full backup cannot be restored without \(backup)\n")
      }
    }
    for id in plan.backupIDs {
      Output.write(styled: Palette.standardOutput.change("- \(id)") + "\n")
    }
    let summary =
      "\(counted(plan.backupIDs.count, "full backup")) and \(counted(plan.segments.count, "segment")), \(ByteCount.text(plan.byteCount))"
    if dryRun { return Output.write("would delete \(summary)\n") }
    if !yes, policy == nil || !plan.backupIDs.isEmpty || plan.byteCount > 0 {
      try Confirmation.ask("Delete \(summary)?")
    }
    try opened.delete(plan)
    if policy != nil {
      try opened.deleteAbandoned(
        in: catalog, now: LinuxClock().wallTime())
    }
    let rest = try opened.catalog(of: catalog.timeline, previous: catalog)
    guard plan.backupIDs.allSatisfy({ rest.backupObjects[$0 + ".data"] == nil }),
      Set(rest.segments).isDisjoint(with: plan.segments)
    else {
      throw Failure(
        .error, "\(opened.target) accepted the deletions, but still lists some of the objects")
    }
    Output.write("deleted \(summary)\n")
    if let warning = opened.versioningWarning { Output.writeError("warning: \(warning)\n") }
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
