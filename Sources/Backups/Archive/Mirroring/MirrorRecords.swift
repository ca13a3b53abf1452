internal import KeelsonMember
internal import KeelsonMVCC
internal import KeelsonPrimitives
package import KeelsonSnapshotFile

/// Picks a mirror's own records out of those of its copy.
package struct MirrorRecords {
  /// Nil if the store is not a copy.
  package private(set) var state: MirrorState?
  /// A deletion in place of the last record, if that is the mirror's. A store takes its revision
  /// from its last record.
  var finalDeletion: SnapshotRecord?

  /// A record starts with the field tag of its key and, for these short keys, one byte of length.
  private static let keyOffset = 2

  package init() {}

  /// Takes note of the next record, and returns whether it is the mirror's.
  @discardableResult
  package mutating func note(_ record: SnapshotRecord) -> Bool {
    finalDeletion = nil
    guard record.stored.dropFirst(Self.keyOffset).starts(with: MirrorKeys.prefix),
      let decoded = try? Record.decode(revision: record.revision, stored: record.stored),
      decoded.key == MirrorKeys.state || decoded.key == MirrorKeys.periods
    else { return false }

    if decoded.key == MirrorKeys.state {
      state = decoded.createRevision == MirrorKeys.firstRevision ? MirrorState(decoded.value) : nil
    }
    let keyField = Bytes(record.stored.prefix(Self.keyOffset + decoded.key.count))
    finalDeletion = SnapshotRecord(revision: record.revision, isTombstone: true, stored: keyField)
    return true
  }
}
