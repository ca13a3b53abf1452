import Foundation
import KeelsonProcessHarness
import Testing

/// Authentication with service account tokens, through a real kubectl.
@Suite(
  "service accounts authenticate with tokens",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct TokenTests {
  /// Runs kubectl with a token as its only credential.
  private static func run(
    _ cluster: KubernetesCluster, member: Int, _ token: String, _ words: String...
  ) async throws -> Finished {
    let address = try await cluster.kubectl(
      ["config", "view", "-o", "jsonpath={.clusters[0].cluster.server}"], member: member)
    return try await cluster.kubectl(
      [
        "--kubeconfig", "/dev/null", "--server", address.output, "--token", token,
        "--certificate-authority", "\(cluster.folder.path)/m\(member)/kube/ca.crt",
      ] + words, member: member)
  }

  @Test("at each member, across a restart and a key rotation, until the account is deleted")
  func life() async throws {
    let cluster = try await KubernetesCluster(members: 2)
    func check(_ words: String..., location: SourceLocation = #_sourceLocation) async throws
      -> String
    {
      let found = try await cluster.kubectl(words)
      #expect(found.code == 0, "\(words): \(found.errors)", sourceLocation: location)
      return found.output.trimmingCharacters(in: .newlines)
    }
    func name(of token: String, member: Int) async throws -> String {
      let found = try await Self.run(
        cluster, member: member, token, "auth", "whoami", "-o",
        "jsonpath={.status.userInfo.username}")
      return found.code == 0 ? found.output : found.errors
    }
    let robot = "system:serviceaccount:default:robot"
    _ = try await check("create", "serviceaccount", "robot")
    let token = try await check("create", "token", "robot", "--duration=1h")
    for member in 0..<2 { #expect(try await name(of: token, member: member) == robot) }

    _ = try await check(
      "create", "rolebinding", "r", "--clusterrole=view", "--serviceaccount=default:robot")
    let maps = try await Self.run(cluster, member: 1, token, "get", "configmaps", "-o", "name")
    #expect(maps.output == "configmap/kube-root-ca.crt\n", "\(maps.errors)")

    try await cluster.restart(by: SIGTERM)
    #expect(try await name(of: token, member: 0) == robot)

    let rotation = try await cluster.control("keelsonctl", ["kube", "rotate-token-key"])
    #expect(rotation.code == 0 && rotation.output.contains("1 older key "), "\(rotation)")
    let new = try await check("create", "token", "robot")
    for each in [token, new] { #expect(try await name(of: each, member: 1) == robot) }
    let end = try await cluster.control(
      "keelsonctl", ["kube", "rotate-token-key", "--keep", "1"])
    #expect(end.code == 0, "\(end)")
    #expect(try await name(of: token, member: 0).contains("Unauthorized"))

    _ = try await check("delete", "serviceaccount", "robot")
    for member in 0..<2 {
      #expect(try await name(of: new, member: member).contains("Unauthorized"))
    }
  }
}
