package import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonSnapshotFile
package import KeelsonStoredObjects

/// The history in a snapshot file or an archive. Each call reads all records, and holds only the wanted ones.
package struct BackupHistory: RecordHistory {
  /// Passes each record to a closure, with the time of its write if that is known, until it returns false.
  private let records: ((SnapshotRecord, WallTime?) throws -> Bool) throws -> Void
  /// Returns the compacted revision, and the users and roles.
  package let state: () throws -> SnapshotState
  let compacted: () throws -> Revision
  /// An archive's whole history, which also has the changes before the plan's full backup.
  package let archived: ArchiveHistory?
  /// Names the timelines that precede an archive's, and have changes after a point.
  package let earlierTimelines: (RestorePoint) throws -> String?

  /// - Parameter name: the snapshot's name for errors.
  package init(_ reader: SnapshotReader, named name: String) {
    func naming<Result>(_ body: () throws -> Result) throws -> Result {
      do { return try body() } catch let error as SnapshotError {
        throw SourceFailure("\(name): \(error)")
      }
    }
    records = { body in try naming { try reader.forEachRecord { try body($0, nil) } } }
    state = { try naming(reader.state) }
    compacted = { try naming(reader.state).compacted }
    archived = nil
    earlierTimelines = { _ in nil }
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
    earlierTimelines = { try archive.earlierTimelines(than: plan.base.timeline, since: $0) }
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
    let start = Revision(revisions.lowerBound.rawValue - 1)
    try scan([prefix], after: start, through: revisions.upperBound) { body($0.record) }
  }

  package func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) throws -> Revision {
    try scan(keys, after: start, through: last) {
      if isWanted($0.record) {
        try body($0.record, $0.author)
      }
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

  func lastRevision() throws -> Revision {
    max(try compacted(), try scan([], through: nil) { _ in })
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

  /// Returns the last revision that it has read.
  @discardableResult
  private func scan(
    _ keys: [Bytes], after start: Revision = .zero, through last: Revision?,
    compacted: Revision = .zero, _ body: (RecordVersion) throws -> Void
  ) throws -> Revision {
    let selection = KeySelection(keys)
    var reached = Revision.zero
    try records { record, time in
      let revision = record.revision.main
      if let last, revision > last { return false }
      reached = revision
      guard revision > start else { return true }

      if let version = try selection.version(
        of: record, at: time, isCompacted: revision <= compacted)
      {
        try body(version)
      }
      return true
    }
    return reached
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
///
/// A search skips nearly all records of a backup, so this looks at the key in place first.
private struct KeySelection {
  private static let slash = UInt8(ascii: "/")
  /// The tag of `mvccpb.KeyValue.key`.
  private static let keyTag: UInt8 = 1 << 3 | 2

  /// In order, and without the keys that a prefix among them covers.
  private var wanted: [Bytes] = []

  init(_ keys: [Bytes]) {
    for key in keys.sorted(by: { isOrdered($0, before: $1) })
    where wanted.last.map({ Self.covers($0, key[...]) }) != true {
      wanted.append(key)
    }
  }

  private static func covers(_ selector: Bytes, _ key: ArraySlice<UInt8>) -> Bool {
    selector.last == slash ? key.starts(with: selector) : key.elementsEqual(selector)
  }

  /// Only the last selector that does not come after a key can cover it.
  private func contains(_ key: ArraySlice<UInt8>) -> Bool {
    var range = wanted.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      let isBefore = key.lexicographicallyPrecedes(wanted[middle])
      range = isBefore ? range.lowerBound..<middle : middle + 1..<range.upperBound
    }
    return range.lowerBound > 0 && Self.covers(wanted[range.lowerBound - 1], key)
  }

  /// Whether a record starts with a key that is not selected. Every encoder puts the key first.
  private func skips(_ stored: Bytes) -> Bool {
    guard stored.first == Self.keyTag else { return false }
    var reader = ByteReader(stored, in: 1..<stored.count)
    guard let key = try? reader.readLengthDelimited() else { return false }
    return !contains(stored[key])
  }

  /// Decodes a record, or returns nil if its key is not selected.
  func version(of record: SnapshotRecord, at time: WallTime?, isCompacted: Bool) throws
    -> RecordVersion?
  {
    if skips(record.stored) { return nil }
    let pair = try Record.decode(revision: record.revision, stored: record.stored)
    // A `StoredRecord` cannot show that this key came too late to make the store a mirror's copy.
    let isLateState = pair.key == MirrorKeys.state && pair.createRevision > MirrorKeys.firstRevision
    guard contains(pair.key[...]), !isLateState else { return nil }

    let found = StoredRecord(key: pair.key, value: pair.value, modRevision: record.revision.main)
    return RecordVersion(
      found, number: pair.version, isCompacted: isCompacted,
      time: time.map { .nanoseconds($0.nanoseconds) }, author: record.author)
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
