import KeelsonPrimitives
import Testing

@testable import KeelsonRaft

@Suite("A member with a new data directory")
struct BootstrapTests {
  private static let three = Configuration(voters: [MemberID(1), MemberID(2), MemberID(3)])
  private static let begin = EntryID(index: LogIndex(1), term: Term(1))
  private static let instance = MemberInstance(rawValue: 11)

  private func bootstrapping(_ recoveryStatus: RaftNode.RecoveryStatus = .bootstrapping) -> RaftNode
  {
    let start = RaftNode.Start(
      hardState: HardState(term: Term(1), votedFor: .none, commit: LogIndex(1)),
      terms: TermRuns(after: Self.begin), appliedIndex: LogIndex(1), instance: Self.instance,
      recoveryStatus: recoveryStatus, isInitialMember: true)
    return RaftNode(id: MemberID(1), configuration: Self.three, from: start)
  }

  private func message(
    _ content: Message.Content, term: UInt64 = 1, from: UInt64 = 2, instance: UInt64 = 0
  ) -> Event {
    .message(
      Message(
        from: MemberID(from), to: MemberID(1), term: Term(term), content: content,
        instance: MemberInstance(rawValue: instance)))
  }

  /// Returns the node's messages once all its writes are durable, and its other effects.
  private func told(
    _ node: inout RaftNode, _ event: Event
  ) -> (said: [Message.Content], effects: [Effect]) {
    var effects: [Effect] = []
    node.step(event, into: &effects)
    var said: [Message.Content] = []
    var next = 0
    while next < effects.count {
      switch effects[next] {
      case .send(let messages): said += messages.map(\.content)
      case .persist(let persist): node.step(.persisted(persist.number), into: &effects)
      default: break
      }
      next += 1
    }
    return (said, effects)
  }

  private func grants(_ node: inout RaftNode, term: UInt64 = 2) -> Bool {
    let request = VoteRequest(last: EntryID(index: LogIndex(9), term: Term(1)))
    return told(&node, message(.voteRequest(request), term: term)).said.contains {
      if case .voteResponse(let response) = $0 { response.isGranted } else { false }
    }
  }

  @Test("votes once a majority of the initial members are new too, and persists that")
  func majority() {
    var node = bootstrapping()
    #expect(node.awaited == [MemberID(2), MemberID(3)])
    #expect(told(&node, .tick).said == Array(repeating: .bootstrap(isNormal: false), count: 2))
    let effects = told(&node, message(.bootstrap(isNormal: false))).effects
    #expect(node.recoveryStatus == .normal && node.awaited == nil)
    let isWritten = effects.contains {
      if case .persist(let persist) = $0 {
        persist.hardState?.votedFor == MemberID(1)
      } else {
        false
      }
    }
    #expect(isWritten)
    // Other members may still count it as new.
    #expect(
      told(&node, message(.bootstrap(isNormal: false), from: 3)).said == [
        .bootstrap(isNormal: true)
      ])
    #expect(grants(&node))
    #expect(told(&node, message(.bootstrap(isNormal: false), from: 3)).said == [.hasBegun])
  }

  @Test("keeps a vote on disk until its first entry, so that a restart does not take it for new")
  func confirmation() {
    var node = bootstrapping()
    _ = told(&node, message(.bootstrap(isNormal: false)))

    let refusal = VoteResponse(isGranted: false, isPreVote: true)
    _ = told(&node, message(.voteResponse(refusal), term: 2))
    #expect(node.currentTerm == Term(2))
    #expect(node.votedFor == MemberID(1))
    #expect(grants(&node, term: 3))
  }

  @Test("does not vote if another member has data, however many are new")
  func othersHaveData() {
    var node = bootstrapping()
    _ = told(&node, message(.hasBegun))
    _ = told(&node, message(.bootstrap(isNormal: false), from: 3))
    #expect(node.recoveryStatus == .bootstrapping && node.awaited == [])
    #expect(!grants(&node))
    #expect(told(&node, .tick).said.isEmpty)
    // A leader confirms that the member has never voted or acknowledged anything.
    let append = AppendRequest(previous: Self.begin, entries: [], commit: LogIndex(1))
    #expect(told(&node, message(.append(append), term: 3)).said == [.lostState(Self.instance)])
    _ = told(&node, message(.admitted(MemberInstance(rawValue: 99)), term: 3))
    #expect(node.recoveryStatus == .bootstrapping)
    _ = told(&node, message(.admitted(Self.instance), term: 3))
    #expect(node.recoveryStatus == .normal && node.votedFor == MemberID(2))
  }

  /// A leader of three in term 2, in a group whose instances are recorded.
  private func leader() -> RaftNode {
    let known = Configuration(
      voters: Self.three.voters,
      instances: [
        MemberID(2): MemberInstance(rawValue: 22), MemberID(3): MemberInstance(rawValue: 33),
      ])
    var node = bootstrapping(.normal)
    _ = told(&node, .reconfigured(known))
    _ = told(&node, .campaign)
    let isPre = VoteResponse(isGranted: true, isPreVote: true)
    _ = told(&node, message(.voteResponse(isPre), term: 2, instance: 22))
    _ = told(&node, message(.voteResponse(VoteResponse(isGranted: true)), term: 2, instance: 21))
    #expect(node.role == .candidate)
    _ = told(
      &node, message(.voteResponse(VoteResponse(isGranted: true)), term: 2, from: 3, instance: 33))
    #expect(node.role == .leader)
    return node
  }

  @Test("counts neither for votes nor for commits if another instance of it is recorded")
  func otherInstances() {
    var node = leader()
    let accepted = Message.Content.appendResponse(.accepted(LogIndex(2)))
    #expect(told(&node, message(accepted, term: 2, instance: 21)).said.isEmpty)
    #expect(node.commitIndex == LogIndex(1))
    _ = told(&node, message(accepted, term: 2, instance: 22))
    #expect(node.commitIndex == LogIndex(2))
    _ = told(&node, .applied(through: LogIndex(2)))
    // Now the leader knows every recorded instance, and can report the member as superseded.
    let superseded = Message.Content.superseded(MemberInstance(rawValue: 21), at: LogIndex(2))
    #expect(told(&node, message(accepted, term: 2, instance: 21)).said == [superseded])

    var member = bootstrapping(.normal)
    #expect(told(&member, message(superseded)).effects.isEmpty)
    // This message predates the member's admission.
    #expect(told(&member, message(.superseded(Self.instance, at: .zero))).effects.isEmpty)
    let now = message(.superseded(Self.instance, at: LogIndex(2)))
    #expect(told(&member, now).effects == [.lostOwnState(.superseded)])
    #expect(!grants(&member))
  }

  @Test(
    "notices that its log lacks acknowledged entries, and stops sending messages",
    arguments: [1, 2])
  func olderCopy(lost: UInt64) {
    func beat(_ index: UInt64, _ term: UInt64) -> Message.Content {
      .heartbeat(
        commit: LogIndex(1), round: HeartbeatRound(rawValue: 0),
        acknowledged: EntryID(index: LogIndex(index), term: Term(term)))
    }
    var node = bootstrapping(.normal)
    let entry = LogEntry(index: LogIndex(2), term: Term(2), kind: .command, payload: [])
    let append = AppendRequest(previous: Self.begin, entries: [entry], commit: LogIndex(1))
    _ = told(&node, message(.append(append), term: 2))
    let isAlive = Message.Content.heartbeatResponse(round: HeartbeatRound(rawValue: 0))
    #expect(told(&node, message(beat(2, 2), term: 3)).said == [isAlive])
    // The log ends before that entry, or has another one at that index.
    let word = lost == 1 ? beat(4, 3) : beat(2, 3)
    let mark = EntryID(index: LogIndex(lost == 1 ? 4 : 2), term: Term(3))
    let loss = StateLoss.lostEntry(mark, last: EntryID(index: LogIndex(2), term: Term(2)))
    #expect(told(&node, message(word, term: 3)).effects == [.lostOwnState(loss)])
    #expect(!grants(&node, term: 5))
  }

  @Test("and a leader that lacks committed entries do not crash the process")
  func contradictions() {
    var node = leader()
    let tooMuch = Message.Content.appendResponse(.accepted(LogIndex(40)))
    let effects = told(&node, message(tooMuch, term: 2, instance: 22)).effects
    #expect(effects == [.contradiction(with: MemberID(2), at: LogIndex(40))])
    // A member has voted twice.
    let append = AppendRequest(previous: Self.begin, entries: [], commit: LogIndex(1))
    let second = told(&node, message(.append(append), term: 2, from: 3)).effects
    #expect(second.contains(.contradiction(with: MemberID(3), at: LogIndex(2))))
    #expect(node.role == .follower)

    var follower = bootstrapping(.normal)
    let entries = (2...4).map {
      LogEntry(index: LogIndex($0), term: Term(2), kind: .command, payload: [])
    }
    let first = AppendRequest(previous: Self.begin, entries: entries, commit: LogIndex(4))
    #expect(
      told(&follower, message(.append(first), term: 2)).said == [
        .appendResponse(.accepted(LogIndex(4)))
      ])
    let other = LogEntry(index: LogIndex(2), term: Term(3), kind: .command, payload: [])
    let wrong = AppendRequest(previous: Self.begin, entries: [other], commit: LogIndex(1))
    let response = told(&follower, message(.append(wrong), term: 3))
    #expect(response.said == [.contradicts(LogIndex(2))])
    #expect(response.effects.contains(.contradiction(with: MemberID(2), at: LogIndex(2))))
    #expect(follower.lastIndex == LogIndex(4))
  }

  @Test("and was admitted does not lose its vote through a delayed message of its own")
  func lateWord() {
    var node = leader()
    let lostState = message(.lostState(MemberInstance(rawValue: 22)), term: 2, instance: 22)
    #expect(
      told(&node, lostState).effects.contains(
        .memberLostState(MemberID(2), MemberInstance(rawValue: 22))))
    let admitted = told(&node, .admitted(MemberID(2), MemberInstance(rawValue: 22)))
    #expect(admitted.said == [.admitted(MemberInstance(rawValue: 22))])
    // The response may be lost, and the member may restart before it has voted or acknowledged anything.
    for _ in 0..<2 {
      let again = told(&node, lostState)
      #expect(again.said == [.admitted(MemberInstance(rawValue: 22))])
      #expect(!again.effects.contains(.memberLostState(MemberID(2), MemberInstance(rawValue: 22))))
      let response = Message.Content.heartbeatResponse(round: HeartbeatRound(rawValue: 0))
      _ = told(&node, message(response, term: 2, instance: 22))
    }
    // A member that has lost its own acknowledgement is not admitted.
    _ = told(&node, message(.appendResponse(.accepted(LogIndex(1))), term: 2, instance: 22))
    #expect(told(&node, lostState).said.isEmpty)
    #expect(told(&node, message(.bootstrap(isNormal: false))).said == [.hasBegun])
  }
}
