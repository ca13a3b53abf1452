import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf

/// A member with password authentication. Root may do everything, and the other users may read and write all keys. Each
/// password equals the user name.
final class LoginServer: Sendable {
  let server: ServerProcess
  let client: WireClient

  init(_ users: [String], flags: [String] = []) async throws {
    server = try ServerProcess(.keelson, flags: flags)
    try await server.start()
    client = try await WireClient(port: server.clientPort)
    try await must("Auth/RoleAdd", Etcdserverpb_AuthRoleAddRequest.with { $0.name = "all" })
    try await must(
      "Auth/RoleGrantPermission",
      Etcdserverpb_AuthRoleGrantPermissionRequest.with {
        $0.name = "all"
        $0.perm.permType = .readwrite
        $0.perm.key = Data([0])
        $0.perm.rangeEnd = Data([0])
      })
    for name in ["root"] + users {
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
          $0.role = name == "root" ? "root" : "all"
        })
    }
    try await must("Auth/AuthEnable", Etcdserverpb_AuthEnableRequest())
  }

  deinit { server.kill() }

  /// Calls a method, and ignores its response.
  func must(_ method: String, _ request: any Message, _ token: String? = nil) async throws {
    _ = try await client.connection.unary(
      method.hasPrefix("/") ? method : "/etcdserverpb." + method, headers: Self.headers(token),
      message: try request.serializedBytes())
  }

  static func headers(_ token: String?) -> Headers {
    guard let token else { return [] }
    return [("token", ByteString(token))]
  }

  func logIn(_ user: String, _ password: String? = nil) async throws -> String {
    let response: Etcdserverpb_AuthenticateResponse = try await client.call(
      "Auth/Authenticate",
      Etcdserverpb_AuthenticateRequest.with {
        $0.name = user
        $0.password = password ?? user
      })
    return response.token
  }

  func changePassword(of user: String, to password: String) async throws {
    try await must(
      "Auth/UserChangePassword",
      Etcdserverpb_AuthUserChangePasswordRequest.with {
        $0.name = user
        $0.password = password
      }, try await logIn("root"))
  }

  func put(_ key: String, as user: String) async throws {
    try await must("KV/Put", AuthorizationRows.put(key), try await logIn(user))
  }

  /// Waits for a lock as `user`, and returns the acquired lock.
  func lock(_ name: String, as user: String, seconds: Int64) async throws -> Data {
    let token = try await logIn(user)
    let lease: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 600 },
      headers: Self.headers(token))
    let response: V3lockpb_LockResponse = try await client.call(
      "/v3lockpb.Lock/Lock",
      V3lockpb_LockRequest.with {
        $0.name = Data(name.utf8)
        $0.lease = lease.id
      }, headers: Self.headers(token), seconds: seconds)
    return response.key
  }
}
