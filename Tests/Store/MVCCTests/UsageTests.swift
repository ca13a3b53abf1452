import KeelsonEngine
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMVCC

@Suite("The usage of groups of keys")
struct UsageTests {
  /// The start of some keys, and the prefix and namespace in which they must be counted.
  private static let places: [(start: String, prefix: String, namespace: String?)] = [
    ("/registry/pods/a/", "/registry/pods/", "a"),
    ("/registry/pods/a-b/", "/registry/pods/", "a-b"),
    ("/registry/pods/a/deeper/", "/registry/pods/", "a"),
    ("/registry/services/specs/a/", "/registry/services/specs/", "a"),
    ("/registry/example.com/things/b/", "/registry/example.com/things/", "b"),
    ("/registry/example.com/things/b", "/registry/example.com/things/", nil),
    ("/registry/minions/", "/registry/minions/", nil),
    ("/registry/pods/*/", "/registry/pods/", nil),
    (
      "/keelson/kubernetes/applysets/registry/secrets/a/set/", "/keelson/kubernetes/applysets/", "a"
    ),
    ("/keelson/kubernetes/applysets/hosted/secrets/a/set/", "/keelson/", nil),
    ("/registry/health", "/registry/", nil),
    ("/tenant/registry/pods/a/", "/tenant/", nil),
    ("/tenant/other/", "/tenant/", nil),
    ("app/", "app/", nil),
    ("flat", "", nil),
    (String(repeating: "long", count: 100) + "/", "", nil),
  ]
  private static let tracked = ["/", "/registry/pods/", "/tenant/o", "/tenant/other/1", "flat1"]

  @Test("equals a scan after any history", arguments: TestSettings.seeds(4, long: 50))
  func model(seed: UInt64) throws {
    var configuration = StoreConfiguration()
    (configuration.keysDeletedAtOnce, configuration.tombstoneSliceKeys) = (3, 2)
    var step = try SteppedStore(configuration)
    var numbers = SplitMix64(seed: seed)
    func below(_ bound: Int) -> Int { Int(numbers.next() % UInt64(bound)) }
    func start() -> String { Self.places[below(Self.places.count)].start }
    func put(lease: Int64 = 0) -> PutOperation {
      SteppedStore.put(
        start() + "\(below(20))", String(repeating: "v", count: below(300)), lease: lease)
    }
    try step.apply(.grantLease(LeaseID(1), seconds: 10))

    for _ in 0..<600 {
      switch below(40) {
      case 0: try step.apply(.deleteRange(DeleteRangeOperation(.prefix(bytes(start())))))
      case 1..<5: try step.delete(start() + "\(below(20))")
      case 5:
        try step.apply(.revokeLease(LeaseID(1)))
        try step.apply(.grantLease(LeaseID(1), seconds: 10))
      case 6:
        _ = try? step.apply(.compact(Revision(step.revision)))
        try step.compactAll()
      case 7, 8:
        try step.compactAll()
        if below(2) == 0 { try step.reopen() } else { try step.store.replace(with: step.engine) }
      case 9, 10: step.store.trackUsage(below: Self.tracked.filter { _ in below(3) > 0 }.map(bytes))
      case 11..<15:
        let puts = (0..<4).map { _ in TransactionOperation.Step.put(put()) }
        try step.transact { ($0.success, $0.isBatch) = (puts, true) }
      case 15..<18:
        try check(step.store, TestSettings.replay(seed: seed, filter: "UsageTests/model"))
      default: try step.apply(.put(put(lease: Int64(below(2)))))
      }
    }
  }

  private func check(_ store: Store, _ replay: String) throws {
    store.checkInvariants()
    var expected: [StorageGroup: StorageUsage] = [:]
    for record in try store.range(RangeOperation(KeyRange([0], end: [0]))).records {
      let matching = Self.places.filter { record.key.starts(with: $0.start.utf8) }
      let place = try #require(matching.max { $0.start.count < $1.start.count })
      let (prefix, namespace) = (bytes(place.prefix), place.namespace.map(bytes))
      var groups: Set = [StorageGroup(prefix: prefix, namespace: namespace), .init(prefix: prefix)]
      if let namespace { groups.insert(StorageGroup(namespace: namespace)) }
      let size = record.stored.count + StoreLayout.recordKey(record.revision).count
      for group in groups {
        expected[group, default: .init()] += .init(bytes: Int64(size), keys: 1)
      }
    }

    let table = store.usage
    var counted: [StorageGroup: StorageUsage] = [:]
    for row in table.resources + table.prefixes {
      counted[StorageGroup(prefix: row.name)] = row.usage
    }
    for row in table.namespaces {
      counted[StorageGroup(namespace: row.name)] = row.usage
      for part in row.parts { counted[.init(prefix: part.name, namespace: row.name)] = part.usage }
    }
    #expect(counted == expected, "\(replay)")

    var history: [StorageGroup: Int64] = [:]
    store.state.withLock { state in
      state.index.forEach(from: [], to: nil) { record in
        for group in table.groups(of: record.key) where table.counts(group) {
          history[group, default: 0] += record.previous?.logicalBytes ?? 0
        }
        return true
      }
    }
    let countedHistory = store.historyByGroup.filter { $0.value != 0 && table.counts($0.key) }
    #expect(countedHistory == history.filter { $0.value != 0 }, "\(replay)")
  }

  @Test(
    "puts the names beyond its bound into one group, which no new name leaves while it has keys")
  func bound() throws {
    let step = try SteppedStore()
    let other = StorageGroup(prefix: StorageGroup.unlisted)
    for number in 0..<StoreLimits.countedPrefixes + 10 { try step.put("p\(number)/key", "v") }
    #expect(step.store.usage.prefixes.count == StoreLimits.countedPrefixes + 1)
    #expect(step.store.usage[other].keys == 10)

    for number in 0..<5 { try step.delete("p\(number)/key") }
    try step.put("p\(StoreLimits.countedPrefixes)/second", "v")
    #expect(step.store.usage[other].keys == 11)
    try step.put("/registry/pods/a/b", "v")
    #expect(step.store.usage[StorageGroup(prefix: bytes("/registry/pods/"))].keys == 1)

    try step.delete("p", end: "q")
    step.store.checkInvariants()
    #expect(step.store.usage.prefixes.isEmpty)
  }

  @Test("names groups as kubectl does, and escapes what a client chose")
  func names() {
    let table = UsageTable()
    let keys = [
      "/registry/minions/n", "/registry/example.com/things/a/b", "/a\n\u{1B}/b", "flat",
    ]
    #expect(
      keys.map { table.group(of: bytes($0)).description } == [
        "resource nodes", "resource things.example.com in namespace a", #"prefix /a\x0a\x1b/"#,
        "the key space without prefixes",
      ])
  }
}
