internal import KeelsonCommandRuntime

extension FlagDefinition {
  private static let noDiscovery =
    "the public discovery service has been shut down. Use --initial-cluster, --discovery-srv or"
    + " --discovery-token instead"
  private static let noV2 = "there is no v2 API and no v2 proxy"
  private static let ownEngine = "the storage engine has no such setting"
  private static let noGate = "this is not configurable in Keelson"
  private static let noTracing =
    "Keelson exports no traces. Slow requests are logged (--warning-unary-request-duration)"

  static func works(
    _ name: String, _ kind: Kind, _ defaultValue: String, _ group: Group, _ help: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, defaultValue: defaultValue, effect: .works, help: help, group: group)
  }

  private static func ignored(
    _ name: String, _ kind: Kind, _ defaultValue: String, _ reason: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, defaultValue: defaultValue, effect: .ignored(reason),
      help: "No effect: \(reason).", group: .other)
  }

  private static func refused(
    _ name: String, _ kind: Kind, _ defaultValue: String, _ reason: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, defaultValue: defaultValue, effect: .refused(reason),
      help: "Refused: \(reason).", group: .other)
  }

  static let all: [FlagDefinition] =
    member + clustering + storage + backups + transport + security + apiServer + signIn + proxying
    + logging
    + compatibility

  private static let member = [
    works("name", .text, "default", .member, "Name of this member."),
    works(
      "config-file", .text, "", .member,
      "Path to a YAML or JSON configuration file whose keys are flag names. If set, all other"
        + " flags and environment variables are ignored, and one that asks for another protection stops the start."
    ),
    works("data-dir", .text, "", .member, "Path to the data directory. Default: NAME.etcd."),
    works(
      "listen-client-urls", .list, "http://localhost:2379", .member,
      "Comma-separated URLs to listen on for client traffic: http, https, unix or unixs."
        + " With --listen-kube-urls, the default is the socket etcd.sock in the data directory."),
    works(
      "listen-client-http-urls", .list, "", .member,
      "URLs to listen on for HTTP client traffic (the JSON gateway and web pages). --listen-client-urls"
        + " then serves only gRPC."),
    works(
      "listen-kube-urls", .list, "", .member,
      "URLs to serve the Kubernetes API on, such as https://127.0.0.1:6443. If empty, the"
        + " Kubernetes API is disabled."),
    works(
      "kube-cert-sans", .list, "", .member,
      "Extra subject alternative names (DNS names or IP addresses) for the serving certificate"
        + " of the Kubernetes API."),
    works(
      "kube-cluster-name", .text, "", .member,
      "The name of the cluster, the context and the user in admin.kubeconfig, so that several"
        + " stores fit into one KUBECONFIG. Without it, they are keelson, keelson and kubernetes-admin."
    ),
    works(
      "kube-controllers", .list, "*", .member,
      "Kubernetes controllers to run on the leader. *,-garbagecollector runs all but that one, and an empty list none."
    ),
    works(
      "volume-grace-period", .duration, "1h", .member,
      "How long the Kubernetes API holds a volume with the policy Delete or Recycle after its claim is deleted. 0 holds none."
    ),
    works(
      "manifests-dir", .text, "", .member,
      "Directory of Kubernetes manifests that are applied atomically whenever they change."),
    works(
      "manifests-prune", .boolean, "false", .member,
      "Delete the objects whose manifests have left --manifests-dir."),
    works(
      "manifests-prune-grace-period", .duration, "1m", .member,
      "Time that an object must be absent from --manifests-dir before it is pruned."),
    works(
      "manifests-remove-drift", .boolean, "false", .member,
      "Remove the fields that kubectl and similar tools have added to the objects of --manifests-dir."
    ),
    works(
      "manifests-allow", .list, "", .member,
      "The harms that --manifests-dir may cause, such as prune-most or change-secrets."),
    works(
      "manifests-exclude", .list, "", .member,
      "Shell patterns for the files and directories to skip in --manifests-dir."),
    works(
      "manifests-interval", .duration, "1m", .member,
      "Interval at which an unchanged --manifests-dir is applied again, to undo drift."),
    works(
      "advertise-client-urls", .list, "http://localhost:2379", .member,
      "Client URLs of this member to advertise. Defaults to the URLs that it listens on."),
    works("max-request-bytes", .size, "1572864", .member, "Maximum size of a request."),
    works("max-txn-ops", .number, "128", .member, "Maximum number of operations in a transaction."),
    works(
      "heartbeat-interval", .amount(.milliseconds), "100", .member,
      "Interval between Raft heartbeats, in milliseconds."),
    works(
      "election-timeout", .amount(.milliseconds), "1000", .member,
      "Time without a leader before an election, in milliseconds. The minimum lease TTL is 1.5 times this value."
    ),
    works(
      "watch-progress-notify-interval", .duration, "10m", .member,
      "Interval between progress notifications for idle watches, in whole seconds. 0 means 10m."),
  ]

  private static let clustering = [
    works(
      "initial-cluster", .list, "", .clustering,
      "Initial members for bootstrapping a cluster, as comma-separated NAME=PEER-URL pairs."),
    works(
      "initial-cluster-state", .text, "new", .clustering,
      "\"new\" bootstraps a new cluster. \"existing\" joins a cluster to which this member was added."
    ),
    works(
      "initial-cluster-token", .text, "etcd-cluster", .clustering,
      "Token that identifies the cluster during bootstrap. Use a different one for each cluster."),
    works(
      "bootstrap-record", .text, "", .clustering,
      "File outside the data directory in which the member records its cluster and voters. An empty"
        + " cluster then bootstraps only if all initial members run, and none has such a record."),
    works(
      "discovery-srv", .text, "", .clustering,
      "DNS domain for discovering the initial members. The SRV records are"
        + " _etcd-server-ssl._tcp.DOMAIN for https, and _etcd-server._tcp.DOMAIN for http."),
    works(
      "discovery-srv-name", .text, "", .clustering,
      "Suffix of the SRV service names: _etcd-server-NAME and _etcd-server-ssl-NAME."),
    works(
      "discovery-token", .text, "", .clustering,
      "Token for discovering the initial members through another etcd or Keelson. Members"
        + " register under /_etcd/registry/TOKEN/, where _config/size holds the cluster size."),
    works(
      "discovery-endpoints", .list, "", .clustering,
      "Comma-separated endpoints of the discovery store for --discovery-token."),
    works(
      "discovery-dial-timeout", .duration, "2s", .clustering,
      "Timeout for connecting to the discovery store."),
    works(
      "discovery-request-timeout", .duration, "5s", .clustering,
      "Timeout for requests to the discovery store."),
    works(
      "discovery-keepalive-time", .duration, "2s", .clustering,
      "Idle time before a keepalive ping is sent to the discovery store."),
    works(
      "discovery-keepalive-timeout", .duration, "6s", .clustering,
      "Timeout for a keepalive ping to the discovery store."),
    works(
      "discovery-insecure-transport", .boolean, "true", .clustering,
      "Connects to the discovery store without TLS, unless its endpoints use https or a certificate is given."
    ),
    works(
      "discovery-insecure-skip-tls-verify", .boolean, "false", .clustering,
      "Skips verification of the discovery store's certificate. For testing only."),
    works(
      "discovery-cert", .text, "", .clustering, "Client certificate for the discovery store, PEM."),
    works("discovery-key", .text, "", .clustering, "Private key for --discovery-cert, PEM."),
    works(
      "discovery-cacert", .text, "", .clustering,
      "CA bundle for verifying the certificate of the discovery store, PEM."),
    works(
      "discovery-user", .text, "", .clustering,
      "User for authenticating to the discovery store: NAME or NAME:PASSWORD."),
    works("discovery-password", .text, "", .clustering, "Password for --discovery-user."),
    works(
      "initial-advertise-peer-urls", .list, "http://localhost:2380", .clustering,
      "Peer URLs of this member to advertise to the cluster. Defaults to its URLs in"
        + " --initial-cluster if that is set."),
    works(
      "listen-peer-urls", .list, "http://localhost:2380", .clustering,
      "Comma-separated URLs to listen on for peer traffic: http, https, unix or unixs."),
    works(
      "strict-reconfig-check", .boolean, "true", .clustering,
      "Rejects membership changes that would cause a loss of quorum."),
    works("max-learners", .number, "1", .clustering, "Maximum number of learners in the cluster."),
    works(
      "force-new-cluster", .boolean, "false", .clustering,
      "Forces a new single-member cluster from this member's data. Use it only after a permanent loss of quorum. It acts once, until a start without it."
    ),
    works(
      "takeover-without", .list, "", .clustering,
      "Names or IDs of etcd's members that are dead, so that a takeover of etcd's data does not wait for them."
        + " The others must be a majority, and all need the same value."),
    works(
      "compact-hash-check-time", .duration, "1m", .clustering,
      "Minimum interval between the corruption checks that compare the members' hashes after a"
        + " compaction. 0 disables them."),
    works(
      "corrupt-check-time", .duration, "0s", .clustering,
      "Interval between the corruption checks that compare the members' current data. 0 disables them."
    ),
    works(
      "upgrade-finalize-after", .duration, "168h", .clustering,
      "How long all members run a new release before the feature level rises, and the earlier"
        + " release can no longer start. 0 raises it as soon as the last member is upgraded."),
    works(
      "feature-gates", .list, "", .clustering,
      "InitialCorruptCheck=true compares the member's data with that of the others before it"
        + " serves clients. The other feature gates of etcd have no effect."
        + " ExcludeAdmissionWebhookVirtualResources=false lets admission webhooks see token and access reviews."
    ),
    works(
      "experimental-initial-corrupt-check", .boolean, "false", .clustering,
      "Former name of the feature gate InitialCorruptCheck."),
    works(
      "snapshot-catchup-entries", .number, "5000", .clustering,
      "Number of log entries retained for slow followers to catch up, up to 256 MiB or 4 KiB per"
        + " entry. A follower that is further behind receives a snapshot."),
  ]

  private static let storage = [
    works(
      "quota-backend-bytes", .size, "0", .storage,
      "Storage quota for all keys and values, such as 8Gi. 0 means 2 GiB."
        + " Old revisions count unless compaction is adaptive."),
    works(
      "quota-reserve", .text, "auto", .storage,
      "\"on\", \"off\" or \"auto\": whether a store at its quota refuses only its largest groups of keys,"
        + " and lets the others use a quarter more. Auto is on if the store has Kubernetes objects."
    ),
    works(
      "memory-budget", .size, "0", .storage,
      "Memory for keys and values. Beyond this budget, large values stay on disk. 0"
        + " means half of the available memory from 2 GiB on, a quarter of 1 GiB, and an eighth of"
        + " 512 MiB or less."
        + " Without this flag and the Kubernetes API, unused values also stay on disk."),
    works(
      "snapshot-count", .number, "10000", .storage,
      "Number of applied entries after which the Raft log is compacted. 0 means 10000."),
    works(
      "auto-compaction-mode", .text, "periodic", .storage,
      "\"periodic\", \"revision\", or \"adaptive\": like periodic, but with less history if it would take"
        + " more than a quarter of the quota. With --listen-kube-urls and no retention, it is adaptive."
    ),
    works(
      "auto-compaction-retention", .text, "0", .storage,
      "How much history to keep: a duration (a number without a unit means hours), or a number of"
        + " revisions. 0 keeps everything. In adaptive mode the default is 1h."),
    works(
      "kube-revision-window", .duration, "5m", .storage,
      "How long the Kubernetes API serves a revision after a newer one was written. 0 serves"
        + " every revision until it is compacted."),
    works(
      "wal-dir", .text, "", .storage,
      "Path to the write-ahead log directory. By default it is inside the data directory."),
    works(
      "unsafe-no-fsync", .boolean, "false", .storage,
      "Disables fsync of the write-ahead log. If the machine fails, acknowledged writes are lost."),
  ]

  private static let backups = [
    works(
      "backup-target", .text, "", .backups,
      "Where the leader archives full backups and all changes: file:///PATH, or s3://BUCKET/PREFIX with options"
        + " such as ?endpoint=URL&region=NAME. Give it to all members. Without it, a member with"
        + " Kubernetes objects keeps a local archive in its data directory; none turns that off."
    ),
    works(
      "backup-key-file", .text, "", .backups,
      "File with the keys that encrypt the target's objects: one on each line, 32 bytes in base64. The first one writes."
    ),
    works(
      "allow-unencrypted-backups", .boolean, "false", .backups,
      "Lets a new timeline start in --backup-target without --backup-key-file. Its readers then get all Secrets."
    ),
    works(
      "new-store", .boolean, "false", .backups,
      "Start an empty store, or act on --force-new-cluster, although the backups have newer writes or cannot be listed."
        + " It does not give up backups that were taken while it was set."),
    works(
      "restore-lost-data", .boolean, "false", .backups,
      "If this member has no data and was its cluster's only voter, restore the newest state of --backup-target, and serve it."
    ),
    works(
      "backup-interval", .duration, "6h", .backups,
      "Interval between full backups. For the local archive, the default is 24h."),
    works(
      "backup-schedule", .text, "", .backups,
      "Cron schedule for full backups, such as \"0 3 * * *\". It replaces --backup-interval."
    ),
    works(
      "backup-time-zone", .text, "UTC", .backups,
      "IANA time zone of --backup-schedule and --backup-thinning."),
    works(
      "backup-retention", .text, "28", .backups,
      "How many backups to keep, or for how long, such as 336h. 0 keeps all. Backups of other"
        + " timelines, and the newest one, are never deleted from a target. For the local archive, the default is 7d."
    ),
    works(
      "backup-thinning", .text, "", .backups,
      "Older full backups to keep in the target, such as hourly=24,daily=7,weekly=4."),
    works(
      "backup-drill", .boolean, "true", .backups,
      "After each full backup to the target, restore it into a scratch directory, and compare it with the store."
    ),
    works(
      "backup-upload-interval", .duration, "4s", .backups,
      "How long changes are collected before they are uploaded."),
    works(
      "backup-spool-bytes", .size, "268435456", .backups,
      "Disk space for changes that wait during an outage of the target. Beyond it, the archive may get a gap."
    ),
    works(
      "job-objects", .boolean, "false", .backups,
      "Serve and obey BackupSchedule, Backup, RestoreDrill and CompactionPolicy objects. It is on with --backup-target."
    ),
    refused(
      "backup-dir", .text, "",
      "scheduled snapshot files were replaced by the local archive, which needs no setting. Remove"
        + " --backup-dir (KEELSON_BACKUP_DIR). For backups on another disk, use --backup-target=file:///PATH"
        + " with --backup-key-file"),
  ]

  private static let transport = [
    works(
      "max-concurrent-streams", .number, "16384", .transport,
      "Maximum number of concurrent streams per connection to the etcd API. 0 means 16384."),
    works(
      "grpc-keepalive-min-time", .duration, "5s", .transport,
      "Minimum interval between a client's keepalive pings. A client that pings more often is disconnected."
    ),
    works(
      "grpc-keepalive-interval", .duration, "2h", .transport,
      "Idle time before the server sends a keepalive ping to a client."),
    works(
      "grpc-keepalive-timeout", .duration, "20s", .transport,
      "Time to wait for the response to a keepalive ping before closing the connection."),
    works(
      "http-request-timeout", .duration, "2m", .transport,
      "Maximum time for an HTTP/1.1 client of the etcd API to send a request, or to be idle."),
    works(
      "shutdown-delay-duration", .duration, "0s", .transport,
      "Time to go on serving after SIGTERM while /readyz fails, so that load balancers can react."),
    works(
      "enable-grpc-gateway", .boolean, "true", .transport,
      "Enables the JSON gateway, which serves the etcd API over HTTP under /v3/."),
  ]

  private static let logging = [
    works(
      "log-level", .text, "info", .logging, "Log level: debug, info, warn, error, panic or fatal."),
    works(
      "log-format", .text, "json", .logging,
      "Log format: json or console. Unless it is given, a terminal gets short lines in colour."),
    works(
      "log-outputs", .list, "default", .logging,
      "Log destinations: stderr, stdout, default (stderr) or files, separated by commas."),
    works(
      "enable-log-rotation", .boolean, "false", .logging,
      "Rotates the log files in --log-outputs."),
    works(
      "log-rotation-config-json", .text,
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}",
      .logging,
      "Log rotation settings: maxsize is the file size in MiB, maxage the days to retain rotated"
        + " files, and maxbackups their number (0 retains all)."),
    works(
      "listen-metrics-urls", .list, "", .logging,
      "Additional URLs to listen on for /metrics, /health, /livez and /readyz."),
    works(
      "audit-policy-file", .text, "", .logging,
      "Path to the audit policy, an audit.k8s.io/v1 Policy that selects the requests to log."),
    works(
      "audit-log-path", .text, "", .logging,
      "Path to the audit log. \"-\" means standard output."),
    works(
      "audit-log-maxsize", .amount(.mebibytes), "100", .logging,
      "Size at which the audit log is rotated, in MiB. 0 means 100."),
    works(
      "audit-log-maxbackup", .number, "0", .logging,
      "Maximum number of rotated audit log files to retain. 0 retains all."),
    works(
      "audit-log-mode", .text, "batch", .logging,
      "batch drops audit events that cannot be written. blocking and blocking-strict reject their requests instead."
    ),
    works(
      "audit-log-maxage", .amount(.days), "0", .logging,
      "Maximum number of days to retain rotated audit log files. 0 means no limit."),
    works(
      "warning-unary-request-duration", .duration, "300ms", .logging,
      "Requests and fsyncs of the Raft log that take longer than this are logged."),
  ]

  private static let compatibility = [
    ignored("metrics", .text, "basic", "all metrics are always served"),
    ignored("logger", .text, "zap", "there is one logger, with zap's fields"),
    ignored(
      "initial-election-tick-advance", .boolean, "true",
      "a member that starts waits a whole election timeout"),
    ignored("max-snapshots", .number, "5", "there are no snapshot files"),
    ignored("max-wals", .number, "5", "log files are reused as soon as possible"),
    ignored("memory-mlock", .boolean, "false", "no file is mapped into memory"),
    ignored("backend-bbolt-freelist-type", .text, "map", ownEngine),
    ignored("backend-batch-interval", .duration, "", ownEngine),
    ignored("backend-batch-limit", .number, "0", ownEngine),
    ignored("bootstrap-defrag-threshold-megabytes", .amount(.mebibytes), "", ownEngine),
    ignored("socket-reuse-port", .boolean, "false", "other processes cannot share the ports"),
    ignored("socket-reuse-address", .boolean, "false", "it is always on"),
    ignored(
      "raft-read-timeout", .duration, "5s",
      "connections between members have fixed timeouts"),
    ignored(
      "raft-write-timeout", .duration, "5s",
      "connections between members have fixed timeouts"),
    ignored("pre-vote", .boolean, "true", "it is always on"),
    ignored("v2-deprecation", .text, "write-only", "there is no v2 store"),
    ignored("compaction-batch-limit", .number, "1000", "compaction paces itself"),
    ignored("compaction-sleep-interval", .duration, "", "compaction paces itself"),
    ignored("warning-apply-duration", .duration, "100ms", "use --warning-unary-request-duration"),
    ignored("downgrade-check-time", .duration, "", "there are no downgrades"),
    ignored("client-cert-file", .text, "", "the server does not connect to itself"),
    ignored("client-key-file", .text, "", "the server does not connect to itself"),
    ignored("enable-pprof", .boolean, "false", "there is no Go runtime to profile; use perf(1)"),
    ignored("experimental-compact-hash-check-enabled", .boolean, "false", noGate),
    ignored("experimental-enable-lease-checkpoint", .boolean, "false", noGate),
    ignored("experimental-enable-lease-checkpoint-persist", .boolean, "false", noGate),
    ignored("experimental-txn-mode-write-with-shared-buffer", .boolean, "true", noGate),
    ignored("experimental-stop-grpc-service-on-defrag", .boolean, "false", noGate),
    ignored("experimental-set-member-localaddr", .boolean, "false", noGate),
    ignored("disable-log-sampling", .boolean, "false", "the log is always complete"),
    ignored("enable-v2", .boolean, "false", noV2),
    ignored("experimental-enable-v2v3", .text, "", noV2),
    refused("proxy", .text, "off", noV2),
    ignored("proxy-failure-wait", .amount(.milliseconds), "5000", noV2),
    ignored("proxy-refresh-interval", .amount(.milliseconds), "30000", noV2),
    ignored("proxy-dial-timeout", .amount(.milliseconds), "1000", noV2),
    ignored("proxy-write-timeout", .amount(.milliseconds), "5000", noV2),
    ignored("proxy-read-timeout", .amount(.milliseconds), "0", noV2),
    ignored("enable-distributed-tracing", .boolean, "false", noTracing),
    ignored("distributed-tracing-address", .text, "localhost:4317", noTracing),
    ignored("distributed-tracing-service-name", .text, "etcd", noTracing),
    ignored("distributed-tracing-instance-id", .text, "", noTracing),
    ignored("distributed-tracing-sampling-rate", .number, "0", noTracing),
    refused("discovery", .text, "", noDiscovery),
    ignored("discovery-fallback", .text, "exit", noDiscovery),
    refused("discovery-proxy", .text, "", noDiscovery),
  ]
}
