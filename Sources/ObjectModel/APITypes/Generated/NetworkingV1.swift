// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

public struct HTTPIngressPath: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.HTTPIngressPath" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var backend: IngressBackend {
    get { IngressBackend(raw: raw.field(0x6261636b656e6400, 0x0000000000000007, "backend")) }
    set { raw.setField("backend", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pathType: HTTPIngressPathPathType? {
    get { HTTPIngressPathPathType(ifPresent: raw.field(0x7061746854797065, 0x0000000000000008, "pathType")) }
    set { raw.setField("pathType", newValue?.raw) }
  }
}

public struct HTTPIngressRuleValue: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.HTTPIngressRuleValue" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var paths: ListView<HTTPIngressPath> {
    get { ListView<HTTPIngressPath>(raw: raw.field(0x7061746873000000, 0x0000000000000005, "paths")) }
    set { raw.setField("paths", unlessEmpty: newValue.raw) }
  }
}

public struct NetworkingV1IPAddress: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPAddress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: IPAddressSpec {
    get { IPAddressSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct IPAddressSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPAddressSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var parentRef: ParentReference? {
    get { ParentReference(ifPresent: raw.field(0x706172656e745265, 0x6600000000000009, "parentRef")) }
    set { raw.setField("parentRef", newValue?.raw) }
  }
}

public struct IPBlock: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IPBlock" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var cidr: ByteString {
    get { ByteString(raw: raw.field(0x6369647200000000, 0x0000000000000004, "cidr")) }
    set { raw.setField("cidr", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var except: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6578636570740000, 0x0000000000000006, "except")) }
    set { raw.setField("except", unlessEmpty: newValue.raw) }
  }
}

public struct Ingress: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.Ingress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: IngressSpec {
    get { IngressSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: IngressStatus {
    get { IngressStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct IngressBackend: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressBackend" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resource: TypedLocalObjectReference? {
    get { TypedLocalObjectReference(ifPresent: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var service: IngressServiceBackend? {
    get { IngressServiceBackend(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
}

public struct IngressClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: IngressClassSpec {
    get { IngressClassSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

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

public struct IngressLoadBalancerIngress: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressLoadBalancerIngress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hostname: ByteString {
    get { ByteString(raw: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<IngressPortStatus> {
    get { ListView<IngressPortStatus>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

public struct IngressLoadBalancerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressLoadBalancerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ingress: ListView<IngressLoadBalancerIngress> {
    get { ListView<IngressLoadBalancerIngress>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
}

public struct IngressPortStatus: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressPortStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var error: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
}

public struct IngressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var http: HTTPIngressRuleValue? {
    get { HTTPIngressRuleValue(ifPresent: raw.field(0x6874747000000000, 0x0000000000000004, "http")) }
    set { raw.setField("http", newValue?.raw) }
  }
}

public struct IngressServiceBackend: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressServiceBackend" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var port: ServiceBackendPort {
    get { ServiceBackendPort(raw: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue.raw) }
  }
}

public struct IngressSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var defaultBackend: IngressBackend? {
    get { IngressBackend(ifPresent: raw.field(0x64656661756c7442, 0x61636b656e64000e, "defaultBackend")) }
    set { raw.setField("defaultBackend", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ingressClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x696e677265737343, 0x6c6173734e616dff, "ingressClassName")) }
    set { raw.setField("ingressClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var rules: ListView<IngressRule> {
    get { ListView<IngressRule>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tls: ListView<IngressTLS> {
    get { ListView<IngressTLS>(raw: raw.field(0x746c730000000000, 0x0000000000000003, "tls")) }
    set { raw.setField("tls", unlessEmpty: newValue.raw) }
  }
}

public struct IngressStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var loadBalancer: IngressLoadBalancerStatus {
    get { IngressLoadBalancerStatus(raw: raw.field(0x6c6f616442616c61, 0x6e6365720000000c, "loadBalancer")) }
    set { raw.setField("loadBalancer", newValue.raw) }
  }
}

public struct IngressTLS: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.IngressTLS" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hosts: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x686f737473000000, 0x0000000000000005, "hosts")) }
    set { raw.setField("hosts", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", unlessEmpty: newValue.raw) }
  }
}

public struct NetworkPolicy: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: NetworkPolicySpec {
    get { NetworkPolicySpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct NetworkPolicyEgressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyEgressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ports: ListView<NetworkPolicyPort> {
    get { ListView<NetworkPolicyPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var to: ListView<NetworkPolicyPeer> {
    get { ListView<NetworkPolicyPeer>(raw: raw.field(0x746f000000000000, 0x0000000000000002, "to")) }
    set { raw.setField("to", unlessEmpty: newValue.raw) }
  }
}

public struct NetworkPolicyIngressRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyIngressRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var from: ListView<NetworkPolicyPeer> {
    get { ListView<NetworkPolicyPeer>(raw: raw.field(0x66726f6d00000000, 0x0000000000000004, "from")) }
    set { raw.setField("from", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<NetworkPolicyPort> {
    get { ListView<NetworkPolicyPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

public struct NetworkPolicyPeer: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyPeer" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ipBlock: IPBlock? {
    get { IPBlock(ifPresent: raw.field(0x6970426c6f636b00, 0x0000000000000007, "ipBlock")) }
    set { raw.setField("ipBlock", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x706f6453656c6563, 0x746f72000000000b, "podSelector")) }
    set { raw.setField("podSelector", newValue?.raw) }
  }
}

public struct NetworkPolicyPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicyPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var endPort: Int64? {
    get { Int64(ifPresent: raw.field(0x656e64506f727400, 0x0000000000000007, "endPort")) }
    set { raw.setField("endPort", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol? {
    get { PortProtocol(ifPresent: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue?.raw) }
  }
}

public struct NetworkPolicySpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.NetworkPolicySpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var egress: ListView<NetworkPolicyEgressRule> {
    get { ListView<NetworkPolicyEgressRule>(raw: raw.field(0x6567726573730000, 0x0000000000000006, "egress")) }
    set { raw.setField("egress", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ingress: ListView<NetworkPolicyIngressRule> {
    get { ListView<NetworkPolicyIngressRule>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podSelector: MetaV1LabelSelector {
    get { MetaV1LabelSelector(raw: raw.field(0x706f6453656c6563, 0x746f72000000000b, "podSelector")) }
    set { raw.setField("podSelector", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var policyTypes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x706f6c6963795479, 0x706573000000000b, "policyTypes")) }
    set { raw.setField("policyTypes", unlessEmpty: newValue.raw) }
  }
}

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

public struct ServiceBackendPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceBackendPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var number: Int64 {
    get { Int64(raw: raw.field(0x6e756d6265720000, 0x0000000000000006, "number")) }
    set { raw.setField("number", unlessEmpty: newValue.raw) }
  }
}

public struct ServiceCIDR: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDR" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: ServiceCIDRSpec {
    get { ServiceCIDRSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ServiceCIDRStatus {
    get { ServiceCIDRStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct ServiceCIDRSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDRSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var cidrs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6369647273000000, 0x0000000000000005, "cidrs")) }
    set { raw.setField("cidrs", unlessEmpty: newValue.raw) }
  }
}

public struct ServiceCIDRStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.networking.v1.ServiceCIDRStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
