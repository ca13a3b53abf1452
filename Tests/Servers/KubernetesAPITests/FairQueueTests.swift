import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonMember
import KeelsonPrimitives
import KeelsonTelemetry
import KeelsonTestSupport
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesMetrics
@testable import KeelsonKubernetesRuntime

@Suite("Fair queuing")
struct FairQueueTests {
  private static let maps = "/api/v1/namespaces/shop/configmaps"
  private static let reviews = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"

  private static func start() async throws -> TestServer {
    let server = try await TestServer()
    try await server.allowEverything(to: "User", "ann")
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    return server
  }

  /// Blocks all threads that a user may have: two for long work, and one more.
  private static func holdThreads(of user: String, on server: TestServer) async throws
    -> HeldThreads
  {
    let held = HeldThreads()
    for lane in [ReaderPool.Lane.bulk, .stream, .short] {
      #expect(
        server.member.readers.submit(in: lane, of: .init(user: ByteString(user))) { held.hold() })
    }
    try await held.wait(for: 3)
    return held
  }

  @Test(
    "a user with many large lists gets 429, while that user's writes and others' lists are served")
  func flood() async throws {
    let server = try await Self.start()
    let (held, count) = (HeldThreads(), KubernetesLimits.largeListsOfOneUser + 2)
    for _ in 0..<count {
      #expect(
        server.member.readers.submit(in: .bulk, of: .init(user: "ann"), step: .later) {
          held.hold()
        })
    }
    try await held.wait(for: 2)
    for query in ["", "?watch=1"] {
      let rejected = try await server.sendRequest("GET", Self.maps + query, as: "ann")
      #expect(rejected.status == 429)
      #expect(rejected.head.lowercased().contains("retry-after: 1"))
    }

    let padding = String(repeating: " ", count: SizeThreshold.inlineWrite)
    let object = #"{"metadata":{"name":"cups"}}"# + padding
    #expect(try await server.sendRequest("POST", Self.maps, object, as: "ann").status == 201)
    let named = Self.maps + "?fieldSelector=metadata.name%3Dcups"
    #expect(try await server.text("GET", named, as: "ann").contains("cups"))
    #expect(try await server.text("GET", Self.maps).contains("cups"))

    held.release(count)
    try await held.wait(for: count)
    #expect(try await server.sendRequest("GET", Self.maps, as: "ann").status == 200)
    await server.stop()
  }

  @Test(
    "large reviews and a watch that catches up wait for their user's threads, and others do not")
  func longWork() async throws {
    let server = try await Self.start()
    let first = try await server.create("first")
    for number in 0..<8 {
      try await server.create("c\(number)", data: String(repeating: "x", count: 20_000))
    }
    let held = try await Self.holdThreads(of: "ann", on: server)

    let watch = try await server.watch(
      Self.maps + "?watch=1&labelSelector=l&resourceVersion=\(first)", as: "ann")
    let review = #"{"spec":{"resourceAttributes":{"verb":"get"}}}"#
    let large = [("application/json", 2_000), ("application/yaml", 70_000)].map { type, size in
      let body = review + String(repeating: " ", count: size)
      return Task {
        try await server.sendRequest("POST", Self.reviews, body, as: "ann", type: type)
      }
    }
    try await waitUntil("three waiting steps") { server.member.readers.waitingCount == 3 }
    #expect(try await server.text("GET", Self.maps).contains("first"))
    #expect(try await server.sendRequest("POST", Self.reviews, review, as: "ann").status == 201)
    try await waitUntil("the same three steps") { server.member.readers.waitingCount == 3 }

    held.release(3)
    for request in large { #expect(try await request.value.status == 201) }
    #expect(try await watch.text(through: #""name":"c7""#).split(separator: "\n").count == 8)
    await server.stop()
  }

  @Test("a small request with much work moves from the event loop to its user's queue")
  func expansion() async throws {
    let server = try await Self.start()
    try await server.create("m")
    let held = try await Self.holdThreads(of: "admin", on: server)
    // Each copy doubles the array.
    let copies = String(repeating: #"{"op":"copy","from":"/x","path":"/x/-"},"#, count: 18)
    let patch =
      #"[{"op":"add","path":"/x","value":[0]},\#(copies){"op":"remove","path":"/x"}]"#
    try #require(patch.utf8.count <= SizeThreshold.inlineWrite)
    async let response = server.sendRequest(
      "PATCH", Self.maps + "/m", patch, type: "application/json-patch+json")
    let aliases = (1...13).map { "x\($0): &x\($0) [*x\($0 - 1), *x\($0 - 1)]\n" }.joined()
    async let created = server.sendRequest(
      "POST", Self.maps, "metadata: {name: cups}\nx0: &x0 0\n" + aliases, type: "application/yaml")
    try await waitUntil("a plan and a decoding") { server.member.readers.waitingCount == 2 }
    held.release(3)
    #expect(try await response.status == 200)
    #expect(try await created.status == 201)
    await server.stop()
  }

  @Test(
    "a list is dropped when its client has left, also during its scan", arguments: [false, true])
  func abandoned(hasBegun: Bool) async throws {
    let server = try await Self.start()
    try await ListTests.fill(server)
    let registry = MetricRegistry()
    server.api.context.monitoring.metrics.register(in: registry)
    let (held, gate) = (HeldThreads(), HeldThreads())
    func submit(_ threads: HeldThreads, in lane: ReaderPool.Lane) {
      #expect(server.member.readers.submit(in: lane, of: .init(user: "admin")) { threads.hold() })
    }
    submit(gate, in: .bulk)
    for lane in [ReaderPool.Lane.stream, .short] { submit(held, in: lane) }
    try await gate.wait(for: 1)
    try await held.wait(for: 2)

    // Nothing is sent before the page is full, so no failed write reveals that the client has left.
    let connection = try server.begin("GET", Self.maps + "?labelSelector=!l&limit=10")
    try await waitUntil("the waiting list") { server.member.readers.waitingCount == 1 }
    if hasBegun {
      // A user's steps run in order, so exactly one of the list's passes.
      submit(gate, in: .bulk)
      gate.release(1)
      try await gate.wait(for: 2)
      try await waitUntil("the list's second step") { server.member.readers.waitingCount == 1 }
    }
    try connection.close()
    try await waitUntil("the cancellation") { server.lastResponder?.isCancelled == true }
    held.release(2)
    gate.release(1)
    try await waitUntil("the dropped list") { registry.exposition().contains(#"code="504"} 1"#) }
    await server.stop()
  }

  @Test("an apply with many tasks leaves a thread for another one")
  func applies() async throws {
    let (held, done) = (HeldThreads(), Notices())
    ApplyExecutor.submit {
      await withDiscardingTaskGroup { group in
        for _ in 0..<2 { group.addTask { held.hold() } }
      }
    }
    defer { held.release(2) }
    try await held.wait(for: 1)
    ApplyExecutor.submit { done.append("other") }
    try await done.wait(for: "other")
  }
}
