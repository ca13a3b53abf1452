internal import DequeModule
package import KeelsonEngine
public import KeelsonPrimitives
internal import Synchronization

package struct AuthoredRevision: Sendable {
  package let revision: Revision
  package let author: ChangeAuthor
}

extension AuthoredRevision {
  fileprivate init(key: Bytes, value: Bytes) {
    revision = Revision(~key.suffix(8).reduce(0) { $0 << 8 | Int64($1) })
    author = ChangeAuthor(encoded: value)
  }
}

extension [AuthoredRevision] {
  /// Looks up a revision in a list that has the newest first. Cost: O(log n).
  package func author(of revision: Revision) -> ChangeAuthor? {
    let index = indices.partitioningIndex { self[$0].revision <= revision }
    return index < count && self[index].revision == revision ? self[index].author : nil
  }
}

/// The authors of revisions (ADR 32). Each is stored beside the records, until the last record of
/// its revision is purged.
extension Store {
  /// Returns a revision's author, if it has one. May block.
  public func author(of revision: Revision) throws(StoreError) -> ChangeAuthor? {
    try authors(in: revision...revision, limit: 1).first?.author
  }

  /// Returns the newest of the revisions that have an author, newest first. May block.
  ///
  /// Cost: O(limit), however many revisions lie between them.
  package func authors(in revisions: ClosedRange<Revision>, limit: Int = .max) throws(StoreError)
    -> [AuthoredRevision]
  {
    let (recent, olderEnd) = state.withLock { state in
      let all = state.recentAuthors
      let start = (0..<all.count).partitioningIndex { all[$0].revision >= revisions.lowerBound }
      let end = (0..<all.count).partitioningIndex { all[$0].revision > revisions.upperBound }
      let next = all.first?.revision ?? state.revision.next
      return (Array(all[start..<end].reversed().prefix(limit)), Revision(next.rawValue - 1))
    }
    if recent.count == limit || olderEnd < revisions.lowerBound { return recent }

    let older = revisions.lowerBound...min(revisions.upperBound, olderEnd)
    do throws(EngineError) {
      return recent + (try storedAuthors(in: older, limit: limit - recent.count))
    } catch { throw StoreError(error) }
  }

  private func storedAuthors(in revisions: ClosedRange<Revision>, limit: Int = .max)
    throws(EngineError) -> [AuthoredRevision]
  {
    var found: [AuthoredRevision] = []
    try engine.scan(
      .meta, from: StoreLayout.authorKey(revisions.upperBound),
      to: StoreLayout.authorsEnd(revisions.lowerBound)
    ) {
      found.append(AuthoredRevision(key: $0, value: $1))
      return found.count < limit
    }
    return found
  }

  /// Returns whether a revision has written or deleted a key, and that version is not compacted.
  public func hasVersion(of key: Bytes, at revision: Revision) -> Bool {
    state.withLock { state in
      guard let newest = state.index.newest(key) else { return false }
      return newest.revision.main == revision
        || newest.previous?.newest(atOrBelow: revision)?.main == revision.rawValue
    }
  }

  /// Returns whether a key exists, and its value satisfies a predicate or is not in memory.
  package func value(of key: Bytes, maySatisfy isTrue: (UnsafeRawBufferPointer) -> Bool) -> Bool {
    guard let record = state.withLock({ $0.live(key) }) else { return false }
    return unsafe record.lacksValue || record.withValue(isTrue)
  }

  /// Deletes the authors of the revisions whose last records a purge has just deleted.
  func purgeAuthors(of share: CompactedVersions.Share, in revisions: ClosedRange<Revision>)
    throws(EngineError)
  {
    let authored = Set(try storedAuthors(in: revisions).map(\.revision))
    if authored.isEmpty { return }
    var orphans = Set<Revision>()
    share.forEach { if authored.contains($0.revision.main) { orphans.insert($0.revision.main) } }
    guard let first = orphans.min(), let last = orphans.max() else { return }

    // A transaction can have written several keys, of which some are still current.
    try unsafe engine.visit(
      .records, from: StoreLayout.firstKey(first), to: StoreLayout.firstKey(last.next)
    ) { key, _ in
      if let kept = unsafe StoreLayout.revision(ofRecordKey: key) { orphans.remove(kept.main) }
      return true
    }
    var batch = EngineBatch()
    for revision in orphans.sorted() { batch.delete(.meta, key: StoreLayout.authorKey(revision)) }
    try engine.apply(batch)
  }
}

extension StoreState {
  /// Records the author of the revision that has just been committed.
  mutating func recordAuthor(_ author: ChangeAuthor) {
    let key = StoreLayout.authorKey(revision)
    if open.changes.isEmpty {
      open.changes.reserve(1, extraBytes: key.count + author.encoded.count)
    }
    open.changes.put(.meta, key: key, value: author.encoded)
    open.byteCount += key.count + author.encoded.count
    unwrittenBytes += key.count + author.encoded.count
    recentAuthors.append(AuthoredRevision(revision: revision, author: author))
  }

  /// Drops the oldest authors from memory, as far as the engine has them.
  mutating func trimRecentAuthors() {
    while recentAuthors.count > StoreLimits.recentAuthors,
      recentAuthors[0].revision <= engineRevision
    {
      recentAuthors.removeFirst()
    }
  }
}

extension StoreSnapshot {
  /// Returns the authors of some revisions, newest first.
  package func authors(in revisions: ClosedRange<Revision>) throws(EngineError)
    -> [AuthoredRevision]
  {
    var found: [AuthoredRevision] = []
    try engine.scan(
      .meta, from: StoreLayout.authorKey(revisions.upperBound),
      to: StoreLayout.authorsEnd(revisions.lowerBound)
    ) {
      found.append(AuthoredRevision(key: $0, value: $1))
      return true
    }
    return found
  }
}

extension StoreLayout {
  private static let authorPrefix = Bytes("mvcc/author/".utf8)

  /// Returns the `meta` key of a revision's author. The revision's bits are inverted, so that the
  /// engine, which scans only forwards, finds the newest first.
  public static func authorKey(_ revision: Revision) -> Bytes {
    var writer = ByteWriter(capacity: authorPrefix.count + 8)
    writer.append(authorPrefix)
    writer.appendBigEndian(~revision.rawValue)
    return writer.bytes
  }

  /// Returns the key after those of the authors of `revision` and all later ones.
  fileprivate static func authorsEnd(_ revision: Revision) -> Bytes { authorKey(revision) + [0] }
}
