import KeelsonClient
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

/// Watches against a real etcd.
@Suite(
  "watches", .enabled(if: RealEtcd.isInstalled, "\(RealEtcd.missingReason)"), .serialized)
struct WatchTests {
  @Test("a watch from a revision delivers every event once, with the previous record")
  func history() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    try await client.put("a", "1")
    try await client.put("b", "x")
    try await client.put("a", "2")
    try await client.delete(.key("a"))
    var request = WatchRequest(.key("a"), startRevision: Revision(2))
    request.returnsPrevious = true
    var events: [WatchEvent] = []
    for try await response in client.watch(request) {
      events += response.events
      if events.count >= 3 { break }
    }
    #expect(events.map(\.kind) == [.put, .put, .delete])
    #expect(events.map(\.record.valueText) == ["1", "2", ""])
    #expect(events.map { $0.previous?.valueText } == [nil, "1", "2"])
    await client.shutdown()
  }

  @Test("a watch resumes after its server was killed, without gaps or duplicates")
  func resume() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    var request = WatchRequest(.prefix("k"))
    request.announcesCreation = true
    let watch = client.watch(request)
    let (ready, signal) = AsyncStream<Void>.makeStream()
    let reader = Task { try await Self.changes(in: watch) { signal.yield() } }
    for await _ in ready { break }
    var written: [String] = []
    for round in 0..<4 {
      if round > 0 {
        try etcd.kill()
        try etcd.start()
      }
      for number in 0..<20 {
        let value = "\(round).\(number)"
        let put = try await client.put("k\(number % 7)", value, timeout: .after(.seconds(10)))
        written.append("\(put.header.revision.rawValue)=\(value)")
      }
    }
    let end = try await client.put("k", "end", timeout: .after(.seconds(10)))
    written.append("\(end.header.revision.rawValue)=end")

    let watched = try await reader.value
    #expect(watched == written)
    await client.shutdown()
  }

  /// Returns the events as `REVISION=VALUE`, up to the value "end".
  private static func changes(
    in watch: some AsyncSequence<WatchResponse, some Error>, onCreation: () -> Void
  ) async throws -> [String] {
    var changes: [String] = []
    for try await response in watch {
      if response.isCreation { onCreation() }
      changes += response.events.map { "\($0.record.modRevision.rawValue)=\($0.record.valueText)" }
      if response.events.last?.record.valueText == "end" { break }
    }
    return changes
  }

  @Test("a compacted revision ends a watch with the oldest available revision")
  func compacted() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    for number in 0..<5 { try await client.put("a", "\(number)") }
    try await client.compact(before: Revision(4))
    let error = await #expect(throws: KeelsonError.self) {
      for try await _ in client.watch(.key("a"), from: Revision(2)) {}
    }
    #expect(error?.code == .compacted)
    #expect(error?.compactRevision == Revision(4))
    await client.shutdown()
  }

  @Test("progress is reported periodically and on request")
  func progress() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    let revision = try await client.put("other", "1").header.revision
    var request = WatchRequest(.key("a"))
    request.notifiesProgress = true
    do {
      var responses = client.watch(request).makeAsyncIterator()
      let response = try await responses.next()
      #expect(response?.isProgress == true && response?.header.revision == revision)
    }
    request.notifiesProgress = false
    request.announcesCreation = true
    let watch = client.watch(request)
    var responses = watch.makeAsyncIterator()
    let creation = try await responses.next()
    #expect(creation?.isCreation == true)
    await watch.requestProgress()
    let progress = try await responses.next()
    #expect(progress?.isProgress == true)
    await client.shutdown()
  }

  @Test("a response larger than a message is fragmented and reassembled")
  func fragments() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    var transaction = Transaction()
    for number in 0..<6 {
      transaction.success.append(
        .put(PutRequest("k\(number)", [UInt8](repeating: 7, count: 200_000))))
    }
    for _ in 0..<6 { try await client.commit(transaction) }
    var count = 0
    for try await response in client.watch(.prefix("k"), from: Revision(2)) {
      count += response.events.count
      let last = response.events.last?.record.modRevision
      #expect(response.events.filter { $0.record.modRevision == last }.count == 6)
      if count == 36 { break }
    }
    #expect(count == 36)
    await client.shutdown()
  }

  @Test("cancelling the task ends a watch quietly")
  func cancellation() async throws {
    let etcd = try RealEtcd()
    let client = try StoreClient(Configuration(endpoints: [etcd.endpoint]))
    var request = WatchRequest(.key("a"))
    request.announcesCreation = true
    let watch = client.watch(request)
    let isCreated = Shared(false)
    let reader = Task {
      for try await _ in watch { isCreated.withLock { $0 = true } }
    }
    try await waitUntil("the creation of the watch") { isCreated.withLock { $0 } }
    reader.cancel()
    try await reader.value
    await client.shutdown()
  }
}
