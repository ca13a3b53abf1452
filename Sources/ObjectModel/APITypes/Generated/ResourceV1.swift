// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.resource.v1.AllocatedDeviceStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
/// - `driver: ByteString`
public struct AllocatedDeviceStatus: BuiltInView, HasDriver, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.AllocatedDeviceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var data: Value? {
    get { Value(ifPresent: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var device: ByteString {
    get { ByteString(raw: raw.field(0x6465766963650000, 0x0000000000000006, "device")) }
    set { raw.setField("device", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var networkData: NetworkDeviceData? {
    get { NetworkDeviceData(ifPresent: raw.field(0x6e6574776f726b44, 0x617461000000000b, "networkData")) }
    set { raw.setField("networkData", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var pool: ByteString {
    get { ByteString(raw: raw.field(0x706f6f6c00000000, 0x0000000000000004, "pool")) }
    set { raw.setField("pool", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shareID: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7368617265494400, 0x0000000000000007, "shareID")) }
    set { raw.setField("shareID", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.AllocationResult`.
public struct AllocationResult: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.AllocationResult" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocationTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x616c6c6f63617469, 0x6f6e54696d6573ff, "allocationTimestamp")) }
    set { raw.setField("allocationTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var devices: DeviceAllocationResult {
    get { DeviceAllocationResult(raw: raw.field(0x6465766963657300, 0x0000000000000007, "devices")) }
    set { raw.setField("devices", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeSelector: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.CELDeviceSelector`.
///
/// It shares these fields with other types:
///
/// - `expression: ByteString`
public struct CELDeviceSelector: BuiltInView, HasExpression {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.CELDeviceSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.resource.v1.CapacityRequestPolicy`.
public struct CapacityRequestPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.CapacityRequestPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `default`: Value? {
    get { Value(ifPresent: raw.field(0x64656661756c7400, 0x0000000000000007, "default")) }
    set { raw.setField("default", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var validRange: CapacityRequestPolicyRange? {
    get { CapacityRequestPolicyRange(ifPresent: raw.field(0x76616c696452616e, 0x676500000000000a, "validRange")) }
    set { raw.setField("validRange", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var validValues: ListView<Value> {
    get { ListView<Value>(raw: raw.field(0x76616c696456616c, 0x756573000000000b, "validValues")) }
    set { raw.setField("validValues", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.CapacityRequestPolicyRange`.
public struct CapacityRequestPolicyRange: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.CapacityRequestPolicyRange" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var max: Value? {
    get { Value(ifPresent: raw.field(0x6d61780000000000, 0x0000000000000003, "max")) }
    set { raw.setField("max", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var min: Value? {
    get { Value(ifPresent: raw.field(0x6d696e0000000000, 0x0000000000000003, "min")) }
    set { raw.setField("min", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var step: Value? {
    get { Value(ifPresent: raw.field(0x7374657000000000, 0x0000000000000004, "step")) }
    set { raw.setField("step", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.CapacityRequirements`.
public struct CapacityRequirements: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.CapacityRequirements" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var requests: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.Counter`.
public struct Counter: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.Counter" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var value: Value? {
    get { Value(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.CounterSet`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct CounterSet: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.CounterSet" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var counters: MapView<Counter> {
    get { MapView<Counter>(raw: raw.field(0x636f756e74657273, 0x0000000000000008, "counters")) }
    set { raw.setField("counters", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.Device`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct Device: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.Device" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allNodes: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c4e6f646573, 0x0000000000000008, "allNodes")) }
    set { raw.setField("allNodes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var allowMultipleAllocations: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f774d756c, 0x7469706c65416cff, "allowMultipleAllocations")) }
    set { raw.setField("allowMultipleAllocations", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var attributes: MapView<DeviceAttribute> {
    get { MapView<DeviceAttribute>(raw: raw.field(0x6174747269627574, 0x657300000000000a, "attributes")) }
    set { raw.setField("attributes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var bindingConditions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e64696e6743, 0x6f6e646974696fff, "bindingConditions")) }
    set { raw.setField("bindingConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var bindingFailureConditions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e64696e6746, 0x61696c75726543ff, "bindingFailureConditions")) }
    set { raw.setField("bindingFailureConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var bindsToNode: Bool? {
    get { Bool(ifPresent: raw.field(0x62696e6473546f4e, 0x6f6465000000000b, "bindsToNode")) }
    set { raw.setField("bindsToNode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var capacity: MapView<DeviceCapacity> {
    get { MapView<DeviceCapacity>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var consumesCounters: ListView<DeviceCounterConsumption> {
    get { ListView<DeviceCounterConsumption>(raw: raw.field(0x636f6e73756d6573, 0x436f756e746572ff, "consumesCounters")) }
    set { raw.setField("consumesCounters", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAllocatableResourceMappings: MapView<NodeAllocatableResourceMapping> {
    get { MapView<NodeAllocatableResourceMapping>(raw: raw.field(0x6e6f6465416c6c6f, 0x63617461626c65ff, "nodeAllocatableResourceMappings")) }
    set { raw.setField("nodeAllocatableResourceMappings", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAllocatableResources: MapView<NodeAllocatableResource> {
    get { MapView<NodeAllocatableResource>(raw: raw.field(0x6e6f6465416c6c6f, 0x63617461626c65ff, "nodeAllocatableResources")) }
    set { raw.setField("nodeAllocatableResources", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeSelector: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var taints: ListView<DeviceTaint> {
    get { ListView<DeviceTaint>(raw: raw.field(0x7461696e74730000, 0x0000000000000006, "taints")) }
    set { raw.setField("taints", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceAllocationConfiguration`.
public struct DeviceAllocationConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceAllocationConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var opaque: OpaqueDeviceConfiguration? {
    get { OpaqueDeviceConfiguration(ifPresent: raw.field(0x6f70617175650000, 0x0000000000000006, "opaque")) }
    set { raw.setField("opaque", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var requests: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var source: DeviceAllocationConfigurationSource {
    get { DeviceAllocationConfigurationSource(raw: raw.field(0x736f757263650000, 0x0000000000000006, "source")) }
    set { raw.setField("source", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceAllocationResult`.
public struct DeviceAllocationResult: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceAllocationResult" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var config: ListView<DeviceAllocationConfiguration> {
    get { ListView<DeviceAllocationConfiguration>(raw: raw.field(0x636f6e6669670000, 0x0000000000000006, "config")) }
    set { raw.setField("config", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var results: ListView<DeviceRequestAllocationResult> {
    get { ListView<DeviceRequestAllocationResult>(raw: raw.field(0x726573756c747300, 0x0000000000000007, "results")) }
    set { raw.setField("results", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceAttribute`.
public struct DeviceAttribute: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceAttribute" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var bool: Bool? {
    get { Bool(ifPresent: raw.field(0x626f6f6c00000000, 0x0000000000000004, "bool")) }
    set { raw.setField("bool", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var bools: ListView<Bool> {
    get { ListView<Bool>(raw: raw.field(0x626f6f6c73000000, 0x0000000000000005, "bools")) }
    set { raw.setField("bools", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var int: Int64? {
    get { Int64(ifPresent: raw.field(0x696e740000000000, 0x0000000000000003, "int")) }
    set { raw.setField("int", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ints: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x696e747300000000, 0x0000000000000004, "ints")) }
    set { raw.setField("ints", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var string: ByteString? {
    get { ByteString(ifPresent: raw.field(0x737472696e670000, 0x0000000000000006, "string")) }
    set { raw.setField("string", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var strings: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x737472696e677300, 0x0000000000000007, "strings")) }
    set { raw.setField("strings", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var version: ByteString? {
    get { ByteString(ifPresent: raw.field(0x76657273696f6e00, 0x0000000000000007, "version")) }
    set { raw.setField("version", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var versions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x76657273696f6e73, 0x0000000000000008, "versions")) }
    set { raw.setField("versions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceCapacity`.
public struct DeviceCapacity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceCapacity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var requestPolicy: CapacityRequestPolicy? {
    get { CapacityRequestPolicy(ifPresent: raw.field(0x7265717565737450, 0x6f6c69637900000d, "requestPolicy")) }
    set { raw.setField("requestPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var value: Value? {
    get { Value(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceClaim`.
public struct DeviceClaim: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var config: ListView<DeviceClaimConfiguration> {
    get { ListView<DeviceClaimConfiguration>(raw: raw.field(0x636f6e6669670000, 0x0000000000000006, "config")) }
    set { raw.setField("config", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var constraints: ListView<DeviceConstraint> {
    get { ListView<DeviceConstraint>(raw: raw.field(0x636f6e7374726169, 0x6e7473000000000b, "constraints")) }
    set { raw.setField("constraints", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requests: ListView<DeviceRequest> {
    get { ListView<DeviceRequest>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceClaimConfiguration`.
public struct DeviceClaimConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceClaimConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var opaque: OpaqueDeviceConfiguration? {
    get { OpaqueDeviceConfiguration(ifPresent: raw.field(0x6f70617175650000, 0x0000000000000006, "opaque")) }
    set { raw.setField("opaque", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var requests: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct DeviceClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: DeviceClassSpec {
    get { DeviceClassSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceClassConfiguration`.
public struct DeviceClassConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceClassConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var opaque: OpaqueDeviceConfiguration? {
    get { OpaqueDeviceConfiguration(ifPresent: raw.field(0x6f70617175650000, 0x0000000000000006, "opaque")) }
    set { raw.setField("opaque", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceClassSpec`.
public struct DeviceClassSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceClassSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var config: ListView<DeviceClassConfiguration> {
    get { ListView<DeviceClassConfiguration>(raw: raw.field(0x636f6e6669670000, 0x0000000000000006, "config")) }
    set { raw.setField("config", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var extendedResourceName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x657874656e646564, 0x5265736f757263ff, "extendedResourceName")) }
    set { raw.setField("extendedResourceName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var selectors: ListView<DeviceSelector> {
    get { ListView<DeviceSelector>(raw: raw.field(0x73656c6563746f72, 0x7300000000000009, "selectors")) }
    set { raw.setField("selectors", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceConstraint`.
public struct DeviceConstraint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceConstraint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var distinctAttribute: ByteString? {
    get { ByteString(ifPresent: raw.field(0x64697374696e6374, 0x41747472696275ff, "distinctAttribute")) }
    set { raw.setField("distinctAttribute", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchAttribute: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6d61746368417474, 0x726962757465000e, "matchAttribute")) }
    set { raw.setField("matchAttribute", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var requests: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceCounterConsumption`.
public struct DeviceCounterConsumption: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceCounterConsumption" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var compatibilityGroups: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6d7061746962, 0x696c6974794772ff, "compatibilityGroups")) }
    set { raw.setField("compatibilityGroups", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var counterSet: ByteString {
    get { ByteString(raw: raw.field(0x636f756e74657253, 0x657400000000000a, "counterSet")) }
    set { raw.setField("counterSet", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var counters: MapView<Counter> {
    get { MapView<Counter>(raw: raw.field(0x636f756e74657273, 0x0000000000000008, "counters")) }
    set { raw.setField("counters", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceRequest`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct DeviceRequest: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var exactly: ExactDeviceRequest? {
    get { ExactDeviceRequest(ifPresent: raw.field(0x65786163746c7900, 0x0000000000000007, "exactly")) }
    set { raw.setField("exactly", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var firstAvailable: ListView<DeviceSubRequest> {
    get { ListView<DeviceSubRequest>(raw: raw.field(0x6669727374417661, 0x696c61626c65000e, "firstAvailable")) }
    set { raw.setField("firstAvailable", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceRequestAllocationResult`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString`
public struct DeviceRequestAllocationResult: BuiltInView, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceRequestAllocationResult" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var adminAccess: Bool? {
    get { Bool(ifPresent: raw.field(0x61646d696e416363, 0x657373000000000b, "adminAccess")) }
    set { raw.setField("adminAccess", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var bindingConditions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e64696e6743, 0x6f6e646974696fff, "bindingConditions")) }
    set { raw.setField("bindingConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var bindingFailureConditions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e64696e6746, 0x61696c75726543ff, "bindingFailureConditions")) }
    set { raw.setField("bindingFailureConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var consumedCapacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x636f6e73756d6564, 0x43617061636974ff, "consumedCapacity")) }
    set { raw.setField("consumedCapacity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var device: ByteString {
    get { ByteString(raw: raw.field(0x6465766963650000, 0x0000000000000006, "device")) }
    set { raw.setField("device", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pool: ByteString {
    get { ByteString(raw: raw.field(0x706f6f6c00000000, 0x0000000000000004, "pool")) }
    set { raw.setField("pool", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var request: ByteString {
    get { ByteString(raw: raw.field(0x7265717565737400, 0x0000000000000007, "request")) }
    set { raw.setField("request", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shareID: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7368617265494400, 0x0000000000000007, "shareID")) }
    set { raw.setField("shareID", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var skipNodeOperations: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x736b69704e6f6465, 0x4f706572617469ff, "skipNodeOperations")) }
    set { raw.setField("skipNodeOperations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tolerations: ListView<DeviceToleration> {
    get { ListView<DeviceToleration>(raw: raw.field(0x746f6c6572617469, 0x6f6e73000000000b, "tolerations")) }
    set { raw.setField("tolerations", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceSelector`.
public struct DeviceSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var cel: CELDeviceSelector? {
    get { CELDeviceSelector(ifPresent: raw.field(0x63656c0000000000, 0x0000000000000003, "cel")) }
    set { raw.setField("cel", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceSubRequest`.
///
/// It shares these fields with other types:
///
/// - `allocationMode: DeviceAllocationMode`
/// - `capacity: CapacityRequirements?`
/// - `count: Int64`
/// - `derivedAttributes: ListView<DeviceDerivedAttribute>`
/// - `deviceClassName: ByteString`
/// - `name: ByteString`
/// - `selectors: ListView<DeviceSelector>`
/// - `tolerations: ListView<DeviceToleration>`
public struct DeviceSubRequest: BuiltInView, DeviceRequestFields, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceSubRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceTaint`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString`
/// - `value: ByteString`
public struct DeviceTaint: BuiltInView, HasKey, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceTaint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var effect: DeviceTaintEffect {
    get { DeviceTaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var timeAdded: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d6541646465, 0x6400000000000009, "timeAdded")) }
    set { raw.setField("timeAdded", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceToleration`.
///
/// It shares these fields with other types:
///
/// - `value: ByteString`
public struct DeviceToleration: BuiltInView, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceToleration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var effect: DeviceTaintEffect {
    get { DeviceTaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var key: ByteString {
    get { ByteString(raw: raw.field(0x6b65790000000000, 0x0000000000000003, "key")) }
    set { raw.setField("key", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `operator`: DeviceTolerationOperator {
    get { DeviceTolerationOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tolerationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x746f6c6572617469, 0x6f6e5365636f6eff, "tolerationSeconds")) }
    set { raw.setField("tolerationSeconds", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ExactDeviceRequest`.
///
/// It shares these fields with other types:
///
/// - `allocationMode: DeviceAllocationMode`
/// - `capacity: CapacityRequirements?`
/// - `count: Int64`
/// - `derivedAttributes: ListView<DeviceDerivedAttribute>`
/// - `deviceClassName: ByteString`
/// - `selectors: ListView<DeviceSelector>`
/// - `tolerations: ListView<DeviceToleration>`
public struct ExactDeviceRequest: BuiltInView, DeviceRequestFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ExactDeviceRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var adminAccess: Bool? {
    get { Bool(ifPresent: raw.field(0x61646d696e416363, 0x657373000000000b, "adminAccess")) }
    set { raw.setField("adminAccess", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.NetworkDeviceData`.
public struct NetworkDeviceData: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.NetworkDeviceData" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hardwareAddress: ByteString {
    get { ByteString(raw: raw.field(0x6861726477617265, 0x416464726573730f, "hardwareAddress")) }
    set { raw.setField("hardwareAddress", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var interfaceName: ByteString {
    get { ByteString(raw: raw.field(0x696e746572666163, 0x654e616d6500000d, "interfaceName")) }
    set { raw.setField("interfaceName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ips: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6970730000000000, 0x0000000000000003, "ips")) }
    set { raw.setField("ips", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.NodeAllocatableResourceMapping`.
public struct NodeAllocatableResourceMapping: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.NodeAllocatableResourceMapping" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocationMultiplier: Value? {
    get { Value(ifPresent: raw.field(0x616c6c6f63617469, 0x6f6e4d756c7469ff, "allocationMultiplier")) }
    set { raw.setField("allocationMultiplier", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var capacityKey: ByteString {
    get { ByteString(raw: raw.field(0x6361706163697479, 0x4b6579000000000b, "capacityKey")) }
    set { raw.setField("capacityKey", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.OpaqueDeviceConfiguration`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString`
public struct OpaqueDeviceConfiguration: BuiltInView, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.OpaqueDeviceConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var parameters: Value? {
    get { Value(ifPresent: raw.field(0x706172616d657465, 0x727300000000000a, "parameters")) }
    set { raw.setField("parameters", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaim`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ResourceClaim: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ResourceClaimSpec {
    get { ResourceClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ResourceClaimStatus {
    get { ResourceClaimStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaimConsumerReference`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ResourceClaimConsumerReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaimConsumerReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiGroup: ByteString {
    get { ByteString(raw: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var uid: ByteString {
    get { ByteString(raw: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaimSpec`.
public struct ResourceClaimSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaimSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var devices: DeviceClaim {
    get { DeviceClaim(raw: raw.field(0x6465766963657300, 0x0000000000000007, "devices")) }
    set { raw.setField("devices", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaimStatus`.
public struct ResourceClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocation: AllocationResult? {
    get { AllocationResult(ifPresent: raw.field(0x616c6c6f63617469, 0x6f6e00000000000a, "allocation")) }
    set { raw.setField("allocation", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var devices: ListView<AllocatedDeviceStatus> {
    get { ListView<AllocatedDeviceStatus>(raw: raw.field(0x6465766963657300, 0x0000000000000007, "devices")) }
    set { raw.setField("devices", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reservedFor: ListView<ResourceClaimConsumerReference> {
    get { ListView<ResourceClaimConsumerReference>(raw: raw.field(0x7265736572766564, 0x466f72000000000b, "reservedFor")) }
    set { raw.setField("reservedFor", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaimTemplate`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ResourceClaimTemplate: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaimTemplate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ResourceClaimTemplateSpec {
    get { ResourceClaimTemplateSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceClaimTemplateSpec`.
///
/// It shares these fields with other types:
///
/// - `metadata: ObjectMeta`
public struct ResourceClaimTemplateSpec: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceClaimTemplateSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: ResourceClaimSpec {
    get { ResourceClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourcePool`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ResourcePool: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourcePool" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var generation: Int64 {
    get { Int64(raw: raw.field(0x67656e6572617469, 0x6f6e00000000000a, "generation")) }
    set { raw.setField("generation", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceSliceCount: Int64 {
    get { Int64(raw: raw.field(0x7265736f75726365, 0x536c696365436fff, "resourceSliceCount")) }
    set { raw.setField("resourceSliceCount", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceSlice`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ResourceSlice: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceSlice" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ResourceSliceSpec {
    get { ResourceSliceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.ResourceSliceSpec`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString`
public struct ResourceSliceSpec: BuiltInView, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.ResourceSliceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allNodes: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c4e6f646573, 0x0000000000000008, "allNodes")) }
    set { raw.setField("allNodes", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var devices: ListView<Device> {
    get { ListView<Device>(raw: raw.field(0x6465766963657300, 0x0000000000000007, "devices")) }
    set { raw.setField("devices", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeSelector: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var partitionTypeAttribute: ByteString? {
    get { ByteString(ifPresent: raw.field(0x706172746974696f, 0x6e547970654174ff, "partitionTypeAttribute")) }
    set { raw.setField("partitionTypeAttribute", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var perDeviceNodeSelection: Bool? {
    get { Bool(ifPresent: raw.field(0x7065724465766963, 0x654e6f64655365ff, "perDeviceNodeSelection")) }
    set { raw.setField("perDeviceNodeSelection", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var pool: ResourcePool {
    get { ResourcePool(raw: raw.field(0x706f6f6c00000000, 0x0000000000000004, "pool")) }
    set { raw.setField("pool", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sharedCounters: ListView<CounterSet> {
    get { ListView<CounterSet>(raw: raw.field(0x736861726564436f, 0x756e74657273000e, "sharedCounters")) }
    set { raw.setField("sharedCounters", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var skipNodeOperations: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x736b69704e6f6465, 0x4f706572617469ff, "skipNodeOperations")) }
    set { raw.setField("skipNodeOperations", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceDerivedAttribute`.
///
/// It shares these fields with other types:
///
/// - `expression: ByteString`
/// - `name: ByteString`
public struct DeviceDerivedAttribute: BuiltInView, HasName, HasExpression {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceDerivedAttribute" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceTaintRule`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct DeviceTaintRule: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceTaintRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: DeviceTaintRuleSpec {
    get { DeviceTaintRuleSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: DeviceTaintRuleStatus {
    get { DeviceTaintRuleStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceTaintRuleSpec`.
public struct DeviceTaintRuleSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceTaintRuleSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var deviceSelector: DeviceTaintSelector? {
    get { DeviceTaintSelector(ifPresent: raw.field(0x6465766963655365, 0x6c6563746f72000e, "deviceSelector")) }
    set { raw.setField("deviceSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var taint: DeviceTaint {
    get { DeviceTaint(raw: raw.field(0x7461696e74000000, 0x0000000000000005, "taint")) }
    set { raw.setField("taint", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceTaintRuleStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
public struct DeviceTaintRuleStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceTaintRuleStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.resource.v1.DeviceTaintSelector`.
public struct DeviceTaintSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.DeviceTaintSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var device: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6465766963650000, 0x0000000000000006, "device")) }
    set { raw.setField("device", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var driver: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6472697665720000, 0x0000000000000006, "driver")) }
    set { raw.setField("driver", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var pool: ByteString? {
    get { ByteString(ifPresent: raw.field(0x706f6f6c00000000, 0x0000000000000004, "pool")) }
    set { raw.setField("pool", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.NodeAllocatableMapping`.
public struct NodeAllocatableMapping: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.NodeAllocatableMapping" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var capacityKey: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6361706163697479, 0x4b6579000000000b, "capacityKey")) }
    set { raw.setField("capacityKey", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var capacityMultiplier: Value? {
    get { Value(ifPresent: raw.field(0x6361706163697479, 0x4d756c7469706cff, "capacityMultiplier")) }
    set { raw.setField("capacityMultiplier", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var deviceMultiplier: Value? {
    get { Value(ifPresent: raw.field(0x6465766963654d75, 0x6c7469706c6965ff, "deviceMultiplier")) }
    set { raw.setField("deviceMultiplier", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.NodeAllocatableOverhead`.
public struct NodeAllocatableOverhead: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.NodeAllocatableOverhead" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var perContainer: Value? {
    get { Value(ifPresent: raw.field(0x706572436f6e7461, 0x696e65720000000c, "perContainer")) }
    set { raw.setField("perContainer", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var perPod: Value? {
    get { Value(ifPresent: raw.field(0x706572506f640000, 0x0000000000000006, "perPod")) }
    set { raw.setField("perPod", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.resource.v1.NodeAllocatableResource`.
public struct NodeAllocatableResource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.resource.v1.NodeAllocatableResource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var mapping: NodeAllocatableMapping? {
    get { NodeAllocatableMapping(ifPresent: raw.field(0x6d617070696e6700, 0x0000000000000007, "mapping")) }
    set { raw.setField("mapping", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var overhead: NodeAllocatableOverhead? {
    get { NodeAllocatableOverhead(ifPresent: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", newValue?.raw) }
  }
}
