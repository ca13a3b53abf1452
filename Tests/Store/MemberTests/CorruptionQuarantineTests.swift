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
    let cluster = try TestCluster(["a", "b", "c"]) { $0.patience = .milliseconds(700) }
    defer { cluster.stopAll() }
    for number in 0..<20 { try await cluster["a"].putEventually("k\(number)", "value") }
    try await cluster.converge()
    let damaged = try #require(try await cluster.followers().first)
    try damaged.lose(SubRevision(main: Revision(11), sub: 0))
    // The deadline of the comparison at its start must have passed.
    try await Task.sleep(for: damaged.configuration.requestTimeout)
    let leader = try await cluster.leader()
    for action in [AlarmAction.activate, .deactivate] {
      let alarm = Command.alarm(action, damaged.id, .corrupt)
      #expect(await leader.applyCommand(alarm).isSuccess)
    }
    try await eventually("an alarm of its own") {
      damaged.alarms == [Alarm(member: damaged.id, kind: .corrupt)] ? true : nil
    }
    #expect(damaged.isQuarantined)
  }
}
