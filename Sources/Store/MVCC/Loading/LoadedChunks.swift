internal import KeelsonEngine
internal import KeelsonPrimitives
internal import Synchronization

/// A parallel for loop: runs `body` for each number in `0..<count`, in any order and on any threads, and waits for all.
public typealias ConcurrentLoop =
  @Sendable (
    _ count: Int, _ body: @escaping @Sendable (Int) -> Void
  ) -> Void

/// An engine's records, divided into chunks of equally many revisions that can be decoded in parallel.
final class LoadedChunks: Sendable {
  /// The records of one chunk in one key partition, in revision order.
  struct Share: Sendable {
    var records: [Record] = []
    /// The key hashes, parallel to `records`.
    var keyHashes: [UInt32] = []
  }

  private struct Chunk: Sendable {
    /// The chunk's records for each key partition. `take` leaves a partition's element empty.
    var shares: [Share]
    var first: SubRevision?
    var last: SubRevision?
  }

  /// The minimum number of revisions that makes a chunk worth a thread.
  private static let minRevisions: Int64 = 8_192
  private static let maxChunks: Int64 = 2_048
  /// The maximum number of keys sampled to choose the partitions.
  private static let maxSamples = 256
  /// The number of key partitions if there are several chunks. More partitions than CPUs balance the load.
  private static let maxParts = 8

  private let engine: any Engine
  private let minEvictedBytes: Int
  /// The first key of each chunk.
  private let starts: [Bytes]
  private let atOnce: Int
  private let results: Mutex<[Result<Chunk, EngineError>?]>

  let count: Int
  /// The first key of each partition except the first, in ascending order.
  private let pivots: [Bytes]

  /// The number of key partitions. They are disjoint key ranges in ascending order, so each can be sorted separately.
  var parts: Int { pivots.count + 1 }

  /// Divides the records of an engine whose newest revision is `last`. Cost: one seek per chunk.
  ///
  /// - Parameters:
  ///   - minEvictedBytes: the minimum size of a value that is left in the engine.
  ///   - atOnce: the number of chunks that are loaded together.
  init(
    _ engine: any Engine, through last: Revision, leavingValuesFrom minEvictedBytes: Int,
    atOnce: Int
  ) throws(EngineError) {
    self.atOnce = max(1, atOnce)
    self.engine = engine
    self.minEvictedBytes = minEvictedBytes
    starts =
      try [[]]
      + OccupiedRevisions(engine, through: last).boundaries(
        maxParts: Self.maxChunks, minRevisions: Self.minRevisions)
    count = starts.count
    results = Mutex(Array(repeating: nil, count: count))
    pivots = try Self.pivots(engine, starts: starts)
  }

  /// Chooses pivots from the keys of the chunks' first records. A biased sample gives uneven partitions, which only
  /// costs time.
  private static func pivots(
    _ engine: any Engine, starts: [Bytes]
  ) throws(EngineError) -> [Bytes] {
    let chunks = starts.count
    if chunks == 1 { return [] }
    var keys: [Bytes] = []
    for number in stride(from: 0, to: chunks, by: (chunks - 1) / maxSamples + 1) {
      try unsafe engine.visit(.records, from: starts[number], to: nil) { key, value in
        // A record that fails to decode is reported when its chunk is decoded.
        if let record = try? unsafe StoreLayout.decodeRecord(key: key, value: value) {
          keys.append(record.key)
        }
        return false
      }
    }
    keys.sort { isOrdered($0, before: $1) }
    var pivots: [Bytes] = []
    for part in 1..<maxParts where keys.count >= maxParts {
      let key = keys[keys.count * part / maxParts]
      if pivots.last != key { pivots.append(key) }
    }
    return pivots
  }

  /// Decodes one chunk. Thread-safe.
  func load(_ number: Int) {
    let result: Result<Chunk, EngineError>
    do throws(EngineError) {
      result = .success(try decode(number))
    } catch {
      result = .failure(error)
    }
    results.withLock { $0[number] = result }
  }

  /// The groups of chunks to load together, in order. Their size bounds memory use.
  var waves: [Range<Int>] {
    stride(from: 0, to: count, by: atOnce).map { $0..<min(count, $0 + atOnce) }
  }

  /// Returns the last revision in a group of chunks. Throws if one failed, or if revisions do not ascend after `last`.
  func check(_ wave: Range<Int>, after last: SubRevision?) throws(EngineError) -> SubRevision? {
    let ends = results.withLock { results in
      wave.map { number in
        guard let result = results[number] else { fatalError("chunk \(number) was not loaded") }
        return result.map { (first: $0.first, last: $0.last) }
      }
    }
    var last = last
    for end in ends {
      let (first, next) = try end.get()
      if let first, let last, first <= last { throw Self.disorder(first, after: last) }
      last = next ?? last
    }
    return last
  }

  /// Removes and returns one partition's records from a group of chunks, in order. Thread-safe. Call it after `check`.
  func take(part: Int, of wave: Range<Int>) -> [Share] {
    results.withLock { results in
      wave.map { number in
        guard case .success(var chunk) = results[number] else { return Share() }
        results[number] = nil
        defer { results[number] = .success(chunk) }
        let share = chunk.shares[part]
        chunk.shares[part] = Share()
        return share
      }
    }
  }

  private func decode(_ number: Int) throws(EngineError) -> Chunk {
    var chunk = Chunk(shares: Array(repeating: Share(), count: parts))
    var failure: EngineError?
    let to = number + 1 < count ? starts[number + 1] : nil
    try unsafe engine.visit(.records, from: starts[number], to: to) { key, value in
      do throws(EngineError) {
        let record = try unsafe StoreLayout.decodeRecord(
          key: key, value: value, leavingValuesFrom: minEvictedBytes)
        let revision = record.revision
        if let last = chunk.last, revision <= last { throw Self.disorder(revision, after: last) }
        if chunk.first == nil { chunk.first = revision }
        chunk.last = revision
        let part = self.part(of: record)
        chunk.shares[part].records.append(record)
        chunk.shares[part].keyHashes.append(NewestRecords.keyHash(of: record))
        return true
      } catch {
        failure = error
        return false
      }
    }
    if let failure { throw failure }
    return chunk
  }

  private func part(of record: Record) -> Int {
    unsafe record.withKey { key in
      var part = 0
      while part < pivots.count,
        unsafe pivots[part].withUnsafeBytes({ unsafe compare($0, key) <= 0 })
      {
        part += 1
      }
      return part
    }
  }

  private static func disorder(_ revision: SubRevision, after last: SubRevision) -> EngineError {
    .corrupt(detail: "revision \(revision) follows revision \(last)")
  }
}
