import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "a wrong clock does not lock clients out", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .enabled(if: SteppedClock.library != nil, "faketime is not installed"))
struct WrongClockTests {
  private static let year = 365 * 86_400
  private static let remedy = "keelsonctl kube rotate-ca"
  private static let certificates = [
    "kube/server.crt", "kube/admin.kubeconfig", "fixtures/client/cert.pem",
    "fixtures/peer/cert.pem",
  ]

  private let server: ServerProcess
  private let clock: SteppedClock

  init() throws {
    func url() -> String { "https://127.0.0.1:\(LoopbackPorts.next())" }
    server = try ServerProcess(
      .keelson,
      flags: [
        "--listen-kube-urls", url(), "--auto-tls", "--listen-client-http-urls", url(),
        "--peer-auto-tls", "--listen-peer-urls", url(),
      ])
    clock = try SteppedClock(in: server.folder.path)
  }

  private func restart(yearsAhead years: Int) async throws {
    server.kill()
    try clock.set(secondsAhead: years * Self.year)
    try await server.start(wrapper: years == 0 ? [] : clock.wrapper)
  }

  private func file(_ name: String) -> String? {
    try? String(contentsOfFile: server.dataDirectory + "/" + name, encoding: .utf8)
  }

  private func wait(until condition: () -> Bool) async throws -> Bool {
    try await #require(server.process).wait(seconds: 30) { _ in condition() }
  }

  private func kubectl(_ config: String = "kube/admin.kubeconfig") async throws -> Finished {
    try await run(
      try Programs.peer("bin/kubectl"), ["get", "--raw", "/api/v1/namespaces"],
      environment: ["KUBECONFIG": server.dataDirectory + "/" + config, "HOME": server.folder.path])
  }

  /// Returns the CA, the token signing keys and the revocations.
  private func storedCredentials() async throws -> [String] {
    var values: [String] = []
    for name in ["authority", "token-keys", "revocations"] {
      let value = try await keelsonctl("get /keelson/kubernetes/\(name)")
      #expect(!value.isEmpty, "\(name)")
      values.append(value)
    }
    return values
  }

  @discardableResult
  private func keelsonctl(_ line: String) async throws -> String {
    try await server.control(line.words, program: Programs.ours("keelsonctl")).succeeded()
  }

  /// Expects that all certificates of the member are valid according to the real clock.
  private func expectValidCertificates() async throws {
    let response = try await kubectl()
    #expect(response.code == 0, "\(response.errors)")
    for name in Self.certificates.suffix(2) {
      let path = server.dataDirectory + "/" + name
      let check = try await run(
        "/usr/bin/openssl", ["verify", "-partial_chain", "-CAfile", path, path])
      #expect(check.code == 0, "\(check.errors)")
    }
  }

  @Test("after one start with it, the CA is the same", arguments: [2, 11, -2])
  func oneStart(years: Int) async throws {
    defer { server.kill() }
    try await restart(yearsAhead: 0)
    let authority = try #require(file("kube/ca.crt"))
    try FileManager.default.copyItem(
      atPath: server.dataDirectory + "/kube/admin.kubeconfig",
      toPath: server.dataDirectory + "/copy")
    try await keelsonctl("kube rotate-token-key")
    try await keelsonctl("kube user ann --out \(server.folder.path)/ann")
    try await keelsonctl("kube revoke ann")
    let credentials = try await storedCredentials()
    try await restart(yearsAhead: years)
    if years != 2 { #expect(try await wait { server.log.contains(Self.remedy) }, "\(server.log)") }
    try await restart(yearsAhead: 0)
    #expect(file("kube/ca.crt") == authority)
    #expect(try await storedCredentials() == credentials)
    try await expectValidCertificates()
    #expect(try await kubectl("copy").code == 0)
  }

  @Test("a running member reissues its certificates each time the clock is set")
  func running() async throws {
    defer { server.kill() }
    try await server.start(wrapper: clock.wrapper)
    for years in [2, 0] {
      let before = Self.certificates.map(file)
      try clock.set(secondsAhead: years * Self.year)
      let areReissued = try await wait {
        zip(before, Self.certificates.map(file)).allSatisfy { $1?.isEmpty == false && $0 != $1 }
      }
      try #require(areReissued, "\(server.log)")
    }
    try await expectValidCertificates()
  }

  @Test(
    "a CA that is expired or not yet valid is replaced by the command that the log names",
    arguments: [-11, 2])
  func remedy(yearsAtFirstStart years: Int) async throws {
    defer { server.kill() }
    try await restart(yearsAhead: years)
    server.kill()
    // Without a serving certificate the Kubernetes API waits, but the etcd API must work for the remedy.
    if years > 0 { try FileManager.default.removeItem(atPath: server.dataDirectory + "/kube") }
    try await restart(yearsAhead: 0)
    #expect(try await wait { server.log.contains(Self.remedy) }, "\(server.log)")
    #expect(try await kubectl().code != 0)
    for step in [[], ["--finish"]] {
      let result = try await server.control(
        Self.remedy.words.dropFirst() + step, program: try Programs.ours("keelsonctl"))
      #expect(result.code == 0, "\(result.errors)")
    }
    try await expectValidCertificates()
  }
}
