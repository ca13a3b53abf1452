internal import Engine
internal import Primitives
internal import Synchronization

/// Runs a body for each number below a count and returns when all have ended, in whatever order and on whatever
/// threads.
public typealias ConcurrentLoop =
  @Sendable (
    _ count: Int, _ body: @escaping @Sendable (Int) -> Void
  ) -> Void

/// The records of an engine, decoded in chunks of as many revisions each, so that chunks can be decoded at once.
final class LoadedChunks: Sendable {
  /// What one chunk holds of one part of the keys, in the order of revisions.
  struct Share: Sendable {
    var records: [Record] = []
    /// Of the keys, in the same order.
    var keyHashes: [UInt32] = []
  }

  /// What one chunk holds.
  private struct Chunk: Sendable {
    /// By part; what has been taken is empty.
    var shares: [Share]
    var first: SubRevision?
    var last: SubRevision?
  }

  /// Revisions below which a chunk is not worth a thread.
  private static let leastRevisions: Int64 = 8_192
  private static let mostChunks: Int64 = 2_048
  /// Keys from which parts are made.
  private static let mostSamples = 256
  /// Parts of the keys in a store of several chunks: more than processors, so that they even out.
  private static let mostParts = 8

  private let engine: any Engine
  private let leastLeft: Int
  /// The first key of each chunk.
  private let starts: [Bytes]
  private let atOnce: Int
  private let results: Mutex<[Result<Chunk, EngineError>?]>

  /// The number of chunks.
  let count: Int
  /// Ascending keys; each begins a part but the first, which goes up to the first of them.
  private let pivots: [Bytes]

  /// The number of parts into which keys are divided, so that each can be put in order by itself. Every key of a
  /// part is before every key of the next.
  var parts: Int { pivots.count + 1 }

  /// Divides what lies in an engine whose newest revision is `last`. Cost: one seek for each chunk.
  ///
  /// - Parameters:
  ///   - leastLeft: bytes of a value that stays in the engine.
  ///   - atOnce: chunks of a wave.
  init(
    _ engine: any Engine, through last: Revision, leavingValuesFrom leastLeft: Int,
    atOnce: Int
  ) throws(EngineError) {
    self.atOnce = max(1, atOnce)
    self.engine = engine
    self.leastLeft = leastLeft
    starts =
      try [[]]
      + OccupiedRevisions(engine, through: last).boundaries(
        maxParts: Self.mostChunks, minRevisions: Self.leastRevisions)
    count = starts.count
    results = Mutex(Array(repeating: nil, count: count))
    pivots = try Self.pivots(engine, starts: starts)
  }

  /// Divides the keys of the chunks' first records evenly. Keys that are no sample of all make parts of unlike
  /// sizes: that costs time, nothing else.
  private static func pivots(
    _ engine: any Engine, starts: [Bytes]
  ) throws(EngineError) -> [Bytes] {
    let chunks = starts.count
    if chunks == 1 { return [] }
    var keys: [Bytes] = []
    for number in stride(from: 0, to: chunks, by: (chunks - 1) / mostSamples + 1) {
      try unsafe engine.visit(.records, from: starts[number], to: nil) { key, value in
        // One that cannot be decoded is reported when its chunk is.
        if let record = try? unsafe StoreLayout.decodeRecord(key: key, value: value) {
          keys.append(record.key)
        }
        return false
      }
    }
    keys.sort { isOrdered($0, before: $1) }
    var pivots: [Bytes] = []
    for part in 1..<mostParts where keys.count >= mostParts {
      let key = keys[keys.count * part / mostParts]
      if pivots.last != key { pivots.append(key) }
    }
    return pivots
  }

  /// Decodes one chunk. From any thread.
  func load(_ number: Int) {
    let result: Result<Chunk, EngineError>
    do throws(EngineError) {
      result = .success(try decode(number))
    } catch {
      result = .failure(error)
    }
    results.withLock { $0[number] = result }
  }

  /// The chunks in the order in which they are to be loaded, as many at once as memory is to hold.
  var waves: [Range<Int>] {
    stride(from: 0, to: count, by: atOnce).map { $0..<min(count, $0 + atOnce) }
  }

  /// Throws what went wrong in a chunk of a wave, and if its records are not in the order of revisions, behind `last`;
  /// answers the last revision.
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

  /// Hands over what a wave's chunks hold of one part, in their order. From any thread, once for each part and after
  /// `check`.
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
          key: key, value: value, leavingValuesFrom: leastLeft)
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
