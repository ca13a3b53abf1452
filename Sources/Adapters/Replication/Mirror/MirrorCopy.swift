internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives

/// Writes to a mirror's copy. Each write stores the `MirrorState` too, and requires the previous one.
///
/// After an error, the outcome of the last write is unknown: open the copy again.
struct MirrorCopy {
  /// The number of operations on each level of nested transactions. Three such levels stay within
  /// the default of `--max-txn-ops`.
  private static let fanOut = 32
  private static let operationsMax = fanOut * fanOut * fanOut
  /// The TTL of a lease that had ended in the source before the mirror could ask for it.
  private static let unknownLeaseSeconds: Int64 = 60
  /// How many leases one call of `revokeUnusedLeases` looks at, besides as many as were granted.
  private static let leasesAtOnce = 8

  let client: StoreClient
  private let source: StoreClient
  private(set) var state: MirrorState
  /// The revision of the mirror's last write.
  private var revision: Revision
  private var leases: Set<LeaseID>
  private var uncheckedLeases: [LeaseID] = []
  private var recentGrants = 0
  private var witnesses = LeaseWitnesses()

  init(_ client: StoreClient, of source: StoreClient, named name: String) async throws {
    self.client = client
    self.source = source
    let record = try await client.get(MirrorKeys.state)
    if let record, record.createRevision == MirrorKeys.firstRevision {
      guard let stored = MirrorState(record.value) else {
        throw MirrorRefusal("\(record.keyText) in the copy is damaged, or from a later release")
      }
      state = stored
    } else {
      try await Self.checkIsNew(client)
      state = MirrorState()
    }
    revision = record?.modRevision ?? .zero
    leases = Set(try await client.leases().leases)
    state.source = name
    state.isBehind = true
    if hasForeignWrites {
      state.lostAfter = state.lostAfter ?? state.previous
    }
  }

  static func markIfNew(_ client: StoreClient, sourceName: String) async throws {
    try await checkIsNew(client)
    var state = MirrorState()
    state.source = sourceName

    var transaction = Transaction().when(.modified(MirrorKeys.state, .equal, .zero))
    transaction.success = [.put(PutRequest(MirrorKeys.state, state.encoded))]
    transaction.purpose = .maintenance
    _ = try await client.commit(transaction)
  }

  private static func checkIsNew(_ client: StoreClient) async throws {
    let response = try await client.range(RangeRequest(.key(MirrorKeys.state)))
    guard response.header.revision < MirrorKeys.firstRevision else {
      throw MirrorRefusal(
        "the destination has been written to, and is not a mirror's copy:"
          + " give the mirror a new --data-dir")
    }
  }

  private var hasForeignWrites: Bool { state.previous != .zero && revision != state.previous.next }

  /// Records that the following revisions may be states that the source never had.
  mutating func startComparison() async throws {
    state.isBehind = true
    state.lostAfter = state.lostAfter ?? revision
    try await write([], reaching: .zero)
  }

  /// Records that the copy has everything that the source had at a time.
  /// - Returns: the unseen period that this ends.
  mutating func confirm(_ time: WallTime) async throws -> UnseenPeriod? {
    let now = LinuxClock().wallTime()
    var ended: UnseenPeriod?
    var operations: [Operation] = []
    if state.isBehind(at: now) {
      // A mirror that is barely in time would start the next period at once.
      guard time > now.earlier(by: MirrorState.lagMax / 2) else { return nil }
      // The member dates a revision a little after its write, and no earlier time leads to it.
      let written = try await client.time(of: revision) ?? .zero
      let dated = WallTime(nanoseconds: (written + .milliseconds(1)).saturatingNanoseconds)
      var period = state.period
      period.end = .init(revision, at: max(now, dated))
      let earlier = try await client.get(MirrorKeys.periods)?.value
      let periods = MirrorState.appending(period, to: earlier)
      operations = [.put(PutRequest(MirrorKeys.periods, periods))]
      ended = period
    }
    state.seen = .init(revision, at: time)
    state.isBehind = false
    state.lostAfter = nil
    try await write(operations, reaching: state.position)
    return ended
  }

  /// Makes changes in one revision.
  /// - Parameter position: the source's revision that the copy then equals, or zero.
  mutating func write(_ operations: [Operation], reaching position: Revision) async throws {
    for lease in witnesses.note(operations) {
      try await prepare(lease)
    }
    var sequence = RevisionSequence(after: state, at: revision)
    sequence.append(Self.nested(operations), reaching: position)
    try finish(sequence, with: await client.commit(sequence.transactions[0]))
  }

  /// Repeats revisions of the source, each in its own revision, with as few requests as possible.
  /// - Parameter goals: readings of the source, oldest first, from which the copy learns its lag.
  mutating func write(
    _ changes: [RevisionChange], skipping reserved: ReservedKeys, goals: [RevisionFeed.Reading]
  ) async throws {
    var sequence = RevisionSequence(after: state, at: revision)
    for change in changes {
      let operations = change.operations.filter { !reserved.areChanged(by: $0) }
      guard operations.count <= Self.fanOut, change.byteCount <= RevisionSequence.bytesMax else {
        try await commit(&sequence, goals)
        try await write(large: operations, reaching: change.revision)
        sequence = RevisionSequence(after: state, at: revision)
        continue
      }

      let unknownLeases = witnesses.note(operations)
      // Whether a lease can be granted again depends on the deletions before this revision.
      if !sequence.hasRoom(for: change) || unknownLeases.contains(where: leases.contains) {
        try await commit(&sequence, goals)
      }
      for lease in unknownLeases {
        try await prepare(lease)
      }
      sequence.append(operations, reaching: change.revision)
    }
    try await commit(&sequence, goals)
  }

  private mutating func write(large operations: [Operation], reaching position: Revision)
    async throws
  {
    guard operations.split(countMax: Self.operationsMax).count <= 1 else {
      throw RevisionFeed.Gap(
        description: "revision \(position) of the source does not fit into one write")
    }
    try await write(operations, reaching: position)
  }

  /// Commits a sequence, and replaces it by an empty one.
  private mutating func commit(_ sequence: inout RevisionSequence, _ goals: [RevisionFeed.Reading])
    async throws
  {
    if sequence.transactions.isEmpty { return }
    let reached = goals.last { $0.revision <= sequence.state.position }?.time
    // The response is that of the last transaction, which succeeds only if all others have.
    let response = try await client.replicate(sequence.transactions, reached: reached?.nanoseconds)
    try finish(sequence, with: response)
    sequence = RevisionSequence(after: state, at: revision)
  }

  private mutating func finish(_ sequence: RevisionSequence, with response: TransactionResponse)
    throws(MirrorInterruption)
  {
    guard response.succeeded else {
      throw MirrorInterruption("the copy's state has changed; does a second mirror write to it?")
    }
    state = sequence.state
    revision = response.header.revision
    if hasForeignWrites { throw MirrorInterruption("another client has written to the copy") }
  }

  /// One revision of the source can delete far more keys than a flat transaction may.
  private static func nested(_ operations: [Operation]) -> [Operation] {
    guard operations.count > fanOut else { return operations }
    let groups = stride(from: 0, to: operations.count, by: fanOut).map { start in
      var group = Transaction()
      group.success = Array(operations[start...].prefix(fanOut))
      return Operation.transaction(group)
    }
    return nested(groups)
  }

  /// Returns the TTL that a lease should have in the copy, or nil if it has ended in the source.
  private func wantedSeconds(of lease: LeaseID) async throws -> Int64? {
    let granted = try await source.timeToLive(of: lease, includingKeys: false).grantedSeconds
    let added = MirrorLeases.addedSeconds
    return granted > 0 ? added + min(granted, added) : nil
  }

  /// Returns the keys of a lease in the copy, if the source has that ID with another TTL.
  private func keys(ifOutdated lease: LeaseID) async throws -> [Bytes]? {
    guard let wanted = try await wantedSeconds(of: lease),
      try await client.timeToLive(of: lease, includingKeys: false).grantedSeconds != wanted
    else { return nil }
    return try await client.timeToLive(of: lease, includingKeys: true).keys
  }

  /// Grants a lease, or replaces an outdated one without keys. Neither takes a revision.
  private mutating func prepare(_ lease: LeaseID) async throws {
    if leases.contains(lease) {
      // If it has keys, their deletion is still to come, or `correctLeases` is.
      guard let keys = try await keys(ifOutdated: lease), keys.isEmpty else { return }
      try await client.revokeLease(lease)
    }
    let unknown = MirrorLeases.addedSeconds + Self.unknownLeaseSeconds
    let seconds = try await wantedSeconds(of: lease) ?? unknown
    _ = try await client.grantLease(seconds: seconds, lease: lease)
    leases.insert(lease)
    recentGrants += 1
  }

  /// Returns whether a lease has a wrong TTL that the source's later changes will not correct.
  func hasWrongLease() async throws -> Bool {
    for lease in leases {
      for key in try await keys(ifOutdated: lease) ?? [] {
        // A revocation after the position would have deleted the key.
        guard let record = try await source.get(key) else { continue }
        if record.modRevision <= state.position { return true }
      }
    }
    return false
  }

  /// Replaces the outdated leases that have keys. Only for a comparison, since it detaches them.
  mutating func correctLeases() async throws {
    for lease in leases {
      guard let keys = try await keys(ifOutdated: lease) else { continue }
      try await attach(keys, to: .none)
      try await attach(keys, to: lease)
    }
  }

  private mutating func attach(_ keys: [Bytes], to lease: LeaseID) async throws {
    let puts = keys.map { key in
      var put = PutRequest(key, [], lease: lease)
      put.keepsValue = true
      return Operation.put(put)
    }
    for part in puts.split(countMax: 1_000) {
      try await write(part, reaching: .zero)
    }
  }

  /// Looks at the next few leases, and revokes those without keys, since none expires in the copy.
  mutating func revokeUnusedLeases() async throws {
    if uncheckedLeases.isEmpty {
      uncheckedLeases = Array(leases)
    }
    let count = Self.leasesAtOnce + 2 * recentGrants
    let deadline = ContinuousClock.now + MirrorState.lagMax / 10
    recentGrants = 0
    for _ in 0..<count {
      guard ContinuousClock.now < deadline, let lease = uncheckedLeases.popLast() else { return }
      guard try await client.timeToLive(of: lease, includingKeys: true).keys.isEmpty else {
        continue
      }
      try await client.revokeLease(lease)
      leases.remove(lease)
    }
  }
}

/// A reason for a mirror to start again from the state in its copy.
struct MirrorInterruption: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// A reason why a mirror cannot run, which waiting does not cure.
struct MirrorRefusal: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
