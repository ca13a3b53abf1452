/// The paths of the objects in Kubernetes API loads, and the requests that create them.
enum KubernetesObjects {
  static let namespace = "/api/v1/namespaces/load"
  static let pods = namespace + "/pods"
  private static let leases = "/apis/coordination.k8s.io/v1/namespaces/load/leases"

  /// Creates the namespace, and the default ServiceAccount that pods need.
  static func prepare(_ connection: KubernetesConnection) async throws {
    _ = try await connection.call(creation("v1", "Namespace", "load", in: "/api/v1/namespaces"))
    // The member's controller may already have created the ServiceAccount.
    _ = try await connection.call(
      creation("v1", "ServiceAccount", "default", in: namespace + "/serviceaccounts"))
  }

  /// Returns a request that creates an object. `rest` holds additional JSON members, with a leading comma.
  static func creation(
    _ apiVersion: String, _ kind: String, _ name: String, labels: String = "{}", in path: String,
    _ rest: String = ""
  ) -> KubernetesRequest {
    let metadata = #"{"name":"\#(name)","labels":\#(labels)}"#
    return KubernetesRequest(
      "POST", path,
      body: #"{"apiVersion":"\#(apiVersion)","kind":"\#(kind)","metadata":\#(metadata)\#(rest)}"#)
  }

  /// Returns a request that creates a pod like that of a small Deployment.
  static func pod(_ number: Int) -> KubernetesRequest {
    let container =
      #"{"name":"main","image":"registry.example/web:1","env":[{"name":"LEVEL","value":"info"}],"#
      + #""ports":[{"containerPort":8080}],"#
      + #""resources":{"requests":{"cpu":"100m","memory":"64Mi"}},"#
      + #""livenessProbe":{"httpGet":{"path":"/","port":8080}}}"#
    return creation(
      "v1", "Pod", "p\(number)", labels: #"{"app":"a\#(number % 50)","tier":"front"}"#, in: pods,
      #","spec":{"containers":[\#(container)]}"#)
  }

  /// Returns a request that creates a ConfigMap of 1 KiB.
  static func configMap(_ number: Int) -> KubernetesRequest {
    creation(
      "v1", "ConfigMap", "c\(number)", in: namespace + "/configmaps",
      #","data":{"a":"\#(String(repeating: "x", count: 1_024))"}"#)
  }

  /// Returns a request that creates a Secret, to trigger a watch event.
  static func secret(_ number: Int) -> KubernetesRequest {
    creation(
      "v1", "Secret", "s\(number)", in: namespace + "/secrets",
      #","stringData":{"a":"\#(String(repeating: "x", count: 200))"}"#)
  }

  /// Watches from any resourceVersion: with an old etcd, kube-apiserver can take seconds to confirm that its cache is
  /// current.
  static let secretWatch = KubernetesRequest(
    "GET", namespace + "/secrets?watch=1&resourceVersion=0&timeoutSeconds=600")

  /// Requests that create the Leases of enough nodes that concurrent renewals rarely conflict.
  static let newLeases = (0..<nodes).map {
    creation(
      "coordination.k8s.io/v1", "Lease", "node\($0)", in: leases,
      #","spec":{"holderIdentity":"node","leaseDurationSeconds":40,"#
        + #""renewTime":"2026-01-01T00:00:00.000000Z"}"#)
  }
  private static let nodes = 32

  static func lease(of node: Int) -> String { leases + "/node\(node % nodes)" }

  /// Returns a patch that renews a node's Lease.
  static func patch(_ number: Int) -> KubernetesRequest {
    let time = "2026-01-01T00:00:00.\(100_000 + number % 900_000)Z"
    return KubernetesRequest(
      "PATCH", lease(of: number), contentType: "application/merge-patch+json",
      body: #"{"spec":{"renewTime":"\#(time)"}}"#)
  }
}
