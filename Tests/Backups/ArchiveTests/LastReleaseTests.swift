import KeelsonAccess
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonReplicaCore
import KeelsonSnapshotFile
import KeelsonStorage
import KeelsonTestSupport
import Testing

@testable import KeelsonArchive

/// `Tests/Store/MemberTests/Released/README.md` describes the fixture.
@Suite("The backups of 0.4.0")
struct LastReleaseTests {
  @Test(
    "restore the history that 0.4.0 hashed, with users and leases",
    arguments: ["target", "manual", "snapshot.db"])
  func restore(name: String) async throws {
    let folder = try TemporaryDirectory()
    let fixture = Programs.packageRoot + "/Tests/Store/MemberTests/Released/release-0.4.0.tar.gz"
    try #require(try await run("/bin/tar", ["-xzf", fixture, "-C", folder.path]).code == 0)

    let source = folder.path + "/" + name
    let restored = folder.path + "/restored"
    var options = RestoreOptions()
    options.bumpRevision = 0
    options.marksCompacted = false
    if name == "snapshot.db" {
      let snapshot = try RestoreSource(SnapshotReader(FileAccess(path: source)))
      _ = try DataDirectory.create(at: restored, from: snapshot, options: options)
    } else {
      let archive = Archive(
        FileTarget(path: source, mustExist: true), keys: try ArchiveKeys(path: folder.path + "/key")
      )
      _ = try ArchiveReader(archive.plan(to: .latest), in: archive)
        .restore(to: restored, options: options)
    }

    let member = try Member.start(configuration: MemberConfiguration(dataDirectory: restored))
    defer { member.stop() }
    #expect(try member.store.hashKV(at: Revision(218)).hash == 1_244_984_536)
    #expect(member.store.leases().count == 1)
    #expect(member.access.snapshot.userNames.map(\.description) == ["ann"])
  }
}
