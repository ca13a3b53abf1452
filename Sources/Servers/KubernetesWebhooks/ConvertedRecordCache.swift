internal import DequeModule
internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
package import KeelsonMVCC
internal import KeelsonPrimitives
internal import Synchronization

/// Caches recently converted records, so that gets, lists and watches call the conversion webhook only once for each.
///
/// Records are cached individually, because each reader batches them differently.
package final class ConvertedRecordCache: Sendable {
  /// Identifies one record in one API version.
  private struct Item: Hashable {
    var conversion: ByteString
    var revision: SubRevision
  }

  /// A caller that waits for records. `@unchecked Sendable`: guarded by the `state` lock.
  private final class Request: @unchecked Sendable {
    var records: [Record]
    var missing = 0
    /// The callback, or nil once the request has completed.
    var completion: RecordConverter.Completion?

    init(_ records: [Record], _ completion: @escaping RecordConverter.Completion) {
      self.records = records
      self.completion = completion
    }
  }

  /// The requests that wait for one record, each with the record's offset in its batch. `@unchecked Sendable`: guarded
  /// by the `state` lock.
  private final class Waiting: @unchecked Sendable {
    var all: [(request: Request, offset: Int)] = []
  }

  private enum Entry {
    case inFlight(Waiting)
    case done(Record)
  }

  private struct State {
    var entries: [Item: Entry] = [:]
    /// The converted entries, oldest first.
    var done: Deque<(item: Item, expiry: ContinuousClock.Instant)> = []
    var byteCount = 0
  }

  /// The approximate memory of an entry, besides its record.
  private static let entryBytes = 256

  private let bytesMax: Int
  private let lifetime: Duration
  private let state = Mutex(State())

  package init(
    bytesMax: Int = KubernetesLimits.convertedObjectBytes,
    lifetime: Duration = .seconds(KubernetesLimits.convertedObjectSeconds)
  ) {
    self.bytesMax = min(bytesMax, ResourceLimits.present.budgetBytes / 16)
    self.lifetime = lifetime
  }

  package var byteCount: Int { state.withLock { $0.byteCount } }

  /// Converts records. May block on disk I/O.
  /// - Parameter completion: called once, on any thread. After `tooManyRequests`, the caller should retry.
  package func convert(
    _ records: [Record], by converter: RecordConverter,
    completion: @escaping RecordConverter.Completion
  ) {
    let request = Request(records, completion)
    let identity = converter.identity
    let items = records.map { Item(conversion: identity, revision: $0.revision) }
    let (misses, cached) = state.withLock { state -> ([Int], [Record]?) in
      evict(from: &state)
      let misses = Self.add(request, items, to: &state)
      return (misses, request.missing == 0 ? request.records : nil)
    }
    if let cached { return completion(.success(cached)) }
    if misses.isEmpty { return }
    converter.convert(misses.map { records[$0] }) { outcome in
      let ended = self.state.withLock { self.end(misses.map { items[$0] }, outcome, in: &$0) }
      for (completion, outcome) in ended { completion(outcome) }
    }
  }

  /// Fills a request from the cache, and registers it as a waiter for the other records.
  /// - Returns: the offsets of the records whose conversion the caller must start.
  private static func add(_ request: Request, _ items: [Item], to state: inout State) -> [Int] {
    var misses: [Int] = []
    for (offset, item) in items.enumerated() {
      let waiting: Waiting
      switch state.entries[item] {
      case .done(let record)?:
        request.records[offset] = record
        continue
      case .inFlight(let others)?: waiting = others
      case nil:
        waiting = Waiting()
        state.entries[item] = .inFlight(waiting)
        misses.append(offset)
      }
      waiting.all.append((request, offset))
      request.missing += 1
    }
    return misses
  }

  /// Caches the converted records. Failures are not cached.
  /// - Returns: the completions of the finished requests, with their results.
  private func end(
    _ items: [Item], _ outcome: Result<[Record], APIError>, in state: inout State
  ) -> [(RecordConverter.Completion, Result<[Record], APIError>)] {
    let requested = Set(items.map(\.revision))
    var ended: [(RecordConverter.Completion, Result<[Record], APIError>)] = []
    for (index, item) in items.enumerated() {
      guard case .inFlight(let waiting)? = state.entries.removeValue(forKey: item) else { continue }
      for (request, offset) in waiting.all {
        if case .success(let records) = outcome {
          request.records[offset] = records[index]
          request.missing -= 1
          if request.missing > 0 { continue }
        }
        guard let completion = request.completion.take() else { continue }
        var result = outcome.map { _ in request.records }
        // A request must not see errors about objects that it did not request, so make it retry instead.
        if case .failure = outcome, !requested.isSubset(of: request.records.map(\.revision)) {
          result = .failure(.tooManyRequests)
        }
        ended.append((completion, result))
      }
      if case .success(let records) = outcome { insert(records[index], as: item, in: &state) }
    }
    evict(from: &state)
    return ended
  }

  private func insert(_ record: Record, as item: Item, in state: inout State) {
    state.entries[item] = .done(record)
    state.done.append((item, .now + lifetime))
    state.byteCount += record.byteCount + Self.entryBytes
  }

  private func evict(from state: inout State) {
    let now = ContinuousClock.now
    while let oldest = state.done.first, state.byteCount > bytesMax || oldest.expiry <= now {
      state.done.removeFirst()
      if case .done(let record)? = state.entries.removeValue(forKey: oldest.item) {
        state.byteCount -= record.byteCount + Self.entryBytes
      }
    }
  }
}
