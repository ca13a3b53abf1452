internal import KeelsonCertificates
internal import KeelsonDescriptors
internal import KeelsonHTTPTransport

/// Warnings about the TLS configuration, which are logged once at startup.
enum TLSWarnings {
  static func lines(for settings: ServerSettings, _ values: FlagValues) -> [String] {
    let clientURLs = settings.clientURLs + settings.httpURLs
    var lines = plainText(clientURLs, beside: TLSFlags.ofClients, values)
    lines += plainText(settings.peers.listenURLs, beside: TLSFlags.ofPeers, values)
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

  /// Warns about plaintext listeners beside those with TLS.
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
