/// Lists which flags take a value and which are global, as `ArgumentNormalizer` needs before parsing. A test checks the
/// table against the commands.
enum FlagTable {
  /// Global flags that take a value.
  static let globalOptions: Set<String> = [
    "endpoints", "write-out", "dial-timeout", "command-timeout", "keepalive-time",
    "keepalive-timeout", "cacert", "cert", "key", "discovery-srv", "discovery-srv-name", "user",
    "password", "max-request-bytes", "max-recv-bytes",
  ]

  /// Global boolean flags.
  static let globalSwitches: Set<String> = [
    "hex", "insecure-transport", "insecure-skip-tls-verify", "insecure-discovery", "debug",
  ]

  /// Command-specific boolean flags.
  static let switches: Set<String> = [
    "atomic", "prune-contents", "ignore-missing-schemas", "list", "wait", "rollback-on-failure",
    "help", "help-all", "version", "prefix", "from-key", "range", "prev-kv", "ignore-value",
    "ignore-lease",
    "with-cluster", "fail-on-unchecked", "fetch-remote-bases", "render", "only-applied",
    "allow-undefined-variables", "strict-references",
    "remove-drift", "take-ownership", "allow-other-namespaces", "ignore-pods", "resource-names",
    "indirect", "people",
    "allow-escalation", "allow-revoked", "allow-unknown",
    "keys-only", "count-only", "print-value-only", "stream", "interactive", "progress-notify",
    "physical", "once", "keys", "cluster", "recursive", "dry-run", "all-namespaces",
    "skip-hash-check", "drop-unknown", "no-password", "detail", "listen", "no-dest-prefix",
    "dest-insecure-transport", "diff", "prune", "watch", "watch-only", "output-watch-events",
    "no-headers", "show-labels", "show-kind", "show-managed-fields", "ignore-not-found", "all",
    "force", "learner", "promote-when-ready", "replace", "cut-over", "overwrite", "without-users",
    "allow-unencrypted-backups",
    "auto-compact", "start", "from-backups", "skip-key-check", "delete-volumes",
    "auto-defrag", "yes", "allow-unencrypted", "finish", "restart", "encrypt", "include-secrets",
  ]

  /// Command-specific boolean flags that have a `--no-` form.
  static let invertedSwitches: Set<String> = ["mark-compacted", "namespaced", "show-events"]

  /// Returns whether a flag is boolean, and so only takes a value after `=`.
  static func isSwitch(_ name: String) -> Bool {
    switches.contains(name) || globalSwitches.contains(name) || invertedSwitches.contains(name)
  }

  /// Returns whether a normalized argument is a global flag.
  static func isGlobal(_ argument: String) -> Bool {
    guard argument.hasPrefix("--") else { return false }
    let name = String(argument.dropFirst(2).prefix { $0 != "=" })
    if globalOptions.contains(name) || globalSwitches.contains(name) { return true }
    return name.hasPrefix("no-") && globalSwitches.contains(String(name.dropFirst(3)))
  }

  /// Command-specific flags that take a value.
  static let options: Set<String> = [
    "applyset", "kustomize", "with", "to", "skip", "timeout", "kubernetes-version",
    "lease", "rev", "limit", "order", "sort-by", "consistency", "min-mod-rev", "max-mod-rev",
    "min-create-rev", "max-create-rev", "filename", "namespace", "output", "snapshot", "selector",
    "field-selector", "revision", "label-columns", "api-group", "api-version", "verbs",
    "categories", "schema-location", "var", "apiserver-manifest",
    "data-dir", "wal-dir", "name", "initial-advertise-peer-urls", "initial-cluster",
    "initial-cluster-token", "bump-revision", "peer-urls", "new-user-password", "ttl",
    "dest-prefix", "max-txn-ops", "dest-cacert", "dest-cert", "dest-key", "dest-user",
    "dest-password", "validate", "concurrency", "dir", "out", "days", "organization", "common-name",
    "group", "server", "subresource", "audit-log", "port", "fail-on", "accepted",
    "ca", "san", "install", "participants", "instance", "source-wal-dir", "source-cacert",
    "source-cert", "pod-network-cidr",
    "source-key", "source-user", "source-password", "quiet", "cut-over-timeout",
    "load", "duration", "keep", "at", "backup-dir", "backup-retention", "target", "key-file",
    "timeline", "voters", "metrics-urls", "until",
    "to-revision", "to-time", "backup", "retention", "thinning", "encryption-provider-config",
    "kube-ca-file", "kube-ca-key-file", "certificate-authority", "kubeconfig", "context",
    "etcd-prefix", "exclude", "by", "since", "author", "until-revision", "release",
    "load-restrictor", "role", "clusterrole", "backup-target", "backup-key-file",
    "backup-thinning",
  ]

  /// The flags for which an empty value means none, as in etcdctl.
  static let omittedIfEmpty: Set<String> = [
    "user", "password", "discovery-srv", "discovery-srv-name", "order", "sort-by", "wal-dir",
    "new-user-password", "dest-prefix", "dest-cacert", "dest-cert", "dest-key", "dest-user",
    "dest-password",
  ]

  /// Returns whether some command has a flag.
  static func contains(_ name: String) -> Bool {
    isSwitch(name) || options.contains(name) || globalOptions.contains(name)
  }

  /// Flags that take a value in one command and are boolean in others.
  static let optionsOfCommands: [String: Set<String>] = [
    "make-mirror": ["prefix"], "check": ["prefix"],
  ]

  /// Returns the long name of a short flag, which depends on the command: `-w` is `--watch` for `kube`, as in kubectl,
  /// and otherwise `--write-out`. `-l` is `--listen` for `elect`, and otherwise `--selector`.
  static func longName(_ letter: Character, behind command: String?) -> String? {
    switch (command, letter) {
    case ("kube", "w"): "watch"
    case ("elect", "l"): "listen"
    default: shortNames[letter]
    }
  }

  private static let shortNames: [Character: String] = [
    "w": "write-out", "d": "discovery-srv", "i": "interactive", "h": "help", "f": "filename",
    "n": "namespace",
    "o": "output", "A": "all-namespaces", "R": "recursive", "l": "selector",
    "L": "label-columns", "y": "yes", "k": "kustomize",
  ]
}
