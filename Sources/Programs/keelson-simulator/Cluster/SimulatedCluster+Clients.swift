import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonWriteAheadLog

/// A client request that is waiting for its response.
struct Request {
  enum Kind {
    case read(key: Bytes)
    /// A conditional write. A nil value deletes the key.
    case write(key: Bytes, value: Bytes?, guarded: Revision)
    case grant(LeaseID, seconds: Int64)
    case renew(LeaseID)
    case other
  }

  var client: Int
  var kind: Kind
  var sentAt: MonotonicTime

  /// Returns the operation for the linearizability check; nil if the request is not a key operation.
  func operation(_ outcome: ClientOperation.Outcome, endedAt: MonotonicTime?) -> ClientOperation? {
    let action: ClientOperation.Action
    switch kind {
    case .read(let key): action = .read(key)
    case .write(let key, let value, let guarded):
      action = .write(key, value: value, ifModifiedAt: guarded)
    default: return nil
    }
    return ClientOperation(
      action, begin: sentAt.nanoseconds, end: endedAt?.nanoseconds ?? .max, outcome: outcome)
  }
}

/// The workload, modelled on Kubernetes: create if absent, update or delete if unchanged, linearizable reads, and
/// leases. Each client has one request in flight, at any member.
extension SimulatedCluster {
  /// The longest TTL that a client requests.
  static let longestLeaseSeconds = 20

  func act(_ number: Int) {
    if isQuiet || number == Self.oneOffClient { return }
    guard let member = wanted() else {
      return queue.plan(.client(number), at: now + .milliseconds(50))
    }
    nextRequest += 1
    let id = RequestID(rawValue: nextRequest)
    let (kind, request) = makeRequest(id, at: member)
    requests[id] = Request(client: number, kind: kind, sentAt: now)
    queue.plan(.overdue(id), at: now + .seconds(2))
    // The member may be paused, in which case the request waits.
    queue.plan(
      .request(request, member.id, incarnation: member.incarnation),
      at: now + .microseconds(50 + below(200)))
    if below(16) == 0 { readStale(members[below(members.count)]) }
  }

  /// Picks the member for a request: usually one that is, or believes itself to be, the leader.
  private func wanted() -> SimulatedMember? {
    let up = members.filter(\.isUp)
    guard !up.isEmpty else { return nil }
    let any = up[below(up.count)]
    switch below(10) {
    case 0..<6: return leader ?? any
    case 6..<8:
      let believers = up.filter { $0.replica?.role == .leader }
      return believers.isEmpty ? any : believers[below(believers.count)]
    default: return any
    }
  }

  private var anyKey: Bytes { Bytes("/registry/pods/default/p\(below(settings.keys))".utf8) }

  private func makeRequest(_ id: RequestID, at member: SimulatedMember) -> (
    Request.Kind, ReplicaRequest
  ) {
    let key = anyKey
    switch below(24) {
    case 0..<6: return (.read(key: key), .read(id))
    case 6 where leases.known.count < LeaseLifetimes.most:
      let lease = LeaseID(Int64(1 + entropy.next(below: 1 << 40)))
      let seconds = Int64([2, 3, 5, 10, Self.longestLeaseSeconds][below(5)])
      return (
        .grant(lease, seconds: seconds),
        propose(.store(.grantLease(lease, seconds: seconds)), id)
      )
    case 7...9 where !leases.known.isEmpty:
      let lease = leases.known[below(leases.known.count)]
      // Half of the leases are only renewed late in their TTL.
      if lease.rawValue % 2 == 0, !leases.isNearExpiry(lease, now: now) {
        return (.read(key: key), .read(id))
      }
      return (.renew(lease), .renewLease(id, lease))
    case 10 where below(10) == 0 && machines.history.last.rawValue > 40:
      let floor = Revision(machines.history.last.rawValue - Int64(5 + below(60)))
      return (.other, propose(.store(.compact(floor)), id))
    case 11 where below(12) == 0 && !leases.known.isEmpty:
      let lease = leases.known[below(leases.known.count)]
      leases.revoking(lease)
      return (.other, propose(.store(.revokeLease(lease)), id))
    default:
      // Now and then a value is larger than the other members would accept from a client.
      let isLarge = member.requestBytes > 1_000 && below(40) == 0
      return write(key, id, padding: isLarge ? member.requestBytes - 500 : 0)
    }
  }

  /// The client number of one-off requests, which are not followed by another request.
  private static let oneOffClient = -1

  /// Renews leases just before the leader proposes a lease checkpoint, and sometimes fails the leader soon afterwards.
  func renewMeanwhile(at member: SimulatedMember) {
    let worn = leases.known.filter { leases.isNearExpiry($0, now: now) }
    if isQuiet || worn.isEmpty { return }
    var renewals: [ReplicaRequest] = []
    for lease in worn {
      nextRequest += 1
      let id = RequestID(rawValue: nextRequest)
      requests[id] = Request(client: Self.oneOffClient, kind: .renew(lease), sentAt: now)
      queue.plan(.overdue(id), at: now + .seconds(2))
      renewals.append(.renewLease(id, lease))
    }
    step(member, .requests(renewals, member.time(now)))
    if below(4) == 0 {
      queue.plan(
        .strike(member.id, incarnation: member.incarnation), at: now + .milliseconds(below(200)))
    }
  }

  private func write(_ key: Bytes, _ id: RequestID, padding: Int) -> (Request.Kind, ReplicaRequest)
  {
    var transaction = TransactionOperation()
    let version = known[key] ?? nil
    let range = KeyRange(key)
    let guarded = version?.modified ?? .zero
    transaction.comparisons = [
      Comparison(
        range, .equal, guarded > .zero ? .modRevision(guarded.rawValue) : .createRevision(0))
    ]
    if version != nil, below(5) == 0 {
      transaction.success = [.deleteRange(DeleteRangeOperation(range))]
      return (
        .write(key: key, value: nil, guarded: guarded),
        propose(.store(.transaction(transaction)), id)
      )
    }
    let value = anyValue + Bytes(repeating: 0x77, count: padding)
    var put = PutOperation(key: key, value: value)
    if !leases.known.isEmpty, below(8) == 0 {
      put.lease = leases.known[below(leases.known.count)]
    }
    transaction.success = [.put(put)]
    // Some transactions also write an Event, as controllers do.
    if below(6) == 0 {
      let event = Bytes("/registry/events/e\(below(20))".utf8)
      transaction.success.append(.put(PutOperation(key: event, value: anyValue)))
    }
    return (
      .write(key: key, value: value, guarded: guarded),
      propose(.store(.transaction(transaction)), id)
    )
  }

  /// A value that is unique to this write.
  private var anyValue: Bytes {
    nextValue += 1
    if hasForgers, nextValue % 2 == 0 { return Bytes("\(nextValue)".utf8) + ForgedRecord.value }
    return Bytes("\(nextValue)".utf8) + Bytes(repeating: 0x76, count: below(120))
  }

  func propose(_ command: Command, _ id: RequestID) -> ReplicaRequest {
    .propose(Proposal(id: id, command: command, payload: command.encoded()))
  }

  // MARK: Responses

  /// Times out a request, whose outcome stays unknown.
  func timeOut(_ id: RequestID) {
    guard let request = requests.removeValue(forKey: id) else { return }
    mark(.unknownOutcome)
    if let operation = request.operation(.unknown, endedAt: nil) { operations.append(operation) }
    queue.plan(.client(request.client), at: now)
  }

  func handleResponse(
    _ id: RequestID, _ result: Result<ReplicaResponse, ProposalError>, _ member: SimulatedMember
  ) {
    if isForwarded(id, result) { return }
    guard let request = requests.removeValue(forKey: id) else { return }
    queue.plan(.client(request.client), at: now + .microseconds(500 + below(30_000)))
    count(\.operations)
    var outcome = ClientOperation.Outcome.refused
    switch (request.kind, result) {
    case (.read(let key), .success(.readable)): outcome = read(key, member) ?? .unknown
    case (.write(let key, let value, _), .success(.command(.store(.transaction(let response))))):
      outcome = learn(key, value, response)
    case (.grant(let lease, let seconds), .success):
      leases.granted(lease, seconds: seconds, requestedAt: request.sentAt)
    case (.renew(let lease), .success(.leaseRenewed)):
      leases.renewed(lease, requestedAt: request.sentAt)
    case (_, .failure(.leaderChanged)):
      mark(.leaderChanged)
      outcome = .unknown
    case (_, .failure(.connectionLost)), (_, .failure(.timeout)): outcome = .unknown
    case (_, .failure(.store)):
      // The key's lease no longer exists, so the transaction was not applied.
      if case .write(let key, _, _) = request.kind { known[key] = nil }
    case (_, .failure): count(\.refusals)
    default: break
    }
    if let operation = request.operation(outcome, endedAt: now) { operations.append(operation) }
  }

  private func read(_ key: Bytes, _ member: SimulatedMember) -> ClientOperation.Outcome? {
    guard let store = member.replica?.store else { return nil }
    if member.replica?.role != .leader { mark(.followerRead) }
    guard let (version, revision) = lookUp(key, in: store) else { return nil }
    known[key] = .some(version)
    durability.acknowledge(revision)
    return .read(version, at: revision)
  }

  private func lookUp(
    _ key: Bytes, in store: Store
  ) -> (RevisionHistory.Version?, at: Revision)? {
    do {
      let result = try store.range(RangeOperation(KeyRange(key)))
      let version = result.records.first.map {
        RevisionHistory.Version(value: $0.value, modified: $0.revision.main)
      }
      return (version, result.revision)
    } catch {
      fail(.operation, "a read fails: \(error)")
      return nil
    }
  }

  /// Performs a serializable read, which may be stale but must be consistent with the revision that it reports.
  private func readStale(_ member: SimulatedMember) {
    guard let store = member.replica?.store else { return }
    let key = anyKey
    guard let (version, revision) = lookUp(key, in: store) else { return }
    operations.append(
      ClientOperation(.read(key), begin: 0, outcome: .read(version, at: revision)))
  }

  private func learn(
    _ key: Bytes, _ value: Bytes?, _ response: TransactionResult
  ) -> ClientOperation.Outcome {
    durability.acknowledge(response.revision)
    guard response.succeeded else {
      mark(.guardRefused)
      known[key] = nil
      return .unchanged(at: response.revision)
    }
    known[key] = .some(
      value.map { RevisionHistory.Version(value: $0, modified: response.revision) })
    return .written(at: response.revision)
  }
}
