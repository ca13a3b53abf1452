import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore

/// Checks that members that have applied the same entries have the same revisions, history, leases, membership and
/// alarms.
struct StateMachines {
  private(set) var history: RevisionHistory
  private var states: [LogIndex: Int] = [:]
  private var hashes: [[Int64]: UInt32] = [:]
  private(set) var compared = 0

  init(after base: Revision = Revision(1)) { history = RevisionHistory(after: base) }

  /// Compares a member's changes from `revision` on with those of the other members.
  mutating func compareHistory(
    of member: MemberID, _ store: Store, from revision: Revision
  ) -> Violation? {
    let first = max(revision.rawValue, 2, store.compactedRevision.rawValue + 1)
    for number in stride(from: first, through: store.completeRevision.rawValue, by: 1) {
      var changes: [RevisionHistory.Change] = []
      var sub: Int64 = 0
      while let record = try? store.record(at: SubRevision(main: Revision(number), sub: sub)) {
        changes.append(.init(key: record.key, value: record.isTombstone ? nil : record.value))
        sub += 1
      }
      compared += 1
      if let violation = history.add(changes, at: Revision(number), of: "member \(member)") {
        return violation
      }
    }
    return nil
  }

  /// Compares a member's state other than keys with that of the other members at the same applied index.
  mutating func compareState(of member: MemberID, _ replica: Replica) -> Violation? {
    var hasher = Hasher()
    hasher.combine(replica.store.currentRevision)
    hasher.combine(replica.store.compactedRevision)
    hasher.combine(replica.store.leases())
    hasher.combine(replica.cluster)
    // Until the cluster has replicated a timeline ID, each member only estimates revision times, so they cannot be
    // compared.
    if let timeline = replica.history.timeline {
      hasher.combine(timeline)
      hasher.combine(replica.history.time(of: replica.store.currentRevision))
    }
    let digest = hasher.finalize()
    compared += 1
    guard let known = states.updateValue(digest, forKey: replica.appliedIndex), known != digest
    else { return nil }
    return Violation(
      .stateMachines,
      "\(member) holds other leases, members, revisions or times at \(replica.appliedIndex)")
  }

  /// Compares a member's HashKV with that of the other members at the same revisions.
  mutating func compareBytes(of member: MemberID, _ store: Store) -> Violation? {
    guard let hash = try? store.hashKV() else { return nil }
    compared += 1
    let place = [hash.hashRevision.rawValue, hash.compactRevision.rawValue]
    guard let known = hashes.updateValue(hash.hash, forKey: place), known != hash.hash else {
      return nil
    }
    return Violation(
      .stateMachines, "the bytes of \(member) differ at revision \(hash.hashRevision)")
  }
}
