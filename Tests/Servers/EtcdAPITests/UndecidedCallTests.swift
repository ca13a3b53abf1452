import Foundation
import KeelsonAccess
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import SwiftProtobuf
import Synchronization
import Testing

@testable import KeelsonEtcdAPI

@Suite("Calls whose authorization rules change after they were admitted")
struct UndecidedCallTests {
  /// Rules that are current enough for a call, but have changed since.
  private final class LateRules: KeyAuthorizerSource {
    let isRead = Atomic<Bool>(true)

    var keys: KeyRange { .prefix(Bytes("/r/".utf8)) }

    func isUpToDate(through revision: Revision) -> Bool { true }

    func refresh(through revision: Revision) -> Bool {
      if revision == .zero { isRead.store(true, ordering: .sequentiallyConsistent) }
      return true
    }

    func authority(over user: ByteString, in groups: [ByteString]) -> any KeyAuthorizer {
      Decision(keys: keys, isReady: isRead.load(ordering: .sequentiallyConsistent))
    }
  }

  private struct Decision: KeyAuthorizer {
    let keys: KeyRange
    let isReady: Bool

    func allows(_ use: KeyUse, of keys: KeyRange) -> Bool? { isReady ? true : nil }
  }

  @Test("a range waits until the rules have been read", arguments: ["KV/Range", "KV/RangeStream"])
  func range(method: String) async throws {
    let rules = LateRules()
    let server = try await AuthServer(rules: rules)
    try await server.addUsers(AuthorizationTests.users)
    let user = ["token": try await server.logIn("both")]
    let request = Etcdserverpb_RangeRequest.with {
      ($0.key, $0.rangeEnd) = (Data("/r/a".utf8), Data("/r/z".utf8))
    }
    rules.isRead.store(false, ordering: .sequentiallyConsistent)
    let stream = try await server.open(method, user)
    try await stream.send(AuthorizationTests.encoded(request))
    stream.halfClose()
    let reply = try await stream.receive()
    #expect(reply != nil)
    await server.stop()
  }

  @Test("a watch has the current rules read, and does not keep requesting older ones")
  func watch() async throws {
    let rules = LateRules()
    let server = try await AuthServer(rules: rules)
    try await server.addUsers(AuthorizationTests.users)
    let root = ["token": try await server.logIn("root")]
    let stream = try await server.open("Watch/Watch", ["token": try await server.logIn("both")])
    let request = Etcdserverpb_WatchRequest.with { $0.createRequest.key = Data("/r/a".utf8) }
    try await stream.send(AuthorizationTests.encoded(request))
    _ = try await stream.receive()
    rules.isRead.store(false, ordering: .sequentiallyConsistent)
    let put = AuthorizationTests.encoded(AuthorizationTests.put("/r/a"))
    #expect(await server.call("KV/Put", put, root) == .ok)
    let message = try #require(try await stream.receive())
    let reply = try Etcdserverpb_WatchResponse(serializedBytes: message)
    #expect(reply.events.count == 1)
    await server.stop()
  }
}
