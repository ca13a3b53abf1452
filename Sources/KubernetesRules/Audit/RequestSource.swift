internal import KeelsonDocuments
public import KeelsonPrimitives

/// The `sourceIPs` of an audit event. All but the last address come from headers and can be forged.
public enum RequestSource {
  /// Returns the addresses in kube-apiserver's order: `X-Forwarded-For`, `X-Real-Ip`, then `peer` (`HOST:PORT`).
  public static func addresses(
    forwardedFor: ByteString, realAddress: ByteString, peer: ByteString
  ) -> [ByteString] {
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

  private static func address(in text: ByteSubstring) -> ByteString? {
    text.isEmpty ? nil : IPAddress(ByteString(text).filter { $0 != " " })?.text
  }
}
