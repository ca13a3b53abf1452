import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@testable import KeelsonPodBootstrap
@testable import keelsonctl

/// Returns settings as the chart writes them. A later line overrides an earlier one.
private func settings(_ lines: [String]) -> String {
  let usual = [
    "data=/volume/data", "namespace=store", "set=k", "replicas=3", "state=new", "generation=0",
    "last=4", "peer=https://k-@:2380", "client=https://k-@:2379",
  ]
  return (usual + lines).joined(separator: "\n")
}

private func pod(_ ordinal: Int, _ lines: String...) throws -> PodSettings {
  try PodSettings(settings(lines), podName: "k-\(ordinal)")
}

@Suite("the bootstrap record of a release")
struct BootstrapRecordTests {
  /// Format 1, after three pods have bootstrapped.
  private static let released = [
    "format": "1", "generation": "0", "closed": "true",
    "ticket-0": "a", "ticket-1": "b", "ticket-2": "c",
  ]

  @Test("a bootstrap waits until every pod has reported an empty volume")
  func waitsForAll() throws {
    var record = try BootstrapRecord([:])
    #expect(record.request(with: "replaced", try pod(0)) == .wait(for: [1, 2]))
    #expect(record.request(with: "a", try pod(0)) == .wait(for: [1, 2]))
    #expect(record.request(with: "c", try pod(2)) == .wait(for: [1]))
    #expect(record.request(with: "b", try pod(1)) == .bootstrap(size: 3))
    #expect(record.entries == Self.released)
  }

  @Test("only the first volumes may bootstrap, and they agree on the size")
  func once() throws {
    var record = try BootstrapRecord(Self.released)
    for ordinal in 0..<5 {
      #expect(record.request(with: "new", try pod(ordinal, "replicas=5")) == .refuse)
    }
    // One member restarts while another still restores.
    record.close(try pod(1))
    #expect(record.request(with: "a", try pod(0, "replicas=1")) == .bootstrap(size: 3))
    #expect(record.entries == Self.released)
  }

  @Test("a member with data closes a record that is newer than its volume")
  func olderVolume() throws {
    var record = try BootstrapRecord([:])
    _ = record.request(with: "a", try pod(0))
    record.close(try pod(1))
    #expect(record.request(with: "a", try pod(0)) == .refuse)
  }

  @Test("a new generation permits one more bootstrap, and a rollback permits none")
  func generations() throws {
    var record = try BootstrapRecord(Self.released)
    let (older, newer) = (try pod(0, "replicas=1"), try pod(0, "replicas=1", "generation=4"))
    #expect(record.request(with: "d", newer) == .bootstrap(size: 1))
    #expect(record.request(with: "d", older) == .refuse)
    #expect(record.request(with: "e", newer) == .refuse)
  }

  @Test("an unknown record does not count as empty", arguments: ["format", "generation", "closed"])
  func unknown(entry: String) {
    #expect(throws: Failure.self) {
      try BootstrapRecord(Self.released.merging([entry: "other"]) { $1 })
    }
  }
}

@Suite("the start of a pod")
struct PodStartTests {
  @Test("a pod joins once it is listed, unless the cluster has a wrong address")
  func joining() throws {
    let (first, added) = (("a1", "k-0", ["https://k-0:2380"]), ("b2", "", ["https://k-1:2380"]))
    #expect(try pod(1).initialCluster(joining: [first]) == nil)
    let cluster = try pod(1).initialCluster(joining: [first, added])
    #expect(cluster == "a1=https://k-0:2380,k-1=https://k-1:2380")

    let failure = #expect(throws: Failure.self) {
      try pod(1).initialCluster(joining: [("a1", "k-0", ["http://localhost:2380"])])
    }
    #expect(failure?.message.hasSuffix("member update a1 --peer-urls https://k-0:2380") == true)
  }

  @Test("a restore gets the selected state, and the server's token and log directory")
  func restoreArguments() throws {
    let restoring = try pod(1, "target=s3://b?region=r", "to-revision=7", "to-time=")
    let words = restoring.restoreArguments(
      size: 2, serverFlags: ["--initial-cluster-token=t"], environment: ["ETCD_WAL_DIR": "/log"])
    #expect(
      words == [
        "backup", "restore", "--backup-target=s3://b?region=r", "--revision=7",
        "--data-dir=/volume/data", "--name=k-1", "--initial-advertise-peer-urls=https://k-1:2380",
        "--initial-cluster=k-0=https://k-0:2380,k-1=https://k-1:2380", "--initial-cluster-token=t",
        "--wal-dir=/log",
      ])
  }

  @Test("only the first pod may change the scheme of its peer port", arguments: [true, false])
  func peerScheme(wasGenerated: Bool) throws {
    let folder = try TemporaryDirectory()
    func check(_ ordinal: Int, generated: Bool) throws {
      let peer = generated ? "generated=true" : "peer=http://k-@:2380"
      try PodVolume(pod(ordinal, "data=\(folder.path)/data", peer)).checkPeerScheme()
    }
    try check(2, generated: wasGenerated)
    try FileManager.default.createDirectory(
      atPath: folder.path + "/data/member", withIntermediateDirectories: true)
    try check(2, generated: wasGenerated)

    let failure = #expect(throws: Failure.self) { try check(2, generated: !wasGenerated) }
    #expect(failure?.message.hasSuffix("set peer.tls.generate=\(wasGenerated)") == true)
    try check(0, generated: !wasGenerated)
  }

  @Test("a pod whose restore was interrupted joins the members that have completed theirs")
  func joinsAfterInterruptedRestore() async throws {
    let folder = try TemporaryDirectory()
    let (data, file) = (folder.path + "/data", folder.path + "/settings")
    try FileManager.default.createDirectory(
      atPath: data + "/member.new", withIntermediateDirectories: true)
    try Data().write(to: URL(filePath: data + "/member.new/restoring"))

    try await withServer(.keelson) { server in
      let peer = "http://127.0.0.1:\(LoopbackPorts.next())"
      let lines = [
        "data=\(data)", "state=existing", "last=1", "peer=\(peer)",
        "client=http://\(server.endpoint)",
      ]
      try settings(lines).write(toFile: file, atomically: true, encoding: .utf8)
      let words = [
        "pod", "start", file, "--", "--name=k-1", "--data-dir=\(data)",
        "--listen-client-urls=http://127.0.0.1:\(LoopbackPorts.next())",
        "--listen-peer-urls=\(peer)", "--initial-advertise-peer-urls=\(peer)",
      ]
      let control = try Programs.ours("keelsonctl")
      let path = URL(filePath: control).deletingLastPathComponent().path
      let child = try ChildProcess(
        control, words, environment: ["POD_NAME": "k-1", "PATH": path], in: folder.path)
      defer { child.kill() }

      try await child.waitUntilReady(seconds: 90)
    }
    withExtendedLifetime(folder) {}
  }

  @Test("a member starts only after a complete restore, and then needs no API server")
  func interruptedRestore() async throws {
    let folder = try TemporaryDirectory()
    let (control, snapshot) = (try Programs.ours("keelsonctl"), folder.path + "/snapshot.db")
    let value = (0..<8_000).map { _ in UUID().uuidString }.joined()
    try await withServer(.keelson) { server in
      for words in [["put", "kept"], ["snapshot", "save", snapshot]] {
        let result = try await server.control(words, program: control, input: value)
        #expect(result.code == 0, "\(result.errors)")
      }
    }

    let client = "http://127.0.0.1:\(LoopbackPorts.next())"
    let peer = "http://127.0.0.1:\(LoopbackPorts.next())"
    func start(_ state: String, fileBlocksMax: String = "unlimited") throws -> ChildProcess {
      let (data, file) = (folder.path + "/data", folder.path + "/settings")
      let lines = ["data=\(data)", "last=0", "peer=\(peer)", "snapshot=\(snapshot)"]
      try settings(lines + ["state=\(state)"]).write(
        toFile: file, atomically: true, encoding: .utf8)
      let words = [
        "-c", #"ulimit -f "$0"; exec "$@""#, fileBlocksMax, control, "pod", "start", file, "--",
        "--name=k-0", "--data-dir=\(data)", "--wal-dir=\(folder.path)/log",
        "--listen-client-urls=\(client)", "--listen-peer-urls=\(peer)",
        "--initial-advertise-peer-urls=\(peer)",
      ]
      let path = URL(filePath: control).deletingLastPathComponent().path
      let environment = ["POD_NAME": "k-0", "PATH": path, "KUBERNETES_SERVICE_PORT": ""]
      return try ChildProcess("/bin/sh", words, environment: environment, in: folder.path)
    }

    #expect(try await start("ephemeral", fileBlocksMax: "64").wait(seconds: 60) == 1)
    #expect(FileManager.default.fileExists(atPath: folder.path + "/data/member.new"))
    for (state, reason) in [("new", "cannot update the ConfigMap"), ("existing", "may not")] {
      let child = try start(state)
      try await waitUntil("the reason in \(child.errors)") {
        child.errors.contains("has no data, and waits: it " + reason)
      }
      child.signal(SIGTERM)
      #expect(try await child.wait(seconds: 30) == 143)
    }
    for state in ["ephemeral", "new"] {
      let child = try start(state)
      try await child.waitUntilReady()
      #expect(
        try await run(control, ["--endpoints", client, "get", "kept"]).output.contains(value))
      child.signal(SIGTERM)
      #expect(try await child.wait(seconds: 30) == 0)
    }
  }
}

@Suite("a pod that is deleted")
struct PodShutdownTests {
  private func waits(replicas: Int = 3, safety: Int?, readiness: Int? = 200) async throws -> Bool {
    let shutdown = PodShutdown(voters: replicas) { path in
      (path == "/readyz/safe_to_stop" ? safety : readiness).map { ($0, "") }
    }
    return await shutdown.reasonToWait() != nil
  }

  @Test("waits while the quorum needs its member")
  func needed() async throws {
    #expect(try await waits(safety: 503))
    #expect(try await !waits(safety: 200))
  }

  @Test("gives the probe's reason without its markup")
  func reason() async throws {
    let shutdown = PodShutdown(voters: 3) { path in
      path == "/readyz/safe_to_stop"
        ? (503, "[-]safe_to_stop failed: b is stopping\n\n") : (200, "")
    }
    #expect(await shutdown.reasonToWait() == "b is stopping")
  }

  @Test("does not wait in vain")
  func inVain() async throws {
    #expect(try await !waits(replicas: 1, safety: 503))
    #expect(try await !waits(replicas: 2, safety: 503))
    #expect(try await !waits(safety: 503, readiness: 503))
    #expect(try await !waits(safety: nil))
  }
}
