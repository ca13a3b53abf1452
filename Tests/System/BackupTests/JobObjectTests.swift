import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "The objects of keelson.dev",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct JobObjectTests {
  private func apply(
    _ kind: String, _ name: String, _ spec: String = "{}", to cluster: ArchivingCluster,
    as user: String = ""
  ) async throws {
    try await cluster.kubectl(
      "apply -f - \(user.isEmpty ? "" : "--as=" + user)",
      input: "apiVersion: keelson.dev/v1\nkind: \(kind)\nmetadata: {name: \(name)}\nspec: \(spec)")
  }

  @Test("show and steer backups and drills, across a leader change and a restore", .testHooks)
  func backups() async throws {
    let folder = try TemporaryDirectory()
    let flags = ["--backup-target", "file://\(folder.path)"]
    // Each new leader checks the target, so a busy machine must not cause an election.
    let cluster = try await ArchivingCluster.started(
      3, kubernetes: true, target: flags[1], flags: ["--election-timeout=4000"], checksOnce: true)
    try await cluster.waitFor("Passed", in: "get restoredrills")
    try await cluster.waitFor("Completed", in: "get backups")
    try await cluster.waitFor("@every 6h", in: "get keelson")

    try await cluster.kubectl(
      "create clusterrolebinding ann --clusterrole=keelson:backup-operator --user=ann")
    try await apply("Backup", "before-upgrade", to: cluster, as: "ann")
    await #expect(throws: HarnessError.self) {
      try await apply("BackupSchedule", "short", to: cluster, as: "ann")
    }
    try await cluster.waitFor("Completed", in: "get backup before-upgrade")
    try await cluster.waitFor("BackupCompleted", in: "describe backup before-upgrade")

    try await apply(
      "BackupSchedule", "often", "{schedule: '@every 1s', drill: false, retention: {count: 2}}",
      to: cluster)
    try await cluster.waitForLog("expired backups were deleted")
    cluster.kill(try await cluster.leader())
    try await cluster.waitForLog("expired backups were deleted")
    try await cluster.kubectl(
      #"patch backupschedule often --type=merge -p {"spec":{"suspend":true}}"#)
    try await apply("RestoreDrill", "now", to: cluster)
    try await cluster.waitFor("Passed", in: "get restoredrill now")
    let listed = try await ListedTimeline.all(flags).flatMap(\.backups)
    #expect(listed.map(\.schedule) == ["default", "", "often", "often"])
    try await waitUntil("one object for each backup") {
      try await cluster.kubectl("get backups -o jsonpath={.items[*].status.id}").split(
        separator: " "
      ).sorted() == listed.map { $0.id[...] }.sorted()
    }

    // A drill notices a missing object.
    try await cluster.archive()
    let timeline = try #require(try await ListedTimeline.all(flags).first).timeline
    let data = "\(folder.path)/\(timeline)/full/\(listed[3].id).data"
    try FileManager.default.moveItem(atPath: data, toPath: folder.path + "/away")
    try await apply("RestoreDrill", "broken", to: cluster)
    try await cluster.waitFor("\(listed[3].id).data does not exist", in: "get events")
    try await cluster.waitFor("\(listed[3].id).data does not exist", in: "get restoredrill broken")
    try await cluster.waitFor("DrillFailed", in: "get events")
    try FileManager.default.moveItem(atPath: folder.path + "/away", toPath: data)
    try await waitUntil("a new full backup", seconds: ArchivingCluster.backupSeconds) {
      try await ListedTimeline.all(flags).first?.backups.count == listed.count + 1
    }
    try await cluster.archive()
    cluster.killAll()

    let copy = try ArchivingCluster(kubernetes: true, flags: ["--backup-target", flags[1]])
    try await copy.restore(flags)
    try await copy.waitFor("belongs to another timeline", in: "get backup before-upgrade")
    try await copy.waitForLog("a restore drill passed")
    #expect(
      try await ListedTimeline.all(flags).first?.backups.dropLast().map(\.id) == listed.map(\.id))
  }

  @Test("a CRD that someone has made namespaced is reported, and stops no backup", .release)
  func namespacedCRD() async throws {
    let folder = try TemporaryDirectory()
    let cluster = try ArchivingCluster(kubernetes: true)
    let crd = "crd/backupschedules.keelson.dev"
    try await cluster.start(flags: ["--job-objects"])
    try await cluster.waitFor("scope: Cluster", in: "get \(crd) -o yaml")

    // Without the flag, no controller restores the CRD first.
    cluster.killAll()
    try await cluster.start()
    try await cluster.waitFor("readyz check passed", in: "get --raw /readyz?verbose")
    let original = try await cluster.kubectl("get \(crd) -o yaml")
    try await cluster.kubectl("delete \(crd)")
    try await cluster.kubectl(
      "create -f -", input: original.replacing("scope: Cluster", with: "scope: Namespaced"))

    cluster.killAll()
    try await cluster.start(flags: ["--backup-target=file://\(folder.path)"])
    try await cluster.archive()
    try await cluster.waitForLog("backupschedules.keelson.dev is namespaced")
    try await cluster.kubectl("delete \(crd) --wait=false")
    try await cluster.waitFor(
      #""kind":"BackupSchedule""#, in: "get --raw /apis/keelson.dev/v1/backupschedules/default")
  }

  @Test("a CompactionPolicy replaces the retention of the flags, also without a target")
  func compaction() async throws {
    let cluster = try ArchivingCluster(kubernetes: true, flags: ["--job-objects"])
    try await cluster.start()
    try await cluster.waitFor(
      "keelson.dev/v1", in: "get --raw /apis/keelson.dev/v1/compactionpolicies")
    await #expect(throws: HarnessError.self) {
      try await apply("CompactionPolicy", "other", to: cluster)
    }
    await #expect(throws: HarnessError.self) {
      try await apply("CompactionPolicy", "default", "{retention: 1h, revisions: 5}", to: cluster)
    }
    try await apply("Backup", "hopeless", to: cluster)
    try await cluster.waitFor("no --backup-target", in: "get backups")
    #expect(try await cluster.metric("etcd_debugging_mvcc_compact_revision")[0] == 0)
    try await apply("CompactionPolicy", "default", "{retention: 1s}", to: cluster)
    try await cluster.waitFor("Ready", in: "get compactionpolicies")
    // Writing the status does not keep the store busy.
    try await waitUntil("a compaction of everything") {
      try await cluster.metric("etcd_debugging_mvcc_compact_revision")
        == cluster.metric("etcd_debugging_mvcc_current_revision")
    }
  }
}
