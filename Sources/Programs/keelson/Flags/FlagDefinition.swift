internal import KeelsonCommandRuntime

struct FlagDefinition: Sendable {
  enum Kind: Equatable, Sendable {
    case text, number, size, boolean, duration, list
    /// A duration or a size for which a plain number has this unit.
    case amount(FlagUnit)
  }

  /// How the server treats a flag.
  enum Effect: Sendable {
    /// The flag is implemented.
    case works
    /// The flag is accepted but ignored. Setting it logs this reason.
    case ignored(String)
    /// Any value other than the default fails startup with this reason.
    case refused(String)
  }

  /// The name without the leading dashes.
  let name: String
  let kind: Kind
  /// The default value, in command-line syntax.
  let defaultValue: String
  let effect: Effect
  let help: String
  /// The heading under which `--help-all` lists the flag.
  let group: Group

  /// The headings of `--help-all`, in their order.
  enum Group: String, CaseIterable, Sendable {
    case member = "Member"
    case clustering = "Clustering"
    case storage = "Storage and compaction"
    case backups = "Backups"
    case transport = "Transport"
    case security = "Security"
    case apiServer = "Settings of a kube-apiserver"
    case proxying = "Proxying to nodes and extensions"
    case logging = "Logging and metrics"
    case other = "Accepted or refused for compatibility"
  }

  /// Flags that etcd introduced as `--experimental-NAME`. That name is accepted as an alias.
  private static let formerlyExperimental: Set<String> = [
    "watch-progress-notify-interval", "corrupt-check-time", "compact-hash-check-time",
    "compaction-batch-limit", "compaction-sleep-interval", "peer-skip-client-san-verification",
    "warning-apply-duration", "warning-unary-request-duration", "max-learners", "memory-mlock",
    "bootstrap-defrag-threshold-megabytes", "downgrade-check-time", "snapshot-catchup-entries",
    "enable-distributed-tracing", "distributed-tracing-address",
    "distributed-tracing-service-name", "distributed-tracing-instance-id",
    "distributed-tracing-sampling-rate",
  ]

  /// Flags of kube-apiserver that can be repeated to give several values.
  private static let added: Set<String> = [
    "api-audiences", "oidc-required-claim", "oidc-signing-algs", "service-account-issuer",
    "service-account-key-file", "enable-admission-plugins", "disable-admission-plugins",
    "runtime-config",
  ]

  /// Whether repeating the flag appends a value instead of replacing it.
  var isRepeatable: Bool { Self.added.contains(name) || group == .proxying && kind == .list }

  /// Looks up a flag by its name or its `experimental-` alias.
  static func named(_ name: String) -> FlagDefinition? {
    let present = name.hasPrefix("experimental-") ? String(name.dropFirst(13)) : name
    return all.first { $0.name == name }
      ?? all.first { $0.name == present && formerlyExperimental.contains(present) }
  }

  /// The environment variables that set the flag, in order of precedence.
  var variables: [String] {
    let upper = String(name.uppercased().map { $0 == "-" ? "_" : $0 })
    // Deployments of etcd use names such as ETCD_CERT_DIR for their own scripts.
    if group == .apiServer || group == .proxying { return ["KEELSON_" + upper] }
    let older = Self.formerlyExperimental.contains(name) ? ["ETCD_EXPERIMENTAL_" + upper] : []
    return ["KEELSON_" + upper, "ETCD_" + upper] + older
  }
}
