import KeelsonPrimitives
import KeelsonSnapshotFile
import Synchronization
import Testing

@testable import KeelsonArchive

@Suite("An archive with merged segments and marks")
struct MergeTests {
  @Test("finishes a restore that was planned before the merge")
  func concurrentRestore() throws {
    let sample = try SampleArchive()
    try sample.backup(at: 1)
    for revision in Int64(2)...150 { try sample.segment(revision...revision) }
    let reader = ArchiveReader(
      try sample.archive.plan(to: .revision(Revision(140))), in: sample.archive)
    var records: [SnapshotRecord] = []
    while let record = try reader.next() {
      records.append(record)
      if records.count == 10 { try sample.merge() }
    }
    #expect(try sample.archive.catalogs()[0].segments.count == 1)
    #expect(records == (1...140).map { SampleArchive.record($0) })
  }

  @Test("keeps a gap visible")
  func gap() throws {
    let sample = try SampleArchive()
    for revision in [1, 9] as [Int64] { try sample.backup(at: revision) }
    for revision in Int64(2)...9 where revision != 5 { try sample.segment(revision...revision) }
    try sample.merge()
    let catalog = try sample.archive.catalogs()[0]
    #expect(catalog.segments.map(\.end.revision.rawValue) == [4, 9])
    #expect(catalog.losses.map(\.gapStart) == [Revision(4)])
  }

  @Test("does not promise an object that the leader could not read, and tries it only if asked to")
  func badMark() throws {
    let sample = try SampleArchive()
    let backup = try sample.backup(at: 1)
    try sample.target.put(sample.segment(2...3).replacing("changes/", with: "marks/bad_"), [])
    #expect(try sample.archive.catalogs()[0].ranges.map(\.end.revision) == [Revision(1)])
    #expect(sample.failure().contains("give --backup \(backup.id)"))
    let plan = try sample.archive.plan(to: .latest, from: backup.id)
    #expect(try sample.archive.moment(of: plan).revision == Revision(3))
  }

  @Test("reads and writes the names of mark format 1")
  func markNames() {
    let marks: [String: ArchiveMark?] = [
      "floor_12": .floor(Revision(12)), "deleted_a-1": .deleted("a-1"),
      "bad_a.data": .bad("a.data"),
      "withdrawn_a": .withdrawn("a"), "shared": .shared, "loss_7_99": .loss("7", seconds: 99),
      "floor_-1": nil, "new_1": nil, "wrong_1_5": .wrong(after: Revision(1), through: Revision(5)),
    ]
    for (name, mark) in marks {
      #expect(ArchiveMark(TargetObject(name: name, byteCount: 0)) == mark)
      guard let mark else { continue }
      #expect(mark.name(in: SampleArchive.timeline) == "\(SampleArchive.timeline)/marks/\(name)")
    }
  }

  @Test("lists no segments before the full backup for a restore of the newest state")
  func oldSegments() throws {
    func requests(oldSegments count: Int64) throws -> Int {
      let sample = try SampleArchive(encrypted: false)
      try sample.backup(at: 1)
      for revision in 2...count { try sample.segment(revision...revision) }
      try sample.backup(at: count, records: [SampleArchive.record(count)])
      try sample.segment(count + 1...count + 1)

      let before = sample.target.requestCount.load(ordering: .relaxed)
      #expect(try sample.restore().records.last == SampleArchive.record(count + 1))
      _ = try sample.archive.catalogs(.ends)
      return sample.target.requestCount.load(ordering: .relaxed) - before
    }
    #expect(try requests(oldSegments: 1_100) == requests(oldSegments: 2))
  }

  @Test("needs few requests after a year")
  func year() throws {
    let (sample, count) = (try SampleArchive(encrypted: false), 4 * 365 as Int64)
    for revision in 1...count {
      try sample.backup(at: revision, records: [SampleArchive.record(revision)])
      try sample.segment(revision + 1...revision + 1)
    }
    func takeRequests() -> Int { sample.target.requestCount.exchange(0, ordering: .relaxed) }
    _ = takeRequests()
    for (point, revision) in [
      (RestorePoint.latest, count + 1), (.revision(Revision(2)), 2),
      (.time(SampleArchive.time(700)), 700),
    ] {
      #expect(try sample.restore(point).records.last == SampleArchive.record(revision))
      #expect(takeRequests() <= 16)
    }

    // The longest search of a recovery.
    let catalog = try sample.archive.catalog(
      of: SampleArchive.timeline, .newest(ArchiveLimits.searchedBackups))
    for index in catalog.backups.indices {
      _ = try ArchiveReader(catalog.interval(from: index), in: sample.archive).liveHash()
    }
    #expect(takeRequests() - catalog.backups.count <= 72)
  }
}
