import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

/// Signals to tasks that a test has finished.
private final class End: Sendable {
  private let state = Mutex(false)

  var hasCome: Bool { state.withLock { $0 } }
  func come() { state.withLock { $0 = true } }
}

@Suite("A member that stops")
struct StoppingMemberTests {
  @Test("responds to every write that it has accepted", arguments: [true, false])
  func responses(isLeader: Bool) async throws {
    // A member that stops waits for its writes for one election timeout.
    let cluster = try TestCluster(["a", "b", "c"]) { $0.electionTimeoutMilliseconds = 4_000 }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let member = isLeader ? leader : try #require(try await cluster.followers().first)
    let name = cluster.name(member)
    let writers = Names()
    try await withThrowingTaskGroup(of: Bool.self) { group in
      for writer in 0..<40 {
        group.addTask {
          // Writes until the member accepts no more.
          for number in 0..<100_000 {
            switch await member.put("\(writer)/\(number)", "value") {
            case .success: if number == 4 { writers.add("\(writer)") }
            case .failure(let error):
              #expect(error == .stopped, "write \(number) of \(writer)")
              return number > 0
            }
          }
          return false
        }
      }
      try await waitUntil("all writers to be under way") { writers.all.count == 40 }
      cluster.stop(name)
      var wrote = 0
      for try await hasWritten in group where hasWritten { wrote += 1 }
      #expect(wrote == 40)
    }
  }

  @Test("does not cause rejections for the clients of the remaining members")
  func othersGoOn() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    let leader = cluster.name(try await cluster.leader())
    let member = try #require(try await cluster.followers().first)
    let end = End()
    let writers = Names()
    try await withThrowingTaskGroup(of: Int.self) { group in
      for writer in 0..<40 {
        group.addTask {
          var number = 0
          while !end.hasCome {
            let error = await member.put("\(writer)/\(number)", "value").error
            #expect(error == nil, "write \(number) of \(writer)")
            if error != nil { break }
            number += 1
            if number == 5 { writers.add("\(writer)") }
          }
          return number
        }
      }
      defer { end.come() }
      try await waitUntil("all writers to be under way") { writers.all.count == 40 }
      cluster.stop(leader)
      try await member.putEventually("last", "value")
      end.come()
      for try await count in group { #expect(count > 0) }
    }
  }

  @Test("reports the outcome of a pending leadership transfer")
  func transfer() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let successor = try #require(try await cluster.followers().first)
    let outcome = Mutex<Result<Void, ProposalError>?>(nil)
    leader.moveLeader(to: successor.id) { result in outcome.withLock { $0 = result } }
    cluster.stop(cluster.name(leader))
    #expect(outcome.withLock { $0 != nil })
  }

  @Test(
    "as a removed leader waits until the others know of the removal, but not forever",
    arguments: [true, false])
  func removedLeader(isHeard: Bool) async throws {
    // The leader waits for ten election timeouts.
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let other = try #require(try await cluster.followers().first)
    let name = cluster.name(leader)
    // Once the member has applied its removal, its messages are dropped.
    let lost = Names()
    cluster.network.lose { [id = leader.id] message in
      guard message.from == id, !leader.members.contains(where: { $0.id == id }) else {
        return false
      }
      lost.add("\(message.content)")
      return true
    }
    _ = try await leader.remove(leader.id).get()
    let hasStopped = End()
    // A thread instead of a task, because the call blocks.
    let thread = try MemberThread("stop") {
      leader.stop()
      hasStopped.come()
    }
    defer { thread.join() }
    let before = lost.all.count
    try await waitUntil("the leader to repeat its notice") { lost.all.count >= before + 20 }
    #expect(!hasStopped.hasCome)
    if isHeard { cluster.network.lose { _ in false } }
    try await eventually("an end") { hasStopped.hasCome ? true : nil }
    let warnings = cluster.notices.all.filter { $0.hasPrefix("\(name): this member was removed") }
    #expect(warnings.count == (isHeard ? 0 : 1))
    cluster.stop(name)
    if isHeard { try await other.putEventually("key", "value") }
  }

  @Test("rejects requests that the leader has sent back, because they will not be retried")
  func sentBack() {
    let queue = SubmissionQueue(bound: 10)
    let responses = Mutex<[ProposalError?]>([])
    let now = MonotonicTime(nanoseconds: 0)
    let submission = Submission(
      kind: .renewLease(LeaseID(1)) { result in responses.withLock { $0.append(result.error) } },
      arrived: now, deadline: now + .seconds(1))
    queue.add(.again(submission))
    #expect(responses.withLock { $0 } == [])
    queue.close()
    queue.add(.again(submission))
    #expect(responses.withLock { $0 } == [.stopped])
  }
}
