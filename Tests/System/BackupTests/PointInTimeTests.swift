import Foundation
import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Everything that a restore must bring back.
private struct StoreContents: Equatable {
  struct Entry: Equatable { var value: String, lease: Int64, modified: Int64 }

  var revision: Int64 = 1
  var keys: [String: Entry] = [:]
  var leases: [Int64: Int64] = [:]
  var users: [String: [String]] = [:]
  var roles: Set<String> = []

  init() {}

  init(of client: StoreClient) async throws {
    let all = try await client.range(RangeRequest(.all))
    revision = all.header.revision.rawValue
    for record in all.records {
      keys[String(decoding: record.key, as: UTF8.self)] = Entry(
        value: String(decoding: record.value, as: UTF8.self), lease: record.lease.rawValue,
        modified: record.modRevision.rawValue)
    }
    for lease in try await client.leases().leases {
      leases[lease.rawValue] = try await client.timeToLive(of: lease).grantedSeconds
    }
    for user in try await client.users().names {
      users[user] = try await client.user(user).roles.sorted()
    }
    roles = Set(try await client.roles().names)
  }

  /// Makes a random change, here and in the store.
  mutating func change(_ client: StoreClient, _ random: inout SeededGenerator) async throws {
    let (key, name) = (
      "key/\(Int.random(in: 0..<40, using: &random))", "n\(Int.random(in: 0..<6, using: &random))"
    )
    let lease = leases.keys.sorted().randomElement(using: &random)
    func delete(where isDeleted: ((key: String, value: Entry)) -> Bool) {
      if keys.contains(where: isDeleted) {
        (keys, revision) = (keys.filter { !isDeleted($0) }, revision + 1)
      }
    }
    switch (Int.random(in: 0..<20, using: &random), lease) {
    case (0...2, _):
      let seconds = Int64.random(in: 3_600...7_200, using: &random)
      leases[try await client.grantLease(seconds: seconds).lease.rawValue] = seconds
    case (3...4, let lease?):
      _ = try await client.revokeLease(LeaseID(lease))
      leases[lease] = nil
      delete { $0.value.lease == lease }
    case (5, _):
      _ = try await client.delete(.prefix(key))
      delete { $0.key.hasPrefix(key) }
    case (6, _) where users[name] == nil:
      _ = try await client.addUser(name, password: nil)
      users[name] = []
    case (6, _):
      _ = try await client.deleteUser(name)
      users[name] = nil
    case (7, _) where !roles.contains(name):
      _ = try await client.addRole(name)
      roles.insert(name)
    case (7, _):
      _ = try await client.deleteRole(name)
      (roles, users) = (roles.subtracting([name]), users.mapValues { $0.filter { $0 != name } })
    case (8, _):
      guard let role = roles.sorted().randomElement(using: &random), let held = users[name],
        !held.contains(role)
      else { return }
      _ = try await client.grantRole(role, to: name)
      users[name] = (held + [role]).sorted()
    case (let choice, _):
      let entry = Entry(
        value: "\(random.next())", lease: choice < 13 ? lease ?? 0 : 0, modified: revision + 1)
      _ = try await client.put(key, entry.value, lease: LeaseID(entry.lease))
      (keys[key], revision) = (entry, revision + 1)
    }
  }
}

@Suite("Restores from MinIO", .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason))
struct PointInTimeTests {
  private static let exact = ["--bump-revision", "0", "--mark-compacted=false"]

  private func restored(_ flags: [String]) async throws -> StoreContents {
    let copy = try ArchivingCluster()
    defer { copy.killAll() }
    try await copy.restore(flags + Self.exact)
    return try await StoreContents(of: copy.client)
  }

  @Test(
    "equal the recorded history at any revision and time, and lose at most six seconds", .release)
  func history() async throws {
    var random = SeededGenerator.fromEnvironment()
    let replay = Comment(rawValue: random.replay("PointInTimeTests"))
    let storage = try await ObjectStorage()
    // The default interval leaves two seconds for an upload, which is too little beside other tests.
    let interval = "--backup-upload-interval=\(TestSettings.size(1, long: 4))s"
    let cluster = try await ArchivingCluster.started(
      3, target: storage.target(), keyFile: storage.keyFile, flags: [interval])
    var model = StoreContents()
    var byRevision: [Int64: (contents: StoreContents, time: Date)] = [:]
    var byTime: [(Date, StoreContents)] = []
    func write(for seconds: Double) async throws {
      let end = Date() + seconds
      while Date() < end {
        try await model.change(cluster.client, &random)
        if byRevision[model.revision] == nil { byRevision[model.revision] = (model, Date()) }
      }
    }
    for round in 0..<5 {
      try await write(for: 0.7)
      // Times have a resolution of 0.1 s.
      try await Task.sleep(for: .milliseconds(250))
      byTime.append((Date(), model))
      try await Task.sleep(for: .milliseconds(50))
      if round == 2 { try storage.addKey() }
      guard round == 1 || round == 3 else { continue }
      try await write(for: 0.1)
      cluster.kill(try await cluster.leader())
      try await cluster.start()
      _ = try await cluster.leader()
      try await waitUntil("a new leader") { (try? await cluster.client.leases()) != nil }
    }
    try await write(for: TestSettings.size(7, long: 15))
    let end = Date()
    cluster.killAll()
    for member in 0..<3 {
      try FileManager.default.removeItem(atPath: cluster.dataDirectory(member))
    }

    let newest = try await restored(storage.flags)
    #expect(newest.keys == byRevision[newest.revision]?.contents.keys, replay)
    let lost = end.timeIntervalSince(byRevision[newest.revision + 1]?.time ?? end)
    #expect(lost <= 6, replay)
    print("restored \(newest.revision) of \(model.revision) revisions, which lacks \(lost) s")
    for _ in 0..<20 {
      let revision = Int64.random(in: 2...newest.revision, using: &random)
      #expect(
        try await restored(storage.flags + ["--revision", "\(revision)"])
          == byRevision[revision]?.contents, replay)
    }
    for (time, contents) in byTime {
      let text = time.ISO8601Format(.init(includingFractionalSeconds: true))
      #expect(try await restored(storage.flags + ["--at", text]) == contents, replay)
    }

    try await cluster.restore(storage.flags)
    let again = try await StoreContents(of: cluster.client)
    #expect(
      again.keys == newest.keys && again.leases == newest.leases && again.users == newest.users,
      replay)
    #expect(again.revision > model.revision)
  }

  @Test("export a snapshot that etcd restores")
  func export() async throws {
    let storage = try await ObjectStorage()
    let cluster = try await ArchivingCluster.started(
      target: storage.target(), keyFile: storage.keyFile)
    let lease = try await cluster.client.grantLease(seconds: 600).lease
    _ = try await cluster.client.put("leased", "yes", lease: lease)
    let revision = try await cluster.archive("greeting", "hello")
    try await cluster.archive("greeting", "later")
    let file = cluster.folder.path + "/export.db"
    try await control(["backup", "export", file, "--revision", "\(revision)"] + storage.flags)
    let etcd = try ServerProcess(.etcd)
    let restore = try await run(
      try Programs.peer("bin/etcdutl"),
      ["snapshot", "restore", file, "--data-dir", etcd.dataDirectory])
    #expect(restore.code == 0, "\(restore.errors)")
    try await etcd.start()
    #expect(try await etcd.control(["get", "greeting"]).output == "greeting\nhello\n")
    #expect(try await etcd.control(["lease", "list"]).output.hasPrefix("found 1 leases"))
  }
}
