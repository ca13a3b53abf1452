/// The API versions that Kubernetes has removed. kube-apiserver still lets `--runtime-config` enable
/// them, without effect, so they stay in the flags of old clusters.
///
/// Source: https://kubernetes.io/docs/reference/using-api/deprecation-guide.
enum RemovedAPIVersions {
  private static let all: Set<String> = [
    "apiextensions.k8s.io/v1beta1", "apiregistration.k8s.io/v1beta1", "apps/v1beta1",
    "apps/v1beta2", "authentication.k8s.io/v1alpha1", "authentication.k8s.io/v1beta1",
    "authorization.k8s.io/v1beta1", "batch/v1beta1", "discovery.k8s.io/v1beta1",
    "events.k8s.io/v1beta1", "extensions/v1beta1", "flowcontrol.apiserver.k8s.io/v1beta1",
    "flowcontrol.apiserver.k8s.io/v1beta2", "flowcontrol.apiserver.k8s.io/v1beta3",
    "networking.k8s.io/v1beta1", "node.k8s.io/v1alpha1", "node.k8s.io/v1beta1", "policy/v1beta1",
    "rbac.authorization.k8s.io/v1alpha1", "rbac.authorization.k8s.io/v1beta1",
    "scheduling.k8s.io/v1beta1", "storage.k8s.io/v1alpha1",
    "storage.k8s.io/v1beta1",
  ]

  /// - Parameter key: `GROUP/VERSION` or `GROUP/VERSION/RESOURCE`.
  static func contains(_ key: some StringProtocol) -> Bool {
    all.contains(key.split(separator: "/").prefix(2).joined(separator: "/"))
  }

  /// Returns a notice for each entry of `--runtime-config` that names one of them.
  static func notices(for entries: [String]) -> [(flag: String, reason: String)] {
    entries.filter { entry in contains(entry.prefix { $0 != "=" }) }
      .map { ("--runtime-config=\($0)", "Kubernetes has removed that API version") }
  }
}
