import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonSnapshotFile
import Testing

@testable import KeelsonArchive

@Suite("The warning of a timeline that an empty store has begun")
struct FreshStartTests {
  /// Archives one timeline for each revision, a minute apart, and returns the warning of each.
  private static func warnings(after revisions: [Int64]) throws -> [String?] {
    let sample = try SampleArchive()
    for (number, revision) in zip(Int64(1)..., revisions) {
      try sample.backup(at: revision, seconds: number * 60, in: timeline(number))
    }

    let all = try sample.archive.catalogs(.ends)
    return try (1...Int64(revisions.count)).map { number in
      let catalog = try #require(all.first { $0.timeline == timeline(number) })
      return Archive.freshStart(of: catalog, among: all)
    }
  }

  private static func timeline(_ number: Int64) -> TimelineID {
    TimelineID(rawValue: UInt64(number))
  }

  @Test("is not given after a restore, which raises the revision")
  func restore() throws {
    #expect(try Self.warnings(after: [20, 30]) == [nil, nil])
  }

  @Test("needs no old segments to know where a timeline starts and ends")
  func ends() throws {
    let sample = try SampleArchive()
    let backups = try [2, 4, 6, 8, 10].map { try sample.backup(at: $0) }
    for revision in Int64(3)...11 { try sample.segment(revision...revision) }
    let catalog = try sample.archive.catalogs(.ends)[0]
    #expect(catalog.segments.map(\.end.revision.rawValue) == Array(10...11))
    #expect(catalog.knownRanges.first?.start.revision == Revision(2))
    #expect(catalog.knownRanges.last?.end.revision == Revision(11))

    // Later revocations are then read from an older backup, and its segments.
    sample.target.delete(backups[4].dataName)
    #expect(try sample.archive.catalogs(.ends)[0].segments.count == 9)
  }

  @Test("names the timeline with the data, also after a second empty start")
  func emptyStarts() throws {
    let warnings = try Self.warnings(after: [20, 3, 3])
    #expect(warnings[0] == nil)
    for warning in warnings.dropFirst() {
      #expect(warning?.contains("than \(Self.timeline(1)) ended") == true)
    }
  }
}
