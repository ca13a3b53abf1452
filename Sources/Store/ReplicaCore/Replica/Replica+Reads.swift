internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft

/// Requests that wait for Raft to confirm a read index, and then for that index to be applied.
struct PendingReads {
  /// What to do once the read index is applied.
  enum Purpose {
    case read(RequestID)
    /// A lease renewal, which needs a quorum too: a deposed leader must not tell a client that its lease was extended.
    case renewal(RequestID, LeaseID)

    var request: RequestID {
      switch self {
      case .read(let id), .renewal(let id, _): id
      }
    }
  }

  private var lastID: UInt64 = 0
  private var waiting: [ReadID: Purpose] = [:]
  private var confirmed: [(index: LogIndex, deadline: MonotonicTime, purposes: [Purpose])] = []
  /// The lease renewals that are ready to execute, because a quorum has confirmed the leader.
  var renewals: [(request: RequestID, lease: LeaseID)] = []

  /// Adds a request, and returns the read ID to pass to Raft.
  mutating func add(_ purpose: Purpose) -> ReadID {
    lastID += 1
    let id = ReadID(rawValue: lastID)
    waiting[id] = purpose
    return id
  }

  /// Records that the reads may be served once `index` is applied, unless the deadline passes first.
  mutating func confirm(_ reads: [ReadID], at index: LogIndex, deadline: MonotonicTime) {
    confirmed.append((index, deadline, remove(reads)))
  }

  /// Removes and returns the requests whose read index was not applied in time.
  mutating func takeOverdue(at now: MonotonicTime) -> [Purpose] {
    if confirmed.isEmpty { return [] }
    let purposes = confirmed.filter { $0.deadline <= now }.flatMap(\.purposes)
    if !purposes.isEmpty { confirmed.removeAll { $0.deadline <= now } }
    return purposes
  }

  /// Removes unconfirmed reads and returns their purposes.
  mutating func remove(_ reads: [ReadID]) -> [Purpose] {
    reads.compactMap { waiting.removeValue(forKey: $0) }
  }

  /// Removes and returns the requests whose read index is at most `applied`, in order of confirmation.
  mutating func takeServable(applied: LogIndex) -> [Purpose] {
    if confirmed.isEmpty { return [] }
    let purposes = confirmed.filter { $0.index <= applied }.flatMap(\.purposes)
    confirmed.removeAll { $0.index <= applied }
    return purposes
  }

  mutating func removeAll() -> [Purpose] {
    let purposes = waiting.keys.sorted { $0.rawValue < $1.rawValue }.compactMap { waiting[$0] }
    defer { self = PendingReads() }
    return purposes + confirmed.flatMap(\.purposes)
      + renewals.map { .renewal($0.request, $0.lease) }
  }
}

extension Replica {
  /// Requests a read index from Raft, which covers every acknowledged write.
  func confirm(_ purpose: PendingReads.Purpose, into effects: inout [ReplicaEffect]) {
    if selfRemovalIndex != nil {
      return effects.append(.respond(purpose.request, .failure(.noLeader)))
    }
    stepRaft(.read(reads.add(purpose)), into: &effects)
  }

  /// Whether reads must wait for the migration, or for the revision bump after a restore. Before that
  /// bump, clients may have seen a higher revision than the current one.
  var postponesReads: Bool { timeline.forkIndex != nil || needsMigration }

  /// Serves the confirmed reads whose index has been applied.
  func completeReads(into effects: inout [ReplicaEffect]) {
    if postponesReads { return }
    for purpose in reads.takeServable(applied: node.lastApplied) {
      switch purpose {
      case .read(let id): effects.append(.respond(id, .success(.readable)))
      case .renewal(let id, let lease): reads.renewals.append((id, lease))
      }
    }
  }

  /// Fails the reads whose index was not applied in time.
  func expireReads(into effects: inout [ReplicaEffect]) {
    for purpose in reads.takeOverdue(at: now) {
      effects.append(.respond(purpose.request, .failure(.timeout)))
    }
  }

  /// Executes the lease renewals for which leadership has been confirmed.
  func completeRenewals(into effects: inout [ReplicaEffect]) {
    if reads.renewals.isEmpty || hasFailed { return }
    let renewals = reads.renewals
    reads.renewals = []
    renew(renewals, into: &effects)
  }
}
