import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "a member that is killed before each write or sync of its start in turn", .release, .serialized)
struct InterruptedStartTests {
  @Test("keeps all acknowledged writes, with a last batch of several direct writes")
  func singleMember() async throws {
    let killer = try await KillBeforeWrite()
    let cluster = try await ClusterWithData(1)
    let server = cluster.victim
    try await cluster.put(bytes: 1_400_000)
    server.kill()
    let image = server.folder.path + "/image"
    try await Self.copy(server.dataDirectory, to: image)

    var number = 1
    while try await killer.interrupts(server, before: number, isStarted: \.isReady) {
      for _ in 0..<TestSettings.size(0, long: 2) {
        _ = try await killer.interrupts(server, before: number, isStarted: \.isReady)
      }
      try await server.start(seconds: 60)
      try await cluster.expectData("write \(number)")
      server.kill()
      try FileManager.default.removeItem(atPath: server.dataDirectory)
      try await Self.copy(image, to: server.dataDirectory)
      number += 1
    }
    #expect(number > 20, "the library has missed writes")
  }

  @Test("finishes its repair at the next start, as a follower with a damaged log")
  func repairingFollower() async throws {
    let killer = try await KillBeforeWrite()
    let cluster = try await ClusterWithData(3)
    let server = cluster.victim
    let damaged = cluster.memberPath + "/damaged"
    func isRepaired(_ process: ChildProcess) -> Bool {
      process.isReady
        && ![damaged, damaged + ".old"].contains(where: FileManager.default.fileExists)
    }
    let stride = TestSettings.size(47, long: 1)
    var number = 1 + Int((TestSettings.seed ?? 20) % UInt64(stride))
    while true {
      server.kill()
      let log = cluster.memberPath + "/log"
      let names = try FileManager.default.contentsOfDirectory(atPath: log)
      let segment = try #require(names.filter { $0.hasSuffix(".wal") }.max())
      try Data(repeating: 7, count: 4_096).write(to: URL(filePath: log + "/" + segment))
      try await cluster.put()
      guard try await killer.interrupts(server, before: number, isStarted: isRepaired) else {
        break
      }
      let process = try server.launch()
      try #require(
        try await process.wait(seconds: 60, until: isRepaired), "write \(number): \(server.log)")
      try await cluster.expectData("write \(number)")
      number += stride
    }
    #expect(number > 100, "the library has missed writes")
  }

  /// Most of a data directory is zeroes.
  private static func copy(_ path: String, to newPath: String) async throws {
    let result = try await run("/bin/cp", ["-a", "--sparse=always", path, newPath])
    try #require(result.code == 0, "\(result.errors)")
  }
}
