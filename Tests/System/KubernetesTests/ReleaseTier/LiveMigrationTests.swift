import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "copying keys to a store that serves the Kubernetes API", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct LiveMigrationTests {
  private static let credentials = ["get", "--prefix", "/keelson/kubernetes/"]
  private static let migration = ["migrate-from", "--overwrite", "--cut-over", "--quiet", "0s"]
  private static let namespace = "/registry/namespaces/default"

  private func start(_ words: [String], port: Int, in folder: TemporaryDirectory) throws
    -> ChildProcess
  {
    try ChildProcess(
      try Programs.ours("keelsonctl"), ["--endpoints", "127.0.0.1:\(port)"] + words, in: folder.path
    )
  }

  /// Waits until a key exists, or until it does not.
  private func wait(
    for key: String, exists: Bool = true, in cluster: KubernetesCluster, member: Int = 0
  ) async throws {
    try await waitUntil("\(key) to \(exists ? "exist" : "be deleted")", seconds: 60) {
      let found = try await cluster.control("etcdctl", ["get", "--keys-only", key], member: member)
      return found.code == 0 && found.output.isEmpty != exists
    }
  }

  @Test("migrate-from keeps the CA, and the controllers resume when it ends")
  func fromEtcd() async throws {
    let target = try await KubernetesCluster()
    let before = try await target.control("etcdctl", Self.credentials).output
    try await withServer(.etcd) { source in
      _ = try await source.control(["put", "/keelson/other", "1"])
      let result = try await target.control("keelsonctl", Self.migration + [source.endpoint])
      #expect(result.code == 0, "\(result)")
      #expect(result.errors.contains("not copied: 1 keys"), "\(result.errors)")
    }
    #expect(try await target.control("etcdctl", ["get", "--prefix", "/keelson/"]).output == before)
    try await wait(for: Self.namespace, in: target)
  }

  @Test(
    "the controllers stay paused under a new leader, and resume after the command is killed")
  func pause() async throws {
    let target = try await KubernetesCluster(members: 3)
    let leader = try await target.leader()
    let other = (leader + 1) % 3
    try await withServer(.etcd) { source in
      let migration = try start(
        ["migrate-from", "--overwrite", source.endpoint], port: target.clientPorts[other],
        in: target.folder)
      try #require(await migration.wait(seconds: 60) { $0.errors.contains("copied ") })
      try await target.restart(by: SIGTERM, member: leader)
      _ = try await source.control(["put", "marker", "1"])
      try await wait(for: "marker", in: target, member: other)
      migration.kill()
    }
    try await wait(for: Self.namespace, in: target)
    // Revisions show the order: no object was written before the pause ended.
    let namespace = try await target.control("etcdctl", ["get", Self.namespace, "-w", "fields"])
    let created = try #require(namespace.output.firstMatch(of: /"CreateRevision" : (\d+)/)).1
    let atCreation = try await target.control(
      "etcdctl", Self.credentials + ["--keys-only", "--rev", String(created)])
    #expect(atCreation.output == "/keelson/kubernetes/authority\n\n")
  }

  @Test("a store with another CA keeps it, and a store without one gets the source's credentials")
  func fromKeelson() async throws {
    let (source, target) = (try await KubernetesCluster(), try await KubernetesCluster())
    let endpoint = "127.0.0.1:\(source.clientPorts[0])"
    let before = try await target.control("etcdctl", Self.credentials).output
    _ = try await source.control("keelsonctl", ["kube", "revoke", "ann", "--allow-unknown"])
    let result = try await target.control("keelsonctl", Self.migration + [endpoint])
    #expect(result.code == 0 && result.errors.contains("keeps its own CA"), "\(result)")
    #expect(try await target.control("etcdctl", Self.credentials).output == before)

    try await withServer(.keelson) { empty in
      // In the second round both stores have the same CA.
      for user in ["bob", "eve"] {
        _ = try await source.control("keelsonctl", ["kube", "revoke", user, "--allow-unknown"])
        let result = try await empty.control(
          Self.migration + [endpoint], program: try Programs.ours("keelsonctl"))
        #expect(result.code == 0, "\(result)")
        let copied = try await empty.control(Self.credentials).output
        #expect(try await source.control("etcdctl", Self.credentials).output == copied)
      }
      // A revocation that only the destination has is not undone.
      let program = try Programs.ours("keelsonctl")
      #expect(
        try await empty.control(["kube", "revoke", "joe", "--allow-unknown"], program: program).code
          == 0)
      let own = try await empty.control(Self.credentials).output
      let result = try await empty.control(Self.migration + [endpoint], program: program)
      #expect(result.code == 0 && result.errors.contains("keeps its own revocations"), "\(result)")
      #expect(try await empty.control(Self.credentials).output == own)
    }
  }

  @Test("a user who may write all keys can migrate, without pausing controllers")
  func withoutRoot() async throws {
    try await withServer(.keelson) { target in
      for words in [
        "user add root:pw", "user grant-role root root", "user add ann:pw", "role add all",
        "role grant-permission all readwrite --prefix ",
        "user grant-role ann all", "auth enable",
      ] {
        let outcome = try await target.control(words.components(separatedBy: " "))
        try #require(outcome.code == 0, "\(words): \(outcome)")
      }
      try await withServer(.etcd) { source in
        _ = try await source.control(["put", "key", "value"])
        let result = try await target.control(
          ["--user", "ann:pw"] + Self.migration + ["--without-users", source.endpoint],
          program: try Programs.ours("keelsonctl"))
        #expect(result.code == 0 && result.errors.contains("only root can pause"), "\(result)")
      }
    }
  }

  @Test("make-mirror neither prunes nor overwrites the destination's keys under /keelson/")
  func mirror() async throws {
    let target = try await KubernetesCluster()
    let before = try await target.control("etcdctl", Self.credentials).output
    _ = try await target.control("etcdctl", ["put", "/keelsonian", "pruned"])
    try await withServer(.etcd) { source in
      _ = try await source.control(["put", "/keelson/kubernetes/token-keys", "copied"])
      let mirror = try start(
        ["make-mirror", "--prune", "127.0.0.1:\(target.clientPorts[0])"], port: source.clientPort,
        in: target.folder)
      defer { mirror.kill() }
      try await wait(for: "/keelsonian", exists: false, in: target)
      _ = try await source.control(["put", "/keelson/kubernetes/authority", "followed"])
      _ = try await source.control(["put", "marker", "1"])
      try await wait(for: "marker", in: target)
    }
    #expect(try await target.control("etcdctl", Self.credentials).output == before)
  }
}
