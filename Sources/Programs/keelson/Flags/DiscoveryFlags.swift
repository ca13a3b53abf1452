internal import KeelsonClient

/// The parsed `--discovery-…` flags.
struct DiscoveryFlags: Sendable {
  /// Discovery through DNS (`--discovery-srv`).
  private(set) var records: DNSDiscovery?
  /// Discovery through another store (`--discovery-token`).
  private(set) var registry: DiscoveryService?

  init(_ values: FlagValues) throws(FlagError) {
    let domain = values.text("discovery-srv")
    let suffix = values.text("discovery-srv-name")
    let token = values.text("discovery-token")
    let endpoints = values.list("discovery-endpoints")
    if domain.isEmpty, !suffix.isEmpty {
      throw FlagError(description: "--discovery-srv-name needs --discovery-srv")
    }
    if token.isEmpty != endpoints.isEmpty {
      throw FlagError(
        description: "both --discovery-token and --discovery-endpoints must be set, or neither")
    }
    let ways = [values.list("initial-cluster").isEmpty, domain.isEmpty, token.isEmpty]
    if ways.count(where: { !$0 }) > 1 {
      throw FlagError(
        description:
          "multiple discovery or bootstrap flags are set: choose one of --initial-cluster,"
          + " --discovery-srv and --discovery-token")
    }
    if !domain.isEmpty { records = DNSDiscovery(domain: domain, suffix: suffix) }
    if !token.isEmpty {
      guard !token.contains("/") else {
        throw FlagError(
          description: "--discovery-token is part of a key, and must not contain a slash")
      }
      registry = DiscoveryService(token: token, store: try Self.store(endpoints, values))
    }
  }

  /// Returns the client configuration for the discovery store.
  private static func store(
    _ endpoints: [String], _ values: FlagValues
  ) throws(FlagError) -> Configuration {
    func file(_ flag: String) -> String? {
      let path = values.text(flag)
      return path.isEmpty ? nil : path
    }
    let tls = Configuration.TLS(
      authorityFile: file("discovery-cacert"), certificateFile: file("discovery-cert"),
      keyFile: file("discovery-key"),
      skipsVerification: values.flag("discovery-insecure-skip-tls-verify"))
    if (tls.certificateFile == nil) != (tls.keyFile == nil) {
      throw FlagError(description: "--discovery-cert and --discovery-key must be given together")
    }
    var store = Configuration(endpoints: endpoints, tls: tls)
    store.encryptsWithoutScheme =
      tls.authorityFile != nil || tls.certificateFile != nil
      || !values.flag("discovery-insecure-transport")
    store.dialTimeout = .nanoseconds(values.nanoseconds("discovery-dial-timeout"))
    store.requestTimeout = .nanoseconds(values.nanoseconds("discovery-request-timeout"))
    store.keepaliveInterval = .nanoseconds(values.nanoseconds("discovery-keepalive-time"))
    store.keepaliveTimeout = .nanoseconds(values.nanoseconds("discovery-keepalive-timeout"))
    store.waitsForConnection = false
    let user = values.text("discovery-user")
    if !user.isEmpty {
      let sides = user.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      let password = values.text("discovery-password")
      store.credentials = Configuration.Credentials(
        user: String(sides[0]),
        password: password.isEmpty && sides.count > 1 ? String(sides[1]) : password)
    }
    do throws(KeelsonError) { _ = try StoreClient(store) } catch {
      throw FlagError(description: "--discovery-endpoints: \(error)")
    }
    return store
  }
}
