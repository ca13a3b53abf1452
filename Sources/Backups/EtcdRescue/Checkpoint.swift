internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// What the databases say about each key at the log index of the newest one.
struct Checkpoint {
  /// The state of one key.
  struct Verdict {
    /// Nil if the key does not exist, as far as the databases show.
    var version: KeyVersion?
    var doubt: RescueDoubt?
    /// The revision of its newest record.
    var revision: Int64 = 0
    /// Whether only an older snapshot has it.
    var isFromSnapshot = false
    /// Whether two members have it in the same form.
    var isVerified = false
    /// Whether a compaction may have erased its deletion from the trees.
    var needsLog = false
  }

  /// The revisions whose versions may be lost: no tree has shown them, and the log does not have them.
  let lost: RangeSet<Int64>
  /// The revisions that no tree has shown.
  let unshown: RangeSet<Int64>
  /// Up to here, a compaction has erased the traces of deletions. Later ones are only lost.
  let horizon: Int64

  private let stored: StoredVersions
  /// The revisions of which some write may be unknown, even one that was overwritten later.
  private let unseen: RangeSet<Int64>
  /// The same without the log.
  private let unseenInTrees: RangeSet<Int64>
  /// Returns whether a value can be what its key says.
  private let isIntact: (Bytes, KeyVersion) -> Bool

  /// - Parameter revision: that at the index; nil if it is unknown.
  /// - Parameter logged: the revision after which the log has all writes up to the index, if any.
  init(
    _ stored: StoredVersions, at revision: Int64?, logged: Int64?,
    isIntact: @escaping (Bytes, KeyVersion) -> Bool
  ) {
    self.stored = stored
    self.isIntact = isIntact
    // No write has the first revision.
    var unshown = RangeSet(2..<(revision.map { $0 + 1 } ?? .max))
    var unseen = unshown
    for tree in stored.trees {
      unshown.subtract(tree.shown)
      unseen.subtract(tree.shown.subtracting(RangeSet(0..<min(tree.compacted, .max - 1) + 1)))
    }
    self.unshown = unshown

    let inLog = logged.map { RangeSet($0 + 1..<Int64.max) } ?? RangeSet()
    lost = unshown.subtracting(inLog)
    unseenInTrees = unseen
    self.unseen = unseen.subtracting(inLog)
    horizon = stored.trees.filter { $0.member != nil }.map(\.compacted).max() ?? .max
  }

  /// - Parameter logged: the key's last version in the log, which settles a dispute between copies.
  func verdict(on key: Bytes, logged: KeyVersion? = nil) -> Verdict {
    guard let first = stored.newest[key] else { return Verdict() }
    let copies = [first] + stored.rivals[key, default: []]
    let confirmed = copies.first { $0.version.flatMap { logged?.hasContent(of: $0) } == true }
    let (copy, isDisputed) = choose(among: confirmed.map { [$0] } ?? copies, of: key)
    var verdict = Verdict(version: copy.version, revision: copy.revision)
    if copy.version == nil { return verdict }

    // Another form of the record shows as well that it was alive.
    let all = copies.reduce(0) { $0 | $1.trees }
    let holders = trees(in: all)
    verdict.isFromSnapshot = !holders.isEmpty && holders.allSatisfy { $0.member == nil }
    verdict.isVerified = votes(trees(in: copy.trees)) > 1
    verdict.doubt = isDisputed ? .disputed : nil

    let aliveThrough = holders.map(\.vouchesThrough).reduce(copy.revision, max)
    let deniers = trees(in: ~all).filter { $0.shown.contains(copy.revision) }
    if let denied = deniers.map(\.compacted).max() {
      // No write explains why one tree has what another lacks, so the bits of a key have flipped.
      let isConflict = !holders.isEmpty && !unseen.intersects(after: aliveThrough, through: denied)
      if isConflict, votes(holders) == votes(deniers) {
        verdict.doubt = .disputed
      } else if !isConflict || votes(holders) < votes(deniers) {
        guard lost.last ?? 0 > copy.revision else { return Verdict(revision: copy.revision) }
        verdict.doubt = .outdated
        return verdict
      }
    }

    // Anyone who can store a value can make it look like a free page.
    let isGuess = holders.isEmpty && RescuedObject.grantsAccess(key)
    let limit = verdict.isFromSnapshot ? Int64.max : horizon
    if isGuess || unseen.intersects(after: aliveThrough, through: limit) {
      verdict.doubt = .mayBeDeleted
    }
    verdict.needsLog = unseenInTrees.intersects(after: aliveThrough, through: horizon)
    return verdict
  }

  func lost(after revision: Int64) -> RangeSet<Int64> {
    lost.subtracting(RangeSet(0..<revision + 1))
  }

  /// Whether a write after a verdict's record, and up to a revision, may be in no tree.
  func mayLack(after verdict: Verdict, through revision: Int64) -> Bool {
    lost.intersects(after: verdict.revision, through: revision)
  }

  /// Whether the trees alone say what has become of a key after its record, or after a later revision.
  func decides(_ verdict: Verdict, after revision: Int64 = 0) -> Bool {
    unshown.last ?? 0 <= max(verdict.revision, revision) && !verdict.needsLog
  }

  /// Prefers a form that can be decoded, and then the one that most members have.
  private func choose(among copies: [StoredVersions.Copy], of key: Bytes)
    -> (StoredVersions.Copy, isDisputed: Bool)
  {
    if copies.count == 1 { return (copies[0], false) }
    let intact = copies.filter { copy in copy.version.map { isIntact(key, $0) } ?? true }
    let ranked = intact.sorted { votes(trees(in: $0.trees)) > votes(trees(in: $1.trees)) }
    guard let best = ranked.first else { return (copies[0], false) }
    return (best, ranked.count > 1 && votes(trees(in: best.trees)) < 2)
  }

  private func trees(in bits: UInt64) -> [StoredVersions.Tree] {
    stored.trees.indices.filter { bits & 1 << $0 != 0 }.map { stored.trees[$0] }
  }

  /// The two trees of one file share their pages.
  private func votes(_ trees: [StoredVersions.Tree]) -> Int { Set(trees.map(\.member)).count }
}

extension StoredVersions.Tree {
  /// The revision through which a record in this tree has not been replaced.
  ///
  /// A compaction removes records in revision order. So one that it has not reached is followed by all
  /// later records of its key, unless those are in a damaged page.
  fileprivate var vouchesThrough: Int64 {
    let finished = salvaged.finishedCompaction.rawValue
    guard finished < compacted, compacted < RescueLimits.revisionMax else { return finished }
    return RangeSet(finished + 1..<compacted + 1).isSubset(of: shown) ? compacted : finished
  }
}

extension RangeSet<Int64> {
  var last: Int64? { ranges.last.map { $0.upperBound - 1 } }

  fileprivate func intersects(after start: Int64, through last: Int64) -> Bool {
    guard start < last else { return false }
    let next = ranges.indices.partitioningIndex { ranges[$0].upperBound > start + 1 }
    return next < ranges.count && ranges[next].lowerBound <= last
  }
}
