import Foundation
import KeelsonEngine
import Synchronization
import Testing

@testable import KeelsonMVCC
@testable import KeelsonPrimitives

@Suite("Values that are only in the engine")
struct StoredValuesTests {
  private static let keyCount = 600

  private static func configuration(memoryBytes: Int = .max) -> StoreConfiguration {
    var configuration = StoreConfiguration()
    configuration.wholeLoadBytes = 0
    configuration.recentRecordBytes = 0
    configuration.memoryBytes = memoryBytes
    return configuration
  }

  private static func value(_ number: Int) -> String {
    // Every third value is too short to be evicted.
    String(repeating: "value \(number) ", count: number % 3 == 0 ? 1 : 60)
  }

  /// Returns a reopened store with rewritten and deleted keys.
  private func reopened(memoryBytes: Int = .max) throws -> SteppedStore {
    var step = try SteppedStore(Self.configuration(memoryBytes: memoryBytes))
    for number in 0..<Self.keyCount {
      try step.put("key/\((number * 7) % Self.keyCount)", "old")
    }
    for number in 0..<Self.keyCount {
      try step.put(
        "key/\((number * 11) % Self.keyCount)", Self.value((number * 11) % Self.keyCount))
    }
    for number in stride(from: 0, to: Self.keyCount, by: 10) { try step.delete("key/\(number)") }
    try step.store.writeToEngine()
    try step.reopen()
    return step
  }

  private func record(_ key: String, in step: SteppedStore) throws -> Record {
    try #require(step.store.get(bytes(key), in: 0..<key.utf8.count).record)
  }

  private func expectAll(_ step: SteppedStore) throws {
    let all = try step.store.range(SteppedStore.range("key/", end: "key0"))
    #expect(all.records.count == Self.keyCount * 9 / 10)
    for record in all.records {
      let number = try #require(Int(String(decoding: record.key.dropFirst(4), as: UTF8.self)))
      #expect(String(decoding: record.value, as: UTF8.self) == Self.value(number))
      #expect(record.stored.count == record.byteCount)
    }
  }

  @Test("are read on demand, and stay in memory if there is room")
  func onDemand() throws {
    let step = try reopened()
    let lacking = try record("key/1", in: step)
    #expect(lacking.lacksValue && lacking.valueCount == Self.value(1).utf8.count)
    #expect(try step.value("key/1") == Self.value(1))
    #expect(try !record("key/1", in: step).lacksValue)
    #expect(try !record("key/3", in: step).lacksValue)
    #expect(try record("key/2", in: step).lacksValue)
    #expect(step.store.hasValuesInEngine)
    try expectAll(step)
    #expect(try !record("key/2", in: step).lacksValue)
    step.store.checkInvariants()
  }

  @Test("are not read for keys-only requests, and make a read count as expensive")
  func keysOnly() throws {
    let step = try reopened()
    var range = SteppedStore.range("key/", end: "key0")
    range.keysOnly = true
    range.limit = 10
    #expect(try step.store.range(range).records.contains { $0.lacksValue })
    #expect(step.store.estimatedCost(of: range) < 100)
    range.keysOnly = false
    #expect(step.store.estimatedCost(of: range) > 1_000)
    #expect(step.store.estimatedCost(of: SteppedStore.range("key/1")) > 1_000)
    try step.store.loadValues()
    #expect(step.store.estimatedCost(of: range) < 100)
    #expect(step.store.estimatedCost(of: SteppedStore.range("key/1")) == 1)
  }

  @Test("are loaded after the start, for as long as the caller allows")
  func bring() throws {
    let step = try reopened()
    try step.store.loadValues { false }
    #expect(step.store.hasValuesInEngine)
    try step.store.loadValues()
    #expect(!step.store.hasValuesInEngine)
    #expect(step.store.statistics.valuesInEngine == 0)
    try expectAll(step)
    step.store.checkInvariants()
  }

  @Test("are evicted above the budget, and all reads return the same as before")
  func budget() throws {
    let whole = try reopened()
    let least = whole.store.statistics.memoryBytes
    try whole.store.loadValues()
    let budget = (least + whole.store.statistics.memoryBytes) / 2
    let step = try reopened(memoryBytes: budget)
    try step.store.loadValues()
    #expect(step.store.statistics.memoryBytes <= budget)
    #expect(step.store.statistics.valuesInEngine > 0)
    for number in 0..<Self.keyCount where !number.isMultiple(of: 10) {
      try step.put("key/\(number)", Self.value(number))
      // Values that are not in the engine yet stay in memory.
      if number.isMultiple(of: 100) { while step.store.evictValues() {} }
      #expect(try !record("key/\(number)", in: step).lacksValue)
    }
    #expect(step.store.statistics.memoryBytes > budget)
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    #expect(step.store.statistics.memoryBytes <= budget)
    step.store.checkInvariants()
    try expectAll(step)
    #expect(step.store.statistics.memoryBytes <= budget)
  }

  @Test("do not make eviction loop when it cannot reach the budget")
  func hopeless() throws {
    let step = try reopened(memoryBytes: 1_000)
    while step.store.evictValues() {}
    #expect(step.store.statistics.valuesInEngine == Self.keyCount * 6 / 10)
    #expect(!step.store.evictValues())
    try expectAll(step)
    for key in 0..<50 { try step.put("other/\(key)", Self.value(1)) }
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    #expect(step.store.statistics.valuesInEngine == Self.keyCount * 6 / 10 + 50)
    step.store.checkInvariants()
  }

  @Test("disappear when they are compacted, and the newer value is read instead")
  func compaction() throws {
    let step = try reopened()
    let old = try record("key/1", in: step)
    try step.put("key/1", "new")
    try step.apply(.compact(step.store.currentRevision))
    try step.compactAll()
    try step.store.purgeAll()
    #expect(try step.engine.value(.records, StoreLayout.recordKey(old.revision)) == nil)
    #expect(try step.value("key/1") == "new")
    try step.delete("key/2")
    try step.store.loadValues()
    #expect(try step.value("key/2") == nil)
    step.store.checkInvariants()
  }

  @Test(
    "are used in conditions, carried over by a put that keeps them, and returned when replaced"
  )
  func writes() throws {
    let step = try reopened()
    let seen = try step.transact {
      $0.comparisons = [
        Comparison(KeyRange(bytes("key/1")), .equal, .value(bytes(Self.value(1))))
      ]
      var put = SteppedStore.put("key/2", "")
      put.ignoresValue = true
      put.returnsPrevious = true
      $0.success = [.put(put), .range(SteppedStore.range("key/4"))]
    }
    guard case .transaction(true, let steps, _) = seen, case .put(let previous, _) = steps[0],
      case .range(let records, _, _, _) = steps[1]
    else {
      Issue.record("\(seen)")
      return
    }
    #expect(previous?.value == bytes(Self.value(2)))
    #expect(records.first?.value == bytes(Self.value(4)))
    #expect(try step.value("key/2") == Self.value(2))
    #expect(try step.get("key/2")?.version == 3)
    try step.store.writeToEngine()
    #expect(try step.store.hashKV(at: .zero) == Store(engine: step.engine).hashKV(at: .zero))
  }

  @Test("are what watches show as the previous version")
  func watches() throws {
    var configuration = Self.configuration()
    configuration.recentRecordBytes = 1_000_000
    var step = try SteppedStore(configuration)
    try step.put("key/1", Self.value(1))
    try step.store.writeToEngine()
    try step.reopen()
    let hub = WatchHub(source: step.store)
    let stream = hub.openStream {}
    var request = WatchRequest(KeyRange(bytes("key/1")))
    request.previous = true
    _ = stream.create(request)
    try step.put("key/1", "new")
    hub.publish(through: step.store.currentRevision)
    var events: [WatchEvent] = []
    for _ in 0..<10 {
      switch stream.next(maxBytes: 1_000_000) {
      case .events(_, _, let new, _): events += new
      case .needsHistory: stream.readHistory()
      default: break
      }
    }
    #expect(events.count == 1)
    #expect(
      events.first?.previous.map { String(decoding: $0.value, as: UTF8.self) } == Self.value(1))
  }

  @Test("that were corrupted since are rejected, with the record's revision")
  func damage() throws {
    for isMissing in [true, false] {
      let engine = MemoryEngine()
      let first = try Store(engine: engine)
      for number in 1...20 {
        let put = SteppedStore.put("key/\(number)", Self.value(1))
        _ = try first.apply(.put(put), at: LogIndex(UInt64(number))).get()
        first.finishBatch(appliedIndex: LogIndex(UInt64(number)))
      }
      try first.writeToEngine()
      let faulty = FaultyEngine(
        engine, SubRevision(main: Revision(8), sub: 0), isMissing: isMissing)
      let store = try Store(engine: faulty, configuration: Self.configuration())
      faulty.isFaulty.withLock { $0 = true }
      let named = StoreError.corrupt(
        detail: "the record of revision 8.0 is \(isMissing ? "missing" : "damaged")")
      #expect(throws: named) { try store.range(SteppedStore.range("key/", end: "key0")) }
      #expect(throws: named) { try store.range(SteppedStore.range("key/7", end: "key/8")) }
      #expect(try store.range(SteppedStore.range("key/1")).records.first?.value.isEmpty == false)
    }
  }

  @Test("are the same for readers on many threads, while they are loaded and evicted")
  func threads() throws {
    let whole = try reopened()
    let least = whole.store.statistics.memoryBytes
    try whole.store.loadValues()
    let step = try reopened(memoryBytes: (least + whole.store.statistics.memoryBytes) / 2)
    let expected = (0..<Self.keyCount).map { Bytes(Self.value($0).utf8) }
    DispatchQueue.concurrentPerform(iterations: 8) { thread in
      if thread == 0 {
        #expect(throws: Never.self) { try step.store.loadValues() }
        return
      }
      for number in 0..<Self.keyCount {
        if thread == 1 {
          _ = step.store.evictValues()
          continue
        }
        let key = (number * thread) % Self.keyCount
        let found = try? step.store.range(SteppedStore.range("key/\(key)")).records.map(\.value)
        // Every tenth key was deleted.
        #expect(found == (key.isMultiple(of: 10) ? [] : [expected[key]]), "key/\(key)")
      }
    }
    try expectAll(step)
    step.store.checkInvariants()
  }
}
