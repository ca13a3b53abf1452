import Foundation
import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Backups through a fault proxy", .release,
  .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason))
struct StorageFaultTests {
  private static let complete = "a full backup is complete"

  private func start(_ count: Int = 1, flags: [String] = []) async throws -> (
    ObjectStorage, ArchivingCluster
  ) {
    let storage = try await ObjectStorage()
    return (
      storage,
      try await ArchivingCluster.started(
        count, target: storage.target(throughProxy: true), keyFile: storage.keyFile, flags: flags)
    )
  }

  /// Adds data that does not compress, so that a full backup has two parts.
  private func fill(_ cluster: ArchivingCluster) async throws {
    var random = SplitMix64(seed: 1)
    for number in 0..<10 {
      let value = (0..<125_000).map { _ in random.next() }.withUnsafeBytes { Bytes($0) }
      _ = try await cluster.client.put("large/\(number)", value)
    }
  }

  private func restoredValue(_ key: String, _ flags: [String]) async throws -> String? {
    let copy = try ArchivingCluster()
    defer { copy.killAll() }
    try await copy.restore(flags)
    return try await copy.value(key)
  }

  @Test("survive errors, cut uploads, empty pages and lost responses")
  func transient() async throws {
    let (storage, cluster) = try await start(flags: ["--backup-retention=2"])
    try await fill(cluster)
    let faults = [
      "unavailable", "error-in-200", "cut-uploads", "empty-pages", "lost-responses",
      "ignored-conditions", "no-conditions",
    ]
    for (round, fault) in faults.enumerated() {
      try await storage.inject(fault)
      try await cluster.archive("fault", fault)
      try storage.addKey()
      try await cluster.waitForLog("a restore drill passed", count: round + 2)
      #expect(try await storage.strikes() > 0, "\(fault)")
    }
    #expect(!cluster.log.contains(#""level":"error""#), "\(cluster.log)")
    try await waitUntil("two full backups") {
      try await ListedTimeline.all(storage.flags).map(\.backups.count) == [2]
    }
    cluster.killAll()
    try await control(["backup", "verify"] + storage.flags)
    #expect(try await restoredValue("fault", storage.flags) == faults.last)
  }

  @Test("trust no backup that reads back wrong, and prune a locked bucket later")
  func distrust() async throws {
    let (storage, cluster) = try await start(flags: ["--backup-retention=1"])
    let first = try await ListedTimeline.all(storage.flags).flatMap(\.backups).map(\.id)
    try await storage.inject("corruption")
    try storage.addKey()
    try await cluster.waitForLog("has been altered")
    #expect(try await ListedTimeline.all(storage.flags).flatMap(\.backups).map(\.id) == first)

    try await storage.inject("locked")
    try await cluster.waitForLog("expired backups stay")
    try await waitUntil("the metric") {
      try await cluster.metric("keelson_archive_retention_blocked")[0] == 1
    }
    try await cluster.archive()
    #expect(try await ListedTimeline.all(storage.flags).map(\.backups.count) == [2])

    try await storage.inject("none")
    try storage.addKey()
    try await cluster.waitForLog("expired backups were deleted")
    #expect(try await ListedTimeline.all(storage.flags).map(\.backups.count) == [1])
    try await control(["backup", "verify"] + storage.flags)
  }

  @Test(
    "spool an outage that outlasts compactions and a restart, and record a gap beyond the bound",
    arguments: [true, false])
  func outage(hasSpool: Bool) async throws {
    let (storage, cluster) = try await start(flags: hasSpool ? [] : ["--backup-spool-bytes=0"])
    let before = try await cluster.archive("step", "before")
    try await storage.inject("outage")
    var revisions: [Revision] = []
    for step in 0..<3 {
      let spooled = try await cluster.metric("keelson_archive_spool_bytes")[0] ?? 0
      revisions.append(try await cluster.client.put("step", "\(step)").header.revision)
      try await control(cluster.endpoints + ["compaction", "\(revisions[step])"])
      guard hasSpool || step == 0 else { continue }
      try await waitUntil("the spool") {
        try await cluster.metric("keelson_archive_spool_bytes")[0] ?? 0 > spooled
      }
    }
    #expect(try await cluster.metric("keelson_archive_restorable_revision")[0] == Double(before))
    #expect(try await cluster.metric("keelson_archive_restorable_age_seconds")[0] ?? 0 > 0)
    // After a kill, the replay of the log would bring the compacted changes back into memory.
    cluster.members[0]?.signal(SIGTERM)
    #expect(try await cluster.members[0]?.wait(seconds: 60) == 0)
    cluster.kill(0)
    try await cluster.start()
    try await cluster.waitForLog("changes cannot be archived")
    try await storage.inject("none")
    try await cluster.archive("step", "after")

    #expect(try await cluster.metric("keelson_archive_gaps_total")[0] == (hasSpool ? 0 : 1))
    #expect(try await ListedTimeline.all(storage.flags).map(\.ranges.count) == [hasSpool ? 1 : 2])
    #expect(try await restoredValue("step", storage.flags) == "after")
    let middle = storage.flags + ["--revision", "\(revisions[1])"]
    if hasSpool {
      #expect(try await restoredValue("step", middle) == "1")
    } else {
      let refusal = try await attempt(
        ["backup", "restore", "--data-dir", cluster.folder.path + "/copy"] + middle)
      #expect(refusal.errors.contains("the archive has a gap"), "\(refusal.errors)")
    }
  }

  @Test("are repeated by the next leader if one is killed during an upload")
  func killedLeader() async throws {
    let (storage, cluster) = try await start(3)
    try await fill(cluster)
    // A segment with all these changes would have a second part too, and hang.
    try await cluster.archive("step", "before")
    try await storage.inject("hang")
    try storage.addKey()
    try await waitUntil("the second part", seconds: ArchivingCluster.backupSeconds) {
      try await storage.strikes() > 0
    }
    // Changes are uploaded meanwhile.
    try await cluster.archive("step", "during")
    cluster.kill(try await cluster.leader())
    #expect(try await ListedTimeline.all(storage.flags).map(\.backups.count) == [1])
    let count = cluster.count(Self.complete)
    try await storage.inject("none")
    try await cluster.waitForLog(Self.complete, count: count + 1)
    try await cluster.archive("step", "after")
    #expect(
      try await ListedTimeline.all(storage.flags).map { [$0.backups.count, $0.ranges.count] } == [
        [2, 1]
      ])
    try await control(["backup", "verify"] + storage.flags)
    #expect(try await restoredValue("step", storage.flags) == "after")
  }
}
