import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonKubernetesAPI

@Suite("Changes of objects", .serialized)
struct PrefixWatchTests {

  @Test("are reported under the watched prefixes, and again after they were skipped")
  func prefixes() async throws {
    let server = try await TestServer()
    let calls = Atomic<Int>(0)
    let changes = try PrefixWatch(
      server.member.watches, below: [Bytes("/a/".utf8), Bytes("/b/".utf8)]
    ) { calls.add(1, ordering: .relaxed) }
    for key in ["/a/1", "/b/1", "/c/1", "/a/2"] { try await server.put(key, "x") }
    var keys: Set<String> = []
    try await waitUntil("three changes") {
      for event in try changes.nextEvents() {
        keys.insert(String(decoding: event.record.key, as: UTF8.self))
      }
      return keys.count >= 3
    }
    #expect(keys == ["/a/1", "/b/1", "/a/2"])

    while try !changes.nextEvents().isEmpty {}
    let before = calls.load(ordering: .relaxed)
    try await server.put("/b/2", "x")
    try await waitUntil("another notification") { calls.load(ordering: .relaxed) > before }
    while try !changes.nextEvents().isEmpty {}
    #expect(try changes.nextEvents().isEmpty)
    changes.close()
    await server.stop()
  }
}
