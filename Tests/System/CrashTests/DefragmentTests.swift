import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite(
  "keelsonctl defrag on a small disk", .serialized,
  .enabled(if: MountNamespace.isAllowed, "mounting needs root"))
struct DefragmentTests {
  /// A member on a disk of its own.
  private struct Machine {
    let mount: TemporaryDirectory
    let space: MountNamespace
    let server: ServerProcess

    init(megabytes: Int) async throws {
      mount = try TemporaryDirectory()
      space = try await MountNamespace(
        "mount -t tmpfs -o size=\(megabytes)m keelson-test \(mount.path)", in: mount.path)
      server = try ServerProcess(.keelson, dataDirectory: mount.path + "/data")
      try await server.start(wrapper: space.entering)
    }

    func end() {
      server.kill()
      space.end()
    }

    func control(_ words: String...) async throws -> Finished {
      try await server.control(words, program: Programs.ours("keelsonctl"), seconds: 60)
    }

    /// Writes 4 MB to the engine's files, and compacts nearly all of it.
    func writeHistory() async throws {
      let client = try await WireClient(port: server.clientPort)
      var revision: Int64 = 0
      for _ in 0..<40 {
        revision = try await client.put("key", String(repeating: "v", count: 100_000)).header
          .revision
      }
      try #require(try await control("defrag").code == 0)
      try #require(try await control("compaction", "\(revision)").code == 0)
    }

    func fill() async throws {
      _ = try await space.run("dd if=/dev/zero of=\(mount.path)/ballast bs=1M 2>/dev/null; true")
    }

    /// The size of the engine's tables.
    func engineKilobytes() async throws -> Int {
      let usage = try await space.run(
        "du -ck \(server.dataDirectory)/member/engine/*.sst | tail -n 1 | cut -f1")
      return try #require(Int(usage.output.dropLast()))
    }

    func logFiles() async throws -> String {
      try await space.run("ls \(server.dataDirectory)/member/log").output
    }
  }

  @Test("fails while the disk is full, and otherwise returns when the space is free")
  func fullDisk() async throws {
    // This disk has no room for a spare log file.
    let machine = try await Machine(megabytes: 48)
    defer { machine.end() }
    try await machine.writeHistory()

    try await machine.fill()
    let refused = try await machine.control("defrag")
    #expect(refused.code == 1)
    #expect(refused.output.isEmpty)
    #expect(refused.errors.contains("too little to rewrite a file"), "\(refused)")
    #expect(try await machine.engineKilobytes() > 3_000)

    _ = try await machine.space.run("rm \(machine.mount.path)/ballast")
    let done = try await machine.control("defrag")
    #expect(try await machine.engineKilobytes() < 1_000)
    #expect(
      done.output.wholeMatch(of: /Finished defragmenting etcd member\[\S+\]\. took \S+\n/) != nil)
    #expect(done.errors == "Freed 3.9 MB of disk space.\n")
  }

  @Test("makes room on a full disk by deleting the log's spare file")
  func spareFiles() async throws {
    // This disk is not nearly full, so the first defragmentation keeps the file.
    let machine = try await Machine(megabytes: 512)
    defer { machine.end() }
    try await machine.writeHistory()
    try await waitUntil("a spare file") { try await machine.logFiles().contains("next.zero") }

    _ = try await machine.space.run("mount -o remount,size=100m \(machine.mount.path)")
    try await machine.fill()
    let done = try await machine.control("defrag")
    #expect(done.errors == "Freed 71 MB of disk space.\n")
    #expect(try await machine.engineKilobytes() < 1_000)
    try await WireClient(port: machine.server.clientPort).put("key", "after")
  }

  @Test("can be repeated after its rewrite has run out of space")
  func failedRewrite() async throws {
    let machine = try await Machine(megabytes: 48)
    defer { machine.end() }
    let client = try await WireClient(port: machine.server.clientPort)
    var revision: Int64 = 0
    for number in 0..<40 {
      let key = number.isMultiple(of: 4) ? "overwritten" : "key\(number)"
      revision = try await client.put(key, String(repeating: "v", count: 100_000)).header.revision
    }
    try #require(try await machine.control("defrag").code == 0)

    // There is room for a flush, but not for the 3 MB that the rewrite keeps.
    try await machine.fill()
    _ = try await machine.space.run("truncate -s -2M \(machine.mount.path)/ballast")
    try #require(try await machine.control("compaction", "\(revision)").code == 0)
    for _ in 0..<2 {
      let refused = try await machine.control("defrag")
      #expect(refused.errors.contains("No space left on device"), "\(refused)")
      try await client.put("key", "between")
    }

    _ = try await machine.space.run("mount -o remount,size=512m \(machine.mount.path)")
    let done = try await machine.control("defrag")
    #expect(done.code == 0, "\(done)")
    #expect(try await machine.engineKilobytes() < 3_500)
    #expect(try await machine.server.stop() == 0)
  }

  @Test("fails if the disk fills up meanwhile, and works as soon as there is room", .release)
  func littleRoom() async throws {
    let machine = try await Machine(megabytes: 48)
    defer { machine.end() }
    let client = try await WireClient(port: machine.server.clientPort)
    for number in 0..<30 {
      try await client.put("key\(number)", String(repeating: "v", count: 100_000))
    }

    let ballast = machine.mount.path + "/ballast"
    try await machine.fill()
    _ = try await machine.space.run("truncate -s -2M \(ballast)")
    let refused = try await machine.control("defrag")
    #expect(refused.errors.contains("No space left on device"), "\(refused)")

    _ = try await machine.space.run("mount -o remount,size=512m \(machine.mount.path)")
    let done = try await machine.control("defrag")
    #expect(done.code == 0, "\(done)")
    #expect(try await machine.server.stop() == 0)
  }
}
