internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// How the history of some keys ends: the objects that exist, and the last deletion at each key.
struct LastVersions {
  struct Deletion {
    /// The last version before the deletion started.
    let record: StoredRecord
    let lastRevision: Revision
    let author: ChangeAuthor?
  }

  /// An object that is being deleted is not among them.
  private(set) var alive: [Bytes: StoredRecord] = [:]
  private(set) var deleted: [Bytes: Deletion] = [:]
  /// The revision up to which the history is compacted, or zero.
  private(set) var compacted = Revision.zero

  init(of keys: [Bytes], in source: some RecordHistory) async throws {
    if keys.isEmpty { return }
    var removal: [Bytes: (record: StoredRecord, revision: Revision, earlier: Deletion?)] = [:]
    compacted = try await source.forEachVersion(of: keys) {
      let version = $0.record
      // A recovery removes the object that it replaces one revision earlier. That is no deletion.
      if let last = removal.removeValue(forKey: version.key),
        last.revision.next == version.modRevision,
        Self.isRecovery(version, replacing: last.record, after: last.earlier)
      {
        deleted[version.key] = last.earlier
      }
      if version.value.isEmpty, let record = alive[version.key] {
        removal[version.key] = (record, version.modRevision, deleted[version.key])
      }

      let isAlive =
        !version.value.isEmpty && !version.isTerminating && !HelmRelease.isUninstalling(version)
      // Nor is the termination with which a recovery lets that object's finalizers run.
      if let record = alive[version.key],
        isAlive ? isSuccessor(version, of: record) : !version.isHalted
      {
        deleted[version.key] = Deletion(
          record: record, lastRevision: Revision(version.modRevision.rawValue - 1),
          author: $0.author)
      }
      alive[version.key] = isAlive ? version : nil
    }
  }

  /// Whether a write puts a newer object in the place of another, as an atomic apply does, or a
  /// mirror that has missed the deletion. A recovery puts an older one there.
  private func isSuccessor(_ new: StoredRecord, of old: StoredRecord) -> Bool {
    !Self.isSame(old, as: new) && old.creation != nil && new.creation != nil
      && !Self.isRecovery(new, replacing: old, after: deleted[new.key])
  }

  private static func isRecovery(
    _ new: StoredRecord, replacing old: StoredRecord, after deletion: Deletion?
  ) -> Bool {
    guard !isSame(old, as: new) else { return false }
    if isSame(deletion?.record, as: new) { return true }
    guard let before = old.creation, let after = new.creation else { return false }
    return after < before
  }

  /// Whether the object of a record exists, and not only another one with its name.
  func has(_ record: StoredRecord) -> Bool { Self.isSame(alive[record.key], as: record) }

  func hasDeletion(of record: StoredRecord) -> Bool {
    Self.isSame(deleted[record.key]?.record, as: record)
  }

  private static func isSame(_ candidate: StoredRecord?, as record: StoredRecord) -> Bool {
    guard let candidate else { return false }
    return ObjectMetadata(candidate.value)?.uid == ObjectMetadata(record.value)?.uid
  }
}
