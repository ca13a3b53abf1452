import Foundation
import HTTPTransport
import Primitives
import Synchronization

/// Sends scripted responses to any requests, connection by connection and request by request.
final class ScriptedServer: Sendable {
  let endpoint: Endpoint
  private let count = Atomic<Int>(0)

  /// The number of requests so far.
  var requests: Int { count.load(ordering: .acquiring) }

  /// - Parameter connections: the responses on each connection, which closes after the last one.
  init(_ connections: [[String]]) {
    let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { place in
        precondition(bind(listener, place, length) == 0 && listen(listener, 8) == 0)
        precondition(getsockname(listener, place, &length) == 0)
      }
    }
    endpoint = .tcp(host: "127.0.0.1", port: Int(UInt16(bigEndian: address.sin_port)))
    Thread.detachNewThread { [self] in
      for responses in connections {
        let connection = accept(listener, nil, nil)
        for response in responses {
          var buffer = Bytes(repeating: 0, count: 65_536)
          if recv(connection, &buffer, buffer.count, 0) <= 0 { break }
          count.add(1, ordering: .releasing)
          let bytes = Bytes(response.utf8)
          _ = write(connection, bytes, bytes.count)
        }
        close(connection)
      }
      close(listener)
    }
  }
}
