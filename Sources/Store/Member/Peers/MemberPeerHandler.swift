internal import KeelsonAccess
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import Synchronization

/// Handles the Raft messages, calls and snapshots that peers send.
final class MemberPeerHandler: PeerHandler {
  private let shared: SharedMemberState
  private let directory: DataDirectory
  private let clock: any Clock
  private let membership: MembershipChanges
  private let nextSnapshotReport = Mutex<MonotonicTime?>(nil)

  private static let snapshotReportInterval = Duration.seconds(30)

  init(shared: SharedMemberState, directory: DataDirectory, clock: any Clock) {
    self.shared = shared
    self.directory = directory
    self.clock = clock
    membership = MembershipChanges(shared: shared, clock: clock)
  }

  func receive(_ messages: [Message]) {
    let own = messages.filter { $0.to == shared.id }
    if shared.isProposing.load(ordering: .acquiring) {
      shared.stepJoining(.messages(own, at: clock.now()))
      return
    }
    let canRunInline = own.allSatisfy(\.isAboutReads)
    shared.queue.add(own)
    if !canRunInline || !shared.inlineRunner.runIteration(.messages) { shared.queue.signal() }
  }

  func unreachable(_ member: MemberID) { shared.queue.add(.unreachable(member)) }

  func down(_ member: MemberID) { shared.queue.add(.down(member)) }

  func refused(by member: MemberID, _ refusal: PeerRefusal) {
    if refusal.code == .otherHistory {
      changeDirectory { $0.noteConflict(with: member) }
      noteSplit()
    }
    let kind: JoinStateMachine.Refusal =
      switch refusal.code {
      case .clusterMismatch: .otherCluster
      case .removed: .removed
      default: .other
      }
    shared.stepJoining(.refused(by: member, kind))
  }

  /// Whether callers may neither learn nor change anything: the member has no peers, its clients
  /// must log in, and the peer port asks for no certificate. Adding a member opens the port.
  private var isClosed: Bool {
    shared.access.isEnabled && !shared.configuration.authenticatesPeers
      && shared.cluster.withLock { $0.members.count == 1 && $0.members[0].id == shared.id }
  }

  var members: [ClusterMember] { isClosed ? [] : shared.cluster.withLock { $0.members } }

  var introduction: PeerIntroduction { shared.peerDirectory.withLock { $0.introduction } }

  func admit(_ peer: PeerIntroduction) -> PeerVerdict {
    let verdict =
      isClosed ? verdict(on: peer) : changeDirectory { $0.admit(peer, hasLeader: hasLeader) }
    if verdict == .otherHistory { noteSplit() }
    shared.stepJoining(.handshake(peer, isMisaddressed: verdict == .otherHistory))
    return verdict
  }

  private func noteSplit() {
    if !isClosed { shared.lastSplit.withLock { $0 = clock.now() } }
  }

  func noteMisaddressed(_ peer: PeerIntroduction) {
    // Another cluster counts on a member at this URL, such as the one that this member was restored from.
    if let own = introduction.timeline, let other = peer.timeline, own != other { noteSplit() }
    shared.stepJoining(.handshake(peer, isMisaddressed: true))
  }

  func verdict(on peer: PeerIntroduction) -> PeerVerdict {
    shared.peerDirectory.withLock { $0.verdict(on: peer) }
  }

  private var hasLeader: Bool { shared.leader.load(ordering: .relaxed) != 0 }

  /// Mutates the `PeerDirectory`, passes changed peer URLs to the transport, and logs peers with conflicting histories.
  private func changeDirectory<Value: Sendable>(_ change: (inout PeerDirectory) -> Value) -> Value {
    let (before, value, after) = shared.peerDirectory.withLock { directory in
      let before = directory
      let value = change(&directory)
      return (before, value, directory)
    }
    if after.routes != before.routes { shared.publishRoutes() }
    for member in after.conflicts where !before.conflicts.contains(member) {
      shared.configuration.log(
        MemberNotice(
          .error, PeerRefusal.otherHistory.message,
          [
            .init("member", "\(member)"),
            .init("own-timeline", after.introduction.timeline?.description ?? "none"),
            .init("own-revision", "\(shared.store.currentRevision)"),
          ]))
    }
    return value
  }

  func counts(_ instance: MemberInstance, of member: MemberID) -> Bool {
    let known = shared.cluster.withLock { $0.member(member)?.instance ?? .unknown }
    return known == .unknown || known == instance
  }

  func certificateURLs(of peer: PeerIntroduction) -> [String] {
    shared.peerDirectory.withLock { $0.certificateURLs(of: peer, hasLeader: hasLeader) }
  }

  func receiveSnapshot(
    from member: MemberID, metadata: SnapshotMetadata
  ) throws(PeerRefusal) -> any RaftSnapshotSink {
    do throws(StorageError) {
      return RaftSnapshotReceiver(
        try IncomingRaftSnapshot(from: member, metadata: metadata, in: directory),
        queue: shared.queue, onFailure: { [self] in reportFailedSnapshot($0) })
    } catch {
      reportFailedSnapshot("\(MemberError(error))")
      throw PeerRefusal(.failed, "no room for the snapshot: \(MemberError(error))")
    }
  }

  /// Logs why a snapshot cannot be stored. The leader tries again at once, so the lines are spaced.
  private func reportFailedSnapshot(_ reason: String) {
    let now = clock.now()
    let isDue = nextSnapshotReport.withLock { next in
      if let next, now < next { return false }
      next = now + Self.snapshotReportInterval
      return true
    }
    guard isDue else { return }
    shared.configuration.log(
      MemberNotice(.error, JoinAdvice.unstoredSnapshot.description, [.init("error", reason)]))
  }

  func serve(
    _ method: PeerMethod, from member: MemberID, _ payload: Bytes,
    reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void
  ) {
    switch method {
    case .members where isClosed:
      let reason = "this member has no peers; add the new one first (keelsonctl member add)"
      return reply(.failure(PeerRefusal(.forbidden, reason)))
    case .members: return reply(.success(shared.cluster.withLock { $0.withoutInstances.encoded() }))
    case .hash: return hash(payload, reply)
    case .release:
      guard let upgrades = shared.upgrades.withLock({ $0.coordinator }) else {
        return reply(.failure(PeerRefusal(.unavailable, "the member is starting")))
      }
      return reply(.success(upgrades.report(finalizes: payload == [1]).encoded))
    case .standing: return proveProgress(payload, reply)
    case .report:
      let refusal = PeerRefusal(.unavailable, "the member is busy, starting or stopping")
      return shared.report { reply($0.map { .success($0) } ?? .failure(refusal)) }
    default: break
    }
    guard shared.isLeading else {
      return reply(.failure(PeerRefusal(.notLeader, "member \(shared.id) does not lead")))
    }
    if method == .proposeInTerm { return propose(payload, from: member, reply) }
    guard let numbers = try? PeerCallCodec.decodeNumbers(payload) else {
      return reply(.failure(Self.malformed))
    }
    let respond: @Sendable (Result<[Int64], ProposalError>) -> Void = {
      reply(.success(PeerCallCodec.encode($0)))
    }
    switch (method, numbers.first) {
    case (.renewLease, let lease?):
      add(.renewLease(LeaseID(lease)) { respond($0.map { [$0] }) })
    case (.leaseTimeToLive, let lease?):
      add(
        .leaseTimeToLive(LeaseID(lease)) {
          respond($0.map { [$0.grantedSeconds, $0.remainingSeconds] })
        })
    case (.leases, nil): add(.leases { respond($0.map { $0.map(\.rawValue) }) })
    case (.promote, let learner?):
      membership.promote(MemberID(UInt64(bitPattern: learner))) { respond($0.map { _ in [] }) }
    case (.moveLeader, let successor?):
      membership.moveLeader(to: MemberID(UInt64(bitPattern: successor))) { respond($0.map { [] }) }
    default:
      reply(.failure(PeerRefusal(.unknownMethod, "unknown peer method \(method.rawValue)")))
    }
  }

  private static let malformed = PeerRefusal(.malformed, "the request cannot be decoded")

  private func add(_ kind: Submission.Kind) {
    let now = clock.now()
    let submission = Submission(
      kind: kind, arrived: now, deadline: now + shared.configuration.requestTimeout)
    if let refusal = shared.queue.add(submission) { submission.refuse(refusal) }
  }

  /// Proposes the writes that a follower has forwarded. The follower learns each result by applying the entry, so the
  /// response lists only the proposals that were rejected before they entered the log.
  private func propose(
    _ payload: Bytes, from member: MemberID,
    _ reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void
  ) {
    guard let (term, payloads) = try? PeerCallCodec.decodeProposals(payload) else {
      return reply(.failure(Self.malformed))
    }
    let outcome = ForwardOutcome(count: payloads.count) {
      reply(.success(PeerCallCodec.encode(refusals: $0)))
    }
    let now = clock.now()
    let deadline = now + shared.configuration.requestTimeout
    var submissions: [Submission] = []
    submissions.reserveCapacity(payloads.count)
    for (index, payload) in payloads.enumerated() {
      guard let (command, author) = try? Command.decodeAuthored(payload) else {
        outcome.note(index, .requestTooLarge)
        continue
      }
      guard author != .member || command.isSelfUpdate(of: member) else {
        outcome.note(index, .access(.permissionDenied))
        continue
      }
      let proposal = Proposal(
        id: RequestID(rawValue: 0), command: command, by: author, payload: payload, term: term)
      let submission = Submission(
        kind: .propose(proposal) { result, _ in outcome.note(index, result.refusal) },
        arrived: now, deadline: deadline)
      if shared.delays(submission, command, bytes: payload.count) { continue }
      submissions.append(submission)
    }
    for (index, error) in shared.queue.add(submissions) { submissions[index].refuse(error) }
  }

  private func proveProgress(
    _ payload: Bytes, _ reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void
  ) {
    guard let numbers = try? PeerCallCodec.decodeNumbers(payload), let index = numbers.first
    else { return reply(.failure(Self.malformed)) }
    Task { [shared] in
      let standing = await shared.proveProgress(through: LogIndex(UInt64(bitPattern: index)))
      reply(.success([standing.rawValue]))
    }
  }

  private func hash(
    _ payload: Bytes, _ reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void
  ) {
    guard let numbers = try? PeerCallCodec.decodeNumbers(payload), let revision = numbers.first
    else { return reply(.failure(Self.malformed)) }
    let isTaken = shared.runLongRead { [store = shared.store] in
      let result: Result<[Int64], ProposalError>
      do throws(StoreError) {
        let hash = try store.hashKV(at: Revision(revision))
        result = .success([
          Int64(hash.hash), hash.hashRevision.rawValue, hash.compactRevision.rawValue,
        ])
      } catch {
        result = .failure(.store(error))
      }
      reply(.success(PeerCallCodec.encode(result)))
    }
    if !isTaken { reply(.failure(PeerRefusal(.unavailable, "too many reads are queued"))) }
  }
}

extension Command {
  /// Returns whether a member may propose this command without an authorized user: only its own attributes, or its own
  /// CORRUPT alarm.
  fileprivate func isSelfUpdate(of member: MemberID) -> Bool {
    switch self {
    case .memberAttributes(member, _, _, _), .alarm(.activate, member, .corrupt): true
    default: false
    }
  }
}

extension Result<CommandResult, ProposalError> {
  /// The error, if the command was rejected before it entered the log.
  fileprivate var refusal: ProposalError? {
    guard case .failure(let error) = self, PeerCallCodec.isRefusal(error) else { return nil }
    return error
  }
}

/// Collects the results of the proposals of one forwarded call.
private final class ForwardOutcome: Sendable {
  private let state: Mutex<(left: Int, refusals: [(index: Int, error: ProposalError)])>
  private let completion: @Sendable ([(index: Int, error: ProposalError)]) -> Void

  init(
    count: Int, completion: @escaping @Sendable ([(index: Int, error: ProposalError)]) -> Void
  ) {
    state = Mutex((count, []))
    self.completion = completion
    if count == 0 { completion([]) }
  }

  func note(_ index: Int, _ refusal: ProposalError?) {
    let refusals = state.withLock { state -> [(index: Int, error: ProposalError)]? in
      if let refusal { state.refusals.append((index, refusal)) }
      state.left -= 1
      return state.left == 0 ? state.refusals : nil
    }
    if let refusals { completion(refusals) }
  }
}
