internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Finds a stale last page. It breaks no rule of its tree, and shows only by a write that the tree lacks.
extension KeySpace {
  /// Doubts each put whose lease neither the log nor a database has, because etcd refuses such a put.
  mutating func doubtPuts(withLeasesOtherThan stored: Set<LeaseID>) {
    let known = stored.union(leases.keys).union([.none])
    for index in keys.values.indices {
      if !known.contains(keys.values[index].creation?.lease ?? .none) {
        keys.values[index].creation = nil
      }
      if known.contains(keys.values[index].version?.lease ?? .none) { continue }

      keys.values[index].isAssumed = true
      keys.values[index].dependsOnItself = false
      keys.values[index].replaced = 0
      keys.values[index].doubt = .uncertainWrite
    }
  }

  /// Whether the log has a write that must have succeeded, and that the trees lack.
  func isAhead(of checkpoint: Checkpoint, _ stored: StoredVersions) -> Bool {
    let uncompacted = position(after: checkpoint.horizon, in: stored)
    let lastRevocation = revocations.values.max() ?? -1

    /// A creation fails on a key that exists. If that is gone, a later revocation has left a deletion.
    func mayHaveFailed(_ creation: Creation, at key: Bytes) -> Bool {
      guard let deletion = stored.newest[key] else {
        return creation.position < min(uncompacted, lastRevocation)
      }
      return creation.position < deletion.former.map { revocations[$0.lease] ?? -1 }
        ?? lastRevocation
    }

    return keys.contains { key, logged in
      let verdict = checkpoint.verdict(on: key, logged: logged.version)
      guard logged.epoch == epoch, checkpoint.decides(verdict, after: logged.after) else {
        return false
      }
      guard let record = verdict.version else {
        let mustExist = logged.creation.map { !mayHaveFailed($0, at: key) } ?? false
        return logged.version != nil && (!logged.isAssumed || mustExist)
      }

      if isRevoked(record.lease) { return true }
      if !logged.isAssumed { return verdict.revision <= logged.after }
      // A comparison with a higher revision proves nothing, because that may be from before a restore.
      return verdict.revision == logged.replaced
    }
  }

  /// Returns a position in the log from which on all writes are later than a revision.
  private func position(after revision: Int64, in stored: StoredVersions) -> Int {
    var first = revision == 0 ? 0 : Int.max
    for (key, copy) in stored.newest where copy.revision >= revision {
      guard let record = copy.version else { continue }
      // No entry since the last hole has written it.
      guard let logged = keys[key], logged.epoch == epoch else { return 0 }
      if let version = logged.version, version.hasContent(of: record),
        case .entry(let position, _) = version.place
      {
        first = min(first, Int(position))
      }
    }
    return first
  }
}
