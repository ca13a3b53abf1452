import KeelsonLinuxEnvironment
import Testing

@Suite("The division of a member's memory")
struct MemoryPlanTests {
  private static let mebibyte = 1 << 20
  /// One plan for each MiB from 128 MiB to 256 GiB.
  private static let plans = (128...262_144).map { MemoryPlan(totalBytes: $0 * mebibyte) }

  @Test("leaves the margin free, however full the store is", arguments: [0, 1, 2])
  func addsUp(halves: Int) {
    let overcommitted = Self.plans.first { plan in
      let stored = plan.storeBytes / 2 * halves
      let used = stored + plan.bufferBytes + plan.requestBytes(besideStore: stored)
      return used > plan.plannedBytes || plan.plannedBytes + plan.marginBytes > plan.totalBytes
    }
    #expect(overcommitted == nil)
  }

  @Test("has room for the values of a command in the margin")
  func commandReads() {
    #expect(Self.plans.first { $0.commandReadBytes > $0.marginBytes } == nil)
  }

  @Test("changes no limit by more than the memory that was added, and lowers none")
  func isContinuous() {
    func limits(_ plan: MemoryPlan) -> [Int] {
      [
        plan.storeBytes, plan.bufferBytes, plan.marginBytes, plan.plannedBytes,
        plan.requestBytes(besideStore: 0), plan.requestBytes(besideStore: plan.storeBytes),
        plan.commandReadBytes, plan.engineBacklogBytes, plan.cacheScaleBytes,
      ]
    }

    let jump = Self.plans.first { plan in
      let next = MemoryPlan(totalBytes: plan.totalBytes + Self.mebibyte)
      return zip(limits(plan), limits(next)).contains { $1 < $0 || $1 > $0 + Self.mebibyte }
    }
    #expect(jump == nil)
  }

  @Test(
    "is as the manual says, in MiB",
    arguments: [
      (256, 32, 64...96), (512, 64, 128...192), (1_024, 256, 256...512),
      (2_048, 1_024, 256...1_280), (4_096, 2_048, 768...2_816),
    ])
  func documented(memory: Int, store: Int, requests: ClosedRange<Int>) {
    let plan = MemoryPlan(totalBytes: memory * Self.mebibyte)
    #expect(plan.storeBytes / Self.mebibyte == store)
    #expect(plan.requestBytes(besideStore: plan.storeBytes) / Self.mebibyte == requests.lowerBound)
    #expect(plan.requestBytes(besideStore: 0) / Self.mebibyte == requests.upperBound)
  }

  @Test("gives half to the store from 2 GiB on")
  func largeMachines() {
    #expect(
      Self.plans.first { $0.totalBytes >= 2 << 30 && $0.storeBytes != $0.totalBytes / 2 } == nil)
  }
}
