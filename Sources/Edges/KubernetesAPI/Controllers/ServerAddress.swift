internal import Documents

/// An address at which other machines reach a server.
struct ServerAddress {
  let host: String
  let port: Int64

  /// Parses `HOST:PORT`. Returns nil for a host name, and for an unspecified, loopback or link-local address, which
  /// Endpoints must not contain.
  init?(_ text: String) {
    guard let colon = text.lastIndex(of: ":"), let port = Int64(text[text.index(after: colon)...])
    else { return nil }
    let host = String(text[..<colon].filter { $0 != "[" && $0 != "]" })
    guard let address = IPAddress(host) else { return nil }
    let isLocal =
      address.isVersion6
      ? address.bits <= 1 || address.bits >> 118 == 0x3FA
      : [0, 127].contains(address.bits >> 24) || address.bits >> 16 == 0xA9FE
    if isLocal { return nil }
    self.host = address.text
    self.port = port
  }
}
