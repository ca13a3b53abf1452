// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.networking.v1.HTTPIngressPath`.
public struct HTTPIngressPath: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.HTTPIngressPath" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Gets the requests that match.
  @_alwaysEmitIntoClient public var backend: IngressBackend {
    get { IngressBackend(raw: raw.field(0x6261636b656e6400, 0x0000000000000007, "backend")) }
    set { raw.setField("backend", newValue.raw) }
  }
  /// The path to match, starting with a slash.
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  /// How the path matches: Exact, Prefix (by whole segments) or ImplementationSpecific.
  @_alwaysEmitIntoClient public var pathType: HTTPIngressPathPathType? {
    get { HTTPIngressPathPathType(ifPresent: raw.field(0x7061746854797065, 0x0000000000000008, "pathType")) }
    set { raw.setField("pathType", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.HTTPIngressRuleValue`.
public struct HTTPIngressRuleValue: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.HTTPIngressRuleValue" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The paths, each with its backend.
  @_alwaysEmitIntoClient public var paths: ListView<HTTPIngressPath> {
    get { ListView<HTTPIngressPath>(raw: raw.field(0x7061746873000000, 0x0000000000000005, "paths")) }
    set { raw.setField("paths", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IPAddress`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct NetworkingV1IPAddress: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPAddress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: IPAddressSpec {
    get { IPAddressSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IPAddressSpec`.
public struct IPAddressSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPAddressSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var parentRef: ParentReference? {
    get { ParentReference(ifPresent: raw.field(0x706172656e745265, 0x6600000000000009, "parentRef")) }
    set { raw.setField("parentRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IPBlock`.
public struct IPBlock: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPBlock" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The range, such as 192.0.2.0/24.
  @_alwaysEmitIntoClient public var cidr: ByteString {
    get { ByteString(raw: raw.field(0x6369647200000000, 0x0000000000000004, "cidr")) }
    set { raw.setField("cidr", newValue.raw) }
  }
  /// Ranges inside cidr that are left out.
  @_alwaysEmitIntoClient public var except: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6578636570740000, 0x0000000000000006, "except")) }
    set { raw.setField("except", unlessEmpty: newValue.raw) }
  }
}

/// Routes HTTP requests from outside the cluster to Services.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Ingress: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.Ingress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: IngressSpec {
    get { IngressSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: IngressStatus {
    get { IngressStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressBackend`.
public struct IngressBackend: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressBackend" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Another object in the namespace that serves the requests. Excludes service.
  @_alwaysEmitIntoClient public var resource: TypedLocalObjectReference? {
    get { TypedLocalObjectReference(ifPresent: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue?.raw) }
  }
  /// The Service that gets the requests.
  @_alwaysEmitIntoClient public var service: IngressServiceBackend? {
    get { IngressServiceBackend(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct IngressClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: IngressClassSpec {
    get { IngressClassSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressClassParametersReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString`
/// - `name: ByteString`
public struct IngressClassParametersReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressClassParametersReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiGroup: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var namespace: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scope: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73636f7065000000, 0x0000000000000005, "scope")) }
    set { raw.setField("scope", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressClassSpec`.
public struct IngressClassSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressClassSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var controller: ByteString {
    get { ByteString(raw: raw.field(0x636f6e74726f6c6c, 0x657200000000000a, "controller")) }
    set { raw.setField("controller", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var parameters: IngressClassParametersReference? {
    get { IngressClassParametersReference(ifPresent: raw.field(0x706172616d657465, 0x727300000000000a, "parameters")) }
    set { raw.setField("parameters", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressLoadBalancerIngress`.
public struct IngressLoadBalancerIngress: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressLoadBalancerIngress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The DNS name of the load balancer.
  @_alwaysEmitIntoClient public var hostname: ByteString {
    get { ByteString(raw: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", unlessEmpty: newValue.raw) }
  }
  /// The IP address of the load balancer.
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", unlessEmpty: newValue.raw) }
  }
  /// The state of each port.
  @_alwaysEmitIntoClient public var ports: ListView<IngressPortStatus> {
    get { ListView<IngressPortStatus>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressLoadBalancerStatus`.
public struct IngressLoadBalancerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressLoadBalancerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The addresses at which the load balancer accepts traffic.
  @_alwaysEmitIntoClient public var ingress: ListView<IngressLoadBalancerIngress> {
    get { ListView<IngressLoadBalancerIngress>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressPortStatus`.
///
/// It shares these fields with other types:
///
/// - `port: Int64` — The port number.
public struct IngressPortStatus: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressPortStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of a problem with the port.
  @_alwaysEmitIntoClient public var error: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", newValue?.raw) }
  }
  /// TCP, UDP or SCTP.
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressRule`.
public struct IngressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The DNS name that the Host header must match. A leading *. matches one label. If empty, any host matches.
  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  /// The routes for the host.
  @_alwaysEmitIntoClient public var http: HTTPIngressRuleValue? {
    get { HTTPIngressRuleValue(ifPresent: raw.field(0x6874747000000000, 0x0000000000000004, "http")) }
    set { raw.setField("http", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressServiceBackend`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of a Service in the Ingress's namespace.
public struct IngressServiceBackend: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressServiceBackend" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The Service's port.
  @_alwaysEmitIntoClient public var port: ServiceBackendPort {
    get { ServiceBackendPort(raw: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressSpec`.
public struct IngressSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Gets the requests that match no rule. Required if there are no rules.
  @_alwaysEmitIntoClient public var defaultBackend: IngressBackend? {
    get { IngressBackend(ifPresent: raw.field(0x64656661756c7442, 0x61636b656e64000e, "defaultBackend")) }
    set { raw.setField("defaultBackend", newValue?.raw) }
  }
  /// The IngressClass whose controller implements the Ingress. Default: the class that is marked as default.
  @_alwaysEmitIntoClient public var ingressClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x696e677265737343, 0x6c6173734e616dff, "ingressClassName")) }
    set { raw.setField("ingressClassName", newValue?.raw) }
  }
  /// Routes by host and path.
  @_alwaysEmitIntoClient public var rules: ListView<IngressRule> {
    get { ListView<IngressRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
  /// The certificates for HTTPS, by host.
  @_alwaysEmitIntoClient public var tls: ListView<IngressTLS> {
    get { ListView<IngressTLS>(raw: raw.field(0x746c730000000000, 0x0000000000000003, "tls")) }
    set { raw.setField("tls", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressStatus`.
public struct IngressStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The state of the load balancer.
  @_alwaysEmitIntoClient public var loadBalancer: IngressLoadBalancerStatus {
    get { IngressLoadBalancerStatus(raw: raw.field(0x6c6f616442616c61, 0x6e6365720000000c, "loadBalancer")) }
    set { raw.setField("loadBalancer", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.IngressTLS`.
public struct IngressTLS: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressTLS" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The DNS names that the certificate is for.
  @_alwaysEmitIntoClient public var hosts: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x686f737473000000, 0x0000000000000005, "hosts")) }
    set { raw.setField("hosts", unlessEmpty: newValue.raw) }
  }
  /// The Secret with tls.crt and tls.key.
  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", unlessEmpty: newValue.raw) }
  }
}

/// Restricts the connections to and from a set of pods.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct NetworkPolicy: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: NetworkPolicySpec {
    get { NetworkPolicySpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.NetworkPolicyEgressRule`.
public struct NetworkPolicyEgressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyEgressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The allowed destination ports. If empty, all.
  @_alwaysEmitIntoClient public var ports: ListView<NetworkPolicyPort> {
    get { ListView<NetworkPolicyPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
  /// The allowed destinations. If empty, all.
  @_alwaysEmitIntoClient public var to: ListView<NetworkPolicyPeer> {
    get { ListView<NetworkPolicyPeer>(raw: raw.field(0x746f000000000000, 0x0000000000000002, "to")) }
    set { raw.setField("to", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.NetworkPolicyIngressRule`.
public struct NetworkPolicyIngressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyIngressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The allowed sources. If empty, all.
  @_alwaysEmitIntoClient public var from: ListView<NetworkPolicyPeer> {
    get { ListView<NetworkPolicyPeer>(raw: raw.field(0x66726f6d00000000, 0x0000000000000004, "from")) }
    set { raw.setField("from", unlessEmpty: newValue.raw) }
  }
  /// The allowed destination ports. If empty, all.
  @_alwaysEmitIntoClient public var ports: ListView<NetworkPolicyPort> {
    get { ListView<NetworkPolicyPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.NetworkPolicyPeer`.
public struct NetworkPolicyPeer: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyPeer" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A range of IP addresses. Excludes the selectors.
  @_alwaysEmitIntoClient public var ipBlock: IPBlock? {
    get { IPBlock(ifPresent: raw.field(0x6970426c6f636b00, 0x0000000000000007, "ipBlock")) }
    set { raw.setField("ipBlock", newValue?.raw) }
  }
  /// Selects the namespaces of the pods. Default: the policy's namespace.
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  /// Selects pods in those namespaces. Default: all.
  @_alwaysEmitIntoClient public var podSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x706f6453656c6563, 0x746f72000000000b, "podSelector")) }
    set { raw.setField("podSelector", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.NetworkPolicyPort`.
public struct NetworkPolicyPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The last port of a range that starts at port, which must be a number then.
  @_alwaysEmitIntoClient public var endPort: Int64? {
    get { Int64(ifPresent: raw.field(0x656e64506f727400, 0x0000000000000007, "endPort")) }
    set { raw.setField("endPort", newValue?.raw) }
  }
  /// The number or the name of a port. If unset, all.
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
  /// TCP (default), UDP or SCTP.
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol? {
    get { PortProtocol(ifPresent: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.NetworkPolicySpec`.
public struct NetworkPolicySpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicySpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The outgoing connections that the pods may open. If the list is empty, this policy allows none.
  @_alwaysEmitIntoClient public var egress: ListView<NetworkPolicyEgressRule> {
    get { ListView<NetworkPolicyEgressRule>(raw: raw.field(0x6567726573730000, 0x0000000000000006, "egress")) }
    set { raw.setField("egress", unlessEmpty: newValue.raw) }
  }
  /// The incoming connections that the pods accept. If the list is empty, this policy allows none.
  @_alwaysEmitIntoClient public var ingress: ListView<NetworkPolicyIngressRule> {
    get { ListView<NetworkPolicyIngressRule>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
  /// Selects the pods that the policy isolates. An empty selector means all in the namespace.
  @_alwaysEmitIntoClient public var podSelector: MetaV1LabelSelector {
    get { MetaV1LabelSelector(raw: raw.field(0x706f6453656c6563, 0x746f72000000000b, "podSelector")) }
    set { raw.setField("podSelector", newValue.raw) }
  }
  /// The directions that are isolated. Default: Ingress, and Egress too if there are egress rules.
  @_alwaysEmitIntoClient public var policyTypes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x706f6c6963795479, 0x706573000000000b, "policyTypes")) }
    set { raw.setField("policyTypes", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.ParentReference`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString`
/// - `namespace: ByteString`
public struct ParentReference: BuiltInView, HasNamespace, HasGroup {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ParentReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.ServiceBackendPort`.
public struct ServiceBackendPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceBackendPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of the port. Excludes number.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  /// The number of the port.
  @_alwaysEmitIntoClient public var number: Int64 {
    get { Int64(raw: raw.field(0x6e756d6265720000, 0x0000000000000006, "number")) }
    set { raw.setField("number", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.ServiceCIDR`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ServiceCIDR: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDR" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ServiceCIDRSpec {
    get { ServiceCIDRSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ServiceCIDRStatus {
    get { ServiceCIDRStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.ServiceCIDRSpec`.
public struct ServiceCIDRSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDRSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var cidrs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6369647273000000, 0x0000000000000005, "cidrs")) }
    set { raw.setField("cidrs", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.networking.v1.ServiceCIDRStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
public struct ServiceCIDRStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDRStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
