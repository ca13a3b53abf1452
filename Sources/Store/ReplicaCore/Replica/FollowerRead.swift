public import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonWriteAheadLog

/// A leader's read of old entries for a lagging follower, which must not block the replica.
public struct FollowerRead: Sendable {
  public struct Outcome: Sendable {
    fileprivate let read: FollowerRead
    fileprivate let entries: Result<[LogEntry], LogError>
  }

  public let member: MemberID
  fileprivate let term: Term
  fileprivate let entries: LogRead

  /// Reads the entries on any thread, blocking on disk I/O.
  public func run() -> Outcome {
    Outcome(read: self, entries: Result { () throws(LogError) in try entries.run() })
  }
}

extension Replica {
  /// Handles a `load` effect of Raft.
  func beginRead(
    for member: MemberID, from first: LogIndex, through last: LogIndex, maxBytes: Int,
    into effects: inout [ReplicaEffect]
  ) {
    do throws(LogError) {
      let entries = try log.beginRead(from: first, through: last, maxBytes: maxBytes)
      effects.append(.readLog(FollowerRead(member: member, term: term, entries: entries)))
    } catch {
      fail("\(error)", into: &effects)
    }
  }

  func finishRead(_ outcome: FollowerRead.Outcome, into effects: inout [ReplicaEffect]) {
    let read = outcome.read
    // Another leader may have replaced the entries.
    guard read.term == term else { return }
    // The file of a dropped entry may have been reused during the read. Raft now sends a snapshot.
    let isDropped = read.entries.first < log.firstIndex
    switch isDropped ? .success([]) : outcome.entries {
    case .success(let entries): stepRaft(.loaded(for: read.member, entries), into: &effects)
    case .failure(let error): fail("\(error)", into: &effects)
    }
  }
}
