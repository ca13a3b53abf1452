internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Follows the records of one tree, and finds the revisions that it cannot show.
///
/// Pages have no checksums, but etcd's history has rules. After the compacted revision, it has every
/// revision, and each deletion or update follows a record of its key. Before it, each key has one record.
struct TreeReading {
  /// The tree's last revision; nil if its end is damaged.
  private(set) var revision: Int64? = 1
  private(set) var damage: [String] = []

  private let compacted: Int64
  private let finishedCompaction: Int64
  private var last: Int64 = 1
  private var missing = RangeSet<Int64>()
  /// Hashes, because another copy of each key would double the memory.
  private var keys: Set<Int> = []
  /// Whether a stale page has led into an earlier state of the tree, at a place that is unknown.
  private var isMixed = false

  init(_ tree: BoltSalvage.Tree) {
    compacted = tree.state.compacted.rawValue
    finishedCompaction = tree.finishedCompaction.rawValue
  }

  /// Whether the presence of a record in the tree says that it was alive.
  var isTrusted: Bool { !isMixed }

  var shown: RangeSet<Int64> {
    isMixed ? RangeSet() : RangeSet(1..<last + 1).subtracting(missing)
  }

  /// Returns the record of a finding, unless it is damaged.
  mutating func take(_ finding: BoltSalvage.Finding)
    -> (record: SnapshotRecord, pair: StoredPair, place: BoltSalvage.Place)?
  {
    switch finding {
    case .damage(let first, let end, let reason):
      // A revision with several records can straddle two pages.
      let upper = end.map { min($0.main.rawValue, RescueLimits.revisionMax) + ($0.sub > 0 ? 1 : 0) }
      lose(from: first?.main.rawValue ?? 1, before: upper, reason)
      return nil
    case .record(let record, let place):
      if record.isRevisionBump, record.revision.main.rawValue <= compacted {
        last = max(last, min(record.revision.main.rawValue, RescueLimits.revisionMax))
        return nil
      }
      guard let pair = StoredPair(record) else {
        // Its own revision may be the damaged part, so the loss ends at the next record.
        let first = record.revision.sub > 0 ? last : last + 1
        lose(from: first, before: nil, "a record after revision \(last) is damaged")
        return nil
      }
      return follow(record, pair) ? (record, pair, place) : nil
    }
  }

  mutating func finish() {
    // kube-apiserver always writes after the revision that it compacts.
    if revision != nil, last < compacted {
      mix("it ends at revision \(last), before its compaction")
    }
    revision = revision == nil || isMixed ? nil : last
  }

  private mutating func follow(_ record: SnapshotRecord, _ pair: StoredPair) -> Bool {
    let current = record.revision.main.rawValue
    if revision == nil {
      // The damage ends here after all.
      let end = record.revision.sub > 0 ? current + 1 : current
      missing.remove(contentsOf: max(end, last + 1)..<Int64.max)
      revision = current
    }
    let gap = last + 1..<max(current, last + 1)
    let isExplained = RangeSet(gap.clamped(to: min(compacted, current) + 1..<Int64.max))
      .isSubset(of: missing)
    if !isExplained {
      lose(from: last + 1, before: current, "it lacks the revisions after \(last)")
    }
    last = max(last, current)

    let isFirst = keys.insert(pair.key.hashValue).inserted
    if !isFirst, current <= finishedCompaction {
      mix("revision \(current) has a key twice that should be compacted")
    }
    let needsPredecessor = current > compacted && (record.isTombstone || pair.number > 1)
    guard needsPredecessor, isFirst, missing.isEmpty else { return true }
    lose(from: 1, before: current + 1, "the key of revision \(current) has no earlier version")
    return !record.isTombstone
  }

  /// - Parameter end: nil if nothing after it is known yet.
  private mutating func lose(from first: Int64, before end: Int64?, _ reason: String) {
    let start = min(max(first, 1), RescueLimits.revisionMax)
    missing.insert(contentsOf: start..<max(start + 1, end ?? .max))
    if end == nil {
      revision = nil
    }
    note(reason)
  }

  private mutating func mix(_ reason: String) {
    if !exchange(&isMixed, with: true) {
      note(reason)
    }
  }

  private mutating func note(_ reason: String) {
    if damage.count < SnapshotLimits.reportedDamage {
      damage.append(reason)
    }
  }
}
