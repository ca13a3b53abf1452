internal import Glibc
internal import KeelsonHTTPServer
internal import KeelsonIdentity
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonServiceRecords

/// Checks that a peer's certificate belongs to the member that the peer claims to be. The same CA may also sign client
/// certificates.
enum PeerCertificateCheck {
  /// Returns the reason for rejecting a peer, or nil. The certificate must match a host of the member's peer URLs, if
  /// it has any, and the connection's source address. May block on DNS lookups.
  static func refusal(_ peer: PeerIdentity, peerURLs: [String]) -> PeerRefusal? {
    guard let certificate = peer.certificates.first else {
      return PeerRefusal(.forbidden, "the connection presents no certificate")
    }
    let names = CertificateNames(certificate)
    let hosts = peerURLs.compactMap(host(ofURL:))
    if !hosts.isEmpty, !hosts.contains(where: { isFor($0, names) }) {
      return PeerRefusal(
        .forbidden,
        "the certificate is not that of a member at \(hosts.joined(separator: " or ")); make one with"
          + " 'keelsonctl pki peer \(hosts[0])', or list the members' common names in --peer-cert-allowed-cn"
      )
    }
    guard let address = host(of: peer.remoteAddress), !isOne(address, of: names) else { return nil }
    return PeerRefusal(
      .forbidden,
      "the certificate is not for \(address), where the connection comes from; see"
        + " --peer-skip-client-san-verification")
  }

  /// Returns whether a certificate's SANs match the host of a URL.
  private static func isFor(_ host: String, _ names: CertificateNames) -> Bool {
    names.matches(host: host) || names.addresses.contains(host)
  }

  private static func host(ofURL url: String) -> String? {
    let url = SplitURL(ByteString(url))
    // Peers expect a certificate for `localhost` from a member that listens on a Unix socket.
    return url.scheme.map { $0.hasPrefix("unix") ? "localhost" : String(url.host) }
  }

  private static func host(of address: String) -> String? {
    guard let colon = address.lastIndex(of: ":") else { return nil }
    let host = address[..<colon]
    return host.hasPrefix("[") ? String(host.dropFirst().dropLast()) : String(host)
  }

  private static func isOne(_ address: String, of names: CertificateNames) -> Bool {
    if names.hosts.isEmpty && names.addresses.isEmpty { return true }
    if names.addresses.contains(address) { return true }
    let plain = names.hosts.filter { !$0.hasPrefix("*.") }
    if plain.contains(where: { ServiceLookup.addresses(of: $0).contains(address) }) { return true }
    // A wildcard name cannot be resolved, so use a reverse lookup of the address.
    guard plain.count < names.hosts.count, let name = name(of: address) else {
      return false
    }
    return names.matches(host: name)
  }

  /// Returns the reverse DNS name of an address, if it has one.
  private static func name(of address: String) -> String? {
    var hints = unsafe addrinfo()
    unsafe hints.ai_flags = AI_NUMERICHOST
    var list: UnsafeMutablePointer<addrinfo>?
    guard unsafe getaddrinfo(address, nil, &hints, &list) == 0, let first = unsafe list?.pointee
    else { return nil }
    defer { unsafe freeaddrinfo(list) }

    var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    let count = socklen_t(text.count)
    guard
      unsafe getnameinfo(first.ai_addr, first.ai_addrlen, &text, count, nil, 0, NI_NAMEREQD) == 0
    else { return nil }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
