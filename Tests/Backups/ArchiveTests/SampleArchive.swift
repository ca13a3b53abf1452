import Foundation
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonReplicaCore
import KeelsonSnapshotFile
import Synchronization

@testable import KeelsonArchive

/// A target in memory, whose objects a test can alter.
final class MemoryTarget: BackupTarget {
  private let storage = Mutex<[String: Bytes]>([:])
  let description = "memory"
  let clockSkew: Int64 = 0
  let isVersioned = false
  /// The reads, and the pages of listings.
  let requestCount = Atomic(0)

  var objects: [String: Bytes] {
    get { storage.withLock { $0 } }
    set { storage.withLock { $0 = newValue } }
  }

  private final class Upload: TargetUpload {
    private var bytes: Bytes = []
    private let publish: (Bytes) -> Void

    init(publish: @escaping (Bytes) -> Void) { self.publish = publish }
    func append(_ more: Bytes) { bytes += more }
    func complete() { publish(bytes) }
  }

  func upload(_ name: String) -> any TargetUpload {
    Upload { [self] bytes in storage.withLock { $0[name] = bytes } }
  }

  func replace(_ name: String, _ bytes: Bytes) throws { try put(name, bytes) }

  func read(_ name: String, _ range: Range<Int64>) throws -> Bytes {
    requestCount.add(1, ordering: .relaxed)
    guard let bytes = objects[name] else {
      throw BackupFailure(description: "\(name) does not exist", kind: .notFound)
    }
    return Bytes(bytes.dropFirst(Int(range.lowerBound)).prefix(range.count))
  }

  func list(_ directory: String, after start: String, until end: String?) -> [TargetObject] {
    let (prefix, first) = (directory + "/", "\(directory)/\(start)")
    let found = objects.filter { $0.key.hasPrefix(prefix) && $0.key > first }
    requestCount.add(1 + found.count / 1_000, ordering: .relaxed)
    return found.map {
      TargetObject(
        name: String($0.key.dropFirst(directory.count + 1)), byteCount: Int64($0.value.count))
    }
  }

  func directories() -> [String] {
    Set(objects.keys.map { String($0.prefix { $0 != "/" }) }).sorted()
  }
  func delete(_ name: String) { storage.withLock { $0[name] = nil } }
  func abortUploads(in directory: String, before seconds: Int64) {}
}

/// Archives a store whose revision N has one record, log index N, and the time `epoch` + N seconds.
struct SampleArchive {
  static let timeline = TimelineID(rawValue: 7)
  /// Monday, 2026-01-05, 00:00 UTC.
  static let epoch: Int64 = 1_767_571_200

  let target = MemoryTarget()
  let archive: Archive

  init(encrypted: Bool = true) throws {
    archive = Archive(target, keys: try Self.keys(encrypted ? Self.key(1) : nil))
  }

  static func key(_ byte: UInt8) -> String { Base64.encoded(Bytes(repeating: byte, count: 32)) }

  /// Reads a key file with the given text.
  static func keys(_ text: String?) throws -> ArchiveKeys {
    guard let text else { return try ArchiveKeys(path: nil) }
    let folder = try TemporaryDirectory()
    defer { withExtendedLifetime(folder) {} }
    try Data(text.utf8).write(to: URL(fileURLWithPath: folder.path + "/keys"))
    return try ArchiveKeys(path: folder.path + "/keys")
  }

  static func time(_ seconds: Int64) -> WallTime {
    WallTime(nanoseconds: (epoch + seconds) * 1_000_000_000)
  }

  static func record(_ revision: Int64, history: String = "a") -> SnapshotRecord {
    SnapshotRecord(
      revision: SubRevision(main: Revision(revision), sub: 0), isTombstone: false,
      stored: Bytes("\(history)\(revision)".utf8))
  }

  @discardableResult
  func backup(
    at revision: Int64, seconds: Int64? = nil, schedule: String = "default",
    records: [SnapshotRecord]? = nil, in timeline: TimelineID = Self.timeline
  ) throws
    -> BackupManifest
  {
    var state = SnapshotState()
    state.consistentIndex = LogIndex(UInt64(revision))
    return try archive.writeFullBackup(
      of: timeline, at: Revision(revision), time: Self.time(seconds ?? revision),
      origin: .init(schedule: schedule), state: state
    ) { append in try (records ?? (1...revision).map { Self.record($0) }).forEach(append) }
  }

  /// Writes a segment, in which each revision also grants the lease of its number. Returns its name.
  @discardableResult
  func segment(_ revisions: ClosedRange<Int64>, history: String = "a", omitting: Int64 = 0) throws
    -> String
  {
    func position(_ revision: Int64) -> ArchivePosition {
      let digest = ArchivePosition.digest(of: Self.record(revision, history: history).stored)
      return ArchivePosition(
        revision: Revision(revision), index: LogIndex(UInt64(revision)), digest: digest)
    }
    var writer = ByteWriter()
    for revision in revisions where revision != omitting {
      let grant = JournalEntry(
        index: LogIndex(UInt64(revision)), revision: Revision(revision), time: nil,
        changes: [.leaseGranted(LeaseID(revision), seconds: 60)])
      for entry in [
        ArchiveEntry.journal(grant), .time(Self.time(revision)),
        .record(Self.record(revision, history: history)),
      ] {
        entry.append(to: &writer)
      }
    }
    let segment = ArchiveSegment(
      from: position(revisions.lowerBound - 1), to: position(revisions.upperBound),
      time: Self.time(revisions.upperBound))
    try target.put(
      segment.name(in: Self.timeline),
      archive.seal(segment, of: Self.timeline, entries: writer.bytes))
    return segment.name(in: Self.timeline)
  }

  /// Merges segments, and deletes their sources.
  func merge() throws {
    func plan() throws -> MergePlan {
      MergePlan(try archive.catalog(of: Self.timeline)) { _ in true }
    }
    for run in try plan().runs { _ = try archive.merge(run, of: Self.timeline) {} }
    try archive.delete(plan().replacements.flatMap(\.sources).map { $0.name(in: Self.timeline) })
  }

  /// Returns the records and the lease IDs of a restore.
  func restore(_ point: RestorePoint = .latest, keys: ArchiveKeys? = nil) throws -> (
    records: [SnapshotRecord], leases: [Int64]
  ) {
    let archive = Archive(target, keys: keys ?? archive.keys)
    let reader = ArchiveReader(try archive.plan(to: point), in: archive)
    var records: [SnapshotRecord] = []
    while let record = try reader.next() { records.append(record) }
    return (records, reader.snapshotState.leases.map(\.id.rawValue))
  }

  /// Returns the error message of a restore, or an empty string if it succeeds.
  func failure(_ point: RestorePoint = .latest, keys: ArchiveKeys? = nil) -> String {
    do { _ = try restore(point, keys: keys) } catch { return "\(error)" }
    return ""
  }
}
