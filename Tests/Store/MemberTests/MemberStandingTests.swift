import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Testing

@testable import KeelsonMember

@Suite("A member's standing")
struct MemberStandingTests {
  /// The standings of the voters 1, 2, 3 and so on.
  private func voters(_ standings: MemberStanding...) -> VoterStandings {
    let members = (1...standings.count).map { MemberID(UInt64($0)) }
    return VoterStandings(Dictionary(uniqueKeysWithValues: zip(members, standings)))
  }

  @Test("counts for a quorum only with the index and a completed write, whatever else holds")
  func proof() {
    for bits in 0..<128 {
      let has = { (bit: Int) in bits & (1 << bit) != 0 }
      let evidence = ProgressEvidence(
        isStopping: has(0), isStalled: has(1), hasWritten: has(2), hasStored: has(3),
        hasApplied: has(4), isReady: has(5), hasFullDisk: has(6))
      let isSound = !evidence.isStopping && !evidence.isStalled && !evidence.hasFullDisk
      let isProved = isSound && evidence.hasWritten && evidence.hasStored
      #expect(evidence.standing.countsForQuorum == isProved)
      if evidence.standing == .serving { #expect(!evidence.isIncomplete) }
      if isSound, !isProved { #expect(evidence.isIncomplete) }
    }
  }

  @Test("is assumed for release 0.4.0, which rejects the request")
  func responses() {
    for code in [PeerRefusal.Code.notLeader, .unknownMethod] {
      #expect(MemberStanding(.failure(.refused(PeerRefusal(code, "")))) == .serving)
    }
    #expect(MemberStanding(.failure(.timeout)) == .silent)
    #expect(MemberStanding(.success([3])) == .behind)
  }

  @Test(
    "keeps the others from stopping and from being removed, but not the member itself",
    arguments: [MemberStanding.silent, .stalled, .stopping, .behind, .full])
  func unreliable(standing: MemberStanding) {
    let three = voters(standing, .serving, .serving)
    #expect(three.allowsRemoval(of: MemberID(1), isConnected: true))
    #expect(!three.allowsRemoval(of: MemberID(2), isConnected: true))
    #expect(!three.allowsNewVoter)
    #expect(three.allowsNewLearner == [.behind, .full].contains(standing))

    let obstacle = MemberStanding.obstacleToStop(others: [("a", standing), ("c", .serving)])
    #expect(obstacle?.hasSuffix("; a \(standing.fault ?? "")") == true)
  }

  @Test("allows changes while members start, and the removal of one that is down")
  func ordinaryChanges() {
    #expect(voters(.storing).allowsNewVoter)
    #expect(voters(.storing, .storing, .serving).allowsNewVoter)
    #expect(voters(.storing, .storing).allowsRemoval(of: MemberID(1), isConnected: true))
    #expect(voters(.silent, .behind, .serving).allowsRemoval(of: MemberID(1), isConnected: false))
  }

  @Test("keeps a stalled member that may be part of the only quorum")
  func stalledBesideSilent() {
    #expect(!voters(.stalled, .silent, .serving).allowsRemoval(of: MemberID(1), isConnected: true))
  }

  @Test("is `behind` as soon as a follower that hears the leader lacks a committed entry")
  func missingEntry() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) { $0.electionTimeoutMilliseconds = 2_000 }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    let followers = try await cluster.followers()
    let lagging = followers[0].id
    let other = followers[1].id
    try await waitUntil("started members") { leader.members.allSatisfy { !$0.clientURLs.isEmpty } }

    cluster.network.lose { message in
      if case .append = message.content { message.to == lagging } else { false }
    }
    try await leader.putEventually("key", "value")
    #expect(await leader.obstacleToStop()?.hasSuffix("is still catching up with the log") == true)
    #expect(await leader.remove(other).error == .unhealthy)

    cluster.network.lose { _ in false }
    try await waitUntil("a leader that is safe to stop") { await leader.obstacleToStop() == nil }
    #expect(await leader.remove(other).isSuccess)
  }
}
