import Foundation
import KeelsonKubernetesAPI
import KeelsonPrimitives
import Testing

@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonKubernetesAuthentication
@testable import keelson

@Suite("The access flags of the Kubernetes API")
struct KubernetesAccessFlagTests {
  private static func read(_ arguments: String...) throws -> KubernetesAccessFlags {
    try KubernetesAccessFlags(FlagValues(arguments, environment: [:]))
  }

  @Test("RBAC is the default authorization mode")
  func modes() throws {
    #expect(try Self.read().authorization == .rbac)
    #expect(try Self.read("--authorization-mode=Node,RBAC").authorization == .rbac)
    #expect(try Self.read("--authorization-mode=AlwaysDeny").authorization == .administrators)
    #expect(try Self.read("--authorization-mode=registry").authorization == .rbacWithRegistryKeys)
    #expect(try Self.read("--authorization-mode=RBAC,AlwaysAllow").authorization == .everyone)
    let error = #expect(throws: FlagError.self) {
      try Self.read("--authorization-mode", "RBAC,Scope")
    }
    #expect(
      error?.description.hasSuffix("RBAC, registry, AlwaysDeny, AlwaysAllow is expected") ?? false)
  }

  @Test(
    "ABAC needs its file, and combines only with authorizers that leave it something to decide",
    arguments: [
      (["--authorization-mode=ABAC"], "need each other"),
      (["--authorization-policy-file=/dev/null"], "need each other"),
      (
        ["--authorization-mode=ABAC,AlwaysAllow", "--authorization-policy-file=/dev/null"],
        "only with"
      ),
      (["--authorization-mode=ABAC,ABAC", "--authorization-policy-file=/dev/null"], "each once"),
    ])
  func abac(arguments: [String], message: String) throws {
    let error = try #require(throws: FlagError.self) {
      try AuthorizerFlags(FlagValues(arguments, environment: [:]))
    }
    #expect(error.description.contains(message))
  }

  @Test("a token file must exist and be valid")
  func tokens() throws {
    let path = NSTemporaryDirectory() + "keelson-tokens-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: path) }
    #expect(throws: FlagError.self) { try Self.read("--token-auth-file", path) }
    try "secret,ann,1,devs\n".write(toFile: path, atomically: true, encoding: .utf8)
    _ = try Self.read("--token-auth-file", path)
    try "secret,ann\n".write(toFile: path, atomically: true, encoding: .utf8)
    let error = #expect(throws: FlagError.self) { try Self.read("--token-auth-file", path) }
    #expect(error?.description.contains("\(path): line 1") ?? false)
  }

  @Test("a CRL must belong to the configured CAs")
  func authorities() throws {
    let given = try Self.read("--client-ca-file", "a.pem", "--kube-client-crl-file", "r.pem")
    #expect(given.clientCAFile == "a.pem" && given.crlFile == "r.pem")
    let error = #expect(throws: FlagError.self) {
      try Self.read("--kube-client-crl-file", "r.pem")
    }
    #expect(error?.description.contains("needs --client-ca-file") ?? false)
  }

  @Test("signed tokens are configured as for kube-apiserver, whose flags may be repeated")
  func signedTokens() throws {
    let usual = try Self.read()
    #expect(
      usual.tokenRules == TokenRules() && usual.openID.isEmpty && !usual.acceptsBootstrapTokens)
    #expect(try Self.read("--enable-bootstrap-token-auth").acceptsBootstrapTokens)
    let given = try Self.read(
      "--service-account-issuer=https://a.example", "--service-account-issuer=https://b.example",
      "--service-account-max-token-expiration=2h", "--oidc-issuer-url=https://id.example/realm",
      "--oidc-client-id=kube", "--oidc-username-prefix=-", "--oidc-required-claim=a=b",
      "--oidc-required-claim", "c=d=e")
    #expect(given.tokenRules.issuers == ["https://a.example", "https://b.example"])
    #expect(given.tokenRules.audiences == ["https://a.example", "https://b.example"])
    #expect(given.tokenRules.secondsMax == 7_200)
    let rules = try #require(given.openID.first?.rules)
    #expect(rules.userPrefix == "" && rules.requiredClaims.map(\.value) == ["b", "d=e"])
  }

  @Test(
    "signed token settings that cannot be verified are rejected at the start",
    arguments: [
      ["--oidc-client-id=kube"], ["--oidc-issuer-url=http://id.example", "--oidc-client-id=kube"],
      ["--oidc-issuer-url=https://kubernetes.default.svc", "--oidc-client-id=kube"],
      ["--oidc-issuer-url=https://id.example", "--oidc-client-id=a", "--oidc-signing-algs=none"],
      ["--oidc-issuer-url=https://id.example", "--oidc-client-id=a", "--oidc-ca-file=/dev/null/a"],
      ["--oidc-issuer-url=https://id.example", "--oidc-client-id=a", "--oidc-required-claim=a"],
      ["--service-account-max-token-expiration=10m"], ["--service-account-issuer="],
    ])
  func wrongTokens(flags: [String]) throws {
    #expect(throws: FlagError.self) {
      try KubernetesAccessFlags(FlagValues(flags, environment: [:]))
    }
  }
}
