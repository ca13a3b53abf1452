package import KeelsonArchive
internal import KeelsonAuthentication
package import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonMVCC
package import KeelsonMember
package import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSnapshotFile

/// Carries the revocations that a backup target has after a restored moment into the restored store.
///
/// Revoking a user and replacing the CA or the signing keys can only be meant to end credentials,
/// so they are kept. The deletion of a binding, an account or those keys may be the damage that the restore is
/// meant to undo, so those come back, and are named.
///
/// The result depends only on the states that were read, so that all members restore the same data.
package final class LaterRevocations {
  /// The users whose later revocations were kept.
  package private(set) var users: [ByteString] = []
  /// The descriptions of the later keys that were kept.
  package private(set) var keptKeys: [ByteString] = []
  /// What gives access again that had been taken away.
  package private(set) var returned: [ByteString] = []
  /// Why later changes could not be read.
  package private(set) var gaps: [ByteString] = []

  /// The last state of each timeline that goes on after the restored moment, oldest first.
  private var ends: [(isOwn: Bool, isComplete: Bool, access: SavedAccess)] = []
  private let keys: EncryptionKeys

  /// The number of full backups that are tried if a timeline's newest is damaged.
  private static let attemptsMax = 3
  private static let replaceableKeys: [(key: Bytes, title: ByteString)] = [
    (StoredCA.key, "the CA and the administrator's token"),
    (StoredTokenKeys.key, "the token signing keys"),
  ]

  /// Reads the newest full backup and segments of each later timeline. A restore of the target's
  /// newest state has none.
  /// - Parameter catalogs: those of all timelines, by the time of their newest data.
  /// - Parameter checkIsRunning: throws to cancel.
  package init(
    after plan: RestorePlan, among catalogs: [TimelineCatalog], in archive: Archive,
    keys: EncryptionKeys, checkIsRunning: @escaping () throws -> Void
  ) throws {
    self.keys = keys
    for catalog in catalogs {
      let isOwn = catalog.timeline == plan.base.timeline
      let isLater =
        isOwn
        ? plan.point != .latest : catalog.ranges.last.map { $0.endTime > plan.base.time } ?? true
      guard isLater else { continue }

      // The given catalog may lack the older backups that stand in for a damaged one.
      let wider = try archive.catalog(
        of: catalog.timeline, .firstAndNewest(Self.attemptsMax), previous: catalog)
      try read(wider, isOwn: isOwn, in: archive, checkIsRunning)
    }
  }

  private func read(
    _ catalog: TimelineCatalog, isOwn: Bool, in archive: Archive,
    _ checkIsRunning: @escaping () throws -> Void
  ) throws {
    guard let newest = catalog.newestChain else { return }
    let older = catalog.backups.reversed().lazy.filter { $0 != newest.base }
      .prefix(Self.attemptsMax - 1).map(catalog.chain(from:))

    var gap: ByteString?
    for plan in [newest] + Array(older) {
      let reader = ArchiveReader(plan, in: archive)
      reader.progress = { _ in try checkIsRunning() }
      var access = SavedAccess(keys: keys)
      do {
        while let record = try reader.next() { access.add(record) }
      } catch let failure as BackupFailure where failure.isLoss || failure.kind == .wrongKey {
        // What is lost must not prevent the restore of what is left. Other errors may pass.
        gap = gap ?? ByteString(failure.description)
        ends.append((isOwn, false, access))
        continue
      }

      access.etcd = reader.snapshotState
      ends.append((isOwn, true, access))
      if plan.end.revision >= newest.end.revision {
        gap = catalog.obstacle(after: plan.end).map { ByteString($0) }
      }
      break
    }
    if let gap { gaps.append(gap) }
  }

  /// Returns a source that ends with one more revision, if there is something to keep.
  /// - Parameter reader: the one that `source` reads from.
  package func keeping(in source: RestoreSource, of reader: ArchiveReader) -> RestoreSource {
    if ends.isEmpty { return source }
    var extended = source
    extended.forEachRecord = { [self] body in
      var restored = SavedAccess(keys: keys)
      try source.forEachRecord { record in
        restored.add(record)
        return try body(record)
      }
      restored.etcd = reader.snapshotState
      for record in records(after: restored, at: reader.revision.next) { _ = try body(record) }
    }
    return extended
  }

  private func records(after restored: SavedAccess, at revision: Revision) -> [SnapshotRecord] {
    // A store that was started empty by mistake has other keys, which no client of this one knows.
    let related = ends.filter { $0.isOwn || $0.access.isOfSameCluster(as: restored) }
    returned = related.last(where: \.isComplete).map { restored.losses(until: $0.access) } ?? []

    var records: [SnapshotRecord] = []
    func write(_ key: Bytes, _ value: Bytes, version: Int64) {
      let position = SubRevision(main: revision, sub: Int64(records.count))
      let record = Record.make(
        revision: position, createRevision: restored.credentials[key]?.createRevision ?? revision,
        version: version, lease: .none, key: key, value: value, previous: nil)
      records.append(SnapshotRecord(revision: position, isTombstone: false, stored: record.stored))
    }

    var revocations = restored.revocations
    let names = Set(related.flatMap { revocations.merge($0.access.pastRevocations) })
    users = names.filter { !StoredRevocations.isForAccounts($0) }.sorted()
    if !names.isEmpty {
      let version = restored.credentials[StoredRevocations.key]?.version ?? 0
      write(StoredRevocations.key, revocations.encoded, version: version + 1)
    }

    for (key, title) in Self.replaceableKeys {
      guard let old = restored.credentials[key] else { continue }
      // A timeline that branched off earlier has older keys, however long it went on.
      let candidates = related.compactMap { $0.access.credentials[key] }
        .filter { $0.createRevision == old.createRevision }
      guard let new = candidates.reversed().max(by: { $0.version < $1.version }),
        new.version > old.version,
        keys.readable(new.value, at: key) != keys.readable(old.value, at: key)
      else { continue }
      write(key, new.value, version: new.version)
      keptKeys.append(title)
    }
    return records
  }
}
