import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("When a member sends its clients away")
struct AvailabilityTests {
  private struct Member {
    var availability: Availability

    init(electionTimeout: Int = 1_000, hasServed: Bool = true) {
      availability = Availability(electionTimeoutMilliseconds: electionTimeout)
      if hasServed { _ = report(nil) }
    }

    mutating func report(_ cause: Availability.Cause?, expectsNext: Bool = true)
      -> Availability.Action?
    {
      availability.step(.report(cause, expectsNext: expectsNext))
    }

    /// Lets time pass, and returns the actions by their millisecond.
    /// - Parameter cause: what the replica reports before each check. With nil, it is silent.
    mutating func wait(
      seconds: Int, reporting cause: Availability.Cause? = nil, isInstallingSnapshot: Bool = false
    ) -> [Int: Availability.Action] {
      let interval = Availability.checkMilliseconds
      var actions: [Int: Availability.Action] = [:]
      for time in stride(from: interval, through: seconds * 1_000, by: interval) {
        if let cause { #expect(report(cause) == nil) }
        actions[time] = availability.step(.check(isInstallingSnapshot: isInstallingSnapshot))
      }
      return actions
    }
  }

  @Test(
    "after two election timeouts without a leader, and every five seconds until there is one",
    arguments: [Availability.Cause.leaderless, .lagging])
  func leaderless(_ cause: Availability.Cause) {
    var member = Member()
    for _ in 0..<2 {
      let actions = member.wait(seconds: 13, reporting: cause)
      #expect(
        actions == [2_250: .sendAway(cause), 7_250: .repeatSendAway, 12_250: .repeatSendAway])
      #expect(member.report(nil) == .takeBack)
    }
  }

  @Test("not for elections, however many there are")
  func elections() {
    var member = Member()
    for _ in 0..<10 {
      #expect(member.wait(seconds: 2, reporting: .leaderless).isEmpty)
      #expect(member.report(nil) == nil)
    }
  }

  @Test("after ten election timeouts, if it has just started")
  func starting() {
    var member = Member(hasServed: false)
    #expect(member.wait(seconds: 11, reporting: .leaderless) == [10_250: .sendAway(.leaderless)])
  }

  @Test(
    "after three election timeouts and three seconds of a hang",
    arguments: [(100, 3_250), (1_000, 3_250), (10_000, 30_250)])
  func hang(electionTimeout: Int, time: Int) {
    var member = Member(electionTimeout: electionTimeout)
    #expect(member.wait(seconds: time / 1_000 + 1) == [time: .sendAway(.hung)])
    #expect(member.report(nil) == .takeBack)
  }

  @Test("without a pause, if the replica has no leader after a hang")
  func leaderlessAfterHang() {
    var member = Member()
    _ = member.wait(seconds: 4)
    #expect(member.report(.leaderless) == .sendAway(.leaderless))
  }

  @Test("not for a slow replica, the installation of a snapshot, or a member without peers")
  func noHang() {
    var member = Member()
    for _ in 0..<3 {
      #expect(member.wait(seconds: 100, isInstallingSnapshot: true).isEmpty)
      #expect(member.wait(seconds: 3).isEmpty)
      #expect(member.report(nil) == nil)
    }
    #expect(member.report(nil, expectsNext: false) == nil)
    #expect(member.wait(seconds: 100).isEmpty)
  }

  @Test("at once when it is removed")
  func removed() {
    var member = Member()
    #expect(member.report(.removed) == .sendAway(.removed))
    #expect(member.wait(seconds: 6) == [5_000: .repeatSendAway])
  }

  @Test("refuses only the requests that a hung replica has not taken")
  func refusal() {
    let queue = SubmissionQueue(bound: 10)
    let responses = Mutex<[String]>([])
    let now = MonotonicTime(nanoseconds: 0)
    func renewal(_ name: String) -> Submission {
      let kind = Submission.Kind.renewLease(LeaseID(1)) { result in
        #expect(result.error == .noLeader)
        responses.withLock { $0.append(name) }
      }
      return Submission(kind: kind, arrived: now, deadline: now + .seconds(1))
    }
    var contents = SubmissionQueue.Contents()

    #expect(queue.add(renewal("taken")) == nil)
    queue.take(into: &contents)
    #expect(queue.add(renewal("queued")) == nil)
    let readError = queue.add(read: { _ in responses.withLock { $0.append("read") } })
    #expect(readError == nil)
    queue.refuseQueued(.noLeader)
    #expect(responses.withLock { $0 } == ["queued", "read"])

    // A refused request must not run when the replica wakes up.
    #expect(queue.add(renewal("later")) == nil)
    queue.take(into: &contents)
    #expect(contents.submissions.count == 1)
    #expect(contents.reads.isEmpty)
  }
}
