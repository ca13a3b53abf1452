public import KeelsonEngine
public import KeelsonPrimitives
public import KeelsonRaft

/// The layout of the cluster state in the engine's meta table.
public enum ClusterTable {
  /// The key of the encoded `ClusterState`.
  static let stateKey = Bytes("replica/cluster".utf8)
  /// The key of the members that a joining member contacts, encoded as a `ClusterState`. Absent after a snapshot.
  static let contactsKey = Bytes("replica/contacts".utf8)
  /// The key of the last applied entry's term, stored as eight big-endian bytes.
  static let termKey = Bytes("replica/term".utf8)
  /// The key of a recovering member's data directory ID, stored as eight bytes. Absent once it has installed a
  /// snapshot.
  static let recoveringKey = Bytes("replica/life".utf8)
  /// A marker key, present until an initial member of a multi-member cluster applies its first entry.
  static let initialMemberKey = Bytes("replica/founder".utf8)

  /// Writes the initial state of a new member's engine.
  public static func bootstrap(_ state: ClusterState, term: Term, into batch: inout EngineBatch) {
    put(state, into: &batch)
    put(term, into: &batch)
  }

  /// The entry after which the logs of a new multi-member cluster start. No log contains it.
  public static let bootstrapEntry = EntryID(index: LogIndex(1), term: Term(1))

  /// Writes the initial state of each member of a new multi-member cluster, as of `bootstrapEntry`. The members
  /// participate once a majority of them have found each other to be new.
  public static func bootstrap(founding state: ClusterState, into batch: inout EngineBatch) {
    bootstrap(state, term: bootstrapEntry.term, into: &batch)
    batch.put(.meta, key: initialMemberKey, value: [])
  }

  /// Whether a key of the meta table describes the cluster, and not the data that it starts with.
  package static func describesCluster(_ key: Bytes) -> Bool {
    [stateKey, termKey, initialMemberKey, Timeline.forkKey].contains(key)
  }

  /// Deletes `initialMemberKey`, once the member has applied its first entry.
  static func forgetBootstrap(_ batch: inout EngineBatch) {
    batch.delete(.meta, key: initialMemberKey)
  }

  /// Writes the initial state of a member that joins a cluster or has lost its data: an empty member list, which the
  /// snapshot will replace, the members to contact until then, and the marker that it is recovering.
  public static func bootstrap(
    joining cluster: ClusterState, as instance: MemberInstance, into batch: inout EngineBatch
  ) {
    bootstrap(ClusterState(cluster: cluster.cluster, members: []), term: .zero, into: &batch)
    batch.put(.meta, key: contactsKey, value: cluster.encoded())
    var writer = ByteWriter(capacity: 8)
    writer.appendBigEndian(instance.rawValue)
    batch.put(.meta, key: recoveringKey, value: writer.bytes)
  }

  /// Returns the members that a joining member can contact. Empty once it has installed a snapshot.
  public static func contacts(_ engine: any Engine) throws(ReplicaError) -> [ClusterMember] {
    do throws(EngineError) {
      guard let encoded = try engine.value(.meta, contactsKey) else { return [] }
      return (try? ClusterState.decode(encoded))?.members ?? []
    } catch {
      throw .engine("\(error)")
    }
  }

  /// Returns whether the member may have lost state, and is waiting for a snapshot.
  static func isRecovering(_ engine: any Engine) throws(ReplicaError) -> Bool {
    do throws(EngineError) { return try engine.value(.meta, recoveringKey) != nil } catch {
      throw .engine("\(error)")
    }
  }

  /// Returns whether the member has applied nothing since it bootstrapped a cluster with other members.
  static func isInitialMember(_ engine: any Engine) throws(ReplicaError) -> Bool {
    do throws(EngineError) { return try engine.value(.meta, initialMemberKey) != nil } catch {
      throw .engine("\(error)")
    }
  }

  /// Makes a member the sole voter of its cluster, and requests a new timeline ID after the last log entry.
  public static func reduce(
    _ engine: any Engine, to member: MemberID, instance: MemberInstance, lastIndex: LogIndex
  ) throws(ReplicaError) {
    guard let reduced = try load(engine).state.reduced(to: member, instance: instance) else {
      throw .notAMember(member)
    }
    var batch = EngineBatch()
    put(reduced, into: &batch)
    forgetBootstrap(&batch)
    Timeline.fork(after: lastIndex, into: &batch)
    do throws(EngineError) { try engine.apply(batch) } catch { throw .engine("\(error)") }
  }

  /// Durably gives the only member of a cluster other peer URLs.
  package static func move(
    _ member: MemberID, to peerURLs: [String], in engine: any Engine
  ) throws(ReplicaError) {
    var state = try load(engine).state
    guard state.setPeerURLs(member, peerURLs.sorted()) else { throw .notAMember(member) }
    var batch = EngineBatch()
    put(state, into: &batch)
    do throws(EngineError) {
      try engine.apply(batch)
      try engine.flush()
    } catch {
      throw .engine("\(error)")
    }
  }

  /// Marks a restored store to get a new timeline ID and a revision bump when its cluster starts.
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
