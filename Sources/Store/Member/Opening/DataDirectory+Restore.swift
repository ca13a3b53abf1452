public import KeelsonAccess
internal import KeelsonEngine
internal import KeelsonEnvironment
internal import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonReplicaCore
public import KeelsonSnapshotFile
public import KeelsonStorage

/// The identity of a restored member, and how the restore handles revisions that clients may have cached.
public struct RestoreOptions: Sendable {
  /// The member name (`--name`).
  public var name = "default"
  /// The advertised peer URLs (`--initial-advertise-peer-urls`).
  public var peerURLs: [String] = ["http://localhost:2380"]
  /// All members of the restored cluster, including this one (`--initial-cluster`). Each must be restored from the same
  /// source with the same options. Empty for a single member.
  public var initialMembers: [InitialMember] = []
  /// Distinguishes clusters with the same URLs (`--initial-cluster-token`).
  public var clusterToken = "etcd-cluster"
  /// The log directory, if it is outside the data directory (`--wal-dir`).
  public var logDirectory: String?
  /// How far to raise the revision, so that caches that are newer than the snapshot do not mistake new writes for old
  /// ones (`--bump-revision`).
  ///
  /// If nil, the revision is bumped above those of all earlier restores when the cluster starts. That compacts the
  /// history, so without `marksCompacted` nil means 1,000,000,000.
  public var bumpRevision: Int64?
  /// Marks all history up to the new revision as compacted, so that old watchers must relist (`--mark-compacted`).
  public var marksCompacted = true
  /// The `--initial-cluster` of the member's settings, if the restore has read them.
  package var configuredVoters: VoterList?
  /// The IDs that members keep, by their peer URLs. Others derive theirs from the token.
  package var memberIDs: [Set<String>: MemberID] = [:]

  /// Whether the revision is raised when the restored cluster starts, instead of during the restore.
  public var jumpsAtStart: Bool { bumpRevision == nil && marksCompacted }

  /// How far the revision is raised in the new data directory. With a deferred bump it is 1, so that a member restored
  /// with `--bump-revision 0`, which would skip that bump, gets another cluster ID.
  var immediateBump: Int64 { max(0, bumpRevision ?? (jumpsAtStart ? 1 : 1_000_000_000)) }

  public init() {}
}

/// The contents to restore: records in revision order, leases, users and roles.
public struct RestoreSource {
  /// Passes each record to `body` in ascending revision order, until `body` returns false.
  public var forEachRecord: (_ body: (SnapshotRecord) throws -> Bool) throws -> Void
  public var leases: [SnapshotLease]
  /// The compacted revision, or 0.
  public var compactedRevision: Revision
  /// The users and roles, and whether auth is enabled.
  public var access: AccessState
  /// The active alarms. They are not restored, but determine which commands in `replay` take effect.
  public var alarms: [SnapshotAlarm] = []
  /// The members that the store had. They are not restored.
  package var members: [SnapshotMember] = []
  /// The member whose directory this is, if it was its cluster's only voter.
  package var soleMember: SnapshotMember?
  /// Passes the commands acknowledged after the records to `body`, in order and with their authors. Nil if there are
  /// none.
  public var replay: ((_ body: (Command, CommandAuthor) throws -> Void) throws -> Void)?
  /// Returns the leases, users, roles and compacted revision, for a source that knows them only after its records.
  public var finalState: (() -> SnapshotState)?
  /// Whether each batch of records is flushed. An engine in memory holds unflushed data twice.
  package var flushesBatches = false

  public init(
    leases: [SnapshotLease], compactedRevision: Revision, access: AccessState = AccessState(),
    forEachRecord: @escaping (_ body: (SnapshotRecord) throws -> Bool) throws -> Void
  ) {
    self.leases = leases
    self.compactedRevision = compactedRevision
    self.access = access
    self.forEachRecord = forEachRecord
  }

  /// Reads a snapshot file's metadata, leases, users and roles. Its records are read on demand.
  public init(_ reader: SnapshotReader) throws {
    try self.init(reader.state()) { body in try reader.forEachRecord(body) }
  }

  package init(
    _ state: SnapshotState,
    forEachRecord: @escaping ((SnapshotRecord) throws -> Bool) throws -> Void
  ) throws {
    self.init(
      leases: state.leases, compactedRevision: state.compacted, access: try AccessState(state),
      forEachRecord: forEachRecord)
    alarms = state.alarms
    members = state.members
  }

  /// Throws if a restore would refuse one of the records.
  package func checkRecords() throws {
    var order = RecordOrder()
    try forEachRecord { record in
      try order.add(record)
      return true
    }
  }
}

public struct RestoreResult: Hashable, Sendable {
  public var cluster: ClusterID
  public var member: MemberID
  /// The revision in the new data directory.
  public var revision: Revision
  /// The number of restored records, excluding those of replayed commands.
  public var records = 0
  /// The number of commands replayed after the records.
  public var replayed = 0
}

extension DataDirectory {
  /// Creates the data directory of a member of a new cluster from a snapshot. The directory must not hold a member yet.
  ///
  /// In a multi-member cluster each member is restored this way. The cluster ID is derived from the restored data, so a
  /// member restored from different data cannot join. Data that is restored for one member takes its members from the
  /// flags of its first start.
  ///
  /// Alarms are not restored, because they refer to members of the old cluster. Memory: a few megabytes, plus the
  /// leases.
  /// - Throws: `MemberError.notEmpty`, `.locked`, `.file`, or `.damaged` if records are unreadable or out of order.
  public static func create(
    at path: String, from source: RestoreSource, options: RestoreOptions = RestoreOptions()
  ) throws(MemberError) -> RestoreResult {
    try create(
      DataDirectory(path, separateLog: options.logDirectory), from: source, options: options)
  }

  static func create(
    _ directory: DataDirectory, from source: RestoreSource, options: RestoreOptions
  ) throws(MemberError) -> RestoreResult {
    let lock: any DirectoryLock
    do throws(StorageError) {
      lock = try directory.lock()
      if try directory.identity() != nil { throw .notEmpty(directory: directory.memberPath) }
    } catch {
      throw MemberError(error)
    }
    defer { lock.release() }
    let initial = try InitialCluster(
      InitialMember(name: options.name, peerURLs: options.peerURLs), among: options.initialMembers,
      token: options.clusterToken, ids: options.memberIDs)
    var identity = initial.identity()
    var result = RestoreResult(
      cluster: identity.cluster, member: identity.member, revision: Revision(1))
    do throws(StorageError) {
      try directory.create(identity) { engine in
        try directory.markRestore()
        try Fence(in: directory.path + "/member.new", files: directory.files).write()
        try restore(source, options, into: engine, &result)
        if !initial.isAlone { identity = initial.identity(content: try digest(of: engine)) }
        var batch = EngineBatch()
        if options.jumpsAtStart { ClusterTable.forkTimeline(into: &batch) }
        try directory.recordVoters(of: options, in: identity.cluster)
        // A restored store has no old log to replay, so it needs no migration.
        let begin = put(
          beginning: initial.state(identity.cluster, at: .oldestServed), at: result.revision,
          into: &batch)
        try engine.apply(batch)
        return begin
      }
      try directory.labelLog()
    } catch {
      throw MemberError(error)
    }
    try? directory.files.remove(directory.memberPath + "/" + restoreMarker)
    result.cluster = identity.cluster
    return result
  }

  /// Returns the SHA-256 of the engine's data, in hexadecimal.
  static func digest(of engine: any Engine) throws(EngineError) -> String {
    let hash = SHA256Stream()
    for table in Table.allCases {
      try engine.scan(table, from: [], to: nil) { key, value in
        if table == .meta, ClusterTable.describesCluster(Bytes(key)) { return true }
        hash.update(key)
        hash.update(value)
        return true
      }
    }
    return hash.finish().map { String($0, radix: 16) }.joined(separator: " ")
  }

  static func restore(
    _ given: RestoreSource, _ options: RestoreOptions, into engine: any Engine,
    _ result: inout RestoreResult
  ) throws(MemberError) {
    do {
      var copy = RecordCopy(engine: engine, flushes: given.flushesBatches)
      try given.forEachRecord { record in
        try copy.add(record)
        return true
      }
      let source = try given.finalState.map { try RestoreSource($0()) { _ in } } ?? given
      for lease in source.leases {
        copy.batch.put(
          .leases, key: StoreLayout.leaseKey(lease.id),
          value: StoreLayout.encode(
            Lease(id: lease.id, seconds: lease.timeToLive, remainingSeconds: lease.remaining)))
      }
      var newest = max(copy.order.last.main, source.compactedRevision, Revision(1))
      var floor = source.compactedRevision
      var access = source.access
      if source.replay != nil {
        putMeta(of: newest, floor: floor, into: &copy.batch)
        try copy.write()
        let replay = try RestoreReplay(source, into: engine)
        (newest, floor, access) = (replay.revision, replay.floor, replay.access)
        result.replayed = replay.count
      }
      let (bumped, overflow) = newest.rawValue.addingReportingOverflow(options.immediateBump)
      if overflow { throw MemberError.damaged(reason: "the revision cannot be raised that far") }
      result.revision = Revision(bumped)
      result.records = copy.order.count

      AccessTable.bootstrap(access, into: &copy.batch)
      if options.marksCompacted { floor = result.revision }
      putMeta(of: result.revision, floor: floor, into: &copy.batch)
      try copy.write()
    } catch let error as MemberError {
      throw error
    } catch let error as EngineError {
      throw MemberError(error)
    } catch let error as FileError {
      throw .file(reason: "\(error)")
    } catch {
      throw .damaged(reason: "the snapshot cannot be read: \(error)")
    }
  }

  private static func putMeta(
    of revision: Revision, floor: Revision, into batch: inout EngineBatch
  ) {
    batch.put(
      .meta, key: StoreLayout.formatKey,
      value: StoreLayout.bigEndian(Int64(StoreLayout.formatVersion)))
    batch.put(
      .meta, key: StoreLayout.appliedKey, value: StoreLayout.encodeApplied(.zero, revision))
    // History below the compacted revision is removed after the first start, as after any compaction.
    if floor > .zero {
      batch.put(
        .meta, key: StoreLayout.scheduledCompactionKey, value: StoreLayout.bigEndian(floor.rawValue)
      )
    }
  }
}

/// Validates the records of a snapshot, one after another.
private struct RecordOrder {
  private(set) var last = SubRevision(main: .zero, sub: 0)
  private(set) var count = 0

  mutating func add(_ record: SnapshotRecord) throws(MemberError) {
    let revision = record.revision
    guard count == 0 || last < revision, revision.main.rawValue > 0, revision.sub >= 0,
      revision.sub < 1 << 31
    else {
      throw .damaged(reason: "the snapshot has revision \(revision) after \(last), which cannot be")
    }
    guard let decoded = try? Record.decode(revision: revision, stored: record.stored),
      decoded.isTombstone == record.isTombstone, !decoded.key.isEmpty
    else {
      throw .damaged(reason: "the snapshot's record at revision \(revision) is damaged")
    }
    last = revision
    count += 1
  }
}

/// Validates records, and writes them to an engine in batches.
private struct RecordCopy {
  private static let batchBytes = 4 * 1024 * 1024

  let engine: any Engine
  let flushes: Bool
  var batch = EngineBatch()
  private(set) var order = RecordOrder()

  init(engine: any Engine, flushes: Bool) {
    self.engine = engine
    self.flushes = flushes
  }

  mutating func add(_ record: SnapshotRecord) throws {
    try order.add(record)
    let revision = record.revision
    batch.put(.records, key: StoreLayout.recordKey(revision), value: record.stored)
    if let author = record.author {
      batch.put(.meta, key: StoreLayout.authorKey(revision.main), value: author.encoded)
    }
    if batch.byteCount >= Self.batchBytes { try write() }
  }

  mutating func write() throws(EngineError) {
    try engine.apply(batch)
    if flushes { try engine.flush() }
    batch.removeAll()
  }
}
