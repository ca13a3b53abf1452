public import KeelsonEngine
public import KeelsonMVCC
public import KeelsonPrimitives
public import KeelsonRaft

/// A checksummed chunk of a snapshot in transit, with records in key order.
public struct RaftSnapshotChunk: Hashable, Sendable {
  /// The sequence number, from 0.
  public var number: UInt32
  public var isLast: Bool
  /// Concatenated records: the table byte, then the length-prefixed key and value.
  public var content: Bytes
  /// The CRC-32C of `number`, `isLast` and `content`.
  public var checksum: UInt32

  public init(number: UInt32, isLast: Bool, content: Bytes) {
    self.number = number
    self.isLast = isLast
    self.content = content
    checksum = Self.checksum(number, isLast, content)
  }

  public var isIntact: Bool { checksum == Self.checksum(number, isLast, content) }

  private static func checksum(_ number: UInt32, _ isLast: Bool, _ content: Bytes) -> UInt32 {
    var header = ByteWriter(capacity: 5)
    header.appendLittleEndian(number)
    header.append(isLast ? 1 as UInt8 : 0)
    return CRC32C.checksum(content, continuing: CRC32C.checksum(header.bytes))
  }
}

/// Splits a snapshot into chunks.
///
/// It holds one chunk in memory at a time. The engine snapshot stays pinned until the reader is released.
public final class RaftSnapshotReader {
  public let metadata: SnapshotMetadata

  private let snapshot: StoreSnapshot
  private let chunkBytes: Int
  private var number: UInt32 = 0
  private var table: Table? = Table.allCases.first
  private var from: Bytes = []

  public init(
    _ snapshot: StoreSnapshot, chunkBytes: Int = ReplicaLimits.stateChunkBytes
  ) throws(ReplicaError) {
    let (state, term) = try ClusterTable.load(snapshot.engine)
    metadata = SnapshotMetadata(
      last: EntryID(index: snapshot.appliedIndex, term: term),
      configuration: state.raftConfiguration)
    self.snapshot = snapshot
    self.chunkBytes = chunkBytes
  }

  /// Returns the next chunk, or nil after the last one.
  public func next() throws(EngineError) -> RaftSnapshotChunk? {
    guard table != nil else { return nil }
    var writer = ByteWriter(capacity: min(chunkBytes, 65_536))
    while let table, writer.count < chunkBytes {
      var last: Bytes?
      try snapshot.engine.scan(table, from: from, to: nil) { key, value in
        writer.append(table.rawValue)
        writer.appendVarint(UInt64(key.count))
        writer.append(key)
        writer.appendVarint(UInt64(value.count))
        writer.append(value)
        last = key
        return writer.count < chunkBytes
      }
      if writer.count >= chunkBytes, let last {
        from = last + [0]
      } else {
        from = []
        self.table = Table.allCases.first { $0.rawValue > table.rawValue }
      }
    }
    defer { number += 1 }
    return RaftSnapshotChunk(number: number, isLast: table == nil, content: writer.bytes)
  }
}

/// Why a received snapshot was rejected. None of it is used.
public enum RaftSnapshotError: Error, Hashable, Sendable {
  /// A chunk does not follow the one before it.
  case outOfOrder(expected: UInt32, found: UInt32)
  /// A chunk fails its checksum, or cannot be decoded.
  case damaged(chunk: UInt32)
  case engine(EngineError)
}

/// Builds a new engine from a snapshot's chunks, next to the engine in use.
public final class RaftSnapshotBuilder {
  /// The engine being filled. It must be empty before the first chunk.
  public let engine: any Engine
  /// Whether the last chunk has been applied and flushed.
  public private(set) var isComplete = false
  public private(set) var expected: UInt32 = 0

  public init(engine: any Engine) { self.engine = engine }

  /// Applies the next chunk. The last one also flushes the engine.
  public func append(_ chunk: RaftSnapshotChunk) throws(RaftSnapshotError) {
    guard chunk.number == expected, !isComplete else {
      throw .outOfOrder(expected: expected, found: chunk.number)
    }
    guard chunk.isIntact, let batch = try? Self.decode(chunk.content) else {
      throw .damaged(chunk: chunk.number)
    }
    do throws(EngineError) {
      try engine.apply(batch)
      if chunk.isLast { try engine.flush() }
    } catch {
      throw .engine(error)
    }
    expected += 1
    isComplete = chunk.isLast
  }

  private static func decode(_ content: Bytes) throws(DecodingError) -> EngineBatch {
    var reader = ByteReader(content)
    var batch = EngineBatch()
    while !reader.isAtEnd {
      guard let table = Table(rawValue: try reader.readByte()) else { throw .malformed }
      let key = try reader.readBytes(Int(clamping: try reader.readVarint()))
      let value = try reader.readBytes(Int(clamping: try reader.readVarint()))
      batch.put(table, key: key, value: value)
    }
    return batch
  }
}
