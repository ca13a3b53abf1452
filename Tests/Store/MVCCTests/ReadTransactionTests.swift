import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@Suite("Read-only transactions")
struct ReadTransactionTests {
  /// A store whose readers and writer run alternately, with limits drawn from a seed.
  private struct DrawnStore {
    let store: Store
    var writer: HistoryWriter
    private var model = ModelStore()
    private var index = LogIndex.zero

    init(seed: UInt64) throws {
      writer = HistoryWriter(seed: seed)
      var configuration = StoreConfiguration()
      configuration.rangeSliceRecords = [1, 3, 1_000][writer.dice.below(3)]
      configuration.recentRecordBytes = [0, 2_000, 1_000_000][writer.dice.below(3)]
      configuration.keysDeletedAtOnce = [0, 1_000][writer.dice.below(2)]
      if seed.isMultiple(of: 2) {
        configuration.minEvictedValueBytes = 1
        configuration.memoryBytes = 1_000
      }
      store = try Store(engine: MemoryEngine(), configuration: configuration)
    }

    mutating func apply(_ command: StoreCommand) -> SeenResult {
      index = index.next
      return SeenResult(store.apply(command, at: index))
    }

    /// Makes a change, and runs some of a member's background work.
    mutating func goOn() throws {
      let command = writer.command(model)
      _ = model.apply(command)
      _ = apply(command)
      if writer.dice.chance(50) { store.finishBatch(appliedIndex: index) }
      if writer.dice.chance(30) { try store.writeToEngine() }
      if writer.dice.chance(30) { _ = store.evictValues() }
      if writer.dice.chance(30) { _ = store.writeTombstones() }
      if writer.dice.chance(30) { _ = store.compactSlice() }
    }

    mutating func transaction() -> TransactionOperation {
      var transaction = Self.withoutWrites(writer.transaction(model))
      for _ in 0..<writer.dice.below(3) {
        var range = writer.range(model)
        if writer.dice.chance(60) { range.revision = .zero }
        transaction.success.append(.range(range))
        transaction.failure.append(.range(range))
      }
      return transaction
    }

    private static func withoutWrites(_ operation: TransactionOperation) -> TransactionOperation {
      func kept(_ step: TransactionOperation.Step) -> TransactionOperation.Step? {
        switch step {
        case .range: step
        case .transaction(let nested): .transaction(withoutWrites(nested))
        case .put, .deleteRange: nil
        }
      }
      var operation = operation
      operation.success = operation.success.compactMap(kept)
      operation.failure = operation.failure.compactMap(kept)
      return operation
    }
  }

  private static func read(_ store: Store, _ operation: TransactionOperation) throws -> SeenResult {
    do throws(StoreError) {
      return try store.read(operation).map { SeenResult($0) } ?? .checkpointed
    } catch { return .failed(error) }
  }

  @Test("return what the writer would return", arguments: 0..<12 as Range<UInt64>)
  func sameResponses(seed: UInt64) throws {
    var drawn = try DrawnStore(seed: seed)
    var (responses, refusals) = (0, 0)
    for number in 0..<600 {
      try drawn.goOn()
      let operation = drawn.transaction()
      #expect(operation.isReadOnly)
      let seen = try Self.read(drawn.store, operation)
      let expected = drawn.apply(.transaction(operation))
      if case .failed = seen { refusals += 1 } else { responses += 1 }
      if seen != expected {
        Issue.record("seed \(seed), \(number): \(operation) gave \(seen), not \(expected)")
        return
      }
    }
    #expect(responses > 300 && refusals > 5, "seed \(seed)")
  }

  // MARK: Concurrent with the writer

  /// Returns a store of ten keys with the value `old`, whose values are only in the engine.
  private static func coldStore() throws -> (store: Store, engine: WatchedEngine) {
    let engine = WatchedEngine()
    let first = try Store(engine: engine)
    write("old", first)
    try first.writeToEngine()
    var configuration = StoreConfiguration()
    configuration.wholeLoadBytes = 0
    configuration.minEvictedValueBytes = 1
    configuration.recentRecordBytes = 0
    configuration.rangeSliceRecords = 3
    return (try Store(engine: engine, configuration: configuration), engine)
  }

  private static func write(_ value: String, _ store: Store) {
    var operation = TransactionOperation()
    for number in 0..<10 { operation.success.append(.put(SteppedStore.put("k\(number)", value))) }
    let index = store.appliedIndex.next
    _ = store.apply(.transaction(operation), at: index)
    store.finishBatch(appliedIndex: index)
  }

  /// Reads the same keys twice, if all have the value `old`, and once otherwise.
  private static var twice: TransactionOperation {
    let keys = KeyRange(bytes("k"), end: bytes("l"))
    var operation = TransactionOperation()
    operation.comparisons = [Comparison(keys, .equal, .value(bytes("old")))]
    operation.success = [.range(RangeOperation(keys)), .range(RangeOperation(keys))]
    operation.failure = [.range(RangeOperation(keys))]
    return operation
  }

  private static func values(_ result: TransactionResult?) -> [String] {
    (result?.steps ?? []).flatMap { step in
      guard case .range(let range) = step else { return ["-"] }
      return range.records.map { String(decoding: $0.value, as: UTF8.self) }
    }
  }

  @Test("see one revision, whatever is written while they read")
  func oneRevision() throws {
    let (store, engine) = try Self.coldStore()
    engine.beforeNextRead { Self.write("new", store) }
    let result = try #require(try store.read(Self.twice))
    #expect(result.succeeded && result.revision == Revision(2))
    #expect(Self.values(result) == Array(repeating: "old", count: 20))
    #expect(store.currentRevision == Revision(3))
  }

  @Test("restart when compaction has overtaken them")
  func compaction() throws {
    let (store, engine) = try Self.coldStore()
    engine.beforeNextRead {
      Self.write("new", store)
      let index = store.appliedIndex.next
      _ = store.apply(.compact(Revision(3)), at: index)
      store.finishBatch(appliedIndex: index)
      while store.compactSlice() {}
      try? store.writeToEngine()
    }
    let result = try #require(try store.read(Self.twice))
    #expect(!result.succeeded && result.revision == Revision(3))
    #expect(Self.values(result) == Array(repeating: "new", count: 10))
  }

  @Test("fail if the response would be too long")
  func bytesMax() throws {
    let (store, _) = try Self.coldStore()
    #expect(try store.read(Self.twice, maxBytes: 200) == nil)
    #expect(try store.read(Self.twice, maxBytes: 2_000) != nil)
  }

  // MARK: Cost

  @Test("cost as much as the longer branch visits, with the conditions")
  func cost() throws {
    let step = try SteppedStore()
    for number in 0..<200 { try step.put("k\(number)", "v") }
    let all = KeyRange(bytes("k"), end: bytes("l"))
    func cost(_ fill: (inout TransactionOperation) -> Void) -> Int {
      var operation = TransactionOperation()
      fill(&operation)
      return step.store.keysRead(by: operation, atMost: 10_000)
    }
    func range(_ fill: (inout RangeOperation) -> Void = { _ in }) -> TransactionOperation.Step {
      var range = RangeOperation(all)
      fill(&range)
      return .range(range)
    }
    #expect(cost { $0.comparisons = [Comparison(all, .equal, .version(1))] } == 201)
    #expect(
      cost {
        $0.success = [range(), range()]; $0.failure = [range()]
      } == 401)
    #expect(cost { $0.failure = [range { $0.countOnly = true }] } == 2)
    #expect(cost { $0.success = [range { $0.limit = 10 }] } == 12)
    // All keys must be visited to find the last one.
    #expect(
      cost {
        $0.success = [range { ($0.limit, $0.sortTarget, $0.sortOrder) = (1, .mod, .descending) }]
      } == 201)
    var deletion = DeleteRangeOperation(all)
    #expect(cost { $0.success = [.deleteRange(deletion)] } == 2)
    deletion.returnsPrevious = true
    #expect(cost { $0.success = [.deleteRange(deletion)] } == 201)
    #expect(step.store.keysRead(by: deletion) == 200)
    var nested = TransactionOperation()
    nested.failure = [range()]
    #expect(cost { $0.success = [.transaction(nested), .transaction(nested)] } == 403)
    // Counting stops early once it exceeds the limit.
    var many = TransactionOperation()
    many.success = Array(repeating: range(), count: 100)
    #expect((1_000...1_300).contains(step.store.keysRead(by: many, atMost: 1_000)))
  }
}
