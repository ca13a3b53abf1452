import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// These members have none of the settings with which the harness opens ports.
@Suite("a member is closed by default", .serialized)
struct ClosedPortTests {
  private let folder: TemporaryDirectory
  private let clientPort = LoopbackPorts.next()
  private let peerPort = LoopbackPorts.next()
  private let kubernetes = "--listen-kube-urls=https://127.0.0.1:\(LoopbackPorts.next())"

  init() throws { folder = try TemporaryDirectory() }

  private var data: String { folder.path + "/data" }
  private var tcp: String { "--listen-client-urls=http://127.0.0.1:\(clientPort)" }
  private var common: [String] {
    ["--data-dir=\(data)", "--listen-peer-urls=http://127.0.0.1:\(peerPort)"]
  }

  private func start(_ flags: [String]) async throws -> ChildProcess {
    let member = try ChildProcess(try Programs.ours("keelson"), common + flags, in: folder.path)
    try await member.waitUntilReady()
    return member
  }

  private func runMember(_ flags: [String]) async throws -> Finished {
    try await run(try Programs.ours("keelson"), common + flags)
  }

  /// Runs keelsonctl in a shell that has the administrator's kubeconfig.
  private func control(_ line: String) async throws -> Finished {
    try await run(
      try Programs.ours("keelsonctl"), line.components(separatedBy: " "),
      environment: [
        "KUBECONFIG": data + "/kube/admin.kubeconfig", "KEELSONCTL_MEMBER_SETTINGS": "/nowhere",
      ])
  }

  @Test("only its user reaches the etcd API, and no member can be added behind a closed port")
  func socket() async throws {
    let member = try await start([kubernetes])
    defer { member.kill() }

    let attributes = try FileManager.default.attributesOfItem(atPath: data + "/etcd.sock")
    #expect(attributes[.posixPermissions] as? Int == 0o600)
    #expect(try await control("get /registry/namespaces/default --keys-only").output != "")
    #expect(try await control("status").output.contains("no authentication") == false)
    await #expect(throws: (any Error).self) {
      try await HTTPConnection.get("/version", host: "127.0.0.1", port: peerPort)
    }

    let added = try await control("member add m2 --peer-urls http://127.0.0.1:1")
    #expect(added.code != 0 && added.errors.contains("the peer port is closed"), "\(added)")
  }

  @Test("the check accepts exactly the socket paths with which a member starts")
  func longestPath() async throws {
    let length = 103 - (folder.path + "//etcd.sock").utf8.count
    let longest = "--data-dir=\(folder.path)/" + String(repeating: "d", count: length)
    let refused = try await runMember([kubernetes, longest + "d", "--check-settings"])
    #expect(refused.code == 2 && refused.errors.contains("--data-dir is too long"), "\(refused)")

    #expect(try await runMember([kubernetes, longest, "--check-settings"]).code == 0)
    try await start([kubernetes, longest]).kill()
  }

  @Test("one member does not respond for others that have its client URL")
  func sharedURL() async throws {
    let shared = "--advertise-client-urls=http://127.0.0.1:\(clientPort)"
    let peers = [peerPort, LoopbackPorts.next()].map { "http://127.0.0.1:\($0)" }
    let members = try zip(peers, [clientPort, LoopbackPorts.next()]).enumerated().map {
      index, urls in
      try ChildProcess(
        try Programs.ours("keelson"),
        [
          "--name=m\(index)", "--listen-client-urls=http://127.0.0.1:\(urls.1)", shared,
          "--listen-peer-urls=\(urls.0)", "--initial-advertise-peer-urls=\(urls.0)",
          "--initial-cluster=m0=\(peers[0]),m1=\(peers[1])", "--data-dir=\(folder.path)/m\(index)",
        ], in: folder.path)
    }
    defer { for member in members { member.kill() } }
    for member in members { try await member.waitUntilReady() }

    let endpoint = "--endpoints 127.0.0.1:\(clientPort)"
    try await waitUntil("both client URLs") {
      try await control("\(endpoint) member list").output
        .components(separatedBy: ":\(clientPort),").count == 3
    }
    for command in ["endpoint health", "endpoint status", "endpoint hashkv", "defrag"] {
      let result = try await control("\(endpoint) \(command) --cluster")
      #expect(result.code == 1 && result.output.isEmpty, "\(result)")
      #expect(result.errors.contains("m0, m1 have the same client URL"), "\(result)")
    }
  }

  @Test("a TCP port needs authentication, which then stays enabled")
  func login() async throws {
    let refused = try await runMember([kubernetes, tcp])
    #expect(refused.code == 2, "\(refused)")
    #expect(refused.errors.contains("KEELSON_ALLOW_UNAUTHENTICATED_ETCD=true"))

    // The check asks the running member, as it does before the package restarts one.
    let check = [kubernetes, tcp, "--check-settings"]
    let endpoint = "--endpoints 127.0.0.1:\(clientPort)"
    var member = try await start([kubernetes, tcp, "--allow-unauthenticated-etcd"])
    defer { member.kill() }
    #expect(try await runMember(check).code == 2)
    #expect(try await control("\(endpoint) user add root:secret").code == 0)
    #expect(try await control("\(endpoint) auth enable").code == 0)
    #expect(try await runMember(check).code == 0)

    member.kill()
    member = try await start([kubernetes, tcp])
    #expect(try await control("\(endpoint) get a").errors.contains("user name is empty"))
    #expect(try await control("\(endpoint) --user root:secret put a b").code == 0)
    let disabled = try await control("\(endpoint) --user root:secret auth disable")
    #expect(disabled.code != 0 && disabled.errors.contains("all that protects"), "\(disabled)")
  }

  @Test("a cluster does not start on peer ports without authentication")
  func cluster() async throws {
    let members = "default=http://127.0.0.1:\(peerPort),m2=http://127.0.0.1:\(LoopbackPorts.next())"
    let flags = [kubernetes, "--initial-cluster=\(members)"]
    for refused in [try await runMember(flags + ["--check-settings"]), try await runMember(flags)] {
      #expect(refused.code != 0 && refused.errors.contains("the peer port"), "\(refused)")
    }
  }

  @Test(
    "without the Kubernetes API, web pages are refused, and objects make an open port a problem")
  func etcdOnly() async throws {
    let member = try await start([tcp])
    defer { member.kill() }
    for (header, status) in [("Origin: https://page.test", "403"), ("Host: page.test", "421")] {
      let url = "http://127.0.0.1:\(clientPort)/v3/kv/range"
      let words = ["-s", "--noproxy", "*", "-w", "%{http_code}", "-H", header, "-d", "{}", url]
      #expect(try await run("/usr/bin/curl", words).output.hasSuffix(status))
    }

    let endpoint = "--endpoints 127.0.0.1:\(clientPort)"
    #expect(try await control("\(endpoint) status").output.contains("no authentication") == false)
    #expect(try await control("\(endpoint) put /registry/namespaces/kube-system a").code == 0)
    try await waitUntil("the problem") {
      let status = try await control("\(endpoint) status")
      return status.code != 0 && status.output.contains("no authentication: every local user")
    }
  }
}
