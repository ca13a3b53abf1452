public import Engine
public import Primitives
public import Raft

/// Where the replicated state beside keys and leases lies in the engine's meta table.
public enum ClusterTable {
  /// The encoded `ClusterState`.
  static let stateKey = Bytes("replica/cluster".utf8)
  /// Members that one that joins can ask, encoded as a `ClusterState`; gone once it has the replicated one.
  static let contactsKey = Bytes("replica/contacts".utf8)
  /// The term of the last entry applied, eight bytes, most significant first.
  static let termKey = Bytes("replica/term".utf8)
  /// The instance of a member that does not know what earlier ones promised, eight bytes; gone once it has the snapshot
  /// from others.
  static let unprovenKey = Bytes("replica/life".utf8)
  /// There, without a value, as long as a member has applied nothing since it began a cluster together with others.
  static let founderKey = Bytes("replica/founder".utf8)

  /// Adds what a new member's engine must hold before its first start.
  public static func bootstrap(_ state: ClusterState, term: Term, into batch: inout EngineBatch) {
    put(state, into: &batch)
    put(term, into: &batch)
  }

  /// The entry behind which members begin a cluster together; nobody's log has it.
  public static let bootstrapEntry = EntryID(index: LogIndex(1), term: Term(1))

  /// Adds what the engine of each of several members must hold that begin a cluster together, behind `bootstrapEntry`.
  /// They take part when a majority of them have found each other as new.
  public static func bootstrap(founding state: ClusterState, into batch: inout EngineBatch) {
    bootstrap(state, term: bootstrapEntry.term, into: &batch)
    batch.put(.meta, key: founderKey, value: [])
  }

  /// Notes that the member has applied something.
  static func forgetBootstrap(_ batch: inout EngineBatch) { batch.delete(.meta, key: founderKey) }

  /// Adds what the engine of a member without data must hold that joins a cluster, or has lost its part in it: a cluster
  /// without members, since who they are comes with the snapshot, whom it can ask until then, and that an earlier
  /// instance than its present one may have promised what it does not know.
  public static func bootstrap(
    joining cluster: ClusterState, as instance: MemberInstance, into batch: inout EngineBatch
  ) {
    bootstrap(ClusterState(cluster: cluster.cluster, members: []), term: .zero, into: &batch)
    batch.put(.meta, key: contactsKey, value: cluster.encoded())
    var writer = ByteWriter(capacity: 8)
    writer.appendBigEndian(instance.rawValue)
    batch.put(.meta, key: unprovenKey, value: writer.bytes)
  }

  /// Whom a member that joins can ask until the snapshot has arrived; nobody afterwards.
  public static func contacts(_ engine: any Engine) throws(ReplicaError) -> [ClusterMember] {
    do throws(EngineError) {
      guard let encoded = try engine.value(.meta, contactsKey) else { return [] }
      return (try? ClusterState.decode(encoded))?.members ?? []
    } catch {
      throw .engine("\(error)")
    }
  }

  /// Whether the member waits for the snapshot from others, and does not know what an earlier instance promised.
  static func isRecovering(_ engine: any Engine) throws(ReplicaError) -> Bool {
    do throws(EngineError) { return try engine.value(.meta, unprovenKey) != nil } catch {
      throw .engine("\(error)")
    }
  }

  /// Whether the member has applied nothing since it began a cluster together with others.
  static func isInitialMember(_ engine: any Engine) throws(ReplicaError) -> Bool {
    do throws(EngineError) { return try engine.value(.meta, founderKey) != nil } catch {
      throw .engine("\(error)")
    }
  }

  /// Makes a member the only one of its cluster, with a vote, and has it fork its timeline after its log's last entry.
  public static func reduce(
    _ engine: any Engine, to member: MemberID, instance: MemberInstance, lastIndex: LogIndex
  ) throws(ReplicaError) {
    let state = try load(engine).state
    guard var only = state.member(member) else { throw .notAMember(member) }
    only.isLearner = false
    only.recoveringInstance = nil
    only.gainsVote = false
    // The member's own vote must count, even if another data directory is recorded for it.
    if only.instance != .unknown { only.instance = instance }
    var batch = EngineBatch()
    // Older members may have held the level back, and this one does not tell its own again.
    var reduced = ClusterState(
      cluster: state.cluster, members: [only], alarms: state.alarms,
      level: max(state.level, .newest), removed: state.removed)
    reduced.noteRemoved(state.members.map(\.id).filter { $0 != member })
    put(reduced, into: &batch)
    Timeline.fork(after: lastIndex, into: &batch)
    do throws(EngineError) { try engine.apply(batch) } catch { throw .engine("\(error)") }
  }

  /// Has a restored store jump above the revisions of all earlier timelines when its cluster starts.
  public static func forkTimeline(into batch: inout EngineBatch) {
    Timeline.fork(after: .zero, into: &batch)
  }

  static func put(_ state: ClusterState, into batch: inout EngineBatch) {
    batch.put(.meta, key: stateKey, value: state.encoded())
  }

  static func put(_ term: Term, into batch: inout EngineBatch) {
    var writer = ByteWriter(capacity: 8)
    writer.appendBigEndian(term.rawValue)
    batch.put(.meta, key: termKey, value: writer.bytes)
  }

  /// Reads an engine's cluster state and the term of the last entry that it has applied.
  public static func load(
    _ engine: any Engine
  ) throws(ReplicaError) -> (state: ClusterState, term: Term) {
    try load { (key) throws(EngineError) in try engine.value(.meta, key) }
  }

  /// Reads the same of a pinned snapshot.
  static func load(
    _ snapshot: any EngineSnapshot
  ) throws(ReplicaError) -> (state: ClusterState, term: Term) {
    try load { (key) throws(EngineError) in try snapshot.value(.meta, key) }
  }

  private static func load(
    _ value: (Bytes) throws(EngineError) -> Bytes?
  ) throws(ReplicaError) -> (state: ClusterState, term: Term) {
    do {
      guard let encoded = try value(stateKey) else { throw ReplicaError.noClusterState }
      guard let state = try? ClusterState.decode(encoded) else {
        throw ReplicaError.unreadableClusterState
      }
      var term = Term.zero
      if let bytes = try value(termKey) {
        var reader = ByteReader(bytes)
        guard let number = try? reader.readBigEndian(as: UInt64.self), reader.isAtEnd else {
          throw ReplicaError.unreadableClusterState
        }
        term = Term(number)
      }
      return (state, term)
    } catch let error as ReplicaError {
      throw error
    } catch {
      throw .engine("\(error)")
    }
  }
}
