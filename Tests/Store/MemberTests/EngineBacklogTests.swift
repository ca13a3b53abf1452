import Dispatch
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("A cluster with an engine that is far behind")
struct EngineBacklogTests {
  private static let value = String(repeating: "v", count: 100_000)

  private func cluster() throws -> TestCluster {
    try TestCluster(["a", "b", "c"]) {
      $0.engineBacklogBytes = 1_000_000
      $0.electionTimeoutMilliseconds = 2_000
    }
  }

  /// Blocks a member's engine until `release` is signalled.
  private func holdUp(_ member: Member, until release: DispatchSemaphore) async throws {
    let isBusy = Mutex(false)
    // The engine's thread runs the compaction callbacks.
    member.shared.engineWork.awaitCompaction(.zero) { _ in
      isBusy.withLock { $0 = true }
      release.wait()
    }
    try await eventually("the thread is busy") { isBusy.withLock { $0 } ? true : nil }
  }

  @Test("makes writes wait for the leader's engine, also those of followers' clients")
  func leader() async throws {
    let cluster = try cluster()
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let follower = try #require(try await cluster.followers().first)
    let release = DispatchSemaphore(value: 0)
    defer { release.signal() }
    try await holdUp(leader, until: release)
    let responses = Mutex(0)
    for number in 0..<20 {
      let put = PutOperation(key: Bytes("key/\(number)".utf8), value: Bytes(Self.value.utf8))
      follower.propose(.store(.put(put))) { result, _ in
        if result.isSuccess { responses.withLock { $0 += 1 } }
      }
      try await eventually("it is answered, or waits") {
        responses.withLock { $0 } > number || leader.shared.delayedWrites.count > 0 ? true : nil
      }
    }
    #expect(leader.store.unwrittenBytes < 2_000_000 && responses.withLock { $0 } < 20)
    // Small writes still proceed.
    #expect(await follower.put("short", "1").isSuccess)
    release.signal()
    try await eventually("all answers") { responses.withLock { $0 } == 20 ? true : nil }
  }

  @Test("continues with a follower whose memory would fill up, even if the majority needs it")
  func follower() async throws {
    let cluster = try cluster()
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let followers = try await cluster.followers()
    let follower = try #require(followers.first)
    cluster.stop(cluster.name(try #require(followers.last)))
    let release = DispatchSemaphore(value: 0)
    defer { release.signal() }
    try await holdUp(follower, until: release)
    for number in 0..<100 { #expect(await leader.put("key/\(number)", Self.value).isSuccess) }
    #expect(follower.store.unwrittenBytes < 5_000_000)
    #expect(follower.store.currentRevision < leader.store.currentRevision)
    // The backlog is applied on the replica's own thread.
    #expect(!(0..<1_000).contains { _ in follower.shared.inlineRunner.runIteration(.messages) })
    release.signal()
    try await cluster.converge()
  }
}
