internal import Archive
internal import Encryption
internal import EtcdProtocol
internal import KeelsonClient
internal import ObjectRecovery
internal import Primitives
internal import Serialization
internal import SnapshotFile
internal import SwiftProtobuf

private let slash = UInt8(ascii: "/")

/// The history of a running store since its last compaction.
struct StoreHistoryStates: PastStates {
  let client: StoreClient
  let isBackup = false

  func forEachVersion(of keys: [Bytes], _ body: (StoredRecord) -> Void) async throws {
    for key in keys {
      let last = try await client.range(RangeRequest(.key(key))).header.revision
      do { try await follow(key, from: Revision(1), to: last, body) } catch let error
        as KeelsonError where error.code == .compacted
      {
        _ = try await records(at: [key], revision: error.compactRevision) {
          body($0)
          return false
        }
        try await follow(key, from: error.compactRevision.next, to: last, body)
      }
    }
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await follow(prefix, from: revisions.lowerBound, to: revisions.upperBound, body)
  }

  private func follow(
    _ key: Bytes, from first: Revision, to last: Revision, _ body: (StoredRecord) -> Void
  ) async throws {
    if first > last { return }
    var request = WatchRequest(key.last == slash ? .prefix(key) : .key(key), startRevision: first)
    request.announcesCreation = true
    let watch = client.watch(request)
    for try await response in watch {
      if response.isProgress, response.header.revision >= last { return }
      for event in response.events {
        if event.record.modRevision > last { return }
        body(StoredRecord(event.record))
      }
      // Only a progress notification shows that no more events follow.
      await watch.requestProgress()
    }
  }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool)
    async throws -> [StoredRecord]
  {
    let (store, revision) = (KeelsonStore(client, .none), revision ?? .zero)
    var records: [StoredRecord] = []
    for key in keys {
      guard key.last == slash else {
        if let record = try await store.record(key, revision: revision), isWanted(record) {
          records.append(record)
        }
        continue
      }
      try await store.forEach(below: key, at: revision) { if isWanted($0) { records.append($0) } }
    }
    return records
  }
}

/// The states in a snapshot file or an archive. Each call reads all records, and holds only the wanted ones.
struct BackupStates: PastStates {
  let records: SnapshotHash.Records
  let isBackup = true

  func forEachVersion(of keys: [Bytes], _ body: (StoredRecord) -> Void) throws {
    try scan(keys, through: nil, body)
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) throws {
    try scan([prefix], through: revisions.upperBound) {
      if revisions.contains($0.modRevision) { body($0) }
    }
  }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool) throws
    -> [StoredRecord]
  {
    var newest: [Bytes: StoredRecord] = [:]
    try scan(keys, through: revision) {
      newest[$0.key] = !$0.value.isEmpty && isWanted($0) ? $0 : nil
    }
    return Array(newest.values)
  }

  private func scan(_ keys: [Bytes], through last: Revision?, _ body: (StoredRecord) -> Void) throws
  {
    let (wanted, lengths) = (
      Set(keys.map { $0[...] }), Array(Set(keys.filter { $0.last == slash }.map(\.count)))
    )
    try records { record in
      if let last, record.revision.main > last { return false }
      let pair = try Mvccpb_KeyValue(serializedBytes: record.stored)
      let key = Bytes(pair.key)
      if wanted.contains(key[...])
        || lengths.contains(where: {
          $0 < key.count && key[$0 - 1] == slash && wanted.contains(key[..<$0])
        })
      {
        body(StoredRecord(key: key, value: Bytes(pair.value), modRevision: record.revision.main))
      }
      return true
    }
  }
}

/// Earlier states with their values decrypted.
struct DecryptedStates<Base: PastStates>: PastStates {
  private let base: Base
  private let keys: EncryptionKeys

  init(_ base: Base, _ keys: EncryptionKeys) { (self.base, self.keys) = (base, keys) }

  var isBackup: Bool { base.isBackup }

  func forEachVersion(of wanted: [Bytes], _ body: (StoredRecord) -> Void) async throws {
    try await base.forEachVersion(of: wanted.map(keys.prefix.stored)) { body(keys.readable($0)) }
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) async throws {
    try await base.forEachChange(below: keys.prefix.stored(prefix), in: revisions) {
      body(keys.readable($0))
    }
  }

  func records(at wanted: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool)
    async throws -> [StoredRecord]
  {
    try await base.records(at: wanted.map(keys.prefix.stored), revision: revision) {
      isWanted(keys.readable($0))
    }.map(
      keys.readable)
  }
}

extension BackupStates {
  init(_ plan: RestorePlan, in archive: Archive) {
    self.init { body in
      let reader = ArchiveReader(plan, in: archive)
      while let record = try reader.next(), try body(record) {}
    }
  }
}
