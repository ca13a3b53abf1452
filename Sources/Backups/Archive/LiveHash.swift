internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// The sum of the CRC-32C of each live key's record. Unlike etcd's HashKV, it does not depend on compaction.
struct LiveHash {
  /// By a 64-bit hash of the key, to save memory.
  private var checksums: [Int: UInt32] = [:]

  var value: UInt32 { checksums.values.reduce(0, &+) }

  mutating func add(_ record: SnapshotRecord) {
    checksums[record.storeKey.hashValue] = record.isTombstone ? nil : CRC32C.checksum(record.stored)
  }
}

extension SnapshotRecord {
  /// The key in the store. An undecodable record has the empty key, so that it stays and a restore reports it.
  var storeKey: Bytes { (try? Record.decode(revision: revision, stored: stored))?.key ?? [] }
}

extension ArchiveReader {
  /// Reads all records, and returns their `LiveHash`.
  package func liveHash() throws -> UInt32 {
    var hash = LiveHash()
    while let record = try next() { hash.add(record) }
    return hash.value
  }
}
