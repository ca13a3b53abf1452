import Foundation
import KeelsonClient
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("Several stores on one target", .release)
struct SharedTargetTests {
  private let folder: TemporaryDirectory
  private let flags: [String]
  private let serverFlags: [String]

  init() throws {
    folder = try TemporaryDirectory()
    try FileManager.default.createDirectory(
      atPath: folder.path + "/archive", withIntermediateDirectories: false)
    flags = ["--backup-target", "file://\(folder.path)/archive"]
    serverFlags = ["--backup-target", flags[1], "--backup-upload-interval=50ms"]
  }

  /// Runs a store that prunes as hard as it can, until it has done so.
  private func prune(_ source: [String]?, writing value: String) async throws -> String? {
    let store = try ArchivingCluster(
      flags: serverFlags + ["--backup-interval=1s", "--backup-retention=1"])
    defer { store.killAll() }
    if let source {
      try await store.restore(flags + source)
    } else {
      try await store.start(flags: ["--new-store"])
    }
    let found = try await store.value("step")
    try await store.archive("step", value)
    try await store.waitForLog("expired backups were deleted")
    return found
  }

  @Test("a copy, an emptied member and a second restore delete nothing and confuse nothing")
  func timelines() async throws {
    let original = try await ArchivingCluster.started(target: flags[1])
    let early = try await original.archive("step", "early")
    try await original.archive("step", "late")
    let own = try #require(try await ListedTimeline.all(flags).first)

    #expect(try await prune([], writing: "copy") == "late")
    #expect(try await prune(nil, writing: "emptied") == nil)
    try await original.archive("step", "last")
    original.killAll()

    let refusal = try await attempt(
      ["backup", "restore", "--data-dir", folder.path + "/data"] + flags)
    #expect(
      refusal.errors.contains("--timeline")
        && refusal.errors.ranges(of: "\n  timeline ").count == 3, "\(refusal.errors)")
    #expect(
      try await prune(["--timeline", own.timeline, "--revision", "\(early)"], writing: "second")
        == "early")
    #expect(try await prune(["--timeline", own.timeline], writing: "third") == "last")
    let all = try await ListedTimeline.all(flags)
    #expect(all.count == 5 && all.allSatisfy { $0.problems.isEmpty && $0.ranges.count == 1 })
    #expect(all.first { $0.timeline == own.timeline }?.backups.map(\.id) == own.backups.map(\.id))

    try await control(["backup", "verify"] + flags)
    let unconfirmed = try await attempt(
      ["backup", "prune", "--timeline", own.timeline, "--all"] + flags, input: "no\n")
    #expect(unconfirmed.code == 1)
    #expect(try await ListedTimeline.all(flags).count == 5)
    try await control(["backup", "prune", "--timeline", own.timeline, "--all", "--yes"] + flags)
    #expect(
      try await ListedTimeline.all(flags).map(\.timeline)
        == all.map(\.timeline).filter { $0 != own.timeline })
  }

  @Test(
    "an old disk image gets a timeline of its own, even if it has overtaken the archive",
    arguments: [0, 5])
  func oldImage(writes: Int) async throws {
    let store = try ArchivingCluster()
    try await store.start(flags: serverFlags)
    try await store.archive("step", "image")
    store.killAll()
    try FileManager.default.copyItem(atPath: store.dataDirectory(), toPath: folder.path + "/image")
    try await store.start(flags: serverFlags)
    try await store.archive("step", "newer")
    #expect(store.count("a full backup is complete") == 0)
    store.killAll()
    let old = try #require(try await ListedTimeline.all(flags).first)

    try FileManager.default.removeItem(atPath: store.dataDirectory())
    try FileManager.default.moveItem(atPath: folder.path + "/image", toPath: store.dataDirectory())
    try await store.start()
    for _ in 0..<writes { try await control(store.endpoints + ["put", "step", "other"]) }
    store.killAll()
    try await store.start(flags: serverFlags)
    try await store.waitForLog("old disk image")
    try await store.archive("step", "forked")
    try await control(store.endpoints + ["backup", "create"] + flags)
    store.killAll()
    let all = try await ListedTimeline.all(flags)
    try #require(all.map(\.backups.count) == [1, 2])
    #expect(try await prune(["--timeline", old.timeline], writing: "") == "newer")
    #expect(try await prune(["--timeline", all[1].timeline], writing: "") == "forked")
  }

  @Test(
    "an idle store uploads nothing, and a full one is still archived",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func idleAndFull() async throws {
    let store = try await ArchivingCluster.started(
      kubernetes: true, target: flags[1],
      flags: ["--quota-backend-bytes=1000000", "--quota-reserve=off"])
    try await store.waitFor("DrillPassed", in: "get events")
    // The job objects get their status a little later, which is a change.
    let isUnchanged = try await eventually("three seconds without a write", seconds: 90) {
      () -> Bool? in
      let revision = try await store.archive()
      let uploaded = try await store.metric("keelson_archive_uploaded_bytes_total")
      try await Task.sleep(for: .seconds(3))
      let isUnchanged = try await store.metric("keelson_archive_uploaded_bytes_total") == uploaded
      return try await store.client.range(RangeRequest(.key("marker"))).header.revision.rawValue
        == revision ? isUnchanged : nil
    }
    #expect(isUnchanged)

    var last = 0
    while try await attempt(
      store.endpoints + ["put", "large/\(last)"], input: String(repeating: "x", count: 200_000)
    ).code == 0 { last += 1 }
    // The alarm follows the refused write.
    try await waitUntil("the alarm") {
      try await control(store.endpoints + ["alarm", "list"]).contains("NOSPACE")
    }
    store.killAll()
    // With free space left, the member would clear the alarm.
    try await store.start(flags: ["--backup-interval=1s", "--quota-backend-bytes=300000"])
    try await store.waitForLog("a restore drill passed")
    #expect(try await control(store.endpoints + ["alarm", "list"]).contains("NOSPACE"))
  }
}
