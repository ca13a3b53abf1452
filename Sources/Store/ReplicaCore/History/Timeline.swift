internal import KeelsonEngine
internal import KeelsonPrimitives

/// The random ID of the store's history, and whether a restore requires a new one.
///
/// It is stored in the engine's meta table and not under a key, because snapshot files must not copy it.
struct Timeline: Hashable, Sendable {
  private static let idKey = Bytes("replica/timeline".utf8)
  static let forkKey = Bytes("replica/fork".utf8)

  /// The random ID of the store's history, or nil until a leader has assigned one.
  var id: TimelineID?
  /// The last log entry of the old history, after a restore or `--force-new-cluster`.
  ///
  /// Clients may have seen revisions that this store lacks, so it serves nothing until a later entry has started a new
  /// timeline at a higher revision.
  var forkIndex: LogIndex?

  init(_ engine: any Engine) throws(ReplicaError) {
    id = try Self.number(Self.idKey, in: engine).map(TimelineID.init(rawValue:))
    forkIndex = try Self.number(Self.forkKey, in: engine).map { LogIndex($0) }
  }

  /// Applies the log entry that assigns a new ID to the store's history.
  mutating func start(_ id: TimelineID, at index: LogIndex, into batch: inout EngineBatch) {
    self.id = id
    Self.put(id.rawValue, key: Self.idKey, into: &batch)
    // An entry that is replayed from before `forkIndex` belongs to the old history, so a new timeline is still needed.
    guard let forkIndex, index > forkIndex else { return }
    self.forkIndex = nil
    batch.delete(.meta, key: Self.forkKey)
  }

  static func fork(after index: LogIndex, into batch: inout EngineBatch) {
    put(index.rawValue, key: forkKey, into: &batch)
  }

  private static func put(_ number: UInt64, key: Bytes, into batch: inout EngineBatch) {
    var writer = ByteWriter(capacity: 8)
    writer.appendBigEndian(number)
    batch.put(.meta, key: key, value: writer.bytes)
  }

  private static func number(_ key: Bytes, in engine: any Engine) throws(ReplicaError) -> UInt64? {
    let value: Bytes?
    do throws(EngineError) { value = try engine.value(.meta, key) } catch {
      throw .engine("\(error)")
    }
    guard let value else { return nil }
    var reader = ByteReader(value)
    guard let number = try? reader.readBigEndian(as: UInt64.self), reader.isAtEnd else {
      throw .unreadableClusterState
    }
    return number
  }
}
