import Foundation
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

/// Each test damages a member so that it refuses to start, follows the advice in its error, and checks the data.
@Suite("the remedies for a damaged member that cannot repair itself", .release)
struct DamageRemedyTests {
  private var files: FileManager { FileManager.default }

  @Test("a single member changes no file, whatever is damaged, and is restored from a snapshot")
  func restore() async throws {
    let cluster = try await ClusterWithData(1)
    let server = cluster.victim
    let keelsonctl = try Programs.ours("keelsonctl")
    let backup = server.folder.path + "/backup.db"
    #expect(try await server.control(["snapshot", "save", backup], program: keelsonctl).code == 0)
    try await server.stop()

    let names = try files.subpathsOfDirectory(atPath: cluster.memberPath).sorted()
    for kind in ["version", "CURRENT", "MANIFEST-", ".sst", ".wal"] {
      let name = try #require(names.last { $0.contains(kind) })
      let file = URL(filePath: cluster.memberPath + "/" + name)
      let intact = try Data(contentsOf: file)
      var flipped = intact
      flipped[2] ^= 0x10
      // RocksDB takes a manifest that ends early for one that a crash has cut.
      for damaged in [flipped, intact.prefix(10), intact.prefix(min(intact.count / 2, 150))] {
        try damaged.write(to: file)
        let refusal = try #require(try await cluster.startOrRefusal(), "\(name)")
        #expect(refusal.contains("from a snapshot"), "\(name)")
      }
      if kind != ".wal" { try intact.write(to: file) }
    }

    try files.moveItem(atPath: cluster.memberPath, toPath: cluster.memberPath + ".old")
    let restored = try await run(
      keelsonctl, ["snapshot", "restore", backup] + cluster.victimIdentity)
    #expect(restored.code == 0, "\(restored.errors)")
    try await server.start(seconds: 60)
    try await cluster.expectData()
  }

  @Test("one of two: --force-new-cluster on the other member, then add this one again")
  func oneOfTwo() async throws {
    let cluster = try await ClusterWithData(2)
    cluster.victim.kill()
    try files.removeItem(atPath: engineDirectory(in: cluster.memberPath) + "/CURRENT")
    #expect(try await cluster.startOrRefusal()?.contains("--force-new-cluster") == true)
    try cluster.setFlags(["--force-new-cluster"])
    #expect(try await cluster.startOrRefusal() != nil)

    try cluster.setFlags(["--force-new-cluster"], of: 0)
    try await cluster.members[0].start(seconds: 60)
    try await addVictimAgain(to: cluster)
  }

  @Test("a follower: correct its --wal-dir, delete its data, or remove it and add it again")
  func follower() async throws {
    let volume = try TemporaryDirectory()
    let (log, unrelated) = (volume.path + "/log", volume.path + "/unrelated")
    try files.createDirectory(atPath: unrelated, withIntermediateDirectories: false)
    try Data([1]).write(to: URL(filePath: unrelated + "/notes.tmp"))
    let cluster = try await ClusterWithData(3, victimFlags: ["--wal-dir", log])
    func expectRefusal(_ advice: String) async throws {
      let refusal = try await cluster.startOrRefusal(watching: [volume.path])
      #expect(refusal?.contains(advice) == true, "\(refusal ?? "it has started")")
    }

    for flags in [[], ["--wal-dir", unrelated], ["--wal-dir", volume.path + "/missing"]] {
      try cluster.setFlags(flags)
      try await expectRefusal("--wal-dir")
    }
    try cluster.setFlags(["--wal-dir", log])
    try await cluster.victim.start(seconds: 60)
    try await cluster.expectData()

    cluster.victim.kill()
    try files.removeItem(atPath: log)
    try await expectRefusal("move this member's data aside and start it again")
    try files.removeItem(atPath: cluster.victim.dataDirectory)
    try await cluster.victim.start(seconds: 60)
    try await cluster.expectData()

    let status: Etcdserverpb_StatusResponse = try await cluster.call(
      cluster.victim, "Maintenance/Status", Etcdserverpb_StatusRequest())
    cluster.victim.kill()
    for name in try files.contentsOfDirectory(atPath: cluster.memberPath)
    where name == "cluster" || name.hasPrefix("engine") {
      try files.removeItem(atPath: cluster.memberPath + "/" + name)
    }
    try await expectRefusal("let it join again")
    let _: Etcdserverpb_MemberRemoveResponse = try await cluster.call(
      cluster.members[0], "Cluster/MemberRemove",
      Etcdserverpb_MemberRemoveRequest.with { $0.id = status.header.memberID })
    try await addVictimAgain(to: cluster)
  }

  private func addVictimAgain(to cluster: ClusterWithData) async throws {
    try files.removeItem(atPath: cluster.victim.dataDirectory)
    let _: Etcdserverpb_MemberAddResponse = try await cluster.call(
      cluster.members[0], "Cluster/MemberAdd",
      Etcdserverpb_MemberAddRequest.with { $0.peerUrls = [cluster.victimPeerURL] })
    try cluster.setFlags(["--initial-cluster-state", "existing"])
    try await cluster.victim.start(seconds: 60)
    try await cluster.expectData()
  }
}
