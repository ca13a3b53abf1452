import Foundation
import KeelsonProcessHarness
import Testing

/// `Tests/Store/MemberTests/Released/README.md` describes the fixture.
@Suite(
  "data, credentials and backups of an earlier release work unchanged",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .enabled(if: SteppedClock.library != nil, "faketime is not installed"))
struct ReleasedClusterTests {
  /// Ten minutes after the fixture was made. Members run at this time, so its credentials never expire.
  private static let now = 1_767_607_800

  private let folder: TemporaryDirectory
  private let clock: SteppedClock
  private let address = "127.0.0.1:\(LoopbackPorts.next())"
  private let oldBackups: [String]

  init() async throws {
    folder = try TemporaryDirectory()
    let archive = Programs.packageRoot + "/Tests/Store/MemberTests/Released/member-2.tar.gz"
    let unpacked = try await run("/usr/bin/env", ["tar", "-xzf", archive, "-C", folder.path])
    try #require(unpacked.code == 0, "\(unpacked.errors)")
    clock = try SteppedClock(in: folder.path)
    try clock.set(secondsAhead: Self.now - Int(Date().timeIntervalSince1970))
    oldBackups = try FileManager.default.contentsOfDirectory(atPath: folder.path + "/backups")
    try #require(oldBackups.count == 2)
  }

  private func start(_ data: String, flags: [String] = []) async throws -> ServerProcess {
    let server = try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", "https://" + address] + flags,
      dataDirectory: folder.path + "/" + data)
    try await server.start(wrapper: clock.wrapper)
    return server
  }

  /// kubectl cannot run under faketime, so `expectContent` verifies the serving certificate with openssl.
  private func kubectl(_ command: String, as user: String = "admin") async throws -> String {
    let path = folder.path + "/" + user
    let token = try? String(contentsOfFile: path + ".token", encoding: .utf8)
    let credentials =
      token.map { ["--token", $0.trimmingCharacters(in: .newlines)] }
      ?? ["--kubeconfig", path + ".kubeconfig"]
    let result = try await run(
      try Programs.peer("bin/kubectl"),
      credentials + ["--server", "https://" + address, "--insecure-skip-tls-verify", "-n", "shop"]
        + command.split(separator: " ").map(String.init),
      environment: ["HOME": folder.path, "KUBECONFIG": ""])
    return result.output + result.errors
  }

  private func expectContent(_ server: ServerProcess) async throws {
    let handshake = try await run(
      "/usr/bin/openssl",
      [
        "s_client", "-connect", address, "-CAfile", folder.path + "/ca.crt", "-verify_return_error",
        "-attime", "\(Self.now + 3_600)",
      ])
    #expect(handshake.output.contains("Verification: OK"), "\(handshake.errors)")
    let color = "get configmap settings -o jsonpath={.data.color}"
    for user in ["admin", "ann", "robot"] {
      #expect(try await kubectl(color, as: user) == "green", "\(user)")
    }
    #expect(try await kubectl("get --raw /api", as: "bob").contains("is revoked"))
    #expect(try await kubectl("get secrets", as: "ann").contains("Forbidden"))
    #expect(try await kubectl("get secret password -o jsonpath={.data.value}") == "ZXhhbXBsZQ==")
    #expect(try await kubectl("get deployment web -o jsonpath={..image}") == "web:1")
    #expect(try await kubectl("get gadget lamp -o jsonpath={.spec.size}") == "3")
    #expect(try await kubectl("label gadget lamp new=yes") == "gadget.shop.example/lamp labeled\n")

    let leases = try await server.control(["lease", "list"]).output.split(separator: "\n")
    let lease = try await server.control([
      "lease", "timetolive", "--keys", String(leases.last ?? ""),
    ])
    #expect(lease.output.contains("TTL(86400s)") && lease.output.contains("[leased]"), "\(lease)")
  }

  @Test("the data directory opens")
  func dataDirectory() async throws {
    let server = try await start("data")
    defer { server.kill() }
    try await expectContent(server)
    #expect(try await server.control(["get", "late"]).output == "late\nyes\n")
    let past = try await server.control([
      "get", "/registry/configmaps/shop/settings", "--rev",
      try String(contentsOfFile: folder.path + "/settings.revision", encoding: .utf8),
    ])
    #expect(past.output.contains("color\u{12}\u{3}red"), "\(past)")
  }

  @Test("a scheduled backup restores")
  func restore() async throws {
    let file = folder.path + "/backups/" + (try #require(oldBackups.max()))
    let result = try await run(
      try Programs.ours("keelsonctl"),
      ["snapshot", "restore", file, "--data-dir", folder.path + "/restored"])
    try #require(result.code == 0, "\(result.errors)")
    let server = try await start("restored")
    defer { server.kill() }
    try await expectContent(server)
  }
}
