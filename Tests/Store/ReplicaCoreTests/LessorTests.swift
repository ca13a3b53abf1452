import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("The lessor")
struct LessorTests {
  private func second(_ number: Double) -> MonotonicTime {
    MonotonicTime(nanoseconds: UInt64(number * 1e9))
  }

  @Test("expires leases in the order of their deadlines, each once")
  func order() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    for (lease, seconds) in [(1, 30), (2, 10), (3, 20), (4, 10)] as [(Int64, Int64)] {
      clock.start(LeaseID(lease), grantedSeconds: seconds, remainder: 0, now: second(0))
    }
    #expect(clock.nextDeadline == second(10))
    #expect(clock.takeDue(now: second(9.9)).expired == [])
    #expect(clock.takeDue(now: second(20)).expired == [LeaseID(2), LeaseID(4), LeaseID(3)])
    #expect(clock.takeDue(now: second(21)).expired == [])
    #expect(clock.renew(LeaseID(2), now: second(21)) == .notFound)
    for lease in [2, 3, 4] as [Int64] { clock.remove(LeaseID(lease)) }
    #expect(clock.count == 1)
    #expect(clock.nextDeadline == second(30))
  }

  @Test("gives a renewed lease its full TTL, and renews no expired lease")
  func renewal() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    clock.start(LeaseID(1), grantedSeconds: 10, remainder: 0, now: second(0))
    #expect(clock.renew(LeaseID(1), now: second(9)) == .renewed(seconds: 10))
    #expect(clock.takeDue(now: second(10)).expired == [])
    #expect(clock.timeToLive(LeaseID(1), now: second(10))?.remainingSeconds == 9)
    #expect(clock.nextDeadline == second(19))
    #expect(clock.renew(LeaseID(1), now: second(19)) == .notFound)
    #expect(clock.takeDue(now: second(19)).expired == [LeaseID(1)])
    #expect(clock.renew(LeaseID(9), now: second(19)) == .notFound)
  }

  @Test("continues from a checkpoint, and requests its removal before a renewal")
  func remainder() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    clock.start(LeaseID(1), grantedSeconds: 100, remainder: 40, now: second(0))
    #expect(clock.timeToLive(LeaseID(1), now: second(1))?.remainingSeconds == 39)
    #expect(clock.renew(LeaseID(1), now: second(1)) == .checkpointed)
    clock.checkpointed(LeaseID(1), remainder: 0)
    #expect(clock.renew(LeaseID(1), now: second(2)) == .renewed(seconds: 100))
    #expect(clock.timeToLive(LeaseID(1), now: second(2))?.remainingSeconds == 100)
  }

  @Test("requests the removal of a checkpoint that is still in flight, and adds none after that")
  func remainderUnderWay() {
    var clock = Lessor(checkpointInterval: .seconds(10))
    clock.start(LeaseID(1), grantedSeconds: 100, remainder: 0, now: second(0))
    #expect(clock.takeDue(now: second(10)).checkpoints.map(\.remainingSeconds) == [90])
    #expect(clock.renew(LeaseID(1), now: second(11)) == .checkpointed)
    #expect(clock.takeDue(now: second(20)).checkpoints.map(\.remainingSeconds) == [80])
    // Two renewals, whose removals are in flight together.
    for _ in 0..<2 {
      #expect(clock.renew(LeaseID(1), now: second(21), removes: true) == .checkpointed)
    }
    #expect(clock.takeDue(now: second(30)).checkpoints == [])
    #expect(clock.remainders(now: second(30)) == [])
    // Replicated in order: the two checkpoints, and one removal. The other removal was rejected.
    for remainder in [90, 80] as [Int64] {
      clock.checkpointed(LeaseID(1), remainder: remainder)
      #expect(clock.renew(LeaseID(1), now: second(31)) == .checkpointed)
    }
    clock.checkpointed(LeaseID(1), remainder: 0)
    #expect(clock.renew(LeaseID(1), now: second(32)) == .renewed(seconds: 100))
    #expect(clock.takeDue(now: second(40)).checkpoints == [])
    clock.endRemoval(LeaseID(1))
    #expect(clock.takeDue(now: second(50)).checkpoints.map(\.remainingSeconds) == [82])
  }

  @Test("checkpoints the remaining TTL of long leases every five minutes")
  func checkpoints() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    clock.start(LeaseID(1), grantedSeconds: 1_000, remainder: 0, now: second(0))
    clock.start(LeaseID(2), grantedSeconds: 300, remainder: 0, now: second(0))
    #expect(clock.takeDue(now: second(299)).checkpoints == [])
    let due = clock.takeDue(now: second(300))
    #expect(due.checkpoints == [LeaseCheckpoint(lease: LeaseID(1), remainingSeconds: 700)])
    #expect(due.expired == [LeaseID(2)])
    #expect(
      clock.takeDue(now: second(600)).checkpoints
        == [LeaseCheckpoint(lease: LeaseID(1), remainingSeconds: 400)])
    // A renewal restarts the interval.
    clock.checkpointed(LeaseID(1), remainder: 0)
    #expect(clock.renew(LeaseID(1), now: second(610)) == .renewed(seconds: 1_000))
    #expect(clock.takeDue(now: second(900)).checkpoints.first?.remainingSeconds == 710)
    var checkpoints = 0
    for time in stride(from: 900.0, through: 1_609, by: 1) {
      checkpoints += clock.takeDue(now: second(time)).checkpoints.count
    }
    #expect(checkpoints == 2)
    #expect(clock.takeDue(now: second(1_610)).expired == [LeaseID(1)])
  }

  @Test("expires many leases in batches, each after the previous one has finished")
  func crowd() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    for lease in 1...1_000 as ClosedRange<Int64> {
      clock.start(LeaseID(lease), grantedSeconds: 5, remainder: 0, now: second(0))
    }
    var ended: [LeaseID] = []
    while clock.count > 0 {
      #expect(clock.nextDeadline == second(5))
      let expired = clock.takeDue(now: second(5)).expired
      #expect(expired.count == 250)
      #expect(clock.nextDeadline == nil && clock.takeDue(now: second(6)).expired == [])
      // One lease is reinstated, because its expiry had no effect, and expires again.
      clock.reinstate(expired[0])
      #expect(clock.takeDue(now: second(6)).expired == [expired[0]])
      for lease in expired { clock.remove(lease) }
      ended += expired
    }
    #expect(ended == (1...1_000).map { LeaseID($0) })
  }

  @Test("expires a short lease on time while the checkpoints of a million others are due")
  func punctuality() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    for lease in 1...1_000_000 as ClosedRange<Int64> {
      clock.start(LeaseID(lease), grantedSeconds: 3_600, remainder: 0, now: second(0))
    }
    clock.start(LeaseID(-1), grantedSeconds: 5, remainder: 0, now: second(300))
    var noted = 0
    var time = second(300)
    while time < second(305) {
      let due = clock.takeDue(now: time)
      #expect(due.expired == [])
      noted += due.checkpoints.count
      time = max(time, clock.nextDeadline ?? second(305))
    }
    #expect(clock.takeDue(now: second(305)).expired == [LeaseID(-1)])
    // Ten thousand a second.
    #expect(noted == 50_000)
  }

  @Test("loads many stored leases at once as it would one by one, and lists them by deadline")
  func storedLeases() {
    let stored = (1...1_000 as ClosedRange<Int64>).map { id in
      Lease(id: LeaseID(id), seconds: 5 + id * 7 % 400, remainingSeconds: id % 3 == 0 ? 4 : 0)
    }
    let all = SharedLessor(checkpointInterval: .seconds(300))
    all.withClock { $0.start(stored, now: second(1)) }
    let each = SharedLessor(checkpointInterval: .seconds(300))
    for lease in stored {
      each.withClock {
        $0.start(
          lease.id, grantedSeconds: lease.seconds, remainder: lease.remainingSeconds,
          now: second(1))
      }
    }
    #expect(all.withClock { $0.count } == 1_000)
    let ends = stored.map { ($0.remainingSeconds > 0 ? $0.remainingSeconds : $0.seconds, $0.id) }
    #expect(all.byDeadline == ends.sorted { $0 < $1 }.map(\.1))
    for time in [4, 5, 100, 301, 500] as [Double] {
      let due = all.withClock { $0.takeDue(now: second(time)) }
      let expected = each.withClock { $0.takeDue(now: second(time)) }
      #expect(due.expired == expected.expired && due.checkpoints == expected.checkpoints)
    }
  }

  @Test("stays small as leases are granted and revoked")
  func memory() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    for lease in 1...100_000 as ClosedRange<Int64> {
      clock.start(LeaseID(lease), grantedSeconds: 1 << 40, remainder: 0, now: second(0))
      clock.remove(LeaseID(lease))
    }
    #expect(clock.count == 0)
    #expect(clock.queuedEntries < 3_000)
  }

  @Test("accepts a lease with any TTL")
  func extremes() {
    var clock = Lessor(checkpointInterval: .seconds(300))
    clock.start(LeaseID(1), grantedSeconds: StoreLimits.leaseSeconds, remainder: 0, now: second(1))
    clock.start(LeaseID(2), grantedSeconds: .max, remainder: 0, now: second(1))
    clock.start(LeaseID(3), grantedSeconds: 0, remainder: 0, now: second(1))
    #expect(clock.takeDue(now: second(2)).expired == [LeaseID(3)])
    #expect(
      clock.timeToLive(LeaseID(1), now: second(2))?.remainingSeconds == StoreLimits.leaseSeconds - 1
    )
  }
}
