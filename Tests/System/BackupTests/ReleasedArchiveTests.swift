import Foundation
import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// `Released/README.md` describes the fixture.
@Suite("An archive of format 1")
struct ReleasedArchiveTests {
  private let cluster: ArchivingCluster
  private var folder: String { cluster.folder.path }

  init() async throws {
    cluster = try ArchivingCluster()
    let fixture = Programs.packageRoot + "/Tests/System/BackupTests/Released/archive-1.tar.gz"
    try #require(try await run("/bin/tar", ["-xzf", fixture, "-C", folder]).code == 0)
  }

  @Test(
    "restores from its unencrypted and its encrypted part",
    arguments: [(3, "second"), (5, "third")])
  func restore(revision: Int, value: String) async throws {
    defer { cluster.killAll() }
    let source = [
      "--backup-target", "file://\(folder)/target", "--backup-key-file", folder + "/key",
      "--allow-unencrypted",
    ]
    try await cluster.restore(source + ["--revision", "\(revision)"])
    #expect(try await cluster.value("greeting") == value)
    #expect(try await cluster.client.user("ann").roles == ["readers"])
    #expect(try await cluster.client.leases().leases.count == 1)
  }

  @Test("is continued by its member, from the journal")
  func journal() async throws {
    try FileManager.default.moveItem(atPath: folder + "/data", toPath: cluster.dataDirectory())
    try await cluster.start(flags: [
      "--backup-target", "file://\(folder)/target", "--backup-key-file", folder + "/key",
    ])
    try await cluster.archive()
    cluster.killAll()
    try FileManager.default.removeItem(atPath: cluster.dataDirectory())
    try await cluster.restore([
      "--backup-target", "file://\(folder)/target", "--backup-key-file", folder + "/key",
      "--revision", "6",
    ])
    defer { cluster.killAll() }
    #expect(try await cluster.value("greeting") == "late")
    #expect(try await cluster.client.users().names == ["ann", "bob"])
  }
}
