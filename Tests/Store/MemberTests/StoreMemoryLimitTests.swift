import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("The memory for keys and leases")
struct StoreMemoryLimitTests {
  private func member(_ directory: TemporaryDirectory) throws -> Member {
    var configuration = MemberConfiguration(dataDirectory: directory.path + "/data")
    configuration.memoryBytes = 0
    return try Member.start(configuration: configuration)
  }

  @Test("has a limit, at which nothing may be added until memory is freed")
  func full() async throws {
    let directory = TemporaryDirectory()
    let member = try member(directory)
    defer { member.stop() }
    let limit = member.shared.delayedWrites.memory
    let lease = Command.store(.grantLease(LeaseID(1), seconds: 60))
    #expect(await member.applyCommand(lease).isSuccess)
    #expect(await member.put("a", "1").isSuccess)
    let present = limit.memoryBytes.exchange(1_000, ordering: .relaxed)
    try await eventually("a refusal") { limit.isReached ? true : nil }
    for command in [lease, .store(.put(PutOperation(key: [1], value: [2])))] {
      guard case .failure(.noSpace) = await member.applyCommand(command) else {
        Issue.record("\(command) was not refused")
        continue
      }
    }
    #expect(member.status.errors.contains { $0.contains("too much memory") })
    // Requests that need no more memory still succeed.
    let renewal = await withCheckedContinuation { continuation in
      member.renewLease(LeaseID(1)) { continuation.resume(returning: $0) }
    }
    #expect(renewal == .success(60))
    let deletion = DeleteRangeOperation(KeyRange(Bytes("a".utf8)))
    #expect(await member.applyCommand(.store(.deleteRange(deletion))).isSuccess)
    #expect(await member.applyCommand(.store(.compact(member.store.currentRevision))).isSuccess)
    limit.memoryBytes.store(present, ordering: .relaxed)
    try await eventually("an end of the refusals") { limit.isReached ? nil : true }
    #expect(await member.put("b", "1").isSuccess)
    #expect(member.status.errors.isEmpty)
  }

  @Test(
    "is exhausted only if both the process and the store use too much, until some is free again")
  func rule() async throws {
    let directory = TemporaryDirectory()
    let member = try member(directory)
    defer { member.stop() }
    // Some 100,000 bytes.
    for id in 1...250 as ClosedRange<Int64> {
      #expect(await member.applyCommand(.store(.grantLease(LeaseID(id), seconds: 60))).isSuccess)
    }
    let limit = StoreMemoryLimit()
    func look(_ memory: Int, _ resident: Int) -> Bool? {
      limit.memoryBytes.store(memory, ordering: .relaxed)
      return limit.look(member.store, residentBytes: resident)
    }
    #expect(look(320_000, 240_000) == nil && look(320_000, 240_001) == true)
    #expect(look(320_000, 230_001) == nil && look(320_000, 230_000) == false)
    // Here something other than the store uses the memory.
    #expect(look(3_200_000, 3_200_000) == nil)
  }

  @Test("is checked after a few thousand writes, however small")
  func looks() {
    let limit = StoreMemoryLimit()
    let looks = (0..<100_000).filter { _ in limit.isCheckDue(after: 20) }
    #expect((8...12).contains(looks.count))
  }
}
