import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSnapshotFile
import Testing

@testable import KeelsonArchive

@Suite("The history of an archive")
struct ArchiveHistoryTests {
  private struct Listing {
    var revisions: [Int64] = []
    /// The revisions that came without their time.
    var undated: [Int64] = []
    var warnings: [String] = []
  }

  private let sample: SampleArchive
  private let oldest: BackupManifest
  /// The segment with the revisions 7 and 8.
  private let middle: String

  /// Archives the revisions up to 12, with full backups at 2, 6 and 10.
  init() throws {
    sample = try SampleArchive()
    oldest = try sample.backup(at: 2)
    try sample.segment(3...6)
    try sample.backup(at: 6)
    middle = try sample.segment(7...8)
    try sample.segment(9...10)
    try sample.backup(at: 10)
    try sample.segment(11...12)
  }

  private func history(since: Int64? = nil, upTo point: RestorePoint = .latest) throws -> Listing {
    let history = ArchiveHistory(upTo: try sample.archive.plan(to: point), in: sample.archive)
    var listing = Listing()
    let omissions = try history.forEachChange(since: since.map(SampleArchive.time)) { change in
      let revision = change.record.revision.main.rawValue
      listing.revisions.append(revision)
      if change.time != SampleArchive.time(revision) {
        listing.undated.append(revision)
      }
    }
    listing.warnings = omissions.warnings
    return listing
  }

  @Test("has each change once and with its time, also before the last full backup")
  func whole() throws {
    let listing = try history()
    #expect(listing.revisions == Array(1...12))
    #expect(listing.undated == [1, 2])
    #expect(listing.warnings.isEmpty)
  }

  @Test("ends at the requested point")
  func point() throws {
    for point in [RestorePoint.revision(Revision(7)), .time(SampleArchive.time(7))] {
      let listing = try history(upTo: point)
      #expect(listing.revisions == Array(1...7))
      #expect(listing.undated == [1, 2])
    }
  }

  @Test("reads from the last full backup before the period, and warns if there is none")
  func period() throws {
    let covered = try history(since: 7)
    #expect(covered.undated == Array(1...6))
    #expect(covered.warnings.isEmpty)

    let longer = try history(since: 0)
    #expect(longer.undated == [1, 2])
    #expect(longer.warnings.contains { $0.contains("revisions 2 to 2") })
  }

  @Test("continues after a gap with the next full backup, and names the gap")
  func gap() throws {
    sample.target.delete(middle)
    let listing = try history()
    #expect(listing.revisions == Array(1...12))
    #expect(listing.undated == [1, 2, 7, 8, 9, 10])
    #expect(listing.warnings.count == 1)
    #expect(listing.warnings.contains { $0.contains("revisions 7 to 10") })
  }

  @Test("names the older objects that it cannot read, and goes on without them")
  func damage() throws {
    for name in [oldest.dataName, middle] {
      var bytes = try #require(sample.target.objects[name])
      bytes[bytes.count - 1] ^= 1
      sample.target.objects[name] = bytes
    }
    let listing = try history()
    #expect(listing.revisions == Array(1...12))
    for text in [oldest.dataName, "revisions 2 to 6", middle, " to 10"] {
      #expect(listing.warnings.contains { $0.contains(text) }, "\(listing.warnings)")
    }
  }
}
