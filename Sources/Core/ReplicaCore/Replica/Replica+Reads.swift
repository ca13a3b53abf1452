internal import Environment
internal import Primitives
internal import Raft

/// Requests that wait until Raft says from which entry on they may be served, and until that is applied.
struct PendingReads {
  /// What is done then.
  enum Purpose {
    case answer(RequestID)
    /// A leader that was deposed and does not know it must not tell a client that its lease goes on.
    case renewal(RequestID, LeaseID)

    var request: RequestID {
      switch self {
      case .answer(let id), .renewal(let id, _): id
      }
    }
  }

  private var lastID: UInt64 = 0
  private var waiting: [ReadID: Purpose] = [:]
  private var confirmed: [(index: LogIndex, deadline: MonotonicTime, purposes: [Purpose])] = []
  /// Renewals whose turn has come.
  var renewals: [(request: RequestID, lease: LeaseID)] = []

  /// Adds a request; Raft is asked about the identifier that is returned.
  mutating func add(_ purpose: Purpose) -> ReadID {
    lastID += 1
    let id = ReadID(rawValue: lastID)
    waiting[id] = purpose
    return id
  }

  /// Notes that reads may be served once an entry is applied, if that is before a deadline.
  mutating func confirm(_ reads: [ReadID], at index: LogIndex, deadline: MonotonicTime) {
    confirmed.append((index, deadline, remove(reads)))
  }

  /// Takes the requests whose entry has not been applied in time.
  mutating func takeOverdue(at now: MonotonicTime) -> [Purpose] {
    if confirmed.isEmpty { return [] }
    let purposes = confirmed.filter { $0.deadline <= now }.flatMap(\.purposes)
    if !purposes.isEmpty { confirmed.removeAll { $0.deadline <= now } }
    return purposes
  }

  /// Takes requests away that Raft has not confirmed, or has.
  mutating func remove(_ reads: [ReadID]) -> [Purpose] {
    reads.compactMap { waiting.removeValue(forKey: $0) }
  }

  /// Takes the requests that may be served when `applied` is applied, in the order of their confirmation.
  mutating func takeServable(applied: LogIndex) -> [Purpose] {
    if confirmed.isEmpty { return [] }
    let purposes = confirmed.filter { $0.index <= applied }.flatMap(\.purposes)
    confirmed.removeAll { $0.index <= applied }
    return purposes
  }

  /// Takes everything.
  mutating func removeAll() -> [Purpose] {
    let purposes = waiting.keys.sorted { $0.rawValue < $1.rawValue }.compactMap { waiting[$0] }
    defer { self = PendingReads() }
    return purposes + confirmed.flatMap(\.purposes)
      + renewals.map { .renewal($0.request, $0.lease) }
  }
}

extension Replica {
  /// Has Raft confirm that the store, once it is far enough, is not behind any acknowledged write.
  func confirm(_ purpose: PendingReads.Purpose, into effects: inout [ReplicaEffect]) {
    if selfRemovalIndex != nil {
      return effects.append(.answer(purpose.request, .failure(.noLeader)))
    }
    stepRaft(.read(reads.add(purpose)), into: &effects)
  }

  /// Serves what was confirmed and is applied.
  func completeReads(into effects: inout [ReplicaEffect]) {
    // The revision is about to jump, and clients may have seen a higher one than the present.
    if timeline.forkIndex != nil { return }
    for purpose in reads.takeServable(applied: node.lastApplied) {
      switch purpose {
      case .answer(let id): effects.append(.answer(id, .success(.readable)))
      case .renewal(let id, let lease): reads.renewals.append((id, lease))
      }
    }
  }

  /// Gives up on reads that have waited too long for this member to apply what they must see.
  func expireReads(into effects: inout [ReplicaEffect]) {
    for purpose in reads.takeOverdue(at: now) {
      effects.append(.answer(purpose.request, .failure(.timeout)))
    }
  }

  /// Carries out renewals of leases by a leader that was one when they arrived.
  func completeRenewals(into effects: inout [ReplicaEffect]) {
    if reads.renewals.isEmpty || hasFailed { return }
    let renewals = reads.renewals
    reads.renewals = []
    renew(renewals, into: &effects)
  }
}
