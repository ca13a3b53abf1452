internal import Primitives

/// What the newest versions of all keys take in memory.
struct RecordMemoryUsage: Equatable, Sendable {
  /// Bytes, about; without the index.
  private(set) var bytes = 0
  /// Those whose value is in the engine alone.
  private(set) var withoutValue = 0
  /// The stored size of those that are not tombstones, counted as `Store.logicalBytes` is.
  private(set) var liveBytes: Int64 = 0

  mutating func add(_ record: Record) {
    bytes += record.memoryBytes
    if record.lacksValue { withoutValue += 1 }
    liveBytes += Self.liveBytes(of: record)
  }

  mutating func remove(_ record: Record) {
    bytes -= record.memoryBytes
    if record.lacksValue { withoutValue -= 1 }
    liveBytes -= Self.liveBytes(of: record)
  }

  private static func liveBytes(of record: Record) -> Int64 {
    record.isTombstone ? 0 : StoreLayout.byteCount(record.revision, stored: record.byteCount)
  }

  mutating func replace(_ old: Record?, by new: Record) {
    if let old { remove(old) }
    add(new)
  }

  static func += (left: inout RecordMemoryUsage, right: RecordMemoryUsage) {
    left.bytes += right.bytes
    left.withoutValue += right.withoutValue
    left.liveBytes += right.liveBytes
  }
}
