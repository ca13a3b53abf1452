import Foundation
import KeelsonMember
import KeelsonTestSupport
import Testing

@Suite("A member without a majority")
struct CutOffMemberTests {
  @Test("ends its watches and rejects new ones, until it has a leader again")
  func watches() async throws {
    let cluster = try await LaggingCluster()
    let server = try await TestServer(member: cluster.follower)
    let path = "/api/v1/namespaces?watch=1&allowWatchBookmarks=true&resourceVersion=1"
    let watch = try await server.watch(path)
    cluster.isolate(true)
    #expect(try await watch.textToEnd() == "")

    // The server closes the connection, although the request does not ask for that.
    let connection = try server.begin("GET", path)
    let refusal = try Response(try connection.readToEnd() ?? Data())
    #expect(refusal.status == 503 && refusal.head.contains("retry-after"), "\(refusal.head)")

    cluster.isolate(false)
    let resumed = try await eventually("a watch") { try? await server.watch(path) }
    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try await resumed.text(through: "shop")
    await server.stop()
    cluster.stop()
  }
}
