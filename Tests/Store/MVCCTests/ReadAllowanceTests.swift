import KeelsonEngine
import KeelsonMemory
import KeelsonPrimitives
import Testing

@testable import KeelsonMVCC

@Suite("A read that lacks memory")
struct ReadAllowanceTests {
  private static let valueBytes = 100_000
  private static let all = RangeOperation(KeyRange([0], end: [0]))

  private let budget = MemoryBudget(capacity: 64 << 20)

  /// Returns a store whose values are all on disk.
  private func store(keys: Int, budgetBytes: Int = 0) throws -> Store {
    let engine = MemoryEngine()
    let writer = try Store(engine: engine)
    for number in 1...keys {
      let value = Bytes(repeating: 0, count: Self.valueBytes)
      let index = LogIndex(UInt64(number))
      _ = try writer.apply(.put(PutOperation(key: bytes("\(number)"), value: value)), at: index)
        .get()
      writer.finishBatch(appliedIndex: index)
    }
    try writer.writeToEngine()

    var configuration = StoreConfiguration()
    configuration.wholeLoadBytes = 0
    configuration.recentRecordBytes = 0
    configuration.memoryBytes = budgetBytes
    configuration.engineReadBytes = 1_000_000
    configuration.requestMemory = budget
    return try Store(engine: engine, configuration: configuration)
  }

  private func readAll(of store: Store, _ allowance: ReadAllowance) throws {
    _ = try allowance.cover { () throws(StoreError) in try store.range(Self.all) }
  }

  /// Runs a read while other requests hold all memory that was not granted to it. Returns the
  /// number of its waits.
  private func waits(of read: () throws(StoreError) -> Void) throws -> Int {
    var allowance = ReadAllowance(in: budget)
    var waits = 0
    while true {
      let others = budget.hold(budget.capacity, for: .response)
      defer { others.settle(at: 0) }
      do {
        try allowance.cover(read)
        allowance.end()
        return waits
      } catch {
        #expect(error == .noMemory)
        allowance.end()
        #expect(budget.bytes(of: .response) == others.bytes)
      }

      guard case .wait(let bytes, let attempt) = allowance.remedy else { throw StoreError.noMemory }
      allowance = ReadAllowance(for: attempt, granted: budget.hold(bytes, for: .response))
      waits += 1
    }
  }

  @Test("is served after one wait", arguments: [0, 250], [false, true])
  func range(limit: Int64, isSorted: Bool) throws {
    let store = try store(keys: 300)
    var range = Self.all
    range.limit = limit
    range.sortTarget = isSorted ? .mod : .key
    range.sortOrder = .ascending

    var result: RangeResult?
    let waits = try waits { () throws(StoreError) in result = try store.range(range) }
    #expect(waits == 1)
    #expect(result?.records.count == (limit == 0 ? 300 : 250))
    #expect(budget.bytes(of: .response) > 20_000_000)
    result = nil
    #expect(budget.bytes(of: .response) == 0)
  }

  @Test("is served after two waits if it has many ranges")
  func transaction() throws {
    let store = try store(keys: 30)
    var transaction = TransactionOperation()
    transaction.success = Array(repeating: .range(Self.all), count: 10)

    let waits = try waits { () throws(StoreError) in _ = try store.read(transaction) }
    #expect(waits == 2)
  }

  @Test("is refused without a wait if it can never fit")
  func tooLarge() throws {
    let store = try store(keys: 300)
    budget.capacity = 32 << 20
    let others = budget.hold(budget.capacity, for: .response)
    defer { others.settle(at: 0) }
    let allowance = ReadAllowance(in: budget)

    #expect(throws: StoreError.noMemory) { try readAll(of: store, allowance) }
    #expect(allowance.remedy == .refuse(.tooLarge(bytesMax: 24 << 20)))
  }

  @Test("does not overtake one that waits")
  func order() throws {
    let store = try store(keys: 100)
    let others = budget.hold(30 << 20, for: .response)
    defer { others.settle(at: 0) }
    _ = budget.request(30 << 20, for: .response) { _ in }

    let allowance = ReadAllowance(in: budget)
    #expect(throws: StoreError.noMemory) { try readAll(of: store, allowance) }
  }

  @Test(
    "is allowed in a command if its values would fit into the store's budget",
    arguments: [(4_000_000, true), (2_000_000, false)])
  func command(budgetBytes: Int, isAllowed: Bool) throws {
    var deletion = DeleteRangeOperation(Self.all.keys)
    deletion.returnsPrevious = true
    let store = try store(keys: 30, budgetBytes: budgetBytes)

    #expect(store.hasMemory(for: .deleteRange(deletion)) == isAllowed)
  }
}
