package import KeelsonPrimitives

/// Tells from the name of a user or of a field manager what kind of client it is.
///
/// A field manager is the first word of the user agent, unless the client names one.
package enum ClientName {
  /// The tools with which people edit objects, apart from kubectl's commands.
  private static let interactiveTools: Set<ByteString> = [
    "curl", "dashboard", "freelens", "headlamp", "k9s", "kubectl", "lens", "mozilla", "node-fetch",
    "oc",
  ]

  /// The tools that write what a person has declared. An API server uses the last two names for
  /// writes whose manager it does not know.
  private static let deployTools: Set<ByteString> = [
    "argocd-application-controller", "argocd-controller", "clusterctl", "flux", "helm",
    "helm-controller", "istioctl", "kapp", "keelson", "keelsonctl", "kubeadm",
    "kustomize-controller", "pulumi-resource-kubernetes", "terraform", "before-first-apply",
    "unknown",
  ]

  /// The names that HTTP and Kubernetes libraries give a program which does not name itself.
  private static let scriptLibraries: Set<ByteString> = [
    "ansible", "axios", "go-http-client", "httpie", "kr8s", "kubernetes java client", "node",
    "okhttp", "openapi-generator", "postmanruntime", "python-httpx", "python-requests",
    "python-urllib", "ruby", "swagger-codegen", "undici", "wget",
  ]

  /// k3s runs all components in one program.
  private static let controlPlaneManagers: Set<ByteString> = [
    "cloud-controller-manager", "clusterrole-aggregation-controller", "k3s", "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler", "kubelet",
  ]

  private static let controlPlaneUsers: Set<ByteString> = [
    "system:apiserver", "system:kube-controller-manager", "system:kube-scheduler",
  ]

  package static func isInteractive(manager: ByteString) -> Bool {
    manager.hasPrefix("kubectl-") || interactiveTools.contains(manager.lowercased())
  }

  package static func isDeployTool(manager: ByteString) -> Bool {
    let name = manager.lowercased()
    return deployTools.contains(name) || name.hasPrefix("terraform-provider-")
      || name.hasPrefix("pulumi-kubernetes")
  }

  package static func isScript(manager: ByteString) -> Bool {
    scriptLibraries.contains(manager.lowercased())
  }

  static func isControlPlane(manager: ByteString) -> Bool { controlPlaneManagers.contains(manager) }

  static func isControlPlane(_ author: ChangeAuthor) -> Bool {
    // Keelson applies the manifests folder under such a name too, but with a field manager.
    let isBuiltIn = author.user.hasPrefix(ChangeAuthor(builtIn: "").user) && author.manager.isEmpty
    return isBuiltIn || isControlPlane(manager: author.manager)
      || controlPlaneUsers.contains(author.user) || author.user.hasPrefix("system:node:")
  }

  /// Whether an author is no program of the cluster. A pipeline with a user's certificate counts too,
  /// and so does an observed token that is bound to no pod.
  package static func isHuman(_ author: ChangeAuthor) -> Bool {
    guard !author.isEtcdClient, !isControlPlane(author) else { return false }
    if author.isObserved { return !author.isObservedInPod }
    return isInteractive(manager: author.manager) || !author.user.hasPrefix("system:")
  }
}

extension ChangeAuthor {
  /// The field manager that is recorded for all writes through the etcd API.
  package static let etcdManager: ByteString = "etcd-api"

  /// Whether it may be a kube-apiserver, which writes for all its users.
  package var isEtcdClient: Bool { manager == Self.etcdManager }
}
