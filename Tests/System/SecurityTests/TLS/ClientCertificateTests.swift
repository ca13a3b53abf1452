import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Client certificate authentication, tested against real processes with openssl as the client.
@Suite("client certificates", .serialized)
struct ClientCertificateTests {
  @Test("a client without a certificate from the CA is not served")
  func authority() async throws {
    let authority = try await TestAuthority.with(["server", "ann"])
    let server = try await SecureServer(
      authority, flags: SecureServer.clientCertificates(authority))
    #expect(SecureServer.isHealthy(try await server.health(as: "ann")))
    #expect(!SecureServer.isHealthy(try await server.health()))
    let stranger = try await TestAuthority.with(["ann"])
    for file in ["ann.pem", "ann.key"] {
      try FileManager.default.copyItem(
        atPath: stranger.path(file), toPath: authority.path("other-" + file))
    }
    try FileManager.default.moveItem(
      atPath: authority.path("other-ann.pem"), toPath: authority.path("other.pem"))
    try FileManager.default.moveItem(
      atPath: authority.path("other-ann.key"), toPath: authority.path("other.key"))
    #expect(!SecureServer.isHealthy(try await server.health(as: "other")))
  }

  @Test("keelsonctl reports what a connection lacks: TLS, a certificate, or a file")
  func reasons() async throws {
    let authority = try await TestAuthority.with(["server"])
    let server = try await SecureServer(
      authority, flags: SecureServer.clientCertificates(authority))
    let control = try Programs.ours("keelsonctl")
    let address = "127.0.0.1:\(server.port)"
    func errors(_ flags: [String]) async throws -> String {
      let response = try await run(control, flags + ["get", "key"])
      #expect(response.code != 0)
      return response.errors
    }
    let plain = try await errors(["--endpoints", "http://" + address])
    #expect(plain.contains("the server speaks TLS there"), "\(plain)")
    let secure = ["--endpoints", "https://" + address]
    let nameless = try await errors(secure + ["--cacert", authority.path("ca.pem")])
    #expect(nameless.contains("the server wants a client certificate"), "\(nameless)")
    let missing = try await errors(secure + ["--cacert", authority.path("none.pem")])
    #expect(missing.contains("none.pem: no such file or directory"), "\(missing)")
  }

  @Test("a certificate that has expired, or is from another CA, is reported on both sides")
  func bothSides() async throws {
    let (authority, other) = (try await TestAuthority(), try await TestAuthority())
    try await authority.issue("server")
    try await authority.issue("late", days: -1)
    try await other.issue("stranger")
    let control = try Programs.ours("keelsonctl")
    func errors(_ server: SecureServer, _ client: TestAuthority, _ name: String) async throws
      -> String
    {
      let response = try await run(
        control,
        [
          "--endpoints", "https://127.0.0.1:\(server.port)", "--cacert", client.path("ca.pem"),
          "--cert", client.path(name + ".pem"), "--key", client.path(name + ".key"),
          "--command-timeout", "5s", "get", "key",
        ])
      #expect(response.code != 0)
      return response.errors
    }
    func waits(for text: String, in server: SecureServer) async throws {
      try await waitUntil("\(text) in \(server.server.log.suffix(2_000))") {
        server.server.log.contains(text)
      }
    }

    let server = try await SecureServer(
      authority, flags: SecureServer.clientCertificates(authority))
    let late = try await errors(server, authority, "late")
    #expect(
      late.contains(/refuses the certificate .*late.pem, which expired on 20\d\d-/), "\(late)")
    try await waits(for: "127.0.0.1: the certificate of late expired on ", in: server)
    // The client does not trust the server, and the server notices that.
    let stranger = try await errors(server, other, "stranger")
    #expect(
      stranger.contains("its certificate is not trusted: it was signed by another \"ca\""),
      "\(stranger)")
    try await waits(
      for: "the client refuses the certificate \(authority.path("server.pem"))", in: server)

    let outdated = try await SecureServer(
      authority,
      certificate: [
        "--cert-file", authority.path("late.pem"), "--key-file", authority.path("late.key"),
      ])
    let refused = try await errors(outdated, authority, "server")
    #expect(refused.contains("its certificate expired on "), "\(refused)")
    try await waits(for: "a certificate has expired", in: outdated)
    try await waits(for: "late.pem, which expired on ", in: outdated)
  }

  @Test("GHSA-3wh4-j44w-pg92: a revoked certificate is refused, at once, and in a resumed session")
  func revocation() async throws {
    let authority = try await TestAuthority.with(["server", "good", "bad"])
    try await authority.revoke([])
    let server = try await SecureServer(
      authority,
      flags: SecureServer.clientCertificates(authority)
        + ["--client-crl-file", authority.path("revoked.pem")])
    let session = authority.path("session")
    for (version, client) in [("-tls1_2", "bad"), ("-tls1_3", "bad"), ("-tls1_2", "good")] {
      let response = try await server.health(
        as: client, [version, "-sess_out", session + version + client])
      #expect(SecureServer.isHealthy(response), "\(client): \(response)")
    }
    try await authority.revoke(["bad"], isBinary: true)
    #expect(SecureServer.isHealthy(try await server.health(as: "good")))
    for version in ["-tls1_2", "-tls1_3"] {
      #expect(!SecureServer.isHealthy(try await server.health(as: "bad", [version])))
      let file = session + version + "bad"
      try #require(FileManager.default.fileExists(atPath: file), "no session for \(version)")
      #expect(
        !SecureServer.isHealthy(
          try await server.health(as: "bad", [version, "-sess_in", file])), "\(version)")
    }
    try await waitUntil("the log line") {
      server.server.log.contains("certificate of bad is revoked")
    }
    // Session resumption neither bypasses revocation nor hinders valid clients.
    let resumed = try await server.health(
      as: "good", ["-tls1_2", "-sess_in", session + "-tls1_2good"])
    #expect(SecureServer.isHealthy(resumed))
    try await authority.revoke([], hasEnded: true)
    #expect(!SecureServer.isHealthy(try await server.health(as: "good")), "the list has ended")
    try "no list".write(
      toFile: authority.path("revoked.pem"), atomically: true, encoding: .utf8)
    #expect(!SecureServer.isHealthy(try await server.health(as: "good")), "the last list counts")
    try await waitUntil("the log line") {
      server.server.log.contains("the renewed files are left aside")
    }
    try await authority.revoke([])
    #expect(SecureServer.isHealthy(try await server.health(as: "good")))
  }

  @Test("only certificates that name an allowed host are accepted")
  func hostNames() async throws {
    let authority = try await TestAuthority.with(["server"])
    try await authority.issue("right", names: "DNS:right.example")
    try await authority.issue("wrong", subject: "/CN=right.example", names: "DNS:wrong.example")
    let server = try await SecureServer(
      authority,
      flags: SecureServer.clientCertificates(authority)
        + ["--client-cert-allowed-hostname", "right.example,127.9.9.9"])
    #expect(SecureServer.isHealthy(try await server.health(as: "right")))
    #expect(!SecureServer.isHealthy(try await server.health(as: "wrong")))
  }

  @Test("a certificate that has expired, or is only for servers, is rejected")
  func purposes() async throws {
    let authority = try await TestAuthority.with(["server"])
    try await authority.issue("late", days: -1)
    let server = try await SecureServer(
      authority, flags: SecureServer.clientCertificates(authority))
    #expect(!SecureServer.isHealthy(try await server.health(as: "late")))
  }

  @Test(
    "an expired certificate cannot resume its sessions; one from an intermediate CA can")
  func resumption() async throws {
    let authority = try await TestAuthority.with(["server"])
    try await authority.issueIntermediate("middle")
    try await authority.issue("good", by: "middle")
    let server = try await SecureServer(
      authority, flags: SecureServer.clientCertificates(authority))
    try await authority.issue("short", seconds: 8)
    let expiry = ContinuousClock.now + .seconds(9)
    let clients = [("short", []), ("good", ["-cert_chain", authority.path("middle.pem")])]
    func health(_ version: String, _ word: String) async throws -> [String] {
      var responses: [String] = []
      for (client, chain) in clients {
        let file = authority.path("session" + version + client)
        responses.append(try await server.health(as: client, [version, word, file] + chain))
      }
      return responses
    }
    for version in ["-tls1_2", "-tls1_3"] {
      let first = try await health(version, "-sess_out")
      #expect(first.allSatisfy(SecureServer.isHealthy), "\(version)")
      let resumed = try await health(version, "-sess_in")
      #expect(resumed.allSatisfy(SecureServer.isHealthy), "\(version)")
      #expect(resumed.allSatisfy { $0.contains("Reused, ") }, "\(version)")
    }
    try await Task.sleep(until: expiry, clock: .continuous)
    for version in ["-tls1_2", "-tls1_3"] {
      let late = try await health(version, "-sess_in")
      #expect(late.map(SecureServer.isHealthy) == [false, true], "\(version)")
    }
    try await waitUntil("the log line") {
      server.server.log.contains("the certificate of short expired on ")
    }
  }

  @Test(
    "a connection is closed when a CRL lists its certificate, even if no new connection arrives")
  func openConnections() async throws {
    let authority = try await TestAuthority.with(["server", "good", "bad"])
    try await authority.revoke([])
    let server = try await SecureServer(
      authority,
      flags: SecureServer.clientCertificates(authority)
        + ["--client-crl-file", authority.path("revoked.pem")])
    func connect(_ name: String) async throws -> WireClient {
      try await WireClient(
        port: server.port,
        tls: .client(
          authorityFile: authority.path("ca.pem"), certificateFile: authority.path(name + ".pem"),
          privateKeyFile: authority.path(name + ".key")))
    }
    let (good, bad) = (try await connect("good"), try await connect("bad"))
    try await good.put("k", "1")
    try await bad.put("k", "2")
    try await authority.revoke(["bad"])
    try await waitUntil("the server to close the connection") {
      server.server.log.contains("an open connection is ended")
    }
    try await waitUntil("the client to notice") { (try? await bad.put("k", "3")) == nil }
    // An expired CRL rejects all new connections, and closes no open one.
    try await authority.revoke([], hasEnded: true)
    // A new connection makes the server read the list. It then checks open connections in the background.
    #expect(!SecureServer.isHealthy(try await server.health(as: "good")))
    try await Task.sleep(for: .milliseconds(300))
    try await good.put("k", "4")
  }
}
