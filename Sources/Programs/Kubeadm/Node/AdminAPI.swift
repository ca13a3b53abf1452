internal import KeelsonCommandRuntime
package import KeelsonDocuments
package import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// The cluster's Kubernetes API, with kubeadm's `admin.conf`.
package struct AdminAPI: Sendable {
  package let client: APIClient

  private static let namespace = "/api/v1/namespaces/kube-system/"
  private static let configMap = "configmaps/kubeadm-config"

  package init(_ node: KubeadmNode) throws {
    let access = try KubernetesAccess(kubeconfig: node.folder + "/admin.conf", context: nil)
    client = APIClient(access, timeoutSeconds: 10)
  }

  /// Sends a request for a path in kube-system, and throws unless it succeeds.
  @discardableResult
  package func send(
    _ method: String, _ path: String, query: [(String, String)] = [], _ body: Value? = nil
  ) async throws -> Value {
    let response = try await client.send(
      method, Self.namespace + path, query: query, body: body?.json ?? [])
    guard (200..<300).contains(response.status) else {
      throw Failure(.error, "\(client.server): \(response.body.string("message"))")
    }
    return response.body
  }

  /// Returns the mirror Pods of the members, on all control plane nodes.
  package func storePods() async throws -> [StaticPod] {
    let selector = ("labelSelector", "component=etcd,tier=control-plane")
    return try await send("GET", "pods", query: [selector]).list("items").map {
      try StaticPod($0, from: String($0.string("metadata", "name")))
    }
  }

  package func configuration() async throws -> ClusterConfiguration {
    try await Self.configuration(in: send("GET", Self.configMap))
  }

  /// Changes kubeadm-config atomically. It waits for a kube-apiserver that is starting.
  package func changeConfiguration(_ change: (inout ClusterConfiguration) throws -> Void)
    async throws
  {
    try await retrying(for: KubeadmLimits.podStart) {
      let object = try await send("GET", Self.configMap)
      let stored = try Self.configuration(in: object)
      var changed = stored
      try change(&changed)
      if changed == stored { return }

      // The object has the resourceVersion that was read.
      let body = object.with(path: ["data", "ClusterConfiguration"], .string(changed.text))
      try await send("PUT", Self.configMap, body)
    }
  }

  private static func configuration(in configMap: Value) throws -> ClusterConfiguration {
    try ClusterConfiguration(Bytes(configMap.string("data", "ClusterConfiguration").utf8))
  }
}
