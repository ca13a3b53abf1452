internal import KeelsonPrimitives

/// The revisions, without the values, of one key's older versions that compaction has not dropped.
///
/// All records of a key share one history, which excludes the newest record. Only the store accesses it, under its
/// lock.
public final class KeyHistory: @unchecked Sendable {
  /// One older version, in 16 bytes.
  struct Version {
    let main: Int64
    /// The sub-revision, with the top bit set for a tombstone.
    private let packed: UInt32
    /// The size of the encoded record.
    let byteCount: Int32

    init(_ record: Record) {
      let revision = record.revision
      invariant(
        revision.sub >= 0 && revision.sub < 1 << 31,
        "a transaction made \(revision.sub) writes")
      main = revision.main.rawValue
      packed = UInt32(revision.sub) | (record.isTombstone ? 1 << 31 : 0)
      byteCount = Int32(record.byteCount)
    }

    var isTombstone: Bool { packed >> 31 != 0 }
    var revision: SubRevision {
      SubRevision(main: Revision(main), sub: Int64(packed & 0x7FFF_FFFF))
    }
    /// The size in the engine, including the engine key.
    var storedBytes: Int64 { StoreLayout.byteCount(revision, stored: Int(byteCount)) }
  }

  private var versions: [Version] = []
  private var head = 0
  /// The number of tombstones that `removeTombstone` removed early. Each makes one `removeSuperseded` call a no-op.
  private var skips = 0
  /// The counters of the key's groups, which include these versions.
  private var counters: [HistoryCounter] = []

  init() {}

  var count: Int { versions.count - head }

  var first: Version? { head < versions.count ? versions[head] : nil }

  /// Adds the version that has just been superseded.
  func append(_ version: Version) {
    versions.append(version)
    addToCounters(version.storedBytes)
  }

  /// Counts the versions in other groups. Cost: O(n).
  func move(to others: [HistoryCounter]) {
    let bytes = logicalBytes
    addToCounters(-bytes)
    counters = others
    addToCounters(bytes)
  }

  private func addToCounters(_ bytes: Int64) {
    for counter in counters { counter.bytes += bytes }
  }

  /// Returns the newest version at or below a revision. Cost: O(log n).
  func newest(atOrBelow revision: Revision) -> Version? {
    let newer = (head..<versions.count).partitioningIndex { versions[$0].main > revision.rawValue }
    return newer > head ? versions[newer - 1] : nil
  }

  /// Returns the versions after a revision, oldest first. Cost: O(log n).
  func versions(after revision: Revision) -> ArraySlice<Version> {
    versions[(head..<versions.count).partitioningIndex { versions[$0].main > revision.rawValue }...]
  }

  /// Returns the newest version before a sub-revision. Cost: O(log n).
  func newest(before revision: SubRevision) -> Version? {
    let newer = (head..<versions.count).partitioningIndex { versions[$0].revision >= revision }
    return newer > head ? versions[newer - 1] : nil
  }

  /// Removes the oldest version, whose successor is at or below the compacted revision. Nil if it was already removed.
  func removeSuperseded() -> Version? {
    if skips > 0 {
      skips -= 1
      return nil
    }
    return removeFirst()
  }

  /// Removes the oldest version, a tombstone, before the compacted revision has reached its successor.
  func removeTombstone() -> Version {
    skips += 1
    return removeFirst()
  }

  private func removeFirst() -> Version {
    invariant(head < versions.count, "a key's history is shorter than what supersedes it")
    let version = versions[head]
    addToCounters(-version.storedBytes)
    head += 1
    if head == versions.count {
      versions = []
      head = 0
    } else if head >= 32, head * 2 >= versions.count {
      versions.removeFirst(head)
      head = 0
    }
    return version
  }

  /// The total size of the versions in the engine.
  var logicalBytes: Int64 {
    versions[head...].reduce(0) { $0 + $1.storedBytes }
  }

  /// Traps unless the versions ascend and all precede `newest`.
  func checkInvariants(newest: SubRevision) {
    var last: SubRevision?
    for version in versions[head...] {
      if let last {
        invariant(last < version.revision, "history goes from \(last) to \(version.revision)")
      }
      last = version.revision
    }
    if let last { invariant(last < newest, "history reaches \(last), newest is \(newest)") }
  }
}
