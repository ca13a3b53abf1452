public import Engine
public import Environment
internal import MVCC
public import Primitives
public import Raft
public import ReplicaCore
internal import Synchronization

/// A snapshot that another member sends, built beside the engine in use.
public final class IncomingRaftSnapshot: Sendable {
  /// Why a chunk was not taken.
  public enum Refusal: Error, Hashable, Sendable {
    /// The snapshot was abandoned: another one takes its place.
    case abandoned
    /// The snapshot ends before its last chunk.
    case incomplete
    /// The chunk cannot be taken.
    case transfer(RaftSnapshotError)
  }

  private struct State {
    var builder: RaftSnapshotBuilder?
    var isWhole = false
  }

  /// Who sends it.
  public let sender: MemberID
  /// What it is.
  public let metadata: SnapshotMetadata
  /// The name of its directory.
  let name: String
  /// For the replica that goes on with it.
  let seed: UInt64
  private let engines: EngineDirectories
  private let state: Mutex<State>

  /// Makes an empty engine.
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

  /// The engine, once everything is in it; nil before.
  public var engine: (any Engine)? {
    state.withLock { $0.isWhole ? $0.builder?.engine : nil }
  }

  /// Takes the next chunk.
  public func append(_ chunk: RaftSnapshotChunk) throws(Refusal) {
    try state.withLock { (state) throws(Refusal) in
      guard let builder = state.builder else { throw .abandoned }
      do throws(RaftSnapshotError) { try builder.append(chunk) } catch { throw .transfer(error) }
    }
  }

  /// Ends the snapshot behind its last chunk, with which it is durable.
  public func finish() throws(Refusal) {
    try state.withLock { (state) throws(Refusal) in
      guard let builder = state.builder else { throw .abandoned }
      guard builder.isComplete else { throw .incomplete }
      state.isWhole = true
    }
  }

  /// Drops what has arrived so far; what is whole belongs to the member.
  public func abandon() {
    if !state.withLock({ $0.isWhole }) { discard() }
  }

  /// Drops the snapshot, whole or not.
  public func discard() {
    let builder = state.withLock { $0.builder.take() }
    guard let builder else { return }
    builder.engine.close()
    engines.remove(name)
  }
}

// MARK: Taking its place

extension IncomingRaftSnapshot {
  /// Offers the snapshot, which is whole, to the replica; drops it if that has no use for it.
  ///
  /// Which snapshot it is has to be durable before the log begins behind it, and of several that have arrived only this
  /// one may be named then: whoever starts the member after a crash in between goes on with what is named.
  ///
  /// It is worth something only if it comes from the leader of the replica's term: then it is as if the leader's last
  /// word about it had arrived just now.
  /// - Returns: whether `effects` have the replica's `replaceState`, which `takePlace` is to follow.
  /// - Throws: the snapshot could not be named, and is dropped.
  public func offer(
    to replica: Replica, at now: MonotonicTime, into effects: inout [ReplicaEffect]
  ) throws(StorageError) -> Bool {
    guard replica.leader == sender, replica.role == .follower else {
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
    // The log had all that is in it; or it failed, and the next start finds out how far it came.
    if !isTaken, !replica.hasFailed {
      try engines.forgetArrival()
      discard()
    }
    return isTaken
  }

  /// Puts the snapshot in the place of the replica's, whose log begins behind it already.
  ///
  /// - Returns: the replica that goes on, to be started, and the name of the engine that is not in use any more.
  /// - Throws: `StorageError`, `StoreError` or `ReplicaError`; the next start of the member finishes the exchange.
  public func takePlace(of replica: Replica) throws -> (replica: Replica, lastEngine: String) {
    guard let engine else { throw Refusal.incomplete }
    let last = try engines.currentName()
    try engines.makeCurrent(name)
    try replica.store.replace(with: engine)
    var configuration = replica.configuration
    configuration.seed = seed
    return (try Replica(following: replica, configuration: configuration), last)
  }
}
