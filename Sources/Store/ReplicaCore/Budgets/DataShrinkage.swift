/// How far the live data has shrunk since the last compaction, according to samples of its size.
package struct DataShrinkage: Sendable {
  private let peakBytes: Int64
  private let largestFall: Int64
  /// The smallest size since the last sample, which a quick recovery would hide from the next one.
  package private(set) var lowestBytes = Int64.max

  package init(peakBytes: Int64 = 0, largestFall: Int64 = 0) {
    self.peakBytes = peakBytes
    self.largestFall = largestFall
  }

  mutating func note(liveBytes: Int64) {
    lowestBytes = min(lowestBytes, liveBytes)
  }

  /// Returns how much history is kept beyond its budget. Deleted data needs no new space, so it does not
  /// count. Neither does as much again, for tombstones and for the versions with a deletionTimestamp,
  /// while the store stays within five quarters of the quota.
  /// - Parameter live: the current size, which makes a deletion count before the next sample.
  package func deletionAllowance(live: Int64, quota: Int64) -> Int64 {
    let fall = max(largestFall, peakBytes - min(live, lowestBytes))
    return max(0, min(2 * fall, quota - live))
  }
}
