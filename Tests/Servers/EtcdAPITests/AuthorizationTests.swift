import Foundation
import KeelsonAccess
import KeelsonEtcdProtocol
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonIdentity
import KeelsonPrimitives
import KeelsonSimulation
import KeelsonTelemetry
import SwiftProtobuf
import Synchronization
import Testing

@testable import KeelsonEtcdAPI
@testable import KeelsonMember

/// Authorization of every method on a running member, for every kind of caller.
@Suite("Authorisation")
struct AuthorizationTests {
  /// The users, as `name: permissions`. Each has its own role. All but `nobody` have a permission on `k`.
  static let users: [(name: String, permissions: [(KeyPermission.Kind, String, String)])] = [
    ("reader", [(.read, "k", "m")]), ("writer", [(.write, "k", "m")]),
    ("both", [(.readWrite, "k", "m")]), ("point", [(.readWrite, "k", "")]),
    ("all", [(.readWrite, "\0", "\0")]),
    (
      "operator",
      ["alarm", "compact", "defragment", "hash", "snapshot"].map {
        (.readWrite, MaintenancePermission.keyPrefix + $0, "")
      }
    ), ("nobody", []),
  ]

  static func put(_ key: String, previous: Bool = false, lease: Int64 = 0)
    -> Etcdserverpb_PutRequest
  {
    .with {
      $0.key = Data(key.utf8)
      $0.value = Data("v".utf8)
      $0.prevKv = previous
      $0.lease = lease
    }
  }
  static func encoded(_ message: some Message) -> Bytes { try! message.serializedBytes() }

  @Test("every method has a row in the policy table")
  func everyMethodHasAPolicy() async throws {
    let server = try await AuthServer()
    for path in server.paths { #expect(MethodPermissions.table[path] != nil, "\(path)") }
    await server.stop()
  }

  @Test("every policy has rows in the golden authorization table")
  func everyPolicyIsTested() throws {
    let golden = URL(filePath: #filePath).deletingLastPathComponent()
      .appending(path: "../../System/SecurityTests/Golden/authorization.txt")
    let calls = Set(
      try String(contentsOf: golden, encoding: .utf8).split(separator: "\n").compactMap {
        $0.split(separator: " ").first
      })
    for path in MethodPermissions.table.keys {
      let call = path.split(separator: ".").last.map(Substring.init) ?? ""
      #expect(calls.contains(call), "\(path)")
    }
  }

  @Test("another user's key on a lease does not take the lease away from its owner")
  func ownedLease() async throws {
    let server = try await AuthServer()
    try await server.addUsers(Self.users)
    let owner = ["token": try await server.logIn("both")]
    let forbidden = ["token": try await server.logIn("all")]
    let lease = Etcdserverpb_LeaseGrantRequest.with {
      $0.id = 9
      $0.ttl = 600
    }
    let revocation = Self.encoded(Etcdserverpb_LeaseRevokeRequest.with { $0.id = 9 })
    let calls: [(method: String, request: Bytes, fields: [String: String], code: StatusCode)] =
      [
        ("Lease/LeaseGrant", Self.encoded(lease), owner, .ok),
        ("KV/Put", Self.encoded(Self.put("z", lease: 9)), forbidden, .ok),
        ("KV/Put", Self.encoded(Self.put("k", lease: 9)), owner, .ok),
        (
          "Lease/LeaseRevoke", revocation, ["token": try await server.logIn("point")],
          .permissionDenied
        ), ("Lease/LeaseRevoke", revocation, owner, .ok),
      ]
    for call in calls {
      let status = await server.call(call.method, call.request, call.fields)
      #expect(status.code == call.code, "\(call.method): \(status)")
    }
    await server.stop()
  }

  @Test(
    "keys that allow impersonating any Kubernetes user are restricted to root, once they exist",
    arguments: ["authority", "token-keys"])
  func rootKeys(secret: String) async throws {
    let server = try await AuthServer()
    try await server.addUsers(Self.users)
    let root = ["token": try await server.logIn("root")]
    let all = ["token": try await server.logIn("all")]
    func range(_ key: String, _ end: String = "") -> Bytes {
      Self.encoded(
        Etcdserverpb_RangeRequest.with {
          $0.key = Data(key.utf8)
          $0.rangeEnd = Data(end.utf8)
        })
    }
    let own = "/keelson/kubernetes/"
    #expect(await server.call("KV/Range", range("\0", "\0"), all).code == .ok)
    let authority = Self.encoded(Self.put(own + secret))
    // Members would adopt the value as their own.
    #expect(await server.call("KV/Put", authority, all).code == .permissionDenied)
    #expect(await server.call("KV/Put", authority, root).code == .ok)
    for (key, end, code) in [
      ("\0", "\0", .permissionDenied), (own, own + "\u{7f}", .permissionDenied),
      (own + "token-keys", "", .permissionDenied), ("/", own, .ok),
      ("/registry/", "/registry0", .ok),
    ] as [(String, String, StatusCode)] {
      #expect(await server.call("KV/Range", range(key, end), all).code == code, "\(key) \(end)")
      #expect(await server.call("KV/Range", range(key, end), root).code == .ok)
    }
    #expect(await server.call("KV/Put", authority, all).code == .permissionDenied)
    await server.stop()
  }

  @Test("a watch of all keys ends before the first key that is restricted to root")
  func watchOfRootKeys() async throws {
    let server = try await AuthServer()
    try await server.addUsers(Self.users)
    let root = ["token": try await server.logIn("root")]
    for (user, isTold) in [("all", false), ("root", true)] {
      let stream = try await server.open("Watch/Watch", ["token": try await server.logIn(user)])
      try await stream.send(
        Self.encoded(
          Etcdserverpb_WatchRequest.with {
            $0.createRequest = .with {
              $0.key = Data([0])
              $0.rangeEnd = Data([0])
            }
          }))
      func next() async throws -> Etcdserverpb_WatchResponse {
        try Etcdserverpb_WatchResponse(serializedBytes: try #require(try await stream.receive()))
      }
      let first = try await next()
      #expect(first.created && !first.canceled, "\(user)")
      _ = await server.call("KV/Put", Self.encoded(Self.put("k")), root)
      #expect(try await next().events.count == 1)
      _ = await server.call("KV/Put", Self.encoded(Self.put("/keelson/kubernetes/x")), root)
      let last = try await next()
      #expect(last.canceled != isTold && last.events.isEmpty != isTold, "\(user)")
    }
    await server.stop()
  }

  @Test(
    "a login fails with the same message for a wrong password, no password, and an unknown user")
  func refusedLogins() async throws {
    let server = try await AuthServer()
    try await server.addUsers([("both", [])])
    let admin = ["token": try await server.logIn("root")]
    let silent = Etcdserverpb_AuthUserAddRequest.with {
      $0.name = "silent"
      $0.options.noPassword = true
    }
    #expect(await server.call("Auth/UserAdd", Self.encoded(silent), admin).code == .ok)
    var refusals: Set<String> = []
    for name in ["both", "silent", "stranger"] {
      let login = Etcdserverpb_AuthenticateRequest.with {
        $0.name = name
        $0.password = "guessed"
      }
      let status = await server.call("Auth/Authenticate", Self.encoded(login), [:])
      #expect(status.code == .invalidArgument)
      refusals.insert(status.message)
    }
    #expect(refusals.count == 1)
    await server.stop()
  }

  @Test("a watch ends when its token's password changes, even if it is checked during the change")
  func watchDuringChange() async throws {
    let server = try await AuthServer()
    try await server.addUsers(Self.users)
    let root = ["token": try await server.logIn("root")]
    let stream = try await server.open("Watch/Watch", ["token": try await server.logIn("both")])
    func sendRequest(_ request: Etcdserverpb_WatchRequest) async throws
      -> Etcdserverpb_WatchResponse
    {
      try await stream.send(Self.encoded(request))
      return try await next()
    }
    func next() async throws -> Etcdserverpb_WatchResponse {
      try Etcdserverpb_WatchResponse(serializedBytes: try #require(try await stream.receive()))
    }
    #expect(
      try await sendRequest(.with { $0.createRequest = .with { $0.key = Data("k".utf8) } }).created)

    let (changes, source) = AsyncStream.makeStream(of: Void.self)
    let isLookedAt = DispatchSemaphore(value: 0)
    server.beforeChangesAreTold {
      source.yield()
      _ = isLookedAt.wait(timeout: .now() + 20)
    }
    let password = Etcdserverpb_AuthUserChangePasswordRequest.with {
      $0.name = "both"
      $0.password = "new"
    }
    async let change = server.call("Auth/UserChangePassword", Self.encoded(password), root)
    for await _ in changes { break }
    #expect(try await !sendRequest(.with { $0.progressRequest = .init() }).canceled)
    isLookedAt.signal()
    #expect(await change.code == .ok)
    _ = await server.call("KV/Put", Self.encoded(Self.put("k")), root)
    let last = try await next()
    #expect(last.canceled && last.events.isEmpty, "\(last)")
    await server.stop()
  }

  @Test("a watch under a single-key grant sees only that key, and ends when the grant is revoked")
  func watches() async throws {
    let server = try await AuthServer()
    try await server.addUsers(Self.users)
    let token = try await server.logIn("point")
    func watch(_ key: String, _ end: String) async throws -> ClientStream {
      let stream = try await server.open("Watch/Watch", ["token": token])
      try await stream.send(
        Self.encoded(
          Etcdserverpb_WatchRequest.with {
            $0.createRequest = .with {
              $0.key = Data(key.utf8)
              $0.rangeEnd = Data(end.utf8)
            }
          }))
      return stream
    }
    func next(_ stream: ClientStream) async throws -> Etcdserverpb_WatchResponse {
      try Etcdserverpb_WatchResponse(serializedBytes: try #require(try await stream.receive()))
    }
    for end in ["\0", "l", "k\0\0"] {
      let refused = try await next(try await watch("k", end))
      #expect(refused.canceled && refused.cancelReason.hasSuffix("permission denied"), "\(end)")
    }
    let stream = try await watch("k", "")
    #expect(try await next(stream).created)
    let root = try await server.logIn("root")
    let revoke = Etcdserverpb_AuthRoleRevokePermissionRequest.with {
      $0.role = "point"
      $0.key = Data("k".utf8)
    }
    #expect(
      await server.call("Auth/RoleRevokePermission", Self.encoded(revoke), ["token": root]).code
        == .ok)
    _ = await server.call("KV/Put", Self.encoded(Self.put("k")), ["token": root])
    let last = try await next(stream)
    #expect(last.canceled && last.events.isEmpty)
    await server.stop()
  }
}

/// A member with its services on a loopback port, whose token clock the test controls.
final class AuthServer: Sendable {
  let clock = SimulatedClock()
  let transport = TransportMetrics()
  let paths: [String]
  private let folder: String
  let member: Member
  let services: EtcdServices
  private let server: HTTPServer
  let address: Endpoint
  let connection: ClientConnection

  init(rules: (any KeyAuthorizerSource)? = nil) async throws {
    folder = NSTemporaryDirectory() + "keelson-auth-\(UUID().uuidString)"
    member = try Member.start(configuration: MemberConfiguration(dataDirectory: folder))
    var configuration = AuthenticatorConfiguration()
    configuration.hashCost = 4
    services = EtcdServices(
      member: member, configuration: APIConfiguration(),
      authenticator: try Authenticator(configuration, clock: clock), rules: rules,
      metrics: MetricRegistry(), transport: TransportMetrics())
    paths = services.calls.paths
    server = HTTPServer(eventLoops: 1)
    var settings = ServerConfiguration()
    settings.calls = services.calls
    settings.http = services.httpHandler
    settings.metrics = transport
    address = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: settings)
    connection = try await ClientConnection.connect(to: address)
  }

  func stop() async {
    await connection.close()
    member.stop()
    await server.shutdown(graceSeconds: 1)
    try? FileManager.default.removeItem(atPath: folder)
  }

  /// Runs `body` whenever users or roles have changed, before observers are notified.
  func beforeChangesAreTold(_ body: @escaping @Sendable () -> Void) {
    let observer = member.shared.accessObserver.withLock { $0 }
    member.observeAccess { notice in
      body()
      observer?(notice)
    }
  }

  private func headers(_ fields: [String: String]) -> Headers {
    var headers = Headers()
    for (name, value) in fields { headers.append(ByteString(name), ByteString(value)) }
    return headers
  }

  func call(
    _ method: String, _ message: Bytes, _ fields: [String: String] = [:]
  ) async -> CallStatus {
    do throws(CallStatus) {
      _ = try await connection.unary(
        "/etcdserverpb." + method, headers: headers(fields), message: message)
      return .ok
    } catch { return error }
  }

  func open(_ method: String, _ fields: [String: String]) async throws -> ClientStream {
    try await connection.openStream("/etcdserverpb." + method, headers: headers(fields))
  }

  func logIn(_ user: String) async throws -> String {
    let request = Etcdserverpb_AuthenticateRequest.with {
      $0.name = user
      $0.password = user
    }
    let reply = try await connection.unary(
      "/etcdserverpb.Auth/Authenticate", message: try request.serializedBytes())
    return try Etcdserverpb_AuthenticateResponse(serializedBytes: reply).token
  }

  func addUsers(
    _ users: [(name: String, permissions: [(KeyPermission.Kind, String, String)])]
  ) async throws {
    func must(_ method: String, _ request: some Message) async throws {
      let status = await call(method, try request.serializedBytes())
      #expect(status.code == .ok, "\(method): \(status)")
    }
    for (name, permissions) in users + [("root", [])] {
      try await must("Auth/RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = name })
      for (kind, key, end) in permissions {
        try await must(
          "Auth/RoleGrantPermission",
          Etcdserverpb_AuthRoleGrantPermissionRequest.with {
            $0.name = name
            $0.perm.permType = .init(rawValue: Int(kind.rawValue))!
            $0.perm.key = Data(key.utf8)
            $0.perm.rangeEnd = Data(end.utf8)
          })
      }
      try await must(
        "Auth/UserAdd",
        Etcdserverpb_AuthUserAddRequest.with {
          $0.name = name
          $0.password = name
        })
      try await must(
        "Auth/UserGrantRole",
        Etcdserverpb_AuthUserGrantRoleRequest.with {
          $0.user = name
          $0.role = name
        })
    }
    for (lease, key) in [(5, "k"), (6, "z")] as [(Int64, String)] {
      try await must(
        "Lease/LeaseGrant",
        Etcdserverpb_LeaseGrantRequest.with {
          $0.id = lease
          $0.ttl = 3_600
        })
      try await must("KV/Put", AuthorizationTests.put(key, lease: lease))
    }
    try await must("Auth/AuthEnable", Etcdserverpb_AuthEnableRequest())
  }
}
