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

  private static let comparedPuts = 32

  static func compare(_ snapshot: BoltSalvage, with log: MergedLog) throws -> Verdict {
    var snapshot = snapshot
    guard let tree = snapshot.trees().first else { return .contradicted }
    var expected: [Bytes: [KeyVersion.Fingerprint]] = [:]
    var count = 0
    for position in log.items.indices.reversed()
    where count < comparedPuts && log.items[position].index <= tree.state.consistentIndex {
      for put in try log.entry(at: position).change?.transaction?.puts ?? [] {
        expected[put.key, default: []].append(.init(put.value))
        count += 1
      }
    }
    if count == 0 { return .open }

    snapshot.forEachFinding(in: tree) { finding in
      guard case .record(let record, _) = finding, let pair = StoredPair(record),
        let index = expected[pair.key]?.firstIndex(of: .init(pair.value))
      else { return }
      expected[pair.key]?.remove(at: index)
    }
    // Some requests have failed, and two timelines can share a few values.
    return 2 * expected.values.joined().count < count ? .confirmed : .contradicted
  }
}
