import Foundation
import KeelsonCertificates
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonIdentity
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication

/// A local OpenID Connect issuer, with a certificate from its own CA.
private final class TestIssuer: HTTPHandler {
  private struct State {
    var keys: [TokenKey] = []
    var requestCount = 0
    var keySet: String?
  }

  private let server = HTTPServer(eventLoops: 1)
  private let folder: TemporaryDirectory
  private let state = Mutex(State())
  private let url = Mutex("")
  private let authority: CertifiedKey

  init() async throws {
    folder = try TemporaryDirectory()
    authority = try CertificateIssuer.makeCA(commonName: "issuers", validSeconds: 3_600)
    let pair = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: "id", alternativeNames: ["127.0.0.1"], usage: [.server], validSeconds: 600),
      by: authority)
    try CertificateDirectory(folder.path + "/tls").replace(pair, "id.crt", "id.key")
  }

  func start() async throws {
    var configuration = ServerConfiguration()
    configuration.http = self
    configuration.tls = .server(
      certificateFile: folder.path + "/tls/id.crt", privateKeyFile: folder.path + "/tls/id.key")
    let endpoint = try await server.bind(
      to: .tcp(host: "127.0.0.1", port: 0), configuration: configuration)
    url.withLock { $0 = "https://\(endpoint)" }
  }

  func stop() async { await server.shutdown(graceSeconds: 0) }

  var name: String { url.withLock { $0 } }

  var requestCount: Int { state.withLock { $0.requestCount } }

  func trust() throws -> ServerTrust { try ServerTrust(authorities: authority.certificate) }

  /// Publishes another key, and returns it.
  func addKey() throws -> TokenKey {
    let key = try TokenKey(privateKey: TokenKey.makePrivateKey())
    state.withLock { $0.keys.append(key) }
    return key
  }

  /// Publishes a text instead of the keys.
  func replaceKeySet(with text: String) { state.withLock { $0.keySet = text } }

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    let (keys, keySet) = state.withLock { state in
      state.requestCount += 1
      return (state.keys, state.keySet)
    }
    let body =
      request.path == "/keys"
      ? keySet ?? #"{"keys":[\#(keys.compactMap(\.webKey).joined(separator: ","))]}"#
      : #"{"issuer":"\#(name)","jwks_uri":"\#(name)/keys"}"#
    responder.respond(status: 200, headers: [], body: Bytes(body.utf8))
  }
}

@Suite("Tokens of an OpenID Connect issuer", .serialized)
struct OpenIDIssuerTests {
  private static func claims(_ issuer: String, audience: String = "kube") -> Bytes {
    let end = Int(Date().timeIntervalSince1970) + 600
    return Bytes(
      #"{"iss":"\#(issuer)","aud":"\#(audience)","exp":\#(end),"sub":"ann","groups":["devs"]}"#.utf8
    )
  }

  private static func configuration(
    _ issuer: String, _ trust: ServerTrust
  ) -> OpenIDConfiguration {
    var rules = OpenIDRules(issuer: ByteString(issuer), client: "kube")
    (rules.userPrefix, rules.groupsClaim) = ("id:", "groups")
    return OpenIDConfiguration(rules, methods: ["RS256"], trust: trust)
  }

  @Test("are verified with keys that are fetched on demand, and rarely")
  func keys() async throws {
    let issuer = try await TestIssuer()
    try await issuer.start()
    let key = try issuer.addKey()
    let trust = try issuer.trust()
    // The server may fetch the keys while it starts, which can take long.
    let begin = ContinuousClock.now
    let server = try await TestServer {
      $0.openID = [Self.configuration(issuer.name, trust)]
    }
    func sendRequest(_ token: String) async throws -> Response {
      try await server.sendRequest("GET", "/api/v1/nodes", with: token)
    }
    let token = try key.sign(Self.claims(issuer.name))
    for _ in 0..<3 {
      let reply = try await sendRequest(String(token))
      #expect(reply.status == 403 && reply.text.contains(#"User \"id:ann\""#), "\(reply.text)")
    }
    #expect(
      try await sendRequest(try String(key.sign(Self.claims(issuer.name, audience: "b")))).status
        == 401)
    let stranger = try TokenKey(privateKey: TokenKey.makePrivateKey())
    for _ in 0..<3 {
      #expect(
        try await sendRequest(try String(stranger.sign(Self.claims(issuer.name)))).status == 401)
    }
    // The issuer's configuration and keys are fetched at most every ten seconds.
    let times = Int((ContinuousClock.now - begin) / .seconds(10)) + 1
    #expect((2...2 * times).contains(issuer.requestCount))
    await server.stop()
    await issuer.stop()
  }

  @Test(
    "end with a key set that lacks their key, but not with a malformed response",
    arguments: [
      (#"{"keys":[]}"#, false), ("{}", false), (#"{"keys":[{"kty":"oct","k":"AA"}]}"#, false),
      (#"{"keys":1}"#, true), ("[]", true), ("<html>", true),
    ])
  func withdrawal(keySet: String, staysValid: Bool) async throws {
    let issuer = try await TestIssuer()
    try await issuer.start()
    let token = try issuer.addKey().sign(Self.claims(issuer.name))
    let configuration = Self.configuration(issuer.name, try issuer.trust())
    func isValid(for verifier: OpenIDIssuer) -> Bool {
      let rules = TokenRules()
      let result = verifier.review(token, for: rules.audiences, rules, isFinalAttempt: true)
      if case .user? = result { return true }
      return false
    }
    func fetchKeys(of verifier: OpenIDIssuer) async {
      await withCheckedContinuation { continuation in verifier.fetch { continuation.resume() } }
    }
    let first = OpenIDIssuer(configuration, replacing: nil) { _ in }
    await fetchKeys(of: first)

    // A successor inherits the keys, and may fetch again at once.
    let second = OpenIDIssuer(configuration, replacing: first) { _ in }
    #expect(isValid(for: second))
    issuer.replaceKeySet(with: keySet)
    await fetchKeys(of: second)
    #expect(isValid(for: second) == staysValid)
    await issuer.stop()
  }

  @Test("block no other request while the issuer is unavailable")
  func absence() async throws {
    let issuer = try await TestIssuer()
    let url = "https://127.0.0.1:\(LoopbackPorts.next())"
    let trust = try issuer.trust()
    let server = try await TestServer { $0.openID = [Self.configuration(url, trust)] }
    let token = try issuer.addKey().sign(Self.claims(url))
    #expect(try await server.sendRequest("GET", "/api/v1/nodes", with: String(token)).status == 401)
    #expect(try await server.sendRequest("GET", "/api/v1/nodes").status == 200)
    try await waitUntil("a notice about the issuer in \(server.notices.all)") {
      server.notices.all.contains { $0.contains("can't be fetched") && $0.contains("refused") }
    }
    await server.stop()
  }
}
