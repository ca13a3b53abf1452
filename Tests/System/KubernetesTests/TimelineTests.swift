import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "backups and restores of a member that serves the Kubernetes API",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct TimelineTests {
  private func files(in folder: TemporaryDirectory) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { !$0.hasPrefix(".") }
  }

  private func backupCount(_ cluster: KubernetesCluster) -> Int {
    cluster.log().matches(of: /a backup is complete/).count
  }

  @Test(
    "the first backup has the CA, and a member with a new disk deletes no backup of the lost store")
  func lostDisk() async throws {
    let folder = try TemporaryDirectory()
    let flags = ["--backup-dir", folder.path, "--backup-retention", "1"]
    let cluster = try await KubernetesCluster(flags: flags)
    try await cluster.eventually("a backup is taken") { backupCount(cluster) == 1 }
    let lost = try #require(try files(in: folder).first)
    let content = try Data(contentsOf: URL(filePath: folder.path + "/" + lost))
    #expect(content.range(of: Data("/keelson/kubernetes/authority".utf8)) != nil)

    try await cluster.restart(by: SIGKILL, flags: ["--backup-interval", "1s"]) {
      try FileManager.default.removeItem(atPath: cluster.folder.path + "/m0")
    }
    try await cluster.eventually("backups are taken") { backupCount(cluster) >= 2 }
    #expect(try files(in: folder).contains(lost))
    #expect(cluster.log().contains(#""removed":1"#), "\(cluster.log())")
  }

  @Test("backups that are dated in the future do not displace new ones")
  func futureBackups() async throws {
    let folder = try TemporaryDirectory()
    let cluster = try await KubernetesCluster(flags: [
      "--backup-dir", folder.path, "--backup-retention", "2",
    ])
    try await cluster.eventually("a backup is taken") { backupCount(cluster) == 1 }
    let first = try #require(try files(in: folder).first)
    try await cluster.mustKubectl("create", "namespace", "later")
    let revision = try await cluster.currentRevision()
    try await cluster.restart(by: SIGTERM) {
      for year in ["2998", "2999"] {
        let future = first.replacing(/m0-\d{4}/, with: "m0-" + year)
        try FileManager.default.copyItem(
          atPath: folder.path + "/" + first, toPath: folder.path + "/" + future)
      }
      try FileManager.default.removeItem(atPath: folder.path + "/" + first)
    }
    try await cluster.eventually("a backup is taken") { backupCount(cluster) == 1 }
    let revisions = try files(in: folder).compactMap {
      $0.firstMatch(of: /-r(\d+)\.db/).flatMap { Int64($0.1) }
    }
    #expect(revisions.count == 2 && revisions.contains { $0 >= revision }, "\(revisions)")
  }

  @Test("snapshot save --backup-dir skips a dead endpoint, and prunes only its timeline")
  func savedByClient() async throws {
    let folder = try TemporaryDirectory()
    let cluster = try await KubernetesCluster()
    func save() async throws {
      let endpoints = "127.0.0.1:\(LoopbackPorts.next()),127.0.0.1:\(cluster.clientPorts[0])"
      let outcome = try await run(
        try Programs.ours("keelsonctl"),
        [
          "--endpoints", endpoints, "snapshot", "save", "--backup-dir",
          folder.path, "--backup-retention", "1",
        ])
      #expect(outcome.code == 0, "\(outcome.errors)")
      try await cluster.mustControl("put", "a", "b")
    }
    try await save()
    try await save()
    let old = try files(in: folder)
    try #require(old.count == 1)
    try await cluster.restart(by: SIGTERM, flags: ["--force-new-cluster"])
    try await save()
    #expect(try files(in: folder).count == 2 && files(in: folder).contains(old[0]))
  }

  @Test("a second restore and --force-new-cluster start above all revisions that clients saw")
  func revisionsNeverGoBack() async throws {
    let cluster = try await KubernetesCluster()
    let data = cluster.folder.path + "/m0"
    let (older, newer) = (cluster.folder.path + "/older.db", cluster.folder.path + "/newer.db")
    try await cluster.mustControl("snapshot", "save", older)
    try await cluster.mustKubectl("create", "namespace", "shop")
    try await cluster.mustControl("snapshot", "save", newer)
    var seen = try await cluster.currentRevision()
    func checkJump() async throws {
      let path = "/api/v1/configmaps?watch=1&timeoutSeconds=20&resourceVersion=\(seen)"
      #expect(try await cluster.mustKubectl("get", "--raw", path).contains(#""code":410"#))
      try await cluster.mustControl("put", "a", "b")
      let revision = try await cluster.currentRevision()
      #expect(revision > seen)
      seen = revision
    }
    let restored = cluster.folder.path + "/restored.db"
    for file in [newer, restored, restored, older] {
      try await cluster.restart(by: SIGTERM) {
        try FileManager.default.removeItem(atPath: data + "/member")
        let outcome = try await cluster.mustControl(
          "snapshot", "restore", file, "--data-dir", data)
        #expect(outcome.errors.contains("revoked since then are valid again"))
      }
      try await checkJump()
      // Its revisions are close to the clock.
      if file == newer { try await cluster.mustControl("snapshot", "save", restored) }
    }
    // A survivor that lacks the latest writes.
    try await cluster.restart(by: SIGKILL) {
      try FileManager.default.copyItem(atPath: data + "/member", toPath: data + "/behind")
    }
    try await cluster.mustKubectl("create", "configmap", "lost")
    seen = try await cluster.currentRevision()
    try await cluster.restart(by: SIGKILL, flags: ["--force-new-cluster"]) {
      try FileManager.default.removeItem(atPath: data + "/member")
      try FileManager.default.moveItem(atPath: data + "/behind", toPath: data + "/member")
    }
    try await checkJump()
  }
}
