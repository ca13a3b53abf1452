import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "backups and restores of a member that serves the Kubernetes API",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct TimelineTests {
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
    try await cluster.restart(by: SIGKILL, flags: ["--force-new-cluster", "--new-store"]) {
      try FileManager.default.removeItem(atPath: data + "/member")
      try FileManager.default.moveItem(atPath: data + "/behind", toPath: data + "/member")
    }
    try await checkJump()
  }
}
