internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Decides where a member may connect for a client. Users write the addresses of Nodes, pods and
/// Services, and must not reach through them what trusts the member's machine.
package struct AddressRules: Sendable {
  package var allowsLoopback = false
  /// The members' etcd and peer ports. Services and NAT lead to them from addresses that no member
  /// knows, so they are refused everywhere, except for well-known ports such as 443.
  package var storePorts: Set<Int> = []
  /// The ports of metrics and the Kubernetes API, which are refused at members' addresses.
  package var otherPorts: Set<Int> = []

  /// The metadata services of AWS, Google, Alibaba and Azure that are not link-local.
  private static let metadata = [
    "fd00:ec2::254", "fd20:ce::254", "100.100.100.200", "168.63.129.16",
  ]
  .compactMap { IPAddress($0) }
  private static let notUnicast = [
    "0.0.0.0/8", "224.0.0.0/4", "255.255.255.255/32", "::/96", "ff00::/8",
  ]
  .compactMap { IPRange($0) }

  package init() {}

  func isMemberPort(_ port: Int) -> Bool { storePorts.contains(port) || otherPorts.contains(port) }

  /// Returns why a connection is refused, or nil.
  func refusal(of address: IPAddress, port: Int, isMember: (IPAddress) -> Bool) -> ByteString? {
    let address = address.embeddedVersion4 ?? address
    if !(1...65_535).contains(port) { return "the port is invalid" }
    if address.isLinkLocalUnicast { return "it is link-local" }
    if Self.metadata.contains(address) { return "it is a metadata service" }
    if address.isLoopback {
      if !allowsLoopback { return "it is a loopback address, which needs --proxy-allow-loopback" }
    } else if Self.notUnicast.contains(where: { $0.contains(address) }) {
      return "it is not a unicast address"
    }

    guard isMemberPort(port) else { return nil }
    let isEverywhere = storePorts.contains(port) && port >= 1_024
    return isEverywhere || address.isLoopback || isMember(address)
      ? "members listen on this port" : nil
  }
}

extension IPAddress {
  /// The IPv4 address that an IPv4-mapped (RFC 4291) or NAT64 (RFC 6052) address leads to.
  fileprivate var embeddedVersion4: IPAddress? {
    guard isVersion6, bits >> 32 == 0xffff || bits >> 32 == 0x64_ff9b << 64 else { return nil }
    return IPAddress(bits: bits & 0xffff_ffff, isVersion6: false)
  }
}
