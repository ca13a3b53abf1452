package import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonEtcdProtocol
internal import KeelsonMember
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonSnapshotFile
package import KeelsonStoredObjects
internal import SwiftProtobuf

/// The history in a snapshot file or an archive. Each call reads all records, and holds only the wanted ones.
package struct BackupHistory: RecordHistory {
  /// Passes each record to a closure, with the time of its write if that is known, until it returns false.
  private let records: ((SnapshotRecord, WallTime?) throws -> Bool) throws -> Void
  /// Returns the compacted revision, and the users and roles.
  package let state: () throws -> SnapshotState
  private let compacted: () throws -> Revision
  /// An archive's whole history, which also has the changes before the plan's full backup.
  package let archived: ArchiveHistory?

  package init(snapshot path: String) throws {
    func naming<Result>(_ body: () throws -> Result) throws -> Result {
      do { return try body() } catch let error as SnapshotError {
        throw SourceFailure("\(path): \(error)")
      }
    }
    let reader = try naming { try SnapshotReader(FileAccess(path: path)) }
    records = { body in try naming { try reader.forEachRecord { try body($0, nil) } } }
    state = { try naming(reader.state) }
    compacted = { try naming(reader.state).compacted }
    archived = nil
  }

  package init(_ plan: RestorePlan, in archive: Archive) {
    records = { body in
      let reader = ArchiveReader(plan, in: archive)
      while let record = try reader.next(),
        // A full backup has only its own time.
        try body(record, record.revision.main > plan.base.position.revision ? reader.time : nil)
      {}
    }
    state = {
      let reader = ArchiveReader(plan, in: archive)
      while try reader.next() != nil {}
      return reader.snapshotState
    }
    compacted = {
      let reader = ArchiveReader(plan, in: archive)
      _ = try reader.next()
      return reader.snapshotState.compacted
    }
    archived = ArchiveHistory(upTo: plan, in: archive)
  }

  package func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) throws
    -> Revision
  {
    let compacted = try compacted()
    try scan(keys, through: nil, compacted: compacted, body)
    return compacted
  }

  package func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) throws {
    try scan([prefix], through: revisions.upperBound) {
      if revisions.contains($0.record.modRevision) { body($0.record) }
    }
  }

  package func records(
    at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  )
    throws -> [StoredRecord]
  {
    var newest: [Bytes: StoredRecord] = [:]
    try scan(keys, through: revision) {
      let record = $0.record
      newest[record.key] = !record.value.isEmpty && isWanted(record) ? record : nil
    }
    return Array(newest.values)
  }

  package func revision(at moment: PastMoment) throws -> Revision? {
    guard case .revision(let revision) = moment else {
      throw SourceFailure("a snapshot has no times: use --revision")
    }
    var newest = try compacted()
    if revision < newest { return nil }
    try records { record, _ in
      newest = max(newest, record.revision.main)
      return newest < revision
    }
    guard revision <= newest else {
      throw SourceFailure("--revision \(revision): the snapshot ends at revision \(newest)")
    }
    return revision
  }

  /// Whether the store was at a revision, and has not compacted it. A restore skips revisions, which
  /// have no state in its timeline.
  func hasState(at revision: Revision) throws -> Bool {
    if try revision < compacted() { return false }
    var reached = Revision.zero
    try records { record, _ in
      reached = record.revision.main
      return reached < revision
    }
    return reached == revision || reached == revision.next
  }

  private func scan(
    _ keys: [Bytes], through last: Revision?, compacted: Revision = .zero,
    _ body: (RecordVersion) throws -> Void
  ) throws {
    let selection = KeySelection(keys)
    try records { record, time in
      if let last, record.revision.main > last { return false }
      let isCompacted = record.revision.main <= compacted
      if let version = try selection.version(of: record, at: time, isCompacted: isCompacted) {
        try body(version)
      }
      return true
    }
  }
}

extension ArchiveHistory {
  /// Passes the versions of a key, or of the keys below a prefix, to `body` in revision order.
  /// - Parameter since: the start of the period of interest, as the time since 1970.
  package func forEachVersion(
    of key: Bytes, since: Duration?, _ body: (RecordVersion) throws -> Void
  ) throws -> Omissions {
    let selection = KeySelection([key])
    let start = since.map { WallTime(nanoseconds: $0.saturatingNanoseconds) }
    return try forEachChange(since: start) { change in
      let version = try selection.version(
        of: change.record, at: change.time, isCompacted: change.isCompacted)
      if let version { try body(version) }
    }
  }
}

/// Selects records by their keys. A key that ends with a slash is a prefix.
private struct KeySelection {
  private static let slash = UInt8(ascii: "/")

  private let wanted: Set<ArraySlice<UInt8>>
  private let prefixLengths: [Int]

  init(_ keys: [Bytes]) {
    wanted = Set(keys.map { $0[...] })
    prefixLengths = Array(Set(keys.filter { $0.last == Self.slash }.map(\.count)))
  }

  /// Decodes a record, or returns nil if its key is not selected.
  func version(of record: SnapshotRecord, at time: WallTime?, isCompacted: Bool) throws
    -> RecordVersion?
  {
    let pair = try Mvccpb_KeyValue(serializedBytes: record.stored)
    let key = Bytes(pair.key)
    // A `StoredRecord` cannot show that this key came too late to make the store a mirror's copy.
    if key == MirrorKeys.state, pair.createRevision > MirrorKeys.firstRevision.rawValue {
      return nil
    }

    let isBelowPrefix = prefixLengths.contains {
      $0 < key.count && key[$0 - 1] == Self.slash && wanted.contains(key[..<$0])
    }
    guard isBelowPrefix || wanted.contains(key[...]) else { return nil }

    let found = StoredRecord(key: key, value: Bytes(pair.value), modRevision: record.revision.main)
    return RecordVersion(
      found, number: pair.version, isCompacted: isCompacted, seconds: time?.seconds,
      author: record.author)
  }
}

extension RestorePoint {
  package init(_ moment: PastMoment?) {
    switch moment {
    case nil: self = .latest
    case .revision(let revision): self = .revision(revision)
    case .time(let time, _): self = .time(WallTime(nanoseconds: time.saturatingNanoseconds))
    }
  }
}
