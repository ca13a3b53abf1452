import Foundation
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "What the audit log guarantees",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct AuditedCredentialTests {
  private let files: TemporaryDirectory

  init() throws { files = try TemporaryDirectory() }

  private func flags(_ rules: String, log: String? = nil) throws -> [String] {
    let policy =
      "apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nomitManagedFields: true\nrules: [\(rules)]"
    try policy.write(toFile: files.path + "/policy", atomically: true, encoding: .utf8)
    return [
      "--audit-policy-file", files.path + "/policy", "--audit-log-path", log ?? files.path + "/log",
    ]
  }

  private var text: String {
    (try? String(contentsOfFile: files.path + "/log", encoding: .utf8)) ?? ""
  }

  private var events: [Value] {
    text.split(separator: "\n").compactMap { try? Value(json: Array($0.utf8)) }
  }

  private func event(_ title: String, where matches: (Value) -> Bool) async throws -> Value {
    try await eventually("\(title) in \(text)", seconds: 60) { events.first(where: matches) }
  }

  @Test("it names the user of every certificate and token")
  func issued() async throws {
    let cluster = try await KubernetesCluster(flags: flags("{level: RequestResponse}"))
    try await cluster.keelsonctl("kube user ann --group devs --out \(files.path)/ann").succeeded()
    for name in ["short", "long"] {
      try await cluster.kubectl("create serviceaccount \(name)").succeeded()
    }
    let token = try await cluster.kubectl("create token short").succeeded()
    let request = try await run(
      "/usr/bin/openssl",
      "req -new -nodes -newkey ed25519 -keyout \(files.path)/key -subj /CN=bob".words
    ).succeeded()
    let objects = """
      {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: r},
       spec: {signerName: kubernetes.io/kube-apiserver-client, usages: [client auth], request: \(Data(request.utf8).base64EncodedString())}}
      ---
      {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {name: t, annotations: {kubernetes.io/service-account.name: long}}}
      """
    try await cluster.kubectl("create -f -".words, input: objects).succeeded()
    try await cluster.kubectl("certificate approve r").succeeded()
    var found: [String: Value] = [:]
    for user in [
      "kubernetes-admin", "ann", "bob", "system:serviceaccount:default:short",
      "system:serviceaccount:default:long",
    ] {
      found[user] = try await event(user) {
        $0.string("annotations", "keelson.dev/issued-to") == ByteString(user)
      }["annotations"]
    }
    #expect(found["ann"]?.string("keelson.dev/issued-groups") == #"["devs"]"#)
    let digest =
      "sed -n 's/.*client-certificate-data: //p' \(files.path)/ann | base64 -d | openssl x509 -outform der | sha256sum"
    let id: ByteString = "authentication.kubernetes.io/issued-credential-id"
    #expect(
      try await found["ann"]?.string(id) == "X509SHA256="
        + ByteString(run("/bin/sh", ["-c", digest]).succeeded().prefix(64)))
    #expect(found["system:serviceaccount:default:short"]?.string(id).hasPrefix("JTI=") == true)
    #expect(!text.contains(token.prefix(200)) && !text.contains("PRIVATE KEY"))
  }

  @Test(
    "RequestResponse logs responses of every format, but no Secret",
    arguments: ["json", "yaml", "vnd.kubernetes.protobuf"])
  func responses(format: String) async throws {
    let cluster = try await KubernetesCluster(flags: flags("{level: RequestResponse}"))
    let token = try #require(
      cluster.contents(of: "m0/kube/admin.kubeconfig").firstMatch(of: /token: (\S+)/)
    ).1
    func send(_ id: String, _ path: String, _ body: String? = nil) async throws -> Value {
      let headers = [
        "Authorization: Bearer \(token)", "Accept: application/\(format)", "Audit-ID: \(id)",
        "Content-Type: application/json",
      ]
      let url = "https://127.0.0.1:\(cluster.kubePorts[0])/api/v1/namespaces/default/" + path
      var words = "-sk --noproxy * -o /dev/null".words
      for header in headers { words += ["-H", header] }
      if let body { words += ["-d", body] }
      try await run("/usr/bin/curl", words + [url]).succeeded()
      return try await event(id) { ($0["auditID"]?.string).map(String.init) == id }
    }
    let created = try await send("create", "serviceaccounts", #"{"metadata":{"name":"robot"}}"#)
    #expect(
      created["level"] == "RequestResponse"
        && created.string("requestObject", "metadata", "uid").isEmpty)
    let object = try #require(created["responseObject"])
    #expect(
      !object.string("metadata", "uid").isEmpty && object[path: "metadata", "managedFields"] == nil)
    #expect(try await send("get", "serviceaccounts/robot")["responseObject"] == object)
    #expect(
      try await send("list", "serviceaccounts").list("responseObject", "items").map {
        $0.string("metadata", "name")
      } == ["default", "robot"])
    #expect(
      try await send("missing", "serviceaccounts/none").string("responseObject", "reason")
        == "NotFound")
    let secret = try await send(
      "secret", "secrets", #"{"metadata":{"name":"db"},"stringData":{"word":"swordfish"}}"#)
    #expect(
      secret["level"] == "Metadata" && !text.contains("swordfish") && !text.contains("c3dvcmRmaXNo")
    )
  }

  @Test("in blocking mode, a request is in the log before it takes effect")
  func logged() async throws {
    let cluster = try await KubernetesCluster(
      flags: flags("{level: Metadata, verbs: [create]}") + ["--audit-log-mode=blocking"])
    try await cluster.createSecret("db").succeeded()
    try await cluster.kubectl("create token default").succeeded()
    cluster.kill(member: 0)
    #expect(
      events.count {
        $0.string("annotations", "keelson.dev/issued-to") == "system:serviceaccount:default:default"
      } == 1)
    #expect(
      events.contains {
        $0["stage"] == "RequestReceived" && $0.string("objectRef", "resource") == "secrets"
      })
  }

  @Test(
    "on a full disk, only blocking mode rejects the audited requests of both APIs", .release,
    arguments: ["batch", "blocking", "blocking-strict"])
  func fullDisk(mode: String) async throws {
    let rules = "{level: Metadata, resources: [{resources: [secrets]}, {group: keelson.dev}]}"
    let cluster = try await KubernetesCluster(
      flags: flags(rules, log: "/dev/full"))
    try await cluster.restart(by: SIGTERM, flags: ["--audit-log-mode=\(mode)"])
    try await cluster.kubectl("create configmap unaudited").succeeded()
    var results = [try await cluster.createSecret("a")]
    for line in [
      "put /registry/secrets/default/b v", "get /registry/secrets/default/a",
      "kube user ann --out \(files.path)/ann",
    ] {
      results.append(try await cluster.keelsonctl(line))
    }
    if mode != "batch" {
      results.append(
        try await cluster.control("etcdctl", "watch --prefix /registry/secrets/".words))
    }
    for result in results {
      #expect(
        mode == "batch" ? result.code == 0 : result.failed(with: "the audit log cannot be written"),
        "\(result)")
    }
    try await cluster.restart(by: SIGTERM, flags: ["--audit-log-mode=batch"])
    #expect(
      try await cluster.keelsonctl("get --prefix --keys-only /registry/secrets/").succeeded()
        .isEmpty == (mode != "batch"))
  }
}
