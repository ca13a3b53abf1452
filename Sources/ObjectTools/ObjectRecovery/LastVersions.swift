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

  init(of keys: [Bytes], in source: some RecordHistory) async throws {
    if keys.isEmpty { return }
    try await source.forEachVersion(of: keys) {
      let version = $0.record
      if !version.value.isEmpty, ObjectMetadata(version.value)?.isDeleted != true {
        alive[version.key] = version
      } else if let record = alive.removeValue(forKey: version.key) {
        deleted[version.key] = Deletion(
          record: record, lastRevision: Revision(version.modRevision.rawValue - 1),
          author: $0.author)
      }
    }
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
