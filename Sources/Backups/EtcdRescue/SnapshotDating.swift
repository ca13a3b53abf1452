internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Finds out whether a snapshot's index is one of a log.
///
/// A restore starts the indexes and terms anew, and keeps the IDs of the members. So only the content
/// tells a snapshot of this log from one that was saved before a restore.
enum SnapshotDating {
  enum Verdict {
    /// The snapshot has the last writes before its index.
    case confirmed
    case contradicted
    /// The log has no writes before that index.
    case open
  }

  /// The last request for a key.
  private struct Write {
    /// Nil for a deletion.
    let value: KeyVersion.Fingerprint?
    /// Whether it may have failed, or a lease may have ended it.
    let mayBeVoid: Bool
  }

  private static let comparedKeys = 1_000

  static func compare(_ snapshot: BoltSalvage, with log: MergedLog) throws -> Verdict {
    var snapshot = snapshot
    guard let tree = snapshot.trees().first else { return .contradicted }
    let writes = try lastWrites(in: log, through: tree.state.consistentIndex)
    if writes.isEmpty { return .open }

    var values: [Bytes: KeyVersion.Fingerprint] = [:]
    snapshot.forEachFinding(in: tree) { finding in
      guard case .record(let record, _) = finding, let pair = StoredPair(record),
        writes[pair.key] != nil
      else { return }
      values[pair.key] = record.isTombstone ? nil : .init(pair.value)
    }
    let differing = writes.filter { values[$0.key] != $0.value.value }.values
    // Any snapshot lacks most keys, so a deletion can only contradict.
    let confirming = writes.count { $0.value.value != nil && values[$0.key] == $0.value.value }
    return differing.allSatisfy(\.mayBeVoid) && confirming > differing.count
      ? .confirmed : .contradicted
  }

  /// Reads backwards, as far as it can tell which keys a request has written.
  private static func lastWrites(in log: MergedLog, through last: LogIndex) throws -> [Bytes: Write]
  {
    var writes: [Bytes: Write] = [:]
    var next = last
    for position in log.items.indices.reversed() where log.items[position].index <= last {
      guard log.items[position].index == next, writes.count < comparedKeys else { break }
      next = LogIndex(max(next.rawValue, 1) - 1)
      guard let transaction = try log.entry(at: position).change?.transaction else { continue }

      let mayFail = !transaction.comparisons.isEmpty
      for step in transaction.success + transaction.failure {
        switch step {
        case .put(let put) where writes[put.key] == nil:
          writes[put.key] = Write(
            value: .init(put.value), mayBeVoid: mayFail || put.lease != .none || put.ignoresValue)
        case .deleteRange(let deletion):
          guard deletion.keys.isSingleKey else { return writes }
          writes[deletion.keys.key] =
            writes[deletion.keys.key] ?? Write(value: nil, mayBeVoid: mayFail)
        case .transaction: return writes
        case .put, .range: break
        }
      }
    }
    return writes
  }
}
