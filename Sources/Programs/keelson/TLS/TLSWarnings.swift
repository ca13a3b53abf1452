internal import KeelsonCertificates
internal import KeelsonDescriptors
internal import KeelsonHTTPTransport

/// Warnings about the TLS configuration, which are logged once at startup.
enum TLSWarnings {
  static func lines(for settings: ServerSettings, _ values: FlagValues) -> [String] {
    var lines = plainText(settings.clientURLs + settings.httpURLs, beside: clientFlags, values)
    lines += plainText(settings.peers.listenURLs, beside: peerFlags, values)
    if sharesCAWithClients(settings) {
      lines.append(
        "clients and members have certificates from the same CA: a client whose certificate"
          + " names a member's host can impersonate that member. Create a CA for members"
          + " (keelsonctl pki ca --dir members), and issue their certificates from it"
          + " (keelsonctl pki peer HOST --dir members)")
    }
    return lines
  }

  /// Whether the ports for clients and for members trust the same CA.
  static func sharesCAWithClients(_ settings: ServerSettings) -> Bool {
    guard let clients = settings.tls?.authorityFile,
      let members = settings.peers.serverTLS?.authorityFile
    else { return false }
    return overlap(clients, members)
  }

  private static let clientFlags = [
    "cert-file", "auto-tls", "client-cert-auth", "trusted-ca-file", "client-crl-file",
    "client-cert-allowed-hostname",
  ]
  private static let peerFlags = [
    "peer-cert-file", "peer-auto-tls", "peer-client-cert-auth", "peer-trusted-ca-file",
    "peer-crl-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname",
  ]

  /// Warns about plaintext listeners when TLS flags are set.
  private static func plainText(
    _ urls: [ListenURL], beside flags: [String], _ values: FlagValues
  ) -> [String] {
    let requested = flags.filter { TLSFlags.isEnabled(values, $0) }.map { "--" + $0 }
    if requested.isEmpty { return [] }
    return urls.filter { !$0.isSecure }.map {
      "\($0.text) is served as plain text, without certificates: these flags do not apply to it: "
        + requested.joined(separator: ", ")
    }
  }

  /// Whether two files have a CA in common. A renewed certificate can have the same key.
  private static func overlap(_ one: String, _ other: String) -> Bool {
    one == other || !publicKeys(in: one).isDisjoint(with: publicKeys(in: other))
  }

  private static func publicKeys(in path: String) -> Set<PublicKey> {
    // TLS also reads a certificate that follows a byte-order mark.
    let text = (Descriptor.contents(of: path) ?? []).filter { $0 < 0x80 }
    return Set(PEMBlock.all(in: text).compactMap { CertificateDetails(der: $0.bytes)?.publicKey })
  }
}
