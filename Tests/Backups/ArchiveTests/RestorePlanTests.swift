import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonSnapshotFile
import KeelsonTestSupport
import Testing

@testable import KeelsonArchive

@Suite("A restore")
struct RestorePlanTests {
  @Test("reaches every revision and time through segments that overlap")
  func overlaps() throws {
    var random = SeededGenerator.fromEnvironment()
    let replay = Comment(rawValue: random.replay("RestorePlanTests"))
    for _ in 0..<TestSettings.size(10, long: 500) {
      let sample = try SampleArchive()
      try sample.backup(at: 1)
      var end: Int64 = 1
      while end < 20 {
        // A new leader may repeat what its predecessor has uploaded.
        let first = max(2, end + 1 - .random(in: 0...3, using: &random))
        let last = first + .random(in: 0...5, using: &random)
        try sample.segment(first...last)
        end = max(end, last)
      }
      if Bool.random(using: &random) {
        try sample.backup(at: end + 1)
        try sample.merge()
        sample.target.delete(try sample.archive.catalogs()[0].backups[1].name)
      }
      for revision in 2...end {
        for point in [
          RestorePoint.revision(Revision(revision)), .time(SampleArchive.time(revision)),
        ] {
          let (records, leases) = try sample.restore(point)
          #expect(
            records == (1...revision).map { SampleArchive.record($0) }
              && leases == Array(2...revision), replay)
        }
      }
      #expect(try sample.restore().records.count == Int(end), replay)
    }
  }

  @Test("does not take the last listed state for the newest if later changes were uploaded")
  func shortListing() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 2)
    try sample.segment(3...4)
    let last = try sample.segment(5...6)
    // This is format 1.
    sample.target.objects["\(SampleArchive.timeline)/end"] = Bytes("keelson-end 1 6\n".utf8)
    #expect(try sample.restore().records.count == 6)

    sample.target.delete(last)
    for point in [RestorePoint.latest, .revision(Revision(5)), .time(SampleArchive.time(5))] {
      let failure = #expect(throws: BackupFailure.self) { try sample.restore(point) }
      #expect(failure?.description.contains("up to revision 6 were uploaded") == true)
      #expect(failure?.description.contains("ask for revision 4") == true)
    }
    #expect(try sample.restore(.revision(Revision(4))).records.count == 4)
    #expect(try sample.archive.catalogs()[0].problems.count == 1)

    // A record that lags, as after uploads of an earlier release, hides nothing.
    try sample.backup(at: 7)
    #expect(try sample.restore().records.count == 7)

    // A timeline does not disappear with its listings.
    sample.target.objects = sample.target.objects.filter { $0.key.hasSuffix("/end") }
    let catalog = try #require(try sample.archive.catalogs().first)
    #expect(catalog.problems.first?.contains("up to revision 6 were uploaded") == true)
    try sample.archive.delete(PrunePlan(everythingIn: catalog))
    #expect(sample.target.objects.isEmpty)
  }

  @Test("names a missing segment, and offers the last state before it")
  func missingSegment() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 2)
    try sample.segment(3...4)
    let later = try sample.segment(7...8)
    for point in [RestorePoint.latest, .revision(Revision(7)), .time(SampleArchive.time(5))] {
      let failure = sample.failure(point)
      #expect(
        failure.contains("revisions 5 to 6 are missing before \(later)")
          && failure.hasSuffix("ask for revision 4"))
    }
    #expect(sample.failure(.revision(Revision(4))) == "")

    try sample.backup(at: 8)
    #expect(try sample.restore().records.count == 8)
    #expect(sample.failure(.revision(Revision(6))).contains("has a gap until the full backup"))
    #expect(
      try sample.archive.catalogs()[0].ranges.map {
        [$0.base.position.revision.rawValue, $0.end.revision.rawValue]
      } == [[2, 4], [8, 8]])
  }

  @Test("rejects a segment of another history, or one that lacks a revision")
  func foreignSegment() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 2)
    let foreign = try sample.segment(3...5, history: "b")
    #expect(sample.failure().contains("\(foreign) belongs to another history"))
    sample.target.delete(foreign)
    let incomplete = try sample.segment(3...5, omitting: 4)
    #expect(sample.failure() == "\(incomplete) is damaged: revision 5 follows 3")
  }

  @Test("to a point outside the archive lists what there is")
  func outside() throws {
    let sample = try SampleArchive()
    #expect(sample.failure() == "memory has no backups")
    try sample.backup(at: 5)
    try sample.segment(6...7)
    let range = "revisions 5 to 7, 2026-01-05T00:00:05.000Z to 2026-01-05T00:00:07.001Z"
    for point in [
      RestorePoint.revision(Revision(4)), .revision(Revision(8)), .time(SampleArchive.time(4)),
      .time(SampleArchive.time(8)),
    ] {
      #expect(sample.failure(point).hasSuffix(range))
    }

    // The end of the range can be copied, and no later time is restorable.
    let printed = WallTime(nanoseconds: SampleArchive.time(7).nanoseconds + 1_000_000)
    #expect(try sample.restore(.time(printed)).records.count == 7)
    let later = WallTime(nanoseconds: printed.nanoseconds + 1_000_000)
    #expect(sample.failure(.time(later)).hasSuffix(range))
  }

  @Test("chooses a timeline only if all others have ended before the point")
  func timelines() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 2)
    try sample.segment(3...4)
    let newer = try sample.archive.writeFullBackup(
      of: TimelineID(rawValue: 8), at: Revision(9), time: SampleArchive.time(9), origin: .init(),
      state: SnapshotState()
    ) { try $0(SampleArchive.record(9)) }

    for point in [RestorePoint.revision(Revision(9)), .time(SampleArchive.time(9))] {
      #expect(try sample.archive.plan(to: point).base == newer)
    }
    #expect(sample.failure(.time(SampleArchive.time(6))).contains("is before the first backup"))
    for point in [RestorePoint.latest, .revision(Revision(3)), .time(SampleArchive.time(3))] {
      #expect(sample.failure(point).contains("choose one with --timeline"))
      #expect(
        try sample.archive.plan(to: point, in: SampleArchive.timeline).end.revision >= Revision(3))
    }
    #expect(try sample.archive.plan(to: .latest, from: newer.id).base == newer)

    sample.target.delete(newer.dataName)
    #expect(sample.failure().contains("choose one with --timeline"))
  }

  @Test("reports its progress every few megabytes, however few and compressible the records are")
  func progress() throws {
    let sample = try SampleArchive(encrypted: false)
    let value = String(repeating: "x", count: 1 << 20)
    let backup = try sample.backup(
      at: 12, records: (1...12).map { SampleArchive.record($0, history: value) })
    let reader = ArchiveReader(RestorePlan(base: backup), in: sample.archive)
    var megabytes: [Int64] = []
    reader.progress = { [unowned reader] _ in megabytes.append(reader.recordBytes >> 20) }
    while try reader.next() != nil {}
    #expect(megabytes == [4, 8, 12])
  }

  @Test("does not silently fall back to an old state when the newest manifest is damaged")
  func damagedManifest() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 2)
    let newest = try sample.backup(at: 5)
    sample.target.objects[newest.name] = []
    #expect(sample.failure().contains(newest.name))
    try sample.segment(3...5)
    #expect(try sample.restore().records.count == 5)
  }
}
