internal import KeelsonAPIMachinery
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The objects that `kubeadm join` reads, and the permissions of a joining node.
///
/// Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details.
struct JoinObjects {
  struct Network {
    var pods: String
    var services: String
    var dnsAddress: String
  }

  static let joiningGroup = "system:bootstrappers:kubeadm:default-node-token"
  private static let rbac = "/apis/rbac.authorization.k8s.io/v1"

  let url: String
  let authorities: Bytes
  let network: Network

  var endpoint: String { String(HTTPSAddress(ByteString(url)).authority) }

  /// The kubeconfig in `cluster-info`, which has no credentials.
  var clusterInfo: String {
    """
    apiVersion: v1
    kind: Config
    clusters:
    - name: ""
      cluster:
        server: \(url)
        certificate-authority-data: \(Base64.encoded(authorities))

    """
  }

  var clusterConfiguration: String {
    """
    apiVersion: kubeadm.k8s.io/v1beta4
    kind: ClusterConfiguration
    kubernetesVersion: v\(Schema.release)
    controlPlaneEndpoint: "\(endpoint)"
    networking:
      podSubnet: "\(network.pods)"
      serviceSubnet: "\(network.services)"

    """
  }

  private var kubeletConfiguration: String {
    """
    apiVersion: kubelet.config.k8s.io/v1beta1
    kind: KubeletConfiguration
    authentication:
      anonymous: {enabled: false}
      webhook: {enabled: true}
      x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}
    authorization: {mode: Webhook}
    cgroupDriver: systemd
    clusterDNS: ["\(network.dnsAddress)"]
    clusterDomain: cluster.local
    rotateCertificates: true

    """
  }

  /// The objects with the paths of their collections.
  var all: [(collection: String, object: Value)] {
    let requests = "system:certificates.k8s.io:certificatesigningrequests"
    let nodes = [Self.joiningGroup, "system:nodes"]
    let bindings = [
      ("kubelet-bootstrap", "system:node-bootstrapper", Self.joiningGroup),
      ("node-autoapprove-bootstrap", "\(requests):nodeclient", Self.joiningGroup),
      ("node-autoapprove-certificate-rotation", "\(requests):selfnodeclient", "system:nodes"),
    ]
    return [
      bindings.map { Self.binding("kubeadm:\($0)", in: nil, role: $1, to: [$2]) },
      // kubeadm checks that no other node has the name.
      Self.grant(
        "kubeadm:get-nodes", in: nil, ["resources": .array(["nodes"])], to: [Self.joiningGroup]),
      Self.configMap(
        "kubeadm-config", in: "kube-system",
        ["ClusterConfiguration": .string(ByteString(clusterConfiguration))], for: nodes),
      Self.configMap(
        "kubelet-config", in: "kube-system", ["kubelet": .string(ByteString(kubeletConfiguration))],
        for: nodes),
      Self.configMap(
        "cluster-info", in: "kube-public", ["kubeconfig": .string(ByteString(clusterInfo))],
        for: ["system:unauthenticated"]),
    ].flatMap { $0 }
  }

  private static func named(_ name: String, _ fields: Value.Object) -> Value {
    Value.object(fields).withMetadata { $0["name"] = .string(ByteString(name)) }
  }

  private static func configMap(
    _ name: String, in namespace: String, _ data: Value.Object, for readers: [String]
  ) -> [(String, Value)] {
    let rule: Value.Object = [
      "resources": .array(["configmaps"]), "resourceNames": .array([.string(ByteString(name))]),
    ]
    return [("/api/v1/namespaces/\(namespace)/configmaps", named(name, ["data": .object(data)]))]
      + grant("kubeadm:\(name)", in: namespace, rule, to: readers)
  }

  /// Returns a role that gets the core resources of `rule`, and its binding.
  private static func grant(
    _ name: String, in namespace: String?, _ rule: Value.Object, to groups: [String]
  ) -> [(String, Value)] {
    let rule = Value.object(rule).with("apiGroups", .array([""])).with("verbs", .array(["get"]))
    return [
      (collection("roles", in: namespace), named(name, ["rules": .array([rule])])),
      binding(name, in: namespace, role: name, to: groups),
    ]
  }

  private static func binding(
    _ name: String, in namespace: String?, role: String, to groups: [String]
  ) -> (String, Value) {
    let fields: Value.Object = [
      "roleRef": .object([
        "kind": namespace == nil ? "ClusterRole" : "Role", "name": .string(ByteString(role)),
      ]
      ),
      "subjects": .array(
        groups.map { .object(["kind": "Group", "name": .string(ByteString($0))]) }),
    ]
    return (collection("rolebindings", in: namespace), named(name, fields))
  }

  private static func collection(_ plural: String, in namespace: String?) -> String {
    namespace.map { "\(rbac)/namespaces/\($0)/\(plural)" } ?? "\(rbac)/cluster\(plural)"
  }
}
