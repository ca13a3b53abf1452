internal import KeelsonEngine
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import KeelsonWriteAheadLog
internal import Synchronization

/// The pending work of the engine thread.
final class EngineWork: Sendable {
  private struct State {
    var wantsFlush = false
    /// The callers that wait for the next defragmentation.
    var defragmentations: [Defragmentation.Completion] = []
    var isStopping = false
    var compactions: [(revision: Revision, completion: @Sendable (Bool) -> Void)] = []
    var preparation: SegmentPreallocation?
    var mark: SyncMarkWrite?
    var memberListWrite: (@Sendable () -> Void)?
    /// Replaced engines that may still have readers.
    var retired: [Retired] = []
  }

  private struct Retired {
    weak var engine: (any Engine)?
    var directories: EngineDirectories
    var name: String
  }

  /// The backlog in bytes at which the engine thread is woken immediately.
  private static let eagerBytes = 2 * 1024 * 1024
  private let state = Mutex(State())
  private let wake = FutexSignal()
  /// Wakes the thread that writes the tombstones of large deletions and resumes delayed writes.
  private let deletionWake = FutexSignal()
  /// The bytes not yet written to the engine, as last measured.
  private let backlog = Atomic<Int>(0)
  /// The backlog in bytes above which writes are delayed. The backlog is held in memory.
  private let backlogBytes: Int
  /// The maximum memory usage of a small write, in bytes. A write's usage is estimated as twice its encoded size,
  /// because both the encoded and the decoded command stay in memory.
  static let shortBytes = 65_536

  init(backlogBytes: Int) { self.backlogBytes = backlogBytes }

  /// Returns whether a write of this size must wait for the engine. Small writes have twice the limit, so that bulk
  /// writers do not delay them.
  func isBacklogged(for bytes: Int) -> Bool {
    let limit = bytes <= Self.shortBytes ? 2 * backlogBytes : backlogBytes
    return backlog.load(ordering: .relaxed) > limit
  }

  /// Signals that the store may have changes that are not in the engine yet.
  func noteUnwritten(by store: Store) {
    if noteBacklog(of: store) >= Self.eagerBytes { wake.signal() }
    if store.completeRevision < store.currentRevision { deletionWake.signal() }
  }

  /// Updates and returns the backlog size, without waking the engine thread. That thread calls this itself, and would
  /// otherwise spin on changes that cannot be written until a range deletion has finished.
  @discardableResult
  func noteBacklog(of store: Store) -> Int {
    let bytes = store.unwrittenBytes
    backlog.store(bytes, ordering: .relaxed)
    return bytes
  }

  /// Signals that the queue of delayed writes is no longer empty.
  func noteDelayedWrite() { deletionWake.signal() }

  func requestFlush() {
    state.withLock { $0.wantsFlush = true }
    wake.signal()
  }

  func requestDefragmentation(_ completion: @escaping Defragmentation.Completion) {
    let refusal = state.withLock { state -> ProposalError? in
      guard !state.isStopping else { return .stopped }
      guard state.defragmentations.count < MemberLimits.waitingDefragmentations else {
        return .tooManyRequests
      }
      state.defragmentations.append(completion)
      return nil
    }
    if let refusal { return completion(.failure(refusal)) }
    wake.signal()
  }

  /// Wakes the engine thread, because a compaction or a defragmentation may be pending.
  func noteCompaction() { wake.signal() }

  /// Schedules the preallocation of the next log segment, or a write of the log's synced position. Only the former
  /// wakes the engine thread.
  func prepare(_ work: LogMaintenance) {
    switch work {
    case .segment(let preparation):
      state.withLock { $0.preparation = preparation }
      wake.signal()
    case .mark(let mark): state.withLock { $0.mark = mark }
    }
  }

  /// Calls `completion` with true once the history up to `revision` is removed from the engine, or with false if the
  /// thread stops first.
  func awaitCompaction(_ revision: Revision, _ completion: @escaping @Sendable (Bool) -> Void) {
    state.withLock { $0.compactions.append((revision, completion)) }
    wake.signal()
  }

  /// Stops the engine thread, which flushes first, and the deletion thread.
  func stop() {
    state.withLock { $0.isStopping = true }
    wake.signal()
    deletionWake.signal()
  }

  func takeFlush() -> Bool { state.withLock { take(&$0.wantsFlush) } }
  var isStopping: Bool { state.withLock { $0.isStopping } }

  func takeDefragmentations() -> [Defragmentation.Completion] {
    state.withLock { exchange(&$0.defragmentations, with: []) }
  }

  private func take(_ flag: inout Bool) -> Bool {
    defer { flag = false }
    return flag
  }

  func completeCompactions(through revision: Revision) {
    let done = state.withLock { state in
      let done = state.compactions.filter { $0.revision <= revision }
      state.compactions.removeAll { $0.revision <= revision }
      return done
    }
    for compaction in done { compaction.completion(true) }
  }

  func abandonCompactions() {
    let waiting = state.withLock { state in
      defer { state.compactions = [] }
      return state.compactions
    }
    for compaction in waiting { compaction.completion(false) }
  }

  /// Removes an engine's directory once the engine has no more readers.
  func retire(_ engine: any Engine, _ directories: EngineDirectories, _ name: String) {
    state.withLock {
      $0.retired.append(Retired(engine: engine, directories: directories, name: name))
    }
  }

  func removeRetired() {
    let gone = state.withLock { state in
      let gone = state.retired.filter { $0.engine == nil }
      if !gone.isEmpty { state.retired.removeAll { $0.engine == nil } }
      return gone
    }
    for engine in gone { engine.directories.remove(engine.name) }
  }

  func runPreparation() { state.withLock { $0.preparation.take() }?.run() }

  /// A pending preallocation holds the log's lock, which a stopped member must release.
  func abandonPreparation() { state.withLock { $0.preparation = nil } }

  /// Schedules a write of the member list's copy, in place of any earlier one that has not begun.
  func saveMemberList(_ write: @escaping @Sendable () -> Void) {
    state.withLock { $0.memberListWrite = write }
    wake.signal()
  }

  /// Writes the small files whose syncs the replica must not wait for.
  func writeSmallFiles() {
    state.withLock { $0.mark.take() }?.run()
    state.withLock { $0.memberListWrite.take() }?()
  }

  /// Sleeps until a range deletion may need tombstones, or the first write is delayed.
  func awaitDeletion(milliseconds: Int64) {
    deletionWake.wait(timeoutNanoseconds: milliseconds * 1_000_000)
  }

  func sleep(milliseconds: Int64) {
    wake.wait(timeoutNanoseconds: milliseconds * 1_000_000)
  }
}
