import KeelsonEngine
import KeelsonMemory
import KeelsonTestSupport
import Testing

@testable import KeelsonMVCC
@testable import KeelsonPrimitives

@Suite("Watches of a large deletion of values on disk")
struct WatchMemoryTests {
  private static let keys = 120
  private static let valueBytes = 10_000

  /// A store with 1.2 MB of evicted values below `key/`, and one more at `other`.
  private func coldStore(recentBytes: Int) throws -> SteppedStore {
    var configuration = StoreConfiguration()
    configuration.recentRecordBytes = recentBytes
    configuration.memoryBytes = 0
    let step = try SteppedStore(configuration)
    let value = String(repeating: "v", count: Self.valueBytes)
    for number in 0..<Self.keys { try step.put("key/\(number)", value) }
    try step.put("other", value)
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    return step
  }

  /// Deletes all keys, and returns a stream for each request that has yet to read the deletion.
  private func streams(_ requests: [WatchRequest], in step: SteppedStore) throws -> [WatchStream] {
    try step.delete("a", end: "z")
    try step.store.writeToEngine()
    let hub = WatchHub(source: step.store)
    step.store.releaseValues()

    return requests.map { request in
      var request = request
      request.startRevision = step.store.currentRevision
      let stream = hub.openStream {}
      _ = stream.create(request)
      return stream
    }
  }

  private func request(_ prefix: String, previous: Bool = true) -> WatchRequest {
    var request = WatchRequest(.prefix(bytes(prefix)))
    request.previous = previous
    return request
  }

  private func next(of stream: WatchStream, within budget: MemoryBudget) -> WatchOutput {
    while true {
      let output = stream.next(maxBytes: 1)
      guard case .needsHistory = output else { return output }
      stream.readHistory(within: budget)
    }
  }

  private func events(of stream: WatchStream, within budget: MemoryBudget) -> [WatchEvent]? {
    guard case .events(_, _, let events, _) = next(of: stream, within: budget) else { return nil }
    return events
  }

  @Test("take turns, and each gets all previous values", arguments: [0, 10_000_000])
  func turns(recentBytes: Int) async throws {
    let budget = MemoryBudget(capacity: 2_000_000)
    let all = try streams(
      Array(repeating: request("key/"), count: 3), in: coldStore(recentBytes: recentBytes))

    var unsent = events(of: all[0], within: budget)
    #expect(unsent?.count == Self.keys)
    #expect(budget.bytes(of: .response) >= Self.keys * Self.valueBytes)
    for stream in all.dropFirst() {
      #expect(events(of: stream, within: budget) == nil)
      #expect(stream.isAwaitingMemory)
    }

    for stream in all.dropFirst() {
      unsent = nil
      unsent = try await eventually("the events") { events(of: stream, within: budget) }
      #expect(unsent?.count { $0.previous?.value.count == Self.valueBytes } == Self.keys)
    }
    unsent = nil
    try await waitUntil("the release of the memory") { budget.bytes(of: .response) == 0 }
  }

  @Test("do not wait for values that they do not need", arguments: [0, 10_000_000])
  func unaffected(recentBytes: Int) throws {
    let budget = MemoryBudget(capacity: 0)
    let all = try streams(
      [request("key/", previous: false), request("other")], in: coldStore(recentBytes: recentBytes))

    #expect(events(of: all[0], within: budget)?.count == Self.keys)
    #expect(events(of: all[1], within: budget)?.map(\.previous?.value.count) == [Self.valueBytes])
  }

  @Test("do not hold up the event of a single large value, which all its watches share")
  func singleValue() throws {
    let step = try coldStore(recentBytes: 10_000_000)
    try step.put("large", String(repeating: "v", count: 1_500_000))
    try step.store.writeToEngine()
    while step.store.evictValues() {}
    let all = try streams([request("large"), request("large")], in: step)

    let budget = MemoryBudget(capacity: 0)
    let previous = try all.map { try #require(events(of: $0, within: budget)?.first?.previous) }
    #expect(previous[0].value.count == 1_500_000)
    #expect(previous[0].storage === previous[1].storage)
  }

  @Test("are not deprived of memory by the values that the deletion has left on disk")
  func heldBytes() throws {
    let step = try coldStore(recentBytes: 10_000_000)
    let before = step.store.heldBytes
    try step.delete("a", end: "z")
    #expect(step.store.heldBytes < before + Self.valueBytes)
  }

  @Test("end as compacted if it can never fit")
  func tooLarge() throws {
    let step = try coldStore(recentBytes: 0)
    let stream = try streams([request("key/")], in: step)[0]

    let output = next(of: stream, within: MemoryBudget(capacity: 500_000))
    guard case .canceled(_, _, let compacted, _) = output else {
      Issue.record("not canceled: \(output)")
      return
    }
    #expect(compacted == step.store.currentRevision.next)
  }
}
