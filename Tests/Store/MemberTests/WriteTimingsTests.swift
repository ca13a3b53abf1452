import Glibc
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("the steps of a write")
struct WriteTimingsTests {
  private static let milliseconds: UInt64 = 1_000_000

  private static func put(_ key: String) -> Command {
    .store(.put(PutOperation(key: Bytes(key.utf8), value: [1])))
  }

  private static func applyCommand(
    _ command: Command, by member: Member
  ) async -> (result: Result<CommandResult, ProposalError>, steps: WriteTimings?) {
    await withCheckedContinuation { continuation in
      member.propose(command) { continuation.resume(returning: ($0, $1)) }
    }
  }

  @Test("follow each other, and describe the request")
  func order() async throws {
    let directory = TemporaryDirectory()
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    defer { member.stop() }
    for number in 0..<40 {
      let command = Self.put("key\(number)")
      // The last writes are sequential, so that their iterations run on this thread.
      let (result, steps) = await withCheckedContinuation { continuation in
        member.propose(command, allowsInline: true) { continuation.resume(returning: ($0, $1)) }
      }
      #expect(result.isSuccess)
      let times = try #require(steps)
      #expect(times.command == command)
      #expect(times.arrived <= times.taken && times.taken < times.logged)
      // A single member is its own majority.
      #expect(times.logged == times.agreed && times.agreed <= times.applied)
    }
  }

  @Test("are not reported for a write that was rejected before it was attempted")
  func refusal() async throws {
    let directory = TemporaryDirectory()
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    member.stop()
    let (result, steps) = await Self.applyCommand(Self.put("key"), by: member)
    #expect(!result.isSuccess && steps == nil)
  }

  @Test("show that the replica was busy")
  func queue() async throws {
    let directory = TemporaryDirectory()
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    defer { member.stop() }
    let (_, steps) = await withCheckedContinuation { continuation in
      member.propose(Self.put("first")) { _, _ in
        member.propose(Self.put("second")) { continuation.resume(returning: ($0, $1)) }
        // This keeps the replica's thread busy.
        usleep(120_000)
      }
    }
    let times = try #require(steps)
    #expect(times.taken - times.arrived >= 100 * Self.milliseconds)
  }

  @Test("show that other members did not respond")
  func majority() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    // The leader may be deposed meanwhile, or the write be on its way before the others are cut off.
    try await eventually("a write that waits for the others") {
      let leader = try await cluster.leader()
      let others = try await cluster.followers()
      for member in others { cluster.network.isolate(member.id) }
      async let write = Self.applyCommand(Self.put("key"), by: leader)
      // The length of the partition is what the timings must show.
      try await Task.sleep(for: .milliseconds(150))
      for member in others { cluster.network.isolate(member.id, false) }
      let (result, steps) = await write
      guard result.isSuccess, let steps else { return nil as Bool? }
      #expect(steps.taken < steps.logged && steps.logged <= steps.agreed)
      return steps.agreed - steps.logged >= 50 * Self.milliseconds ? true : nil
    }
  }

  @Test("of a forwarded write end when it is applied at the member that received it")
  func follower() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    let follower = try #require(try await cluster.followers().first)
    try await eventually("a write through a follower") {
      let (result, steps) = await Self.applyCommand(Self.put("key"), by: follower)
      guard result.isSuccess else { return nil as Bool? }
      let times = try #require(steps)
      #expect(times.arrived <= times.taken && times.taken <= times.logged)
      #expect(times.logged <= times.agreed && times.agreed <= times.applied)
      return true
    }
  }
}
