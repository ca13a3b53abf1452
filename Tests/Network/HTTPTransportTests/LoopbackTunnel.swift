import Foundation
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonTestSupport

/// An HTTP proxy for one tunnel, which leads to a port on loopback whatever host the client requests.
struct LoopbackTunnel {
  let proxy: HTTPProxy

  init(toPort port: Int) throws {
    let listener = try RawListener()
    let server = try RawSocket(port: port)
    proxy = HTTPProxy(.tcp(host: "127.0.0.1", port: listener.port))

    Thread.detachNewThread {
      let client = accept(listener.descriptor, nil, nil)
      defer { close(client) }

      var request = Bytes(repeating: 0, count: 1_024)
      guard recv(client, &request, request.count, 0) > 0 else { return }
      let response = Bytes("HTTP/1.1 200 OK\r\n\r\n".utf8)
      _ = send(client, response, response.count, Int32(MSG_NOSIGNAL))

      withExtendedLifetime(server) { Self.relay(between: client, and: server.descriptor) }
    }
  }

  /// Copies bytes in both directions, until a socket closes or both have been silent for a minute.
  private static func relay(between first: Int32, and second: Int32) {
    var sockets = [first, second].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var buffer = Bytes(repeating: 0, count: 16_384)
    while poll(&sockets, 2, 60_000) > 0 {
      let (source, target) = sockets[0].revents != 0 ? (first, second) : (second, first)
      let count = recv(source, &buffer, buffer.count, 0)
      guard count > 0, send(target, buffer, count, Int32(MSG_NOSIGNAL)) == count else { return }
    }
  }
}
