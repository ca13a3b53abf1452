import Foundation
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonDocuments
@testable import KeelsonHTTPTransport
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication
@testable import KeelsonKubernetesRuntime

@Suite("Watches of objects", .serialized)
struct WatchTests {
  private static let path = "/api/v1/namespaces/shop/configmaps"

  private static func start(
    _ change: (inout AuthenticationOptions) -> Void = { _ in }
  ) async throws -> TestServer {
    let server = try await TestServer(change)
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    return server
  }

  /// Returns a watch's events: the type of each, the object's name and its revision.
  private static func events(
    _ body: String
  ) throws -> [(kind: String, name: String, revision: Int)] {
    try body.utf8.split(separator: 10).map { line in
      let event = try Value(json: Bytes(line))
      let revision = try #require(Int(event.string("object", "metadata", "resourceVersion")))
      return (
        String(event.string("type")), String(event.string("object", "metadata", "name")), revision
      )
    }
  }

  @Test("with many initial events are compressed, and later events continue the stream")
  func compression() async throws {
    let server = try await Self.start()
    for number in 0..<12 {
      _ = try await server.create("c\(number)", data: String(repeating: "a", count: 60_000))
    }
    let query =
      "watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan"
    let request =
      "GET \(Self.path)?\(query) HTTP/1.1\r\nAuthorization: Bearer \(TestServer.token)\r\nAccept-Encoding: gzip\r\n"
      + "Connection: close\r\n\r\n"
    let watch = try OpenWatch(Data(request.utf8), port: server.port, pausingAfter: nil)
    #expect(try await watch.head().head.contains("content-encoding: gzip"))
    _ = try await server.create("later", data: String(repeating: "b", count: 70_000))
    // Later events are not compressed, so they can be found in the stream.
    try await watch.text(through: #""name":"later""#)

    server.api.endWatches()
    let body = try await eventually("the end of the gzip stream") {
      try? Gzip.decompress(Bytes(await watch.head().body), limit: 1 << 20)
    }
    #expect(
      try Self.events(String(decoding: body, as: UTF8.self)).suffix(2).map(\.name) == ["", "later"])
    await server.stop()
  }

  @Test("of custom resources share the matches of equal selectors, and of no others")
  func sharedMatches() async throws {
    let server = try await TestServer()
    try await Safes.install(on: server)
    let selectors: [String] = ["a%3D1", "a%3D1", "a%3D2", "a", "a,b"]
    var watches: [OpenWatch] = []
    for selector in selectors {
      let query: String = "?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan"
      watches.append(try await server.watch(Safes.path + query + "&labelSelector=" + selector))
    }
    for labels: String in [#""a":"1""#, #""a":"2""#, #""b":"1""#, #""a":"1","c":"last""#] {
      let patch: String = #"{"metadata":{"labels":{\#(labels)}}}"#
      let reply = try await server.sendRequest("PATCH", Safes.path + "/s", patch, type: Safes.merge)
      try #require(reply.status == 200)
    }
    let expected: [String] = ["ADA", "ADA", "AMD", "AMMM", "AM"]
    for (watch, initials) in zip(watches, expected) {
      // A deletion shows the last state that matched, so only the number of events marks the end.
      let found: String = try await eventually("the events \(initials)") {
        let text = try await watch.head().text
        let kinds = text.matches(of: /"type":"([A-Z])/).map { String($0.1) }
        return kinds.count == initials.count ? kinds.joined() : nil
      }
      #expect(found == initials)
    }
    await server.stop()
  }

  @Test("from the highest possible revision only wait")
  func highestRevision() async throws {
    let server = try await Self.start()
    for revision in [Int.max, Int.max - 1] {
      let watch = "\(Self.path)?watch=1&timeoutSeconds=1&resourceVersion=\(revision)"
      let reply = try await server.sendRequest("GET", watch)
      #expect(reply.head.hasPrefix("HTTP/1.1 200 ") && reply.body.isEmpty)
    }
    await server.stop()
  }

  @Test("that arrive while the server stops get Retry-After, so that clients resume from there")
  func stopping() async throws {
    let server = try await Self.start()
    server.api.endWatches()
    let reply = try await server.sendRequest("GET", Self.path + "?watch=1&resourceVersion=1")
    #expect(reply.status == 503 && reply.head.lowercased().contains("\r\nretry-after: 1\r\n"))
    await server.stop()
  }

  @Test("send the existing objects as initial events, unless that is disabled")
  func initialEvents() async throws {
    let server = try await Self.start()
    try await server.create("one")
    let plain = try await server.watch(Self.path + "?watch=1")
    try await server.create("two")
    let events = try Self.events(try await plain.text(through: #""name":"two""#))
    #expect(events.map { "\($0.kind) \($0.name)" } == ["ADDED one", "ADDED two"])
    for version in ["", "&resourceVersion=0"] {
      let watch = try await server.watch(
        Self.path + "?watch=1\(version)&resourceVersionMatch=NotOlderThan&sendInitialEvents=false")
      let name = "later\(version.count)"
      try await server.create(name)
      #expect(try Self.events(try await watch.text(through: name)).map(\.name) == [name])
    }
    await server.stop()
  }

  @Test("miss nothing and repeat nothing while objects are created, whenever they start")
  func handOver() async throws {
    let server = try await Self.start()
    // Some objects are too large to be encoded immediately.
    let long = String(repeating: "x", count: 100_000)
    var expected: [Int] = []
    var openings: [Task<OpenWatch, any Error>] = []
    let path = Self.path + "?watch=1"
    for number in 0..<100 {
      // Each watch starts while the following objects are created.
      if number % 13 == 0 { openings.append(Task { try await server.watch(path) }) }
      expected.append(try await server.create("c\(number)", data: number % 20 == 0 ? long : ""))
    }
    var watches: [OpenWatch] = []
    for opening in openings { watches.append(try await opening.value) }
    expected.append(try await server.create("sentinel"))
    for watch in watches {
      let events = try Self.events(try await watch.text(through: "sentinel"))
      // Initial events are in the order of their names.
      #expect(events.map(\.revision).sorted() == expected)
      #expect(events.allSatisfy { $0.kind == "ADDED" })
    }
    await server.stop()
  }

  @Test("with a selector see an object that loses its labels as deleted, and see its return")
  func labels() async throws {
    let server = try await Self.start()
    let first = try await server.create("one")
    let label = { (value: String) in
      try await server.text(
        "PUT", Self.path + "/one", #"{"metadata":{"name":"one","labels":{"l":"\#(value)"}}}"#)
    }
    for value in ["b", "c", "a"] { _ = try await label(value) }
    let last = try await server.create("sentinel")
    let watch = try await server.watch(
      "\(Self.path)?watch=1&labelSelector=l%3Da&resourceVersion=\(first - 1)")
    let events = try Self.events(try await watch.text(through: "sentinel"))
    #expect(events.map(\.kind) == ["ADDED", "DELETED", "ADDED", "ADDED"])
    #expect(events.map(\.revision) == [first, first + 1, first + 3, last])
    await server.stop()
  }

  @Test("that end within a transaction make the client start over, whatever ends them")
  func endWithinTransaction() async throws {
    var known: AuthenticationOptions?
    let server = try await Self.start { known = $0 }
    let clients = try #require(known)
    // More data than the buffers between server and client hold.
    let (count, long) = (60, String(repeating: "x", count: 500_000))
    var revision = 0
    for number in 0..<count { revision = try await server.create("c\(number)", data: long) }
    try await server.delete(prefix: "/registry/configmaps/shop/")
    let path = "\(Self.path)?watch=1&resourceVersion=\(revision)"
    let revoked = try await server.watch(path, pausingAfter: "DELETED")
    let timed = try await server.watch(path + "&timeoutSeconds=3", pausingAfter: "DELETED")
    try await waitUntil("the timeout of one watch") { server.api.context.streams.count == 1 }
    clients.replaceAdministratorToken("another")
    server.api.endRevokedWatches()
    for watch in [timed, revoked] {
      watch.resume()
      let reply = try await watch.textToEnd()
      let told = reply.components(separatedBy: #""type":"DELETED""#).count - 1
      #expect(told > 0 && told < count)
      #expect(reply.contains(#""type":"ERROR""#) && reply.contains(#""code":410"#))
    }
    await server.stop()
  }
}
