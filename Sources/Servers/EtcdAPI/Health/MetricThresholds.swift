internal import KeelsonMember

/// Finds problems in successive samples of the metrics. The bounds are those of the alerts.
struct MetricThresholds {
  /// The counter of leader changes in each sample of the last half hour.
  private var leaderChanges: [Double] = []

  mutating func problems(in sample: [String: Double]) -> [Problem] {
    func value(_ name: String) -> Double { sample[name] ?? 0 }
    var found: [Problem] = []

    if value("keelson_quota_used_bytes") > 0.8 * value("etcd_server_quota_backend_bytes") {
      found.append(
        Problem(
          .storeNearlyFull, .warning, "the store uses more than 80 % of its quota",
          advice:
            "At the quota, writes are refused. keelsonctl kube usage shows what takes the space."))
    }

    let changes = value("etcd_server_leader_changes_seen_total")
    leaderChanges = leaderChanges.suffix(EtcdLimits.recentSamples - 1) + [changes]
    if changes - leaderChanges[0] > 5 {
      found.append(
        Problem(
          .leaderUnstable, .warning, "the leader changes often",
          advice: "It did more than 5 times in half an hour. A disk or the network may be slow."))
    }

    // A target that has never worked, as after a wrong setting, gets no minute of grace.
    let archiveFailures =
      value("keelson_archive_upload_failures_total")
      + value("keelson_archive_backup_failures_total")
    let hasNeverWorked =
      archiveFailures > 0 && value("keelson_archive_active") > 0
      && value("keelson_archive_restorable_revision") == 0
    if hasNeverWorked || value("keelson_archive_restorable_age_seconds") > 60 {
      let advice = "Check that the leader can write to the backup target. Its log has the error."
      found.append(Problem(.archiveLags, .error, "changes are not backed up", advice: advice))
    }
    if value("keelson_archive_last_drill_failed") > 0 {
      let advice = "keelsonctl backup verify names damaged backups. The leader’s log has the error."
      found.append(Problem(.drillFailed, .error, "the last restore drill failed", advice: advice))
    }
    if value("keelson_archive_backup_overdue_seconds") > 3_600 {
      let advice = "Check that the backup target has room. The leader’s log has the error."
      found.append(Problem(.backupOverdue, .warning, "a full backup is overdue", advice: advice))
    }
    return found
  }
}
