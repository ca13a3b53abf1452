import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite("a member that is killed at any moment", .serialized)
struct KillTests {
  private static let rounds = TestSettings.size(12, long: 58)
  /// Every this many rounds the server is stopped gracefully, which flushes all data, instead of being killed.
  private static let stopsEvery = 10

  @Test("loses no acknowledged write, leaves no revision gap, and lets watchers resume")
  func killed() async throws {
    var generator = SeededGenerator.fromEnvironment()
    let replay = generator.replay("KillTests")
    let ledger = Ledger()
    let server = try ServerProcess(.underTest)
    defer { server.kill() }
    var watchers = [
      Watcher(key: "\0", end: "\u{7f}"), Watcher(key: "w1/", end: "w10"),
      Watcher(key: "w2/7", end: "w2/8"),
    ]
    try await server.start()
    let lease = try await Self.grant(server)
    for round in 0..<Self.rounds {
      if round > 0 { try await server.start() }
      let clients = try await Self.connect(server, count: 4)
      let goal = ledger.count + Int.random(in: 0...400, using: &generator)
      let seeds = clients.map { _ in UInt64.random(in: 0...UInt64.max, using: &generator) }
      watchers = await withTaskGroup(of: (Int, Watcher)?.self) { group in
        for number in 0..<(2 * clients.count) {
          let client = clients[number / 2]
          var writer = Writer(
            number: number, ledger: ledger, lease: lease,
            generator: SeededGenerator(seed: seeds[number / 2] &+ UInt64(number)))
          group.addTask {
            await writer.run(client)
            return nil
          }
        }
        for (number, watcher) in watchers.enumerated() {
          var watcher = watcher
          let client = clients[number]
          group.addTask {
            await watcher.run(client)
            return (number, watcher)
          }
        }
        group.addTask {
          do {
            try await waitUntil("\(goal) acknowledged writes") { ledger.count >= goal }
            if round % Self.stopsEvery == 5 { try await server.stop() }
          } catch {
            Issue.record(error, "round \(round); \(replay)")
          }
          server.kill()
          return nil
        }
        var after = watchers
        for await case .some((let number, let watcher)) in group { after[number] = watcher }
        return after
      }
    }
    try await server.start()
    try await Self.check(server, ledger, &watchers, lease: lease, replay: replay)
  }

  private static func grant(_ server: ServerProcess) async throws -> Int64 {
    let client = try await WireClient(port: server.clientPort)
    let response: Etcdserverpb_LeaseGrantResponse = try await client.call(
      "Lease/LeaseGrant", Etcdserverpb_LeaseGrantRequest.with { $0.ttl = 7_200 })
    return response.id
  }

  private static func connect(_ server: ServerProcess, count: Int) async throws -> [WireClient] {
    var clients: [WireClient] = []
    for _ in 0..<count { clients.append(try await WireClient(port: server.clientPort)) }
    return clients
  }

  private static func check(
    _ server: ServerProcess, _ ledger: Ledger, _ watchers: inout [Watcher], lease: Int64,
    replay: String
  ) async throws {
    let client = try await WireClient(port: server.clientPort)
    let all = try await client.range(
      .with {
        $0.key = Data([0])
        $0.rangeEnd = Data([0])
      })
    let last = all.header.revision
    var history = Watcher(key: "\0", end: "\u{7f}")
    await history.run(client, through: last)
    let byRevision = Dictionary(grouping: history.seen, by: \.revision)

    print(
      "\(rounds) kills, \(ledger.acknowledged.count) acknowledged writes in \(last - 1) revisions; \(replay)"
    )

    // Every revision appears once, and contains the writes that were acknowledged for it.
    #expect(ledger.acknowledged.count > 500, "too few writes to tell anything")
    #expect(ledger.repeatedRevisions.isEmpty, "\(replay)")
    #expect(byRevision.count == Int(last - 1), "\(replay)")
    #expect(byRevision.keys.min() == 2, "\(replay)")
    #expect(byRevision.keys.max() == last, "\(replay)")
    #expect(history.seen.map(\.revision) == history.seen.map(\.revision).sorted(), "\(replay)")
    let lost = ledger.acknowledged.filter { revision, writes in
      byRevision[revision]?.map(\.write) != writes
    }
    #expect(
      lost.isEmpty, "\(lost.count) of \(ledger.acknowledged.count) writes are lost; \(replay)")
    let values = history.seen.compactMap(\.write.value)
    #expect(Set(values).count == values.count, "a write was done twice; \(replay)")

    // Replaying the history yields the current keys.
    var state: [String: String] = [:]
    for event in history.seen { state[event.write.key] = event.write.value }
    let stored = Dictionary(
      uniqueKeysWithValues: all.kvs.map {
        (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
      })
    #expect(state == stored, "\(replay)")

    // Resumed watchers saw the same events, without gaps or duplicates.
    for number in watchers.indices {
      var watcher = watchers[number]
      let expected = history.seen.filter { watcher.watches($0.write.key) }
      await watcher.run(client, through: expected.last?.revision ?? 0)
      #expect(watcher.seen == expected, "watcher \(number); \(replay)")
    }

    // The lease, its keys and its TTL survived.
    let time: Etcdserverpb_LeaseTimeToLiveResponse = try await client.call(
      "Lease/LeaseTimeToLive",
      Etcdserverpb_LeaseTimeToLiveRequest.with {
        $0.id = lease
        $0.keys = true
      })
    #expect((6_000...7_200).contains(time.ttl), "\(time.ttl) s remain; \(replay)")
    let leased = all.kvs.filter { $0.key.starts(with: Data("leased/".utf8)) }
    #expect(!leased.isEmpty && leased.allSatisfy { $0.lease == lease }, "\(replay)")
    #expect(time.keys.sorted { $0.lexicographicallyPrecedes($1) } == leased.map(\.key), "\(replay)")
    try await checkCompaction(server, client, last: last, replay: replay)
  }

  /// After one more kill, compacted revisions stay compacted and the others stay readable.
  private static func checkCompaction(
    _ server: ServerProcess, _ client: WireClient, last: Int64, replay: String
  ) async throws {
    let floor = last / 2
    let _: Etcdserverpb_CompactionResponse = try await client.call(
      "KV/Compact", Etcdserverpb_CompactionRequest.with { $0.revision = floor })
    let before: Etcdserverpb_HashKVResponse = try await client.call(
      "Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = last })
    server.kill()
    try await server.start()
    let again = try await WireClient(port: server.clientPort)
    var request = Etcdserverpb_RangeRequest.with {
      $0.key = Data([0])
      $0.rangeEnd = Data([0])
      $0.revision = floor - 1
    }
    let status = await #expect(throws: CallStatus.self) { try await again.range(request) }
    #expect(status?.code == .outOfRange, "\(replay)")
    request.revision = floor
    #expect(try await again.range(request).header.revision == last, "\(replay)")
    let after: Etcdserverpb_HashKVResponse = try await again.call(
      "Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = last })
    #expect(after.hash == before.hash, "\(replay)")
    #expect(after.compactRevision == before.compactRevision, "\(replay)")
  }

  @Test("while it compacts keeps the newest versions, and its hash")
  func compacting() async throws {
    var generator = SeededGenerator.fromEnvironment()
    let replay = generator.replay("KillTests")
    let ledger = Ledger()
    let server = try ServerProcess(.underTest)
    defer { server.kill() }
    var hash: Etcdserverpb_HashKVResponse?
    let kills = TestSettings.size(5, long: 15)
    for _ in 0..<kills {
      try await server.start()
      let clients = try await Self.connect(server, count: 3)
      if let hash {
        // The hash at a revision is the same before and after the kill.
        let again = try await Self.hash(clients[2], at: hash.header.revision)
        #expect(again.compactRevision == hash.compactRevision, "\(replay)")
        #expect(again.hash == hash.hash, "\(replay)")
      }
      let compactions = Int.random(in: 2...20, using: &generator)
      let seeds = clients.map { _ in UInt64.random(in: 0...UInt64.max, using: &generator) }
      try await withThrowingTaskGroup(of: Void.self) { group in
        defer { server.kill() }
        for number in 0..<2 {
          var writer = Writer(
            number: number, ledger: ledger, lease: 0, deletes: false,
            generator: SeededGenerator(seed: seeds[number]))
          group.addTask { await writer.run(clients[number]) }
        }
        try await Self.compact(clients[2], seed: seeds[2], attempts: compactions)
        // No compaction comes after this, so nothing changes what the hash covers.
        hash = try await Self.hash(clients[2], at: 0)
      }
    }
    try await server.start()
    let client = try await WireClient(port: server.clientPort)
    let all = try await client.range(
      .with {
        $0.key = Data([0])
        $0.rangeEnd = Data([0])
      })
    var newest: [String: (revision: Int64, value: String?)] = [:]
    for (revision, writes) in ledger.acknowledged.sorted(by: { $0.key < $1.key }) {
      for write in writes { newest[write.key] = (revision, write.value) }
    }
    let stored = Dictionary(
      uniqueKeysWithValues: all.kvs.map { (String(decoding: $0.key, as: UTF8.self), $0) })
    #expect(!newest.isEmpty && (hash?.compactRevision ?? 0) > 0, "\(replay)")
    for (key, write) in newest {
      let record = try #require(stored[key], "\(key) is lost; \(replay)")
      // An unacknowledged write may have followed.
      #expect(record.modRevision >= write.revision, "\(key); \(replay)")
      if record.modRevision == write.revision {
        #expect(String(decoding: record.value, as: UTF8.self) == write.value, "\(key); \(replay)")
      }
    }
    print(
      "\(kills) kills while compacting, \(ledger.acknowledged.count) acknowledged writes; \(replay)"
    )
  }

  private static func hash(
    _ client: WireClient, at revision: Int64
  ) async throws -> Etcdserverpb_HashKVResponse {
    try await client.call(
      "Maintenance/HashKV", Etcdserverpb_HashKVRequest.with { $0.revision = revision })
  }

  /// Repeatedly compacts to a revision below the current one.
  private static func compact(
    _ client: WireClient, seed: UInt64, attempts: Int
  ) async throws {
    var generator = SeededGenerator(seed: seed)
    var now: Int64 = 0
    for _ in 0..<attempts {
      let goal = now + 20
      try await waitUntil("revision \(goal)") {
        now = try await client.range(.with { $0.key = Data("w".utf8) }).header.revision
        return now >= goal
      }
      let floor = max(1, now - Int64.random(in: 10...200, using: &generator))
      do {
        let _: Etcdserverpb_CompactionResponse = try await client.call(
          "KV/Compact", Etcdserverpb_CompactionRequest.with { $0.revision = floor })
      } catch let status as CallStatus where status.code == .outOfRange {
        continue
      }
    }
  }

  @Test("that is paused resumes where it stopped")
  func paused() async throws {
    try await withServer(.underTest) { server in
      let client = try await WireClient(port: server.clientPort)
      let watch = try await client.watches()
      try await watch.create { $0.key = Data("a".utf8) }
      #expect(try await watch.next().created)
      try await client.put("a", "before")
      try await server.process?.pause()
      async let during = client.put("a", "during")
      // The pause is longer than the election timeout.
      try await Task.sleep(for: .seconds(2))
      server.process?.signal(SIGCONT)
      let revision = try await during.header.revision
      #expect(revision == 3)
      #expect(try await client.put("a", "after").header.revision == 4)
      #expect(try await watch.events(3).map(\.kv.modRevision) == [2, 3, 4])
    }
  }
}
