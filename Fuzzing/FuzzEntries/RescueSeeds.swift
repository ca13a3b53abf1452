internal import KeelsonEtcdRescue
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// The files of an etcd: the length of its log in two bytes, that log, and its database.
enum RescueSeeds {
  static let all: [Bytes] = SnapshotSeeds.all.map {
    [UInt8(log.count >> 8), UInt8(log.count & 0xFF)] + log + $0
  }

  /// A rescue fails, or gives a snapshot that can be read whole.
  static func run(_ bytes: Bytes) {
    guard bytes.count >= 2 else { return }
    let end = min(bytes.count, 2 + Int(bytes[0]) << 8 + Int(bytes[1]))
    guard
      let member = try? DirectorySalvage(
        database: Bytes(bytes[end...]), log: [Bytes(bytes[2..<end])]),
      let rescue = try? Rescue([member], snapshot: nil, Rescue.Wishes())
    else { return }

    var count = 0
    do {
      var file: Bytes = []
      try rescue.writer().write { file += $0 }
      try SnapshotReader(BytesAccess(file)).forEachRecord { _ in
        count += 1
        return true
      }
    } catch { fatalError("a rescue's snapshot is invalid: \(error)") }
    invariant(count == rescue.report.keyCount, "the snapshot has \(count) keys")
  }

  /// Puts around the index of the snapshots, in `walpb.Record` frames.
  private static let log: Bytes = {
    var frames = ByteWriter()
    var checksum: UInt32 = 0
    for index in 998...1_003 as ClosedRange<UInt64> {
      var put = ByteWriter()
      put.appendBytesField(1, Bytes("/registry/pods/\(index % 4)".utf8))
      put.appendBytesField(2, Bytes(repeating: 7, count: 30))
      var request = ByteWriter()
      request.appendBytesField(4, put.bytes)
      var entry = ByteWriter()
      entry.appendVarintField(2, 3 as UInt64)
      entry.appendVarintField(3, index)
      entry.appendBytesField(4, request.bytes)

      checksum = CRC32C.checksum(entry.bytes, continuing: checksum)
      var record = ByteWriter()
      record.appendVarintField(1, 2 as UInt64)
      record.appendVarintField(2, UInt64(checksum))
      record.appendBytesField(3, entry.bytes)
      let padding = -record.count & 7
      frames.appendLittleEndian(
        UInt64(record.count) | UInt64(padding == 0 ? 0 : 0x80 | padding) << 56)
      frames.append(record.bytes + Bytes(repeating: 0, count: padding))
    }
    return frames.bytes + Bytes(repeating: 0, count: 64)
  }()
}
