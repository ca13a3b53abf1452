internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// One history from two of the same timeline, such as the backups and the store.
struct JoinedHistory: RecordHistory {
  let older: any RecordHistory
  /// The last revision that is read from `older`. `newer` must not be compacted beyond it.
  let seam: Revision
  let newer: any RecordHistory

  func reach() async throws -> HistoryReach { try await older.reach() }

  func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) async throws
    -> Revision
  {
    let compacted = try await older.forEachVersion(of: keys) {
      if $0.record.modRevision <= seam { try body($0) }
    }
    let newerCompacted = try await newer.forEachVersion(of: keys) {
      if $0.record.modRevision > seam { try body($0) }
    }
    guard newerCompacted <= seam else {
      throw SourceFailure("the store's history was compacted during the search; try again")
    }
    return compacted
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    let first = revisions.lowerBound
    let last = revisions.upperBound
    if first <= seam {
      try await older.forEachChange(below: prefix, in: first...min(last, seam), body)
    }
    if last > seam {
      try await newer.forEachChange(below: prefix, in: max(first, seam.next)...last, body)
    }
  }

  func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) async throws -> Revision {
    let olderEnd = min(seam, last ?? seam)
    if start < olderEnd {
      _ = try await older.forEachWrite(
        of: keys, after: start, through: olderEnd, where: isWanted, body: body)
    }
    if last == olderEnd { return olderEnd }

    let end = try await newer.forEachWrite(
      of: keys, after: max(start, seam), through: last, where: isWanted, body: body)
    return max(seam, end)
  }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool)
    async throws -> [StoredRecord]
  {
    try await part(with: revision).records(at: keys, revision: revision, where: isWanted)
  }

  func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    // The older part does not know what has changed after it.
    guard revision > seam else {
      return try await older.records(at: keys, revision: revision, where: isWanted)
    }
    return try await newer.replacedRecords(at: keys, since: revision, where: isWanted)
  }

  func revision(at moment: PastMoment) async throws -> Revision? {
    if let revision = try await newer.revision(at: moment) { return revision }
    return try await older.revision(at: moment)
  }

  private func part(with revision: Revision?) -> any RecordHistory {
    revision.map { $0 <= seam } == true ? older : newer
  }
}
