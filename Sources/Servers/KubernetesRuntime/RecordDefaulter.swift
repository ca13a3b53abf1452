package import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonRegistry
package import KeelsonSerialization
internal import Synchronization

/// Applies `ReadDefaults` to the records of one store, and remembers which of them lack nothing.
///
/// Those are served from their stored bytes. A record that this member has planned is never checked,
/// and any other once. Nothing is persisted, so a new release checks with its own defaults.
package final class RecordDefaulter: Sendable {
  /// 64 consecutive revisions, at one position in their transactions.
  private struct Block: Hashable {
    let number: Int64
    let position: Int64

    init(_ revision: SubRevision) {
      number = revision.main.rawValue >> 6
      position = revision.sub
    }
  }

  /// The maximum number of blocks, which take 24 MiB. At the limit, all are forgotten.
  private static let blocksMax = 786_432
  /// The number of slots for the checksums of recent proposals.
  private static let proposalSlots = 4_096

  private let defaults: ReadDefaults
  /// A bit for each revision whose record is complete.
  private let complete = Mutex<[Block: UInt64]>([:])
  /// A watch can get a record before its writer learns the revision, so it is known by its checksum first.
  private let proposals = Mutex([UInt64](repeating: 0, count: proposalSlots))

  package init(_ defaults: ReadDefaults) { self.defaults = defaults }

  // MARK: Reads

  /// Returns whether a record is known to lack no default.
  package func isComplete(_ record: Record) -> Bool {
    record.isTombstone || complete.withLock { Self.contains(record.revision, in: $0) }
  }

  /// Returns a record in clear text with its defaults.
  package func completed(_ record: Record) -> Record {
    if isComplete(record) { return record }
    let key = record.key
    let stored = record.value
    switch isProposal(stored) ? .complete : defaults.apply(to: stored, at: key) {
    case .complete: noteComplete(record.revision)
    case .undecodable: break
    case .completed(let value, _): return record.replacing(key: key, value: value)
    }
    return record
  }

  package func completed(_ records: [Record]) -> [Record] {
    let areComplete = complete.withLock { blocks in
      records.allSatisfy { Self.contains($0.revision, in: blocks) }
    }
    return areComplete ? records : records.map(completed)
  }

  // MARK: Writes

  /// Completes the record that a write replaces, because a partial update copies some of its bytes.
  /// Returns false if it must stay incomplete, because it would change its form.
  package func complete(replaced record: inout StoredRecord) -> Bool {
    if isProposal(record.value) { return true }
    switch defaults.apply(to: record.value, at: record.key) {
    case .complete: return true
    case .undecodable: return false
    case .completed(let value, let keepsForm):
      if keepsForm { record.value = value }
      return keepsForm
    }
  }

  /// Notes a value that has got its defaults from the plan of a write.
  package func noteProposal(of value: Bytes) {
    let checksum = Self.checksum(value)
    proposals.withLock { $0[Self.slot(checksum)] = checksum }
  }

  package func noteComplete(_ revision: SubRevision) {
    complete.withLock { blocks in
      if blocks.count >= Self.blocksMax { blocks = [:] }
      blocks[Block(revision), default: 0] |= Self.bit(revision)
    }
  }

  private func isProposal(_ value: Bytes) -> Bool {
    let checksum = Self.checksum(value)
    return proposals.withLock { $0[Self.slot(checksum)] == checksum }
  }

  private static func contains(_ revision: SubRevision, in blocks: [Block: UInt64]) -> Bool {
    blocks[Block(revision), default: 0] & bit(revision) != 0
  }

  private static func bit(_ revision: SubRevision) -> UInt64 {
    1 << UInt64(revision.main.rawValue & 63)
  }

  private static func checksum(_ value: Bytes) -> UInt64 {
    UInt64(value.count) << 32 | UInt64(CRC32C.checksum(value))
  }

  private static func slot(_ checksum: UInt64) -> Int { Int(checksum % UInt64(proposalSlots)) }
}
