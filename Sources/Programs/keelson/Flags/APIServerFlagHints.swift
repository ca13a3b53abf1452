/// What to do about the flags of kube-apiserver that a member lacks.
enum APIServerFlagHints {
  static let ownStore =
    "remove it, because a member is its own store; to move the data, see docs/control-plane/move-from-etcd.md"

  /// The first match counts. A trailing `*` matches any ending.
  private static let hints: [(hint: String, flags: [String])] = [
    (
      "objects are always below /registry; to move a cluster, see docs/control-plane/replace-kube-apiserver.md",
      ["etcd-prefix"]
    ),
    (
      ownStore,
      [
        "etcd-*", "storage-*", "watch-cache*", "default-watch-cache-size",
        "lease-reuse-duration-seconds", "delete-collection-workers",
      ]
    ),
    (
      "use --listen-kube-urls=https://ADDRESS:PORT",
      ["secure-port", "insecure-port"]
    ),
    ("use --kube-cert-sans and --advertise-address", ["external-hostname"]),
    ("use one --tls-cert-file with all names", ["tls-sni-cert-key"]),
    ("use --log-level", ["v", "vmodule"]),
    ("use --enable-admission-plugins and --disable-admission-plugins", ["admission-control"]),
    ("use --kube-controllers", ["enable-garbage-collector"]),
    (
      "audit events are only written to --audit-log-path, as JSON lines",
      [
        "audit-webhook-*", "audit-log-batch-*", "audit-log-truncate-*", "audit-log-compress",
        "audit-log-format", "audit-log-version",
      ]
    ),
    (
      "remove it, because users take turns within fixed limits (docs/reference/limits.md)",
      [
        "enable-priority-and-fairness", "max-requests-inflight", "max-mutating-requests-inflight",
        "max-connection-bytes-per-sec", "http2-max-streams-per-connection",
      ]
    ),
    ("members connect to nodes, extensions and webhooks directly", ["egress-selector-config-file"]),
    (
      "remove it, because members find each other through --initial-cluster",
      ["apiserver-count", "endpoint-reconciler-type", "peer-advertise-*", "peer-ca-file"]
    ),
    (
      "remove it, because Keelson has no such setting",
      [
        "aggregator-reject-forwarding-redirect",
        "allow-metric-labels*", "contention-profiling", "coordinated-leadership-*",
        "cors-allowed-origins", "debug-socket-path", "default-not-ready-toleration-seconds",
        "default-unreachable-toleration-seconds", "disable-http2-serving", "disabled-metrics",
        "emulated-version", "emulation-forward-compatible", "enable-logs-handler",
        "goaway-chance", "kubelet-port", "kubelet-read-only-port", "kubernetes-service-node-port",
        "livez-grace-period", "log-flush-frequency", "log-json-*", "log-text-*",
        "min-compatibility-version", "min-request-timeout", "permit-*", "profiling",
        "request-timeout", "runtime-config-emulation-forward-compatible", "service-account-lookup",
        "show-hidden-metrics-for-version", "shutdown-send-retry-after",
        "shutdown-watch-termination-grace-period", "strict-transport-security-directives",
        "tracing-config-file",
      ]
    ),
  ]

  static func hint(for name: String) -> String? {
    hints.first {
      $0.flags.contains { $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0 }
    }?.hint
  }
}
