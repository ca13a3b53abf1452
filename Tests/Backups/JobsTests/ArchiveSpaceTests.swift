import KeelsonArchive
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonSnapshotFile
import Synchronization
import Testing

@testable import KeelsonJobs

@Suite("The space of a local archive")
struct ArchiveSpaceTests {
  private final class Machine: Sendable {
    let capacity = Atomic<Int64>(1 << 40)
    let hours = Atomic<Int64>(0)
  }

  private static let backupBytes: Int64 = 200_000
  private let old = TimelineID(rawValue: 1)
  private let own = TimelineID(rawValue: 2)
  private let directory = TemporaryDirectory()
  private let machine = Machine()
  private let space: ArchiveSpace

  init() {
    space = ArchiveSpace(
      path: directory.path,
      now: { [machine] in
        MonotonicTime(nanoseconds: 0) + .seconds(machine.hours.load(ordering: .relaxed) * 3_600)
      },
      disk: { [machine] in
        DiskSpace(capacity: machine.capacity.load(ordering: .relaxed), free: 1 << 40, storeBytes: 0)
      })
    space.current.withLock { $0 = TimelineID(rawValue: 2) }
  }

  private func allow(backups: Double) {
    machine.capacity.store(Int64(backups * 10) * Self.backupBytes, ordering: .relaxed)
  }

  private static func time(day: Int64) -> WallTime {
    WallTime(nanoseconds: day * 86_400 * 1_000_000_000)
  }

  private func backUp(_ timeline: TimelineID, day: Int64) throws {
    let archive = Archive(BoundedTarget(space: space), keys: ArchiveKeys())
    var noise = ByteWriter()
    for _ in 0..<Self.backupBytes / 8 { noise.appendBigEndian(UInt64.random(in: 0 ... .max)) }
    let record = Record.make(
      revision: SubRevision(main: Revision(day), sub: 0), createRevision: Revision(day), version: 1,
      lease: .none, key: [1], value: noise.bytes, previous: nil)
    _ = try archive.writeFullBackup(
      of: timeline, at: Revision(day), time: Self.time(day: day),
      origin: .init(schedule: ArchiveSchedule.defaultName), state: SnapshotState()
    ) { try $0(SnapshotRecord(record)) }
  }

  private func days() throws -> [[Int64]] {
    try space.archive.catalogs().map { $0.backups.map(\.position.revision.rawValue) }
  }

  @Test("is a tenth of the disk at most, and leaves room for the log and a second store")
  func allowance() {
    let gigabyte: Int64 = 1 << 30
    var disk = DiskSpace(capacity: 100 * gigabyte, free: 90 * gigabyte, storeBytes: gigabyte)
    #expect(disk.allowance(using: 0) == 10 * gigabyte)

    disk.free = 5 * gigabyte + DiskSpace.logReserveBytes
    #expect(disk.allowance(using: 4 * gigabyte) == 2 * gigabyte)
    disk.free = gigabyte
    #expect(disk.allowance(using: 0) == 0)
  }

  @Test("a write displaces the oldest backups, and those of other timelines first")
  func oldestFirst() throws {
    allow(backups: 3.6)
    try backUp(old, day: 2)
    try backUp(old, day: 3)
    try backUp(own, day: 4)
    #expect(try days() == [[2, 3], [4]])

    try backUp(own, day: 5)
    #expect(try days() == [[3], [4, 5]])
    try backUp(own, day: 6)
    try backUp(own, day: 7)
    #expect(try days() == [[5, 6, 7]])
    #expect(!space.summary.isPaused)
  }

  @Test("it yields without a write, down to nothing, and resumes when there is room")
  func yielding() throws {
    for day: Int64 in 2...4 { try backUp(own, day: day) }
    allow(backups: 1.5)
    #expect(space.makeRoom())
    #expect(try days() == [[4]])

    allow(backups: 0.5)
    #expect(!space.makeRoom())
    #expect(directory.names(in: "").isEmpty)
    #expect(space.summary.generation == 1)

    // Room for one backup would only repeat the loss.
    allow(backups: 1.5)
    #expect(throws: BackupFailure.self) { try backUp(own, day: 5) }
    allow(backups: 6)
    try backUp(own, day: 6)
    #expect(try days() == [[6]])
  }

  @Test("a store that did not fit is tried again after an hour")
  func retry() throws {
    allow(backups: 6)
    #expect(!space.makeRoom(for: 7 * Self.backupBytes))
    #expect(!space.makeRoom())
    machine.hours.store(1, ordering: .relaxed)
    #expect(space.makeRoom())
  }

  @Test("another timeline expires only when the current one covers the retention")
  func expiry() throws {
    try backUp(old, day: 2)
    try backUp(own, day: 20)
    space.expire(try space.archive.catalogs(), before: Self.time(day: 19), isWritten: true)
    #expect(try days() == [[2], [20]])
    space.expire(try space.archive.catalogs(), before: Self.time(day: 21), isWritten: true)
    #expect(try days() == [[20]])

    space.current.withLock { $0 = nil }
    space.expire(try space.archive.catalogs(), before: Self.time(day: 19), isWritten: false)
    #expect(try days() == [[20]])
    space.expire(try space.archive.catalogs(), before: Self.time(day: 21), isWritten: false)
    #expect(try days().isEmpty)
  }
}
