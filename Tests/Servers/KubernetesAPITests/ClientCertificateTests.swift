import Foundation
import KeelsonCertificates
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesAuthentication

@Suite("Client certificates")
struct ClientCertificateTests {
  /// Returns a user's certificate in DER.
  /// - Parameter begin: the earliest start of its validity.
  static func certificate(
    of name: String, in groups: [String] = [], seconds: Int64, from begin: Int64 = 0
  ) throws -> Bytes {
    let authority = try CertificateIssuer.makeCA(commonName: "test", validSeconds: seconds)
    var description = CertificateDescription(
      commonName: name, usage: [.client], validSeconds: seconds - 60)
    description.organizations = groups
    description.minNotBefore = begin
    let pair = try CertificateIssuer.issue(description, by: authority)
    let lines = String(decoding: pair.certificate, as: UTF8.self).split(separator: "\n")
    let text = lines.filter { !$0.hasPrefix("-") }.joined()
    return Bytes(try #require(Data(base64Encoded: text)))
  }

  /// Returns a request on a connection that has presented a certificate.
  private static func request(with certificate: Bytes) -> HTTPRequest {
    HTTPRequest(
      method: "GET", path: "/api",
      peer: PeerIdentity(remoteAddress: "", certificates: [certificate]))
  }

  @Test("are valid until they expire, however long their connection lasts")
  func end() async throws {
    let server = try await TestServer()
    let clients = server.api.context.access.authenticator
    var request = Self.request(with: try Self.certificate(of: "ann", seconds: 3_600))
    let now = Int64(Date().timeIntervalSince1970)
    #expect(try clients.sender(of: request, at: now + 3_000)?.name == "ann")
    let error = #expect(throws: APIError.self) {
      _ = try clients.sender(of: request, at: now + 3_700)
    }
    #expect(error?.code == 401 && error?.message == "the certificate of ann has ended")
    let lines = server.notices.all
    #expect(
      lines.count == 1
        && lines[0].hasPrefix(
          "a client certificate is refused: the certificate of ann has ended: renew it"),
      "\(lines)")
    // A client that also sends a token falls back to that.
    request.headers = [("authorization", "Bearer \(TestServer.token)")]
    #expect(try clients.sender(of: request, at: now + 3_700)?.name == "admin")
    await server.stop()
  }

  @Test("end the idle watches that they authenticated when they expire")
  func watch() async throws {
    // Watches are rechecked every minute, and two seconds before their timeout.
    for seconds: Int64 in [3, 10, 30, 90] {
      let server = try await TestServer(
        certificate: Self.certificate(of: "ann", in: ["system:masters"], seconds: 60 + seconds))
      let reply = try await server.sendRequest(
        "GET", "/api/v1/configmaps?watch=1&timeoutSeconds=\(seconds + 3)", isAnonymous: true)
      await server.stop()
      // On a busy machine the certificate may expire before the watch starts.
      if reply.status == 401 { continue }
      #expect(
        reply.status == 200 && reply.text.contains("the certificate of ann has ended"),
        "\(reply.text)")
      return
    }
    Issue.record("no watch began in time")
  }

  @Test("of a user are revoked together, and those issued afterwards are valid")
  func revocation() async throws {
    let server = try await TestServer()
    let clients = server.api.context.access.authenticator
    let now = Int64(Date().timeIntervalSince1970)
    let old = Self.request(with: try Self.certificate(of: "ann", seconds: 3_600))
    #expect(try clients.sender(of: old)?.name == "ann")
    var revocations = StoredRevocations()
    for _ in 0..<2 {
      let hasRoom = revocations.revoke("ann", at: now)
      #expect(hasRoom)
    }
    let begin = try #require(revocations.minNotBefore(of: "ann"))
    #expect(begin == now + 1, "a second time revokes what was made since the first")
    try await server.put(
      String(decoding: StoredRevocations.key, as: UTF8.self),
      String(decoding: revocations.encoded, as: UTF8.self))

    // The revocations have to be read first, which never happens on an event loop.
    #expect(try clients.sender(of: old) == nil)
    let found = await withCheckedContinuation { continuation in
      clients.findSender(of: old) { continuation.resume(returning: $0) }
    }
    #expect(throws: APIError.self) { _ = try found.get() }
    let error = #expect(throws: APIError.self) { _ = try clients.sender(of: old) }
    #expect(error?.message == "the certificate of ann is revoked")
    #expect(throws: APIError.self) {
      try clients.reverify(old, from: .init("ann", groups: []), isFinalAttempt: false)
    }

    for (name, earliest) in [("bob", 0), ("ann", begin)] as [(String, Int64)] {
      let other = Self.request(
        with: try Self.certificate(of: name, seconds: 3_600, from: earliest))
      #expect(try (clients.sender(of: other)?.name).map(String.init) == name)
    }
    await server.stop()
  }

  /// Revokes a user's certificates, replacing all earlier revocations.
  private static func revoke(_ user: String, on server: TestServer) async throws {
    var revocations = StoredRevocations()
    let hasRoom = revocations.revoke(ByteString(user), at: Int64(Date().timeIntervalSince1970) + 60)
    #expect(hasRoom)
    try await server.put(
      String(decoding: StoredRevocations.key, as: UTF8.self),
      String(decoding: revocations.encoded, as: UTF8.self))
  }

  @Test("stay valid for a request in flight while those of another user are revoked")
  func otherRevocation() async throws {
    let server = try await TestServer()
    let clients = server.api.context.access.authenticator
    let request = Self.request(with: try Self.certificate(of: "ann", seconds: 3_600))
    let ann = try #require(try clients.sender(of: request))
    try await Self.revoke("bob", on: server)
    // The revocations have to be read first.
    #expect(try !clients.reverify(request, from: ann, isFinalAttempt: false))
    #expect(try clients.reverify(request, from: ann, isFinalAttempt: true))
    await server.stop()
  }

  @Test("that are revoked do not affect a user of the same name who authenticates with a token")
  func token() async throws {
    let server = try await TestServer()
    let clients = server.api.context.access.authenticator
    var request = Self.request(with: try Self.certificate(of: "ann", seconds: 3_600))
    request.headers = [("authorization", "Bearer ann-token")]
    let certified = try #require(try clients.sender(of: request))
    try await Self.revoke("ann", on: server)
    // A request that the certificate authenticated is still rejected.
    #expect(throws: APIError.self) {
      try clients.reverify(request, from: certified, isFinalAttempt: true)
    }
    let ann = try #require(try clients.sender(of: request))
    #expect(certified.uid.isEmpty && ann.uid == "7")
    #expect(try clients.reverify(request, from: ann, isFinalAttempt: false))
    await server.stop()
  }
}
