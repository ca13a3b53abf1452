internal import KeelsonPrimitives

/// The memory usage of the newest records of all keys.
struct RecordMemoryUsage: Equatable, Sendable {
  /// The approximate size of the records in memory, excluding the key index.
  private(set) var bytes = 0
  /// The number of records whose value has been evicted.
  private(set) var withoutValue = 0
  /// The stored size of the live records, counted like `Store.logicalBytes`.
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
