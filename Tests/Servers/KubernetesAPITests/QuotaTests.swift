import KeelsonMVCC
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesRuntime

@Suite("Resource quotas under concurrent writes", .serialized)
struct QuotaTests {
  private static let path = "/api/v1/namespaces/shop"

  private static func create(_ name: String, on server: TestServer) async throws -> Response {
    let pod = #"{"metadata":{"name":"\#(name)"},"spec":{"containers":[{"name":"c","image":"i"}]}}"#
    return try await server.sendRequest("POST", path + "/pods", pod)
  }

  /// A server with a namespace that may have five pods.
  private static func server() async throws -> TestServer {
    let server = try await TestServer()
    try await server.startControllers()
    let namespace = #"{"metadata":{"name":"shop"}}"#
    #expect(try await server.sendRequest("POST", "/api/v1/namespaces", namespace).status == 201)
    try await server.wait(for: "/registry/serviceaccounts/shop/default")
    let quota = #"{"metadata":{"name":"q"},"spec":{"hard":{"pods":"5"}}}"#
    #expect(try await server.sendRequest("POST", path + "/resourcequotas", quota).status == 201)
    return server
  }

  @Test("are enforced immediately, and admit a new object when another has been deleted")
  func manyAtOnce() async throws {
    let server = try await Self.server()
    let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
      for number in 0..<20 {
        group.addTask { try await Self.create("p\(number)", on: server).status }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    #expect(statuses.count { $0 == 201 } == 5 && statuses.count { $0 == 403 } == 15)
    let names = (0..<20).map { "p\($0)" }.filter { server.has("/registry/pods/shop/\($0)") }
    #expect(names.count == 5)
    let refusal = try await Self.create("late", on: server).text
    #expect(
      refusal.contains("exceeded quota: q, requested: pods=1, used: pods=5, limited: pods=5"),
      "\(refusal)")

    let first = try #require(names.first)
    #expect(try await server.sendRequest("DELETE", Self.path + "/pods/\(first)").status == 200)
    try await waitUntil("room in the quota") {
      try await Self.create("next", on: server).status == 201
    }
    #expect(try await Self.create("late", on: server).status == 403)
    await server.stop()
  }

  /// Records which requests got a response, and its status.
  private final class Responses: Sendable {
    private let statuses = Mutex<[String: Int]>([:])

    var all: [String: Int] { statuses.withLock { $0 } }

    func note(_ name: String, _ reply: Response) { statuses.withLock { $0[name] = reply.status } }
  }

  @Test("admit every request that does not increase usage, however many others are queued")
  func turns() async throws {
    let server = try await Self.server()
    #expect(try await Self.create("p", on: server).status == 201)
    #expect(try await server.sendRequest("POST", Self.path + "/configmaps", Self.map).status == 201)
    let turns = server.api.context.writes.quotas.locks
    await withCheckedContinuation { continuation in
      if !turns.lock(for: "shop", { continuation.resume() }) { continuation.resume() }
    }
    let responses = Responses()
    try await withThrowingTaskGroup { group in
      group.addTask { responses.note("new", try await Self.create("new", on: server)) }
      let changes = [
        ("pods/p", "merge-patch+json", #"{"metadata":{"labels":{"a":"b"}}}"#),
        ("configmaps/m?fieldManager=t&force=true", "apply-patch+yaml", Self.map),
      ]
      for (path, form, body) in changes {
        group.addTask {
          let reply = try await server.sendRequest(
            "PATCH", Self.path + "/" + path, body, headers: "Content-Type: application/\(form)\r\n")
          responses.note(path, reply)
        }
      }
      try await waitUntil("both patches") { responses.all.count >= 2 }
      #expect(responses.all.count == 2 && responses.all.values.allSatisfy { $0 == 200 })
      turns.unlock(for: "shop")
      try await group.waitForAll()
    }
    #expect(responses.all["new"] == 201)
    await server.stop()
  }

  @Test(
    "keep retrying a request that repeatedly conflicts with other members, and do not reject it")
  func overtaken() async throws {
    let server = try await Self.server()
    #expect(try await Self.create("p", on: server).status == 201)
    let key = Bytes("/registry/resourcequotas/shop/q".utf8)
    let responses = Responses()
    try await withThrowingTaskGroup { group in
      for _ in 0..<4 {
        group.addTask {
          for _ in 0..<200 {
            let value = try #require(server.value(key))
            try await server.applyCommand(.put(PutOperation(key: key, value: value)))
          }
        }
      }
      group.addTask { responses.note("new", try await Self.create("new", on: server)) }
      try await group.waitForAll()
    }
    #expect(responses.all == ["new": 201])
    await server.stop()
  }

  private static let map =
    #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"m","labels":{"a":"b"}}}"#
}
