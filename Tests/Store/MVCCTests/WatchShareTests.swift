import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonMVCC

/// Watch events that are delivered over several calls of `publish`, or read in several steps.
@Suite("Watches that are notified in portions") struct WatchShareTests {
  let model = WatchModel()

  private func hub(_ change: (inout WatchLimits) -> Void) -> WatchHub {
    var bounds = WatchLimits()
    change(&bounds)
    return WatchHub(source: model, progressInterval: .seconds(1), bounds: bounds)
  }

  private func put(_ keys: Range<Int>) {
    model.write(keys.map { (Bytes("k\($0)".utf8), [7]) })
  }

  @Test("are woken when the rest of their transaction has been published to others")
  func wakeAfterLastShare() {
    let hub = hub { $0.publicationSteps = 4 }
    let wakes = WatchClient.Counter()
    let stream = hub.openStream { wakes.value.add(1, ordering: .relaxed) }
    _ = stream.create(WatchRequest(KeyRange(Bytes("k0".utf8))))
    put(0..<20)
    var (received, isOver) = (0, false)
    while !isOver {
      isOver = hub.publish(through: model.currentRevision)
      // A client pulls only when it is woken.
      guard wakes.value.exchange(0, ordering: .relaxed) > 0 else { continue }
      while case .events(_, _, let events, _) = stream.next(maxBytes: 1_000) {
        received += events.count
      }
    }
    #expect(received == 1)
    // A later transaction has its own wake-up.
    put(0..<1)
    #expect(hub.publish(through: model.currentRevision))
    #expect(wakes.value.load(ordering: .relaxed) == 1)
  }

  @Test("apply backpressure to writes that arrive faster than they can be published")
  func boundedLag() {
    let hub = hub { $0.publicationSteps = 10 }
    let stream = hub.openStream {}
    _ = stream.create(WatchRequest(.prefix([])))
    for _ in 0..<200 {
      for key in 0..<100 { put(key..<key + 1) }
      hub.publish(through: model.currentRevision)
    }
    let lag = model.currentRevision.rawValue - hub.published.rawValue
    #expect(lag < 2_000)
  }

  /// Adds a watch of a key, or of all keys, that lags from revision 2 on.
  @discardableResult
  private func addBehind(
    _ keys: KeyRange, through target: Revision, to state: inout WatchStreamState,
    of stream: WatchStream, _ hub: WatchHub
  ) throws -> WatchHandle {
    let handle = try state.reserve(WatchRequest(keys)).get()
    let token = hub.register(keys, WatchReference(stream: stream, handle: handle))
    _ = state.start(
      handle, token: token, current: Revision(1), complete: Revision(1), compacted: .zero)
    // Its queue is not empty by then.
    state.notify(handle, SubRevision(main: Revision(2), sub: 0), isTombstone: false)
    state.fallBehind(Int(handle.slot), firstMissed: Revision(2), target: target)
    return handle
  }

  @Test("do not get the part of a transaction that has been read so far")
  func partlyRead() throws {
    let hub = hub { _ in }
    let stream = hub.openStream {}
    var state = WatchStreamState(bounds: hub.bounds)
    put(0..<5)
    // This happens just before a reader thread collects the lagging watches.
    try addBehind(.prefix([]), through: Revision(2), to: &state, of: stream, hub)
    state.history = .reading
    let behind = state.catchUp()
    var plan = try #require(behind)
    let recent = model.recentEvents(from: plan.from, through: Revision(2), maxEvents: 100)
    let slice = try #require(recent)
    let finds = plan.finds(slice)
    state.add(finds[..<2], of: slice)
    if case .events = state.next(maxBytes: 1_000, published: Revision(2), source: model) {
      Issue.record("a part of a transaction was sent")
    }
    state.apply(slice, to: plan, finds: finds[2...])
    state.history = .idle
    guard
      case .events(_, _, let events, _) = state.next(
        maxBytes: 1_000, published: Revision(2), source: model)
    else {
      Issue.record("the transaction was not sent")
      return
    }
    #expect(events.count == 5)
  }

  @Test("have their ranges collected without the lock, and not again for each slice")
  func interests() throws {
    let hub = hub { $0.inlineWatches = 1 }
    let stream = hub.openStream {}
    var state = WatchStreamState(bounds: hub.bounds)
    for _ in 0..<4 { put(0..<3) }
    for key in ["k0", "k1"] {
      try addBehind(
        KeyRange(Bytes(key.utf8)), through: Revision(5), to: &state, of: stream, hub)
    }
    /// Reads one revision for the lagging watches, as `readHistory` does.
    func read() throws -> (before: WatchStreamState.Interests?, after: WatchStreamState.Interests?)
    {
      let behind = state.catchUp()
      var plan = try #require(behind)
      let before = plan.ranges.isEmpty ? plan.interests : nil
      let recent = model.recentEvents(from: plan.from, through: plan.from, maxEvents: 100)
      let slice = try #require(recent)
      let finds = plan.finds(slice)
      #expect(finds.map(\.0) == plan.handles)
      state.apply(slice, to: plan, finds: finds[...])
      return (before, plan.interests)
    }
    let first = try read()
    #expect(first.before == nil)
    let second = try read()
    #expect(second.before != nil && second.before === first.after)
    // The range of this additional watch has not been collected yet.
    try addBehind(KeyRange(Bytes("k2".utf8)), through: Revision(5), to: &state, of: stream, hub)
    #expect(try read().before == nil)
  }
}
