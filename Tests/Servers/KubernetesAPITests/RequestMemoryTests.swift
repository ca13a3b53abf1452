import KeelsonDocuments
import KeelsonMember
import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@Suite("Requests to a member whose memory others hold")
struct RequestMemoryTests {
  private static let maps = "/api/v1/namespaces/shop/configmaps"
  private static let text = String(repeating: "x", count: 100_000)

  private static func start() async throws -> TestServer {
    let server = try await TestServer()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    return server
  }

  @Test(
    "wait if they are large, while small ones pass",
    arguments: [
      ("POST", maps, 201), ("PATCH", maps + "/large", 200), ("DELETE", maps + "/large", 200),
      ("GET", maps + "/large", 200), ("GET", maps, 200),
      ("POST", "/apis/keelson.dev/v1/apply?defaultNamespace=shop", 200),
    ])
  func waiting(method: String, path: String, status: Int) async throws {
    let server = try await Self.start()
    try await server.create("large", data: Self.text)
    let memory = server.member.memory
    let others = [MemoryUse.write, .response].map { memory.hold(memory.capacity, for: $0) }

    let object =
      #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"new"},"#
      + #""data":{"a":"\#(Self.text)","b":"\#(Self.text)"}}"#
    let body = ["POST": object, "PATCH": #"{"data":{"a":"b"}}"#][method] ?? ""
    let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
    async let response = server.sendRequest(method, path, body, type: type)
    try await waitUntil("the request to wait") { memory.statistics.waiting == 1 }
    try await server.create("small")
    #expect(try await server.sendRequest("GET", Self.maps + "/small").status == 200)

    for other in others { other.settle(at: 0) }
    #expect(try await response.status == status)
    try await waitUntil("the release of its memory") {
      MemoryUse.allCases.allSatisfy { memory.bytes(of: $0) == 0 }
    }
    await server.stop()
  }

  @Test("get shorter pages, which still have every object once")
  func pages() async throws {
    let server = try await Self.start()
    let names = (10..<40).map { "c\($0)" }
    for name in names { try await server.create(name, data: Self.text) }
    func pages() async throws -> [[String]] {
      var (pages, token) = ([[String]](), "")
      repeat {
        let text = try await server.text("GET", Self.maps + "?limit=500&continue=" + token)
        let page = try Value(json: Bytes(text.utf8))
        pages.append(page.list("items").map { String($0.string("metadata", "name")) })
        token = String(page.string("metadata", "continue"))
      } while !token.isEmpty
      return pages
    }
    #expect(try await pages() == [names])

    // What is left suffices to start a list.
    let memory = server.member.memory
    let others = [
      memory.hold(memory.capacity, for: .plan),
      memory.hold(memory.capacity / 16 - 4_700_000, for: .response),
    ]
    let short = try await pages()
    #expect(short.count > 1)
    #expect(Array(short.joined()) == names)
    withExtendedLifetime(others) {}
    await server.stop()
  }
}
