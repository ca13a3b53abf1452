import Foundation
import KeelsonPrimitives
import Testing

@testable import KeelsonCertificates

@Suite("Issuing and verifying certificates")
struct CertificateTests {
  private let folder = NSTemporaryDirectory() + "keelson-certificates-\(UUID().uuidString)"

  private func verifier(
    _ authority: CertifiedKey, _ change: (inout PeerCertificateRules) -> Void = { _ in }
  ) throws -> PeerCertificateVerifier {
    let name = UUID().uuidString
    try CertificateDirectory(folder).write(authority, name + ".crt", name + ".key")
    var rules = PeerCertificateRules(authorityFile: folder + "/" + name + ".crt")
    change(&rules)
    return try PeerCertificateVerifier(rules)
  }

  private static func client(
    _ name: String, _ hosts: [String] = [], by authority: CertifiedKey,
    usage: CertificateDescription.Usage = .client
  ) throws -> Bytes {
    let made = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: name, alternativeNames: hosts, usage: usage, validSeconds: 3_600),
      by: authority)
    return try Certificate(pem: made.certificate).der
  }

  @Test("a CA's client certificate is accepted, and another CA's or a server's is not")
  func authorities() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let (mine, other) = (
      try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400),
      try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400)
    )
    let verifier = try verifier(mine)
    #expect(try verifier.verify([try Self.client("ann", by: mine)]).count == 2)
    let foreign = try Self.client("ann", by: other)
    #expect(throws: CertificateError.self) { try verifier.verify([foreign]) }
    let server = try Self.client("ann", by: mine, usage: .server)
    #expect(throws: CertificateError.self) { try verifier.verify([server]) }
    #expect(throws: CertificateError.self) { try verifier.verify([]) }
    #expect(throws: CertificateError.self) { try verifier.verify([[0x30, 0x03, 1, 2, 3]]) }
  }

  @Test("a CSR gets a certificate for its own key and subject, for client use only")
  func requests() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let text = """
      -----BEGIN CERTIFICATE REQUEST-----
      MIHYMIGAAgEAMB4xDTALBgNVBAoMBGRldnMxDTALBgNVBAMMBGphbmUwWTATBgcq
      hkjOPQIBBggqhkjOPQMBBwNCAAQmuAz8l51nnNflP/7/MDBC1QSE+SP9dHiYCP9P
      3m6nETDw4kMZYs3LNkWwrjraFNlTO7OROKmxFcdn0eOW3mTjoAAwCgYIKoZIzj0E
      AwIDRwAwRAIgBZrA3nKH4npyVHF62/eDjzT1SYSyVFpJxvPkVQQruYICIDpepZZ8
      IpBipN2F0cMt+wIomvldF9pXTx3rTYC72ee8
      -----END CERTIFICATE REQUEST-----
      """
    let request = try CertificateRequest(pem: Bytes(text.utf8))
    #expect(request.organizations == ["devs"])
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400)
    let now = Int64(Date().timeIntervalSince1970)
    func issue(_ seconds: Int64) throws -> Bytes {
      try CertificateIssuer.issue(
        request, keyUsages: ["digitalSignature"], validSeconds: seconds, at: now, by: authority)
    }
    let made = try issue(3_600)
    #expect(CertificateIssuer.end(of: made) == now + 3_600)
    #expect(try Certificate(pem: made).commonName == "jane")
    #expect(try verifier(authority).verify([Certificate(pem: made).der]).count == 2)
    let servers = try verifier(authority) { $0.role = .server }
    #expect(throws: CertificateError.self) { try servers.verify([Certificate(pem: made).der]) }
    // The certificate expires no later than its issuer.
    #expect(
      CertificateIssuer.end(of: try issue(999_999))
        == CertificateIssuer.end(of: authority.certificate))
    // Another name than the one that was signed.
    let forged = text.replacing("MBGphbmUw", with: "MBGphbmYw")
    #expect(throws: CertificateError.self) { try CertificateRequest(pem: Bytes(forged.utf8)) }
    #expect(throws: CertificateError.self) { try CertificateRequest(pem: authority.certificate) }
  }

  @Test("a certificate is valid for the hosts that it names, and for no others")
  func hosts() throws {
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400)
    let made = try CertificateIssuer.issue(
      CertificateDescription(
        commonName: "c.example", alternativeNames: ["a.example", "*.b.example", "10.1.2.3"],
        usage: .server, validSeconds: 3_600), by: authority)
    func isFor(_ hosts: [String]) throws -> Bool {
      try CertificateIssuer.isCertificate(made.certificate, for: hosts)
    }
    #expect(try isFor([]))
    #expect(try isFor(["a.example", "*.b.example", "x.b.example", "10.1.2.3"]))
    for other in ["c.example", "*.example", "b.example", "10.1.2.4", "::1"] {
      #expect(try !isFor(["a.example", other]), "\(other)")
    }
    #expect(throws: CertificateError.self) {
      try CertificateIssuer.isCertificate([], for: ["a.example"])
    }
  }

  @Test("a certificate must have one of the allowed names; a common name is not a host")
  func names() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400)
    let hosts = try verifier(authority) { $0.hostNames = ["a.store.example", "10.1.2.3"] }
    for good in ["a.store.example", "*.store.example", "10.1.2.3"] {
      _ = try hosts.verify([try Self.client("x", [good], by: authority)])
    }
    for bad in [["b.example"], ["10.1.2.4"], []] {
      let certificate = try Self.client("a.store.example", bad, by: authority)
      #expect(throws: CertificateError.self) { try hosts.verify([certificate]) }
    }
    let common = try verifier(authority) { $0.commonNames = ["ann", "bob"] }
    _ = try common.verify([try Self.client("bob", by: authority)])
    let eve = try Self.client("eve", ["ann"], by: authority)
    #expect(throws: CertificateError.self) { try common.verify([eve]) }
  }

  @Test(
    "invalid host names, invalid subjects and expiries after the CA's are rejected")
  func refusals() throws {
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 3_600)
    func issue(_ name: String, _ hosts: [String], seconds: Int64 = 60) throws {
      _ = try CertificateIssuer.issue(
        CertificateDescription(
          commonName: name, alternativeNames: hosts, usage: .client, validSeconds: seconds),
        by: authority)
    }
    for host in ["a,DNS:b", "", "a..b", "a b", "ä.example", "*", "email:x@y", "a/b"] {
      #expect(throws: CertificateError.self, "\(host)") { try issue("x", [host]) }
    }
    #expect(throws: CertificateError.self) { try issue(String(repeating: "x", count: 65), []) }
    #expect(throws: CertificateError.self) { try issue("x", [], seconds: 7_200) }
    #expect(throws: CertificateError.self) { try issue("x", [], seconds: 0) }
    try issue("x", ["a.example", "::1", "*.b.example"])
  }

  @Test("files are private where they must be, and never overwritten")
  func files() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let made = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)
    let target = CertificateDirectory(folder + "/a/b")
    try target.write(made, "ca.crt", "ca.key")
    #expect(try target.read("ca.crt", "ca.key") == made)
    func mode(_ file: String) throws -> Int? {
      try FileManager.default.attributesOfItem(atPath: folder + "/a/b/" + file)[.posixPermissions]
        as? Int
    }
    #expect(try mode("ca.key") == 0o600)
    let other = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)
    #expect(throws: CertificateError.self) { try target.write(other, "ca.crt", "new.key") }
    #expect(throws: CertificateError.self) { try target.write(other, "new.crt", "ca.key") }
    #expect(try target.read("ca.crt", "ca.key") == made)
    #expect(!FileManager.default.fileExists(atPath: folder + "/a/b/new.key"))
  }

  @Test("renewed files are readable by the same users as the old ones")
  func exchange() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let made = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)
    let target = CertificateDirectory(folder)
    try target.write(made, "ca.crt", "ca.key")
    let file = folder + "/ca.key"
    // Only root may change a file's owner.
    let owner = geteuid() == 0 ? 1 : Int(geteuid())
    try FileManager.default.setAttributes(
      [.posixPermissions: 0o640, .ownerAccountID: owner, .groupOwnerAccountID: Int(getegid())],
      ofItemAtPath: file)
    let other = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 60)
    try target.exchange(other, "ca.crt", "ca.key")
    #expect(try target.read("ca.crt", "ca.key") == other)
    let attributes = try FileManager.default.attributesOfItem(atPath: file)
    #expect(attributes[.posixPermissions] as? Int == 0o640)
    #expect(attributes[.ownerAccountID] as? Int == owner)
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder).count == 2)
  }

  @Test("a certificate reports its subject, its issuer and its expiry")
  func details() throws {
    let authority = try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400)
    let long = String(repeating: "a-long-label.", count: 18) + "example"
    let hosts = ["a.example", "*.b.example", "10.1.2.3", "::1", long]
    let start = Date().timeIntervalSince1970
    let details = try #require(
      CertificateDetails(der: try Self.client("ann\u{1B}[1m", hosts, by: authority)))
    #expect(details.subject == "ann?[1m")
    #expect(details.issuer == "ca")
    #expect(details.hosts == hosts)
    #expect((start - 1...Date().timeIntervalSince1970).contains(Double(details.end) - 3_600))
    #expect(details.lapse == nil)
    #expect(CertificateDetails.formatted(1_798_759_500) == "2026-12-31 23:25 UTC")
    #expect(CertificateDetails(der: [1, 2, 3]) == nil)
  }

  @Test("the rejection of a server's certificate is explained with names and dates")
  func serverReasons() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let (mine, other) = (
      try CertificateIssuer.makeCA(commonName: "ca", validSeconds: 86_400),
      try CertificateIssuer.makeCA(commonName: "other", validSeconds: 86_400)
    )
    try CertificateDirectory(folder).write(mine, "ca.crt", "ca.key")
    func reason(_ certificate: Bytes, _ host: String = "a.example", _ file: String? = "ca.crt")
      -> String
    {
      CertificateDetails.refusal(
        ofServer: certificate, host: host, authorityFile: file.map { folder + "/" + $0 })
    }
    let good = try Self.client("s", ["a.example"], by: mine, usage: .server)
    #expect(reason(good, "b.example") == "is for a.example, and not for b.example")
    let client = try Self.client("s", ["a.example"], by: mine)
    #expect(reason(client) == "is not good for servers")
    let foreign = try Self.client("s", ["a.example"], by: other, usage: .server)
    #expect(
      reason(foreign).hasPrefix(
        "is not trusted: it was signed by \"other\", which is not in \(folder)/ca.crt (the certificate expires on 2"
      ))
    #expect(reason(foreign, "a.example", nil).contains("which this system does not know"))
  }
}
