import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("docs/leaks.md", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct LeakPageTests {
  private let folder: TemporaryDirectory
  private let etcdPort = LoopbackPorts.next()
  private let kubePort = LoopbackPorts.next()

  init() throws { folder = try TemporaryDirectory() }

  /// Runs shell commands in the test's folder, as root of the etcd API and administrator of the Kubernetes API.
  private func shell(_ script: String) async throws -> Finished {
    let programs = try [
      Programs.ours("keelsonctl"), Programs.peer("bin/kubectl"),
      Programs.peer("python/bin/python3"),
    ].map { ($0 as NSString).deletingLastPathComponent }
    return try await run(
      "/bin/sh", ["-ec", "cd \(folder.path)\n" + script],
      environment: [
        "PATH": (programs + ["/usr/bin", "/bin"]).joined(separator: ":"), "HOME": folder.path,
        "KUBECONFIG": "data/kube/admin.kubeconfig",
        "KEELSONCTL_ENDPOINTS": "https://127.0.0.1:\(etcdPort)", "KEELSONCTL_CACERT": "pki/ca.crt",
        "KEELSONCTL_CERT": "pki/client-root.crt",
        "KEELSONCTL_KEY": "pki/client-root.key", "no_proxy": "*",
      ], seconds: 240)
  }

  private func commands(under heading: String) throws -> String {
    let page = try String(contentsOfFile: Programs.packageRoot + "/docs/leaks.md", encoding: .utf8)
    let section = try #require(
      page.components(separatedBy: "\n## ").first { $0.hasPrefix(heading + "\n") })
    return section.matches(of: /(?s)```sh\n(.*?)```/).map(\.1).joined()
  }

  /// Takes from a snapshot, made during a rotation, everything that authenticates, and forges a certificate with the CA's key.
  private static let theft = #"""
    keelsonctl snapshot save stolen.db
    python3 - <<'END'
    import json, re
    authority = json.loads(re.search(rb'\{"certificate":[^{}]*"successor":.*?"token":"\w+"\}', open("stolen.db", "rb").read())[0])
    for name in ("certificate", "key", "token"):
        open("stolen." + name, "w").write(authority[name])
    END
    openssl req -x509 -nodes -newkey rsa:2048 -keyout forged.key -out forged.crt -subj /CN=root/O=system:masters \
      -CA stolen.certificate -CAkey stolen.key -addext basicConstraints=CA:FALSE
    keelsonctl kube decode --snapshot stolen.db /registry/secrets/default/stored | sed -n 's/^  token: //p' | base64 -d > stored.token
    """#

  @Test("after its steps, no leaked credential works at either port", .release)
  func procedure() async throws {
    try await shell(
      "keelsonctl pki ca; keelsonctl pki server 127.0.0.1; keelsonctl pki client root; keelsonctl pki client other; cp pki/ca.crt trusted.crt"
    ).succeeded()
    let (path, etcd) = (folder.path, "https://127.0.0.1:\(etcdPort)")
    let flags =
      "--data-dir \(path)/data --listen-client-urls \(etcd) --advertise-client-urls \(etcd) --listen-peer-urls http://127.0.0.1:\(LoopbackPorts.next()) "
      + "--cert-file \(path)/pki/server.crt --key-file \(path)/pki/server.key --trusted-ca-file \(path)/trusted.crt --client-cert-auth "
      + "--listen-kube-urls https://127.0.0.1:\(kubePort) --enable-bootstrap-token-auth"
    let member = try ChildProcess(try Programs.ours("keelson"), flags.words, in: path)
    defer { member.kill() }
    try await member.waitUntilReady()
    try await shell(
      """
      cat pki/ca.crt data/kube/ca.crt > trusted.crt
      keelsonctl user add root --no-password; keelsonctl user add reader:weak
      for user in root reader; do keelsonctl user grant-role $user root; done; keelsonctl auth enable
      keelsonctl kube rotate-ca
      keelsonctl kube user ann --out ann.kubeconfig; keelsonctl kube user bob --out bob.kubeconfig; cp data/kube/admin.kubeconfig old.kubeconfig
      kubectl create serviceaccount robot; kubectl create token robot > robot.token; kubectl create token default > signed.token
      echo abcdef.0123456789abcdef > bootstrap.token
      kubectl -n kube-system create secret generic bootstrap-token-abcdef --type bootstrap.kubernetes.io/token --from-literal token-id=abcdef \\
        --from-literal token-secret=0123456789abcdef --from-literal usage-bootstrap-authentication=true
      echo '{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
        metadata: {name: stored, annotations: {kubernetes.io/service-account.name: default}}}' | kubectl create -f -
      kubectl wait --for=jsonpath={.data.token} secret/stored
      \(Self.theft)
      """
    ).succeeded()

    // The clients skip the server's certificate, so that only their own credentials decide.
    let (api, kubectl) = (
      "curl -fsk https://127.0.0.1:\(kubePort)/api",
      "kubectl --insecure-skip-tls-verify --server https://127.0.0.1:\(kubePort) get --raw /api"
    )
    func token(_ name: String) -> String {
      "\(api) -H \"Authorization: Bearer $(cat \(name).token)\""
    }
    let leaks = [
      ("A kubeconfig", ["\(kubectl) --kubeconfig ann.kubeconfig"]), ("A token", [token("robot")]),
      (
        "A backup",
        ["stolen", "stored", "signed", "bootstrap"].map(token)
          + ["bob", "old"].map { "\(kubectl) --kubeconfig \($0).kubeconfig" } + [
            "\(api) --cert forged.crt --key forged.key",
            "keelsonctl get key --cert forged.crt --key forged.key",
            "keelsonctl get key --cert pki/client-other.crt --key pki/client-other.key --user reader:weak",
          ]
      ),
    ]
    for (heading, attempts) in leaks {
      for attempt in attempts { #expect(try await shell(attempt).code == 0, "before: \(attempt)") }
      try await shell(commands(under: heading)).succeeded()
      for attempt in attempts { #expect(try await shell(attempt).code != 0, "after: \(attempt)") }
    }
    try await shell(
      "kubectl get namespaces; keelsonctl get key --user reader:$(cat reader.password); kubectl create token robot > robot.token; \(token("robot"))"
    ).succeeded()
  }
}
