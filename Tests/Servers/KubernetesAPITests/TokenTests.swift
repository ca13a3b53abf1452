import Foundation
import KeelsonAccess
import KeelsonIdentity
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication

@Suite("Service account tokens on a server", .serialized)
struct TokenTests {
  private static let accounts = "/api/v1/namespaces/shop/serviceaccounts"

  private static func start(
    _ change: (inout AuthenticationOptions) -> Void = { _ in }
  ) async throws -> TestServer {
    let server = try await TestServer(change)
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    try await make("robot", on: server)
    return server
  }

  private static func make(_ account: String, on server: TestServer) async throws {
    let reply = try await server.sendRequest(
      "POST", accounts, #"{"metadata":{"name":"\#(account)"}}"#)
    #expect(reply.status == 201, "\(reply.text)")
  }

  /// Gets a token.
  private static func token(_ server: TestServer, _ spec: String = "{}") async throws -> String {
    let reply = try await server.sendRequest(
      "POST", accounts + "/robot/token", #"{"spec":\#(spec)}"#)
    #expect(reply.status == 201, "\(reply.text)")
    return try String(json(reply).string("status", "token"))
  }

  private static func json(_ reply: Response) throws -> Value {
    try Value(json: Bytes(reply.body))
  }

  /// Returns the user that a token authenticates as; nil if it is not authenticated.
  private static func name(_ server: TestServer, with token: String) async throws -> String? {
    // The error message names the user.
    let reply = try await server.sendRequest("GET", "/api/v1/namespaces/shop/secrets", with: token)
    if reply.status == 401 { return nil }
    #expect(reply.status == 403, "\(reply.text)")
    return try json(reply).string("message").split(separator: "\"").dropFirst().first.map(
      String.init)
  }

  /// Returns the result of a TokenReview.
  private static func review(
    _ server: TestServer, _ token: String, for audience: String? = nil
  ) async throws -> Value {
    let audiences = audience.map { #","audiences":["\#($0)"]"# } ?? ""
    let reply = try await server.sendRequest(
      "POST", "/apis/authentication.k8s.io/v1/tokenreviews",
      #"{"spec":{"token":"\#(token)"\#(audiences)}}"#)
    return try #require(json(reply)["status"])
  }

  private static let robot = "system:serviceaccount:shop:robot"

  @Test("authenticate their service account until it is deleted, and not a re-created one")
  func account() async throws {
    let server = try await Self.start()
    let token = try await Self.token(server)
    for _ in 0..<2 { #expect(try await Self.name(server, with: token) == Self.robot) }
    let review = try await Self.review(server, token)
    #expect(review["authenticated"] == true)
    #expect(review.string("user", "username") == ByteString(Self.robot))

    // Tokens with a foreign signature, modified tokens, and tokens for another audience.
    let forged = try TokenKey(privateKey: TokenKey.makePrivateKey()).sign(
      try #require(JSONWebToken(Bytes(token.utf8))).claims)
    #expect(try await Self.name(server, with: String(forged)) == nil)
    #expect(try await Self.name(server, with: String(token.dropLast(4)) + "AAAA") == nil)
    let other = try await Self.token(server, #"{"audiences":["vault"]}"#)
    #expect(try await Self.name(server, with: other) == nil)
    #expect(try await Self.review(server, other).string("error").contains("token audiences"))
    let meant = try await Self.review(server, other, for: "vault")
    #expect(meant["authenticated"] == true && meant["audiences"] == .array(["vault"]))

    _ = try await server.sendRequest("DELETE", Self.accounts + "/robot")
    #expect(try await Self.name(server, with: token) == nil)
    try await Self.make("robot", on: server)
    #expect(try await Self.name(server, with: token) == nil)
    #expect(
      try await Self.review(server, token).string("error").hasPrefix(
        "[invalid bearer token, service account UID"))

    let lines = server.notices.all
    #expect(lines.count == 5 && lines.allSatisfy { $0.hasPrefix("a bearer token is refused: ") })
    #expect(lines.last?.contains("service account UID") ?? false, "\(lines)")
    #expect(!lines.joined().contains(token.suffix(20)))
    await server.stop()
  }

  @Test("wait for one signing key, however many of the first ones are requested at once")
  func firstKey() async throws {
    let server = try await TestServer()
    let made = Atomic<Int>(0)
    let keyring = TokenKeyring(server.member, server.api.store) {
      made.add(1, ordering: .relaxed)
      return try TokenKey.makePrivateKey()
    }
    let keys = try await withThrowingTaskGroup(of: ByteString?.self) { group in
      for _ in 0..<20 {
        group.addTask {
          try await withCheckedThrowingContinuation { continuation in
            keyring.prepare { continuation.resume(with: $0.map { $0.first?.id }) }
          }
        }
      }
      return try await group.reduce(into: Set()) { $0.insert($1) }
    }
    #expect(keys.count == 1 && !keys.contains(nil))
    #expect(made.load(ordering: .relaxed) == 1)
    await server.stop()
  }

  @Test("may be bootstrap tokens from Secrets, if the server accepts those")
  func bootstrap() async throws {
    for isTaken in [true, false] {
      let server = try await TestServer { $0.acceptsBootstrapTokens = isTaken }
      _ = try await server.text(
        "POST", "/api/v1/namespaces", #"{"metadata":{"name":"kube-system"}}"#)
      let token = "abcdef.0123456789abcdef"
      #expect(try await Self.name(server, with: token) == nil)
      let secret = try await server.sendRequest(
        "POST", "/api/v1/namespaces/kube-system/secrets",
        #"{"metadata":{"name":"bootstrap-token-abcdef"},"type":"bootstrap.kubernetes.io/token","#
          + #""stringData":{"token-id":"abcdef","token-secret":"0123456789abcdef","#
          + #""usage-bootstrap-authentication":"true"}}"#)
      #expect(secret.status == 201, "\(secret.text)")
      let name = try await Self.name(server, with: token)
      #expect(name == (isTaken ? "system:bootstrap:abcdef" : nil))
      #expect(try await Self.name(server, with: "abcdef.0123456789abcdee") == nil)
      await server.stop()
    }
  }

  @Test("end the watches that they authenticated when their service account is deleted")
  func watch() async throws {
    let server = try await Self.start()
    let token = try await Self.token(server)
    let group = "rbac.authorization.k8s.io"
    for (plural, object) in [
      (
        "clusterroles",
        #"{"metadata":{"name":"a"},"rules":[{"apiGroups":[""],"resources":["configmaps"],"verbs":["watch"]}]}"#
      ),
      (
        "clusterrolebindings",
        #"{"metadata":{"name":"a"},"roleRef":{"apiGroup":"\#(group)","kind":"ClusterRole","name":"a"},"#
          + #""subjects":[{"kind":"ServiceAccount","namespace":"shop","name":"robot"}]}"#
      ),
    ] {
      let reply = try await server.sendRequest("POST", "/apis/\(group)/v1/\(plural)", object)
      #expect(reply.status == 201, "\(reply.text)")
    }
    let watch = try await server.watch("/api/v1/configmaps?watch=1", with: token)
    _ = try await server.sendRequest("DELETE", Self.accounts + "/robot")
    // The server does this every minute.
    server.api.endRevokedWatches()
    let told = try await watch.textToEnd()
    #expect(told.contains(#""type":"ERROR""#) && told.contains("Unauthorized"), "\(told)")
    await server.stop()
  }

  @Test("are signed by keys that only root may access through the etcd API, like the CA's")
  func secrecy() {
    #expect(RootKeys.secrets == [StoredCA.key, StoredTokenKeys.key])
    #expect(RootKeys.all.contains(StoredTokenKeys.key))
  }

  @Test("signed by a previous key are valid as long as that key is kept")
  func rotation() async throws {
    let server = try await Self.start()
    let old = try await Self.token(server)
    let stored = try #require(server.value(StoredTokenKeys.key).flatMap(StoredTokenKeys.init))
    let key = try TokenKey.makePrivateKey()
    func put(_ keys: [Bytes]) async throws {
      try await server.put(
        String(decoding: StoredTokenKeys.key, as: UTF8.self),
        String(decoding: StoredTokenKeys(keys).encoded, as: UTF8.self))
    }
    try await put([key] + stored.privateKeys)
    let new = try await Self.token(server)
    #expect(JSONWebToken(Bytes(new.utf8))?.keyID == (try TokenKey(privateKey: key).id))
    for token in [old, new] { #expect(try await Self.name(server, with: token) == Self.robot) }
    try await put([key])
    #expect(try await Self.name(server, with: old) == nil)
    #expect(try await Self.name(server, with: new) == Self.robot)
    await server.stop()
  }

  /// Creates a Secret that requests a token for a service account.
  private static func makeSecret(
    _ name: String, for account: String, on server: TestServer
  ) async throws {
    let reply = try await server.sendRequest(
      "POST", secrets,
      #"{"metadata":{"name":"\#(name)","annotations":{"kubernetes.io/service-account.name":"\#(account)"}},"#
        + #""type":"kubernetes.io/service-account-token"}"#)
    #expect(reply.status == 201, "\(reply.text)")
  }

  private static let secrets = "/api/v1/namespaces/shop/secrets"

  /// Waits for the token in a Secret, and returns it.
  private static func storedToken(_ name: String, on server: TestServer) async throws -> String {
    try await eventually("a token in \(name)") { () async throws -> String? in
      let secret = try json(try await server.sendRequest("GET", secrets + "/" + name))
      guard let token = Base64.decoded(secret.string("data", "token")), !token.isEmpty else {
        return nil
      }
      #expect(Base64.decoded(secret.string("data", "namespace")) == Bytes("shop".utf8))
      return String(decoding: token, as: UTF8.self)
    }
  }

  private static func waitUntilGone(_ name: String, on server: TestServer) async throws {
    try await waitUntil("the deletion of \(name)") { !server.has("/registry/secrets/shop/" + name) }
  }

  @Test(
    "are stored in Secrets that request them, and become invalid with the Secret or the account")
  func stored() async throws {
    let server = try await Self.start()
    try await server.startControllers()
    try await Self.makeSecret("s", for: "robot", on: server)
    let token = try await Self.storedToken("s", on: server)
    #expect(try await Self.name(server, with: token) == Self.robot)
    #expect(try await Self.review(server, token, for: "vault")["authenticated"] != true)

    _ = try await server.sendRequest("DELETE", Self.secrets + "/s")
    #expect(try await Self.name(server, with: token) == nil)
    try await Self.makeSecret("s", for: "robot", on: server)
    let other = try await Self.storedToken("s", on: server)
    #expect(try await Self.name(server, with: other) == Self.robot)

    _ = try await server.sendRequest("DELETE", Self.accounts + "/robot")
    #expect(try await Self.name(server, with: other) == nil)
    try await Self.waitUntilGone("s", on: server)
    // A service account that is created later gets no token from this Secret.
    try await Self.makeSecret("early", for: "nobody", on: server)
    try await Self.waitUntilGone("early", on: server)
    await server.stop()
  }

  @Test("can be checked by others, with documents that roles open")
  func issuer() async throws {
    let server = try await Self.start()
    try await server.startControllers()
    let token = try await Self.token(server)
    let documents = IssuerDocument.allCases.map(\.rawValue)
    for path in documents {
      #expect(try await server.sendRequest("GET", String(path), as: "ann").status == 403)
      #expect(try await server.sendRequest("GET", String(path), isAnonymous: true).status == 403)
    }
    let configuration = try Self.json(
      try await server.sendRequest("GET", String(documents[0]), with: token))
    #expect(configuration.string("issuer") == "https://kubernetes.default.svc")
    #expect(configuration.string("jwks_uri") == "https://127.0.0.1:6443/openid/v1/jwks")
    let reply = try await server.sendRequest("GET", String(documents[1]), with: token)
    #expect(reply.head.contains("application/jwk-set+json"))
    var members: [ByteString: ByteString] = [:]
    for member in try Self.json(reply).list("keys").first?.object?.members ?? [] {
      members[member.name] = member.value.string
    }
    let method = try #require(SigningMethod("RS256"))
    let key = try #require(TokenKey(webKey: members, for: [method]))
    #expect(key.hasSigned(try #require(JSONWebToken(Bytes(token.utf8)))))

    let group = "rbac.authorization.k8s.io"
    _ = try await server.text(
      "POST", "/apis/\(group)/v1/clusterrolebindings",
      #"{"metadata":{"name":"all"},"roleRef":{"apiGroup":"\#(group)","kind":"ClusterRole","#
        + #""name":"system:service-account-issuer-discovery"},"#
        + #""subjects":[{"apiGroup":"\#(group)","kind":"Group","name":"system:unauthenticated"}]}"#)
    #expect(
      try await server.sendRequest("GET", String(documents[1]), isAnonymous: true).status == 200)
    let other = "Impersonate-User: ann\r\n"
    #expect(
      try await server.sendRequest("GET", String(documents[1]), isAnonymous: true, headers: other)
        .status
        == 403)
    await server.stop()
  }
}
