internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
public import KeelsonTelemetry
internal import Synchronization

extension ArchiveJob {
  /// Registers the metrics. They are zero without a job, and those of the archive's contents are zero on a follower.
  public static func register(_ job: ArchiveJob?, in registry: MetricRegistry) {
    func add(
      _ name: String, _ help: String,
      _ value: @escaping @Sendable (ArchiveJob, ArchiveStatus) -> Double
    ) {
      registry.computed("keelson_archive_" + name, help: help, isCounter: name.hasSuffix("_total"))
      {
        job.map { value($0, $0.status) } ?? 0
      }
    }
    add("enabled", "1 if the member has a backup target.") { _, _ in 1 }
    add("active", "1 on the member that archives the store.") { $1.isActive ? 1 : 0 }
    add("restorable_age_seconds", "Age of the newest moment that can be restored.") {
      $1.isActive ? max(0, Double($0.now.nanoseconds - $1.restorableTime.nanoseconds) / 1e9) : 0
    }
    add("restorable_revision", "The newest revision that can be restored.") {
      Double($1.restorableRevision.rawValue)
    }
    add("restorable_since_timestamp_seconds", "Unix time since which every moment can be restored.")
    {
      Double($1.oldestTime?.seconds ?? 0)
    }
    add("check_age_seconds", "Time since the target was last checked for losses.") {
      $1.isActive ? Double(max(0, $0.now.seconds - $1.checkTime.seconds)) : 0
    }
    add("last_gap_timestamp_seconds", "Unix time at which a gap or a lost object was last found.") {
      Double($1.lastLossSeconds)
    }
    add("target_versioned", "1 if the bucket keeps deleted objects as old versions.") { job, _ in
      job.target.isVersioned ? 1 : 0
    }
    add("spool_bytes", "Size of the changes that wait for their upload.") { job, _ in
      Double(job.spool.byteCount.load(ordering: .relaxed))
    }
    add("last_backup_timestamp_seconds", "Unix time of the newest full backup.") {
      Double($1.backups.last?.time.seconds ?? 0)
    }
    add("backup_overdue_seconds", "How long a scheduled full backup has been due.") { job, status in
      guard !status.backups.isEmpty else { return 0 }
      let now = job.now.seconds
      let due = job.settings.schedules(job.member.store).compactMap {
        $0.due(after: status.backups, now: now)
      }
      return Double(max(0, now - (due.min() ?? now)))
    }
    add("last_drill_timestamp_seconds", "Unix time of the last restore drill.") {
      Double($1.lastDrill?.seconds ?? 0)
    }
    add("last_drill_failed", "1 if the last restore drill failed.") {
      $1.lastDrill?.hasPassed == false ? 1 : 0
    }
    add(
      "retention_blocked", "1 if expired backups could not be deleted, or segments not be merged."
    ) {
      $1.retentionProblem == nil && $1.mergeProblem == nil ? 0 : 1
    }
    add("uploaded_bytes_total", "Bytes that were uploaded.") { Double($1.counters.uploadedBytes) }
    add("upload_failures_total", "Failed attempts to upload changes.") {
      Double($1.counters.uploadFailures)
    }
    add("backup_failures_total", "Full backups that failed.") { Double($1.counters.backupFailures) }
    add(
      "gaps_total", "Times that changes were compacted before their upload, or lost in the target."
    ) {
      Double($1.counters.gaps)
    }
  }
}
