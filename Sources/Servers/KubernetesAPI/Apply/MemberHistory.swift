internal import KeelsonAPIMachinery
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// A member's history, with the values as they are stored. Reads block, so use it on the `ApplyExecutor`.
struct MemberHistory: RecordHistory {
  let store: MemberObjectStore

  private var member: Member { store.context.member }
  private static let slash = UInt8(ascii: "/")

  func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) throws -> Revision {
    let compacted = member.store.compactedRevision
    func pass(_ record: Record) throws {
      let isCompacted = record.revision.main <= compacted
      try body(
        RecordVersion(
          StoredRecord(record), number: record.version, isCompacted: isCompacted,
          author: member.author(of: record.revision.main)))
    }
    if compacted != .zero { try forEach(at: keys, revision: compacted, pass) }
    try forEach(.written(after: compacted, through: member.store.completeRevision), of: keys, pass)
    return compacted
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) throws {
    let scope = Self.range(prefix)
    var next = revisions.lowerBound
    while next <= revisions.upperBound {
      try store.checkIsRunning()
      let slice = try member.changes(from: next, through: revisions.upperBound)
      for event in slice.events where scope.contains(event.record.key) {
        body(StoredRecord(event.record))
      }
      next = max(next, slice.through).next
    }
  }

  func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) throws -> Revision {
    let current = member.store.completeRevision
    let end = min(current, last ?? current)
    try forEach(.written(after: start, through: end), of: keys) {
      let record = StoredRecord($0)
      if isWanted(record) {
        try body(record, member.author(of: record.modRevision))
      }
    }
    return end
  }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool) throws
    -> [StoredRecord]
  {
    var records: [StoredRecord] = []
    try forEach(at: keys, revision: revision ?? member.store.completeRevision) {
      let record = StoredRecord($0)
      if isWanted(record) { records.append(record) }
    }
    return records
  }

  func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) throws -> [StoredRecord] {
    var records: [StoredRecord] = []
    try forEach(.replaced(since: revision), of: keys) {
      let record = StoredRecord($0)
      if isWanted(record) { records.append(record) }
    }
    return records
  }

  func revision(at moment: PastMoment) throws -> Revision? { try member.revision(at: moment) }

  func hasTime(of revision: Revision) -> Bool { member.time(of: revision) != nil }

  private static func range(_ key: Bytes) -> KeyRange {
    key.last == slash ? .prefix(key) : KeyRange(key)
  }

  private func forEach(at keys: [Bytes], revision: Revision, _ body: (Record) throws -> Void) throws
  {
    for key in keys {
      var range = RangeOperation(Self.range(key))
      range.revision = revision
      var cursor: RangeCursor
      do { cursor = try member.store.cursor(range) } catch { throw APIError(reading: error) }
      while true {
        try store.checkIsRunning()
        let chunk: RangeCursor.Chunk
        do {
          chunk = try cursor.read(
            maxRecords: ChunkLimits.records, maxBytes: MemberObjectStore.pageBytes)
        } catch { throw APIError(reading: error) }
        try chunk.records.forEach(body)
        if chunk.summary != nil { break }
      }
    }
  }

  private func forEach(_ kind: VersionQuery.Kind, of keys: [Bytes], _ body: (Record) throws -> Void)
    throws
  {
    for key in KeyScope(keys).keys {
      var query = VersionQuery(kind, of: Self.range(key))
      while true {
        try store.checkIsRunning()
        let page = try member.versions(query)
        try page.records.forEach(body)
        guard page.hasMore, let last = page.records.last else { break }
        query.keys.key = last.key
        query.resumed = last.revision.main
      }
    }
  }
}

extension Member {
  /// Returns the revision of a moment, or nil if it is compacted.
  func revision(at moment: PastMoment) throws(APIError) -> Revision? {
    let found: Revision? =
      switch moment {
      case .revision(let revision): revision
      case .time(let time, _): revision(at: WallTime(nanoseconds: time.saturatingNanoseconds))
      }
    guard let found, found >= store.compactedRevision else { return nil }
    guard found <= store.currentRevision else {
      throw .badRequest(
        "revision \(found) is in the future; give a lower one. 'history --since 1h' shows recent ones"
      )
    }
    return found
  }

  /// May block.
  func author(of revision: Revision) throws(APIError) -> ChangeAuthor? {
    do { return try store.author(of: revision) } catch { throw APIError(reading: error) }
  }

  /// May block.
  func versions(_ query: VersionQuery) throws(APIError) -> (records: [Record], hasMore: Bool) {
    do { return try store.versions(query) } catch { throw APIError(reading: error) }
  }

  /// Returns the next few transactions of a range of revisions. May block.
  func changes(from first: Revision, through last: Revision) throws(APIError) -> WatchEventSlice {
    do { return try store.historyEvents(from: first, through: last, maxEvents: 32) } catch {
      throw APIError(reading: error)
    }
  }
}
