// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.discovery.v1.Endpoint`.
public struct Endpoint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.Endpoint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var addresses: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6164647265737365, 0x7300000000000009, "addresses")) }
    set { raw.setField("addresses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: EndpointConditions {
    get { EndpointConditions(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deprecatedTopology: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6465707265636174, 0x6564546f706f6cff, "deprecatedTopology")) }
    set { raw.setField("deprecatedTopology", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hints: EndpointHints? {
    get { EndpointHints(ifPresent: raw.field(0x68696e7473000000, 0x0000000000000005, "hints")) }
    set { raw.setField("hints", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var hostname: ByteString? {
    get { ByteString(ifPresent: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var targetRef: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x7461726765745265, 0x6600000000000009, "targetRef")) }
    set { raw.setField("targetRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var zone: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7a6f6e6500000000, 0x0000000000000004, "zone")) }
    set { raw.setField("zone", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.EndpointConditions`.
public struct EndpointConditions: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.EndpointConditions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ready: Bool? {
    get { Bool(ifPresent: raw.field(0x7265616479000000, 0x0000000000000005, "ready")) }
    set { raw.setField("ready", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var serving: Bool? {
    get { Bool(ifPresent: raw.field(0x73657276696e6700, 0x0000000000000007, "serving")) }
    set { raw.setField("serving", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var terminating: Bool? {
    get { Bool(ifPresent: raw.field(0x7465726d696e6174, 0x696e67000000000b, "terminating")) }
    set { raw.setField("terminating", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.EndpointHints`.
public struct EndpointHints: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.EndpointHints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var forNodes: ListView<ForNode> {
    get { ListView<ForNode>(raw: raw.field(0x666f724e6f646573, 0x0000000000000008, "forNodes")) }
    set { raw.setField("forNodes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var forZones: ListView<ForZone> {
    get { ListView<ForZone>(raw: raw.field(0x666f725a6f6e6573, 0x0000000000000008, "forZones")) }
    set { raw.setField("forZones", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.EndpointPort`.
public struct DiscoveryV1EndpointPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.EndpointPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var appProtocol: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61707050726f746f, 0x636f6c000000000b, "appProtocol")) }
    set { raw.setField("appProtocol", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var port: Int64? {
    get { Int64(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol? {
    get { PortProtocol(ifPresent: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.EndpointSlice`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct EndpointSlice: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.EndpointSlice" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var addressType: EndpointSliceAddressType {
    get { EndpointSliceAddressType(raw: raw.field(0x6164647265737354, 0x797065000000000b, "addressType")) }
    set { raw.setField("addressType", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var endpoints: ListView<Endpoint> {
    get { ListView<Endpoint>(raw: raw.field(0x656e64706f696e74, 0x7300000000000009, "endpoints")) }
    set { raw.setField("endpoints", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<DiscoveryV1EndpointPort> {
    get { ListView<DiscoveryV1EndpointPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.ForNode`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ForNode: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.ForNode" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.discovery.v1.ForZone`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ForZone: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.discovery.v1.ForZone" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
