import KeelsonPrimitives
import Testing

@testable import KeelsonRaft

@Suite("A member that does not count towards quorum")
struct StateLossTests {
  private static let voters = Configuration(voters: [MemberID(1), MemberID(2), MemberID(3)])
  private static let demoted = Configuration(
    voters: [MemberID(2), MemberID(3)], learners: [MemberID(1)])
  private static let instance = MemberInstance(rawValue: 77)

  private func message(_ content: Message.Content, term: UInt64, from: UInt64 = 2) -> Event {
    .message(Message(from: MemberID(from), to: MemberID(1), term: Term(term), content: content))
  }

  /// Returns the node's messages once all its writes are durable.
  private func said(_ node: inout RaftNode, _ event: Event) -> [Message.Content] {
    var effects: [Effect] = []
    node.step(event, into: &effects)
    var contents: [Message.Content] = []
    var next = 0
    while next < effects.count {
      switch effects[next] {
      case .send(let messages): contents += messages.map(\.content)
      case .persist(let persist): node.step(.persisted(persist.number), into: &effects)
      default: break
      }
      next += 1
    }
    return contents
  }

  private func request(isPreVote: Bool) -> Message.Content {
    .voteRequest(
      VoteRequest(last: EntryID(index: LogIndex(9), term: Term(1)), isPreVote: isPreVote))
  }

  private func isGranted(_ contents: [Message.Content]) -> Bool {
    contents.contains {
      if case .voteResponse(let response) = $0 { response.isGranted } else { false }
    }
  }

  @Test("and has lost its leader lets others be elected, whatever timeout it drew")
  func lostLeader() {
    for seed in 0..<40 as Range<UInt64> {
      var learner = RaftNode(id: MemberID(1), configuration: .unknown, seed: seed)
      _ = said(
        &learner,
        message(
          .heartbeat(commit: .zero, round: HeartbeatRound(rawValue: 0), acknowledged: .zero),
          term: 1))
      #expect(!isGranted(said(&learner, message(request(isPreVote: true), term: 2, from: 3))))
      for _ in 0..<2 * learner.settings.electionTicks { _ = said(&learner, .tick) }
      #expect(isGranted(said(&learner, message(request(isPreVote: true), term: 2, from: 3))))
    }
  }

  @Test("because it has lost its Raft state casts no vote and accepts no entries")
  func forgetful() {
    var node = RaftNode(
      id: MemberID(1), configuration: .unknown,
      from: .init(instance: Self.instance, recoveryStatus: .recovering))
    #expect(!isGranted(said(&node, message(request(isPreVote: true), term: 2))))
    #expect(!isGranted(said(&node, message(request(isPreVote: false), term: 2))))
    let entry = LogEntry(index: LogIndex(1), term: Term(2), kind: .command, payload: [])
    let append = AppendRequest(previous: .zero, entries: [entry], commit: .zero)
    #expect(said(&node, message(.append(append), term: 2)) == [.lostState(Self.instance)])
    #expect(node.lastIndex == .zero && node.recoveryStatus == .recovering)
  }

  @Test("accepts only a snapshot from after its demotion")
  func states() {
    var node = RaftNode(
      id: MemberID(1), configuration: .unknown,
      from: .init(instance: Self.instance, recoveryStatus: .recovering))
    let old = SnapshotMetadata(
      last: EntryID(index: LogIndex(5), term: Term(2)), configuration: Self.demoted)
    let new = SnapshotMetadata(
      last: EntryID(index: LogIndex(8), term: Term(2)), configuration: Self.demoted)
    let voting = SnapshotMetadata(
      last: EntryID(index: LogIndex(9), term: Term(2)), configuration: Self.voters)
    #expect(said(&node, message(.snapshot(new), term: 2)) == [.lostState(Self.instance)])
    let other = MemberInstance(rawValue: 78)
    #expect(said(&node, message(.demoted(other, at: LogIndex(1)), term: 2)) == [])
    #expect(said(&node, message(.snapshot(new), term: 2)) == [.lostState(Self.instance)])
    #expect(said(&node, message(.demoted(Self.instance, at: LogIndex(7)), term: 2)) == [])
    #expect(said(&node, message(.snapshot(old), term: 2)) == [.lostState(Self.instance)])
    #expect(said(&node, message(.snapshot(voting), term: 2)) == [.lostState(Self.instance)])
    var effects: [Effect] = []
    node.step(message(.snapshot(new), term: 2), into: &effects)
    #expect(effects.contains(.install(new)))
    node.step(.installed(new), into: &effects)
    #expect(node.recoveryStatus == .normal && node.lastIndex == LogIndex(8))
    // A late message about an earlier instance changes nothing.
    _ = said(&node, message(.demoted(Self.instance, at: LogIndex(7)), term: 2))
    #expect(node.recoveryStatus == .normal)
  }

  /// A leader of three, with an entry that a majority has.
  private func makeLeader() -> RaftNode {
    var leader = RaftNode(id: MemberID(1), configuration: Self.voters)
    _ = said(&leader, .campaign)
    for from in [2, 3] as [UInt64] {
      let response = VoteResponse(isGranted: true, isPreVote: true)
      _ = said(&leader, message(.voteResponse(response), term: 1, from: from))
    }
    _ = said(&leader, message(.voteResponse(VoteResponse(isGranted: true)), term: 1))
    #expect(leader.role == .leader)
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(1))), term: 1))
    #expect(leader.commitIndex == LogIndex(1))
    return leader
  }

  private static func matchIndex(_ leader: RaftNode) -> LogIndex? {
    leader.followers.first { $0.member == MemberID(2) }?.matchIndex
  }

  @Test(
    "has its acknowledgements discarded by its leader, which sends it a snapshot once it is demoted"
  )
  func leading() {
    var leader = makeLeader()
    var effects: [Effect] = []
    leader.step(message(.lostState(Self.instance), term: 1), into: &effects)
    #expect(effects.contains(.memberLostState(MemberID(2), Self.instance)))
    #expect(Self.matchIndex(leader) == .zero)
    // The member is still a voter, so it gets no snapshot yet.
    effects = []
    leader.step(.demoted(MemberID(2), Self.instance), into: &effects)
    #expect(!effects.contains(.sendSnapshot(to: MemberID(2))))
    let without = Configuration(voters: [MemberID(1), MemberID(3)], learners: [MemberID(2)])
    leader.step(.applied(through: LogIndex(1)), into: &effects)
    leader.step(.reconfigured(without), into: &effects)
    leader.step(.demoted(MemberID(2), Self.instance), into: &effects)
    #expect(effects.contains(.sendSnapshot(to: MemberID(2))))
  }

  @Test("and has installed the snapshot does not lose its vote again through a delayed message")
  func lateWords() {
    var leader = makeLeader()
    _ = said(&leader, .applied(through: LogIndex(1)))
    let late = message(.lostState(Self.instance), term: 1)
    _ = said(&leader, late)
    // An acknowledgement from its earlier instance may arrive late too, and is ignored.
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(1))), term: 1))
    #expect(Self.matchIndex(leader) == .zero)
    let change = ProposedEntry(kind: .membership, payload: [])
    _ = said(&leader, .propose([change]))
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(2))), term: 1, from: 3))
    let without = Configuration(voters: [MemberID(1), MemberID(3)], learners: [MemberID(2)])
    _ = said(&leader, .reconfigured(without))
    _ = said(&leader, .applied(through: LogIndex(2)))
    _ = said(&leader, .demoted(MemberID(2), Self.instance))
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(1))), term: 1))
    #expect(Self.matchIndex(leader) == .zero)
    #expect(leader.isRecovering(MemberID(2), in: Self.instance))
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(2))), term: 1))
    #expect(Self.matchIndex(leader) == LogIndex(2))
    var effects: [Effect] = []
    leader.step(late, into: &effects)
    #expect(effects.isEmpty && Self.matchIndex(leader) == LogIndex(2))
    #expect(!leader.isRecovering(MemberID(2), in: Self.instance))
    // Another instance that has lost its state is reported again.
    let next = MemberInstance(rawValue: 78)
    leader.step(message(.lostState(next), term: 1), into: &effects)
    #expect(effects.contains(.memberLostState(MemberID(2), next)))
    #expect(Self.matchIndex(leader) == .zero)
  }

  @Test("because it runs with older data is notified each time, and its leader's runtime once")
  func olderData() {
    var leader = makeLeader()
    _ = said(&leader, .applied(through: LogIndex(1)))
    let known = Configuration(
      voters: Self.voters.voters, learners: [], instances: [MemberID(2): Self.instance])
    _ = said(&leader, .reconfigured(known))
    for (number, isNews) in [(5, true), (5, false), (6, true)] as [(UInt64, Bool)] {
      let old = MemberInstance(rawValue: number)
      let response = Message(
        from: MemberID(2), to: MemberID(1), term: Term(1),
        content: .heartbeatResponse(round: HeartbeatRound(rawValue: 0)), instance: old)
      var effects: [Effect] = []
      leader.step(.message(response), into: &effects)
      #expect(effects.contains(.superseded(MemberID(2), old)) == isNews)
      let isTold = effects.contains { effect in
        guard case .send(let messages) = effect else { return false }
        return messages.contains { $0.content == .superseded(old, at: LogIndex(1)) }
      }
      #expect(isTold)
    }
  }

  @Test("and whose snapshot predates this leader's knowledge of that gets the entries in between")
  func olderState() {
    var leader = makeLeader()
    _ = said(&leader, message(.lostState(Self.instance), term: 1))
    _ = said(&leader, .propose([ProposedEntry(kind: .membership, payload: [])]))
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(2))), term: 1, from: 3))
    let without = Configuration(voters: [MemberID(1), MemberID(3)], learners: [MemberID(2)])
    _ = said(&leader, .reconfigured(without))
    _ = said(&leader, .applied(through: LogIndex(2)))
    _ = said(&leader, .demoted(MemberID(2), Self.instance))
    // The member has installed another leader's snapshot, and this leader's does not arrive.
    _ = said(&leader, .snapshotSent(to: MemberID(2), last: nil))
    var effects: [Effect] = []
    leader.step(message(.appendResponse(.accepted(LogIndex(1))), term: 1), into: &effects)
    #expect(Self.matchIndex(leader) == .zero)
    let isNext = { (effect: Effect) in
      switch effect {
      case .load(for: MemberID(2), from: LogIndex(2), through: _, maxBytes: _): true
      case .send(let messages):
        messages.contains {
          guard case .append(let request) = $0.content else { return false }
          return $0.to == MemberID(2) && request.previous.index == LogIndex(1)
        }
      default: false
      }
    }
    #expect(effects.contains(where: isNext), "\(effects)")
    _ = said(&leader, message(.appendResponse(.accepted(LogIndex(2))), term: 1))
    #expect(Self.matchIndex(leader) == LogIndex(2))
  }
}
