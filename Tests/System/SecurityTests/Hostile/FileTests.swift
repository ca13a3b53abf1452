import Foundation
import KeelsonProcessHarness
import Testing

/// Files in directories that other users can read or write.
@Suite("files in shared directories", .serialized)
struct FileTests {
  @Test("snapshot save follows no symlink, and writes to no other user's file")
  func snapshots() async throws {
    try await withServer(.keelson) { server in
      let folder = server.folder.path
      let (target, foreign) = (folder + "/s.db", folder + "/foreign")
      try "theirs".write(toFile: foreign, atomically: true, encoding: .utf8)
      try FileManager.default.createSymbolicLink(
        atPath: target + ".part", withDestinationPath: foreign)
      let done = try await server.control(
        ["snapshot", "save", target], program: try Programs.ours("keelsonctl"))
      #expect(done.code == 0, "\(done)")
      #expect(try String(contentsOfFile: foreign, encoding: .utf8) == "theirs")
      let file = try FileManager.default.attributesOfItem(atPath: target)
      #expect(file[.posixPermissions] as? Int == 0o600)
      #expect(file[.type] as? FileAttributeType == .typeRegular)
      let parts = try FileManager.default.contentsOfDirectory(atPath: folder).filter {
        $0.hasSuffix(".part")
      }
      #expect(parts == ["s.db.part"], "nothing of ours is left")
    }
  }

  @Test("a world-accessible data directory causes one warning", arguments: [0o700, 0o755])
  func dataDirectory(mode: Int) async throws {
    let folder = try TemporaryDirectory()
    let data = folder.path + "/data"
    try FileManager.default.createDirectory(
      atPath: data, withIntermediateDirectories: false, attributes: [.posixPermissions: mode])
    let server = try ServerProcess(.keelson, dataDirectory: data)
    defer { server.kill() }
    try await server.start()
    let warnings = server.log.split(separator: "\n").filter { $0.contains("chmod 700") }
    #expect(warnings.count == (mode == 0o700 ? 0 : 1), "\(warnings)")
  }

  @Test("a page of an origin that --cors does not name writes nothing")
  func origins() async throws {
    try await withServer(.keelson, flags: ["--cors", "http://good.example"]) { server in
      func post(_ path: String, _ body: String, _ origin: String?) async throws -> String {
        try await run(
          "/usr/bin/curl",
          ["-s", "-w", "%{http_code}", "http://\(server.endpoint)/v3/kv/\(path)", "-d", body]
            + ["-H", "Content-Type: text/plain"] + (origin.map { ["-H", "Origin: \($0)"] } ?? [])
        ).output
      }
      for (key, origin) in [
        ("YQ==", "http://evil.example"), ("Yg==", "null"), ("Yw==", "http://good.example"),
        ("ZA==", nil),
      ] as [(String, String?)] {
        let isAllowed = origin == nil || origin == "http://good.example"
        let written = try await post("put", "{\"key\":\"\(key)\",\"value\":\"dg==\"}", origin)
        #expect(written.hasSuffix(isAllowed ? "200" : "403"), "\(written)")
        let found = try await post("range", "{\"key\":\"\(key)\"}", nil)
        #expect(found.contains("\"count\":\"1\"") == isAllowed, "\(origin ?? "-"): \(found)")
      }
    }
  }

  @Test("only certificates are readable by others, also in a restored data directory")
  func modes() async throws {
    let server = try ServerProcess(
      .keelson, flags: ["--listen-kube-urls", "https://127.0.0.1:\(LoopbackPorts.next())"])
    defer { server.kill() }
    try await server.start(
      wrapper: ["/bin/sh", "-c", #"umask 022 && exec "$0" "$@""#], seconds: 120)
    let (snapshot, restored) = (server.folder.path + "/s.db", server.folder.path + "/restored")
    for words in [["save", snapshot], ["restore", snapshot, "--data-dir", restored]] {
      let done = try await server.control(
        ["snapshot"] + words, program: try Programs.ours("keelsonctl"), seconds: 120)
      try #require(done.code == 0, "\(done)")
    }
    try await server.stop(seconds: 120)

    let found = try await run(
      "/usr/bin/find", [server.dataDirectory, restored, "-type", "f", "-perm", "/044"])
    let readable = found.output.split(separator: "\n")
    #expect(readable.contains { $0.hasSuffix("/kube/ca.crt") })
    #expect(readable.filter { !$0.hasSuffix(".crt") } == [])
  }
}
