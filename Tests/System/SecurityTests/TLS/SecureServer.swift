import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import Testing

/// A Keelson member that serves TLS, and its clients.
final class SecureServer: Sendable {
  let authority: TestAuthority
  let server: ServerProcess
  let port: Int

  /// Starts a member.
  /// - Parameter flags: the flags besides the addresses; by default those for the CA's certificate `server`.
  init(
    _ authority: TestAuthority, _ kind: ServerProcess.Kind = .keelson, flags: [String] = [],
    certificate: [String]? = nil, dataDirectory: String? = nil
  ) async throws {
    self.authority = authority
    port = LoopbackPorts.next()
    let url = "https://127.0.0.1:\(port)"
    let files =
      certificate
      ?? ["--cert-file", authority.path("server.pem"), "--key-file", authority.path("server.key")]
    server = try ServerProcess(
      kind,
      flags: ["--listen-client-urls", url, "--advertise-client-urls", url] + files + flags,
      dataDirectory: dataDirectory)
    try await server.start()
  }

  deinit { server.kill() }

  /// Returns the flags that require a client certificate from the CA.
  static func clientCertificates(_ authority: TestAuthority) -> [String] {
    ["--trusted-ca-file", authority.path("ca.pem"), "--client-cert-auth"]
  }

  /// Requests `/health` with `openssl`, and returns the response with openssl's connection details.
  func health(as client: String? = nil, _ arguments: [String] = []) async throws -> String {
    var words = ["s_client", "-connect", "127.0.0.1:\(port)", "-ign_eof"]
    if let client {
      words += ["-cert", authority.path(client + ".pem"), "-key", authority.path(client + ".key")]
    }
    let done = try await run(
      "/usr/bin/openssl", words + ["-CAfile", authority.path("ca.pem")] + arguments,
      input: "GET /health HTTP/1.0\r\n\r\n")
    return done.output + done.errors
  }

  static func isHealthy(_ response: String) -> Bool { response.contains("{\"health\":\"true\"") }

  /// Runs etcdctl with a certificate.
  func control(_ line: String, as client: String) async throws -> Finished {
    try await run(
      try Programs.peer("bin/etcdctl"),
      [
        "--endpoints", "https://127.0.0.1:\(port)", "--cacert", authority.path("ca.pem"), "--cert",
        authority.path(client + ".pem"), "--key", authority.path(client + ".key"),
      ] + line.split(separator: " ").map(String.init))
  }
}

extension TestAuthority {
  /// Creates a CA and issues certificates with these names.
  static func with(_ names: [String]) async throws -> TestAuthority {
    let authority = try await TestAuthority()
    for name in names { try await authority.issue(name) }
    return authority
  }

  /// Writes the CRL `revoked.pem`.
  /// - Parameter isBinary: whether it is DER, which is what etcd reads.
  func revoke(_ names: [String], hasEnded: Bool = false, isBinary: Bool = false) async throws {
    try await writeSettings()
    for name in names {
      try await openssl(["ca", "-config", path("ca.cnf"), "-revoke", path(name + ".pem")])
    }
    let times =
      hasEnded
      ? ["-crl_lastupdate", "20200101000000Z", "-crl_nextupdate", "20200102000000Z"]
      : ["-crldays", "2"]
    try await openssl(
      ["ca", "-config", path("ca.cnf"), "-gencrl", "-out", path("revoked.new")] + times)
    if isBinary {
      try await openssl([
        "crl", "-in", path("revoked.new"), "-outform", "DER", "-out", path("revoked.new"),
      ])
    }
    // Renames the file into place, as renewal tools do, so that no partial file is ever read.
    guard rename(path("revoked.new"), path("revoked.pem")) == 0 else {
      throw HarnessError("cannot rename the revocation list")
    }
  }
}
