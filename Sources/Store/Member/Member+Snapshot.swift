internal import Glibc
internal import KeelsonAccess
internal import KeelsonEngine
internal import KeelsonEnvironment
public import KeelsonMVCC
public import KeelsonPrimitives
internal import KeelsonReplicaCore
public import KeelsonSnapshotFile

/// A point-in-time view of the store, with a writer that encodes it as an etcd snapshot file.
public struct PinnedSnapshot {
  /// Produces the file in chunks. It retains the engine snapshot until it is released.
  public let writer: SnapshotWriter
  public let revision: Revision
  /// The compacted revision, or 0 before the first compaction.
  public let compacted: Revision
}

/// A point-in-time view of the store. It retains the engine snapshot until it is released.
public struct PinnedState {
  public let revision: Revision
  /// Everything except the records.
  public fileprivate(set) var state = SnapshotState()
  private let view: StoreSnapshot

  /// Reads what the store itself knows, which is all but its cluster.
  init(_ view: StoreSnapshot) throws {
    self.view = view
    revision = view.revision
    state.consistentIndex = view.appliedIndex
    state.compacted = view.compactedRevision
    state.clusterVersion = Member.snapshotClusterVersion
    state.leases = try view.leases().map {
      SnapshotLease(id: $0.id, timeToLive: $0.seconds, remaining: $0.remainingSeconds)
    }
    state.store(try AccessTable.load(view.engine))
  }

  /// Returns the writer of a snapshot file with these records. It scans the size of each.
  fileprivate func writer(of state: SnapshotState) throws -> SnapshotWriter {
    let sizes = RecordPages(view)
    return try SnapshotWriter(
      state: state,
      nextSize: {
        try sizes.next().map {
          SnapshotRecordSize(isTombstone: $0.isTombstone, storedCount: $0.byteCount)
        }
      }, nextRecord: records())
  }

  /// Returns a function that returns the next record in revision order at each call, and nil at the end.
  public func records() -> () throws -> SnapshotRecord? {
    let pages = RecordPages(view)
    return { try pages.next().map { SnapshotRecord($0, by: try pages.author(of: $0)) } }
  }
}

extension SnapshotRecord {
  public init(_ record: Record, by author: ChangeAuthor? = nil) {
    self.init(revision: record.revision, isTombstone: record.isTombstone, stored: record.stored)
    self.author = author
  }
}

extension Member {
  /// Takes a snapshot of the store, and returns a writer that encodes it as an etcd snapshot file.
  ///
  /// Creating the writer scans the size of every record, so both must run on a thread that may block. The snapshot is
  /// released with the writer.
  /// - Throws: `StoreError`, `EngineError` or `SnapshotError`.
  public func makeSnapshot() throws -> SnapshotWriter { try pinSnapshot().writer }

  /// Like `makeSnapshot`, but also returns the snapshot's revisions.
  public func pinSnapshot() throws -> PinnedSnapshot {
    let pinned = try pinState()
    var state = pinned.state
    if store.isMirrorCopy {
      state.leases = state.leases.map(MirrorLeases.original)
    }
    let writer = try pinned.writer(of: state)
    return PinnedSnapshot(
      writer: writer, revision: pinned.revision, compacted: pinned.state.compacted)
  }

  /// Waits until the log has all that is applied. Only then can the engine, from which snapshots are read, have every
  /// write that this member has acknowledged.
  private func awaitLog() throws(MemberError) {
    let applied = store.appliedIndex
    let deadline = clock.now() + configuration.requestTimeout
    while store.loggedIndex < applied {
      guard clock.now() < deadline else {
        throw .file(
          reason:
            "this member's disk has not stored the newest writes; take the snapshot at another member"
        )
      }
      usleep(2_000)
    }
  }

  /// Takes a snapshot of the store. Run it on a thread that may block.
  public func pinState() throws -> PinnedState {
    try awaitLog()
    // Finish compacting first: an etcd restored from the file would keep history below the compacted revision forever.
    while store.compactSlice() {}
    var pinned = try PinnedState(store.snapshotView())
    var state = pinned.state
    state.term = term
    state.voters = members.filter { !$0.isLearner }.map(\.id)
    state.learners = members.filter(\.isLearner).map(\.id)
    state.members = members.map {
      var member = SnapshotMember(
        id: $0.id, name: $0.name, peerURLs: $0.peerURLs, clientURLs: $0.clientURLs,
        isLearner: $0.isLearner)
      // It is read after the records were pinned, so it covers all of them.
      member.featureLevel = level
      return member
    }
    state.alarms = alarms.map { SnapshotAlarm(member: $0.member, type: UInt64($0.kind.rawValue)) }
    pinned.state = state
    return pinned
  }

  /// The cluster version in snapshot files: the oldest etcd release that reads them. A newer version would keep older
  /// releases from starting on a restored directory.
  public static let snapshotClusterVersion = "3.5.0"
}

/// Iterates over a snapshot's records, reading one page at a time.
private final class RecordPages {
  private let view: StoreSnapshot
  private var page: [Record] = []
  /// The authors of the page's revisions. Nil until one is needed.
  private var authors: [AuthoredRevision]?
  private var index = 0
  private var from = Revision.zero
  private var isAtEnd = false
  /// The limits of a page in records and bytes. A page always ends at a transaction boundary.
  private static let pageRecords = 256
  private static let pageBytes = 1_048_576

  init(_ view: StoreSnapshot) { self.view = view }

  func next() throws -> Record? {
    if index == page.count, !isAtEnd { try readPage() }
    guard index < page.count else {
      // Free the page: the iterator that measured the records stays alive while the snapshot is sent.
      page = []
      index = 0
      return nil
    }
    defer { index += 1 }
    return page[index]
  }

  /// Returns the author of the record that `next` has just returned.
  func author(of record: Record) throws -> ChangeAuthor? {
    let revision = record.revision.main
    if authors == nil { authors = try view.authors(in: revision...Revision(from.rawValue - 1)) }
    return authors?.author(of: revision)
  }

  private func readPage() throws {
    authors = nil
    page.removeAll(keepingCapacity: true)
    index = 0
    var bytes = 0
    var last = Revision.zero
    isAtEnd = true
    try view.scanRecords(from: from) { record in
      let isFull = page.count >= Self.pageRecords || bytes >= Self.pageBytes
      if isFull, record.revision.main != last {
        isAtEnd = false
        return false
      }
      last = record.revision.main
      page.append(record)
      bytes += record.byteCount
      return true
    }
    from = last.next
  }
}
