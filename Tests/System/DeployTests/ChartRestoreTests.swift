import Foundation
import ProcessHarness
import TestSupport
import Testing

@Suite(
  "pods of the chart that restore a backup", .serialized,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct ChartRestoreTests {
  private static let values = #""restore": {"existingClaim": "snapshots", "file": "snapshot.db"}"#
  /// Limits files to 32 KiB, so that the restore stops halfway and leaves an incomplete directory.
  private static let interruption = [
    "/bin/sh", "-c", #"ulimit -f 64; exec "$@""#, "sh",
  ]

  /// The pods of a new release, and a snapshot with the key `greeting`.
  private func install(_ count: Int, _ values: String = Self.values) async throws -> ChartPods {
    let pods = try ChartPods(try await ChartStartTests.render(count, values))
    try await pods.makeSecrets()
    let file = pods.folder.path + "/snapshot.db"
    try await withServer(.keelson) { server in
      var generator = SeededGenerator(seed: 1)
      let padding = (0..<8_000).map { _ in String(generator.next(), radix: 36) }.joined()
      for words in [
        ["put", "greeting", "hello"], ["put", "padding"], ["snapshot", "save", file],
      ] {
        let result = try await server.control(
          words, program: try Programs.ours("keelsonctl"), input: padding)
        #expect(result.code == 0, "\(result.errors)")
      }
    }
    return pods
  }

  private func interrupt(_ pods: ChartPods, _ ordinal: Int) async throws {
    let child = try pods.start(ordinal, wrapper: Self.interruption)
    #expect(try await child.wait(seconds: 60) != 0, "\(child.errors)")
    let left = try FileManager.default.contentsOfDirectory(atPath: pods.volume(ordinal) + "/data")
    #expect(left.contains("member.new") && !left.contains("member"), "\(left)")
  }

  /// Checks that the pods are one store: each has the snapshot's key and a new write.
  private func expectOneStore(_ pods: ChartPods, _ count: Int) async throws {
    try await pods.settle(count)
    let value = UUID().uuidString
    _ = try await pods.insist([0], ["put", "later", value])
    for ordinal in 0..<count {
      #expect(try await pods.insist([ordinal], ["get", "greeting"]) == "greeting\nhello\n")
      #expect(try await pods.insist([ordinal], ["get", "later"]) == "later\n\(value)\n")
    }
  }

  @Test("one member starts only after a complete restore, and further ones join it")
  func one() async throws {
    let pods = try await install(1)
    let file = pods.folder.path + "/snapshot.db"
    try FileManager.default.moveItem(atPath: file, toPath: file + ".away")
    let failed = try pods.start(0)
    #expect(try await failed.wait(seconds: 60) != 0)
    try FileManager.default.moveItem(atPath: file + ".away", toPath: file)
    try await interrupt(pods, 0)
    try pods.start(0)
    try await expectOneStore(pods, 1)

    // A restart does not restore again.
    _ = try await pods.insist([0], ["put", "kept", "yes"])
    try await pods.stop(0)
    try pods.start(0)
    #expect(try await pods.insist([0], ["get", "kept"]) == "kept\nyes\n")

    pods.chart = try await ChartStartTests.render(3, Self.values, isUpgrade: true)
    for ordinal in [1, 2] { try pods.start(ordinal) }
    try await expectOneStore(pods, 3)
  }

  @Test(
    "the restore writes the log to the member's --wal-dir",
    arguments: [
      #""extraArgs": ["--wal-dir=/var/lib/keelson/wal"]"#,
      #""extraEnv": [{"name": "ETCD_WAL_DIR", "value": "/var/lib/keelson/wal"}]"#,
    ])
  func separateLog(_ setting: String) async throws {
    let pods = try await install(1, Self.values + ", " + setting)
    try await interrupt(pods, 0)
    try pods.start(0)
    try await expectOneStore(pods, 1)
  }

  @Test("three members form one cluster, and one that loses its volume gets the current data")
  func three() async throws {
    let pods = try await install(3)
    try await interrupt(pods, 1)
    // The first one runs before the others start, and must not make them join without data.
    let first = try pods.start(0)
    let runs = try await first.wait(seconds: 60) { $0.errors.contains(#""level":"#) }
    #expect(runs, "\(first.errors)")
    for ordinal in [1, 2] { try pods.start(ordinal) }
    try await expectOneStore(pods, 3)

    // The release has not been upgraded, so its settings still allow a restore.
    _ = try await pods.insist([0], ["put", "kept", "yes"])
    try await pods.stop(0)
    try pods.lose(0)
    _ = try await pods.insist([1], ["get", "kept"])
    let again = try pods.start(0)
    #expect(try await pods.insist([0], ["get", "kept"]) == "kept\nyes\n")
    #expect(again.errors.contains("keelson-0 joins the cluster"), "\(again.errors)")
  }

  @Test("three members are restored from a backup target, and archive to it")
  func target() async throws {
    let values = #"""
      "restore": {"target": "file:///var/lib/keelson-restore/archive", "toRevision": 2},
      "backup": {"target": "file:///var/lib/keelson-restore/archive", "keySecret": "key", "schedule": "0 3 * * *"}
      """#
    let pods = try ChartPods(try await ChartStartTests.render(3, values))
    try await pods.makeSecrets()
    let (key, control) = (pods.secret("backup-key/keys"), try Programs.ours("keelsonctl"))
    try FileManager.default.createDirectory(
      atPath: pods.secret("backup-key"), withIntermediateDirectories: true)
    try Data(count: 32).base64EncodedString().write(toFile: key, atomically: true, encoding: .utf8)
    try FileManager.default.createDirectory(
      atPath: pods.folder.path + "/archive", withIntermediateDirectories: true)
    let archive = ["--target", "file://\(pods.folder.path)/archive", "--key-file", key]
    try await withServer(.keelson) { server in
      for words in [
        ["put", "greeting", "hello"], ["backup", "create"] + archive, ["put", "greeting", "later"],
        ["backup", "create"] + archive,
      ] {
        let result = try await server.control(words, program: control)
        #expect(result.code == 0, "\(result.errors)")
      }
    }
    for ordinal in 0..<3 { try pods.start(ordinal) }
    try await expectOneStore(pods, 3)
    try await waitUntil("a backup of the new timeline") {
      try await run(control, ["backup", "list"] + archive).output.ranges(of: "Restorable").count
        == 3
    }
  }

  @Test("an upgraded release does not replace a lost volume with the old snapshot")
  func upgraded() async throws {
    let pods = try ChartPods(try await ChartStartTests.render(1, Self.values, isUpgrade: true))
    let refused = try pods.start(0)
    #expect(try await refused.wait(seconds: 30) == 1)
    #expect(refused.errors.contains("set cluster.state=new"), "\(refused.errors)")
  }
}
