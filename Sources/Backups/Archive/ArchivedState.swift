internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// The leases, users and roles at a position of an archive.
///
/// Leases have no remaining time here, because renewals are not archived. A restored lease starts with its full TTL.
struct ArchivedState {
  private var leases: [LeaseID: Int64] = [:]
  private var users: [Bytes: Bytes] = [:]
  private var roles: [Bytes: Bytes] = [:]
  private var authentication = (isEnabled: false, revision: 0 as UInt64)
  private var accessBytes = 0

  /// The approximate memory that the state takes.
  var byteCount: Int { 32 * leases.count + accessBytes }

  /// Returns the changes that create a snapshot's state.
  static func changes(creating state: SnapshotState) -> [StateChange] {
    [.authentication(isEnabled: state.isAuthEnabled, revision: state.authRevision)]
      + state.users.map { .user(name: $0.name, encoded: $0.encoded) }
      + state.roles.map { .role(name: $0.name, encoded: $0.encoded) }
      + state.leases.map { .leaseGranted($0.id, seconds: $0.timeToLive) }
  }

  mutating func apply(_ entry: JournalEntry) {
    for change in entry.changes {
      switch change {
      case .leaseGranted(let lease, let seconds): leases[lease] = seconds
      case .leaseRevoked(let lease): leases[lease] = nil
      case .user(let name, let encoded): accessBytes += Self.set(name, to: encoded, in: &users)
      case .role(let name, let encoded): accessBytes += Self.set(name, to: encoded, in: &roles)
      case .authentication(let isEnabled, let revision): authentication = (isEnabled, revision)
      }
    }
  }

  /// Sets or deletes an entry, and returns by how many bytes the table grew.
  private static func set(_ name: Bytes, to encoded: Bytes, in table: inout [Bytes: Bytes]) -> Int {
    func size(_ value: Bytes?) -> Int { value.map { 96 + name.count + $0.count } ?? 0 }
    let before = size(table[name])
    table[name] = encoded.isEmpty ? nil : encoded
    return size(table[name]) - before
  }

  func snapshotState(compacted: Revision, index: LogIndex) -> SnapshotState {
    func sorted(_ table: [Bytes: Bytes]) -> [SnapshotAuthEntry] {
      table.map(SnapshotAuthEntry.init).sorted { isOrdered($0.name, before: $1.name) }
    }
    var state = SnapshotState()
    (state.compacted, state.consistentIndex, state.clusterVersion) = (
      compacted, index, Member.snapshotClusterVersion
    )
    state.leases = leases.map { SnapshotLease(id: $0.key, timeToLive: $0.value) }.sorted {
      $0.id < $1.id
    }
    (state.isAuthEnabled, state.authRevision) = authentication
    (state.users, state.roles) = (sorted(users), sorted(roles))
    return state
  }
}
