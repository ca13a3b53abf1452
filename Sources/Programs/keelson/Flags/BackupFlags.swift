internal import KeelsonArchive
internal import KeelsonEncryption
internal import KeelsonJobObjects
internal import KeelsonJobs
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonS3

/// Parses the flags for backups.
struct BackupFlags {
  /// The settings for snapshot files, or nil without `--backup-dir`.
  private(set) var snapshots: BackupSettings?
  /// The settings for the archive, or nil without `--backup-target`.
  private(set) var archive: ArchiveSettings?
  /// The URL of the archive, or an empty string. `TargetURL` accepts none that has credentials.
  let target: String
  let defaults: ScheduleDefaults
  /// Whether the objects of `keelson.dev` are served and obeyed.
  let hasJobObjects: Bool

  private static let archiveFlags = [
    "backup-key-file", "backup-schedule", "backup-time-zone", "backup-thinning", "backup-drill",
    "backup-upload-interval", "backup-spool-bytes",
  ]

  init(_ values: FlagValues, _ member: MemberConfiguration, _ encryption: StorageEncryption)
    throws(FlagError)
  {
    let folder = values.text("backup-dir")
    let target = values.text("backup-target")
    self.target = target
    for flag in ["backup-interval", "backup-retention"]
    where values.isGiven(flag) && folder.isEmpty && target.isEmpty {
      throw FlagError(
        description:
          "--\(flag) needs --backup-dir, the directory for the snapshots, or --backup-target")
    }
    for flag in Self.archiveFlags
    where values.isGiven(flag) && !values.text(flag).isEmpty && target.isEmpty {
      throw FlagError(description: "--\(flag) needs --backup-target")
    }
    let interval = values.nanoseconds("backup-interval")
    guard interval >= 1_000_000_000 else {
      throw Self.invalid("backup-interval", values, "at least 1s")
    }
    let text = values.text("backup-retention")
    guard
      let retention = BackupRetention(
        text, seconds: FlagValues.nanoseconds(parsing: text).map { $0 / 1_000_000_000 })
    else {
      throw Self.invalid(
        "backup-retention", values, "a number of files such as 28, or a duration such as 336h")
    }
    guard let policy = RetentionPolicy(retention, thinning: values.text("backup-thinning")) else {
      throw Self.invalid(
        "backup-thinning", values,
        "a list such as daily=7,weekly=4, with a --backup-retention other than 0,")
    }
    let cron = values.text("backup-schedule")
    do throws(BackupFailure) {
      defaults = try ScheduleDefaults(
        schedule: ByteString(cron.isEmpty ? "@every " + values.text("backup-interval") : cron),
        timeZone: ByteString(values.text("backup-time-zone")),
        retention: policy, drills: values.flag("backup-drill"))
    } catch { throw FlagError(description: "--backup-schedule or --backup-time-zone: \(error)") }
    hasJobObjects = values.isGiven("job-objects") ? values.flag("job-objects") : !target.isEmpty
    if !folder.isEmpty {
      snapshots = BackupSettings(
        folder: folder, intervalSeconds: interval / 1_000_000_000, retention: retention,
        memberName: member.name,
        dataDirectory: member.dataDirectory)
    }
    if !target.isEmpty { archive = try archiveSettings(values, member, encryption) }
  }

  private func archiveSettings(
    _ values: FlagValues, _ member: MemberConfiguration, _ encryption: StorageEncryption
  )
    throws(FlagError) -> ArchiveSettings
  {
    let url: TargetURL
    do throws(BackupFailure) { url = try TargetURL(values.text("backup-target")) } catch {
      throw FlagError(description: "--backup-target: \(error)")
    }
    var settings = ArchiveSettings(directory: member.dataDirectory + "/archive") {
      [defaults, hasJobObjects] in
      defaults.schedules(in: hasJobObjects ? DecryptingStore($0, encryption) : nil)
    } openTarget: {
      try url.open(environment: Subprocess.environment, isCancelled: $0)
    }
    settings.keyFile = values.text("backup-key-file").isEmpty ? nil : values.text("backup-key-file")
    do throws(BackupFailure) { _ = try ArchiveKeys(path: settings.keyFile) } catch {
      throw FlagError(description: "--backup-key-file: \(error)")
    }
    settings.uploadInterval = .nanoseconds(values.nanoseconds("backup-upload-interval"))
    guard settings.uploadInterval >= .milliseconds(10) else {
      throw Self.invalid("backup-upload-interval", values, "at least 10ms")
    }
    #if DEBUG || PLANTED_BUGS
      // Lets a test ensure that a drill finds a loss before the periodic check does.
      if let seconds = Subprocess.environment["TEST_UPKEEP_SECONDS"].flatMap({ Int($0) }) {
        settings.upkeepInterval = .seconds(seconds)
      }
    #endif
    settings.spoolBytes = values.bytes("backup-spool-bytes")
    guard settings.spoolBytes >= 0 else {
      throw Self.invalid("backup-spool-bytes", values, "a number from 0")
    }
    return settings
  }

  private static func invalid(_ flag: String, _ values: FlagValues, _ expected: String) -> FlagError
  {
    FlagError(description: "--\(flag) is \"\(values.text(flag))\"; \(expected) is expected")
  }
}
