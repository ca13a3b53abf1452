import Foundation
import ProcessHarness
import TestSupport
import Testing

/// Certificates that `openssl` has made, at the Kubernetes API of a real process.
@Suite("client certificates for the Kubernetes API", .serialized)
struct KubernetesCertificateTests {
  @Test("count if a named authority has signed them, and who is refused is told why")
  func otherAuthority() async throws {
    let authority = try await TestAuthority.with(["server", "good", "bad"])
    try await authority.issue("late", days: -1)
    try await authority.revoke([])
    let stranger = try await TestAuthority.with(["eve"])
    let port = LoopbackPorts.next()
    let server = try await SecureServer(
      authority,
      flags: [
        "--listen-kube-urls", "https://127.0.0.1:\(port)", "--client-ca-file",
        authority.path("ca.pem"), "--kube-client-crl-file", authority.path("revoked.pem"),
      ])
    func ask(_ client: String, of owner: TestAuthority) async throws -> String {
      // The etcd API is served before the Kubernetes API.
      try await eventually("a response to \(client)") { () async throws -> String? in
        let answer = try await run(
          "/usr/bin/openssl",
          [
            "s_client", "-connect", "127.0.0.1:\(port)", "-ign_eof", "-quiet", "-cert",
            owner.path(client + ".pem"), "-key", owner.path(client + ".key"),
          ], input: "GET /api/v1/pods HTTP/1.1\r\nConnection: close\r\n\r\n"
        ).output
        return answer.contains("HTTP/1.1 ") ? answer : nil
      }
    }
    for name in ["good", "bad"] {
      let answer = try await ask(name, of: authority)
      #expect(answer.contains(#"User \"\#(name)\" cannot list resource"#), "\(answer)")
    }
    let late = try await ask("late", of: authority)
    #expect(
      late.contains("HTTP/1.1 401 ") && late.contains("the certificate of late expired on 20"))
    let unknown = try await ask("eve", of: stranger)
    #expect(
      unknown.contains("HTTP/1.1 401 ") && unknown.contains("the certificate of eve is not trusted")
    )
    #expect(!unknown.contains(authority.folder.path), "where files lie is nobody's business")
    #expect(server.server.log.contains("than the one in"))

    try await authority.revoke(["bad"])
    let revoked = try await ask("bad", of: authority)
    #expect(
      revoked.contains("HTTP/1.1 401 ") && revoked.contains("the certificate of bad is revoked"))
    #expect(try await ask("good", of: authority).contains("HTTP/1.1 403 "))
  }
}
