public import KeelsonEngine
public import KeelsonEnvironment
internal import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonReplicaCore
internal import Synchronization

/// A snapshot being received from another member, built next to the engine in use.
public final class IncomingRaftSnapshot: Sendable {
  /// Why a chunk or the snapshot was rejected.
  public enum Refusal: Error, Hashable, Sendable {
    /// The snapshot was abandoned in favor of another one.
    case abandoned
    /// The snapshot ends before its last chunk.
    case incomplete
    /// The chunk is out of order or corrupt, or the engine failed.
    case transfer(RaftSnapshotError)
  }

  private struct State {
    var builder: RaftSnapshotBuilder?
    var isReceived = false
  }

  public let sender: MemberID
  public let metadata: SnapshotMetadata
  let name: String
  /// The random seed of the replica that is created when this snapshot is installed.
  let seed: UInt64
  private let engines: EngineDirectories
  private let state: Mutex<State>

  /// Creates an empty engine to receive the snapshot.
  public init(
    from sender: MemberID, metadata: SnapshotMetadata, in directory: DataDirectory
  ) throws(StorageError) {
    self.sender = sender
    self.metadata = metadata
    engines = directory.engines
    seed = directory.entropy.next()
    name = try engines.freshName()
    do throws(EngineError) {
      let engine = try directory.engineStore.create(engines.path(name))
      state = Mutex(State(builder: RaftSnapshotBuilder(engine: engine)))
    } catch {
      throw StorageError(error)
    }
  }

  /// The engine, or nil until the snapshot is complete.
  public var engine: (any Engine)? {
    state.withLock { $0.isReceived ? $0.builder?.engine : nil }
  }

  public func append(_ chunk: RaftSnapshotChunk) throws(Refusal) {
    try state.withLock { (state) throws(Refusal) in
      guard let builder = state.builder else { throw .abandoned }
      do throws(RaftSnapshotError) { try builder.append(chunk) } catch { throw .transfer(error) }
    }
  }

  /// Marks the snapshot as complete. The last chunk has already made it durable.
  public func finish() throws(Refusal) {
    try state.withLock { (state) throws(Refusal) in
      guard let builder = state.builder else { throw .abandoned }
      guard builder.isComplete else { throw .incomplete }
      state.isReceived = true
    }
  }

  /// Discards an incomplete snapshot. A complete one now belongs to the member, and is kept.
  public func abandon() {
    if !state.withLock({ $0.isReceived }) { discard() }
  }

  /// Discards the snapshot, even if it is complete.
  public func discard() {
    let builder = state.withLock { $0.builder.take() }
    guard let builder else { return }
    builder.engine.close()
    engines.remove(name)
  }
}

// MARK: Installing

extension IncomingRaftSnapshot {
  /// Offers the complete snapshot to the replica, and discards it if the replica does not need it.
  ///
  /// The snapshot's name must be durable before the log is reset to it, and it must be the only one recorded: after a
  /// crash, the next start installs the recorded snapshot.
  ///
  /// The snapshot is used only if its sender is the replica's current leader. It is then delivered as a message of that
  /// term.
  /// - Returns: whether `effects` contains `installSnapshot`, in which case the caller must switch the replica to it.
  /// - Throws: if the snapshot's name could not be recorded. The snapshot is then discarded.
  public func offer(
    to replica: Replica, at now: MonotonicTime, into effects: inout [ReplicaEffect]
  ) throws(StorageError) -> Bool {
    // A replica that has taken another snapshot counts as failed until it is replaced.
    guard replica.leader == sender, replica.role == .follower, !replica.hasFailed else {
      discard()
      return false
    }
    do throws(StorageError) { try engines.noteArrival(of: name) } catch {
      discard()
      throw error
    }
    let message = Message(
      from: sender, to: replica.configuration.member, term: replica.term,
      content: .snapshot(metadata))
    replica.step(.messages([message], now), into: &effects)
    let isTaken = effects.contains { if case .installSnapshot = $0 { true } else { false } }
    // The replica did not need the snapshot. If it failed instead, the next start determines how far the installation
    // got.
    if !isTaken, !replica.hasFailed {
      try engines.forgetArrival()
      discard()
    }
    return isTaken
  }

  /// Switches the store to this snapshot. The replica's log must already have been reset to it.
  ///
  /// - Returns: the new replica, which must be started, and the name of the engine that is no longer in use.
  /// - Throws: `StorageError`, `StoreError` or `ReplicaError`. The member's next start completes the switch.
  public func install(replacing replica: Replica) throws -> (replica: Replica, lastEngine: String) {
    guard let engine else { throw Refusal.incomplete }
    let last = try engines.currentName()
    try engines.makeCurrent(name)
    try replica.store.replace(with: engine)
    var configuration = replica.configuration
    configuration.seed = seed
    return (try Replica(following: replica, configuration: configuration), last)
  }
}
