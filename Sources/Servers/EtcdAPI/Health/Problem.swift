package import KeelsonMember
internal import KeelsonPrimitives

/// A lasting condition of a member that an operator should know about.
package struct Problem: Hashable, Sendable {
  /// The label of `keelson_problem`, in the order in which the web page lists problems.
  package enum Kind: String, CaseIterable, Sendable {
    case noLeader = "no_leader"
    case twoHistories = "two_histories"
    case dataCorruption = "data_corruption"
    case readsFail = "reads_fail"
    case storeFull = "store_full"
    case kubernetesUnavailable = "kubernetes_unavailable"
    case keyMismatch = "key_mismatch"
    case kmsDown = "kms_down"
    case controllersStalled = "controllers_stalled"
    case objectsSkipped = "objects_skipped"
    case etcdUnauthenticated = "etcd_unauthenticated"
    case certificateExpired = "certificate_expired"
    case certificateNotRenewed = "certificate_not_renewed"
    case keysNotApplied = "keys_not_applied"
    case authenticationNotApplied = "authentication_not_applied"
    case authorizationNotApplied = "authorization_not_applied"
    case backupKeyMismatch = "backup_key_mismatch"
    case mirrorBehind = "mirror_behind"
    case archiveLags = "archive_lags"
    case drillFailed = "drill_failed"
    case backupsUnencrypted = "backups_unencrypted"
    case manifestsNotApplied = "manifests_not_applied"
    case shuttingDown = "shutting_down"
    case peerUnreachable = "peer_unreachable"
    case learnerBehind = "learner_behind"
    case diskSlow = "disk_slow"
    case diskNearlyFull = "disk_nearly_full"
    case storeNearlyFull = "store_nearly_full"
    case settingsOutdated = "settings_outdated"
    case leaderUnstable = "leader_unstable"
    case backupOverdue = "backup_overdue"
    case clusterFilesOutdated = "cluster_files_outdated"
    case archiveGap = "archive_gap"
    case archiveUpkeepFails = "archive_upkeep_fails"
    case localArchiveStopped = "local_archive_stopped"
    case volumesNotReleased = "volumes_not_released"
    case authorsNotObserved = "authors_not_observed"
    case manifestsDiffer = "manifests_differ"
    case certificateExpiring = "certificate_expiring"
  }

  package var kind: Kind
  package var level: MemberNotice.Level
  /// The log message and headline. Clients can read it and `advice` without authentication.
  package var title: String
  package var advice: String
  /// What only the log shows, such as errors, paths and key names.
  package var details: [MemberNotice.Detail]

  package init(
    _ kind: Kind, _ level: MemberNotice.Level, _ title: String,
    advice: String = "The member’s log has the details.", details: [MemberNotice.Detail] = []
  ) {
    (self.kind, self.level, self.title) = (kind, level, title)
    (self.advice, self.details) = (advice, details)
  }

  /// Returns nil without an error.
  package init?(_ kind: Kind, _ title: String, error: String?) {
    guard let error else { return nil }
    self.init(kind, .error, title, details: [.init("error", error)])
  }

  var json: String {
    let fields = [
      ("name", kind.rawValue), ("level", "\(level)"), ("title", title), ("advice", advice),
    ]
    return "{" + fields.map { "\"\($0)\":\(JSONText.quoted($1))" }.joined(separator: ",") + "}"
  }
}
