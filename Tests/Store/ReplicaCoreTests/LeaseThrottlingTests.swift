import KeelsonEngine
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("Leases in a group with a budget")
struct LeaseThrottlingTests {
  /// The admission of a leader whose namespace `shop` has a budget, on a simulated clock.
  private final class Leader {
    let store: Store
    private let budgets: StorageBudgets
    private var admission = GroupAdmission()
    private var index = LogIndex.zero
    var now = MonotonicTime(nanoseconds: 0)

    init() throws {
      store = try Store(engine: MemoryEngine(), configuration: StoreConfiguration())
      budgets = StorageBudgets(store) { _, _ in 100_000 }
      try put(["resourcequotas/shop/storage"], bytes: 1)
    }

    var space: HistorySpace {
      HistorySpace(
        store, quota: 4 << 20, countsTowardsQuota: false, shrinkage: DataShrinkage(),
        retentionSeconds: 3_600)
    }

    /// Writes objects in one transaction, and returns false if that is throttled.
    @discardableResult
    func put(_ paths: [String], bytes: Int) throws -> Bool {
      var transaction = TransactionOperation()
      transaction.success = paths.map {
        .put(
          PutOperation(key: Bytes("/registry/\($0)".utf8), value: Bytes(repeating: 0, count: bytes))
        )
      }
      budgets.refresh()
      let growth = GroupGrowth(.store(.transaction(transaction)), in: store, store.usage)
      guard admission.delay(of: growth, store, budgets, space, at: now) == nil else { return false }

      index = index.next
      _ = try store.apply(.transaction(transaction), at: index).get()
      store.finishBatch(appliedIndex: index)
      return true
    }

    /// Rewrites a ConfigMap until the namespace is throttled.
    func fillHistory() throws {
      while try put(["configmaps/shop/state"], bytes: 3_000) {}
    }
  }

  @Test("a Lease that is rewritten without pause does not fill the space for history")
  func churn() throws {
    let leader = try Leader()
    for _ in 0..<1_000 {
      leader.now = leader.now + .milliseconds(10)
      try leader.put(["leases/shop/leader"], bytes: 3_500)
    }
    #expect(leader.space.used < leader.space.bytes * 3 / 4)
  }

  @Test(
    "renewals pass beside a Lease that is throttled",
    arguments: [(bytes: 500, milliseconds: 200), (bytes: 3_900, milliseconds: 1_000)])
  func renewals(bytes: Int, milliseconds: Int) throws {
    let leader = try Leader()
    let leases = (0..<20).map { "leases/shop/holder-\($0)" }
    try leader.put(leases + ["leases/shop/noisy"], bytes: bytes)
    try leader.fillHistory()

    for _ in 0..<100 {
      leader.now = leader.now + .milliseconds(milliseconds)
      while try leader.put(["leases/shop/noisy"], bytes: 3_500) {}
      for lease in leases {
        try #require(try leader.put([lease], bytes: bytes))
      }
    }
  }

  @Test("new Leases share one rate, whatever their names")
  func creations() throws {
    let leader = try Leader()
    try leader.fillHistory()
    let created = try (0..<100).count { try leader.put(["leases/shop/job-\($0)"], bytes: 3_900) }
    #expect(created == 10)
  }

  @Test("a Lease takes no other write along")
  func mixedTransaction() throws {
    let leader = try Leader()
    try leader.fillHistory()
    #expect(try !leader.put(["configmaps/shop/state", "leases/shop/leader"], bytes: 500))
    #expect(try leader.put(["leases/shop/leader"], bytes: 500))
  }
}
