import KeelsonPrimitives
import Testing

@testable import KeelsonDiagnosis

@Suite("the reason for a missing response")
struct LeaderProbeTests {
  private func status(_ name: String, responses: Bool = true, leader: MemberID? = nil)
    -> LeaderProbe.Status
  {
    LeaderProbe.Status(name: name, responses: responses, leader: leader)
  }

  @Test("is reported if members have no leader, with the unresponsive members")
  func reasons() {
    let leaderless = status("m1", leader: MemberID.none)
    let (silent, gone) = (status("m2", responses: false), status("m3", responses: false))
    #expect(
      LeaderProbe(statuses: [leaderless, silent, gone]).reason
        == "the cluster has no leader: no response from m2 and m3. It needs 2 of 3 members"
    )
    #expect(
      LeaderProbe(statuses: [leaderless, silent, status("m3", leader: MemberID.none)]).reason
        == "the cluster has no leader: no response from m2")
    #expect(LeaderProbe(statuses: [leaderless]).reason == "the cluster has no leader")
  }

  @Test("is left to the call if there is a leader, or no member responds")
  func nothing() {
    let following = status("m1", leader: MemberID(7))
    let silent = status("m2", responses: false)
    #expect(LeaderProbe(statuses: [following, silent]).reason == nil)
    #expect(LeaderProbe(statuses: [status("m1"), silent]).reason == nil)
    #expect(LeaderProbe(statuses: [silent]).reason == nil)
    #expect(LeaderProbe(statuses: []).reason == nil)
  }
}
