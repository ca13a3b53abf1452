internal import Documents

/// Where a request comes from. All but the last address is what others say, and may be wrong.
public enum RequestSource {
  /// The addresses in kube-apiserver's order: those that proxies name, and that of the connection.
  /// - Parameter forwardedFor: the header `X-Forwarded-For`, addresses between commas.
  /// - Parameter realAddress: the header `X-Real-Ip`.
  /// - Parameter peer: the other end of the connection, as `HOST:PORT`.
  public static func addresses(
    forwardedFor: String, realAddress: String, peer: String
  ) -> [String] {
    var addresses = forwardedFor.split(separator: ",").compactMap { address(in: $0) }
    if let real = address(in: realAddress[...]), !addresses.contains(real) {
      addresses.append(real)
    }
    let host = peer.lastIndex(of: ":").map { peer[..<$0] } ?? ""
    if let address = address(in: host.drop { $0 == "[" }.prefix { $0 != "]" }),
      addresses.last != address
    {
      addresses.append(address)
    }
    return addresses
  }

  private static func address(in text: Substring) -> String? {
    text.isEmpty ? nil : IPAddress(text.filter { $0 != " " })?.text
  }
}
