import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@Suite("A member suspected of corruption")
struct CorruptionQuarantineTests {
  @Test("still compares its history if its alarm was raised only briefly")
  func shortAccusation() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.comparesHistoryAtStart = true }
    defer { cluster.stopAll() }
    for number in 0..<20 { try await cluster["a"].putEventually("k\(number)", "value") }
    try await cluster.converge()
    let damaged = try #require(try await cluster.followers().first)
    // The deadline of the comparison at its start must have passed.
    try await Task.sleep(for: damaged.configuration.requestTimeout)
    try await waitUntil("the end of the initial check") { !damaged.isQuarantined }
    try damaged.lose(SubRevision(main: Revision(11), sub: 0))

    // The member responds once it has applied a command, so any later alarm is its own.
    for action in [AlarmAction.activate, .deactivate] {
      let alarm = Command.alarm(action, damaged.id, .corrupt)
      #expect(await damaged.applyCommand(alarm).isSuccess)
    }
    try await eventually("an alarm of its own") {
      damaged.alarms == [Alarm(member: damaged.id, kind: .corrupt)] ? true : nil
    }
    #expect(damaged.isQuarantined)
  }

  @Test("is not released by a comparison that began before its latest alarm")
  func outdatedComparison() async throws {
    let cluster = try TestCluster(["a", "b", "c"])
    defer { cluster.stopAll() }
    try await cluster["a"].putEventually("key", "value")
    try await cluster.converge()
    let member = try #require(try await cluster.followers().first)
    func alarm(_ action: AlarmAction) async {
      #expect(await member.applyCommand(.alarm(action, member.id, .corrupt)).isSuccess)
    }

    cluster.network.holdResponses(to: member.id)
    await alarm(.activate)
    await alarm(.deactivate)
    try await waitUntil("both hashes") { cluster.network.heldResponses(to: member.id) >= 2 }
    await alarm(.activate)
    cluster.network.releaseResponses(to: member.id)
    #expect(member.isQuarantined)

    await alarm(.deactivate)
    try await waitUntil("a new comparison") { !member.isQuarantined }
  }
}
