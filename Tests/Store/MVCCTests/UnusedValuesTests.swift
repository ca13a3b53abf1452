import KeelsonEngine
import Testing

@testable import KeelsonMVCC
@testable import KeelsonPrimitives

@Suite("Unused values")
struct UnusedValuesTests {
  private static let value = String(repeating: "v", count: 1_000)

  /// Returns a store with the keys `key/0` to `key/9`, which were only created.
  private func filled(smallStoreBytes: Int64? = 5_000) throws -> SteppedStore {
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = 0
    configuration.smallStoreBytes = smallStoreBytes
    let step = try SteppedStore(configuration)
    for number in 0..<10 { try step.put("key/\(number)", Self.value) }
    try pass(periods: 1, in: step.store)
    return step
  }

  private func pass(periods: UInt32, in store: Store) throws {
    try store.writeToEngine()
    for _ in 0..<periods { store.beginPeriod() }
    store.releaseValues()
    while store.evictValues() {}
    store.checkInvariants()
  }

  private func read(_ key: String, end: String = "", in store: Store) throws {
    let records = try store.range(SteppedStore.range(key, end: end)).records
    #expect(Set(records.map(\.value)) == [bytes(Self.value)])
  }

  @Test("stay in a small store, and in one that keeps all", arguments: [20_000, nil] as [Int64?])
  func kept(smallStoreBytes: Int64?) throws {
    #expect(try filled(smallStoreBytes: smallStoreBytes).store.statistics.valuesInEngine == 0)
  }

  @Test("return with the second scan, and not with the first")
  func scans() throws {
    let store = try filled().store
    #expect(store.statistics.valuesInEngine == 10)

    try read("key/", end: "key0", in: store)
    #expect(store.statistics.valuesInEngine == 10)

    try read("key/", end: "key0", in: store)
    try pass(periods: 1, in: store)
    #expect(store.statistics.valuesInEngine == 0)
  }

  @Test("leave only when gets and writes of their key have stopped")
  func ageing() throws {
    let step = try filled()
    for round in 0..<4 {
      try read("key/1", in: step.store)
      try step.put("key/2", Self.value)
      try pass(periods: KeyUse.periods, in: step.store)
      #expect(step.store.statistics.valuesInEngine == (round == 0 ? 10 : 8))
    }

    try pass(periods: 1, in: step.store)
    #expect(step.store.statistics.valuesInEngine == 10)
  }

  @Test("are not loaded after a start")
  func start() throws {
    let store = try filled().store
    try store.loadValues()
    #expect(store.statistics.valuesInEngine == 10)
  }

  @Test("do not send the reads of other keys to a reader thread")
  func costs() throws {
    let store = try filled().store
    for _ in 0..<2 { try read("key/1", end: "key/4", in: store) }

    var page = SteppedStore.range("key/1", end: "key0")
    page.limit = 2
    #expect(store.estimatedCost(of: page) <= 3)
    #expect(store.estimatedCost(of: SteppedStore.range("key/1")) == 1)
    #expect(store.estimatedCost(of: SteppedStore.range("key/1", end: "key/4")) == 3)
    #expect(store.estimatedCost(of: SteppedStore.range("key/1", end: "key/5")) > 1_000)
    #expect(store.estimatedCost(of: SteppedStore.range("key/4")) > 1_000)
  }

  @Test("leave the recent changes after a whole period", arguments: [0, nil] as [Int64?])
  func recentChanges(smallStoreBytes: Int64?) throws {
    var configuration = StoreConfiguration()
    configuration.smallStoreBytes = smallStoreBytes
    let step = try SteppedStore(configuration)
    for number in 0..<10 { try step.put("key/\(number)", String(repeating: "v", count: 1 << 20)) }

    try pass(periods: 1, in: step.store)
    #expect(step.store.statistics.recentRecordBytes > 10 << 20)

    try pass(periods: 1, in: step.store)
    let hasShrunk = step.store.statistics.recentRecordBytes <= StoreLimits.agedRecordBytes
    #expect(hasShrunk == (smallStoreBytes != nil))
  }

  @Test("need no larger record")
  func headerSize() {
    #expect(MemoryLayout<Record.Header>.size <= 80)
  }
}
