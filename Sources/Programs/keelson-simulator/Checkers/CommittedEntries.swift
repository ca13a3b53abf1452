import KeelsonClientHistory
import KeelsonPrimitives
import KeelsonRaft

/// Checks that once any member has committed an entry, no member ever commits a different one at that index.
struct CommittedEntries {
  /// For each index from 1, the committed entry's term, and the term in which it was first seen committed. Nil if a
  /// snapshot covered the entry before it was seen.
  private var entries: [(term: Term, knownIn: Term)?] = []
  private var seen: [MemberID: LogIndex] = [:]

  /// Makes the checker inspect a restarted member's log from the beginning.
  mutating func forget(_ member: MemberID) { seen[member] = nil }

  /// Checks a member after one of its steps.
  mutating func inspect(
    at id: MemberID, commit: LogIndex, term: Term, log: @autoclosure () -> TermRuns
  ) -> Violation? {
    let before = seen[id] ?? .zero
    guard commit > before else { return nil }
    seen[id] = commit
    let log = log()
    for number in stride(
      from: max(before, log.base.index).next.rawValue, through: commit.rawValue, by: 1)
    {
      guard let found = log.term(at: LogIndex(number)) else { continue }
      while entries.count < Int(number) { entries.append(nil) }
      if let known = entries[Int(number) - 1] {
        if known.term != found {
          return Violation(
            .committedEntries, "\(id) has \(number)@\(found), committed was \(number)@\(known.term)"
          )
        }
      } else {
        entries[Int(number) - 1] = (found, term)
      }
    }
    return nil
  }

  /// Returns the first entry committed before `term` that a log lacks or contradicts.
  func firstMissing(in log: TermRuns, before term: Term) -> EntryID? {
    for number in stride(
      from: log.base.index.next.rawValue, through: UInt64(entries.count), by: 1)
    {
      guard let entry = entries[Int(number) - 1], entry.knownIn < term else { continue }
      let index = LogIndex(number)
      if log.term(at: index) != entry.term { return EntryID(index: index, term: entry.term) }
    }
    return nil
  }
}
