import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("a member that lacks each file or directory of its data in turn", .release, .serialized)
struct MissingFileTests {
  @Test("starts with all acknowledged writes, or refuses and changes no file, if it is alone")
  func singleMember() async throws {
    let cluster = try await ClusterWithData(1)
    // The first segment of a log has 4 MiB, so this starts a second one. A stop records that in the sync mark.
    for _ in 0..<4 { try await cluster.put(bytes: 1_100_000) }
    try await cluster.victim.stop()
    try await cluster.victim.start(seconds: 60)
    let refused = try await Self.removeEach(of: cluster, stride: 1)
    let essential = [
      "engine", "engine/CURRENT", "engine/MANIFEST-#", "engine/#.sst", "log", "log/#.wal",
    ]
    #expect(refused.isSuperset(of: essential), "\(refused)")
  }

  @Test("starts, or repairs itself, if it is a follower of three")
  func follower() async throws {
    let cluster = try await ClusterWithData(3)
    let refused = try await Self.removeEach(of: cluster, stride: TestSettings.size(5, long: 1))
    // Without this file, a member does not know its identity.
    #expect(refused.isSubset(of: ["version"]))
  }

  /// Returns the kinds of files without which the victim refuses to start.
  private static func removeEach(of cluster: ClusterWithData, stride: Int) async throws -> Set<
    String
  > {
    let files = FileManager.default
    let aside = cluster.victim.folder.path + "/removed"
    var tried: Set<String> = []
    var refused: Set<String> = []
    var skips = Int((TestSettings.seed ?? 2) % UInt64(stride))
    while true {
      try await cluster.put()
      cluster.victim.kill()
      // Every start renames files, so they are told apart by their kind and their position in it, newest first.
      let names = try files.subpathsOfDirectory(atPath: cluster.memberPath).sorted(by: >)
      var counts: [String: Int] = [:]
      var next: String?
      for name in names where next == nil {
        counts[kind(of: name), default: 0] += 1
        guard tried.insert("\(kind(of: name)) \(counts[kind(of: name), default: 0])").inserted
        else {
          continue
        }
        if skips == 0 { next = name }
        skips = (skips + stride - 1) % stride
      }
      guard let name = next else { return refused }

      let path = cluster.memberPath + "/" + name
      try files.moveItem(atPath: path, toPath: aside)
      if try await cluster.startOrRefusal() == nil {
        try files.removeItem(atPath: aside)
      } else {
        refused.insert(kind(of: name))
        try files.moveItem(atPath: aside, toPath: path)
        try await cluster.victim.start(seconds: 60)
      }
      try await cluster.expectData("without \(name)")
    }
  }

  private static func kind(of name: String) -> String {
    name.replacing(/engine\.[0-9]+/, with: "engine").replacing(/[0-9][0-9a-f]*/, with: "#")
  }
}
