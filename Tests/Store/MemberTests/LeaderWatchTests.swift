import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonMember

@Suite("a member's report about its leader")
struct LeaderWatchTests {
  private static func second(_ number: UInt64) -> MonotonicTime {
    MonotonicTime(nanoseconds: number * 1_000_000_000)
  }

  @Test("comes once for each change, with the time without a leader")
  func changes() {
    var watch = LeaderWatch()
    let (one, two) = (MemberID(1), MemberID(2))
    func look(_ leader: MemberID, _ hasMajority: Bool = true, at second: UInt64)
      -> LeaderWatch.Change?
    {
      watch.look(leader, hasMajority: hasMajority, lastEntry: .zero, at: Self.second(second))
    }
    // A joining member has not lost a leader.
    #expect(look(.none, false, at: 1) == nil)
    #expect(look(one, at: 2) == nil)
    #expect(look(one, at: 3) == nil)
    #expect(look(.none, at: 4) == .lostLeader(one))
    #expect(look(.none, at: 5) == nil)
    // The loss of the other members may be detected only later.
    #expect(look(.none, false, at: 6) == .lostMajority)
    #expect(look(.none, false, at: 7) == nil)
    #expect(look(two, at: 9) == .found(two, after: .seconds(5)))
    #expect(look(two, at: 10) == nil)
    #expect(look(one, at: 11) == .replaced(by: one))
    #expect(look(.none, false, at: 12) == .lostMajority)
    #expect(look(.none, true, at: 13) == nil)
    #expect(look(one, at: 13) == .found(one, after: .seconds(1)))
  }

  @Test("is repeated if a slow disk syncs further entries after the leader was lost")
  func lateSync() {
    var watch = LeaderWatch()
    func look(_ leader: MemberID, synced index: UInt64) -> LeaderWatch.Change? {
      let entry = EntryID(index: LogIndex(index), term: Term(1))
      return watch.look(leader, hasMajority: false, lastEntry: entry, at: Self.second(index))
    }
    #expect(look(MemberID(1), synced: 1) == nil)
    #expect(look(MemberID(1), synced: 2) == nil)
    #expect(look(.none, synced: 3) == .lostMajority)
    #expect(look(.none, synced: 3) == nil)
    #expect(look(.none, synced: 9) == .logChanged)
    #expect(look(.none, synced: 9) == nil)
  }
}
