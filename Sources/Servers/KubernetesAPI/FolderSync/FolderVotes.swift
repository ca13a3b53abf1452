internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization

/// The digest of each member's manifests folder, in format 1 (ADR 25).
///
/// Only what most members have is applied. The records outlive a stop or a failure of their member,
/// so neither changes the majority.
struct FolderVotes {
  private static let prefix = Bytes("/keelson/kubernetes/manifests/".utf8)

  private let store: MemberObjectStore
  private var digests: [Bytes: ByteString] = [:]
  /// How often each member has voted.
  private(set) var counts: [Bytes: Int64] = [:]
  /// The keys of members that have left the cluster.
  private var obsolete: [Bytes] = []

  private static func key(of member: MemberID) -> Bytes { prefix + "\(member)".utf8 }

  init(in store: MemberObjectStore) throws(APIError) {
    self.store = store
    try store.checkIsRunning()
    let members = Set(store.context.member.members.map { Self.key(of: $0.id) })
    for record in try store.context.store.readRecords(at: [Self.prefix]) {
      if members.contains(record.key) {
        digests[record.key] = (try? Value(json: record.value))?.string("digest")
        let stored = store.context.member.store.get(record.key, in: record.key.indices).record
        counts[record.key] = stored?.version
      } else {
        obsolete.append(record.key)
      }
    }
  }

  var areUnanimous: Bool { Set(digests.values).count <= 1 }

  var majority: ByteString? { digests.values.first(where: hasMajority) }

  func hasMajority(_ digest: ByteString) -> Bool {
    2 * digests.values.count { $0 == digest } > digests.count
  }

  /// Whether a vote has come and gone since some earlier `counts`, as during a partition.
  func haveSkipped(since earlier: [Bytes: Int64]) -> Bool {
    counts.contains { $0.value > earlier[$0.key, default: 0] + 1 }
  }

  /// Stores this member's digest, unless it is stored already. Nil removes it.
  mutating func publish(_ digest: ByteString?) async throws(StoreFailure) {
    let key = Self.key(of: store.context.member.id)
    if digests[key] == digest { return }
    var transaction = RecordTransaction()
    transaction.writes = obsolete.filter { $0 != key }.map { ($0, nil) }
    transaction.writes.append(
      (key, digest.map { Value.object(["digest": .string($0), "format": 1]).json }))
    _ = try await store.commit(transaction)
    digests[key] = digest
  }
}
