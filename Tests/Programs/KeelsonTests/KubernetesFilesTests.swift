import Foundation
import KeelsonCertificates
import Testing

@testable import keelson

@Suite("The files of the Kubernetes API")
struct KubernetesFilesTests {
  private let files = KubernetesFiles(
    folder: NSTemporaryDirectory() + "keelson-kube-\(UUID().uuidString)")

  private static func authority(days: Int64 = 400) throws -> ClusterCA {
    ClusterCA(
      bundle: CABundle(try CertificateIssuer.makeCA(commonName: "ca", validSeconds: days * 86_400)),
      token: "secret")
  }

  private func text(_ name: String) throws -> String {
    try String(contentsOfFile: files.folder + "/" + name, encoding: .utf8)
  }

  @Test(
    "stay unchanged while they are valid, and are regenerated for another name, address or CA")
  func renewal() throws {
    defer { try? FileManager.default.removeItem(atPath: files.folder) }
    let authority = try Self.authority()
    func prepare(
      _ authority: ClusterCA, _ hosts: [String] = ["10.0.0.1"], port: Int = 6443
    ) throws -> [String] {
      try files.prepare(authority, hosts: hosts, url: "https://10.0.0.1:\(port)")
      return try ["server.crt", "admin.kubeconfig", "ca.crt"].map(text)
    }
    let first = try prepare(authority)
    // The user's own settings in the file are kept.
    let set = first[1] + "preferences: {}\n"
    try set.write(toFile: files.administratorFile, atomically: true, encoding: .utf8)
    #expect(try prepare(authority) == [first[0], set, first[2]])

    let named = try prepare(authority, ["10.0.0.1", "store.example"])
    #expect(named[0] != first[0] && named[1] == set)
    let moved = try prepare(authority, port: 7443)
    #expect(moved[0] == named[0])
    #expect(moved[1].contains("    server: https://10.0.0.1:7443\n"))

    try FileManager.default.removeItem(atPath: files.administratorFile)
    #expect(try prepare(authority, port: 7443)[0] == moved[0])
    let mode = try FileManager.default.attributesOfItem(atPath: files.administratorFile)
    #expect(mode[.posixPermissions] as? Int == 0o600)

    // The administrator's credentials have been revoked, and the token replaced.
    var revoked = authority
    revoked.administratorNotBefore = Int64(Date().timeIntervalSince1970)
    let renewed = try prepare(revoked, port: 7443)
    #expect(renewed[0] == moved[0] && renewed[1] != moved[1])
    #expect(try prepare(revoked, port: 7443) == renewed)
    revoked.token = "other"
    #expect(try prepare(revoked, port: 7443)[1].contains("    token: other\n"))

    let other = try prepare(try Self.authority(), port: 7443)
    for (old, new) in zip(moved, other) { #expect(old != new) }
  }

  @Test(
    "expire with a CA that expires sooner than they would, which is reported",
    arguments: [300, 20, 1])
  func end(days: Int64) throws {
    defer { try? FileManager.default.removeItem(atPath: files.folder) }
    let authority = try Self.authority(days: days)
    var told: [Int64] = []
    func prepare() throws -> [String] {
      try files.prepare(authority, hosts: [], url: "https://10.0.0.1:6443") { told.append($0) }
      return try ["server.crt", "admin.kubeconfig"].map(text)
    }
    let first = try prepare()
    #expect(told == [days - 1])
    let left = try CertificateIssuer.secondsLeft(of: Array(first[0].utf8))
    #expect((days * 86_400 - 120...days * 86_400).contains(left))
    // The files are not regenerated each time, although they expire soon.
    #expect(try prepare() == first && told.count == 1)
  }

  @Test("are not reissued at each check after a revocation by a clock that was ahead")
  func futureRevocation() throws {
    defer { try? FileManager.default.removeItem(atPath: files.folder) }
    var authority = try Self.authority()
    authority.administratorNotBefore = Int64(Date().timeIntervalSince1970) + 86_400
    try files.prepare(authority, hosts: [], url: "https://10.0.0.1:6443")
    let first = try text("admin.kubeconfig")
    try files.prepare(authority, hosts: [], url: "https://10.0.0.1:6443")
    #expect(try text("admin.kubeconfig") == first)
  }
}
