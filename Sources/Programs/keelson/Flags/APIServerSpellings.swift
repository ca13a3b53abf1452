internal import KeelsonHTTPTransport

/// The flags of kube-apiserver that a member accepts, because it has the setting under another name.
enum APIServerSpellings {
  /// The flags that are accepted with the one value that describes a member.
  private static let fixed = [
    "audit-log-compress": "false", "audit-log-format": "json",
    "audit-log-version": "audit.k8s.io/v1", "contention-profiling": "false",
    "default-not-ready-toleration-seconds": "300", "default-unreachable-toleration-seconds": "300",
    "enable-garbage-collector": "true", "enable-logs-handler": "false",
    "endpoint-reconciler-type": "lease", "etcd-prefix": "/registry", "insecure-port": "0",
    "profiling": "false", "service-account-lookup": "true",
  ]

  /// The member's flag for each of the others.
  private static let renamed = [
    "bind-address": "listen-kube-urls", "etcd-compaction-interval": "auto-compaction-retention",
    "logging-format": "log-format", "secure-port": "listen-kube-urls",
    "tls-cipher-suites": "cipher-suites", "v": "log-level",
  ]

  static func contains(_ name: String) -> Bool { fixed[name] != nil || renamed[name] != nil }

  static func isBoolean(_ name: String) -> Bool { ["true", "false"].contains(fixed[name]) }

  static func isRepeatable(_ name: String) -> Bool { name == "tls-cipher-suites" }

  /// Returns the member's flags for these.
  /// - Parameter own: the member's flags on the same command line.
  /// - Parameter urls: the member's `--listen-kube-urls` from the environment.
  static func translated(
    _ given: [String: String], besides own: Set<String> = [], listeningAt urls: [String] = []
  ) throws(FlagError) -> [String: String] {
    var flags: [String: String] = [:]
    for (name, value) in given.sorted(by: <) {
      guard let flag = renamed[name] else {
        try requireFixed(name, value)
        continue
      }
      if own.contains(flag) {
        throw FlagError(description: "--\(name) sets --\(flag): give only one of them")
      }
      switch name {
      case "bind-address", "secure-port":
        flags[flag] = try listenURLs(urls, host: given["bind-address"], port: given["secure-port"])
      case "logging-format": flags[flag] = value == "text" ? "console" : value
      case "tls-cipher-suites": flags[flag] = configurableSuites(value)
      case "v": flags[flag] = try logLevel(verbosity: value)
      default: flags[flag] = value
      }
    }
    return flags
  }

  /// Replaces only the part that is given, so that a new port does not expose a loopback listener.
  private static func listenURLs(_ urls: [String], host: String?, port: String?) throws(FlagError)
    -> String
  {
    if urls.isEmpty { return try listenURL(host: host ?? "0.0.0.0", port: port ?? "6443") }

    var changed: [String] = []
    for text in urls {
      let address = try ListenURL(text, flag: "listen-kube-urls").address
      guard case .tcp(let formerHost, let formerPort) = address else {
        throw FlagError(
          description:
            "--bind-address and --secure-port do not apply to \(text): use --listen-kube-urls")
      }
      let url = try listenURL(host: host ?? formerHost, port: port ?? String(formerPort))
      if !changed.contains(url) { changed.append(url) }
    }
    return changed.joined(separator: ",")
  }

  static func listenURL(host: String, port: String) throws(FlagError) -> String {
    guard let number = UInt16(port), number > 0 else {
      throw FlagError(
        description: "--secure-port is \"\(port)\"; a number from 1 to 65535 is expected")
    }
    return "https://\(host.contains(":") ? "[\(host)]" : host):\(number)"
  }

  /// Leaves out the suites of TLS 1.3, which are always on, and which the CIS benchmark lists too.
  private static func configurableSuites(_ list: String) -> String {
    let fixed: [Substring] = [
      "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
    ]
    let others = list.split(separator: ",").filter { !fixed.contains($0) }
    // An empty list would allow all suites of TLS 1.2, so the member must refuse the original.
    return others.isEmpty ? list : others.joined(separator: ",")
  }

  /// Kubernetes' conventions reserve the levels from 4 for debugging.
  private static func logLevel(verbosity: String) throws(FlagError) -> String {
    guard let level = UInt(verbosity) else {
      throw FlagError(description: "--v is \"\(verbosity)\"; a number is expected")
    }
    return level < 4 ? "info" : "debug"
  }

  private static func requireFixed(_ name: String, _ value: String) throws(FlagError) {
    guard let only = fixed[name], value != only else { return }
    if isBoolean(name), FlagValues.boolean(value) == FlagValues.boolean(only) { return }
    let hint = APIServerFlagHints.hint(for: name) ?? "remove it"
    throw FlagError(description: "--\(name) can only be \(only): \(hint)")
  }
}
