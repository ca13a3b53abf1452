import Testing

@Suite("Writes that the server retries")
struct WriteRetryTests {
  private static let maps = "/api/v1/namespaces/shop/configmaps"

  private static func server() async throws -> TestServer {
    let server = try await TestServer()
    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    return server
  }

  @Test("all concurrent patches of one object succeed, also on a follower")
  func contention() async throws {
    let cluster = try await LaggingCluster()
    let server = try await TestServer(member: cluster.follower)
    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try await server.create("shared")
    // All patches wait for the read barrier, and then start from the same revision.
    cluster.hold(true)
    let other = try await TestServer(member: cluster.leader)
    try await other.create("other")
    let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
      for number in 0..<120 {
        group.addTask {
          let patch = #"{"data":{"key\#(number)":"patched"}}"#
          return try await server.sendRequest(
            "PATCH", Self.maps + "/shared", patch, type: Safes.merge
          )
          .status
        }
      }
      try await server.waitForConnections(120)
      cluster.hold(false)
      return try await group.reduce(into: Set<Int>()) { $0.insert($1) }
    }
    #expect(statuses == [200])
    #expect(try await server.text("GET", Self.maps + "/shared").ranges(of: "patched").count == 120)
    await server.stop()
    await other.stop()
    cluster.stop()
  }

  @Test("managedFields are dropped if they alone make an object too large, except by apply")
  func managedFields() async throws {
    let server = try await Self.server()
    let long = String(repeating: "k", count: 240)
    let data = (0..<5_000).map { #""\#(long)\#($0)":"v""# }.joined(separator: ",")
    func object(_ name: String) -> String {
      #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"\#(name)"},"data":{\#(data)}}"#
    }
    try await server.create("updated")
    try await server.create("patched")
    for (method, name, type) in [
      ("POST", "created", "application/json"), ("PUT", "updated", "application/json"),
      ("PATCH", "patched", Safes.merge),
    ] {
      let path = Self.maps + (method == "POST" ? "" : "/" + name)
      let response = try await server.sendRequest(method, path, object(name), type: type)
      #expect(response.status < 300, "\(response.text.prefix(300))")
      #expect(!response.text.contains("managedFields") && response.text.contains(long + "4999"))
    }
    let applied = try await server.sendRequest(
      "PATCH", Self.maps + "/applied?fieldManager=m", object("applied"),
      type: "application/apply-patch+yaml")
    #expect(applied.status == 413)
    await server.stop()
  }
}
