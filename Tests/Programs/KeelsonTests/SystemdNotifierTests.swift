import Foundation
import Testing

@testable import keelson

@Suite("A notification to systemd", .serialized)
struct SystemdNotifierTests {
  @Test("reaches the socket that NOTIFY_SOCKET names, also an abstract one")
  func tell() throws {
    let name = "keelson-\(UUID().uuidString)"
    for path in [NSTemporaryDirectory() + name, "@" + name] {
      let socket = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
      defer { close(socket) }
      var address = sockaddr_un()
      address.sun_family = sa_family_t(AF_UNIX)
      let text = path.hasPrefix("@") ? [0] + path.utf8.dropFirst() : Array(path.utf8)
      withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: text) }
      let length = socklen_t(MemoryLayout<sa_family_t>.size + text.count)
      let bound = withUnsafePointer(to: &address) {
        $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(socket, $0, length) }
      }
      try #require(bound == 0)
      defer { unlink(path) }

      setenv("NOTIFY_SOCKET", path, 1)
      defer { unsetenv("NOTIFY_SOCKET") }
      SystemdNotifier.notify("READY=1")
      var received = [UInt8](repeating: 0, count: 64)
      let count = recv(socket, &received, received.count, Int32(MSG_DONTWAIT))
      #expect(String(decoding: received.prefix(max(0, count)), as: UTF8.self) == "READY=1")
    }
    // Without a listener nothing happens.
    SystemdNotifier.notify("READY=1")
  }
}
