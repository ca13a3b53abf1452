import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("full snapshots on a schedule", .serialized)
struct BackupTests {
  @Test(
    "are written while the member serves, and restored by keelsonctl and by etcdutl",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func restored() async throws {
    let folder = try TemporaryDirectory()
    let backups = folder.path + "/backups"
    let flags = ["--backup-dir", backups, "--backup-interval", "1s", "--backup-retention", "3"]
    try await withServer(.keelson, flags: flags) { server in
      let client = try await WireClient(port: server.clientPort)
      for number in 0..<200 { try await client.put("k\(number % 60)", "value \(number)") }
      let revision = try await client.put("last", "one").header.revision
      let name = try await eventually("a backup of revision \(revision)") {
        (try? FileManager.default.contentsOfDirectory(atPath: backups))?
          .filter { $0.hasSuffix("-r\(revision).db") }.max()
      }
      let saved = folder.path + "/saved.db"
      try FileManager.default.copyItem(atPath: backups + "/" + name, toPath: saved)
      try await waitUntil("the backup to be counted") {
        try await (server.node.metric("keelson_backup_successes_total") ?? 0) >= 1
      }
      #expect(try await server.node.metric("keelson_backup_failures_total") == 0)
      let time = try await server.node.metric("keelson_backup_last_success_timestamp_seconds")
      #expect(abs((time ?? 0) - Date().timeIntervalSince1970) < 600)

      for (kind, program) in [
        (ServerProcess.Kind.keelson, try Programs.ours("keelsonctl")),
        (.etcd, try Programs.peer("bin/etcdutl")),
      ] {
        let target = try ServerProcess(kind)
        defer { target.kill() }
        let peer = "http://127.0.0.1:\(target.peerPort)"
        let reply = try await run(
          program,
          [
            "snapshot", "restore", saved, "--data-dir", target.dataDirectory, "--name", "m1",
            "--initial-cluster", "m1=\(peer)", "--initial-advertise-peer-urls", peer,
            "--initial-cluster-token", "interop",
          ])
        #expect(reply.code == 0, "\(reply.output)\(reply.errors)")
        try await target.start()
        let restored = try await WireClient(port: target.clientPort)
        let range = try await restored.range(
          .with {
            $0.key = Data([0])
            $0.rangeEnd = Data([0])
          })
        #expect(range.kvs.count == 61, "\(kind)")
        #expect(range.kvs.last?.value == Data("one".utf8), "\(kind)")
      }
    }
  }

  @Test(
    "do not use disk space that the store needs: the failure is reported, and writes continue",
    .enabled(if: getuid() == 0 && access("/usr/bin/nsenter", X_OK) == 0, "mounting needs root"))
  func fullDisk() async throws {
    let mount = try TemporaryDirectory()
    let holder = try ChildProcess(
      "/usr/bin/unshare",
      [
        "--mount", "--propagation", "private", "/bin/sh", "-c",
        "mount -t tmpfs -o size=100k keelson-test \(mount.path) && echo mounted && exec sleep 600",
      ], in: mount.path)
    defer { holder.kill() }
    #expect(try await holder.wait(seconds: 30) { $0.output.contains("mounted") })
    let server = try ServerProcess(
      .keelson, flags: ["--backup-dir", mount.path + "/backups", "--backup-interval", "1s"])
    defer { server.kill() }
    try await server.start(
      wrapper: ["/usr/bin/nsenter", "--target", String(holder.pid), "--mount"])
    let client = try await WireClient(port: server.clientPort)
    func failures() async throws -> Double {
      try await server.node.metric("keelson_backup_failures_total") ?? 0
    }
    try await client.put("a", String(repeating: "x", count: 200_000))
    try await waitUntil("two failed backups") { try await failures() >= 2 }
    try await waitUntil("the log line") { server.log.contains("a backup failed") }
    #expect(server.log.contains("no room in"), "\(server.log)")
    // A backup of the empty store may exist, and briefly the file of the next attempt.
    try await waitUntil("no partial file to be left") {
      let listing = try await run(
        "/usr/bin/nsenter",
        ["--target", String(holder.pid), "--mount", "/bin/ls", "-A", mount.path + "/backups"])
      return listing.code == 0 && !listing.output.contains(".part")
    }
    try await client.put("b", "1")
  }
}
