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
    for name in [
      "keelson.service", "keelson-backup.service", "keelson-backup.timer", "keelson-mirror.service",
      "keelson-mirror-copy.service", "keelson-etcd-mirror.service",
    ] {
      // The programs are not installed where tests run.
      let unit = try Self.text(name)
        .replacingOccurrences(
          of: "/usr/local/lib/keelson/keelson-backup", with: Self.folder + "keelson-backup"
        )
        .replacingOccurrences(
          of: "/usr/local/bin/keelsonctl", with: try Programs.ours("keelsonctl")
        )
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

  @Test("the timer backs up a member of `cluster bootstrap`, and keeps the backups of a lost store")
  func backup() async throws {
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    let path = ["PATH": URL(filePath: control).deletingLastPathComponent().path + ":/usr/bin:/bin"]
    let ports = (0..<3).map { _ in "\(LoopbackPorts.next())" }
    let member = "m1=127.0.0.1," + ports.joined(separator: ",")
    let written = try await run(
      control, ["cluster", "bootstrap", member, "--dir", folder.path + "/new"])
    #expect(written.code == 0, "\(written.errors)")
    let home = folder.path + "/new/m1"
    let unit = try Self.text("keelson-backup.service")
    #expect(unit.contains("\nEnvironmentFile=-/etc/keelson/keelson.env\n"))
    let lines = try String(contentsOfFile: home + "/keelson.env", encoding: .utf8)
    let environment = try Self.environment(lines.split(separator: "\n"), in: folder)
      .merging(path) { $1 }

    let backups = try TemporaryDirectory()
    func files() throws -> Set<String> {
      Set(try FileManager.default.contentsOfDirectory(atPath: backups.path))
    }
    func backup(_ settings: [String: String] = [:]) async throws -> Finished {
      try await run(
        Self.folder + "keelson-backup", [backups.path, "7"],
        environment: environment.merging(settings) { $1 })
    }
    func start() async throws -> ChildProcess {
      let child = try ChildProcess(home + "/start", [], environment: path, in: folder.path)
      try await child.waitUntilReady()
      return child
    }
    /// Adds a copy of a backup that was taken some days earlier, and returns its name.
    func copy(_ name: String, daysAgo days: Double) throws -> String {
      let date = Date(timeIntervalSinceNow: -days * 86_400)
      let stamp = date.formatted(.iso8601.dateSeparator(.omitted).timeSeparator(.omitted))
      let older = name.replacing(/\d{8}T\d{6}Z/, with: stamp)
      try FileManager.default.copyItem(
        atPath: "\(backups.path)/\(name)", toPath: "\(backups.path)/\(older)")
      return older
    }
    #expect(try await backup().code != 0)
    #expect(try files() == [])

    var server = try await start()
    defer { server.kill() }
    let first = try await backup()
    #expect(first.code == 0, "\(first.errors)")
    let name = try #require(try files().first)
    #expect(try await run(control, ["snapshot", "status", "\(backups.path)/\(name)"]).code == 0)
    let (recent, expired) = (try copy(name, daysAgo: 6), try copy(name, daysAgo: 8))
    let endpoints = "https://127.0.0.1:\(LoopbackPorts.next()),https://127.0.0.1:\(ports[0])"
    let second = try await backup(["KEELSONCTL_ENDPOINTS": endpoints])
    #expect(second.code == 0, "\(second.errors)")
    #expect(try files().intersection([recent, expired]) == [recent])

    let asEtcd = environment.map { ($0.replacing("KEELSON_", with: "ETCD_"), $1) }
    let withEtcdNames = try await run(
      Self.folder + "keelson-backup", [backups.path], environment: Dictionary(asEtcd) { $1 })
    #expect(withEtcdNames.code == 0, "\(withEtcdNames.errors)")
    let client = folder.path + "/new/client/root"
    let withoutCA = try await backup([
      "KEELSONCTL_CERT": client + ".crt", "KEELSONCTL_KEY": client + ".key",
    ])
    #expect(withoutCA.code == 0, "\(withoutCA.errors)")

    server.kill()
    try FileManager.default.removeItem(atPath: home + "/data")
    try FileManager.default.removeItem(atPath: home + "/bootstrap-record")
    _ = try copy(name, daysAgo: 30)
    let ofLostStore = try files()
    server = try await start()
    let third = try await backup()
    #expect(third.code == 0, "\(third.errors)")
    #expect(try files().isStrictSuperset(of: ofLostStore))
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
    let ports = (0..<3).map { _ in LoopbackPorts.next() }
    for name in environment.keys {
      environment[name] = environment[name]?
        .replacingOccurrences(of: ":2379", with: ":\(ports[0])")
        .replacingOccurrences(of: ":2381", with: ":\(ports[1])")
        .replacingOccurrences(of: ":6443", with: ":\(ports[2])")
    }
    for name in ["CERT_FILE", "KEY_FILE", "TRUSTED_CA_FILE", "CLIENT_CERT_AUTH"] {
      environment["KEELSON_" + name] = nil
    }
    environment["KEELSON_BACKUP_TARGET"] = "file://" + folder.path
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
