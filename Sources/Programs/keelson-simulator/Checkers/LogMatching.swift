import KeelsonClientHistory
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore

/// Checks Log Matching (figure 3 of the Raft paper) on the members' disks: two logs with an entry of the same index and
/// term are equal up to that entry.
struct LogMatching {
  private struct Content: Equatable {
    var checksum: UInt32
    /// The term of the preceding entry.
    var previous: Term
  }

  private var entries: [EntryID: Content] = [:]
  /// The last checked entry of each member.
  private var seen: [MemberID: EntryID] = [:]
  private(set) var compared = 0

  /// Makes the checker inspect a restarted member's log from the beginning.
  mutating func forget(_ member: MemberID) { seen[member] = nil }

  /// Checks the entries of a member's log that have changed since the last call.
  mutating func inspect(at replica: Replica, _ id: MemberID) -> Violation? {
    let terms = replica.logTerms
    let last = terms.last
    guard last != seen[id] else { return nil }
    var from = terms.base.index.next
    if let seen = seen[id], terms.contains(seen) { from = max(from, seen.index.next) }
    seen[id] = last
    // Detecting an unreadable log is the replica's job.
    guard from <= last.index, let found = try? replica.logEntries(from: from) else { return nil }
    for entry in found {
      compared += 1
      let previous = terms.term(at: LogIndex(entry.index.rawValue - 1)) ?? .zero
      let content = Content(
        checksum: CRC32C.checksum(entry.payload, continuing: UInt32(entry.kind.rawValue)),
        previous: previous)
      let mark = EntryID(index: entry.index, term: entry.term)
      if let known = entries.updateValue(content, forKey: mark), known != content {
        return Violation(.logMatching, "\(id) has another entry \(mark)")
      }
    }
    return nil
  }
}
