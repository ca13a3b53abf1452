import Foundation
import HTTPTransport

/// A throw-away authority with a server's and a client's certificate, made by `openssl`.
final class TestCertificates {
  let folder: String

  init() throws {
    folder = NSTemporaryDirectory() + "keelson-tls-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try authority("ca")
    try authority("other")
    try leaf("server", by: "ca")
    try leaf("client", by: "ca")
    try leaf("stranger", by: "other")
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  func path(_ name: String) -> String { folder + "/" + name }

  func server(_ verification: TLSConfiguration.CertificateVerification) -> TLSConfiguration {
    .server(
      certificateFile: path("server.pem"), privateKeyFile: path("server.key"),
      clientCAFile: path("ca.pem"), clientCertificates: verification)
  }

  func client(as name: String? = nil, authority: String = "ca") -> ClientConfiguration {
    ClientConfiguration(
      tls: .client(
        authorityFile: path(authority + ".pem"), certificateFile: name.map { path($0 + ".pem") },
        privateKeyFile: name.map { path($0 + ".key") }))
  }

  private static let key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]

  private func authority(_ name: String) throws {
    try openssl(
      ["req", "-x509"] + Self.key + [
        "-keyout", path(name + ".key"), "-out", path(name + ".pem"), "-subj", "/CN=\(name)",
        "-days", "2",
      ])
  }

  /// Makes a certificate with a common name and, unless they are nil, alternative ones.
  func leaf(
    _ name: String, by authority: String, names: String? = "DNS:localhost,IP:127.0.0.1"
  ) throws {
    let request = path(name + ".csr")
    try openssl(
      ["req"] + Self.key + [
        "-keyout", path(name + ".key"), "-out", request, "-subj", "/CN=\(name)",
      ]
    )
    try (names.map { "subjectAltName=" + $0 } ?? "basicConstraints=CA:FALSE").write(
      toFile: path(name + ".ext"), atomically: true, encoding: .utf8)
    try openssl([
      "x509", "-req", "-in", request, "-CA", path(authority + ".pem"), "-CAkey",
      path(authority + ".key"), "-CAcreateserial", "-out", path(name + ".pem"), "-days", "2",
      "-extfile", path(name + ".ext"),
    ])
  }

  private func openssl(_ arguments: [String]) throws {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/openssl")
    process.arguments = arguments
    process.standardError = FileHandle.nullDevice
    process.standardOutput = FileHandle.nullDevice
    try process.run()
    process.waitUntilExit()
    guard process.terminationStatus == 0 else { throw OpenSSLFailure(arguments: arguments) }
  }

  /// Has a client ask a server, and kills it when it has the answer.
  func endClientAbruptly(of server: Endpoint) throws {
    let client = Process()
    let (input, output) = (Pipe(), Pipe())
    client.executableURL = URL(fileURLWithPath: "/usr/bin/openssl")
    client.arguments = ["s_client", "-quiet", "-connect", "\(server)"]
    client.standardInput = input
    client.standardOutput = output
    client.standardError = FileHandle.nullDevice
    try client.run()
    try input.fileHandleForWriting.write(contentsOf: Data("GET / HTTP/1.1\r\n\r\n".utf8))
    _ = output.fileHandleForReading.availableData
    kill(client.processIdentifier, SIGKILL)
    client.waitUntilExit()
  }

  struct OpenSSLFailure: Error { var arguments: [String] }
}
