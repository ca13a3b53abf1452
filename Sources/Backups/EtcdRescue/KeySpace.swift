internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// etcd's keys under a replay that knows only some of them, and may not know the revision.
///
/// The log has requests, and not their results, so each comparison is judged again. Where the revisions
/// are unknown, one rule still decides nearly all of kube-apiserver's: a client compares with a revision
/// that the key has had. After a write that compared with R, a higher one can only be that write's own.
/// If the write may have failed, that holds only for a revision that lies within the log.
struct KeySpace {
  /// What is known about one key.
  struct State {
    /// Nil if the key does not exist.
    var version: KeyVersion?
    var doubt: RescueDoubt?
    /// A revision below that of the key's last write.
    var after: Int64 = 0
    /// A revision up to which the state accounts for all records.
    var through = Int64.max
    /// The number of holes before its last write. It may have changed in a later one.
    var epoch: Int32
    /// Whether it is the result of a request that may have failed.
    var isAssumed = false
    /// Whether no earlier version is above `after`, if that request has succeeded.
    var isGuarded = false
    /// Whether a lease has taken an earlier version, which may be above `after`.
    var hasExpired = false
    /// Whether nothing but that comparison could make it fail.
    var dependsOnItself = false
    /// The last attempt to create it, unless a client has tried to delete it since.
    var creation: Creation?
    /// The highest revision that a write had as its sole condition. That version cannot be the last.
    var replaced: Int64 = 0
    var isFromSnapshot = false
    var isVerified = false
  }

  /// Whatever its outcome, the key then exists until a lease takes it.
  struct Creation {
    let lease: LeaseID
    let position: Int
  }

  /// The writes that a transaction makes.
  private struct Effects {
    var puts: [(put: PutOperation, number: Int)] = []
    var deletions: [KeyRange] = []
    /// The revisions that it has compared its keys with.
    var compared: [Bytes: Int64] = [:]
    var isCertain: Bool
    /// The keys that the other outcome of an uncertain comparison would have written.
    var skipped: [Bytes] = []
    var putCount = 0
  }

  var keys: [Bytes: State] = [:]
  /// Whether a key that `keys` lacks does not exist.
  var hasAllKeys: Bool
  /// The bounds of the current revision. The upper one may be `Int64.max`.
  var revisions: ClosedRange<Int64>
  var epoch: Int32 = 0
  /// The lowest revision that is known to be that of a write since the last hole.
  var firstLogged: Int64?
  /// Returns a key's newest version in the databases.
  var record: (Bytes) -> KeyVersion? = { _ in nil }

  /// The times to live of the leases that are known to exist.
  var leases: [LeaseID: Int64] = [:]
  /// The position in the log at which each lease was revoked.
  private(set) var revocations: [LeaseID: Int] = [:]
  /// The ranges that were deleted since the last hole, with the keys in them that were unknown.
  private(set) var deletedRanges: [KeyRange] = []
  private var attached: [LeaseID: Set<Bytes>] = [:]
  private var stepsLeft = RescueLimits.rangeDeletionSteps

  /// - Parameter isEmpty: whether the log begins on a new store. Otherwise nothing is known.
  init(isEmpty: Bool) {
    hasAllKeys = isEmpty
    revisions = 1...(isEmpty ? 1 : .max)
    firstLogged = isEmpty ? 2 : nil
  }

  var isExact: Bool { revisions.lowerBound == revisions.upperBound }

  func isRevoked(_ lease: LeaseID) -> Bool { revocations[lease] != nil }

  func isKnown(_ state: State) -> Bool { state.epoch == epoch && !state.isAssumed }

  mutating func set(_ state: State, at key: Bytes) {
    var state = state
    state.through = revisions.upperBound
    if let lease = keys.updateValue(state, forKey: key)?.version?.lease, lease != .none {
      attached[lease]?.remove(key)
    }
    if let lease = state.version?.lease, lease != .none {
      attached[lease, default: []].insert(key)
    }
  }

  /// Passes over entries that are lost. Each may have written anything.
  mutating func skip(_ count: UInt64) {
    epoch += 1
    hasAllKeys = false
    deletedRanges = []
    advance(least: 0, most: Int64(clamping: count))
    firstLogged = revisions.upperBound == .max ? nil : revisions.upperBound + 1
  }

  /// Whether the log has deleted a key that no request has named.
  mutating func isSwept(_ key: Bytes, _ version: KeyVersion) throws(SnapshotError) -> Bool {
    try spend(deletedRanges.count)
    return isRevoked(version.lease) || deletedRanges.contains { $0.contains(key) }
  }

  // MARK: Requests

  mutating func grant(_ lease: LeaseID, seconds: Int64) {
    leases[lease] = leases[lease] ?? seconds
    revocations[lease] = nil
  }

  mutating func revoke(_ lease: LeaseID, at position: Int) {
    guard lease != .none else { return }
    leases[lease] = nil
    revocations[lease] = position
    let doomed = attached.removeValue(forKey: lease) ?? []
    let isCertain = doomed.contains { keys[$0].map(isKnown) == true }
    advance(least: isCertain ? 1 : 0, most: doomed.isEmpty && hasAllKeys ? 0 : 1)
    for key in doomed {
      guard let former = keys[key] else { continue }
      let doubt: RescueDoubt? = former.isAssumed ? .uncertainWrite : nil
      var state = State(
        doubt: doubt, after: former.after, epoch: epoch, isAssumed: !isKnown(former))
      state.hasExpired = true
      state.replaced = former.replaced
      set(state, at: key)
    }
  }

  /// - Parameter isAccepted: false if etcd may have refused the request as a whole.
  mutating func apply(_ transaction: TransactionOperation, at position: Int, isAccepted: Bool)
    throws(SnapshotError)
  {
    var effects = Effects(isCertain: isAccepted)
    collect(transaction, isTaken: true, into: &effects)
    for (put, _) in effects.puts {
      // etcd rejects the whole transaction for a missing lease, or for nothing to keep.
      let keepsNothing = (put.ignoresValue || put.ignoresLease) && keys[put.key]?.version == nil
      if isRevoked(put.lease) || keepsNothing {
        return advance(least: 0, most: keepsNothing && !hasAllKeys ? 1 : 0)
      }
      if put.lease != .none, leases[put.lease] == nil, hasAllKeys {
        effects.isCertain = false
      }
    }

    var doomed: [Bytes] = []
    for range in effects.deletions {
      doomed += try candidates(in: range)
      if effects.isCertain, !range.isSingleKey {
        deletedRanges.append(range)
      }
    }
    let removesKnownKey = doomed.contains { key in
      keys[key].map { isKnown($0) && $0.version != nil } == true || effects.compared[key] ?? 0 > 0
    }
    let mayRemove =
      !effects.deletions.isEmpty && (!hasAllKeys || doomed.contains { keys[$0]?.version != nil })
    let writes = effects.isCertain && (!effects.puts.isEmpty || removesKnownKey)
    let mayWrite = !effects.puts.isEmpty || mayRemove || !effects.skipped.isEmpty

    let before = revisions.lowerBound
    advance(least: writes ? 1 : 0, most: mayWrite ? 1 : 0)
    func written(_ key: Bytes) -> State {
      let former = keys[key]
      let compared = effects.compared[key]
      let floor = max(compared ?? 0, former?.after ?? 0, effects.isCertain ? before : 0)
      let namesVersion = compared ?? 0 > 0

      var state = State(after: floor, epoch: epoch, isAssumed: !effects.isCertain)
      state.hasExpired = former?.hasExpired == true && !(namesVersion && effects.isCertain)
      state.isGuarded =
        compared != nil && !state.hasExpired && (namesVersion || former?.isGuarded != false)
      state.dependsOnItself = isAccepted && transaction.comparisons.count == 1 && compared != nil
      state.replaced = max(former?.replaced ?? 0, state.dependsOnItself ? compared ?? 0 : 0)
      return state
    }

    for key in effects.skipped {
      var state = keys[key] ?? State(epoch: epoch)
      state.dependsOnItself = false
      state.isGuarded = false
      state.creation = nil
      state.isAssumed = true
      state.doubt = state.doubt ?? .uncertainWrite
      set(state, at: key)
    }
    for key in doomed {
      var state = written(key)
      // Otherwise the version that may still exist is in a lost revision, which is reported.
      let isOtherKnown =
        keys[key]?.version.map { $0.modified != effects.compared[key] } ?? (keys[key]?.doubt != nil)
      state.doubt = !effects.isCertain && (hasAllKeys || isOtherKnown) ? .uncertainWrite : nil
      set(state, at: key)
    }
    for (put, number) in effects.puts {
      var state = written(put.key)
      state.version = version(
        after: put, at: .entry(position: UInt32(position), put: UInt32(number)))
      state.doubt = effects.isCertain ? nil : .uncertainWrite
      state.creation = keys[put.key].flatMap { $0.epoch == epoch ? $0.creation : nil }
      set(state, at: put.key)
      date(state, at: put.key)
    }
    if isAccepted, let put = transaction.creation {
      keys[put.key]?.creation = Creation(lease: put.lease, position: position)
    }
  }

  /// A record with the content of a logged write, and later than the version that it has compared with,
  /// shows that the log reaches back to that record. The UID makes an object's creation unique.
  private mutating func date(_ state: State, at key: Bytes) {
    guard state.isGuarded, let stored = record(key), state.version?.hasContent(of: stored) == true,
      stored.modified > state.after, stored.modified < firstLogged ?? .max,
      state.after > 0 || RescuedObject(key: key) != nil
    else { return }
    firstLogged = stored.modified
  }

  private mutating func collect(
    _ transaction: TransactionOperation, isTaken: Bool, into effects: inout Effects
  ) {
    let judgements = isTaken ? transaction.comparisons.map { judge($0) } : []
    let succeeds = judgements.allSatisfy(\.holds)
    let isCertain =
      judgements.allSatisfy(\.isCertain) || judgements.contains { $0.isCertain && !$0.holds }
    effects.isCertain = effects.isCertain && isCertain
    for comparison in transaction.comparisons where isTaken && succeeds {
      effects.compared[comparison.keys.key] = comparison.expectedRevision
    }

    for (steps, isChosen) in [(transaction.success, succeeds), (transaction.failure, !succeeds)] {
      for step in steps {
        switch step {
        case .put(let put):
          if isTaken, isChosen {
            effects.puts.append((put, effects.putCount))
          } else if !isCertain {
            effects.skipped.append(put.key)
          }
          effects.putCount += 1
        case .deleteRange(let deletion) where isTaken && isChosen:
          effects.deletions.append(deletion.keys)
        case .deleteRange(let deletion) where !isCertain: effects.skipped.append(deletion.keys.key)
        case .transaction(let nested): collect(nested, isTaken: isTaken && isChosen, into: &effects)
        // A read of a compacted revision fails the transaction.
        case .range(let range) where isTaken && isChosen && range.revision != .zero:
          effects.isCertain = false
        case .range, .deleteRange: break
        }
      }
    }
  }

  private func version(after put: PutOperation, at place: KeyVersion.Place) -> KeyVersion {
    let former = keys[put.key]
    let modified = isExact ? revisions.lowerBound : 0
    var version = KeyVersion(
      place: place, value: .init(put.value), lease: put.lease, created: 0, modified: modified,
      number: 0)
    if former.map(isKnown) ?? hasAllKeys {
      version.created = former?.version?.created ?? modified
      version.number = former?.version.map { $0.number == 0 ? 0 : $0.number + 1 } ?? 1
    }
    if let kept = former?.version, put.ignoresValue {
      version.place = kept.place
      version.value = kept.value
    }
    if let kept = former?.version, put.ignoresLease {
      version.lease = kept.lease
    }
    return version
  }

  private mutating func candidates(in range: KeyRange) throws(SnapshotError) -> [Bytes] {
    if range.isSingleKey { return [range.key] }
    try spend(keys.count)
    return keys.keys.filter(range.contains)
  }

  private mutating func advance(least: Int64, most: Int64) {
    let (upper, overflows) = revisions.upperBound.addingReportingOverflow(most)
    revisions = revisions.lowerBound + least...(overflows ? .max : upper)
  }

  private mutating func spend(_ steps: Int) throws(SnapshotError) {
    stepsLeft -= steps
    guard stepsLeft >= 0 else {
      throw .unsupported(detail: "the log deletes too many ranges for a store of this size")
    }
  }
}

extension TransactionOperation {
  /// The put that it makes on the sole condition that this key does not exist.
  fileprivate var creation: PutOperation? {
    guard comparisons.count == 1, comparisons[0].expectedRevision == 0,
      case .put(let put)? = success.first, put.key == comparisons[0].keys.key
    else { return nil }
    return put
  }
}
