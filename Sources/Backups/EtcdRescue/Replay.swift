internal import KeelsonAccess
internal import KeelsonEngine
internal import KeelsonEtcdReplay
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// Applies the entries of a log with holes as etcd has applied them.
struct Replay {
  var space: KeySpace
  /// Nil while etcd's users and roles are unknown.
  var access: AccessState?
  /// Nil while it is unknown which alarms are raised.
  var alarms: Set<SnapshotAlarm>?
  var voters: Set<MemberID> = []
  var losses: [LostWrites] = []
  /// The last index that has been applied or passed over.
  private(set) var index = LogIndex.zero
  /// Whether a request has shown users or roles that `access` lacks.
  private(set) var lacksAccess = false
  /// The revision at the first hole, if the log has all writes before it.
  private(set) var wholeThrough: Int64?

  private let log: MergedLog
  private let trees: [StoredVersions.Tree]
  private var position = 0
  /// Permissions are checked without the keys of leases.
  private let emptyStore: Store

  /// - Parameter beginsEmpty: whether entry 1 applies to a new store.
  init(_ log: MergedLog, beside stored: StoredVersions, beginsEmpty: Bool) throws {
    self.log = log
    trees = stored.trees
    space = KeySpace(isEmpty: beginsEmpty)
    access = beginsEmpty ? AccessState() : nil
    space.record = { stored.newest[$0]?.version }
    // An alarm may have been raised before the first entry.
    alarms = beginsEmpty || trees.allSatisfy(\.salvaged.state.alarms.isEmpty) ? [] : nil
    emptyStore = try Store(engine: MemoryEngine())
    if !beginsEmpty {
      losses = [LostWrites(after: 0, cause: .beforeLog)]
    }
    dateRun()
  }

  /// Applies all entries up to an index, and passes over those that are missing.
  mutating func run(through last: LogIndex) throws {
    while position < log.items.count, log.items[position].index <= last {
      defer { position += 1 }
      let entry = try log.entry(at: position)
      skip(through: LogIndex(entry.index.rawValue - 1))
      entry.change(&voters)

      if entry.kind == .request, !entry.data.isEmpty {
        guard let request = try? InternalRequest(decoding: entry.data) else { continue }
        try apply(request)
      }
      index = entry.index
      guard space.keys.count <= RescueLimits.rescuedKeys else { throw RescueError.tooManyKeys }
    }
    skip(through: last)
    boundLastLoss()
  }

  /// Takes over a database's state other than its keys.
  mutating func adopt(_ tree: BoltSalvage.Tree) {
    let state = tree.state
    access = tree.lacksAccess ? nil : try? AccessState(state)
    lacksAccess = access == nil
    alarms = Set(state.alarms)
    for lease in state.leases where !space.isRevoked(lease.id) {
      space.leases[lease.id] = lease.timeToLive
    }
  }

  private mutating func skip(through last: LogIndex) {
    guard last > index else { return }
    boundLastLoss()
    let after = space.revisions.lowerBound
    if space.epoch == 0, space.hasAllKeys, space.isExact {
      wholeThrough = after
    }
    space.skip(last.rawValue - index.rawValue)
    if index > .zero || losses.isEmpty {
      let upper = space.revisions.upperBound
      losses.append(
        LostWrites(
          after: after, through: upper == .max ? nil : upper, cause: .hole(index.next...last)))
    }
    index = last
    dateRun()
  }

  /// The entries from here on have all writes after each tree that is no older.
  private mutating func dateRun() {
    let later = trees.filter { $0.salvaged.state.consistentIndex >= index }.compactMap(\.revision)
    space.firstLogged = (later.map { $0 + 1 } + [space.firstLogged].compactMap(\.self)).min()
  }

  /// A write whose revision has become known shows where the hole before it ends.
  private mutating func boundLastLoss() {
    guard let first = space.firstLogged, let last = losses.indices.last, !losses[last].isInDatabase
    else { return }
    losses[last].through = min(losses[last].through ?? .max, first - 1)
  }

  private mutating func apply(_ request: InternalRequest) throws(SnapshotError) {
    guard let command = request.command else { return }
    let acceptance = isAccepted(command, from: request.author.caller)
    if acceptance == false { return }

    switch command {
    case .store(.grantLease(let lease, let seconds)): space.grant(lease, seconds: seconds)
    case .store(.revokeLease(let lease)): space.revoke(lease, at: position)
    case .store(let change):
      guard let transaction = change.transaction else { return }
      try space.apply(transaction, at: position, isAccepted: acceptance == true)
    case .alarm(let action, let member, let kind):
      let alarm = SnapshotAlarm(member: member, type: UInt64(kind.rawValue))
      alarms =
        action == .activate ? (alarms ?? []).union([alarm]) : (alarms ?? []).subtracting([alarm])
    case .access(let change):
      lacksAccess = lacksAccess || access == nil
      _ = try? access?.apply(change)
    default: break
    }
  }

  /// etcd logs a request before it checks permissions and alarms. Nil if their state is unknown.
  private mutating func isAccepted(_ command: Command, from caller: Caller?) -> Bool? {
    let raised = Set((alarms ?? []).compactMap { AlarmKind(rawValue: UInt8(clamping: $0.type)) })
    if raised.contains(.corrupt) && command.isClientWrite { return false }
    if raised.contains(.noSpace) && command.mayGrow { return false }
    let isUnimpeded: Bool? = alarms == nil && command.mayGrow ? nil : true

    // Each request has the revision of users and roles that its member had.
    guard let access, caller?.revision ?? .first <= access.revision else {
      guard let caller, caller.revision > .first else { return isUnimpeded }
      lacksAccess = true
      return caller.user == .root ? isUnimpeded : nil
    }

    // A lease expires, and an alarm is raised, without a caller.
    let isInternal: Bool =
      switch command {
      case .store(let change): caller == nil && change.transaction == nil
      case .access: false
      default: true
      }
    guard access.isEnabled, !isInternal else { return isUnimpeded }
    return (try? access.subject(caller).check(command, in: emptyStore)) == nil ? false : isUnimpeded
  }
}
