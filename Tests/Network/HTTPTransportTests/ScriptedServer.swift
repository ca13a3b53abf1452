import Foundation
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization

/// Sends scripted responses to any requests, connection by connection and request by request.
final class ScriptedServer: Sendable {
  let endpoint: Endpoint
  private let count = Atomic<Int>(0)

  /// The number of requests so far.
  var requests: Int { count.load(ordering: .acquiring) }

  /// - Parameter connections: the responses on each connection, which closes after the last one.
  init(_ connections: [[String]]) throws {
    let listener = try RawListener()
    endpoint = .tcp(host: "127.0.0.1", port: listener.port)
    Thread.detachNewThread { [self] in
      for responses in connections {
        let connection = accept(listener.descriptor, nil, nil)
        for response in responses {
          var buffer = Bytes(repeating: 0, count: 65_536)
          if recv(connection, &buffer, buffer.count, 0) <= 0 { break }
          count.add(1, ordering: .releasing)
          let bytes = Bytes(response.utf8)
          _ = write(connection, bytes, bytes.count)
        }
        close(connection)
      }
    }
  }
}
