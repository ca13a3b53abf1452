import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import Testing

@Suite("A replica")
struct ReplicaTests {
  let world = World(seed: 1)

  init() { world.start() }

  /// Proposes a command, and returns its result.
  private func applyCommand(_ command: Command) -> Result<CommandResult, ProposalError>? {
    applyCommand([command]).first
  }

  private func applyCommand(_ commands: [Command]) -> [Result<CommandResult, ProposalError>] {
    var effects: [ReplicaEffect] = []
    let requests = commands.map { command in
      ReplicaRequest.propose(
        Proposal(id: RequestID(rawValue: 7), command: command, payload: command.encoded()))
    }
    world.replica?.step(.requests(requests, world.now), into: &effects)
    var responses: [Result<CommandResult, ProposalError>] = []
    for effect in effects {
      switch effect {
      case .respond(_, .success(.command(let result))): responses.append(.success(result))
      case .respond(_, .failure(let error)): responses.append(.failure(error))
      default: break
      }
    }
    return responses
  }

  private func error(_ command: Command) -> ProposalError? {
    guard case .failure(let error) = applyCommand(command) else { return nil }
    return error
  }

  private let put = Command.store(.put(PutOperation(key: [1], value: [2])))
  private let deletion = Command.store(.deleteRange(DeleteRangeOperation(KeyRange([1]))))

  @Test("expires no lease for the leader of another term")
  func foreignExpiry() throws {
    let store = try #require(world.replica?.store)
    let term = try #require(world.replica?.term)
    _ = applyCommand(.store(.grantLease(LeaseID(1), seconds: 100)))
    for other in [Term(term.rawValue - 1), term.next] {
      #expect(applyCommand(.leaseExpire(LeaseID(1), term: other)) != nil)
      #expect(store.lease(LeaseID(1)) != nil)
    }
    _ = applyCommand(.leaseExpire(LeaseID(1), term: term))
    #expect(store.lease(LeaseID(1)) == nil)
    // Expiring a lease that no longer exists is not an error.
    guard case .success(.leaseExpired) = applyCommand(.leaseExpire(LeaseID(1), term: term)) else {
      Issue.record("the expiry of a lease that is gone failed")
      return
    }
  }

  @Test("rejects writes that may grow the store during the space alarm, and nothing else")
  func spaceAlarm() throws {
    world.stop()
    world.configuration.quotaBytes = 0
    world.start()
    var transaction = TransactionOperation()
    transaction.failure = [.transaction(TransactionOperation())]
    #expect(error(.store(.transaction(transaction))) == nil)
    transaction.failure = [.put(PutOperation(key: [1], value: []))]
    var nested = TransactionOperation()
    nested.success = [.transaction(transaction)]
    for command in [
      put, .store(.transaction(nested)), .store(.grantLease(LeaseID(1), seconds: 5)),
    ] {
      #expect(error(command) == .noSpace)
    }
    let alarm = Alarm(member: World.member, kind: .noSpace)
    #expect(world.replica?.cluster.alarms == [alarm])
    #expect(error(deletion) == nil)
    #expect(error(.store(.revokeLease(LeaseID(9)))) == .store(.leaseNotFound))
    // The alarm is replicated: a restart finds it.
    world.crash()
    world.start()
    #expect(world.replica?.cluster.alarms == [alarm])
    guard
      case .success(.alarms([alarm])) = applyCommand(.alarm(.deactivate, World.member, .noSpace))
    else {
      Issue.record("the alarm was not cleared")
      return
    }
    guard case .success(.alarms([])) = applyCommand(.alarm(.deactivate, World.member, .noSpace))
    else {
      Issue.record("clearing a cleared alarm failed")
      return
    }
  }

  @Test("checks at apply too: a write that follows an alarm in one batch is rejected")
  func alarmInBatch() {
    let responses = applyCommand([put, .alarm(.activate, World.member, .noSpace), put, deletion])
    #expect(responses.count == 4)
    #expect(
      responses.map { if case .failure(.noSpace) = $0 { true } else { false } } == [
        false, false, true, false,
      ])
  }

  @Test("refuses every write while the data are known to be corrupt")
  func corruptAlarm() {
    #expect(error(put) == nil)
    _ = applyCommand(.alarm(.activate, MemberID(77), .corrupt))
    #expect(error(put) == .corrupt)
    #expect(error(deletion) == .corrupt)
    #expect(error(.store(.compact(Revision(2)))) == .corrupt)
    _ = applyCommand(.alarm(.deactivate, MemberID(77), .corrupt))
    #expect(error(deletion) == nil)
  }

  @Test("accepts attributes only for its members")
  func attributes() {
    #expect(
      error(.memberAttributes(MemberID(12), name: "x", clientURLs: [], level: .newest))
        == .memberNotFound)
    #expect(
      error(
        .memberAttributes(
          World.member, name: "x", clientURLs: ["http://a:1"], level: .newest)) == nil)
    #expect(world.replica?.cluster.member(World.member)?.name == "x")
    #expect(error(.memberPeerURLs(MemberID(12), ["http://b:2380"])) == .memberNotFound)
    #expect(error(.memberPeerURLs(World.member, ["http://b:2380"])) == nil)
    #expect(world.replica?.cluster.member(World.member)?.peerURLs == ["http://b:2380"])
    #expect(world.replica?.cluster.member(World.member)?.name == "x")
  }

  @Test("checkpoints the remaining TTLs of leases when it stops, and continues from them")
  func remainders() throws {
    let lease = LeaseID(3)
    _ = applyCommand(.store(.grantLease(lease, seconds: 100)))
    world.now = world.now + .seconds(30)
    world.stop()
    world.start()
    #expect(world.replica?.store.lease(lease)?.remainingSeconds == 70)
    // Only time during which a member runs counts.
    world.now = world.now + .seconds(69)
    world.step(.timer(world.now))
    #expect(world.replica?.store.lease(lease) != nil)
    world.now = world.now + .seconds(1)
    world.step(.timer(world.now))
    #expect(world.replica?.store.lease(lease) == nil)
    #expect(world.replica?.expiredLeases == 1)
  }

  @Test("replicates the removal of a checkpoint before it acknowledges a renewal")
  func renewalAfterRestart() throws {
    let lease = LeaseID(3)
    _ = applyCommand(.store(.grantLease(lease, seconds: 100)))
    world.now = world.now + .seconds(30)
    world.stop()
    world.start()
    let before = try #require(world.replica?.appliedIndex)
    var effects: [ReplicaEffect] = []
    world.replica?.step(
      .requests([.renewLease(RequestID(rawValue: 1), lease)], world.now), into: &effects)
    #expect(world.replica?.appliedIndex == before.next)
    #expect(world.replica?.store.lease(lease)?.remainingSeconds == 0)
    // The next renewal has nothing to remove, and costs no entry.
    world.replica?.step(
      .requests([.renewLease(RequestID(rawValue: 2), lease)], world.now), into: &effects)
    #expect(world.replica?.appliedIndex == before.next)
    let renewals = effects.filter {
      if case .respond(_, .success(.leaseRenewed(seconds: 100))) = $0 { true } else { false }
    }
    #expect(renewals.count == 2)
    world.crash()
    world.start()
    #expect(world.replica?.store.lease(lease)?.remainingSeconds == 0)
  }
}

@Suite("A cluster that was bootstrapped with one member")
struct LoneFounderTests {
  /// Other members would mistake the first entry for the whole state, and not know the initial members.
  @Test("sends its first entry to no other member, even after a restart")
  func firstEntry() throws {
    let group = try ReplicaGroup(1)
    try group.settle()
    let founder = group.machines[0]
    let second = ClusterMember(
      id: MemberID(2), name: "m2", peerURLs: [], clientURLs: [], isLearner: false)
    group.propose(.membership(.add(second)), at: founder)
    let store = try #require(founder.replica?.store)
    try store.writeToEngine()
    try founder.engine.flush()
    group.crash(founder)
    try group.start(founder)
    // The founder is no longer a quorum by itself, and has applied nothing since it started.
    #expect(founder.replica?.role == .follower && founder.replica?.hasPeers == true)
    #expect(founder.replica?.logTerms.base.index == LogIndex(1))
  }
}
