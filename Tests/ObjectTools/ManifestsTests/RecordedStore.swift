import KeelsonPrimitives
import KeelsonRegistry
import KeelsonSerialization
import KeelsonStoredObjects

/// A `FakeStore` that can be read in the past, as far as a test has noted the versions of one key.
struct RecordedStore: WritableObjectStore, RecordHistory {
  let base: FakeStore
  let key: Bytes
  private var versions: [(record: StoredRecord, author: ChangeAuthor)] = []
  private var compacted = Revision.zero

  init(_ base: FakeStore, key: Bytes) {
    self.base = base
    self.key = key
  }

  mutating func noteWrite(by author: ChangeAuthor) async throws {
    versions += try await base.records(at: [key]).map { ($0, author) }
  }

  mutating func compact() { compacted = versions.last?.record.modRevision ?? .zero }

  func record(_ key: Bytes, revision: Revision) async throws(StoreFailure) -> StoredRecord? {
    if revision == .zero { return try await base.record(key, revision: revision) }
    return versions.last { $0.record.key == key && $0.record.modRevision <= revision }?.record
  }

  func records(prefix: Bytes, from key: Bytes, limit: Int, revision: Revision)
    async throws(StoreFailure) -> RecordPage
  {
    try await base.records(prefix: prefix, from: key, limit: limit, revision: revision)
  }

  func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord] {
    try await base.records(at: keys)
  }

  func commit(_ transaction: RecordTransaction) async throws(StoreFailure) -> WriteOutcome {
    try await base.commit(transaction)
  }

  // MARK: History

  func revision(at moment: PastMoment) -> Revision? {
    guard case .revision(let revision) = moment, revision >= compacted else { return nil }
    return revision
  }

  func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) throws -> Revision {
    for (index, version) in versions.enumerated() where version.record.modRevision >= compacted {
      try body(
        RecordVersion(
          version.record, number: Int64(index + 1),
          isCompacted: version.record.modRevision == compacted, author: version.author))
    }
    return compacted
  }

  private static let unsupported = SourceFailure("no test reads this")

  func reach() throws -> HistoryReach { throw Self.unsupported }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) throws { throw Self.unsupported }

  func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) throws -> Revision { throw Self.unsupported }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool) throws
    -> [StoredRecord]
  { throw Self.unsupported }
}
