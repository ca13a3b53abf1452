internal import KeelsonHTTPTransport

/// Parses the TLS flags of the client port.
enum TLSFlags {
  /// The flags that apply only to the TLS connections of clients, and those for peers.
  static let ofClients = [
    "client-cert-auth", "cert-file", "auto-tls", "trusted-ca-file", "client-crl-file",
    "client-cert-allowed-hostname",
  ]
  static let ofPeers = [
    "peer-client-cert-auth", "peer-cert-file", "peer-auto-tls", "peer-trusted-ca-file",
    "peer-client-cert-file", "peer-crl-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname",
  ]

  /// Returns the client port's TLS configuration; nil if no certificate file is set.
  /// - Parameter isNeeded: whether any listener uses TLS.
  static func read(_ values: FlagValues, isNeeded: Bool) throws(FlagError) -> TLSConfiguration? {
    let certificate = values.text("cert-file")
    let key = values.text("key-file")
    let authority = values.text("trusted-ca-file")
    if certificate.isEmpty != key.isEmpty {
      throw FlagError(description: "--cert-file and --key-file must be given together")
    }
    let versions = try self.versions(values)
    let suites = try cipherSuites(values, minimum: versions.minimum)
    if certificate.isEmpty {
      if isNeeded, !values.flag("auto-tls") {
        throw FlagError(
          description: "an https URL needs --cert-file and --key-file, or --auto-tls")
      }
      for flag in [
        "client-cert-auth", "trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname",
      ]
      where isNeeded && values.flag("auto-tls") && isEnabled(values, flag) {
        throw FlagError(
          description: "--\(flag) needs --cert-file; --auto-tls does not authenticate clients")
      }
      return nil
    }
    if authority.isEmpty, isNeeded {
      for flag in ["client-cert-auth", "client-crl-file", "client-cert-allowed-hostname"]
      where isEnabled(values, flag) {
        throw FlagError(description: "--\(flag) needs --trusted-ca-file")
      }
    }
    var tls = TLSConfiguration.server(
      certificateFile: certificate, privateKeyFile: key,
      clientCAFile: authority.isEmpty ? nil : authority,
      // As in etcd, setting a CA makes client certificates mandatory.
      clientCertificates: authority.isEmpty ? .none : .require)
    tls.minimumVersion = versions.minimum
    tls.maximumVersion = versions.maximum
    tls.cipherSuites = suites
    let revoked = values.text("client-crl-file")
    tls.crlFile = revoked.isEmpty ? nil : revoked
    tls.allowedHostNames = values.list("client-cert-allowed-hostname")
    return tls
  }

  /// Returns whether a flag is set to true, or to a value that is not empty.
  static func isEnabled(_ values: FlagValues, _ flag: String) -> Bool {
    guard values.isGiven(flag) else { return false }
    let isBoolean = FlagDefinition.named(flag)?.kind == .boolean
    return isBoolean ? values.flag(flag) : !values.text(flag).isEmpty
  }

  /// Throws if one of `flags` is set. Call this when the flag `addresses` has no URL with TLS.
  static func refuse(
    _ flags: [String], _ values: FlagValues, at addresses: String
  ) throws(FlagError) {
    guard let flag = flags.first(where: { isEnabled(values, $0) }) else { return }
    throw FlagError(
      description: "--\(flag) cannot be enforced: --\(addresses) has no https URL, and certificates"
        + " require TLS. Use https there, or remove --\(flag)")
  }

  /// Applies the flags for TLS versions and cipher suites.
  static func apply(_ values: FlagValues, to tls: inout TLSConfiguration) throws(FlagError) {
    let versions = try self.versions(values)
    tls.minimumVersion = versions.minimum
    tls.maximumVersion = versions.maximum
    tls.cipherSuites = try cipherSuites(values, minimum: versions.minimum)
  }

  private static func versions(
    _ values: FlagValues
  ) throws(FlagError) -> (minimum: TLSConfiguration.Version, maximum: TLSConfiguration.Version?) {
    let minimum = try version(values.text("tls-min-version"), "tls-min-version") ?? .tls12
    let maximum = try version(values.text("tls-max-version"), "tls-max-version")
    if minimum == .tls13, maximum == .tls12 {
      throw FlagError(description: "--tls-min-version is above --tls-max-version")
    }
    return (minimum, maximum)
  }

  private static func version(
    _ text: String, _ flag: String
  ) throws(FlagError) -> TLSConfiguration.Version? {
    switch text {
    case "": nil
    case "TLS1.2", "VersionTLS12": .tls12
    case "TLS1.3", "VersionTLS13": .tls13
    default:
      throw FlagError(description: "--\(flag) is \"\(text)\"; TLS1.2 or TLS1.3 is expected")
    }
  }

  private static func cipherSuites(
    _ values: FlagValues, minimum: TLSConfiguration.Version
  ) throws(FlagError) -> [String] {
    let suites = values.list("cipher-suites")
    if !suites.isEmpty, minimum == .tls13 {
      throw FlagError(
        description:
          "--cipher-suites only applies to TLS 1.2, and --tls-min-version is TLS1.3")
    }
    for suite in suites where !CipherSuites.contains(suite) {
      throw FlagError(
        description: "--cipher-suites: \(suite) is not supported; the supported suites are "
          + CipherSuites.names.joined(separator: ", "))
    }
    return suites
  }
}
