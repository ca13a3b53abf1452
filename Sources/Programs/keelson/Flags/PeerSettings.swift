internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives

/// The validated `--listen-peer-urls` and `--peer-…` flags.
struct PeerSettings: Sendable {
  var debugLog: DebugLog?
  private(set) var listenURLs: [ListenURL] = []
  /// Whether `--listen-peer-urls` was set explicitly.
  private(set) var isListenGiven: Bool
  /// TLS for incoming peer connections; nil without `--peer-cert-file`.
  private(set) var serverTLS: TLSConfiguration?
  /// The self-signed certificate of `--peer-auto-tls`, used if no certificate file is set.
  private(set) var automaticTLS: AutomaticTLS?
  /// TLS for outgoing peer connections; nil unless a peer certificate or CA file is set, or `--peer-auto-tls` applies.
  private(set) var clientTLS: TLSConfiguration?
  /// Whether a member's certificate must be for the address that it connects from.
  private(set) var checksNames = false
  /// Whether a peer's certificate must also match a host of its peer URLs. An allowlist of names replaces this check.
  private(set) var checksMember = false

  var requiresCertificates: Bool {
    serverTLS?.authorityFile != nil && listenURLs.allSatisfy(\.isSecure)
  }

  /// Parses the peer flags. `dataDirectory` is where a self-signed certificate is stored.
  init(_ values: FlagValues, dataDirectory: String) throws(FlagError) {
    isListenGiven = values.isGiven("listen-peer-urls")
    for url in values.list("listen-peer-urls") {
      listenURLs.append(try ListenURL(url, flag: "listen-peer-urls"))
    }
    if listenURLs.isEmpty {
      throw FlagError(description: "--listen-peer-urls names no address")
    }
    try readTLS(values, dataDirectory)
  }

  private mutating func readTLS(
    _ values: FlagValues, _ dataDirectory: String
  ) throws(FlagError) {
    let server = try pair("peer-cert-file", "peer-key-file", values)
    let client = try pair("peer-client-cert-file", "peer-client-key-file", values) ?? server
    let authority = values.text("peer-trusted-ca-file")
    let isSecure = listenURLs.contains(where: \.isSecure)
    if values.flag("peer-client-cert-auth"), authority.isEmpty, isSecure {
      throw FlagError(description: "--peer-client-cert-auth needs --peer-trusted-ca-file")
    }
    if !isSecure {
      // Behind a proxy that terminates TLS, the other flags still apply to outgoing connections.
      let dialed = values.list("initial-advertise-peer-urls") + values.list("initial-cluster")
      let dialsWithTLS = dialed.contains { $0.range(of: "https://") != nil }
      let flags = dialsWithTLS ? ["peer-client-cert-auth"] : TLSFlags.ofPeers
      try TLSFlags.refuse(flags, values, at: "listen-peer-urls")
    }
    if client != nil || !authority.isEmpty {
      clientTLS = .client(
        authorityFile: authority.isEmpty ? nil : authority, certificateFile: client?.certificate,
        privateKeyFile: client?.key)
    }
    guard let server else {
      if values.flag("peer-auto-tls") { return try readAutomaticTLS(values, dataDirectory) }
      if isSecure {
        throw FlagError(
          description:
            "an https URL in --listen-peer-urls needs --peer-cert-file and --peer-key-file, or"
            + " --peer-auto-tls")
      }
      return
    }
    var tls = TLSConfiguration.server(
      certificateFile: server.certificate, privateKeyFile: server.key,
      clientCAFile: authority.isEmpty ? nil : authority,
      // As in etcd, setting a CA makes client certificates mandatory.
      clientCertificates: authority.isEmpty ? .none : .require)
    try TLSFlags.apply(values, to: &tls)
    try readRules(values, &tls)
    serverTLS = tls
  }

  /// Configures self-signed certificates: traffic is encrypted, but peers are not authenticated.
  private mutating func readAutomaticTLS(
    _ values: FlagValues, _ dataDirectory: String
  ) throws(FlagError) {
    guard listenURLs.contains(where: \.isSecure) else { return }
    for flag in [
      "peer-client-cert-auth", "peer-trusted-ca-file", "peer-client-cert-file", "peer-crl-file",
      "peer-cert-allowed-cn", "peer-cert-allowed-hostname",
    ]
    where TLSFlags.isEnabled(values, flag) {
      throw FlagError(
        description: "--\(flag) needs --peer-cert-file; --peer-auto-tls does not authenticate peers"
      )
    }
    var options = TLSConfiguration.server(certificateFile: "", privateKeyFile: "")
    try TLSFlags.apply(values, to: &options)
    automaticTLS = AutomaticTLS(
      folder: dataDirectory + "/fixtures/peer", years: values.number("self-signed-cert-validity"),
      hosts: listenURLs.compactMap(\.host), options: options)
    clientTLS = .client(verification: .none)
  }

  private func pair(
    _ certificateFlag: String, _ keyFlag: String, _ values: FlagValues
  ) throws(FlagError) -> (certificate: String, key: String)? {
    let (certificate, key) = (values.text(certificateFlag), values.text(keyFlag))
    if certificate.isEmpty != key.isEmpty {
      throw FlagError(description: "--\(certificateFlag) and --\(keyFlag) must be given together")
    }
    return certificate.isEmpty ? nil : (certificate, key)
  }

  /// Reads the CRL and the allowed names for peer certificates.
  private mutating func readRules(
    _ values: FlagValues, _ tls: inout TLSConfiguration
  ) throws(FlagError) {
    let revoked = values.text("peer-crl-file")
    tls.crlFile = revoked.isEmpty ? nil : revoked
    tls.allowedCommonNames = Self.names(values.text("peer-cert-allowed-cn"))
    tls.allowedHostNames = Self.names(values.text("peer-cert-allowed-hostname"))
    if !tls.allowedCommonNames.isEmpty, !tls.allowedHostNames.isEmpty {
      throw FlagError(
        description: "--peer-cert-allowed-cn and --peer-cert-allowed-hostname exclude each other")
    }
    let isRequested =
      tls.crlFile != nil || !tls.allowedCommonNames.isEmpty || !tls.allowedHostNames.isEmpty
    if isRequested, tls.authorityFile == nil {
      throw FlagError(
        description: "--peer-crl-file, --peer-cert-allowed-cn and --peer-cert-allowed-hostname need"
          + " --peer-trusted-ca-file: without it peers present no certificate")
    }
    checksNames = tls.authorityFile != nil && !values.flag("peer-skip-client-san-verification")
    checksMember = tls.allowedCommonNames.isEmpty && tls.allowedHostNames.isEmpty
  }

  private static func names(_ text: String) -> [String] {
    text.split(separator: ",").map { String($0.filter { $0 != " " }) }
  }
}
