internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Merges what the databases say into what the log has said up to the same index.
extension KeySpace {
  /// - Parameter revision: the databases' at this index; nil if it is unknown.
  /// - Parameter whole: the revision up to which the log has all writes, or zero. No compaction is later.
  mutating func merge(
    _ checkpoint: Checkpoint, _ stored: StoredVersions, at revision: Int64?,
    wholeThrough whole: Int64
  ) throws(SnapshotError) {
    let lost = checkpoint.lost(after: whole)
    // A write after the horizon that is lost may have changed any key.
    let isSettled = lost.last ?? 0 <= checkpoint.horizon
    var agrees = true
    for (key, logged) in keys {
      let verdict = checkpoint.verdict(on: key, logged: logged.version)
      if whole > 0, verdict.revision <= whole, logged.epoch == 0, !logged.isAssumed {
        // Neither the log nor a page has a write after the first hole.
        var state = logged
        state.epoch = isSettled ? epoch : epoch - 1
        set(state, at: key)
        continue
      }

      // A lost write before the horizon has replaced no record, but it may have created the key.
      let mayBeCreated =
        verdict.version == nil && lost.last ?? 0 > max(verdict.revision, logged.after)
      var state =
        combine(logged, verdict, at: key, checkpoint)
        ?? adopted(verdict, isSettled: isSettled && !mayBeCreated)
      // A later request has replaced what the log knew, and no lost revision would report a wrong guess.
      if checkpoint.mayLack(after: verdict, through: whole), !isKnown(logged) {
        state.doubt = state.doubt ?? .uncertainWrite
      }
      // The log has judged the later requests for this key by another version than it had.
      if let version = state.version, !version.isFromLog, !checkpoint.decides(verdict),
        logged.version?.hasContent(of: version) != true, try isSwept(key, version)
      {
        state = State(doubt: .uncertainWrite, after: state.after, epoch: epoch, isAssumed: true)
        state.version = logged.epoch == epoch ? logged.version : nil
      }
      if state.version?.isFromLog == true,
        state.version?.modified == 0
          || state.version == nil && verdict.version != nil && verdict.doubt == nil
      {
        agrees = false
      }
      if logged.epoch != epoch, state.version?.isFromLog == true, !isSettled {
        state.epoch = epoch - 1
      }
      set(state, at: key)
    }

    for key in stored.newest.keys where keys[key] == nil {
      let verdict = checkpoint.verdict(on: key)
      guard let version = verdict.version, try !isSwept(key, version) else { continue }
      set(adopted(verdict, isSettled: isSettled), at: key)
    }

    hasAllKeys = lost.isEmpty
    // If the log knows more than the newest tree, that tree's last page may be stale.
    let least = max(
      revisions.lowerBound, revision ?? stored.trees.compactMap(\.shown.last).max() ?? 1)
    let isExact = agrees && least == revision && stored.highest <= least
    revisions = least...(isExact ? least : .max)
    for index in keys.values.indices {
      keys.values[index].through = revisions.upperBound
    }
  }

  /// Adds the records that have no place in the log, because it lacks their revisions.
  /// - Parameter merged: the revision up to which records were merged before.
  mutating func addUndated(_ checkpoint: Checkpoint, _ stored: StoredVersions, after merged: Int64)
    throws(SnapshotError)
  {
    for (key, copy) in stored.newest where copy.revision > keys[key]?.through ?? merged {
      var verdict = checkpoint.verdict(on: key)
      if let version = verdict.version, try isSwept(key, version) { continue }
      if let former = keys[key], former.version != nil, former.doubt?.isLeftOut != true {
        // It was alive without this record.
        if RescuedObject.grantsAccess(key), verdict.version != nil { continue }
        verdict.doubt = verdict.version == nil ? nil : former.doubt
      } else if verdict.version != nil, verdict.doubt != .outdated {
        verdict.doubt = .mayBeDeleted
      }
      set(adopted(verdict, isSettled: false), at: key)
    }
  }

  private func adopted(_ verdict: Checkpoint.Verdict, isSettled: Bool) -> State {
    State(
      version: verdict.version, doubt: verdict.doubt,
      after: verdict.version == nil ? verdict.revision : verdict.revision - 1,
      epoch: isSettled ? epoch : epoch - 1, isAssumed: verdict.doubt?.isLeftOut == true,
      isGuarded: verdict.version == nil, isFromSnapshot: verdict.isFromSnapshot,
      isVerified: verdict.isVerified)
  }

  /// Returns nil if the databases know better than the log.
  private func combine(
    _ logged: State, _ verdict: Checkpoint.Verdict, at key: Bytes, _ checkpoint: Checkpoint
  )
    -> State?
  {
    var state = logged
    state.epoch = epoch
    let isCurrent = logged.epoch == epoch
    let isNewer = verdict.revision > logged.after
    let isDecided = checkpoint.decides(verdict, after: logged.after)

    if let record = verdict.version, let version = logged.version, version.hasContent(of: record),
      isNewer
    {
      guard isCurrent else { return nil }
      // The log has a checksum, and the record has the revisions.
      state = adopted(verdict, isSettled: true)
      state.doubt = nil
      state.isAssumed = false
      state.isVerified = true
      return state
    }

    if isCurrent, !logged.isAssumed {
      // A flipped bit keeps the length. Otherwise the replay has misjudged a request.
      let isContradicted = isNewer && isDecided && verdict.version != nil && verdict.doubt == nil
      if isContradicted, verdict.version?.value.count != logged.version?.value.count {
        return State(version: verdict.version, doubt: .disputed, after: logged.after, epoch: epoch)
      }
      return state
    }

    // The request has failed, or the key was written again in a hole.
    let isAlive = verdict.version != nil && verdict.doubt != .outdated
    let isCreation = logged.after == 0 || logged.creation != nil
    let mayBeRecreated = isCurrent && isCreation && checkpoint.lost.last ?? 0 > verdict.revision
    if isNewer, isAlive, !mayBeRecreated { return nil }
    guard isCurrent else {
      if isDecided || isNewer && logged.after > 0 { return nil }
      state.doubt = logged.version == nil ? nil : .mayBeDeleted
      state.isAssumed = true
      return state
    }

    if isDecided { return nil }
    // If the key was as the request has expected, and nothing is lost in between, it has succeeded.
    let wasExpected =
      logged.after == 0
      ? verdict.version == nil && checkpoint.lost.isEmpty && hadNoLease(logged, at: key)
      : verdict.revision == logged.after && verdict.version != nil && verdict.doubt == nil
        && checkpoint.lost.last ?? 0 <= verdict.revision
    // A lease may have taken that version before the request, and its deletion may be in a damaged page.
    let mayHaveExpired = verdict.version.map { isRevoked($0.lease) } ?? false
    guard wasExpected, !mayHaveExpired, logged.dependsOnItself else { return state }
    // Its record is in a damaged page, and so is later than any that a compaction has erased.
    state.after = max(state.after, (checkpoint.unshown.ranges.first?.lowerBound ?? 1) - 1)
    state.isAssumed = false
    state.doubt = nil
    return state
  }

  /// A lease may have taken the version that made a creation fail. kube-apiserver gives one to all objects
  /// of a resource, or to none.
  private func hadNoLease(_ logged: State, at key: Bytes) -> Bool {
    revocations.isEmpty || logged.version?.lease == LeaseID.none && RescuedObject(key: key) != nil
  }
}
