import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Synchronization
import Testing

/// The validity and lifetime of login tokens, and the effect of other clients on logins.
@Suite("logins", .serialized)
struct LoginTests {
  private static let cheap = ["--bcrypt-cost", "4"]

  private static func signed() async throws -> (TestAuthority, [String]) {
    let authority = try await TestAuthority()
    try await authority.tokenKey("jwt")
    let option = "jwt,sign-method=RS256,priv-key=\(authority.path("jwt.key")),ttl=10m"
    return (authority, ["--auth-token", option] + cheap)
  }

  @Test("a request with a hash, or with no new password, does not admit the empty password")
  func withoutPassword() async throws {
    let server = try await LoginServer(["ann", "bob"], flags: Self.cheap)
    let root = try await server.logIn("root")
    let hash = Data("$2a$04$abcdefghijklmnopqrstuu369LYjJlegQeGD0CWsjs58fASePKjWq".utf8)
      .base64EncodedString()
    func change(to hash: String) async throws {
      let request = Etcdserverpb_AuthUserChangePasswordRequest.with {
        $0.name = "ann"
        $0.hashedPassword = hash
      }
      try await server.must("Auth/UserChangePassword", request, root)
    }

    try await change(to: hash)
    for unusable in ["no hash", "$2a$15$" + String(repeating: "a", count: 53)] {
      let error = await #expect(throws: CallStatus.self) {
        try await change(to: Data(unusable.utf8).base64EncodedString())
      }
      #expect(error?.code == .invalidArgument)
    }
    try await server.changePassword(of: "bob", to: "")
    let addition = Etcdserverpb_AuthUserAddRequest.with {
      $0.name = "eve"
      $0.hashedPassword = hash
    }
    try await server.must("Auth/UserAdd", addition, root)
    try await server.must(
      "Auth/UserAdd", Etcdserverpb_AuthUserAddRequest.with { $0.name = "joe" }, root)

    for user in ["ann", "eve"] { #expect(try await !server.logIn(user, "hashed").isEmpty) }
    for (user, password) in [("ann", ""), ("joe", ""), ("eve", ""), ("bob", ""), ("bob", "bob")] {
      let error = await #expect(throws: CallStatus.self) { try await server.logIn(user, password) }
      #expect(error?.message.contains("authentication failed") == true, "\(user)")
    }
    try await server.changePassword(of: "bob", to: "bob")
    try await server.put("key", as: "bob")
  }

  @Test("a signed token from before a change of users is rejected by all methods, not only KV")
  func outdatedTokens() async throws {
    let (authority, flags) = try await Self.signed()
    let server = try await LoginServer(["ann"], flags: flags)
    let old = try await server.logIn("root")
    try await server.changePassword(of: "root", to: "new")
    let calls: [(String, any Message)] = [
      ("Auth/UserAdd", Etcdserverpb_AuthUserAddRequest.with { $0.name = "eve" }),
      ("Auth/UserList", Etcdserverpb_AuthUserListRequest()),
      ("Cluster/MemberList", Etcdserverpb_MemberListRequest()),
      ("Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 60 }),
      ("Auth/AuthDisable", Etcdserverpb_AuthDisableRequest()),
    ]
    for (method, request) in calls {
      await #expect("\(method)") {
        try await server.must(method, request, old)
      } throws: {
        ($0 as? CallStatus)?.message.hasSuffix("revision of auth store is old") == true
      }
    }
    let snapshot = try await server.client.stream(
      "Maintenance/Snapshot", headers: LoginServer.headers(old))
    // The rejection may arrive before the request has been sent.
    await #expect(throws: CallStatus.self) {
      try await snapshot.send(try Etcdserverpb_SnapshotRequest().serializedBytes())
      snapshot.halfClose()
      _ = try await snapshot.receive()
    }
    try await server.must(
      "Auth/UserList", Etcdserverpb_AuthUserListRequest(), try await server.logIn("root", "new"))
    withExtendedLifetime(authority) {}
  }

  @Test(
    "a password change ends that user's watches, and other users' watches continue",
    arguments: [false, true])
  func watches(areSigned: Bool) async throws {
    let (authority, signed) = try await Self.signed()
    let server = try await LoginServer(["ann", "bob"], flags: areSigned ? signed : Self.cheap)
    func watch(_ user: String) async throws -> WatchCall {
      let headers = LoginServer.headers(try await server.logIn(user))
      let call = WatchCall(stream: try await server.client.stream("Watch/Watch", headers: headers))
      try await call.create { $0.key = Data("k".utf8) }
      #expect(try await call.next().created)
      return call
    }
    let (ann, bob) = (try await watch("ann"), try await watch("bob"))
    try await server.changePassword(of: "ann", to: "new")
    try await server.put("k", as: "bob")
    let last = try await ann.next()
    #expect(last.canceled && last.events.isEmpty && last.cancelReason.contains("token"), "\(last)")
    #expect(try await bob.events(1).count == 1)
    withExtendedLifetime(authority) {}
  }

  @Test("a lock waiter whose token expires leaves no stale entry in the queue")
  func ghosts() async throws {
    let server = try await LoginServer(
      ["ann", "bob", "cid"], flags: Self.cheap + ["--auth-token-ttl", "4"])
    let held = try await server.lock("l", as: "ann", seconds: 10)
    let waiter = Task { try await server.lock("l", as: "bob", seconds: 30) }
    let leaver = Task { try await server.lock("l", as: "bob", seconds: 6) }
    // The waiters' tokens expire, and one of the two gives up.
    try await Task.sleep(for: .seconds(8))
    await #expect(throws: (any Error).self) { _ = try await leaver.value }
    try await server.must(
      "/v3lockpb.Lock/Unlock", V3lockpb_UnlockRequest.with { $0.key = held },
      try await server.logIn("ann"))
    await #expect(throws: (any Error).self, "its token has ended") { _ = try await waiter.value }
    _ = try await server.lock("l", as: "cid", seconds: 10)
  }

  @Test("hundreds of password guesses do not block other users' logins")
  func flood() async throws {
    let server = try await LoginServer(["ann", "bob"])
    let port = server.server.clientPort
    let progress = Guesses()
    let guesses = Etcdserverpb_AuthenticateRequest.with {
      $0.name = "ann"
      $0.password = "wrong"
    }
    // More than the 256 that the server queues. It refuses the rest at once.
    let count = 300
    let flood = (0..<count).map { _ in
      Task {
        let client = try await WireClient(port: port, connectSeconds: 60)
        let stream = try await client.stream("Auth/Authenticate")
        try await stream.send(try guesses.serializedBytes())
        stream.halfClose()
        progress.sent.add(1, ordering: .relaxed)
        let status = await #expect(throws: CallStatus.self) { try await stream.receive() }
        if status?.code == .invalidArgument { progress.hashed.add(1, ordering: .relaxed) }
        await client.connection.close()
      }
    }
    try await waitUntil("all guesses") { progress.sent.load(ordering: .relaxed) == count }
    let before = progress.hashed.load(ordering: .relaxed)
    for _ in 0..<3 { #expect(try await !server.logIn("bob").isEmpty) }
    // In the order of arrival, the whole queue would have been hashed before the first login.
    let hashed = progress.hashed.load(ordering: .relaxed) - before
    #expect(hashed < 128)
    server.server.kill()
    for task in flood { try await task.value }
  }
}

/// Counts the guesses of a flood of logins.
private final class Guesses: Sendable {
  let sent = Atomic<Int>(0)
  let hashed = Atomic<Int>(0)
}
