import KeelsonPrimitives
import Testing

@testable import KeelsonArchive

/// Members wrote the folder `Released/format-1`, which must never change. The release before merging took the first full
/// backup, put a, b and c, and deleted b. The next one took the second backup, merged those changes, and put a.
@Suite("An archive of format 1")
struct ReleasedArchiveTests {
  private let archive: Archive

  init() throws {
    let path = "\(#filePath)".replacing("ReleasedArchiveTests.swift", with: "Released/format-1")
    archive = Archive(FileTarget(path: path, mustExist: true), keys: try ArchiveKeys(path: nil))
  }

  @Test("lists its range, marks and merged segments")
  func listing() throws {
    let catalog = try #require(try archive.catalogs().first)
    #expect(catalog.problems.isEmpty)
    #expect(catalog.ranges.map(\.end.revision) == [Revision(6)])
    #expect(catalog.marks == [.floor(Revision(1))])
    #expect(catalog.segments.map(\.level) == [1, 0])
    #expect(catalog.drills.map(\.hasPassed) == [true])
  }

  @Test("gives the hash in its manifest from either full backup")
  func liveHash() throws {
    let (catalog, hash) = (try #require(try archive.catalogs().first), 1_973_456_944 as UInt32)
    #expect(catalog.backups.map(\.liveHash) == [nil, hash])
    for backup in catalog.backups {
      let plan = catalog.chain(from: backup)
      let reader = ArchiveReader(plan.stopping(at: .revision(Revision(5))), in: archive)
      #expect(try reader.liveHash() == hash)
    }
    #expect(try ArchiveReader(archive.plan(to: .latest), in: archive).liveHash() != hash)
  }
}
