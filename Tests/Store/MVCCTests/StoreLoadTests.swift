import Foundation
import KeelsonEngine
import Synchronization
import Testing

@testable import KeelsonMVCC
@testable import KeelsonPrimitives

@Suite("Loading a store")
struct StoreLoadTests {
  /// Returns keys that are hard to sort: shared prefixes of many lengths, keys that are prefixes of others, trailing
  /// zeros, and the numbered keys of an ordinary store.
  private func keys(seed: UInt64) -> [Bytes] {
    var generator = SplitMix64(seed: seed)
    var keys = Set<Bytes>()
    for number in 0..<3_000 {
      keys.insert(Bytes("/registry/pods/namespace-\(number % 7)/pod-\(number)".utf8))
    }
    for _ in 0..<2_000 {
      let length = Int(generator.next() % 40) + 1
      keys.insert((0..<length).map { _ in UInt8(generator.next() % 3) })
    }
    for length in 1..<300 {
      keys.insert(Bytes(repeating: 0, count: length))
      keys.insert(Bytes(repeating: 255, count: length) + [0])
    }
    return keys.shuffled(using: &generator)
  }

  @Test("sorts keys bytewise, however alike they are", arguments: [1, 2, 3] as [UInt64])
  func sort(seed: UInt64) {
    let keys = keys(seed: seed)
    let records = keys.enumerated().map { number, key in
      Record.make(
        revision: SubRevision(main: Revision(Int64(number + 2)), sub: 0),
        createRevision: Revision(Int64(number + 2)), version: 1, lease: .none, key: key,
        value: [], previous: nil)
    }
    #expect(
      KeySort.sorted(records).map(\.key) == keys.sorted { $0.lexicographicallyPrecedes($1) })
    #expect(KeySort.sorted([]).isEmpty)
  }

  @Test(
    "gives the same store in many chunks on many threads as in one scan, for any memory limit",
    arguments: [1, 32])
  func chunks(atOnce: Int) throws {
    let written = try SteppedStore()
    // Beyond one chunk's revisions, with rewritten, deleted and recreated keys all over.
    for number in 0..<30_000 {
      switch number % 11 {
      case 3: try written.delete("key/\((number * 7) % 5_000)")
      case 5: try written.delete("key/\(number % 100)", end: "key/\(number % 100 + 1)")
      default: try written.put("key/\((number * 13) % 5_000)", "value \(number)")
      }
    }
    try written.store.writeToEngine()
    let whole = try Store(engine: written.engine)
    var configuration = StoreConfiguration()
    configuration.chunksAtOnce = atOnce
    // Nearly all values are left in the engine at first.
    (configuration.wholeLoadBytes, configuration.minEvictedValueBytes) = (0, 1)
    let calls = Mutex(0)
    configuration.concurrently = { count, body in
      // Runs the chunks on several threads, in an order that no scan would use.
      DispatchQueue.concurrentPerform(iterations: count) { number in
        calls.withLock { $0 += 1 }
        body(count - 1 - number)
      }
    }
    let chunked = try Store(engine: written.engine, configuration: configuration)
    // One call for each chunk, and at least two for the parts of the keys.
    #expect(calls.withLock { $0 } > 3, "the history fits into one chunk")
    chunked.checkInvariants()
    try chunked.loadValues { true }
    #expect(chunked.loadStatistics == whole.loadStatistics)
    #expect(chunked.loadStatistics.records > 20_000)
    #expect(chunked.logicalBytes == whole.logicalBytes)
    #expect(chunked.statistics == whole.statistics)
    for store in [chunked, written.store] {
      #expect(try store.hashKV(at: .zero) == whole.hashKV(at: .zero))
      #expect(
        try store.hashKV(at: Revision(9_000)).hash == whole.hashKV(at: Revision(9_000)).hash)
    }
  }
}
