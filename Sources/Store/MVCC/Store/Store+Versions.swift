package import KeelsonPrimitives
internal import Synchronization

/// Selects versions of some keys, which the index finds without a read of other keys' writes.
package struct VersionQuery: Sendable {
  package enum Kind: Sendable {
    /// The writes and deletions after one revision, through another.
    case written(after: Revision, through: Revision)
    /// The state at a revision of the keys that have been written or deleted since.
    case replaced(since: Revision)
  }

  package var keys: KeyRange
  package let kind: Kind
  /// The versions of `keys.key` up to this revision were in an earlier page.
  package var resumed = Revision.zero

  package init(_ kind: Kind, of keys: KeyRange) {
    self.kind = kind
    self.keys = keys
  }

  /// The revision that must not be compacted.
  package var start: Revision {
    switch kind {
    case .written(let start, _), .replaced(let start): start
    }
  }
}

extension Store {
  /// Returns a page of versions in key order, and oldest first for each key. May block.
  ///
  /// It does not see the deletions after `completeRevision`.
  /// Cost: O(keys in the range) in memory, and a read for each version that it returns.
  /// - Returns: `hasMore` if the query continues after the last record.
  package func versions(_ query: VersionQuery) throws(StoreError) -> (
    records: [Record], hasMore: Bool
  ) {
    var page = VersionPage(configuration, from: query.keys.key)
    while page.next != nil, !page.isFull {
      page = try state.withLockForSlice(pause: configuration.pause) {
        [page] (state) throws(StoreError) -> VersionPage in
        if query.start.rawValue < state.floor { throw .compacted }
        var continued = page
        continued.collect(query, from: state.index)
        return continued
      }
    }

    let missing = page.versions.filter { $0.record == nil }.map(\.revision)
    var loaded = try records(at: missing).makeIterator()
    var found: [Record] = []
    for version in page.versions {
      guard let record = version.record ?? loaded.next() ?? nil else {
        // Only compaction removes records, and it raises the compacted revision first.
        throw query.start < compactedRevision ? .compacted : .missing(version.revision)
      }
      found.append(record)
    }
    return (found, page.isFull)
  }
}

private struct VersionPage: Sendable {
  /// A version that is not in memory has no record.
  private(set) var versions: [(revision: SubRevision, record: Record?)] = []
  /// The key to resume from, or nil at the end of the range.
  private(set) var next: Bytes?
  private var byteCount = 0
  private let countMax: Int
  private let bytesMax: Int

  init(_ configuration: StoreConfiguration, from key: Bytes) {
    countMax = configuration.rangeSliceRecords
    bytesMax = configuration.historyReadBytes
    next = key
  }

  var isFull: Bool { versions.count >= countMax || byteCount >= bytesMax }

  /// Visits as many keys as one acquisition of the lock allows.
  mutating func collect(_ query: VersionQuery, from index: borrowing KeyIndex) {
    guard let from = next.take() else { return }
    let start = query.start
    var visited = 0
    index.forEach(from: from, to: query.keys.upperBound) { (newest: Record) in
      guard visited < countMax else {
        next = newest.key
        return false
      }
      visited += 1
      if newest.revision.main > start {
        add(versionsOf: newest, query)
      }
      return !isFull
    }
  }

  private mutating func add(versionsOf newest: Record, _ query: VersionQuery) {
    let isResumed = query.resumed != .zero && newest.key == query.keys.key
    switch query.kind {
    case .replaced(let revision):
      guard !isResumed, let old = newest.previous?.newest(atOrBelow: revision), !old.isTombstone
      else { return }
      add(old.revision, byteCount: Int(old.byteCount))

    case .written(let start, let last):
      let first = isResumed ? max(start, query.resumed) : start
      for old in newest.previous?.versions(after: first) ?? [] {
        if isFull || old.main > last.rawValue { return }
        add(old.revision, byteCount: Int(old.byteCount))
      }
      guard !isFull, newest.revision.main > first, newest.revision.main <= last else { return }
      add(newest.revision, byteCount: newest.byteCount, newest.lacksValue ? nil : newest)
    }
  }

  private mutating func add(_ revision: SubRevision, byteCount: Int, _ record: Record? = nil) {
    versions.append((revision, record))
    self.byteCount += byteCount
  }
}
