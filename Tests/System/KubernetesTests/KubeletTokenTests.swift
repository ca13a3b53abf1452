import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "A kubelet's token requests",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct KubeletTokenTests {
  /// Creates a pod on a node, and returns the command with which that node requests a token.
  private func request(in cluster: KubernetesCluster) async throws -> [String] {
    try await cluster.mustKubectl(
      "create", "-f", "-",
      input: """
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: app}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: web},
         spec: {nodeName: n1, serviceAccountName: app, containers: [{name: main, image: web}]}}
        """)
    return ["create", "token", "app", "--as=system:node:n1", "--as-group=system:nodes"]
  }

  @Test("with every feature on, a kubelet gets its pod's token, and no other", .release)
  func everyFeature() async throws {
    let cluster = try await KubernetesCluster(.all)
    let request = try await request(in: cluster)
    let uid = try await cluster.mustKubectl("get", "pod/web", "-o", "jsonpath={.metadata.uid}")
    let bound = ["--bound-object-kind=Pod", "--bound-object-name=web", "--bound-object-uid=\(uid)"]
    let issued = try await cluster.kubectl(request + bound)
    #expect(issued.code == 0, "\(issued.errors)")
    #expect(try await cluster.kubectl(request).errors.contains("not bound to a pod"))

    // All tests of this configuration rely on the features being on.
    #expect(try await cluster.currentRevision() > 1_000_000_000)
    #expect(try await cluster.mustControl("auth", "status").output.contains("Status: true"))
    let stored = try await cluster.control("etcdctl", ["get", "/registry/pods/default/web"])
    #expect(stored.output.contains("k8s:enc:aesgcm:"))
    let metrics = try await cluster.mustKubectl("get", "--raw", "/metrics")
    #expect(metrics.contains(#"name="everything.example.com""#))
    try await cluster.eventually("the audit event") {
      try String(contentsOfFile: cluster.folder.path + "/m0.audit", encoding: .utf8)
        .contains("/serviceaccounts/app/token")
    }
  }

  @Test("without NodeRestriction, authorization alone decides")
  func unrestricted() async throws {
    let cluster = try await KubernetesCluster(flags: ["--disable-admission-plugins=NodeRestriction"]
    )
    let issued = try await cluster.kubectl(request(in: cluster))
    #expect(issued.code == 0, "\(issued.errors)")
  }
}
