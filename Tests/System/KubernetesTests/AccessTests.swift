import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The real kubectl, run by users with limited permissions.
@Suite(
  "RBAC on the Kubernetes API",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct AccessTests {
  /// A cluster and its users.
  private struct Office {
    let cluster: KubernetesCluster

    /// Issues a kubeconfig for a user.
    /// - Parameter path: the path that the kubeconfig appends to the API's address.
    func welcome(
      _ name: String, _ groups: String..., path: String = ""
    ) async throws -> Person {
      let server = try await cluster.kubectl([
        "config", "view", "-o", "jsonpath={.clusters[0].cluster.server}",
      ]).output
      let file = "\(cluster.folder.path)/\(name).kubeconfig"
      let made = try await cluster.control(
        "keelsonctl",
        ["kube", "user", name, "--server", server + path, "--out", file]
          + groups.flatMap { ["--group", $0] })
      #expect(made.code == 0 && made.output == file + "\n", "\(made)")
      return Person(cluster: cluster, file: file)
    }

    /// The user with the administrator's kubeconfig.
    var administrator: Person { Person(cluster: cluster, file: nil) }
  }

  /// A user with a kubeconfig.
  private struct Person {
    let cluster: KubernetesCluster
    let file: String?

    private func words(_ command: String) -> [String] {
      (file.map { ["--kubeconfig", $0] } ?? []) + command.split(separator: " ").map(String.init)
    }

    /// Runs a command that must succeed, and returns its output.
    @discardableResult
    func can(
      _ command: String, location: SourceLocation = #_sourceLocation
    ) async throws -> String {
      let found = try await cluster.kubectl(words(command))
      #expect(found.code == 0, "\(command): \(found.errors)", sourceLocation: location)
      return found.output
    }

    /// Runs a command that must be rejected with the given reason.
    func cannot(
      _ command: String, _ reason: String, location: SourceLocation = #_sourceLocation
    ) async throws {
      let found = try await cluster.kubectl(words(command))
      #expect(found.code != 0, "\(command): \(found.output)", sourceLocation: location)
      #expect(
        found.errors.contains(" is forbidden: ") && found.errors.contains(reason),
        "\(command): \(found.errors)", sourceLocation: location)
    }

    /// Runs a command that must fail as unauthenticated, and returns the reason.
    func isUnknown(_ command: String) async throws -> String {
      let found = try await cluster.kubectl(words(command))
      #expect(found.code != 0, "\(command): \(found.output)")
      return found.errors
    }

    func start(_ command: String) throws -> ChildProcess { try cluster.start(words(command)) }
  }

  @Test("ann administers a namespace, bob edits in it, and eve has read-only access")
  func afternoon() async throws {
    let office = Office(cluster: try await KubernetesCluster())
    let root = office.administrator
    let ann = try await office.welcome("ann")
    let bob = try await office.welcome("bob", "staff", "night-shift")
    let eve = try await office.welcome("eve", "auditors")

    // At first the users may only query their own identity.
    let groups = try await bob.can("auth whoami -o jsonpath={.status.userInfo.groups}")
    #expect(groups == #"["staff","night-shift","system:authenticated"]"#)
    try await ann.cannot("get pods -n shop", #"User "ann" cannot list resource "pods""#)

    // The administrator creates the namespace, and makes ann its admin.
    try await root.can("create namespace shop")
    try await root.can("create rolebinding runs-it -n shop --clusterrole=admin --user=ann")
    try await root.can("create clusterrolebinding audit --clusterrole=view --group=auditors")
    #expect(try await ann.can("auth can-i create deployments -n shop") == "yes\n")
    try await ann.can("create configmap sign -n shop --from-literal=color=red")

    // Ann grants access to the staff group, and cannot escalate beyond her own permissions.
    try await ann.can("create rolebinding staff -n shop --clusterrole=edit --group=staff")
    try await ann.cannot(
      "create rolebinding more -n shop --clusterrole=cluster-admin --user=ann",
      "attempting to grant RBAC permissions not currently held")
    try await ann.cannot("get nodes", "at the cluster scope")

    // Bob edits a ConfigMap, but cannot grant access.
    try await bob.can(#"patch configmap sign -n shop -p {"data":{"color":"blue"}}"#)
    try await bob.cannot(
      "create rolebinding friend -n shop --clusterrole=view --user=joe",
      #"cannot create resource "rolebindings""#)

    // Eve reads all namespaces, but no secrets, and cannot write.
    #expect(try await eve.can("get configmap sign -n shop -o jsonpath={.data.color}") == "blue")
    try await eve.cannot("get secrets -A", #"cannot list resource "secrets""#)
    try await eve.cannot("delete configmap sign -n shop", "cannot delete resource")

    // Her access is revoked during a watch, which must not deliver later events.
    let watch = try eve.start("get configmap sign -n shop --watch -o jsonpath={.data.color};")
    defer { watch.kill() }
    #expect(try await watch.wait(seconds: 30) { $0.output == "blue;" }, "\(watch.output)")
    try await root.can("delete clusterrolebinding audit")
    try await bob.can(#"patch configmap sign -n shop -p {"data":{"color":"green"}}"#)
    try await watch.wait(seconds: 30)
    #expect(!watch.output.contains("green"), "\(watch.output)")
    try await eve.cannot("get configmaps -n shop", #"User "eve" cannot list"#)
  }

  @Test("a kubelet sees what the pods on its node need, and nothing of other nodes")
  func kubelets() async throws {
    let office = Office(cluster: try await KubernetesCluster())
    let root = office.administrator
    let kubelet = try await office.welcome("system:node:n1", "system:nodes")
    try await root.can("create namespace shop")
    try await root.can("wait --for=create serviceaccount/default -n shop --timeout=30s")
    for name in ["used", "free"] {
      try await root.can("create secret generic \(name) -n shop --from-literal=a=b")
    }
    for node in ["n1", "n2"] {
      let container = #"{"name":"a","image":"a","envFrom":[{"secretRef":{"name":"used"}}]}"#
      let spec = #"{"spec":{"nodeName":"\#(node)","containers":[\#(container)]}}"#
      try await root.can("run on-\(node) --image=a -n shop --overrides=\(spec)")
    }

    #expect(try await kubelet.can("get secret used -n shop -o jsonpath={.data.a}") == "Yg==")
    let unrelated = "no relationship found between node 'n1' and this object"
    try await kubelet.cannot("get secret free -n shop", unrelated)
    try await kubelet.cannot("get secrets -A", "can only read namespaced object of this type")
    let own = try await kubelet.can("get pods -A --field-selector spec.nodeName=n1 -o name")
    #expect(own == "pod/on-n1\n")
    try await kubelet.cannot("get pods -A", "can only list/watch pods with spec.nodeName")
    try await kubelet.cannot("get pod on-n2 -n shop", unrelated)
    try await kubelet.cannot(
      "delete pod on-n2 -n shop",
      #"node "n1" can only delete pods with spec.nodeName set to itself"#)
    try await kubelet.can("delete pod on-n1 -n shop --force")
    try await kubelet.cannot("get secret used -n shop", unrelated)
    #expect(
      try await office.cluster.control(
        "keelsonctl",
        [
          "kube", "can", "system:node:n2", "get", "secrets/used", "-n", "shop",
          "--group=system:nodes",
        ]
      ).output == "yes\nKubelets need no role for this\n")
  }

  @Test("a user with a lost certificate is locked out at once, and admitted again with a new one")
  func revocation() async throws {
    let office = Office(cluster: try await KubernetesCluster())
    let root = office.administrator
    let ann = try await office.welcome("ann")
    try await root.can("create clusterrolebinding ann --clusterrole=view --user=ann")
    let watch = try ann.start("get configmaps -n default --watch -o name")
    defer { watch.kill() }
    #expect(try await watch.wait(seconds: 30) { !$0.output.isEmpty }, "\(watch.errors)")

    func revoke(_ name: String) async throws {
      let done = try await office.cluster.control("keelsonctl", ["kube", "revoke", name])
      #expect(done.code == 0 && done.output.contains("of \(name) are revoked"), "\(done)")
    }
    try await revoke("ann")
    let reason = try await ann.isUnknown("get configmaps -n default")
    #expect(reason.contains("the certificate of ann is revoked"), "\(reason)")
    // The watched objects do not change, so the watch has no event to deliver.
    try await watch.wait(seconds: 30)
    try FileManager.default.removeItem(atPath: try #require(ann.file))
    try await office.welcome("ann").can("get configmaps -n default")

    let old = try office.cluster.write(
      "old.kubeconfig", try await root.can("config view --raw"))
    let thief = Person(cluster: office.cluster, file: old)
    try await thief.can("get nodes")
    let spy = try thief.start("get configmaps -n default --watch -o name")
    defer { spy.kill() }
    #expect(try await spy.wait(seconds: 30) { !$0.output.isEmpty }, "\(spy.errors)")
    try await revoke("kubernetes-admin")
    try await spy.wait(seconds: 30)
    // The member revokes the previous token, and writes a new kubeconfig.
    for (file, isLetIn) in [(["--kubeconfig", old], false), ([], true)] {
      let words = file + ["get", "nodes"]
      try await waitUntil("\(words) to be \(isLetIn ? "accepted" : "refused")") {
        try await (office.cluster.kubectl(words).code == 0) == isLetIn
      }
    }
    _ = try await thief.isUnknown("get nodes")
    try await root.can("get nodes")
  }

  @Test("keelsonctl explains a decision, and another API server can delegate authorization")
  func requests() async throws {
    let office = Office(cluster: try await KubernetesCluster())
    try await office.administrator.can(
      "create rolebinding runs-it -n default --clusterrole=edit --user=ann")
    for (words, code, text) in [
      (
        "ann create deploy", 0,
        "yes\nRoleBinding \"runs-it/default\" of ClusterRole \"edit\" to User \"ann\" allows it by"
      ),
      ("ann get pods/web --subresource log", 0, "yes\n"),
      ("bob list nodes", 1, "no\nnodes is forb"),
      ("bob create deploy -n shop --group system:masters", 0, "yes\n"),
      ("ann get /metrics", 1, "no\nforbidden: User \"ann\" cannot get path \"/metrics\""),
    ] {
      let found = try await office.cluster.control(
        "keelsonctl", ["kube", "can"] + words.split(separator: " ").map(String.init))
      #expect(found.code == code && found.output.hasPrefix(text), "\(words): \(found)")
    }

    // Follows docs/reference/authentication.md, "Webhooks".
    let path = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
    let other = try await office.welcome("api-server", path: path)
    let review =
      #"{"apiVersion":"authorization.k8s.io/v1beta1","kind":"SubjectAccessReview","spec":{"user":"ann","#
      + #""resourceAttributes":{"verb":"list","resource":"pods","namespace":"default"}}}"#
    // The server's address has the whole path.
    let words = ["--kubeconfig", other.file ?? "", "create", "--raw", "/", "-f", "-"]
    #expect(try await office.cluster.kubectl(words, input: review).code != 0)
    try await office.administrator.can(
      "create clusterrolebinding api-server --clusterrole=system:auth-delegator --user=api-server")
    let response = try await office.cluster.kubectl(words, input: review)
    #expect(response.output.contains(#""allowed":true"#), "\(response)")
  }

  @Test("RBAC applies to etcd clients if so configured, but not to root")
  func keys() async throws {
    let cluster = try await KubernetesCluster(flags: ["--authorization-mode=registry"])
    let words = ["get", "/registry/namespaces/default", "--keys-only"]
    let refused = try await cluster.control("etcdctl", words)
    #expect(refused.code != 0 && refused.errors.contains("user name is empty"), "\(refused)")
    #expect(try await cluster.control("etcdctl", ["put", "own", "1"]).code == 0)
    for words in [["user", "add", "root:secret"], ["auth", "enable"]] {
      let done = try await cluster.control("keelsonctl", words)
      #expect(done.code == 0, "\(done)")
    }
    let found = try await cluster.control("etcdctl", ["--user", "root:secret"] + words)
    #expect(found.output.hasPrefix("/registry/namespaces/default"), "\(found)")
    #expect(try await cluster.kubectl(["create", "namespace", "shop"]).code == 0)
  }

  @Test("with RBAC disabled, only the administrator has access")
  func administratorAlone() async throws {
    let cluster = try await KubernetesCluster(flags: ["--authorization-mode=AlwaysDeny"])
    let words = ["create", "clusterrolebinding", "all", "--clusterrole=view", "--user=joe"]
    #expect(try await cluster.kubectl(words).code == 0)
    let other = try await cluster.kubectl(["get", "configmaps", "-A", "--as", "joe"])
    #expect(other.errors.contains("Error from server (Forbidden)"), "\(other)")
  }
}
