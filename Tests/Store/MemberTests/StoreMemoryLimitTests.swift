import KeelsonEngine
import KeelsonLinuxEnvironment
import KeelsonMVCC
import KeelsonMemory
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

  /// Returns a store with the default budget of `plan`, after it has applied some puts.
  private func store(in plan: MemoryPlan, puts: [(key: Int, bytes: Int)]) throws -> Store {
    var configuration = StoreConfiguration()
    configuration.memoryBytes = plan.storeBytes
    let store = try Store(engine: MemoryEngine(), configuration: configuration)
    for (key, bytes) in puts {
      let put = PutOperation(key: Bytes("\(key)".utf8), value: Bytes(repeating: 0, count: bytes))
      let index = store.appliedIndex.next
      _ = try store.apply(.put(put), at: index).get()
      store.finishBatch(appliedIndex: index)
    }
    return store
  }

  @Test("does not include replaced values, nor those that eviction is about to remove")
  func values() throws {
    let plan = MemoryPlan(totalBytes: 8_000_000)
    let limit = StoreMemoryLimit()
    limit.memoryBytes.store(plan.totalBytes, ordering: .relaxed)
    let count = (plan.storeBytes + plan.engineBacklogBytes) / 11_000
    let store = try store(in: plan, puts: (0..<3 * count).map { ($0 % count, 10_000) })

    #expect(store.memoryBytes > plan.storeBytes)
    #expect(store.heldBytes > plan.totalBytes / 4)
    #expect(limit.look(store, residentBytes: plan.totalBytes) == nil)
  }

  @Test("does not include what requests have reserved")
  func requests() throws {
    let plan = MemoryPlan(totalBytes: 800_000)
    let limit = StoreMemoryLimit()
    limit.memoryBytes.store(plan.totalBytes, ordering: .relaxed)
    let store = try store(in: plan, puts: (0..<1_000).map { ($0, 200) })
    let resident = plan.plannedBytes + plan.requestBytesMin

    let reservation = store.configuration.requestMemory.hold(plan.requestBytesMin, for: .response)
    #expect(limit.look(store, residentBytes: resident) == nil)
    reservation.settle(at: 0)
    #expect(limit.look(store, residentBytes: resident) == true)
  }

  @Test("is checked after a few thousand writes, however small")
  func looks() {
    let limit = StoreMemoryLimit()
    let looks = (0..<100_000).filter { _ in limit.isCheckDue(after: 20) }
    #expect((8...12).contains(looks.count))
  }
}
