import Foundation
import KeelsonEngine
import KeelsonMemory
import Synchronization
import Testing

@testable import KeelsonMVCC
@testable import KeelsonPrimitives

@Suite("Values on disk")
struct ValuesOnDiskTests {
  /// A store whose values are all only in the engine. `key/n` is written at revision n + 1.
  private struct ColdStore {
    let engine = WatchedEngine()
    var store: Store

    init(
      keys: Int, valueBytes: Int = 1_000, _ change: (inout StoreConfiguration) -> Void = { _ in }
    ) throws {
      let first = try Store(engine: engine)
      for number in 1...keys {
        let value = String(repeating: "\(number % 10)", count: valueBytes)
        let index = LogIndex(UInt64(number))
        _ = try first.apply(.put(SteppedStore.put(Self.key(number), value)), at: index).get()
        first.finishBatch(appliedIndex: index)
      }
      try first.writeToEngine()
      var configuration = StoreConfiguration()
      configuration.wholeLoadBytes = 0
      configuration.recentRecordBytes = 0
      change(&configuration)
      store = try Store(engine: engine, configuration: configuration)
    }

    static func key(_ number: Int) -> String { "key/\(number)" }

    func apply(_ command: StoreCommand) -> Result<StoreResult, StoreError> {
      let index = store.appliedIndex.next
      defer { store.finishBatch(appliedIndex: index) }
      return store.apply(command, at: index)
    }

    func present(_ key: String) -> Record? { store.get(bytes(key), in: 0..<key.utf8.count).record }
  }

  @Test("are loaded in bounded portions for the events of deletions", arguments: [0, 1_000_000])
  func deletions(recentBytes: Int) throws {
    let cold = try ColdStore(keys: 9) {
      $0.historyReadBytes = 2_500
      $0.recentRecordBytes = recentBytes
    }
    for number in 1...9 {
      _ = try cold.apply(.deleteRange(DeleteRangeOperation(KeyRange(bytes(ColdStore.key(number))))))
        .get()
    }
    try cold.store.writeToEngine()
    cold.store.notePublished(through: Revision(19))

    let slice = try cold.store.historyEvents(
      from: Revision(11), through: Revision(19), maxEvents: 99)
    #expect(slice.through == Revision(13))
    #expect(slice.events.map { $0.previous?.valueCount } == [1_000, 1_000, 1_000])
  }

  private static func transaction(_ body: (inout TransactionOperation) -> Void) -> StoreCommand {
    var transaction = TransactionOperation()
    body(&transaction)
    return .transaction(transaction)
  }

  private static let missing = StoreError.corrupt(detail: "the record of revision 8.0 is missing")

  // MARK: Damage

  @Test("that are missing fail a single-key read with an error, instead of blocking it")
  func missingValue() throws {
    let cold = try ColdStore(keys: 20)
    let revision = SubRevision(main: Revision(8), sub: 0)
    let lost = try #require(try cold.engine.lose(revision))
    let reads = Mutex(0)
    cold.engine.beforeRead { [inner = cold.engine.inner] in
      // Restores the value eventually, so that a read that keeps retrying still terminates.
      let count = reads.withLock { reads in
        reads += 1
        return reads
      }
      if count != 100 { return }
      var batch = EngineBatch()
      batch.put(.records, key: StoreLayout.recordKey(revision), value: lost)
      try? inner.apply(batch)
    }
    #expect(throws: Self.missing) { try cold.store.range(SteppedStore.range("key/7")) }
  }

  /// Steps that need the value of `key/7`, each after a write.
  private static var steps: [TransactionOperation.Step] {
    var previous = SteppedStore.put("key/7", "new")
    previous.returnsPrevious = true
    var same = SteppedStore.put("key/7", "")
    same.ignoresValue = true
    var deletion = DeleteRangeOperation(KeyRange(bytes("key/6"), end: bytes("key/8")))
    deletion.returnsPrevious = true
    var last = SteppedStore.range("key/7", end: "key/8")
    last.sortTarget = .mod
    last.sortOrder = .descending
    var condition = TransactionOperation()
    condition.comparisons = [Comparison(KeyRange(bytes("key/7")), .equal, .value(bytes("7")))]
    return [
      .put(previous), .put(same), .deleteRange(deletion), .range(last), .transaction(condition),
      .range(SteppedStore.range("key/7")), .range(SteppedStore.range("key/7", at: 9)),
    ]
  }

  @Test("that are missing fail a transaction before it has any effect")
  func missingInTransaction() throws {
    let cold = try ColdStore(keys: 20)
    _ = try cold.engine.lose(SubRevision(main: Revision(8), sub: 0))
    for step in Self.steps {
      let command = Self.transaction { $0.success = [.put(SteppedStore.put("new", "1")), step] }
      #expect(throws: Self.missing, "\(step)") { try cold.apply(command).get() }
      #expect(cold.present("new") == nil)
      #expect(cold.store.currentRevision == Revision(21))
    }
  }

  @Test(
    "that are missing are reported to watches that request the previous version",
    arguments: [0, 1_000_000])
  func missingPrevious(recentBytes: Int) throws {
    let cold = try ColdStore(keys: 20) { $0.recentRecordBytes = recentBytes }
    _ = try cold.engine.lose(SubRevision(main: Revision(8), sub: 0))
    _ = try cold.apply(.put(SteppedStore.put("key/7", "new"))).get()
    try cold.store.writeToEngine()
    let revision = cold.store.currentRevision
    #expect(throws: Self.missing) {
      try cold.store.historyEvents(from: revision, through: revision, maxEvents: 10)
    }
    // A value that compaction has dropped does not count as damage.
    _ = try cold.apply(.compact(revision)).get()
    while cold.store.compactSlice() {}
    let slice = try cold.store.historyEvents(from: revision, through: revision, maxEvents: 10)
    #expect(slice.events.count == 1 && slice.events[0].previous == nil)
  }

  // MARK: Waiting for the disk

  /// Commands that each need a value.
  private static var writes: [StoreCommand] {
    var previous = SteppedStore.put("key/1", "new")
    previous.returnsPrevious = true
    var same = SteppedStore.put("key/2", "")
    same.ignoresValue = true
    var deletion = DeleteRangeOperation(KeyRange(bytes("key/3"), end: bytes("key/5")))
    deletion.returnsPrevious = true
    let condition = Comparison(KeyRange(bytes("key/5")), .equal, .value(bytes("5")))
    return [
      .put(previous), .put(same), .deleteRange(deletion),
      transaction { $0.comparisons = [condition] },
      transaction { $0.success = [.range(SteppedStore.range("key/6"))] },
      transaction { $0.success = [.range(SteppedStore.range("key/7", at: 9))] },
    ]
  }

  @Test("block no read from memory while a write waits for them")
  func writesThatWait() throws {
    let cold = try ColdStore(keys: 20)
    for command in Self.writes {
      let wasHeldUp = Mutex<Bool?>(nil)
      cold.engine.beforeNextRead { [store = cold.store] in
        let isRead = DispatchSemaphore(value: 0)
        Thread.detachNewThread {
          _ = store.get(bytes("key/9"), in: 0..<5)
          isRead.signal()
        }
        let result = isRead.wait(timeout: .now() + 30)
        wasHeldUp.withLock { $0 = result == .timedOut }
      }
      _ = try cold.apply(command).get()
      try #require(wasHeldUp.withLock { $0 } == false, "\(command)")
    }
    cold.store.checkInvariants()
  }

  // MARK: How much is read

  @Test("are read only for returned keys, not for those that sorting, filters and limits exclude")
  func leftOut() throws {
    let cold = try ColdStore(keys: 300, valueBytes: 10_000)
    let before = cold.engine.bytesRead
    var newest = SteppedStore.range("key/", end: "key0")
    newest.sortTarget = .mod
    newest.sortOrder = .descending
    newest.limit = 1
    let last = try cold.store.range(newest)
    #expect(last.records.map(\.value) == [Bytes(repeating: UInt8(ascii: "0"), count: 10_000)])
    #expect(last.count == 300 && last.more)
    var young = SteppedStore.range("key/", end: "key0")
    young.minModRevision = Revision(300)
    #expect(try cold.store.range(young).records.map(\.value.count) == [10_000, 10_000])
    #expect(cold.engine.bytesRead - before < 100_000)
    var byValue = newest
    byValue.sortTarget = .value
    byValue.keysOnly = true
    #expect(try cold.store.range(byValue).records.first?.key == bytes("key/109"))
  }

  @Test("are read chunk by chunk for a chunked range")
  func chunks() throws {
    let cold = try ColdStore(keys: 300, valueBytes: 10_000)
    var cursor = try cold.store.cursor(SteppedStore.range("key/", end: "key0"))
    var keys: [Bytes] = []
    while true {
      let before = cold.engine.bytesRead
      let chunk = try cursor.read(maxRecords: 1_000, maxBytes: 50_000)
      #expect(cold.engine.bytesRead - before < 500_000)
      #expect(chunk.records.allSatisfy { $0.value.count == 10_000 })
      keys += chunk.records.map(\.key)
      if chunk.summary != nil { break }
    }
    #expect(keys == (1...300).map { bytes("key/\($0)") }.sorted { isOrdered($0, before: $1) })
  }

  // MARK: Memory

  @Test("are rejected before they exceed the response memory limit, until others are released")
  func responseMemory() throws {
    // The store has no memory for values, so responses cannot share them.
    let cold = try ColdStore(keys: 300, valueBytes: 100_000) {
      $0.memoryBytes = 0
      $0.requestMemory = Self.budget(forResponses: 5_000_000)
    }
    let all = SteppedStore.range("key/", end: "key0")
    var part = all
    part.limit = 30
    let before = cold.engine.bytesRead
    #expect(throws: StoreError.noMemory) { try cold.store.range(all) }
    #expect(cold.engine.bytesRead == before)
    // Each response takes 3 MB, of which 1 MB is not counted.
    var responses = [try cold.store.range(part), try cold.store.range(part)]
    #expect(throws: StoreError.noMemory) { try cold.store.range(part) }
    var twice = TransactionOperation()
    twice.success = [.range(part), .range(part)]
    #expect(throws: StoreError.noMemory) { try cold.store.read(twice) }
    #expect(try cold.store.range(SteppedStore.range("key/7")).records.first?.value.count == 100_000)
    part.limit = 5
    #expect(try cold.store.range(part).records.count == 5)
    // The responses are held up to here.
    #expect(responses.allSatisfy { $0.records.count == 30 })
    responses.removeAll()
    #expect(try cold.store.read(twice)?.steps.count == 2)
  }

  @Test("are not read for a write if that would exceed the response memory limit")
  func memoryOfWrites() throws {
    let cold = try ColdStore(keys: 100, valueBytes: 100_000) {
      $0.engineReadBytes = 5_000_000
      $0.memoryBytes = 1_000_000
    }
    var deletion = DeleteRangeOperation(KeyRange(bytes("key/"), end: bytes("key0")))
    #expect(cold.store.hasMemory(for: .deleteRange(deletion)) == true)
    deletion.returnsPrevious = true
    #expect(cold.store.hasMemory(for: .deleteRange(deletion)) == false)
    func fits(_ change: (inout RangeOperation) -> Void) -> Bool {
      var range = RangeOperation(deletion.keys)
      change(&range)
      return cold.store.hasMemory(
        for: Self.transaction { $0.failure = [.put(SteppedStore.put("new", "1")), .range(range)] })
        == true
    }
    #expect(!fits { _ in } && !fits { $0.limit = 50 } && !fits { $0.sortTarget = .value })
    #expect(fits { $0.limit = 40 } && fits { $0.countOnly = true } && fits { $0.keysOnly = true })
    #expect(fits { ($0.limit, $0.sortTarget, $0.sortOrder) = (1, .mod, .descending) })
    for number in 1...100 {
      _ = try cold.apply(.put(SteppedStore.put(ColdStore.key(number), "new"))).get()
    }
    #expect(fits { _ in } && !fits { $0.revision = Revision(101) })
  }

  @Test("are counted for a write for at most one slice if the caller must not block")
  func quickMemory() throws {
    let cold = try ColdStore(keys: 40) {
      ($0.engineReadBytes, $0.rangeSliceRecords) = (30_000, 10)
      $0.memoryBytes = 0
    }
    func fits(mayTakeLong: Bool = false, _ change: (inout RangeOperation) -> Void) -> Bool? {
      var range = RangeOperation(KeyRange(bytes("key/"), end: bytes("key0")))
      change(&range)
      return cold.store.hasMemory(
        for: Self.transaction { $0.success = [.range(range)] }, mayTakeLong: mayTakeLong)
    }
    #expect(fits { _ in } == nil && fits(mayTakeLong: true) { _ in } == false)
    #expect(fits { $0.limit = 20 } == nil && fits(mayTakeLong: true) { $0.limit = 20 } == true)
    #expect(fits { $0.limit = 9 } == true && fits { $0.keysOnly = true } == true)
    #expect(fits { ($0.keysOnly, $0.revision) = (true, Revision(30)) } == nil)
  }

  @Test("use no response memory if responses omit them, or share them with the store")
  func sharedMemory() throws {
    let cold = try ColdStore(keys: 300, valueBytes: 100_000) {
      $0.requestMemory = Self.budget(forResponses: 28_000_000)
    }
    for number in 1...300 {
      _ = try cold.apply(.put(SteppedStore.put(ColdStore.key(number), "new"))).get()
    }
    try cold.store.writeToEngine()
    var old = SteppedStore.range("key/", end: "key0", at: 301)
    #expect(throws: StoreError.noMemory) { try cold.store.range(old) }
    old.sortTarget = .mod
    old.sortOrder = .descending
    old.limit = 2
    #expect(try cold.store.range(old).records.map(\.value.count) == [100_000, 100_000])
    old.keysOnly = true
    old.limit = 0
    let revisions = try cold.store.range(old).records.map(\.revision.main.rawValue)
    #expect(revisions == Array((2...301).reversed()))
    let shared = try ColdStore(keys: 300, valueBytes: 100_000) {
      $0.requestMemory = Self.budget(forResponses: 18_000_000)
    }
    #expect(try shared.store.range(SteppedStore.range("key/", end: "key0")).records.count == 300)
  }

  private static func budget(forResponses bytes: Int) -> MemoryBudget {
    MemoryBudget(capacity: bytes / 13 * 16)
  }

  private static func budget(_ bytes: Int) throws -> SteppedStore {
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = 0
    configuration.memoryBytes = bytes
    return try SteppedStore(configuration)
  }

  /// Deletes a range, and compacts its history.
  private func forget(_ first: String, _ end: String, in step: SteppedStore) throws {
    try step.delete(first, end: end)
    try step.put("last", "")
    try step.apply(.compact(step.store.currentRevision))
    try step.compactAll()
  }

  @Test("are evicted again after keys have exceeded the budget")
  func budgetAfterMore() throws {
    let step = try Self.budget(400_000)
    for number in 0..<4_000 { try step.put("short/\(number)", String(repeating: "s", count: 200)) }
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    #expect(step.store.statistics.memoryBytes > 1_000_000)
    try forget("short/", "short0", in: step)
    #expect(!step.store.evictValues())
    for number in 0..<1_000 { try step.put("long/\(number)", String(repeating: "l", count: 700)) }
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    #expect(step.store.statistics.memoryBytes <= 400_000)
  }

  @Test("are no longer looked up once all are in memory again")
  func allBack() throws {
    let step = try Self.budget(400_000)
    for number in 0..<600 { try step.put("key/\(number)", String(repeating: "v", count: 1_000)) }
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    #expect(step.store.hasValuesInEngine)
    try forget("key/1", "key0", in: step)
    #expect(try step.store.range(SteppedStore.range("key/", end: "key0")).records.count == 1)
    #expect(step.store.statistics.valuesInEngine == 0)
    #expect(!step.store.evictValues())
    #expect(!step.store.hasValuesInEngine)
  }

  @Test(
    "belong to the store's content when the read completes, not to the content before a snapshot")
  func replacement() throws {
    let engine = WatchedEngine()
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = 10_000
    configuration.memoryBytes = 1_000_000
    let store = try Store(engine: engine, configuration: configuration)
    func apply(_ command: StoreCommand) throws {
      let index = store.appliedIndex.next
      _ = try store.apply(command, at: index).get()
      store.finishBatch(appliedIndex: index)
    }
    func put(_ key: String, _ bytes: Int) throws {
      try apply(.put(SteppedStore.put(key, String(repeating: "v", count: bytes))))
    }
    try put("key/2", 1_000)
    for number in 0..<10 { try put("other/\(number)", 300_000) }
    try put("key/1", 1_000)
    try put("key/1", 1_001)
    let last = SubRevision(main: store.currentRevision, sub: 0)
    try store.writeToEngine()
    while store.evictValues() {}
    // The first value comes from the recent changes. While the second is read, a snapshot replaces the store's content.
    engine.beforeNextRead { try? store.replace(with: engine.inner) }
    let read = try store.range(SteppedStore.range("key/", end: "key0"))
    #expect(read.records.map(\.value.count) == [1_001, 1_000])
    #expect(store.engine === engine.inner)
    try put("key/1", 10)
    try apply(.compact(store.currentRevision))
    while store.compactSlice() {}
    try store.purgeAll()
    #expect(try engine.inner.value(.records, StoreLayout.recordKey(last)) == nil)
    #expect(try store.logicalBytes == Store(engine: engine.inner).logicalBytes)
  }
}
