import Foundation
import KeelsonProcessHarness

/// A throwaway CA whose certificates and keys `openssl` generates, so that our code is tested against an independent
/// implementation.
final class TestAuthority: Sendable {
  let folder: TemporaryDirectory

  init() async throws {
    folder = try TemporaryDirectory()
    try await openssl(
      ["req", "-x509"] + newKey("ca") + ["-out", path("ca.pem"), "-subj", "/CN=ca", "-days", "30"])
  }

  /// Returns the path of a file: `ca.pem`, `NAME.pem` or `NAME.key`.
  func path(_ name: String) -> String { folder.path + "/" + name }

  /// Issues `NAME.pem` and `NAME.key`.
  /// - Parameter subject: in openssl's syntax; by default the name as the common name.
  /// - Parameter names: the subject alternative names.
  func issue(
    _ name: String, subject: String? = nil, names: String = "DNS:localhost,IP:127.0.0.1",
    days: Int = 30, serial: Int? = nil, by authority: String = "ca"
  ) async throws {
    try await openssl(
      ["req"] + newKey(name) + ["-out", path(name + ".csr"), "-subj", subject ?? "/CN=\(name)"])
    let extensions =
      "extendedKeyUsage=serverAuth,clientAuth\n"
      + (names.isEmpty ? "" : "subjectAltName=\(names)\n")
    try extensions.write(toFile: path(name + ".ext"), atomically: true, encoding: .utf8)
    try await openssl(
      [
        "x509", "-req", "-in", path(name + ".csr"), "-CA", path(authority + ".pem"), "-CAkey",
        path(authority + ".key"), "-out", path(name + ".pem"), "-days", "\(days)", "-extfile",
        path(name + ".ext"),
      ] + (serial.map { ["-set_serial", "\($0)"] } ?? ["-CAcreateserial"]))
  }

  /// Issues `NAME.pem` and `NAME.key` for a client, valid for `seconds` from now.
  func issue(_ name: String, seconds: Int) async throws {
    try await openssl(
      ["req"] + newKey(name) + ["-out", path(name + ".csr"), "-subj", "/CN=\(name)"])
    func time(_ secondsFromNow: Int) -> String {
      let date = Date(timeIntervalSinceNow: Double(secondsFromNow))
      return date.ISO8601Format().filter { $0.isNumber } + "Z"
    }
    try await writeSettings()
    try await openssl([
      "ca", "-config", path("ca.cnf"), "-batch", "-notext", "-outdir", folder.path,
      "-in", path(name + ".csr"), "-out", path(name + ".pem"), "-startdate", time(-60), "-enddate",
      time(seconds),
    ])
  }

  /// Issues `NAME.pem` and `NAME.key` for an intermediate CA below `ca.pem`.
  func issueIntermediate(_ name: String) async throws {
    try await openssl(
      ["req"] + newKey(name) + ["-out", path(name + ".csr"), "-subj", "/CN=\(name)"])
    try "basicConstraints=critical,CA:true\nkeyUsage=keyCertSign,cRLSign".write(
      toFile: path(name + ".ext"), atomically: true, encoding: .utf8)
    try await openssl([
      "x509", "-req", "-in", path(name + ".csr"), "-CA", path("ca.pem"), "-CAkey", path("ca.key"),
      "-out", path(name + ".pem"), "-days", "30", "-extfile", path(name + ".ext"),
      "-CAcreateserial",
    ])
  }

  /// Writes the files that `openssl ca` needs: `ca.cnf` and `index.txt`.
  func writeSettings() async throws {
    let settings = """
      [ca]
      default_ca = it
      [it]
      database = \(path("index.txt"))
      default_md = sha256
      certificate = \(path("ca.pem"))
      private_key = \(path("ca.key"))
      serial = \(path("serial"))
      policy = any
      [any]
      commonName = supplied
      """
    try settings.write(toFile: path("ca.cnf"), atomically: true, encoding: .utf8)
    if !FileManager.default.fileExists(atPath: path("index.txt")) {
      try "".write(toFile: path("index.txt"), atomically: true, encoding: .utf8)
      try "70000000".write(toFile: path("serial"), atomically: true, encoding: .utf8)
    }
  }

  func newKey(_ name: String) -> [String] {
    [
      "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout",
      path(name + ".key"),
    ]
  }

  /// Runs openssl.
  @discardableResult
  func openssl(_ arguments: [String], input: String = "") async throws -> Finished {
    let done = try await run("/usr/bin/openssl", arguments, input: input)
    guard done.code == 0 else { throw HarnessError("openssl \(arguments): \(done.errors)") }
    return done
  }

  /// A key pair for RS256, as `jwt.pub` and `jwt.key` under the name given.
  func tokenKey(_ name: String) async throws {
    try await openssl([
      "genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048", "-out",
      path(name + ".key"),
    ])
    try await openssl(["pkey", "-in", path(name + ".key"), "-pubout", "-out", path(name + ".pub")])
  }

  /// Returns an RS256 token, signed by `openssl` with a key from `tokenKey`.
  func token(user: String, revision: UInt64, expires: Int, key: String) async throws -> String {
    func encoded(_ data: Data) -> String {
      data.base64EncodedString().replacing("+", with: "-").replacing("/", with: "_")
        .replacing("=", with: "")
    }
    let claims = "{\"username\":\"\(user)\",\"revision\":\(revision),\"exp\":\(expires)}"
    let signed =
      encoded(Data("{\"alg\":\"RS256\",\"typ\":\"JWT\"}".utf8)) + "." + encoded(Data(claims.utf8))
    let signature = path(UUID().uuidString)
    try await openssl(
      ["dgst", "-sha256", "-sign", path(key + ".key"), "-out", signature], input: signed)
    return signed + "." + encoded(try Data(contentsOf: URL(filePath: signature)))
  }
}
