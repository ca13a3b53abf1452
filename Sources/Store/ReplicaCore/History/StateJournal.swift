internal import DequeModule
internal import KeelsonEngine
internal import KeelsonPrimitives

/// The recent changes of leases, users and roles, from which a backup archive continues after a restart or a leader
/// change (ADR 19).
///
/// Only members that may write an archive keep one. In the engine's meta table, `replica/journal/` holds the log index after
/// which the journal is complete, and `replica/journal/INDEX` each entry. Indexes are 64 bits, big-endian.
struct StateJournal: Sendable {
  private static let prefix = Bytes("replica/journal/".utf8)

  /// Every change after this log index is in `entries`.
  private var start: LogIndex
  private var entries = Deque<JournalEntry>()
  /// The encoded size of `entries`.
  private var byteCount = 0

  /// Loads the journal, or starts one at `applied`. If `isKept` is false, it deletes the stored one instead, which would
  /// become incomplete, and returns nil.
  init?(
    _ engine: any Engine, applied: LogIndex, isKept: Bool, into batch: inout EngineBatch
  ) throws(ReplicaError) {
    var rows: [(key: Bytes, value: Bytes)] = []
    do throws(EngineError) {
      try engine.scan(.meta, from: Self.prefix, to: KeyRange.prefix(Self.prefix).end) {
        rows.append(($0, $1))
        return true
      }
    } catch { throw .engine("\(error)") }
    guard isKept else {
      for row in rows { batch.delete(.meta, key: row.key) }
      return nil
    }
    start = applied
    do throws(DecodingError) {
      for row in rows {
        var reader = ByteReader(row.value)
        if row.key == Self.prefix {
          start = LogIndex(try reader.readBigEndian())
        } else {
          entries.append(try JournalEntry(decoding: row.value))
          byteCount += row.value.count
        }
      }
    } catch { throw .unreadableClusterState }
    if rows.isEmpty { batch.put(.meta, key: Self.prefix, value: Self.encoded(start)) }
  }

  /// Returns up to `limit` entries after a log index, or nil if some of them have been dropped.
  func entries(after index: LogIndex, limit: Int) -> [JournalEntry]? {
    guard index >= start else { return nil }
    let first = entries.lastIndex { $0.index <= index }.map { $0 + 1 } ?? 0
    return Array(entries[first...].prefix(limit))
  }

  mutating func append(_ entry: JournalEntry, into batch: inout EngineBatch) {
    let encoded = entry.encoded
    entries.append(entry)
    byteCount += encoded.count
    batch.put(.meta, key: Self.prefix + Self.encoded(entry.index), value: encoded)
    while byteCount > ReplicaLimits.journalBytes, let oldest = entries.popFirst() {
      byteCount -= oldest.encoded.count
      start = oldest.index
      batch.delete(.meta, key: Self.prefix + Self.encoded(start))
      batch.put(.meta, key: Self.prefix, value: Self.encoded(start))
    }
  }

  private static func encoded(_ index: LogIndex) -> Bytes {
    var writer = ByteWriter(capacity: 8)
    writer.appendBigEndian(index.rawValue)
    return writer.bytes
  }
}
