extension FlagDefinition {
  private static let noDiscovery =
    "the public discovery service has been shut down. Use --initial-cluster, --discovery-srv or"
    + " --discovery-token instead"
  private static let noV2 = "there is no v2 API and no v2 proxy"
  private static let ownEngine = "the storage engine has no such setting"
  private static let noGate = "this cannot be switched in Keelson"
  private static let noTracing =
    "Keelson exports no traces. Slow requests are logged (--warning-unary-request-duration)"

  private static func works(
    _ name: String, _ kind: Kind, _ fallback: String, _ group: Group, _ help: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, fallback: fallback, effect: .works, help: help, group: group)
  }

  private static func noted(
    _ name: String, _ kind: Kind, _ fallback: String, _ reason: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, fallback: fallback, effect: .noted(reason),
      help: "No effect: \(reason).", group: .other)
  }

  private static func refused(
    _ name: String, _ kind: Kind, _ fallback: String, _ reason: String
  ) -> FlagDefinition {
    FlagDefinition(
      name: name, kind: kind, fallback: fallback, effect: .refused(reason),
      help: "Refused: \(reason).", group: .other)
  }

  /// Every flag of the server.
  static let all: [FlagDefinition] =
    member + clustering + storage + backups + transport + security + logging + compatibility

  private static let member = [
    works("name", .text, "default", .member, "Name of this member."),
    works(
      "config-file", .text, "", .member,
      "A YAML or JSON file with the settings. The keys are the names of the flags. All other"
        + " flags and environment variables then have no effect."),
    works("data-dir", .text, "", .member, "Directory for the data. Default: NAME.etcd."),
    works(
      "listen-client-urls", .list, "http://localhost:2379", .member,
      "Addresses for clients: http, https or unix URLs, separated by commas."),
    works(
      "listen-client-http-urls", .list, "", .member,
      "Separate addresses for HTTP clients (the JSON gateway and the pages). --listen-client-urls"
        + " then serves only gRPC."),
    works(
      "listen-kube-urls", .list, "", .member,
      "Addresses for the Kubernetes API, such as https://127.0.0.1:6443. Without this flag it is"
        + " off."),
    works(
      "kube-cert-sans", .list, "", .member,
      "Further names and addresses for the certificate of the Kubernetes API."),
    works(
      "kube-controllers", .list, "*", .member,
      "Which Kubernetes controllers run on the leader. *,-garbagecollector runs all but that one."),
    works(
      "advertise-client-urls", .list, "http://localhost:2379", .member,
      "Addresses at which clients can reach this member. By default the same as"
        + " --listen-client-urls, if you set it."),
    works("max-request-bytes", .number, "1572864", .member, "Maximum size of a request, in bytes."),
    works("max-txn-ops", .number, "128", .member, "Maximum number of operations in a transaction."),
    works(
      "heartbeat-interval", .number, "100", .member, "Time between heartbeats, in milliseconds."),
    works(
      "election-timeout", .number, "1000", .member,
      "Time without a leader before an election, in milliseconds. A lease lasts at least 1.5"
        + " times as long."),
    works(
      "watch-progress-notify-interval", .duration, "10m", .member,
      "Time between progress notifications for idle watches, in whole seconds. 0 means 10m."),
  ]

  private static let clustering = [
    works(
      "initial-cluster", .list, "", .clustering,
      "The members of a new cluster, as NAME=PEER-URL, separated by commas."),
    works(
      "initial-cluster-state", .text, "new", .clustering,
      "\"new\" begins a new cluster. \"existing\" joins a cluster that already knows this member."),
    works(
      "initial-cluster-token", .text, "etcd-cluster", .clustering,
      "A name for the new cluster. It keeps members of different clusters apart."),
    works(
      "discovery-srv", .text, "", .clustering,
      "Finds the members of a new cluster by DNS. The SRV records of this domain are"
        + " _etcd-server-ssl._tcp.DOMAIN for https, and _etcd-server._tcp.DOMAIN for http."),
    works(
      "discovery-srv-name", .text, "", .clustering,
      "Uses the SRV records _etcd-server-NAME and _etcd-server-ssl-NAME instead."),
    works(
      "discovery-token", .text, "", .clustering,
      "Finds the members of a new cluster through another etcd or Keelson. They use keys below"
        + " /_etcd/registry/TOKEN/, where _config/size contains the number of members."),
    works(
      "discovery-endpoints", .list, "", .clustering,
      "Addresses of the discovery store, which --discovery-token uses, separated by commas."),
    works(
      "discovery-dial-timeout", .duration, "2s", .clustering,
      "Maximum time to connect to the discovery store."),
    works(
      "discovery-request-timeout", .duration, "5s", .clustering,
      "Maximum time for a request to the discovery store."),
    works(
      "discovery-keepalive-time", .duration, "2s", .clustering,
      "Time without traffic before a connection to the discovery store is checked with a ping."),
    works(
      "discovery-keepalive-timeout", .duration, "6s", .clustering,
      "Maximum time for the answer to a ping to the discovery store."),
    works(
      "discovery-insecure-transport", .boolean, "true", .clustering,
      "Connects to the discovery store without TLS, if its addresses do not begin with https and no"
        + " certificate is given."),
    works(
      "discovery-insecure-skip-tls-verify", .boolean, "false", .clustering,
      "Accepts any certificate from the discovery store. Only for tests."),
    works(
      "discovery-cert", .text, "", .clustering, "Client certificate for the discovery store, PEM."),
    works("discovery-key", .text, "", .clustering, "Private key for --discovery-cert, PEM."),
    works(
      "discovery-cacert", .text, "", .clustering,
      "Authorities that may sign the certificate of the discovery store, PEM."),
    works(
      "discovery-user", .text, "", .clustering,
      "User to log in as at the discovery store, NAME or NAME:PASSWORD."),
    works("discovery-password", .text, "", .clustering, "Password for --discovery-user."),
    works(
      "initial-advertise-peer-urls", .list, "http://localhost:2380", .clustering,
      "Addresses at which other members reach this one. By default those in --initial-cluster, if"
        + " you set it."),
    works(
      "listen-peer-urls", .list, "http://localhost:2380", .clustering,
      "Addresses for other members: http, https, unix or unixs URLs, separated by commas."),
    works(
      "strict-reconfig-check", .boolean, "true", .clustering,
      "Refuses a change of the members if too few running ones would be left for a majority."),
    works("max-learners", .number, "1", .clustering, "Maximum number of learners in the cluster."),
    works(
      "force-new-cluster", .boolean, "false", .clustering,
      "Makes this member the only one of a new cluster, with its present data. Use it only when"
        + " most members are lost for good."),
    works(
      "compact-hash-check-time", .duration, "1m", .clustering,
      "Members compare their data after compactions. This is the minimum time between two"
        + " comparisons. 0 switches them off."),
    works(
      "corrupt-check-time", .duration, "0s", .clustering,
      "Time between two comparisons of the members' current data. 0 switches them off."),
    works(
      "feature-gates", .list, "", .clustering,
      "InitialCorruptCheck=true compares the member's data with that of the others before it"
        + " serves clients. The other feature gates of etcd have no effect."),
    works(
      "experimental-initial-corrupt-check", .boolean, "false", .clustering,
      "The old name of the feature gate InitialCorruptCheck."),
    works(
      "snapshot-catchup-entries", .number, "5000", .clustering,
      "Number of log entries that are kept for slow members, up to 256 MiB or 4 KiB for each. A member"
        + " that is further behind gets a snapshot."),
  ]

  private static let storage = [
    works(
      "quota-backend-bytes", .number, "0", .storage,
      "Maximum size of all keys and values, with old versions, in bytes. 0 means 2 GiB."),
    works(
      "memory-budget", .number, "0", .storage,
      "Memory for keys and values, in bytes. When it is used up, long values stay on disk. 0"
        + " means half of the available memory, or an eighth if that is less than 1 GiB."),
    works(
      "snapshot-count", .number, "10000", .storage,
      "Number of log entries that are applied before old entries are deleted. 0 means 10000."),
    works(
      "auto-compaction-mode", .text, "periodic", .storage,
      "\"periodic\", \"revision\", or \"adaptive\": like periodic, but with less history if it would take"
        + " more than a quarter of the quota. With --listen-kube-urls and no retention, it is adaptive."
    ),
    works(
      "auto-compaction-retention", .text, "0", .storage,
      "How much history to keep: a time (a number without a unit means hours), or a number of"
        + " revisions. 0 keeps everything. In adaptive mode the default is 1h."),
    works(
      "kube-revision-window", .duration, "5m", .storage,
      "How long the Kubernetes API serves a revision after a newer one was written. 0 serves all"
        + " that are not compacted."),
    works(
      "wal-dir", .text, "", .storage,
      "Directory for the log. By default it is in the data directory."),
    works(
      "unsafe-no-fsync", .boolean, "false", .storage,
      "Does not sync the log to disk. If the machine fails, acknowledged writes are lost."),
  ]

  private static let backups = [
    works(
      "backup-dir", .text, "", .backups,
      "Folder for scheduled backups. Without this flag there are none."),
    works("backup-interval", .duration, "6h", .backups, "Time between two backups."),
    works(
      "backup-retention", .text, "28", .backups,
      "How many backups to keep, or for how long, such as 336h. 0 keeps all. Backups of other"
        + " timelines, and the newest one, are never deleted."),
  ]

  private static let transport = [
    works(
      "max-concurrent-streams", .number, "16384", .transport,
      "Maximum number of streams on one connection. 0 means 16384."),
    works(
      "grpc-keepalive-min-time", .duration, "5s", .transport,
      "Minimum time between two pings of a client. Connections with more pings are closed."),
    works(
      "grpc-keepalive-interval", .duration, "2h", .transport,
      "Time without traffic before the server sends a ping to a client."),
    works(
      "grpc-keepalive-timeout", .duration, "20s", .transport,
      "Maximum time for a client to answer a ping. Then the connection is closed."),
    works(
      "http-request-timeout", .duration, "2m", .transport,
      "Maximum time for an HTTP/1.1 client to send a request, or to be idle."),
    works(
      "enable-grpc-gateway", .boolean, "true", .transport,
      "Also serves the API as JSON over HTTP, below /v3/."),
  ]

  private static let security = [
    works("cert-file", .text, "", .security, "Certificate for the client port, PEM."),
    works("key-file", .text, "", .security, "Private key for --cert-file, PEM."),
    works(
      "trusted-ca-file", .text, "", .security,
      "Authorities for client certificates, PEM. Clients then need a certificate."),
    works(
      "client-cert-auth", .boolean, "false", .security,
      "Clients need a certificate. Its common name is the user."),
    works(
      "auth-token", .text, "simple", .security,
      "Type of the tokens: simple, or jwt with options, such as"
        + " jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m."),
    works(
      "auth-token-ttl", .number, "300", .security,
      "Time after which an unused simple token expires, in seconds."),
    works(
      "authorization-mode", .text, "RBAC", .security,
      "Who may use Kubernetes objects. RBAC or Node,RBAC: roles decide. registry: roles also decide about the"
        + " keys of objects in the etcd API. AlwaysDeny: only administrators."),
    works(
      "client-ca-file", .text, "", .security,
      "Further authorities for client certificates of the Kubernetes API, PEM."),
    works(
      "kube-client-crl-file", .text, "", .security,
      "Revocation lists of the authorities in --client-ca-file, PEM or DER."),
    works(
      "token-auth-file", .text, "", .security,
      "Tokens of users of the Kubernetes API, in lines such as TOKEN,NAME,UID,\"GROUP,GROUP\"."),
    works(
      "enable-bootstrap-token-auth", .boolean, "false", .security,
      "Machines that are to become nodes may use the tokens in Secrets of the type"
        + " bootstrap.kubernetes.io/token."),
    works(
      "service-account-issuer", .list, "https://kubernetes.default.svc", .security,
      "Issuers of service accounts' tokens. The first one is in new tokens, the others are"
        + " accepted too."),
    works(
      "api-audiences", .list, "", .security,
      "Audiences that the Kubernetes API accepts in tokens of service accounts. By default the first"
        + " issuer."),
    works(
      "service-account-max-token-expiration", .duration, "0s", .security,
      "Maximum lifetime of a service account's token, at least 1h. 0 means no maximum."),
    works(
      "service-account-extend-token-expiration", .boolean, "true", .security,
      "Makes the tokens of pods valid for a year, because some programs read their token only"
        + " once."),
    works(
      "service-account-jwks-uri", .text, "", .security,
      "URL where other programs get the keys for service accounts' tokens, if not from the"
        + " members."),
    works(
      "oidc-issuer-url", .text, "", .security,
      "URL of an OpenID Connect issuer, whose tokens the Kubernetes API accepts."),
    works("oidc-client-id", .text, "", .security, "The client ID in the issuer's tokens."),
    works("oidc-username-claim", .text, "sub", .security, "The claim with the user's name."),
    works(
      "oidc-username-prefix", .text, "", .security,
      "Prefix for user names. By default the issuer's URL and #, or none for the claim email."
        + " \"-\" means no prefix."),
    works("oidc-groups-claim", .text, "", .security, "The claim with the user's groups."),
    works("oidc-groups-prefix", .text, "", .security, "Prefix for the names of groups."),
    works(
      "oidc-required-claim", .list, "", .security,
      "Claims that a token must have, as NAME=VALUE, separated by commas."),
    works(
      "oidc-ca-file", .text, "", .security,
      "Authorities that may sign the issuer's certificate, PEM. By default those that the machine"
        + " trusts."),
    works(
      "oidc-signing-algs", .list, "RS256", .security,
      "Accepted signature algorithms: RS, PS or ES with 256, 384 or 512, separated by commas."),
    works("bcrypt-cost", .number, "10", .security, "Cost of the passwords' hashes, from 4 to 31."),
    works(
      "cors", .list, "*", .security,
      "Origins of web pages that may use the client port, separated by commas. * allows all."
        + " With --listen-kube-urls the default is none."),
    works(
      "host-whitelist", .list, "*", .security,
      "Host names that HTTP requests without TLS may contain, separated by commas. * allows all."
        + " With --listen-kube-urls the default is none besides IP addresses, localhost and the"
        + " hosts of the member's own URLs."),
    works(
      "client-crl-file", .text, "", .security,
      "Revocation lists for client certificates, PEM or DER, one from each authority. A changed"
        + " file takes effect without a restart."),
    works(
      "client-cert-allowed-hostname", .list, "", .security,
      "Host names or addresses, separated by commas. A client certificate must contain one of"
        + " them."),
    works(
      "auto-tls", .boolean, "false", .security,
      "The member makes its own certificate for the client port at its first start. No authority"
        + " signs it."),
    works(
      "self-signed-cert-validity", .number, "1", .security,
      "How many years the certificates of --auto-tls and --peer-auto-tls are valid. A restart"
        + " renews them."),
    works(
      "cipher-suites", .list, "", .security,
      "Cipher suites for TLS 1.2, by their IANA names, separated by commas. Empty means all"
        + " secure ones."),
    works("peer-cert-file", .text, "", .security, "Certificate for the port for members, PEM."),
    works("peer-key-file", .text, "", .security, "Private key for --peer-cert-file, PEM."),
    works(
      "peer-trusted-ca-file", .text, "", .security,
      "Authorities for the certificates of members, PEM. Members then need a certificate."),
    works(
      "peer-client-cert-auth", .boolean, "false", .security,
      "Members that connect need a certificate."),
    works(
      "peer-client-cert-file", .text, "", .security,
      "Certificate for connections to other members, PEM. By default --peer-cert-file."),
    works(
      "peer-client-key-file", .text, "", .security,
      "Private key for --peer-client-cert-file, PEM."),
    works(
      "peer-cert-allowed-cn", .text, "", .security,
      "Common names, separated by commas. The certificate of a member must have one of them."),
    works(
      "peer-cert-allowed-hostname", .text, "", .security,
      "Host names, separated by commas. The certificate of a member must contain one of them."),
    works(
      "peer-crl-file", .text, "", .security,
      "Revocation lists for members' certificates, PEM or DER, one from each authority."),
    works(
      "peer-skip-client-san-verification", .boolean, "false", .security,
      "Does not compare the names in a member's certificate with its address."),
    works(
      "peer-auto-tls", .boolean, "false", .security,
      "The member makes its own certificate for https peer URLs when it starts. Members then do"
        + " not check each other."),
    works("tls-min-version", .text, "TLS1.2", .security, "Oldest TLS version: TLS1.2 or TLS1.3."),
    works(
      "tls-max-version", .text, "", .security,
      "Newest TLS version: TLS1.2 or TLS1.3. Empty means the newest."),
  ]

  private static let logging = [
    works("log-level", .text, "info", .logging, "debug, info, warn, error, panic or fatal."),
    works("log-format", .text, "json", .logging, "json or console."),
    works(
      "log-outputs", .list, "default", .logging,
      "Where the log goes: stderr, stdout, default (stderr) or files, separated by commas."),
    works(
      "enable-log-rotation", .boolean, "false", .logging,
      "Begins a new log file when the old one is full."),
    works(
      "log-rotation-config-json", .text,
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}",
      .logging,
      "When a log file is full (maxsize, in MiB), and how long old files are kept (maxage in"
        + " days, maxbackups as a number of files; 0 keeps all)."),
    works(
      "listen-metrics-urls", .list, "", .logging,
      "Further addresses for /metrics, /health, /livez and /readyz."),
    works(
      "audit-policy-file", .text, "", .logging,
      "Which requests of clients are in the audit log: a Policy of audit.k8s.io/v1."),
    works(
      "audit-log-path", .text, "", .logging,
      "File for the audit log. \"-\" means standard output."),
    works(
      "audit-log-maxsize", .number, "100", .logging,
      "Maximum size of the audit log's file, in MiB. Then a new one begins. 0 means 100."),
    works(
      "audit-log-maxbackup", .number, "0", .logging,
      "How many old files of the audit log to keep. 0 keeps all."),
    works(
      "audit-log-maxage", .number, "0", .logging,
      "How many days to keep old files of the audit log. 0 keeps them for ever."),
    works(
      "warning-unary-request-duration", .duration, "300ms", .logging,
      "Requests and syncs of the Raft log that take longer than this are logged."),
  ]

  private static let compatibility = [
    noted("metrics", .text, "basic", "all metrics are always served"),
    noted("logger", .text, "zap", "there is one logger, with zap's fields"),
    noted(
      "initial-election-tick-advance", .boolean, "true",
      "a member that starts waits a whole election timeout"),
    noted("max-snapshots", .number, "5", "there are no snapshot files"),
    noted("max-wals", .number, "5", "log files are reused as soon as possible"),
    noted("memory-mlock", .boolean, "false", "no file is mapped into memory"),
    noted("backend-bbolt-freelist-type", .text, "map", ownEngine),
    noted("backend-batch-interval", .duration, "", ownEngine),
    noted("backend-batch-limit", .number, "0", ownEngine),
    noted("bootstrap-defrag-threshold-megabytes", .number, "", ownEngine),
    noted("socket-reuse-port", .boolean, "false", "other processes cannot share the ports"),
    noted("socket-reuse-address", .boolean, "false", "it is always on"),
    noted(
      "raft-read-timeout", .duration, "5s",
      "connections between members have fixed timeouts"),
    noted(
      "raft-write-timeout", .duration, "5s",
      "connections between members have fixed timeouts"),
    noted("pre-vote", .boolean, "true", "it is always on"),
    noted("v2-deprecation", .text, "write-only", "there is no v2 store"),
    noted("compaction-batch-limit", .number, "1000", "compaction chooses its own speed"),
    noted("compaction-sleep-interval", .duration, "", "compaction chooses its own speed"),
    noted("warning-apply-duration", .duration, "100ms", "use --warning-unary-request-duration"),
    noted("downgrade-check-time", .duration, "", "there are no downgrades"),
    noted("client-cert-file", .text, "", "the server does not connect to itself"),
    noted("client-key-file", .text, "", "the server does not connect to itself"),
    noted("enable-pprof", .boolean, "false", "there is no Go runtime to profile; use perf(1)"),
    noted("experimental-compact-hash-check-enabled", .boolean, "false", noGate),
    noted("experimental-enable-lease-checkpoint", .boolean, "false", noGate),
    noted("experimental-enable-lease-checkpoint-persist", .boolean, "false", noGate),
    noted("experimental-txn-mode-write-with-shared-buffer", .boolean, "true", noGate),
    noted("experimental-stop-grpc-service-on-defrag", .boolean, "false", noGate),
    noted("experimental-set-member-localaddr", .boolean, "false", noGate),
    noted("disable-log-sampling", .boolean, "false", "the log is always complete"),
    noted("enable-v2", .boolean, "false", noV2),
    noted("experimental-enable-v2v3", .text, "", noV2),
    refused("proxy", .text, "off", noV2),
    noted("proxy-failure-wait", .number, "5000", noV2),
    noted("proxy-refresh-interval", .number, "30000", noV2),
    noted("proxy-dial-timeout", .number, "1000", noV2),
    noted("proxy-write-timeout", .number, "5000", noV2),
    noted("proxy-read-timeout", .number, "0", noV2),
    refused("enable-distributed-tracing", .boolean, "false", noTracing),
    noted("distributed-tracing-address", .text, "localhost:4317", noTracing),
    noted("distributed-tracing-service-name", .text, "etcd", noTracing),
    noted("distributed-tracing-instance-id", .text, "", noTracing),
    noted("distributed-tracing-sampling-rate", .number, "0", noTracing),
    refused("discovery", .text, "", noDiscovery),
    noted("discovery-fallback", .text, "exit", noDiscovery),
    refused("discovery-proxy", .text, "", noDiscovery),
  ]
}
