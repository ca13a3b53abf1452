internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import KeelsonSnapshotFile

/// The part of a store's state that decides who has access.
struct SavedAccess {
  /// The newest records of the revocations, the CA and the token signing keys, as they are stored.
  private(set) var credentials: [Bytes: Record] = [:]
  /// The revocations of all versions that were added, because the damage may include their deletion.
  private(set) var pastRevocations = StoredRevocations()
  /// The users and roles of the etcd API.
  var etcd = SnapshotState()

  /// The roles, bindings, service accounts and token Secrets, in clear text if the keys read them.
  private var objects: [Bytes: Bytes] = [:]
  /// The UID of the namespace `kube-system`, which a restore keeps and a new store does not have.
  private var cluster: ByteString?
  private let keys: EncryptionKeys

  private static let credentialKeys = [StoredRevocations.key, StoredCA.key, StoredTokenKeys.key]
  private static let types = RBACIndex.types + [.serviceAccounts, .secrets]
  private static let prefixes = types.map { $0.prefix() }
  private static let clusterKey = ResourceType.namespaces.key(namespace: nil, name: "kube-system")
  private static let secretsPrefix = ResourceType.secrets.prefix()
  private static let bootstrapTokensPrefix = ResourceType.secrets.key(
    namespace: "kube-system", name: "bootstrap-token-")

  init(keys: EncryptionKeys) { self.keys = keys }

  var revocations: StoredRevocations {
    credentials[StoredRevocations.key].flatMap { StoredRevocations($0.value) }
      ?? StoredRevocations()
  }

  /// Adds the next record, in revision order. The reader of the backup reports a damaged one.
  mutating func add(_ saved: SnapshotRecord) {
    guard let record = try? Record.decode(revision: saved.revision, stored: saved.stored) else {
      return
    }
    if Self.credentialKeys.contains(record.key) {
      credentials[record.key] = saved.isTombstone ? nil : record
      if record.key == StoredRevocations.key { _ = pastRevocations.merge(revocations) }
      return
    }

    let key = keys.prefix.canonical(record.key)
    guard key == Self.clusterKey || Self.prefixes.contains(where: { key.starts(with: $0) }) else {
      return
    }
    objects[key] = nil
    if saved.isTombstone { return }

    let value = keys.readable(record.value, at: record.key)
    if key == Self.clusterKey {
      cluster = ObjectMetadata(value)?.uid
    } else if !key.starts(with: Self.secretsPrefix) || Self.isToken(key, value) {
      objects[key] = value
    }
  }

  private static func isToken(_ key: Bytes, _ value: Bytes) -> Bool {
    let record = StoredRecord(key: key, value: value, modRevision: .zero)
    return key.starts(with: bootstrapTokensPrefix)
      || StoredToken.mayBe(record) && StoredToken(record) != nil
  }

  /// Whether both states come from the same store, through any number of restores.
  func isOfSameCluster(as other: SavedAccess) -> Bool {
    if let cluster, cluster == other.cluster { return true }
    guard let authority = credentials[StoredCA.key] else { return false }
    return authority.value == other.credentials[StoredCA.key]?.value
  }

  /// Names what gives some access in this state, and no longer in a later one.
  func losses(until later: SavedAccess) -> [ByteString] {
    var titles = etcdLosses(until: later.etcd)
    for (key, record) in credentials
    where key != StoredRevocations.key
      && later.credentials[key]?.createRevision != record.createRevision
    {
      titles.append("The key \(ByteString(decoding: key))")
    }
    for (key, value) in objects where later.objects[key] != value {
      guard let type = Self.types.first(where: { key.starts(with: $0.prefix()) }),
        let identity = type.identity(ofKey: key),
        later.objects[key].map({ Self.hasLost(type, from: value, to: $0) }) ?? true
      else { continue }
      let place: ByteString = identity.namespace.map { $0 + "/" } ?? ""
      titles.append("\(type.kind) \(place)\(identity.name)")
    }
    return titles.sorted()
  }

  private static func hasLost(_ type: ResourceType, from earlier: Bytes, to later: Bytes) -> Bool {
    guard let before = StoredValue(earlier).object, let after = StoredValue(later).object else {
      return true
    }
    // Tokens are bound to the UID.
    guard RBACIndex.types.contains(type) else {
      return before.string("metadata", "uid") != after.string("metadata", "uid")
    }
    func lacks(_ field: ByteString) -> Bool {
      let kept = after.list(field)
      return before.list(field).contains { !kept.contains($0) }
    }
    return before["roleRef"] != after["roleRef"] || lacks("subjects") || lacks("rules")
  }

  private func etcdLosses(until later: SnapshotState) -> [ByteString] {
    var titles: [ByteString] = []
    if later.isAuthEnabled, !etcd.isAuthEnabled {
      titles.append("Access to the etcd API without a login")
    }

    let users = Dictionary(later.users.map { ($0.name, $0.encoded) }) { $1 }
    for entry in etcd.users {
      guard let before = try? AccessCodec.user(entry.encoded) else { continue }
      let after = users[entry.name].flatMap { try? AccessCodec.user($0) }
      if let after, after.passwordHash == before.passwordHash,
        before.roles.allSatisfy(after.roles.contains)
      {
        continue
      }
      titles.append("etcd user \(ByteString(decoding: entry.name))")
    }

    let roles = Dictionary(later.roles.map { ($0.name, $0.encoded) }) { $1 }
    for entry in etcd.roles {
      guard let before = try? AccessCodec.role(entry.encoded) else { continue }
      let after = roles[entry.name].flatMap { try? AccessCodec.role($0) }
      if let after, before.permissions.allSatisfy(after.permissions.contains) { continue }
      titles.append("etcd role \(ByteString(decoding: entry.name))")
    }
    return titles
  }
}
