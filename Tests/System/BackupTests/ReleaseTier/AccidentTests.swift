import Foundation
import KeelsonClient
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Accidents with backups", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason))
)
struct AccidentTests {
  private let folder: TemporaryDirectory
  private var flags: [String] { ["--backup-target", "file://" + folder.path] }

  init() throws { folder = try TemporaryDirectory() }

  private func files(in directory: String) throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: folder.path).filter {
      $0.contains("/\(directory)/0")
    }.sorted()
      .map { "\(folder.path)/\($0)" }
  }

  @Test(
    "a drill that finds a segment missing or damaged causes a full backup", .testHooks,
    arguments: [true, false])
  func lostSegment(isMissing: Bool) async throws {
    let cluster = try await ArchivingCluster.started(
      kubernetes: true, target: flags[1], checksOnce: true)
    try await cluster.waitFor("default", in: "get backupschedules")
    let timeline = try #require(try await ListedTimeline.all(flags).first).timeline
    try await waitUntil("the first prune, which also checks the target", seconds: 60) {
      FileManager.default.fileExists(atPath: "\(folder.path)/\(timeline)/marks")
    }
    try await cluster.archive("step", "lost")
    let segment = try #require(try files(in: "changes").last)
    try await cluster.archive("step", "later")
    if isMissing {
      try FileManager.default.removeItem(atPath: segment)
    } else {
      try Data().write(to: URL(filePath: segment))
    }
    try await cluster.kubectl(
      "create -f -", input: "apiVersion: keelson.dev/v1\nkind: RestoreDrill\nmetadata: {name: now}")
    try await cluster.waitForLog("the archive has a gap")
    try await cluster.waitForLog("a restore drill passed", count: 2)
    try await cluster.waitForLog("a full backup is complete", count: 2)
    #expect(cluster.count("a restore drill failed") == 1)
    #expect(try await cluster.metric("keelson_archive_gaps_total")[0] == 1)
    let copy = try ArchivingCluster()
    try await copy.restore(flags)
    #expect(try await copy.value("step") == "later")
  }

  @Test("the backup that the newest state needs cannot be pruned")
  func neededBackup() async throws {
    let cluster = try ArchivingCluster()
    try await cluster.start()
    for value in ["old", "new"] {
      _ = try await cluster.client.put("step", value)
      try await control(
        cluster.endpoints + ["backup", "create", "--allow-unencrypted-backups"] + flags)
    }
    let ids = try await ListedTimeline.all(flags).flatMap(\.backups).map(\.id)
    let refusal = try await attempt(["backup", "prune", "--yes", "--backup", ids[1]] + flags)
    #expect(
      refusal.code == 1 && refusal.errors.contains("cannot be restored without"), "\(refusal)")
    #expect(
      try await control(["backup", "prune", "--yes", "--backup", ids[0]] + flags).contains(
        "deleted 1 full backup "))
  }

  @Test(
    "an interrupted restore leaves nothing, and after a killed one no empty store starts",
    arguments: [SIGINT, SIGKILL])
  func interruptedRestore(signal: Int32) async throws {
    try #require(ObjectStorage.isInstalled, ObjectStorage.reason)
    let storage = try await ObjectStorage()
    let cluster = try await ArchivingCluster.started(target: storage.target())
    let (copy, source) = (
      try ArchivingCluster(),
      ["backup", "restore", "--backup-target", storage.target(throughProxy: true)]
    )
    try await cluster.archive("step", "kept")
    try await storage.inject("hang-data")
    let restore = try ChildProcess(
      try Programs.ours("keelsonctl"), source + copy.identity(0),
      environment: ObjectStorage.environment, in: folder.path)
    try await waitUntil("the download: \(restore.errors)", seconds: 60) {
      try await storage.strikes() > 0
    }
    restore.signal(signal)
    #expect(try await restore.wait(seconds: 60) != 0)
    if signal == SIGINT {
      #expect(
        restore.errors.contains("interrupted")
          && !FileManager.default.fileExists(atPath: copy.dataDirectory()))
    } else {
      let port = LoopbackPorts.next()
      let urls = [
        "--listen-peer-urls", copy.peerURL(0), "--listen-client-urls", "http://127.0.0.1:\(port)",
      ]
      let start = try await run(try Programs.ours("keelson"), copy.identity(0) + urls)
      #expect(start.code != 0 && start.errors.contains("has not finished: repeat it"), "\(start)")
    }
    try await copy.restore(["--backup-target", storage.target()])
    #expect(try await copy.value("step") == "kept")
  }
}
