import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf
import Testing

@Suite("header fields as etcd's clients send them", .serialized)
struct StrangeHeaderTests {
  private static let kinds: [ServerProcess.Kind] =
    Programs.hasPeers ? [.etcd, .underTest] : [.underTest]

  @Test(
    "a call is accepted although :authority is not a host, or values have surrounding spaces",
    arguments: kinds)
  func served(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let request =
        try Etcdserverpb_RangeRequest.with { $0.key = Data("a".utf8) }.serializedBytes()
        as [UInt8]
      for authority in [
        // The first is that of etcd's Go client 3.5.0, which is in Kubernetes 1.22 and 1.23.
        "#initially=[http://\(server.endpoint)]", "/run/store.sock", "unix:/run/store.sock",
      ] {
        var configuration = ClientConfiguration()
        configuration.authority = authority
        let connection = try await ClientConnection.connect(
          to: .tcp(host: "127.0.0.1", port: server.clientPort), configuration: configuration)
        let reply = try await connection.unary(
          "/etcdserverpb.KV/Range", headers: [("x-note", " a ")], message: request)
        #expect(try Etcdserverpb_RangeResponse(serializedBytes: reply).header.revision == 1)
        await connection.close()
      }
    }
  }
}
