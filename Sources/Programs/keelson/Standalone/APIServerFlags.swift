/// The flags of kube-apiserver that the program accepts under that name. All others are refused.
enum APIServerFlags {
  /// The flags that a member has too, with the same meaning.
  static let shared =
    (FlagDefinition.apiServer + FlagDefinition.signIn + FlagDefinition.proxying).map(\.name)
    + FlagDefinition.all.map(\.name).filter { name in
      ["oidc-", "audit-", "encryption-provider-config"].contains(where: name.hasPrefix)
    } + [
      "api-audiences", "authorization-mode", "client-ca-file", "enable-bootstrap-token-auth",
      "service-account-extend-token-expiration", "service-account-issuer",
      "service-account-jwks-uri",
      "service-account-max-token-expiration", "token-auth-file",
    ]

  /// The flags that `APIServerCommandLine` translates.
  static let translated = [
    "admission-control", "bind-address", "endpoint-reconciler-type", "etcd-cafile", "etcd-certfile",
    "etcd-keyfile", "etcd-prefix", "etcd-servers", "feature-gates", "logging-format",
    "secure-port", "tls-cipher-suites", "tls-min-version",
  ]

  /// The flags that can only have the value that describes Keelson.
  static let fixed = [
    "enable-garbage-collector": "true", "enable-priority-and-fairness": "false",
    "insecure-port": "0", "max-mutating-requests-inflight": "0", "max-requests-inflight": "0",
    "service-account-lookup": "true",
  ]

  /// The flags that are accepted and logged as having no effect, with the reason.
  static let idle: [String: String] = Dictionary(
    uniqueKeysWithValues: [
      ("set KEELSON_LOG_LEVEL instead", ["v", "vmodule", "log-flush-frequency"]),
      ("there is no Go runtime to profile", ["profiling", "contention-profiling"]),
      (
        "the store is part of this process",
        [
          "etcd-count-metric-poll-period", "etcd-db-metric-poll-interval", "storage-backend",
          "watch-cache", "watch-cache-sizes",
        ]
      ),
    ].flatMap { reason, names in names.map { ($0, reason) } })

  /// kube-apiserver's defaults, where they differ from a member's.
  static let defaults = [
    "allow-privileged": "false", "anonymous-auth": "true", "authorization-mode": "AlwaysAllow",
    "bind-address": "0.0.0.0", "etcd-prefix": "/registry", "secure-port": "6443",
    "service-cluster-ip-range": "10.0.0.0/24", "enable-aggregator-routing": "false",
    "kubelet-preferred-address-types": "Hostname,InternalDNS,InternalIP,ExternalDNS,ExternalIP",
  ]

  static let all = shared + translated + fixed.keys + idle.keys

  /// Returns whether a flag takes no separate value.
  static func isBoolean(_ name: String) -> Bool {
    if shared.contains(name), case .boolean? = FlagDefinition.named(name)?.kind { return true }
    return ["true", "false"].contains(fixed[name])
      || ["profiling", "contention-profiling", "watch-cache"].contains(name)
  }

  /// Returns whether repeating a flag appends to its value.
  static func isRepeatable(_ name: String) -> Bool {
    FlagDefinition.named(name)?.isRepeatable == true
      || [
        "admission-control", "authorization-mode", "etcd-servers", "etcd-servers-overrides",
        "feature-gates", "tls-cipher-suites",
      ].contains(name)
  }
}
