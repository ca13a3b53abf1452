import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("the systemd units")
struct SystemdTests {
  private static let folder = Programs.packageRoot + "/deploy/systemd/"
  private static let analyzer = "/usr/bin/systemd-analyze"
  private static let isInstalled = FileManager.default.isExecutableFile(atPath: analyzer)

  static func text(_ name: String) throws -> String {
    try String(contentsOfFile: folder + name, encoding: .utf8)
  }

  @Test(
    "systemd understands every line, and rates their exposure below 1.4",
    .enabled(if: isInstalled, "systemd is not installed"))
  func analyze() async throws {
    let folder = try TemporaryDirectory()
    var paths: [String] = []
    for name in ["keelson.service", "keelson-etcd-mirror.service"] {
      // The programs are not installed where tests run.
      let unit = try Self.text(name)
        .replacingOccurrences(of: "/usr/local/bin/keelson", with: try Programs.ours("keelson"))
      paths.append(folder.path + "/" + name)
      try unit.write(toFile: paths.last!, atomically: true, encoding: .utf8)
    }
    let verified = try await run(Self.analyzer, ["verify", "--man=no"] + paths)
    #expect(verified.code == 0, "\(verified.errors)")
    #expect(verified.errors == "")
    #expect(try Self.text("keelson.service").contains("\nStartLimitIntervalSec=0\n"))
    for path in paths where path.hasSuffix(".service") {
      let rated = try await run(
        Self.analyzer, ["security", "--offline=yes", "--threshold=13", "--no-pager", path])
      #expect(rated.code == 0, "\(path): \(rated.output.suffix(200))")
    }
  }

  /// The variables that systemd gives to the service on a machine called "host": the unit's own, and then those of its
  /// environment file, which win.
  static func environment(
    _ lines: [Substring], in folder: TemporaryDirectory
  ) throws -> [String: String] {
    let unit = try text("keelson.service")
      .replacingOccurrences(of: "%S", with: folder.path)
      .replacingOccurrences(of: "%l", with: "host")
    let own = unit.matches(of: /(?m)^Environment=(.+)$/).flatMap { $0.1.split(separator: " ") }
    var environment: [String: String] = [:]
    for pair in own + lines where !pair.hasPrefix("#") {
      let sides = pair.split(separator: "=", maxSplits: 1)
      environment[String(sides[0])] = sides[1].trimmingCharacters(in: ["\""])
    }
    return environment
  }

  @Test(
    "the settings of the unit and of its example file are the server's, and it starts with them")
  func settings() async throws {
    let commented = try Self.text("keelson.env").split(separator: "\n")
      .map { $0.hasPrefix("#KEELSON") ? $0.dropFirst() : $0 }.filter { $0.hasPrefix("KEELSON") }
    #expect(commented.count > 5)
    let folder = try TemporaryDirectory()
    var environment = try Self.environment(commented, in: folder)
    #expect(environment["ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL"] == "5s")
    #expect(environment["SWIFT_BACKTRACE"] == "enable=no")
    let help = try await run(try Programs.ours("keelson"), ["--help-all"]).output
    for name in environment.keys where !["SWIFT_BACKTRACE", "LIBDISPATCH_LOG"].contains(name) {
      let word = try #require(name.wholeMatch(of: /(?:KEELSON|ETCD)_(.+)/)).1
      let flag = "--" + word.lowercased().replacingOccurrences(of: "_", with: "-")
      #expect(help.contains("\n  \(flag) "), "\(name)")
    }
    let ports = (0..<2).map { _ in LoopbackPorts.next() }
    for name in environment.keys {
      environment[name] = environment[name]?
        .replacingOccurrences(of: ":2381", with: ":\(ports[0])")
        .replacingOccurrences(of: ":6443", with: ":\(ports[1])")
    }
    for name in [
      "LISTEN_CLIENT_URLS", "CERT_FILE", "KEY_FILE", "TRUSTED_CA_FILE", "CLIENT_CERT_AUTH",
    ] {
      environment["KEELSON_" + name] = nil
    }
    environment["KEELSON_BACKUP_TARGET"] = nil
    environment["KEELSON_BACKUP_KEY_FILE"] = nil
    let child = try ChildProcess(
      try Programs.ours("keelson"), [], environment: environment, in: folder.path)
    defer { child.kill() }
    try await child.waitUntilReady()
    #expect(FileManager.default.fileExists(atPath: folder.path + "/keelson/member"))
    let administrator = folder.path + "/keelson/kube/admin.kubeconfig"
    #expect(FileManager.default.fileExists(atPath: administrator))
  }

  @Test("a new member starts with the lines that `member add` prints")
  func newMember() async throws {
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    try await withServer(.keelson) { server in
      let peer = "http://127.0.0.1:\(LoopbackPorts.next())"
      let client = "http://127.0.0.1:\(LoopbackPorts.next())"
      let added = try await server.control(
        ["member", "add", "m4", "--peer-urls", peer], program: control)
      #expect(added.code == 0, "\(added.errors)")
      let lines = added.output.split(separator: "\n").filter { $0.contains("=") }
      let others = [
        "KEELSON_LISTEN_PEER_URLS=\(peer)", "KEELSON_LISTEN_CLIENT_URLS=\(client)",
        "KEELSON_ADVERTISE_CLIENT_URLS=\(client)",
      ].map { $0[...] }
      let child = try ChildProcess(
        try Programs.ours("keelson"), [],
        environment: try Self.environment(lines + others, in: folder), in: folder.path)
      defer { child.kill() }
      try await child.waitUntilReady()
      // A member may serve before it has published its name.
      try await waitUntil("m4 in the member list") {
        try await server.control(["member", "list"], program: control).output
          .contains(", started, m4, \(peer), ")
      }
    }
  }

  @Test("the unit's account is the one that the sysusers file creates")
  func account() throws {
    let account = try Self.text("keelson.sysusers")
    let unit = try Self.text("keelson.service")
    let user = try #require(unit.firstMatch(of: /\nUser=(\S+)\n/)).1
    #expect(account.contains("\nu \(user) - "))
    #expect(account.contains(" /var/lib/\(user)\n"))
  }
}
