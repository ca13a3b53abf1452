import KeelsonClientHistory
import KeelsonMVCC
import KeelsonPrimitives

/// Checks that no acknowledged write is lost: the final leader has every revision that a client received or any member
/// exposed.
struct Durability {
  private var acknowledged = Revision.zero

  /// Records a revision that a client received.
  mutating func acknowledge(_ revision: Revision) { acknowledged = max(acknowledged, revision) }

  /// Checks the leader's store after all faults are healed.
  func inspect(at store: Store, _ history: RevisionHistory) -> Violation? {
    let owed = max(acknowledged, history.last)
    guard store.currentRevision < owed else { return nil }
    return Violation(
      .durability, "\(owed) was acknowledged or shown, \(store.currentRevision) is left")
  }
}
