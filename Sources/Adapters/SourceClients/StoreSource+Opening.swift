internal import KeelsonMember
internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonArchive
internal import KeelsonAuthentication
internal import KeelsonClient
package import KeelsonEncryption
package import KeelsonObjectSources
package import KeelsonPrimitives
package import KeelsonRecovery
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import KeelsonSnapshotFile
package import KeelsonStoredObjects

extension StoreSource {
  /// Opens a running store through the etcd API.
  package static func etcd(_ store: KeelsonStore, at moment: PastMoment? = nil) async throws
    -> StoreSource
  {
    let history = DecryptedHistory(EtcdHistory(store, readsTimes: true), store.keys)
    var revision = Revision.zero
    if let moment {
      revision = try await history.requireRevision(at: moment)
      try await store.checkIsKnown(moment, at: revision)
    }
    let source = StoreSource(store, at: revision)
    (source.history, source.traits.moment) = (history, moment)
    source.traits.root = store.keys.prefix.root
    source.readEtcdAccess = {
      guard moment == nil else { throw SourceFailure("they have no history") }
      return try await users(of: store.client)
    }
    return source
  }

  /// Reads the objects of a snapshot or a backup into memory.
  /// - Parameter revision: nil for its last state.
  package static func backup(
    _ backup: BackupHistory, at revision: Revision?, _ keys: EncryptionKeys
  )
    throws -> StoreSource
  {
    let history = DecryptedHistory(backup, keys)
    let wanted = [
      Bytes(ResourceType.root.utf8), ApplySetKeys.prefix, IssuedCertificate.prefix,
      StoredRevocations.key, StoredCA.key, MirrorKeys.prefix,
    ]
    let records = try backup.records(at: wanted.map(keys.prefix.stored), revision: revision) { _ in
      true
    }
    if let state = records.first(where: { $0.key == MirrorKeys.state }) {
      try MirrorState(state.value)?.checkIsComplete()
    }
    let source = StoreSource(
      StagedStore(holding: records.map(keys.readable)), at: revision ?? .zero)
    (source.history, source.traits.root) = (history, keys.prefix.root)
    source.traits.moment = revision.map(PastMoment.revision)
    if let archived = backup.archived {
      source.readArchivedVersions = { key, since, body in
        let omissions = try archived.forEachVersion(of: keys.prefix.stored(key), since: since) {
          var version = $0
          version.record = keys.readable(version.record)
          try body(version)
        }
        var gaps = HistoryGaps(compacted: omissions.compacted)
        gaps.reportedReach = HistoryReach(oldest: omissions.compacted, cause: .backup)
        gaps.warnings = omissions.warnings.map { ByteString($0) }
        gaps.isInterrupted = omissions.isInterrupted
        let start = RestorePoint(since.map { .time($0, text: "") })
        gaps.earlierTimelines = try backup.earlierTimelines(start).map { ByteString($0) }
        return gaps
      }
    }
    source.readEtcdAccess = {
      guard revision == nil else { throw SourceFailure("they have no history") }
      let state = try backup.state()
      return try AccessState(
        isEnabled: state.isAuthEnabled, users: state.users.map { try AccessCodec.user($0.encoded) },
        roles: state.roles.map { try AccessCodec.role($0.encoded) })
    }
    return source
  }

  private static func users(of client: StoreClient) async throws -> AccessState {
    guard try await client.authStatus().isEnabled else { return AccessState() }
    var (users, roles) = ([User](), [Role]())
    for name in try await client.users().names {
      let granted = try await client.user(name).roles.map { AccessName($0) }
      users.append(User(name: AccessName(name), passwordHash: nil, roles: granted))
    }
    for name in try await client.roles().names {
      let permissions = try await client.role(name).permissions.map {
        KeyPermission(
          $0.kind == .read ? .read : $0.kind == .write ? .write : .readWrite,
          KeyRange($0.keys.key, end: $0.keys.rangeEnd))
      }
      roles.append(Role(name: AccessName(name), permissions: permissions))
    }
    return AccessState(isEnabled: true, users: users, roles: roles)
  }
}
