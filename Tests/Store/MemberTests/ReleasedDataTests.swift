import Glibc
import KeelsonAccess
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@testable import KeelsonMember

/// Data that an earlier release has written is fully readable by this one.
@Suite("Data of earlier releases")
struct ReleasedDataTests {
  /// Unpacks the fixture, which `Released/README.md` describes.
  static func unpack(level: Int = 1, into directory: String) throws {
    try unpack("member-\(level)", into: directory)
  }

  private static func unpack(_ name: String, into directory: String) throws {
    let folder = #filePath.split(separator: "/").dropLast().joined(separator: "/")
    let status = system("tar -xzf /\(folder)/Released/\(name).tar.gz -C \(directory)")
    try #require(status == 0)
  }

  private static func expectHistory(_ member: Member, _ revision: Int64, hash: UInt32) throws {
    let store = member.store
    #expect(member.level == .oldestServed)
    #expect(store.currentRevision == Revision(revision))
    #expect(store.compactedRevision == Revision(30))
    #expect(try store.hashKV(at: Revision(revision)).hash == hash)
    #expect(try member.value("key0") == "value60" && member.value("key7") == nil)
    #expect(try member.value("leased") == "yes" && store.leases().count == 1)
    #expect(member.access.snapshot.userNames.map(\.description) == ["alice"])
  }

  @Test("opens in a single member, including what only its log has, and accepts writes")
  func alone() async throws {
    let directory = TemporaryDirectory()
    try Self.unpack(into: directory.path)
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/alone")
    configuration.name = "a"
    configuration.peerURLs = ["http://a:2380"]
    for _ in 0..<2 {
      let member = try Member.start(configuration: configuration)
      defer { member.stop() }
      try Self.expectHistory(member, 66, hash: 3_859_720_008)
      #expect(try member.value("late") == "2")
    }
    let member = try Member.start(configuration: configuration)
    defer { member.stop() }
    #expect(await member.put("late", "3").isSuccess)
    #expect(member.store.currentRevision == Revision(67))
  }

  @Test("of feature level 3 keeps its timeline and times, and replays a cleanup under NOSPACE")
  func timelines() throws {
    let directory = TemporaryDirectory()
    try Self.unpack(level: 3, into: directory.path)
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    defer { member.stop() }
    #expect(member.level == .oldestServed)
    #expect(member.timeline == TimelineID("603191affe63d9fd"))
    #expect(try member.store.hashKV().hash == 2_650_645_726)
    // The first time is from the engine, and the second from the log.
    #expect(member.time(of: Revision(1_798_285_759_599_455))?.seconds == 1_798_285_761)
    #expect(member.time(of: Revision(1_798_285_759_599_471))?.seconds == 1_798_285_780)

    let restored = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/restored"))
    defer { restored.stop() }
    #expect(restored.store.compactedRevision.rawValue > 1_000_000_000)
  }

  @Test("of feature level 4 replays a batch with a revision for each write")
  func batches() throws {
    let directory = TemporaryDirectory()
    try Self.unpack(level: 4, into: directory.path)
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    defer { member.stop() }
    let records = try member.store.range(RangeOperation(.prefix(Bytes("k".utf8)))).records
    #expect(records.map(\.revision.main.rawValue) == [3, 5])
    #expect(try member.value("old") == nil)
    #expect(member.level == .oldestServed)
  }

  @Test(
    "of 0.4.0 has the history that 0.4.0 hashed, also if it was held at level 4",
    arguments: [("data", 218 as Int64, 1_244_984_536 as UInt32), ("held", 7, 1_847_799_319)])
  func lastRelease(name: String, revision: Int64, hash: UInt32) async throws {
    let directory = TemporaryDirectory()
    try Self.unpack("release-0.4.0", into: directory.path)
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/" + name))
    defer { member.stop() }
    #expect(member.level == .oldestServed)
    #expect(member.store.currentRevision == Revision(revision))
    #expect(try member.store.hashKV().hash == hash)
    #expect(member.upgrades.isHeld == (name == "held"))
    #expect(await member.put("late", "2").isSuccess)
  }

  @Test("of a cluster of 0.4.0 opens, and its member that was away catches up")
  func lastReleaseCluster() async throws {
    let cluster = try TestCluster([])
    defer { cluster.stopAll() }
    try Self.unpack("release-0.4.0", into: cluster.directory.path)
    for name in ["a", "b", "c"] {
      cluster.configurations[name] = cluster.configuration(name)
      try cluster.start(name)
    }
    try await cluster.converge()
    for member in cluster.members.values {
      #expect(try member.store.hashKV(at: Revision(9)).hash == 1_278_616_675)
    }
    try await cluster["c"].putEventually("away", "4")
  }

  @Test("that 0.4.0 has restored at level 4 is raised, although its leader began at level 5")
  func mixedRestore() async throws {
    let cluster = try TestCluster([])
    defer { cluster.stopAll() }
    try Self.unpack("mixed-restore", into: cluster.directory.path)
    for name in ["a", "b"] { cluster.configurations[name] = cluster.configuration(name) }
    // b campaigns first, and needs a for its quorum, so that a gets no snapshot.
    cluster.configurations["a"]?.electionTimeoutMilliseconds *= 4
    for name in ["a", "b"] { try cluster.start(name) }
    try await waitUntil("a leader") { cluster["b"].isReady }

    cluster.configurations["c"] = cluster.configuration("c")
    try cluster.start("c")
    try await waitUntil("the migration") { cluster.members.values.allSatisfy(\.hasData) }
    try await cluster["a"].putEventually("late", "1")
  }

  @Test("is not served by a member that has no quorum for the migration")
  func withoutQuorum() async throws {
    let cluster = try TestCluster([])
    defer { cluster.stopAll() }
    try Self.unpack(into: cluster.directory.path)
    for name in ["a", "b"] { cluster.configurations[name] = cluster.configuration(name) }
    try cluster.start("a")
    #expect(cluster["a"].level == .first)
    #expect(!cluster["a"].hasData)

    // The third member stays away.
    try cluster.start("b")
    try await waitUntil("the migration") { cluster.members.values.allSatisfy(\.hasData) }
    try await cluster["a"].putEventually("away", "6")
  }

  @Test("opens in a cluster of three, which catches up and then records its members' instances")
  func three() async throws {
    let cluster = try TestCluster([])
    defer { cluster.stopAll() }
    try Self.unpack(into: cluster.directory.path)
    for name in ["a", "b", "c"] {
      cluster.configurations[name] = cluster.configuration(name)
      try cluster.start(name)
    }
    try await cluster.converge()
    for member in cluster.members.values {
      try Self.expectHistory(member, 69, hash: 2_344_003_667)
      #expect(try member.value("away") == "5")
    }
    try await eventually("the instances of all") {
      cluster["a"].members.allSatisfy { $0.instance != .unknown } ? true : nil
    }
    try await cluster["a"].putEventually("away", "6")
  }
}
