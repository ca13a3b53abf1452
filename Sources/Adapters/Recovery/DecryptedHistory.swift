package import KeelsonEncryption
internal import KeelsonMemory
internal import KeelsonObjectRecovery
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// A history with its values decrypted, and its objects under `/registry/`.
package struct DecryptedHistory: RecordHistory {
  private let base: any RecordHistory
  private let keys: EncryptionKeys

  package init(_ base: any RecordHistory, _ keys: EncryptionKeys) {
    (self.base, self.keys) = (base, keys)
  }

  package func reach() async throws -> HistoryReach { try await base.reach() }

  @discardableResult
  package func forEachVersion(of wanted: [Bytes], _ body: (RecordVersion) throws -> Void)
    async throws -> Revision
  {
    try await base.forEachVersion(of: wanted.map(keys.prefix.stored)) {
      var version = $0
      version.record = keys.readable(version.record)
      try MemoryLedger.hold(found: version.record)
      try body(version)
    }
  }

  package func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await base.forEachChange(below: keys.prefix.stored(prefix), in: revisions) {
      body(keys.readable($0))
    }
  }

  package func forEachWrite(
    of wanted: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) async throws -> Revision {
    try await base.forEachWrite(of: wanted.map(keys.prefix.stored), after: start, through: last) {
      isWanted(keys.readable($0))
    } body: {
      try body(keys.readable($0), $1)
    }
  }

  package func records(
    at wanted: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    var found = Selection(keys: keys)
    let records = try await base.records(at: wanted.map(keys.prefix.stored), revision: revision) {
      found.takes($0, if: isWanted)
    }
    return try found.finish(consume records)
  }

  package func replacedRecords(
    at wanted: [Bytes], since revision: Revision, where isWanted: (StoredRecord) -> Bool
  ) async throws -> [StoredRecord] {
    var found = Selection(keys: keys)
    let records = try await base.replacedRecords(
      at: wanted.map(keys.prefix.stored), since: revision
    ) {
      found.takes($0, if: isWanted)
    }
    return try found.finish(consume records)
  }

  package func revision(at moment: PastMoment) async throws -> Revision? {
    try await base.revision(at: moment)
  }

  package func hasTime(of revision: Revision) async throws -> Bool {
    try await base.hasTime(of: revision)
  }
}

/// Selects the records of one read, for as long as there is memory for them.
private struct Selection {
  let keys: EncryptionKeys
  var shortage: MemoryShortage?

  mutating func takes(_ stored: StoredRecord, if isWanted: (StoredRecord) -> Bool) -> Bool {
    guard shortage == nil else { return false }
    let record = keys.readable(stored)
    guard isWanted(record) else { return false }
    do { try MemoryLedger.hold(found: record) } catch { shortage = error }
    return shortage == nil
  }

  /// Decrypts in place, so that no value is in memory both encrypted and in clear text for long.
  func finish(_ records: consuming [StoredRecord]) throws(MemoryShortage) -> [StoredRecord] {
    if let shortage { throw shortage }
    for index in records.indices {
      records[index] = keys.readable(records[index])
    }
    return records
  }
}

extension EncryptionKeys {
  /// Returns a value in clear text. One that cannot be decrypted stays as it is, and commands show it as encrypted.
  package func readable(_ value: Bytes, at key: Bytes) -> Bytes {
    Self.isEncrypted(value.span) ? (try? decrypt(value, at: key))?.value ?? value : value
  }

  /// Returns a stored record in clear text, with its key under `/registry/`.
  package func readable(_ record: StoredRecord) -> StoredRecord {
    StoredRecord(
      key: prefix.canonical(record.key), value: readable(record.value, at: record.key),
      modRevision: record.modRevision)
  }
}
