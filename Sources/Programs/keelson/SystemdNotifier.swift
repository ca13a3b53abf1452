internal import Glibc
internal import NIOCore
internal import NIOPosix

/// Notifies systemd for a service with `Type=notify`, by sending datagrams to `NOTIFY_SOCKET`.
///
/// Source: sd_notify(3).
enum SystemdNotifier {
  /// Extends systemd's start timeout every few seconds until cancelled, so that a member that loads a large store or
  /// waits for peers is not killed. Returns nil without `NOTIFY_SOCKET`.
  static func extendTimeout() -> RepeatedTask? {
    guard unsafe getenv("NOTIFY_SOCKET") != nil else { return nil }
    return MultiThreadedEventLoopGroup.singleton.next().scheduleRepeatedTask(
      initialDelay: .zero, delay: .seconds(5)
    ) { _ in notify("EXTEND_TIMEOUT_USEC=30000000") }
  }

  /// Sends a state such as `READY=1`. Does nothing without `NOTIFY_SOCKET`.
  static func notify(_ state: String) {
    guard let path = unsafe getenv("NOTIFY_SOCKET").map({ unsafe Array(String(cString: $0).utf8) })
    else { return }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let offset = MemoryLayout<sockaddr_un>.offset(of: \.sun_path) ?? 0
    guard !path.isEmpty, path.count < MemoryLayout.size(ofValue: address.sun_path) else { return }
    // A leading "@" denotes an abstract socket, whose address starts with a zero byte.
    let name = path[0] == UInt8(ascii: "@") ? [0] + path.dropFirst() : path
    unsafe withUnsafeMutableBytes(of: &address) { bytes in
      for (index, byte) in name.enumerated() { unsafe bytes[offset + index] = byte }
    }
    let length = socklen_t(offset + name.count)
    let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    unsafe withUnsafePointer(to: &address) { pointer in
      unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        _ = unsafe sendto(
          descriptor, state, state.utf8.count, Int32(MSG_NOSIGNAL), address, length)
      }
    }
  }
}
