public import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
public import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonSnapshotFile
internal import KeelsonStorage

extension ArchiveReader {
  /// Creates a data directory from the records. If that fails, it removes what it has created.
  /// - Parameter inspecting: may wrap the source, to see its records.
  public func restore(
    to path: String, options: RestoreOptions, inspecting: (RestoreSource) -> RestoreSource = { $0 }
  ) throws -> RestoreResult {
    let files = LinuxFileSystem()
    let created = try [path, options.logDirectory].compactMap(\.self).filter {
      try !files.exists($0)
    }
    var failure: (any Error)?
    var source = RestoreSource(leases: [], compactedRevision: .zero) { [self] body in
      do {
        var versions = NewestVersionBuffer()
        let baseRevision = revision
        while let record = try next() {
          guard options.marksCompacted, record.revision.main > baseRevision else {
            _ = try body(record)
            continue
          }
          versions.add(record)
          if versions.isFull { try versions.flush(to: body) }
        }
        try versions.flush(to: body)
      } catch let error as BackupFailure {
        // The data directory would report it as an error of the engine.
        failure = error
        throw error
      }
    }
    source.finalState = { [self] in snapshotState }
    do throws(MemberError) {
      return try DataDirectory.create(at: path, from: inspecting(source), options: options)
    } catch {
      if case .locked = error { throw error }
      for leftover in created + [path + "/member.new"] { try? files.removeTree(leftover) }
      throw failure ?? error
    }
  }
}

/// Drops the versions that later ones replace, if a restore compacts them anyway. Hours of changes to a few hot keys
/// would otherwise fill the new directory.
private struct NewestVersionBuffer {
  private static let bytesMax = 256 << 20

  private var records: [Bytes: SnapshotRecord] = [:]
  private var byteCount = 0

  var isFull: Bool { byteCount >= Self.bytesMax }

  mutating func add(_ record: SnapshotRecord) {
    let old = records.updateValue(record, forKey: record.storeKey)
    byteCount += record.stored.count + (old.map { -$0.stored.count } ?? 160)
  }

  mutating func flush(to body: (SnapshotRecord) throws -> Bool) throws {
    for record in records.values.sorted(by: { $0.revision < $1.revision }) { _ = try body(record) }
    self = NewestVersionBuffer()
  }
}

extension Archive {
  /// Passes a plan's state to `sink` as a snapshot file in etcd's format, without history. It makes two passes.
  /// - Parameter progress: called with the stored bytes that have been read in both passes.
  /// - Returns: the snapshot's revision, the time by which it was written, and the state of its mirror.
  package func export(
    _ plan: RestorePlan, progress: @escaping (Int64) throws -> Void = { _ in },
    to sink: (Bytes) throws -> Void
  ) throws -> (revision: Revision, time: WallTime, mirror: MirrorState?) {
    let (first, second) = (ArchiveReader(plan, in: self), ArchiveReader(plan, in: self))
    (first.progress, second.progress) = (progress, { try progress(plan.storedBytes + $0) })
    first.detachesCopy = true
    second.detachesCopy = true
    typealias Entry = (revision: SubRevision, size: SnapshotRecordSize)
    var (live, lastDeletion): ([Bytes: Entry], Entry?) = ([:], nil)
    while let record = try first.next() {
      let size = SnapshotRecordSize(
        isTombstone: record.isTombstone, storedCount: record.stored.count)
      live[record.storeKey] = record.isTombstone ? nil : (record.revision, size)
      lastDeletion = record.isTombstone ? (record.revision, size) : nil
    }
    var kept = live.values.sorted { $0.revision < $1.revision }
    // Tools take a snapshot's revision from its last record.
    if let lastDeletion { kept.append(lastDeletion) }

    var state = first.snapshotState
    if !kept.isEmpty { state.compacted = first.revision }
    var (sizes, records) = (kept.makeIterator(), kept.makeIterator())
    let writer = try SnapshotWriter(
      state: state, nextSize: { sizes.next()?.size },
      nextRecord: {
        guard let wanted = records.next()?.revision else { return nil }
        while let record = try second.next() {
          if record.revision == wanted { return record }
        }
        throw BackupFailure(description: "the archive changed during the export")
      })
    try writer.write(to: sink)
    return (first.revision, first.time, first.mirrorState)
  }

  /// Returns the revision at which a plan stops, and the time by which it was written.
  public func moment(of plan: RestorePlan) throws -> (revision: Revision, time: WallTime) {
    let reader = ArchiveReader(plan, in: self)
    if !plan.segments.isEmpty { while try reader.next() != nil {} }
    return (reader.revision, reader.time)
  }
}
