# Alerts on a member. They find it by a job whose name contains "keelson".
groups:
  - name: keelson
    rules:
      - alert: KeelsonDown
        expr: up{job=~".*keelson.*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} is unreachable.
          description: If this is the only member, clients can neither read nor write until it is back.
      - alert: KeelsonRestartsAgainAndAgain
        expr: changes(process_start_time_seconds{job=~".*keelson.*"}[15m]) >= 3
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} started {{ $value }} times in 15 minutes.
          description: The last lines of its log say why it exited.
      - alert: KeelsonNoLeader
        expr: etcd_server_has_leader{job=~".*keelson.*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} has no leader.
      - alert: KeelsonTwoHistories
        expr: keelson_problem{job=~".*keelson.*", problem="two_histories"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} has met a member with a different history.
          description: Both sides may accept writes that the other lacks. Stop the members of the unwanted history.
      - alert: KeelsonMemberUnreachable
        expr: keelson_problem{job=~".*keelson.*", problem="peer_unreachable"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot reach another member.
          description: The member's log names it, and says whether it is down or refuses the connection.
      - alert: KeelsonLearnerBehind
        expr: keelson_problem{job=~".*keelson.*", problem="learner_behind"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A learner does not catch up with the leader at {{ $labels.instance }}.
          description: It does not count towards the quorum. The leader's log names it, and its own log says why.
      - alert: KeelsonDiskSlowOrHung
        expr: keelson_problem{job=~".*keelson.*", problem="disk_slow"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Every sync of the disk of Keelson at {{ $labels.instance }} is slow, or the disk hangs.
          description: A cluster serves with the disks of a majority, so one more failure may stop writes. Check this disk.
      - alert: KeelsonDiskNearlyFull
        expr: keelson_problem{job=~".*keelson.*", problem="disk_nearly_full"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk of Keelson at {{ $labels.instance }} is nearly full.
          description: It has no room for a repair, and the member stops when it cannot write its log. Enlarge the volume.
      - alert: KeelsonUnhealthy
        expr: increase(etcd_server_health_failures{job=~".*keelson.*"}[5m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} reports that it is unhealthy.
          description: The member's /health endpoint gives the reason.
      - alert: KeelsonSlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*keelson.*"}[5m]))) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            1 % of the WAL fsyncs at {{ $labels.instance }} take {{ $value | humanizeDuration }} or more.
          description: Each write waits for the syncs of a majority. Give the member a faster disk, or one of its own.
      - alert: KeelsonQuotaNearlyUsed
        expr: >-
          keelson_quota_used_bytes{job=~".*keelson.*"}
          / etcd_server_quota_backend_bytes{job=~".*keelson.*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.
          description: At the quota writes are refused. Compact, delete, or raise --quota-backend-bytes.
      - alert: KeelsonQuotaFills
        expr: >-
          predict_linear(keelson_quota_used_bytes{job=~".*keelson.*"}[4h], 4 * 3600)
          > etcd_server_quota_backend_bytes{job=~".*keelson.*"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} reaches its quota within four hours at the current rate.
      - alert: KeelsonGroupFillsStore
        expr: >-
          keelson_storage_dominant{job=~".*keelson.*"} == 1
          and ignoring (group)
          keelson_quota_used_bytes{job=~".*keelson.*"}
          / etcd_server_quota_backend_bytes{job=~".*keelson.*"} > 0.6
        labels:
          severity: warning
        annotations:
          summary: In Keelson at {{ $labels.instance }}, {{ $labels.group }} takes a large part of the quota.
          description: At the quota this group can no longer grow. See keelsonctl kube usage, and delete data or set a budget.
      - alert: KeelsonBudgetNearlyUsed
        expr: keelson_storage_budget_used_ratio{job=~".*keelson.*"} > 0.8
        labels:
          severity: warning
        annotations:
          summary: In Keelson at {{ $labels.instance }}, {{ $labels.group }} uses {{ $value | humanizePercentage }} of its storage budget.
          description: At its budget this group can no longer grow. See keelsonctl budget list.
      - alert: KeelsonGroupFillsHistory
        expr: keelson_storage_history_ratio{job=~".*keelson.*"} > 0.4
        labels:
          severity: warning
        annotations:
          summary: In Keelson at {{ $labels.instance }}, {{ $labels.group }} takes {{ $value | humanizePercentage }} of the space for history.
          description: >-
            If this group has a budget, its writes will be throttled. Otherwise it shortens the history of all others, or fills the store.
            See keelsonctl kube usage --by history.
      - alert: KeelsonHistoryIsNotCompacted
        expr: >-
          etcd_debugging_mvcc_current_revision{job=~".*keelson.*"}
          - etcd_debugging_mvcc_compact_revision{job=~".*keelson.*"} > 1000000
          and changes(etcd_debugging_mvcc_compact_revision{job=~".*keelson.*"}[2h]) == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} has {{ $value }} old revisions, and they are not being compacted.
          description: Set --auto-compaction-mode=adaptive, and remove --auto-compaction-retention=0 if it is set.
      - alert: KeelsonCallsFail
        expr: >-
          sum by (job, instance, grpc_service, grpc_method) (rate(grpc_server_handled_total{job=~".*keelson.*",
          grpc_code=~"Unknown|DeadlineExceeded|ResourceExhausted|Internal|Unavailable|DataLoss"}[5m]))
          / sum by (job, instance, grpc_service, grpc_method)
          (rate(grpc_server_handled_total{job=~".*keelson.*"}[5m])) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of the calls of {{ $labels.grpc_service }}/{{ $labels.grpc_method }}
            to {{ $labels.instance }} fail.
      - alert: KeelsonProposalsWait
        expr: etcd_server_proposals_pending{job=~".*keelson.*"} > 1000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} writes wait in Keelson at {{ $labels.instance }}."
          description: Clients write more than the disk can store.
      - alert: KeelsonSlowWatchers
        expr: etcd_debugging_mvcc_slow_watcher_total{job=~".*keelson.*"} > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} watches at {{ $labels.instance }} do not keep up with the changes."
          description: They lose no events, but reading old changes from disk takes time.
      - alert: KeelsonFileDescriptorsRunOut
        expr: process_open_fds{job=~".*keelson.*"} / process_max_fds{job=~".*keelson.*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.
          description: Each connection takes one. Raise the limit (LimitNOFILE= under systemd).
      - alert: KeelsonArchiveLags
        expr: keelson_archive_restorable_age_seconds{job=~".*keelson.*"} > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The newest restorable moment of Keelson at {{ $labels.instance }} is {{ $value | humanizeDuration }} old.
          description: The leader's log says why changes do not reach the backup target.
      - alert: KeelsonMirrorLags
        # A kube-apiserver compacts changes after five minutes, and the mirror then loses them.
        expr: keelson_mirror_lag_seconds{job=~".*keelson.*"} > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The copy at {{ $labels.instance }} is {{ $value | humanizeDuration }} behind its source.
          description: The source's changes are not backed up. The mirror's log says why.
      - alert: KeelsonArchiveIsOff
        expr: >-
          keelson_archive_enabled{job=~".*keelson.*"} == 1
          unless on (job, namespace) keelson_archive_active{job=~".*keelson.*"} == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No member of the cluster of Keelson at {{ $labels.instance }} archives the store.
          description: Only the leader does. Give --backup-target to all members.
      - alert: KeelsonArchiveHasGap
        expr: >-
          increase(keelson_archive_gaps_total{job=~".*keelson.*"}[1h]) > 0
          or time() - (keelson_archive_last_gap_timestamp_seconds{job=~".*keelson.*"} > 0) < 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The archive of Keelson at {{ $labels.instance }} has lost changes or a backup.
          description: keelsonctl backup list shows it, and the log has the cause. Raise --backup-spool-bytes to outlast longer outages.
      - alert: KeelsonBackupKeyMismatch
        expr: keelson_problem{job=~".*keelson.*", problem="backup_key_mismatch"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} lacks the key of its cluster's backups.
          description: The member's log names the fingerprints. Give all members the same --backup-key-file, and remove no key from it yet.
      - alert: KeelsonBackupsAreUnencrypted
        expr: keelson_problem{job=~".*keelson.*", problem="backups_unencrypted"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} uploads its Secrets without encryption.
          description: Give all members a --backup-key-file.
      - alert: KeelsonClusterFilesMissing
        expr: keelson_problem{job=~".*keelson.*", problem="cluster_files_outdated"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The backup target of Keelson at {{ $labels.instance }} lacks the CAs and keys of its kubeadm cluster.
          description: Run keelsonctl kubeadm upload-files on a control plane node.
      - alert: KeelsonLocalArchiveStopped
        expr: keelson_problem{job=~".*keelson.*", problem="local_archive_stopped"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} keeps no backups.
          description: The member's log says why. Enlarge the disk, or set --backup-target.
      - alert: KeelsonArchiveIsNotChecked
        expr: keelson_archive_check_age_seconds{job=~".*keelson.*"} > 600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot check its backup target, and would not notice a loss.
          description: The leader's log says why. The credentials must allow listing and reading.
      - alert: KeelsonFullBackupIsOverdue
        expr: keelson_archive_backup_overdue_seconds{job=~".*keelson.*"} > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A full backup of Keelson at {{ $labels.instance }} is {{ $value | humanizeDuration }} late.
          description: The leader's log says why it fails.
      - alert: KeelsonRestoreDrillFailed
        expr: keelson_archive_last_drill_failed{job=~".*keelson.*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The newest backup of Keelson at {{ $labels.instance }} did not restore.
          description: Run keelsonctl backup verify, and take a new backup.
      - alert: KeelsonBackupRetentionIsBlocked
        expr: keelson_archive_retention_blocked{job=~".*keelson.*"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot delete expired backups, or merge segments.
          description: The leader's log says why. A drill may have been skipped, the bucket may refuse deletions, or a clock may be wrong.
      - alert: KeelsonEtcdPortUnauthenticated
        expr: keelson_etcd_port_unauthenticated{job=~".*keelson.*"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The etcd or peer port of Keelson at {{ $labels.instance }} accepts clients without authentication.
          description: >-
            Any client that reaches it can read all Secrets. keelsonctl status names the port. Require certificates
            (tls.generate=true and peer.tls.generate=true in the chart), or enable authentication.
      - alert: KeelsonCertificateEnds
        # Members renew some certificates themselves, 30 days before they expire. This alert is about the others.
        expr: keelson_certificate_end_timestamp_seconds{job=~".*keelson.*"} - time() < 28 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate "{{ $labels.certificate }}" of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: The member's log says what to do. Clients that check an expired certificate cannot connect.
      - alert: KeelsonKubernetesAPIDown
        expr: keelson_problem{job=~".*keelson.*", problem="kubernetes_unavailable"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} does not serve the Kubernetes API.
          description: The member's log says what it is waiting for.
      - alert: KeelsonControllersStalled
        expr: keelson_problem{job=~".*keelson.*", problem="controllers_stalled"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The Kubernetes controllers do not run on the leader at {{ $labels.instance }}.
          description: Deleted namespaces stay, and CRDs are not established. The leader's log says why.
      - alert: KeelsonObjectsSkipped
        expr: keelson_problem{job=~".*keelson.*", problem="objects_skipped"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} skips objects that have crashed it twice.
          description: The member's log names them, and the remedy.
      - alert: KeelsonEncryptionKeyMismatch
        expr: keelson_problem{job=~".*keelson.*", problem="key_mismatch"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} lacks an encryption key of its cluster.
          description: The member's log names the key. Give all members the same --encryption-provider-config.
      - alert: KeelsonEncryptionKeysNotApplied
        expr: keelson_problem{job=~".*keelson.*", problem="keys_not_applied"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot apply its encryption configuration.
          description: The member's log says why. Correct it before you go on with a rotation, or restart the member.
      - alert: KeelsonAuthenticationNotApplied
        expr: keelson_problem{job=~".*keelson.*", problem="authentication_not_applied"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot apply its authentication configuration.
          description: The member's log says why. Correct the file, because the member would not start with it.
      - alert: KeelsonAuthorizationNotApplied
        expr: keelson_problem{job=~".*keelson.*", problem="authorization_not_applied"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot apply its authorization configuration.
          description: The member's log says why. The previous configuration stays in use until you correct the file.
      - alert: KeelsonManifestsOutOfSync
        expr: keelson_problem{job=~".*keelson.*", problem=~"manifests_not_applied|manifests_differ"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The manifests folder of Keelson at {{ $labels.instance }} is not applied, or differs from another member's.
          description: The store keeps the last version that was applied. The member's log names the error.
      - alert: KeelsonVolumesNotReleased
        expr: keelson_problem{job=~".*keelson.*", problem="volumes_not_released"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot release held volumes.
          description: They keep their storage after the grace period. The member's log names the object that it cannot read.
      - alert: KeelsonAuthorsNotObserved
        expr: keelson_problem{job=~".*keelson.*", problem="authors_not_observed"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Keelson at {{ $labels.instance }} cannot serve the webhook that observes authors.
          description: The history does not name the users of this machine's kube-apiserver. The member's log has the reason.
      - alert: KeelsonKMSPluginDown
        expr: keelson_problem{job=~".*keelson.*", problem="kms_down"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A KMS plugin of Keelson at {{ $labels.instance }} is down.
          description: Writes of the resources that it encrypts fail after three minutes.
      - alert: KeelsonReadsFail
        expr: keelson_problem{job=~".*keelson.*", problem="reads_fail"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} has a leader, but serves no linearizable reads.
          description: The member is still catching up, or its disk hangs.
      - alert: KeelsonDataCorruption
        expr: keelson_problem{job=~".*keelson.*", problem="data_corruption"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Keelson at {{ $labels.instance }} reports that the members' data may differ.
          description: keelsonctl alarm list names the member.
      - alert: KeelsonKubernetesRequestsFail
        expr: >-
          sum by (job, instance) (rate(apiserver_request_total{job=~".*keelson.*", code=~"5.."}[5m]))
          / sum by (job, instance) (rate(apiserver_request_total{job=~".*keelson.*"}[5m])) > 0.05
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The Kubernetes API at {{ $labels.instance }} fails {{ $value | humanizePercentage }} of its requests.
          description: The dashboard shows their resources and status codes.
      - alert: KeelsonKubernetesRequestsAreSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, verb, le)
          (rate(apiserver_request_sli_duration_seconds_bucket{job=~".*keelson.*", verb=~"GET|POST|PUT|PATCH|APPLY|DELETE"}[5m]))) > 1
          or histogram_quantile(0.99, sum by (job, instance, verb, le)
          (rate(apiserver_request_sli_duration_seconds_bucket{job=~".*keelson.*", verb="LIST"}[5m]))) > 30
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 1 % of the {{ $labels.verb }} requests at {{ $labels.instance }} take {{ $value | humanizeDuration }} or more.
          description: This excludes admission webhooks. The member's log shows the steps of slow requests.
      - alert: KeelsonAdmissionWebhookFails
        expr: >-
          sum by (job, instance, name)
          (rate(apiserver_admission_webhook_rejection_count{job=~".*keelson.*", error_type="calling_webhook_error"}[5m])) > 0
          or sum by (job, instance, name) (rate(apiserver_admission_webhook_fail_open_count{job=~".*keelson.*"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Calls of the admission webhook {{ $labels.name }} from {{ $labels.instance }} fail.
          description: Depending on its failure policy, requests are rejected, or admitted without it.
      - alert: KeelsonConversionWebhookFails
        expr: >-
          sum by (job, instance)
          (rate(apiserver_conversion_webhook_request_total{job=~".*keelson.*", result="failure"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Calls of a conversion webhook from {{ $labels.instance }} fail.
          description: Custom resources that need a conversion can be neither read nor written.
      - alert: KeelsonControllerWritesFail
        expr: increase(keelson_controller_write_failures_total{job=~".*keelson.*"}[10m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Writes of the Kubernetes controllers at {{ $labels.instance }} keep failing.
          description: The member's log names the controller, the object and the error.
