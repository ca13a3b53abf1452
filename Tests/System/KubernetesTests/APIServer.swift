import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport

/// A real kube-apiserver whose store is a cluster of members.
struct APIServer: Sendable {
  private let process: ChildProcess
  private let kubeconfig: String
  /// The port on which it serves. The administrator's token is `secret`.
  let port: Int

  /// Starts it, and waits until it is ready.
  /// - Parameter ports: the client ports that it uses, if not those of all members.
  init(on cluster: KubernetesCluster, ports: [Int]? = nil, flags: [String] = []) async throws {
    let port = LoopbackPorts.next()
    self.port = port
    let key = cluster.folder.path + "/accounts.key"
    _ = try await run(
      "/usr/bin/openssl", ["ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key])
    let tokens = try cluster.write("tokens", "secret,boss,1,system:masters\n")
    kubeconfig = try cluster.write(
      "kubeconfig",
      """
      {apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: s, user: u}}],
       clusters: [{name: s, cluster: {server: "https://127.0.0.1:\(port)", insecure-skip-tls-verify: true}}],
       users: [{name: u, user: {token: secret}}]}
      """)
    process = try ChildProcess(
      try Programs.peer("kubernetes/bin/kube-apiserver"),
      [
        "--etcd-servers",
        (ports ?? cluster.clientPorts).map { "http://127.0.0.1:\($0)" }.joined(separator: ","),
        "--bind-address=127.0.0.1", "--secure-port=\(port)",
        "--cert-dir=\(cluster.folder.path)/apiserver", "--token-auth-file=\(tokens)",
        "--authorization-mode=RBAC", "--service-account-issuer=https://kubernetes.default.svc",
        "--service-account-key-file=\(key)", "--service-account-signing-key-file=\(key)",
        "--service-cluster-ip-range=10.96.0.0/12", "--endpoint-reconciler-type=none",
      ] + flags, in: cluster.folder.path)
    // Polling with kubectl is expensive, so it starts only when the server listens.
    let listens = try await process.wait(seconds: 120) { $0.errors.contains("Serving securely") }
    guard listens else { throw HarnessError(log) }
    try await waitUntil("the kube-apiserver to be ready: \(log)", seconds: 120) {
      try await kubectl(["get", "--raw", "/readyz"]).output == "ok"
    }
  }

  /// The process's log so far.
  var log: String { process.errors }

  /// Runs kubectl to completion.
  func kubectl(_ words: [String], input: String = "") async throws -> Finished {
    try await run(
      try Programs.peer("bin/kubectl"), ["--kubeconfig", kubeconfig] + words, input: input,
      environment: ["HOME": (kubeconfig as NSString).deletingLastPathComponent], seconds: 60)
  }
}
