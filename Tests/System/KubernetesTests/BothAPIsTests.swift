import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Guards that cover both APIs",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct BothAPIsTests {
  private static let secret = "/registry/secrets/default/db"

  private func control(_ words: [String], input: String = "") async throws -> Finished {
    try await run(try Programs.ours("keelsonctl"), words, input: input, seconds: 60)
  }

  @Test(
    "a revoked certificate is refused by the etcd API, also on an open watch", .release,
    arguments: [false, true])
  func revokedCertificate(withAuthentication: Bool) async throws {
    let (folder, port) = (try TemporaryDirectory(), LoopbackPorts.next())
    for words in [["ca"], ["server", "127.0.0.1"], ["client", "root"], ["client", "ann"]] {
      try #require(try await control(["pki"] + words + ["--dir", folder.path]).code == 0)
    }
    let member = try ChildProcess(
      try Programs.ours("keelson"),
      [
        "--listen-client-urls", "https://127.0.0.1:\(port)", "--listen-peer-urls",
        "http://127.0.0.1:\(LoopbackPorts.next())",
        "--advertise-client-urls", "https://127.0.0.1:\(port)",
        "--cert-file=\(folder.path)/server.crt", "--key-file=\(folder.path)/server.key",
        "--trusted-ca-file=\(folder.path)/ca.crt", "--data-dir=\(folder.path)/data",
        "--client-cert-auth",
      ], in: folder.path)
    defer { member.kill() }
    try await member.waitUntilReady()
    func words(_ user: String, _ line: String) -> [String] {
      ["--endpoints", "https://127.0.0.1:\(port)", "--cacert", folder.path + "/ca.crt"]
        + [
          "--cert", "\(folder.path)/client-\(user).crt", "--key",
          "\(folder.path)/client-\(user).key",
        ] + line.split(separator: " ").map(String.init)
    }
    let users = ["root", "ann"].flatMap {
      ["user add \($0) --no-password", "user grant-role \($0) root"]
    }
    for line in (withAuthentication ? users + ["auth enable"] : []) + ["put key early"] {
      try #require(try await control(words("root", line)).code == 0, "\(line)")
    }
    let watch = try ChildProcess(
      try Programs.ours("keelsonctl"), words("ann", "watch key --rev 1"), in: folder.path)
    defer { watch.kill() }
    try await waitUntil("the watch: \(watch.errors)", seconds: 60) {
      watch.output.contains("early")
    }

    #expect(try await control(words("root", "kube revoke ann --allow-unknown")).code == 0)
    #expect(try await control(words("root", "put key late")).code == 0)
    for line in [
      "get key", "put key x", "lease grant 9", "snapshot save \(folder.path)/copy.db",
      "elect -l key",
    ] {
      let result = try await control(words("ann", line))
      #expect(
        result.code != 0 && result.errors.contains("certificate is revoked"), "\(line): \(result)")
    }
    let gateway = try await run(
      "/usr/bin/openssl",
      [
        "s_client", "-connect", "127.0.0.1:\(port)", "-quiet", "-cert",
        folder.path + "/client-ann.crt", "-key", folder.path + "/client-ann.key",
      ],
      input:
        "POST /v3/kv/range HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: 14\r\n\r\n{\"key\":\"a2V5\"}"
    )
    #expect(gateway.output.contains("certificate is revoked"), "\(gateway)")
    #expect(try await watch.wait(seconds: 60) != 0 && !watch.output.contains("late"))
  }

  @Test(
    "a revocation is reported only when every member enforces it, even without the CA", .release)
  func confirmedRevocation() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    let kubeconfig = try String(
      contentsOfFile: cluster.folder.path + "/m0/kube/admin.kubeconfig", encoding: .utf8)
    let token = try #require(kubeconfig.firstMatch(of: /token: (\S+)/)).1
    func statuses() async throws -> [String] {
      var statuses: [String] = []
      for port in cluster.kubePorts {
        let request =
          "GET /api HTTP/1.1\r\nAuthorization: Bearer \(token)\r\nConnection: close\r\n\r\n"
        let response = try await run(
          "/usr/bin/openssl", ["s_client", "-connect", "127.0.0.1:\(port)", "-quiet"],
          input: request
        ).output
        statuses.append(String(response.dropFirst(9).prefix(3)))
      }
      return statuses
    }
    #expect(try await statuses() == ["200", "200", "200"])
    let leader = try await cluster.leader()
    let endpoint = ["--endpoints", "127.0.0.1:\(cluster.clientPorts[leader])"]
    #expect(try await control(endpoint + ["del", "/keelson/kubernetes/authority"]).output == "1\n")
    #expect(try await control(endpoint + ["kube", "revoke", "kubernetes-admin"]).code == 0)
    #expect(try await statuses() == ["401", "401", "401"])

    let follower = (leader + 1) % 3
    cluster.kill(member: follower)
    let result = try await control(endpoint + ["kube", "revoke", "ann", "--allow-unknown"])
    #expect(
      result.code == 1 && result.errors.contains("not confirmed by m\(follower).")
        && result.output.isEmpty, "\(result)")
  }

  @Test("every way to read a Secret through the etcd API is audited")
  func auditedReads() async throws {
    let files = try TemporaryDirectory()
    let policy =
      "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, verbs: [get, list], resources: [{resources: [secrets]}]}]"
    try policy.write(toFile: files.path + "/policy", atomically: true, encoding: .utf8)
    let cluster = try await KubernetesCluster(flags: [
      "--audit-policy-file", files.path + "/policy", "--audit-log-path", files.path + "/log",
    ])
    let endpoint = ["--endpoints", "127.0.0.1:\(cluster.clientPorts[0])"]
    let padding = (0..<100).map { "get /app/\($0)/a /app/\($0)/b\n" }.joined()
    let cases: [(words: [String], input: String, logged: String)] = [
      (["put", Self.secret, "v", "--prev-kv"], "", "KV/Put?key=/registry/secrets/default/db"),
      (
        ["txn"], "value(\"\(Self.secret)\") > \"k\"\n\n\n\n", "compare=/registry/secrets/default/db"
      ),
      (["txn"], "\n\(padding)get \(Self.secret)\n\n\n", "range=/registry/secrets/default/db"),
      (["snapshot", "save", files.path + "/copy.db"], "", "Maintenance/Snapshot"),
      (["del", Self.secret, "--prev-kv"], "", "KV/DeleteRange?key=/registry/secrets/default/db"),
    ]
    func waitForLog(_ text: String) async throws {
      try await waitUntil("\(text) in the audit log", seconds: 30) {
        (try? String(contentsOfFile: files.path + "/log", encoding: .utf8))?.replacing(
          "%2F", with: "/"
        ).contains(text) == true
      }
    }
    for (words, input, logged) in cases {
      let result = try await control(endpoint + words, input: input)
      try #require(result.code == 0, "\(result)")
      try await waitForLog(logged)
    }
    let name = Data("/registry/secrets/default".utf8).base64EncodedString()
    let request = "import sys, urllib.request as r; r.urlopen(sys.argv[1], sys.argv[2].encode())"
    _ = try await run(
      try Programs.peer("python/bin/python3"),
      [
        "-c", request, "http://127.0.0.1:\(cluster.clientPorts[0])/v3/election/leader",
        #"{"name": "\#(name)"}"#,
      ])
    try await waitForLog("Election/Leader")
  }

  @Test(
    "the TLS flags apply to the Kubernetes API",
    arguments: [
      ("--tls-min-version=TLS1.3", "-tls1_3", "-tls1_2"),
      ("--tls-max-version=TLS1.2", "-tls1_2", "-tls1_3"),
      (
        "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "-tls1_2 -cipher ECDHE-ECDSA-AES256-GCM-SHA384",
        "-tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256"
      ),
    ])
  func tls(flag: String, accepted: String, refused: String) async throws {
    let cluster = try await KubernetesCluster(flags: [flag])
    for options in [accepted, refused] {
      let words =
        ["s_client", "-connect", "127.0.0.1:\(cluster.kubePorts[0])"]
        + options.split(separator: " ").map(String.init)
      #expect(
        try await run("/usr/bin/openssl", words).output.contains("Cipher is (NONE)")
          == (options == refused), "\(options)")
    }
  }
}
