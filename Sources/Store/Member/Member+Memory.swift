internal import CKeelsonFutex
internal import KeelsonEngine
internal import KeelsonMVCC
package import KeelsonMemory
internal import Synchronization

extension Member {
  /// The memory that the requests of both APIs share.
  package var memory: MemoryBudget { configuration.requestMemory }

  /// The bytes in each of the store's caches and buffers. They fill up to a bound, and then stay.
  package var cacheSizes: [(name: String, bytes: Int)] {
    let sizes = store.statistics
    let engine = (store.engine as? RocksEngine)?.statistics
    return [
      ("recent_changes", sizes.recentRecordBytes), ("unwritten_changes", sizes.unwrittenBytes),
      ("engine_blocks", Int(engine?.blockCacheBytes ?? 0)),
      ("engine_memtables", Int(engine?.memtableBytes ?? 0)),
    ]
  }
}

/// What malloc has handed out, and what it keeps for later.
package struct HeapUsage: Sendable {
  package var liveBytes = 0
  package var freeBytes = 0

  private static let last = Mutex((usage: HeapUsage(), expiry: ContinuousClock.now))
  /// A measurement delays allocations, so it is reused for this many times its duration.
  private static let reusePerDuration = 1_000

  package static var current: HeapUsage {
    last.withLock { last in
      let begin = ContinuousClock.now
      if begin < last.expiry { return last.usage }

      var (live, unused) = (0, 0)
      unsafe keelson_heap_usage(&live, &unused)
      last.usage = HeapUsage(liveBytes: live, freeBytes: unused)
      last.expiry = begin + (.now - begin) * reusePerDuration
      return last.usage
    }
  }
}
