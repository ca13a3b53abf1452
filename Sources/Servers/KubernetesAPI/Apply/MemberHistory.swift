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
    try follow(keys, from: compacted.next, to: member.store.completeRevision, pass)
    return compacted
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) throws {
    try follow([prefix], from: revisions.lowerBound, to: revisions.upperBound) {
      body(StoredRecord($0))
    }
  }

  func forEachWrite(
    below prefix: Bytes, after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) throws -> Revision {
    let current = member.store.completeRevision
    let end = min(current, last ?? current)
    try follow([prefix], from: start.next, to: end) {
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

  func revision(at moment: PastMoment) throws -> Revision? { try member.revision(at: moment) }

  private func forEach(at keys: [Bytes], revision: Revision, _ body: (Record) throws -> Void) throws
  {
    for key in keys {
      var page = RangeOperation(key.last == Self.slash ? .prefix(key) : KeyRange(key))
      (page.revision, page.limit) = (revision, Int64(KubernetesLimits.inspectionItems))
      while true {
        try store.checkIsRunning()
        let found: RangeResult
        do { found = try member.store.range(page) } catch { throw APIError(reading: error) }
        try found.records.forEach(body)
        guard found.more, let last = found.records.last else { break }
        page.keys.key = last.key + [0]
      }
    }
  }

  private func follow(
    _ keys: [Bytes], from first: Revision, to last: Revision, _ body: (Record) throws -> Void
  ) throws {
    let (exact, prefixes) = (Set(keys), keys.filter { $0.last == Self.slash })
    var next = first
    while next <= last {
      try store.checkIsRunning()
      let slice = try member.changes(from: next, through: last)
      for event in slice.events
      where exact.contains(event.record.key) || prefixes.contains(where: event.record.isBelow) {
        try body(event.record)
      }
      next = max(next, slice.through).next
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

  /// Returns the next few transactions of a range of revisions. May block.
  func changes(from first: Revision, through last: Revision) throws(APIError) -> WatchEventSlice {
    do { return try store.historyEvents(from: first, through: last, maxEvents: 32) } catch {
      throw APIError(reading: error)
    }
  }
}
