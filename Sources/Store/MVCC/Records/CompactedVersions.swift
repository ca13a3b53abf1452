internal import KeelsonEngine
internal import KeelsonPrimitives

/// Versions that compaction has dropped but the engine still stores, grouped by intervals of revisions.
///
/// The engine rewrites the files around a deleted key, so deletions accumulate here until an interval has enough to
/// justify that. This state is not persisted: after a restart, loading finds the versions superseded and drops them
/// again.
///
/// Therefore a tombstone must not be purged from the engine before the versions that it deleted, or the key would
/// reappear. Those versions were dropped earlier and have lower revisions.
struct CompactedVersions: Sendable {
  /// A batch of compacted versions from one revision interval that are purged from the engine together.
  struct Share: Sendable {
    /// The interval's revisions are `first..<end`.
    fileprivate let first: Int64
    let end: Int64
    /// The value of the logical clock `time` when compaction dropped the first of these versions.
    fileprivate let since: Int
    fileprivate let byteCount: Int64
    fileprivate let versions: [KeyHistory.Version]
    fileprivate let tombstones: [Tombstone]

    var count: Int { versions.count + tombstones.count }

    /// Calls `body` with each version in purge order, with tombstones last.
    func forEach<Failure: Error>(_ body: (KeyHistory.Version) throws(Failure) -> Void)
      throws(Failure)
    {
      for version in versions { try body(version) }
      for tombstone in tombstones { try body(tombstone.version) }
    }
  }

  /// A compacted tombstone, and the value of the logical clock `time` when it was dropped.
  fileprivate struct Tombstone: Sendable {
    let version: KeyHistory.Version
    let time: Int
  }

  private struct Interval: Sendable {
    /// The interval's first revision. The interval extends to the start of the next one.
    let first: Int64
    /// The approximate size of the interval in the engine.
    var bytes: Int64 = 0
    /// The versions that await purging, excluding tombstones.
    var versions: [KeyHistory.Version] = []
    var versionBytes: Int64 = 0
    /// The value of the logical clock `time` when the first of `versions` was dropped.
    var since = Int.max
    var tombstones: [Tombstone] = []
    var tombstoneBytes: Int64 = 0
    /// The values of the logical clock `time` when the first and last of `tombstones` were dropped.
    var tombstoneTimes = (first: Int.max, last: -1)

    var isEmpty: Bool { versions.isEmpty && tombstones.isEmpty }

    mutating func append(_ tombstone: Tombstone) {
      tombstones.append(tombstone)
      tombstoneBytes += tombstone.version.storedBytes
      tombstoneTimes.first = min(tombstoneTimes.first, tombstone.time)
      tombstoneTimes.last = max(tombstoneTimes.last, tombstone.time)
    }

    mutating func take(_ next: Interval) {
      bytes += next.bytes
      versions += next.versions
      versionBytes += next.versionBytes
      since = min(since, next.since)
      tombstones += next.tombstones
      tombstoneBytes += next.tombstoneBytes
      tombstoneTimes.first = min(tombstoneTimes.first, next.tombstoneTimes.first)
      tombstoneTimes.last = max(tombstoneTimes.last, next.tombstoneTimes.last)
    }
  }

  /// The target minimum size of an interval. Small intervals are merged up to twice this size.
  private let intervalBytes: Int64
  /// The revision intervals, in order. New writes go into the last one.
  private var intervals = [Interval(first: 0)]
  /// A logical clock that orders dropped versions. It advances each time a batch is removed for purging.
  private var time = 0
  /// The number of versions that await purging.
  private(set) var count = 0
  /// The size in the engine of the versions that await purging.
  private(set) var byteCount: Int64 = 0

  /// Creates an empty set whose intervals follow the engine's existing files.
  init(intervalBytes: Int64, parts: [ReclaimUnit] = []) {
    self.intervalBytes = intervalBytes
    for part in parts {
      if let revision = StoreLayout.revision(ofRecordKey: part.first) {
        endInterval(before: revision.main)
      }
      noteWritten(part.byteCount)
    }
  }

  /// Adds a version that has just been dropped. Cost: O(log n) in intervals.
  mutating func append(_ version: KeyHistory.Version) {
    insert(version, at: index(of: version.main), since: time)
  }

  private mutating func insert(_ version: KeyHistory.Version, at index: Int, since time: Int) {
    let bytes = version.storedBytes
    if version.isTombstone {
      intervals[index].append(Tombstone(version: version, time: time))
    } else {
      intervals[index].versions.append(version)
      intervals[index].versionBytes += bytes
      intervals[index].since = min(intervals[index].since, time)
    }
    count += 1
    byteCount += bytes
  }

  private func index(of revision: Int64) -> Int {
    intervals.indices.dropFirst().partitioningIndex { intervals[$0].first > revision } - 1
  }

  // MARK: Tracking the engine's files

  /// Adds the size of newly written records to the last revision interval.
  mutating func noteWritten(_ bytes: Int64) { intervals[intervals.count - 1].bytes += bytes }

  /// Records a file boundary: records before and from `revision` share a file only if they are rewritten together.
  mutating func endInterval(before revision: Revision) {
    let last = intervals[intervals.count - 1]
    if last.bytes < intervalBytes || revision.rawValue <= last.first { return }
    intervals.append(Interval(first: revision.rawValue))
    joinSmallIntervals()
  }

  /// Merges small adjacent intervals, so that their files are combined at the next rewrite.
  private mutating func joinSmallIntervals() {
    var index = 0
    // The last interval is still being written.
    while index + 2 < intervals.count {
      if intervals[index].bytes + intervals[index + 1].bytes > 2 * intervalBytes {
        index += 1
      } else {
        intervals[index].take(intervals.remove(at: index + 1))
      }
    }
  }

  // MARK: Choosing what to purge

  /// Removes and returns the compacted versions whose deletion reclaims the most disk space per rewritten byte.
  mutating func takeMostWorthwhile() -> Share? {
    var oldest: Int?
    var worst = (index: 0, worth: 0.0)
    var blocked = Int.max
    for (index, interval) in intervals.enumerated() {
      var bytes = interval.versionBytes
      if let last = interval.tombstones.last, last.time < blocked {
        bytes += interval.tombstoneBytes
      }
      blocked = min(blocked, interval.since)
      if bytes == 0 { continue }
      oldest = oldest ?? index
      // The constant term accounts for the fixed cost of creating files for a few deletions.
      let worth = Double(bytes) / Double(interval.bytes + intervalBytes / 2 + 1)
      if worth > worst.worth { worst = (index, worth) }
    }
    guard let oldest else { return nil }
    // If no interval is worth purging, a few older versions block the tombstones, so purge the oldest interval.
    let share = take(worst.worth < 0.125 ? oldest : worst.index)
    return share.count == 0 ? take(oldest) : share
  }

  /// Removes and returns the purgeable versions of the first interval that extends beyond `revision`.
  mutating func takeNext(after revision: Int64) -> Share? {
    for index in intervals.indices {
      if end(of: index) <= revision || intervals[index].isEmpty { continue }
      let share = take(index)
      if share.count > 0 { return share }
    }
    return nil
  }

  private func end(of index: Int) -> Int64 {
    index + 1 < intervals.count ? intervals[index + 1].first : .max
  }

  /// Removes and returns the purgeable versions of one interval. A tombstone must wait while earlier intervals have
  /// versions that were dropped no later than it. The store lock is held, so tombstones are examined one by one only if
  /// some, but not all, must wait.
  private mutating func take(_ index: Int) -> Share {
    let blocked = intervals[..<index].reduce(Int.max) { min($0, $1.since) }
    var interval = Interval(first: intervals[index].first)
    swap(&interval, &intervals[index])
    var rest = Interval(first: interval.first)
    var tombstones = interval.tombstones
    if interval.tombstoneTimes.first >= blocked {
      rest.tombstones = tombstones
      rest.tombstoneBytes = interval.tombstoneBytes
      rest.tombstoneTimes = interval.tombstoneTimes
      tombstones = []
    } else if interval.tombstoneTimes.last >= blocked {
      for tombstone in tombstones where tombstone.time >= blocked { rest.append(tombstone) }
      tombstones.removeAll { $0.time >= blocked }
    }
    let bytes = interval.versionBytes + interval.tombstoneBytes - rest.tombstoneBytes
    rest.bytes = max(0, interval.bytes - bytes)
    intervals[index] = rest
    let share = Share(
      first: interval.first, end: end(of: index), since: interval.since, byteCount: bytes,
      versions: interval.versions, tombstones: tombstones)
    count -= share.count
    byteCount -= bytes
    // Versions dropped from now on are newer than every pending tombstone.
    time += 1
    return share
  }

  /// Requeues compacted versions after the engine failed to delete them, even if some were deleted.
  mutating func putBack(_ share: Share) {
    let index = index(of: share.first)
    share.forEach { insert($0, at: index, since: $0.isTombstone ? time : share.since) }
    intervals[index].bytes += share.byteCount
  }

  /// Traps unless the intervals are sorted and the counters match them.
  func checkInvariants() {
    var counted: (versions: Int, bytes: Int64) = (0, 0)
    for (index, interval) in intervals.enumerated() {
      invariant(
        index == 0 || intervals[index - 1].first < interval.first,
        "an interval begins at \(interval.first), behind the next one")
      counted.versions += interval.versions.count + interval.tombstones.count
      counted.bytes += interval.versionBytes + interval.tombstoneBytes
    }
    invariant(
      counted == (count, byteCount),
      "\(counted) versions and bytes wait, counted \(count), \(byteCount)")
  }
}
