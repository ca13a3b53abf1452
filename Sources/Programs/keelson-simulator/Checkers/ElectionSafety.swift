import KeelsonClientHistory
import KeelsonPrimitives
import KeelsonRaft

/// Checks Election Safety and Leader Completeness (figure 3 of the Raft paper): each term has at most one leader, whose
/// log has every entry known to be committed in earlier terms.
struct ElectionSafety {
  private var leaders: [Term: MemberID] = [:]
  private(set) var elections = 0

  /// Checks a member after one of its steps.
  mutating func inspect(
    at id: MemberID, role: RaftNode.Role, term: Term, log: TermRuns, committed: CommittedEntries
  ) -> Violation? {
    guard role == .leader, leaders[term] != id else { return nil }
    if let other = leaders[term] {
      return Violation(.electionSafety, "\(other) and \(id) lead term \(term)")
    }
    leaders[term] = id
    elections += 1
    guard let missing = committed.firstMissing(in: log, before: term) else { return nil }
    return Violation(
      .electionSafety, "\(id) leads term \(term) without the committed entry \(missing)")
  }
}
