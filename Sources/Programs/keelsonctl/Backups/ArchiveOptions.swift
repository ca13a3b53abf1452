internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonS3
internal import KeelsonStoredObjects

/// The flags that select a backup target.
struct ArchiveOptions: ParsableArguments {
  @Option(
    valueName: "url",
    help: "The backup target: file:///PATH, or s3://BUCKET/PREFIX?endpoint=URL&region=NAME.")
  var target: String?

  @Option(valueName: "file", help: "The file with the backups' keys.", completion: .file())
  var keyFile: String?

  @Option(valueName: "id", help: "The timeline, if the target has several.")
  var timeline: String?

  @Flag(help: "Also read objects from before encryption was turned on.")
  var allowUnencrypted = false

  /// Opens the target. The server's environment variables stand in for missing flags.
  func open() throws -> Archive {
    let environment = Session.environment.filter { !$0.value.isEmpty }
    guard let text = target ?? environment["KEELSON_BACKUP_TARGET"] else {
      throw Failure.badArguments("--target is needed, or the variable KEELSON_BACKUP_TARGET")
    }
    let url: TargetURL
    do throws(BackupFailure) { url = try TargetURL(text) } catch {
      throw Failure.badArguments("--target: \(error)")
    }
    var keys = try ArchiveKeys(path: keyFile ?? environment["KEELSON_BACKUP_KEY_FILE"])
    keys.allowsUnencrypted = allowUnencrypted
    return Archive(
      AnnouncingTarget(try url.open(environment: environment) { TerminationSignals.hasArrived }),
      keys: keys)
  }

  func timelineID() throws(Failure) -> TimelineID? {
    guard let timeline else { return nil }
    guard let id = TimelineID(timeline) else {
      throw .badArguments(
        "--timeline must be 16 hexadecimal digits, as 'keelsonctl backup list' prints them")
    }
    return id
  }

  /// Returns the timeline under which a running store is archived, or nil if it has none.
  static func timeline(of client: StoreClient) async throws -> TimelineID? {
    guard let own = try await SnapshotSave.timeline(of: client) else { return nil }
    return ArchiveBranch.timeline(of: own, value: try await client.get(ArchiveBranch.key)?.value)
  }
}

/// The flags that select a state in a backup target.
struct RestorePointOptions: ParsableArguments {
  @OptionGroup var archive: ArchiveOptions

  @Option(valueName: "revision", help: "The state at this revision (default: the newest).")
  var toRevision: Int64?

  @Option(
    valueName: "time",
    help: "The state at this time, such as 2026-01-31T12:00:00Z, or so long ago, such as 10m.")
  var toTime: String?

  @Option(
    valueName: "id",
    help: "Start from this full backup (default: the nearest). Later changes are still applied.")
  var backup: String?

  /// Opens the target, and finds the objects that make up the state.
  func plan() throws -> (Archive, RestorePlan) {
    if toRevision != nil, toTime != nil {
      throw Failure.badArguments("--to-revision and --to-time exclude each other")
    }
    if toRevision ?? 1 < 1 { throw Failure.badArguments("--to-revision must be positive") }
    let point = RestorePoint(
      try toRevision.map { .revision(Revision($0)) }
        ?? toTime.map { try PastMoment(at: $0, flag: "--to-time") })
    let opened = try archive.open()
    defer { opened.warnOfClock() }
    let plan = try opened.plan(to: point, in: archive.timelineID(), from: backup)
    if let warning = plan.lagWarning {
      Output.writeError("warning: \(warning)\n")
    }
    // A user who names only a backup may expect its state, without a mistake that followed it.
    if backup != nil, point == .latest, !plan.segments.isEmpty {
      Output.writeError(
        "warning: the changes after the full backup \(plan.base.id) are applied too, up to"
          + " revision \(plan.end.revision) of \(plan.endTime.text). For the state of that backup,"
          + " add --to-revision \(plan.base.position.revision)\n")
    }
    return (opened, plan)
  }
}

extension Archive {
  /// The archive with a cache in TMPDIR, so that several passes download each object once.
  var caching: Archive {
    var archive = self
    archive.cache = DownloadCache(directory: Session.environment["TMPDIR"] ?? "/tmp")
    return archive
  }

  func warnOfClock() { if let clockWarning { Output.writeError("warning: \(clockWarning)\n") } }
}
