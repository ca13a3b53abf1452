internal import Glibc
internal import NIOCore

enum DefaultRoute {
  /// Returns the source address of the default route; nil if there is no such route.
  ///
  /// Connecting a UDP socket only looks up the route, and sends nothing. The destinations are reserved for documentation.
  static func sourceAddress(isVersion6: Bool) -> String? {
    let descriptor = socket(
      isVersion6 ? AF_INET6 : AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    guard
      let destination = try? SocketAddress(
        ipAddress: isVersion6 ? "2001:db8::1" : "203.0.113.1", port: 9),
      unsafe destination.withSockAddr({ unsafe connect(descriptor, $0, socklen_t($1)) }) == 0
    else { return nil }
    // Large enough for an address of either family.
    let bytes = UnsafeMutableRawBufferPointer.allocate(byteCount: 128, alignment: 8)
    defer { unsafe bytes.deallocate() }
    var length = socklen_t(bytes.count)
    guard
      unsafe getsockname(descriptor, bytes.bindMemory(to: sockaddr.self).baseAddress, &length) == 0
    else {
      return nil
    }
    if isVersion6 { return SocketAddress(unsafe bytes.load(as: sockaddr_in6.self)).ipAddress }
    return SocketAddress(unsafe bytes.load(as: sockaddr_in.self)).ipAddress
  }
}
