# Series that each alert fires on, and a member on which none does: promtool test rules keelson.rules.test.yaml
rule_files: [keelson.rules.yaml]
evaluation_interval: 1m
tests:
  - name: a member that is well
    interval: 1m
    input_series:
      - {series: 'up{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'process_start_time_seconds{job="keelson", instance="a"}', values: '7x300'}
      - {series: 'etcd_server_has_leader{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'etcd_server_health_failures{job="keelson", instance="a"}', values: '2x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="keelson", instance="a", le="0.001"}', values: '0+100x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="keelson", instance="a", le="+Inf"}', values: '0+100x300'}
      - {series: 'keelson_quota_used_bytes{job="keelson", instance="a"}', values: '500x300'}
      - {series: 'etcd_server_quota_backend_bytes{job="keelson", instance="a"}', values: '1000x300'}
      - {series: 'etcd_debugging_mvcc_current_revision{job="keelson", instance="a"}', values: '0+10000x300'}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="keelson", instance="a"}', values: '0+9000x300'}
      - {series: 'grpc_server_handled_total{job="keelson", instance="a", grpc_code="OK"}', values: '0+100x300'}
      - {series: 'grpc_server_handled_total{job="keelson", instance="a", grpc_code="Internal"}', values: '0+1x300'}
      - {series: 'etcd_server_proposals_pending{job="keelson", instance="a"}', values: '10x300'}
      - {series: 'etcd_debugging_mvcc_slow_watcher_total{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'process_open_fds{job="keelson", instance="a"}', values: '100x300'}
      - {series: 'process_max_fds{job="keelson", instance="a"}', values: '1000x300'}
      - {series: 'keelson_archive_enabled{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_enabled{job="keelson", instance="c"}', values: '1x300'}
      - {series: 'keelson_archive_active{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_active{job="keelson", instance="c"}', values: '0x300'}
      - {series: 'keelson_archive_restorable_age_seconds{job="keelson", instance="a"}', values: '4x300'}
      - {series: 'keelson_mirror_lag_seconds{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_gaps_total{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_last_gap_timestamp_seconds{job="keelson", instance="a"}', values: '60x300'}
      - {series: 'keelson_archive_check_age_seconds{job="keelson", instance="a"}', values: '60x300'}
      - {series: 'keelson_archive_backup_overdue_seconds{job="keelson", instance="a"}', values: '60x300'}
      - {series: 'keelson_archive_last_drill_failed{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'keelson_archive_retention_blocked{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'keelson_certificate_end_timestamp_seconds{job="keelson", instance="a", certificate="server"}', values: '3456000x300'}
      - {series: 'keelson_etcd_port_unauthenticated{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'up{job="node", instance="b"}', values: '0x300'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 4h, exp_samples: []}
  - name: a member on which everything goes wrong
    interval: 1m
    input_series:
      - {series: 'up{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'process_start_time_seconds{job="keelson", instance="a"}', values: '0+1x300'}
      - {series: 'etcd_server_has_leader{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'etcd_server_health_failures{job="keelson", instance="a"}', values: '0+1x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="keelson", instance="a", le="0.1"}', values: '0x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="keelson", instance="a", le="1"}', values: '0+100x300'}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="keelson", instance="a", le="+Inf"}', values: '0+100x300'}
      - {series: 'keelson_quota_used_bytes{job="keelson", instance="a"}', values: '0+4x300'}
      - {series: 'etcd_server_quota_backend_bytes{job="keelson", instance="a"}', values: '1100x300'}
      - {series: 'etcd_debugging_mvcc_current_revision{job="keelson", instance="a"}', values: '0+10000x300'}
      - {series: 'etcd_debugging_mvcc_compact_revision{job="keelson", instance="a"}', values: '5x300'}
      - {series: 'grpc_server_handled_total{job="keelson", instance="a", grpc_code="OK"}', values: '0+100x300'}
      - {series: 'grpc_server_handled_total{job="keelson", instance="a", grpc_code="Internal"}', values: '0+10x300'}
      - {series: 'etcd_server_proposals_pending{job="keelson", instance="a"}', values: '5000x300'}
      - {series: 'etcd_debugging_mvcc_slow_watcher_total{job="keelson", instance="a"}', values: '3x300'}
      - {series: 'process_open_fds{job="keelson", instance="a"}', values: '900x300'}
      - {series: 'process_max_fds{job="keelson", instance="a"}', values: '1000x300'}
      - {series: 'keelson_archive_enabled{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_active{job="keelson", instance="a"}', values: '0x300'}
      - {series: 'keelson_archive_restorable_age_seconds{job="keelson", instance="a"}', values: '0+60x300'}
      - {series: 'keelson_mirror_lag_seconds{job="keelson", instance="a"}', values: '0+60x300'}
      - {series: 'keelson_archive_gaps_total{job="keelson", instance="a"}', values: '0+1x300'}
      - {series: 'keelson_archive_last_gap_timestamp_seconds{job="keelson", instance="b"}', values: '14000x300'}
      - {series: 'keelson_archive_check_age_seconds{job="keelson", instance="a"}', values: '0+60x300'}
      - {series: 'keelson_archive_backup_overdue_seconds{job="keelson", instance="a"}', values: '0+60x300'}
      - {series: 'keelson_archive_last_drill_failed{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_archive_retention_blocked{job="keelson", instance="a"}', values: '1x300'}
      - {series: 'keelson_certificate_end_timestamp_seconds{job="keelson", instance="a", certificate="server"}', values: '864000x300'}
      - {series: 'keelson_etcd_port_unauthenticated{job="keelson", instance="a"}', values: '1x300'}
    promql_expr_test:
      - expr: sort(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 4h
        exp_samples:
          - {labels: '{alertname="KeelsonDown"}', value: 1}
          - {labels: '{alertname="KeelsonRestartsAgainAndAgain"}', value: 1}
          - {labels: '{alertname="KeelsonNoLeader"}', value: 1}
          - {labels: '{alertname="KeelsonUnhealthy"}', value: 1}
          - {labels: '{alertname="KeelsonSlowDisk"}', value: 1}
          - {labels: '{alertname="KeelsonQuotaNearlyUsed"}', value: 1}
          - {labels: '{alertname="KeelsonQuotaFills"}', value: 1}
          - {labels: '{alertname="KeelsonHistoryIsNotCompacted"}', value: 1}
          - {labels: '{alertname="KeelsonCallsFail"}', value: 1}
          - {labels: '{alertname="KeelsonProposalsWait"}', value: 1}
          - {labels: '{alertname="KeelsonSlowWatchers"}', value: 1}
          - {labels: '{alertname="KeelsonFileDescriptorsRunOut"}', value: 1}
          - {labels: '{alertname="KeelsonArchiveLags"}', value: 1}
          - {labels: '{alertname="KeelsonMirrorLags"}', value: 1}
          - {labels: '{alertname="KeelsonArchiveIsOff"}', value: 1}
          - {labels: '{alertname="KeelsonArchiveHasGap"}', value: 2}
          - {labels: '{alertname="KeelsonArchiveIsNotChecked"}', value: 1}
          - {labels: '{alertname="KeelsonFullBackupIsOverdue"}', value: 1}
          - {labels: '{alertname="KeelsonRestoreDrillFailed"}', value: 1}
          - {labels: '{alertname="KeelsonBackupRetentionIsBlocked"}', value: 1}
          - {labels: '{alertname="KeelsonEtcdPortUnauthenticated"}', value: 1}
          - {labels: '{alertname="KeelsonCertificateEnds"}', value: 1}
  - name: problems and the Kubernetes API. Each instance has one fault, except "well"
    interval: 1m
    input_series:
      - {series: 'keelson_problem{job="keelson", instance="kubernetes_unavailable", problem="kubernetes_unavailable"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="controllers_stalled", problem="controllers_stalled"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="objects_skipped", problem="objects_skipped"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="key_mismatch", problem="key_mismatch"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="backup_key_mismatch", problem="backup_key_mismatch"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="backups_unencrypted", problem="backups_unencrypted"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="cluster_files_outdated", problem="cluster_files_outdated"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="local_archive_stopped", problem="local_archive_stopped"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="keys_not_applied", problem="keys_not_applied"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="authentication_not_applied", problem="authentication_not_applied"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="authorization_not_applied", problem="authorization_not_applied"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="kms_down", problem="kms_down"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="manifests_differ", problem="manifests_differ"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="volumes_not_released", problem="volumes_not_released"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="authors_not_observed", problem="authors_not_observed"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="two_histories", problem="two_histories"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="peer_unreachable", problem="peer_unreachable"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="learner_behind", problem="learner_behind"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="disk_slow", problem="disk_slow"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="disk_nearly_full", problem="disk_nearly_full"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="reads_fail", problem="reads_fail"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="data_corruption", problem="data_corruption"}', values: '1x30'}
      - {series: 'keelson_problem{job="keelson", instance="well", problem="kubernetes_unavailable"}', values: '0x28 1 1'}
      - {series: 'keelson_problem{job="keelson", instance="well", problem="key_mismatch"}', values: '0x30'}
      - {series: 'apiserver_request_total{job="keelson", instance="well", code="404"}', values: '0+100x30'}
      - {series: 'apiserver_request_total{job="keelson", instance="well", code="500"}', values: '0+1x30'}
      - {series: 'apiserver_request_total{job="keelson", instance="errors", code="200"}', values: '0+100x30'}
      - {series: 'apiserver_request_total{job="keelson", instance="errors", code="503"}', values: '0+10x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="well", verb="GET", le="1"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="well", verb="GET", le="+Inf"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="well", verb="LIST", le="30"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="well", verb="LIST", le="+Inf"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="puts", verb="PUT", le="2"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="puts", verb="PUT", le="+Inf"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="lists", verb="LIST", le="45"}', values: '0+9x30'}
      - {series: 'apiserver_request_sli_duration_seconds_bucket{job="keelson", instance="lists", verb="LIST", le="+Inf"}', values: '0+9x30'}
      - {series: 'apiserver_admission_webhook_rejection_count{job="keelson", instance="well", error_type="no_error"}', values: '0+1x30'}
      - {series: 'apiserver_admission_webhook_rejection_count{job="keelson", instance="closed", error_type="calling_webhook_error"}', values: '0+1x30'}
      - {series: 'apiserver_admission_webhook_fail_open_count{job="keelson", instance="open"}', values: '0+1x30'}
      - {series: 'apiserver_conversion_webhook_request_total{job="keelson", instance="well", result="success"}', values: '0+1x30'}
      - {series: 'apiserver_conversion_webhook_request_total{job="keelson", instance="conversion", result="failure"}', values: '0+1x30'}
      - {series: 'keelson_controller_write_failures_total{job="keelson", instance="writes"}', values: '0+1x30'}
      - {series: 'keelson_controller_write_failures_total{job="keelson", instance="well"}', values: '0x24 3x5'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="KeelsonKubernetesAPIDown", instance="kubernetes_unavailable"}', value: 1}
          - {labels: '{alertname="KeelsonControllersStalled", instance="controllers_stalled"}', value: 1}
          - {labels: '{alertname="KeelsonObjectsSkipped", instance="objects_skipped"}', value: 1}
          - {labels: '{alertname="KeelsonEncryptionKeyMismatch", instance="key_mismatch"}', value: 1}
          - {labels: '{alertname="KeelsonBackupKeyMismatch", instance="backup_key_mismatch"}', value: 1}
          - {labels: '{alertname="KeelsonBackupsAreUnencrypted", instance="backups_unencrypted"}', value: 1}
          - {labels: '{alertname="KeelsonClusterFilesMissing", instance="cluster_files_outdated"}', value: 1}
          - {labels: '{alertname="KeelsonLocalArchiveStopped", instance="local_archive_stopped"}', value: 1}
          - {labels: '{alertname="KeelsonEncryptionKeysNotApplied", instance="keys_not_applied"}', value: 1}
          - {labels: '{alertname="KeelsonAuthenticationNotApplied", instance="authentication_not_applied"}', value: 1}
          - {labels: '{alertname="KeelsonAuthorizationNotApplied", instance="authorization_not_applied"}', value: 1}
          - {labels: '{alertname="KeelsonKMSPluginDown", instance="kms_down"}', value: 1}
          - {labels: '{alertname="KeelsonManifestsOutOfSync", instance="manifests_differ"}', value: 1}
          - {labels: '{alertname="KeelsonVolumesNotReleased", instance="volumes_not_released"}', value: 1}
          - {labels: '{alertname="KeelsonAuthorsNotObserved", instance="authors_not_observed"}', value: 1}
          - {labels: '{alertname="KeelsonTwoHistories", instance="two_histories"}', value: 1}
          - {labels: '{alertname="KeelsonMemberUnreachable", instance="peer_unreachable"}', value: 1}
          - {labels: '{alertname="KeelsonLearnerBehind", instance="learner_behind"}', value: 1}
          - {labels: '{alertname="KeelsonDiskSlowOrHung", instance="disk_slow"}', value: 1}
          - {labels: '{alertname="KeelsonDiskNearlyFull", instance="disk_nearly_full"}', value: 1}
          - {labels: '{alertname="KeelsonReadsFail", instance="reads_fail"}', value: 1}
          - {labels: '{alertname="KeelsonDataCorruption", instance="data_corruption"}', value: 1}
          - {labels: '{alertname="KeelsonKubernetesRequestsFail", instance="errors"}', value: 1}
          - {labels: '{alertname="KeelsonKubernetesRequestsAreSlow", instance="puts"}', value: 1}
          - {labels: '{alertname="KeelsonKubernetesRequestsAreSlow", instance="lists"}', value: 1}
          - {labels: '{alertname="KeelsonAdmissionWebhookFails", instance="closed"}', value: 1}
          - {labels: '{alertname="KeelsonAdmissionWebhookFails", instance="open"}', value: 1}
          - {labels: '{alertname="KeelsonConversionWebhookFails", instance="conversion"}', value: 1}
          - {labels: '{alertname="KeelsonControllerWritesFail", instance="writes"}', value: 1}
  - name: groups that fill the store or their budgets
    interval: 1m
    input_series:
      - {series: 'etcd_server_quota_backend_bytes{job="keelson", instance="full"}', values: '1000x5'}
      - {series: 'keelson_quota_used_bytes{job="keelson", instance="full"}', values: '700x5'}
      - {series: 'keelson_storage_dominant{job="keelson", instance="full", group="prefix /a/"}', values: '1x5'}
      - {series: 'keelson_storage_dominant{job="keelson", instance="full", group="prefix /b/"}', values: '0x5'}
      - {series: 'etcd_server_quota_backend_bytes{job="keelson", instance="well"}', values: '1000x5'}
      - {series: 'keelson_quota_used_bytes{job="keelson", instance="well"}', values: '550x5'}
      - {series: 'keelson_storage_dominant{job="keelson", instance="well", group="prefix /c/"}', values: '1x5'}
      - {series: 'keelson_storage_budget_used_ratio{job="keelson", instance="well", group="namespace a"}', values: '0.9x5'}
      - {series: 'keelson_storage_budget_used_ratio{job="keelson", instance="well", group="namespace b"}', values: '0.5x5'}
      - {series: 'keelson_storage_history_ratio{job="keelson", instance="well", group="namespace a"}', values: '0.3x5'}
      - {series: 'keelson_storage_history_ratio{job="keelson", instance="well", group="namespace b"}', values: '0.5x5'}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="KeelsonGroupFillsStore", group="prefix /a/"}', value: 1}
          - {labels: '{alertname="KeelsonBudgetNearlyUsed", group="namespace a"}', value: 1}
          - {labels: '{alertname="KeelsonGroupFillsHistory", group="namespace b"}', value: 1}
