import KeelsonEngine
import KeelsonPrimitives
import Testing

@testable import KeelsonMVCC

@Suite("A store whose revision jumps")
struct RevisionJumpTests {
  private static let jump = Revision(1_800_000_000_000_000)
  private let engine = MemoryEngine()

  /// Writes new keys in one batch.
  private func put(_ count: Int, into store: Store) throws {
    let index = store.appliedIndex.next
    for _ in 0..<count {
      let key = Bytes("\(store.appliedRevision)".utf8)
      _ = try store.apply(.put(PutOperation(key: key, value: [1])), at: index).get()
    }
    store.finishBatch(appliedIndex: index)
  }

  @Test(
    "cancels the watches of the old timeline, also those from revisions it never had",
    arguments: [0, 2, 1_000])
  func watches(start: Int64) throws {
    let store = try Store(engine: engine)
    let hub = WatchHub(source: store)
    defer { hub.close() }
    let stream = hub.openStream {}
    var request = WatchRequest(KeyRange([9]))
    request.startRevision = Revision(start)
    _ = stream.create(request)
    try put(3, into: store)
    hub.publish(through: store.currentRevision)
    store.jump(to: Self.jump)
    try put(1, into: store)
    hub.publish(through: store.currentRevision)
    var isLast = false
    var response = stream.next(maxBytes: 1 << 20, isLast: &isLast)
    if case .needsHistory = response {
      _ = stream.readHistory(mayTakeLong: true)
      response = stream.next(maxBytes: 1 << 20, isLast: &isLast)
    }
    guard case .canceled(_, _, Self.jump, _) = response else {
      Issue.record("the watch got \(response)")
      return
    }
  }

  @Test("can be hashed at once, and opens again with all keys, divided evenly")
  func reopen() throws {
    let store = try Store(engine: engine)
    try put(9_000, into: store)
    store.jump(to: Self.jump)
    try put(18_000, into: store)
    let hash = try store.hashKV()
    _ = try store.flush()
    let reopened = try Store(engine: engine)
    reopened.checkInvariants()
    #expect(try reopened.hashKV() == hash)
    #expect(reopened.statistics.keys == 27_000 && reopened.liveBytes == store.liveBytes)
    let boundaries = try OccupiedRevisions(engine, through: store.currentRevision)
      .boundaries(maxParts: 3, minRevisions: 1)
    let expected = [1, 9_001].map { StoreLayout.firstKey(Revision(Self.jump.rawValue + $0)) }
    #expect(boundaries == expected)
  }
}
