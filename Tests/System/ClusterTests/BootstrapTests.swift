import Foundation
import KeelsonProcessHarness
import Testing

@Suite("keelsonctl cluster bootstrap")
struct BootstrapTests {
  @Test("its output starts three consistent members that reject clients without a certificate")
  func starts() async throws {
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    let programs = URL(filePath: control).deletingLastPathComponent().path
    let members = (1...3).map { number in
      let ports = (0..<3).map { _ in "\(LoopbackPorts.next())" }
      return "m\(number)=127.0.0.1,\(ports.joined(separator: ","))"
    }
    let words = ["cluster", "bootstrap", "--encrypt"] + members + ["--dir", folder.path + "/new"]
    let written = try await run(control, words)
    #expect(written.code == 0, "\(written.errors)")
    let again = try await run(control, words)
    #expect(again.code != 0 && again.errors.contains("File exists"), "\(again.errors)")

    let starts = written.output.split(separator: "\n").filter { $0.hasSuffix("/start") }
      .compactMap { $0.split(separator: " ").last.map(String.init) }
    #expect(starts.count == 3, "\(written.output)")
    let children = try starts.map {
      try ChildProcess(
        $0, [], environment: ["PATH": "\(programs):/usr/bin:/bin"], in: folder.path)
    }
    defer { for child in children { child.kill() } }
    for child in children {
      try await child.waitUntilReady()
      #expect(try child.variables.contains("SWIFT_BACKTRACE=enable=no"))
    }
    #expect(try !Data(contentsOf: URL(filePath: folder.path + "/new/m1/bootstrap-record")).isEmpty)

    // The printed command line must work.
    let line = try #require(
      written.output.split(separator: "\n").first { $0.hasPrefix("  keelsonctl ") })
    let flags = line.split(separator: " ").dropFirst().map(String.init).prefix { $0 != "endpoint" }
    let put = try await run(control, flags + ["put", "greeting", "hello"])
    #expect(put.code == 0, "\(put.errors)")
    let authority = try await run(control, flags + ["get", "/keelson/kubernetes/authority"])
    #expect(
      authority.output.contains("k8s:enc:secretbox:v1:key1:")
        && written.output.contains("encryption.yaml outside the backups"))
    let hashes = try await run(control, flags + ["endpoint", "hashkv", "--rev", "2", "-w", "json"])
    #expect(hashes.code == 0, "\(hashes.errors)")
    let values = hashes.output.matches(of: /"hash":(\d+)/).map { String($0.1) }
    #expect(values.count == 3 && Set(values).count == 1, "\(hashes.output)")

    // Renews the certificates in place. The members keep serving with them.
    let old = try Data(contentsOf: URL(filePath: folder.path + "/new/m1/server.crt"))
    let renewed = try await run(control, ["cluster", "renew", "--dir", folder.path + "/new"])
    #expect(renewed.code == 0, "\(renewed.errors)")
    #expect(renewed.output.contains("m3: nothing to copy"), "\(renewed.output)")
    #expect(try Data(contentsOf: URL(filePath: folder.path + "/new/m1/server.crt")) != old)
    for _ in 0..<2 {
      let next = try await run(control, flags + ["endpoint", "health"])
      #expect(next.code == 0, "\(next.errors)")
    }

    let stranger = try await run(
      control, Array(flags.prefix(4)) + ["--command-timeout", "3s", "get", "greeting"])
    #expect(stranger.code != 0)
  }

  @Test("renewed certificates have the same names, and the output says where to install them")
  func renewal() async throws {
    let folder = try TemporaryDirectory()
    let control = try Programs.ours("keelsonctl")
    let new = folder.path + "/new"
    let none = try await run(control, ["cluster", "renew", "--dir", new])
    #expect(none.code != 0 && none.errors.contains("new/pki/clients.crt"), "\(none.errors)")
    let made = try await run(
      control,
      [
        "cluster", "bootstrap", "m1=store.example", "m2=::1", "--dir", new, "--install",
        "/etc/keelson", "--days", "10",
      ])
    #expect(made.code == 0, "\(made.errors)")
    // The systemd service keeps its data apart from its configuration.
    let settings = try String(contentsOfFile: new + "/m1/keelson.env", encoding: .utf8)
    #expect(settings.contains("KEELSON_DATA_DIR=\"/var/lib/keelson\"\n"))
    #expect(settings.contains("KEELSON_WATCH_PROGRESS_NOTIFY_INTERVAL=\"5s\"\n"))
    func describe(_ file: String) async throws -> String {
      try await run(
        "/usr/bin/openssl",
        [
          "x509", "-noout", "-subject", "-issuer", "-ext", "subjectAltName", "-in",
          "\(new)/\(file)",
        ]
      ).output
    }
    let files = ["m1/server.crt", "m1/peer.crt", "m2/server.crt", "client/root.crt"]
    var before: [String] = []
    for file in files { before.append(try await describe(file)) }
    let renewed = try await run(control, ["cluster", "renew", "--dir", new, "--days", "100"])
    #expect(renewed.code == 0, "\(renewed.errors)")
    #expect(
      renewed.output.contains("copy server.* and peer.* from \(new)/m1 to /etc/keelson"),
      "\(renewed.output)")
    for (file, text) in zip(files, before) { #expect(try await describe(file) == text) }
    let lasts = try await run(
      "/usr/bin/openssl",
      ["x509", "-noout", "-checkend", "\(99 * 86_400)", "-in", new + "/m1/peer.crt"])
    #expect(lasts.code == 0)
  }

  @Test(
    "an invalid member list is rejected with the reason",
    arguments: [
      ([], "requires 1 to 9 members"), (["m1"], "does not describe a member"),
      (["m1=h", "m1=i"], "two members are called m1"), (["m1=h", "m2=h"], "share a port of h"),
      (["m1=h,1,2", "m2=h,3,4"], "as in m2=h,2389,2390,6444"),
      (["m1=h,1,2,2"], "does not describe a member"),
      (["m1=h,1"], "does not describe a member"), (["a/b=h"], "does not describe a member"),
      (["m1=h", "--days", "0"], "--days is 0"), (["m1=h;reboot"], "does not describe a member"),
    ])
  func refused(_ words: [String], _ reason: String) async throws {
    let folder = try TemporaryDirectory()
    let response = try await run(
      try Programs.ours("keelsonctl"),
      ["cluster", "bootstrap"] + words + ["--dir", folder.path + "/new"])
    #expect(response.code != 0 && response.errors.contains(reason), "\(response.errors)")
    #expect(!FileManager.default.fileExists(atPath: folder.path + "/new"))
  }
}
