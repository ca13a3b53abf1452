import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@testable import KeelsonMember

/// The programs of 0.3.0 wrote these bytes, and later releases must read them.
@Suite("The formats of upgrades and restores")
struct ReleasedFormatTests {
  @Test("the key of a hold stops the clock of an upgrade")
  func upgradeHold() async throws {
    let directory = TemporaryDirectory()
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/data")
    configuration.newestLevel = FeatureLevel(rawValue: FeatureLevel.newest.rawValue + 1)
    let member = try Member.start(configuration: configuration)
    defer { member.stop() }
    #expect(member.upgrades.secondsLeft != nil)

    try await member.putEventually("/keelson/upgrade-hold", "1")
    #expect(member.upgrades.isHeld)
    #expect(member.upgrades.secondsLeft == nil)
  }

  @Test("peer method 10 returns a member's release")
  func releaseReport() {
    #expect(PeerMethod.release.rawValue == 10)

    // The number of fields comes first, and each field follows its length.
    let fields = "\u{14}0.3.0 (acf7829d8613)\u{1}5\u{6}604800"
    let response = Bytes("\u{5}\(fields)\0\0".utf8)
    var report = ReleaseReport(
      release: "0.3.0 (acf7829d8613)", newestLevel: FeatureLevel(rawValue: 5), secondsLeft: 604_800)
    #expect(ReleaseReport(encoded: response) == report)
    #expect(report.encoded == response)

    // A later release may add fields after those of the backup.
    report.backup = UpgradeBackup(.failed, "full")
    let longer = Bytes("\u{6}\(fields)\u{6}failed\u{4}full\u{3}new".utf8)
    #expect(ReleaseReport(encoded: longer) == report)
  }

  @Test("the file of the restored voters refuses a first start with other members")
  func restoredVoters() throws {
    let cluster = try TestCluster([])
    try ReleasedDataTests.unpack(level: 3, into: cluster.directory.path)
    let voters = "a=http://127.0.0.1:2381,b=http://127.0.0.1:2382,d=http://127.0.0.1:2384"
    let text = """
      keelson-bootstrap 2 1434b71cec1fa121
      voters \(voters)
      flags a=http://127.0.0.1:2381,b=http://127.0.0.1:2382,c=http://127.0.0.1:2383
      checksum 4b1ec656

      """
    var configuration = cluster.configuration("restored")
    write(text, to: configuration.dataDirectory + "/member/restored-voters")
    configuration.initialMembers = [
      InitialMember(name: configuration.name, peerURLs: configuration.peerURLs)
    ]

    let error = try #require(throws: MemberError.self) {
      try Member.start(configuration: configuration).stop()
    }
    #expect("\(error)".contains("was restored for the voters \(voters),"))
  }
}
