internal import HTTPTransport
internal import NIOCore
internal import Primitives

/// Measures the cost of RBAC with very many roles: the same request by an administrator, who bypasses RBAC, and by a
/// regular user.
extension KubernetesWorkload {
  static let roleCount = 5_000
  static let bindingCount = 20_000
  private static let namespaces = 500
  private static let users = 2_000
  private static let writers = 32
  /// The number of times that the two users alternate, because their difference is smaller than the machine's noise.
  private static let turns = 4
  private static let group = "rbac.authorization.k8s.io"

  /// The contents of `--token-auth-file`. Both users have the same kind of token.
  static let tokens = "token-of-boss,boss,1,system:masters\ntoken-of-ann,ann,2,\n"

  /// A member's CPU time to get a pod, in microseconds.
  struct RoleCost {
    var administrator = 0.0
    var user = 0.0
  }

  /// Measures the cost of RBAC on a running member.
  func roleCost(_ bench: Bench, _ target: Target) async throws -> RoleCost {
    try await store(in: target.server.processes[0])
    try await target.server.waitUntilIdle(seconds: 30)
    let request = KubernetesRequest("GET", KubernetesObjects.pods + "/p7")
    func cost(token: String) async throws -> Cost {
      let target = Target(server: target.server, connector: target.connector.with(token: token))
      return try await self.cost(bench, target, connections: 16) { _ in request }
    }
    var (administrator, user) = (Cost(), Cost())
    for _ in 0..<(bench.isQuick ? 1 : Self.turns) {
      administrator += try await cost(token: "token-of-boss")
      user += try await cost(token: "token-of-ann")
    }
    return RoleCost(administrator: administrator.microseconds, user: user.microseconds)
  }

  /// Stores the roles and bindings through the etcd API, which takes seconds instead of minutes.
  private func store(in server: RunningServer) async throws {
    let connection = try await server.connect()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for writer in 0..<Self.writers {
        group.addTask {
          for number in stride(from: writer, to: Self.roleCount, by: Self.writers) {
            try await Self.put(Self.role(number), on: connection)
          }
          for number in stride(from: writer, to: Self.bindingCount, by: Self.writers) {
            try await Self.put(Self.binding(number), on: connection)
          }
        }
      }
      try await group.waitForAll()
    }
    await connection.close()
  }

  private static func put(
    _ record: (key: String, value: String), on connection: ClientConnection
  ) async throws {
    do throws(CallStatus) {
      _ = try await connection.unary(
        Methods.put, message: Requests.put(Bytes(record.key.utf8), Bytes(record.value.utf8)),
        deadline: .now() + .seconds(60))
    } catch { throw BenchError("keelson takes no roles: \(error)") }
  }

  private static func role(_ number: Int) -> (key: String, value: String) {
    let (namespace, name) = (namespace(number), "r\(number)")
    let verbs = number < namespaces ? #""get","list""# : #""create""#
    return (
      "/registry/roles/\(namespace)/\(name)",
      object("Role", name, in: namespace)
        + #","rules":[{"apiGroups":[""],"resources":["pods"],"verbs":[\#(verbs)]}]}"#
    )
  }

  private static func binding(_ number: Int) -> (key: String, value: String) {
    let (namespace, name) = (namespace(number), "b\(number)")
    // The first binding lets the regular user, `ann`, get pods in the load's namespace.
    let user = number == 0 ? "ann" : "user\(number % users)"
    return (
      "/registry/rolebindings/\(namespace)/\(name)",
      object("RoleBinding", name, in: namespace)
        + #","roleRef":{"apiGroup":"\#(group)","kind":"Role","name":"r\#(number % roleCount)"},"#
        + #""subjects":[{"apiGroup":"\#(group)","kind":"User","name":"\#(user)"}]}"#
    )
  }

  private static func namespace(_ number: Int) -> String {
    number % namespaces == 0 ? "load" : "n\(number % namespaces)"
  }

  /// Returns an object's JSON up to its metadata, without the closing brace.
  private static func object(_ kind: String, _ name: String, in namespace: String) -> String {
    #"{"apiVersion":"\#(group)/v1","kind":"\#(kind)","metadata":{"name":"\#(name)","namespace":"\#(namespace)"}"#
  }
}
