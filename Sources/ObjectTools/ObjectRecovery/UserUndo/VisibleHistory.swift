package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// The part of a history that a user may read. What is derived from it cannot show anything else.
package struct VisibleHistory: RecordHistory {
  private let base: any RecordHistory
  package let scope: KeyScope
  /// The history seems to begin with the state at this revision.
  private let first: Revision

  /// - Parameter prefixes: those of the collections that the user may list.
  package init(_ base: any RecordHistory, of prefixes: [Bytes], from first: Revision) {
    self.base = base
    scope = KeyScope(prefixes)
    self.first = first
  }

  private func visible(_ keys: [Bytes]) -> [Bytes] {
    KeyScope(keys.filter(scope.covers) + scope.keys.filter(KeyScope(keys).covers)).keys
  }

  package func reach() async throws -> HistoryReach { try await base.reach() }

  package func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) async throws
    -> Revision
  {
    let compacted = try await base.forEachVersion(of: visible(keys)) {
      if $0.record.modRevision > first {
        try body($0)
      }
    }
    return max(compacted, first)
  }

  package func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await base.forEachChange(below: prefix, in: revisions) {
      if $0.modRevision > first, scope.covers($0.key) {
        body($0)
      }
    }
  }

  package func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) async throws -> Revision {
    try await base.forEachWrite(
      of: visible(keys), after: max(start, first), through: last.map { max($0, first) },
      where: isWanted, body: body)
  }

  package func records(
    at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  )
    async throws -> [StoredRecord]
  {
    try await base.records(
      at: visible(keys), revision: revision.map { max($0, first) }, where: isWanted)
  }

  package func replacedRecords(
    at keys: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    try await base.replacedRecords(at: visible(keys), since: max(revision, first), where: isWanted)
  }

  package func revision(at moment: PastMoment) async throws -> Revision? {
    if let revision = try await base.revision(at: moment) { return max(revision, first) }
    // The moment is compacted, but all that the user may see can still be there.
    guard first > .zero, try await base.hasTime(of: first) else { return nil }
    return try await base.revision(at: .revision(first))
  }
}
