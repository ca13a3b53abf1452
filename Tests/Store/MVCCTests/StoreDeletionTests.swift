import KeelsonEngine
import KeelsonPrimitives
import Testing

@testable import KeelsonMVCC

@Suite("Deletions of many keys")
struct StoreDeletionTests {
  /// Returns a store whose deletions defer their tombstones, and write `slice` of them at a time.
  private static func owing(
    _ slice: Int = 5, recentBytes: Int = StoreLimits.recentRecordBytes
  ) throws -> SteppedStore {
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = recentBytes
    configuration.keysDeletedAtOnce = 10
    configuration.tombstoneSliceKeys = slice
    return try SteppedStore(configuration)
  }

  private static func fill(_ stores: SteppedStore..., lease: Int64 = 0) throws {
    for store in stores {
      if lease != 0 { try store.apply(.grantLease(LeaseID(lease), seconds: 100)) }
      for number in 100..<300 { try store.put("k\(number)", "v", lease: lease) }
      try store.put("z", "stays")
    }
  }

  @Test("take effect at once for readers, and leave past revisions unchanged")
  func readers() throws {
    let step = try Self.owing()
    try Self.fill(step)
    let before = step.revision
    #expect(
      try step.delete("k", end: "l") == .deleted(200, previous: [], revision: before + 1))
    #expect(step.revision == before + 1)
    #expect(step.store.completeRevision.rawValue == before)
    #expect(try step.value("k150") == nil)
    #expect(try step.value("k150", at: before) == "v")
    let present = try step.store.range(SteppedStore.range("a", end: "zz"))
    #expect(SteppedStore.keys(present) == ["z"] && present.count == 1)
    let past = try step.store.range(SteppedStore.range("a", end: "zz", at: before))
    #expect(past.records.count == 201)
    while step.store.writeTombstones() {}
    #expect(step.store.completeRevision.rawValue == before + 1)
    #expect(try step.store.range(SteppedStore.range("a", end: "zz", at: before)).count == 201)
    step.store.checkInvariants()
  }

  @Test(
    "give the same history as deleting key by key, whatever is written among them",
    arguments: [0, 7])
  func history(lease: Int64) throws {
    let (late, plain) = (try Self.owing(), try SteppedStore())
    try Self.fill(late, plain, lease: lease)
    for step in [late, plain] {
      if lease == 0 {
        try step.delete("k", end: "l")
      } else {
        try step.apply(.revokeLease(LeaseID(lease)))
      }
      // Into the middle, at the end, and between two keys.
      try step.put("k200", "again")
      _ = step.store.writeTombstones()
      try step.put("k2991", "new")
      try step.delete("k1", end: "k3")
      try step.put("k150", "later")
    }
    #expect(try late.store.hashKV().hash == plain.store.hashKV().hash)
    let all = Revision(.max)
    let seen = try late.store.historyEvents(from: Revision(2), through: all, maxEvents: .max)
    let expected = try plain.store.historyEvents(from: Revision(2), through: all, maxEvents: .max)
    #expect(
      seen.events.map { SeenRecord($0.record) } == expected.events.map { SeenRecord($0.record) })
    #expect(late.store.logicalBytes == plain.store.logicalBytes)
    late.store.checkInvariants()
  }

  @Test("reach watches complete, and before later writes")
  func watches() throws {
    let step = try Self.owing()
    try Self.fill(step)
    let hub = WatchHub(source: step.store)
    defer { hub.close() }
    let early = hub.openStream {}
    _ = early.create(WatchRequest(KeyRange(bytes("a"), end: bytes("zz"))))
    try step.delete("k", end: "l")
    try step.put("k200", "again")
    hub.publish(through: step.store.completeRevision)
    // A watch from the current revision sees no earlier event, even one that is not written yet.
    let late = hub.openStream {}
    _ = late.create(WatchRequest(KeyRange(bytes("a"), end: bytes("zz"))))
    try step.put("y", "last")
    hub.publish(through: step.store.completeRevision)
    #expect(Self.keys(early).isEmpty && Self.keys(late).isEmpty)
    while step.store.writeTombstones() {}
    hub.publish(through: step.store.completeRevision)
    #expect(Self.keys(early) == (100..<300).map { "k\($0)" } + ["k200", "y"])
    #expect(Self.keys(late) == ["y"])
  }

  @Test("are published to watches in portions, and delivered whole to those that match")
  func shares() throws {
    let step = try Self.owing()
    try Self.fill(step)
    var bounds = WatchLimits()
    bounds.publicationSteps = 40
    bounds.pendingEvents = 50
    bounds.movedAtOnce = 60
    let hub = WatchHub(source: step.store, progressInterval: .seconds(600), bounds: bounds)
    defer { hub.close() }
    let (all, other) = (hub.openStream {}, hub.openStream {})
    _ = all.create(WatchRequest(KeyRange(bytes("a"), end: bytes("zz"))))
    _ = other.create(WatchRequest(KeyRange(bytes("y"))))
    try step.delete("k", end: "l")
    try step.put("y", "last")
    while step.store.writeTombstones() {}
    var calls = 1
    while !hub.publish(through: step.store.completeRevision) { calls += 1 }
    #expect(calls > 5)
    #expect(Self.keys(other) == ["y"])
    var responses: [[String]] = []
    loop: while true {
      switch all.next(maxBytes: 1 << 20) {
      case .events(_, _, let events, _):
        responses.append(events.map { String(decoding: $0.record.key, as: UTF8.self) })
      case .needsHistory: all.readHistory()
      default: break loop
      }
    }
    #expect(responses == [(100..<300).map { "k\($0)" }, ["y"]])
  }

  @Test(
    "are skipped by a reader that must be quick, and read by one that may take long",
    arguments: [true, false])
  func longHistory(isInMemory: Bool) throws {
    let step = try Self.owing(recentBytes: isInMemory ? StoreLimits.recentRecordBytes : 0)
    try Self.fill(step)
    var request = WatchRequest(KeyRange(bytes("a"), end: bytes("zz")))
    request.startRevision = Revision(step.revision + 1)
    try step.delete("k", end: "l")
    while step.store.writeTombstones() {}
    try step.put("y", "last")
    try step.store.writeToEngine()
    var bounds = WatchLimits()
    bounds.movedAtOnce = 60
    let hub = WatchHub(source: step.store, progressInterval: .seconds(600), bounds: bounds)
    defer { hub.close() }
    let stream = hub.openStream {}
    _ = stream.create(request)
    var keys: [String] = []
    var left = 0
    loop: while true {
      switch stream.next(maxBytes: 1 << 20) {
      case .events(_, _, let events, _):
        keys += events.map { String(decoding: $0.record.key, as: UTF8.self) }
      case .needsHistory:
        if stream.readHistory(mayTakeLong: false) { continue }
        left += 1
        #expect(stream.readHistory())
      default: break loop
      }
    }
    #expect(keys == (100..<300).map { "k\($0)" } + ["y"])
    // One step reads the events, and one builds their response.
    #expect(left == 2)
  }

  private static func keys(_ stream: WatchStream) -> [String] {
    var keys: [String] = []
    while case .events(_, _, let events, _) = stream.next(maxBytes: 1 << 20) {
      keys += events.map { String(decoding: $0.record.key, as: UTF8.self) }
    }
    return keys
  }

  @Test("delay later writes to the engine, and are redone after a crash")
  func crash() throws {
    var step = try Self.owing()
    try Self.fill(step)
    try step.store.writeToEngine()
    let fed = step.store.engineIndex
    try step.delete("k", end: "l")
    _ = step.store.writeTombstones()
    try step.put("k200", "again")
    try step.store.writeToEngine()
    #expect(step.store.engineIndex == fed)
    try step.reopen()
    #expect(step.store.appliedIndex == fed)
    #expect(try step.value("k200") == "v")
    step.store.checkInvariants()
  }
}
