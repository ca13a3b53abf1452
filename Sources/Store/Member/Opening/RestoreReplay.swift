internal import KeelsonAccess
internal import KeelsonEngine
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// Applies the commands that were acknowledged after a restored snapshot directly to the engine, with etcd's apply
/// rules.
///
/// The log also contains commands that etcd rejected when it applied them. They are rejected again.
struct RestoreReplay {
  /// The number of commands per engine batch.
  private static let batchCommands = 256
  /// The backlog in bytes at which changes are written to the engine.
  private static let unwrittenBytesMax = 64 * 1024 * 1024

  /// The store's revision after the replay.
  private(set) var revision: Revision
  /// The compacted revision after the replay.
  private(set) var floor: Revision
  /// The users and roles after the replay.
  private(set) var access: AccessState
  /// The number of replayed commands, including rejected ones.
  private(set) var count = 0
  private var alarms: Set<Alarm>
  private let store: Store

  /// Replays all commands of `source`. Memory: the index of all keys, as in a running member.
  init(_ source: RestoreSource, into engine: any Engine) throws {
    var configuration = StoreConfiguration()
    configuration.concurrently = ParallelLoad.loop(bytes: engine.sizeOnDisk * 5 / 4)
    store = try Store(engine: engine, configuration: configuration)
    access = source.access
    alarms = Set(
      source.alarms.compactMap { alarm in
        AlarmKind(rawValue: UInt8(clamping: alarm.type)).map {
          Alarm(member: alarm.member, kind: $0)
        }
      })
    (revision, floor) = (store.currentRevision, store.compactedRevision)
    try source.replay? { command, author in try apply(command, by: author) }
    store.finishBatch(appliedIndex: LogIndex(UInt64(count)))
    _ = try store.flush()
    (revision, floor) = (store.currentRevision, store.compactedRevision)
  }

  private mutating func apply(_ command: Command, by author: CommandAuthor) throws {
    count += 1
    let index = LogIndex(UInt64(count))
    if isAllowed(command, by: author) {
      switch command {
      case .store(let change):
        switch store.apply(change, at: index) {
        case .failure(.corrupt(let detail)), .failure(.engineFull(let detail)),
          .failure(.engineFailed(let detail)):
          throw MemberError.damaged(reason: "an entry of the log cannot be applied: \(detail)")
        case .success, .failure: break
        }
      case .access(let change): _ = try? access.apply(change)
      case .alarm(.activate, let member, let kind):
        alarms.insert(Alarm(member: member, kind: kind))
      case .alarm(.deactivate, let member, let kind):
        alarms.remove(Alarm(member: member, kind: kind))
      // Skip commands that concern only the old cluster's members and internal state.
      case .memberAttributes, .memberInstance, .memberPeerURLs, .membership, .issueToken,
        .leaseExpire, .timeMark, .startTimeline, .cleanup:
        break
      }
    }
    if count % Self.batchCommands == 0 {
      store.finishBatch(appliedIndex: index)
      if store.unwrittenBytes > Self.unwrittenBytesMax {
        while store.writeTombstones() {}
        try store.writeToEngine()
      }
    }
  }

  /// Returns whether etcd would apply a command. etcd authorizes alarms, compactions, lease grants and checkpoints
  /// before they enter the log, if at all.
  private func isAllowed(_ command: Command, by author: CommandAuthor) -> Bool {
    if alarms.contains(where: { $0.kind == .corrupt }), command.isClientWrite { return false }
    if alarms.contains(where: { $0.kind == .noSpace }), command.mayGrow { return false }
    switch command {
    case .alarm, .store(.compact), .store(.grantLease), .store(.checkpointLeases): return true
    default:
      do throws(AccessError) {
        try access.subject(author.caller).check(command, in: store)
        return true
      } catch {
        return false
      }
    }
  }
}
