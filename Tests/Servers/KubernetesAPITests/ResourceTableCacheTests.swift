import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches

@Suite("The served kinds")
struct ResourceTableCacheTests {
  @Test(
    "do not depend on CRDs if a path names a built-in group",
    arguments: [
      ("/api/v1/pods", true), ("/api/v1", true), ("//api//v1", true), ("/api", false),
      ("/apis/apps/v1/deployments", true), ("//apis//apps//v1", true), ("/apis/apps/", false),
      ("/apis/apps", false), ("/apis//v1", false), ("/apis", false),
      ("/apis/shop.example/v1/cups", false), ("/version", false), ("/", false), ("", false),
    ])
  func groups(path: String, isOwn: Bool) {
    #expect(ResourceTableCache.isBuiltInGroup(ByteString(path)) == isOwn)
  }

  @Test("are compiled again only for a CRD whose spec has changed")
  func incremental() async throws {
    let server = try await TestServer()
    let cache = server.api.context.kinds
    func compiled() throws -> [SchemaFields?] {
      let table = try cache.refresh().table
      return ["safes", "vaults"].map {
        table.type(group: "example.org", plural: $0)?.schemas["example.org/v1"]?.type.contents
      }
    }
    try await Safes.install(on: server)
    let safes = try #require(try compiled()[0])
    let definition = Safes.definition(Safes.versions(["old"]), plural: "vaults")
    #expect(try await server.sendRequest("POST", Safes.crds, definition).status == 201)
    let vaults = try #require(try compiled()[1])

    let label = #"{"metadata":{"labels":{"a":"b"}}}"#
    #expect(
      try await server.sendRequest("PATCH", Safes.crd, label, type: Safes.merge).status == 200)
    #expect(try compiled()[0] === safes && compiled()[1] === vaults)
    try await Safes.change(to: Safes.versions(["new"]), on: server)
    #expect(try compiled()[0] != safes && compiled()[1] === vaults)
    // A deletion is noticed although an addition keeps the number of CRDs the same.
    try await server.delete(prefix: Safes.key)
    let tills = Safes.definition(Safes.versions(["old"]), plural: "tills")
    try await server.put(Safes.key.replacing("safes", with: "tills"), tills)
    #expect(try compiled()[0] == nil && compiled()[1] === vaults)
    #expect(try cache.refresh().table.type(group: "example.org", plural: "tills") != nil)
    await server.stop()
  }
}
