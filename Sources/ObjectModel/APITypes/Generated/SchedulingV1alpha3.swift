// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

public struct WorkloadPodGroupDisruptionMode: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var all: Value? {
    get { Value(ifPresent: raw.field(0x616c6c0000000000, 0x0000000000000003, "all")) }
    set { raw.setField("all", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var single: Value? {
    get { Value(ifPresent: raw.field(0x73696e676c650000, 0x0000000000000006, "single")) }
    set { raw.setField("single", newValue?.raw) }
  }
}

public struct WorkloadPodGroupResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resourceClaimName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaimTemplateName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d5465ff, "resourceClaimTemplateName")) }
    set { raw.setField("resourceClaimTemplateName", newValue?.raw) }
  }
}

public struct WorkloadPodGroupSchedulingConstraints: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var topology: ListView<TopologyConstraint> {
    get { ListView<TopologyConstraint>(raw: raw.field(0x746f706f6c6f6779, 0x0000000000000008, "topology")) }
    set { raw.setField("topology", unlessEmpty: newValue.raw) }
  }
}

public struct WorkloadPodGroupSchedulingPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var basic: Value? {
    get { Value(ifPresent: raw.field(0x6261736963000000, 0x0000000000000005, "basic")) }
    set { raw.setField("basic", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var gang: WorkloadPodGroupGangSchedulingPolicy? {
    get { WorkloadPodGroupGangSchedulingPolicy(ifPresent: raw.field(0x67616e6700000000, 0x0000000000000004, "gang")) }
    set { raw.setField("gang", newValue?.raw) }
  }
}

public struct TopologyConstraint: BuiltInView, HasKey {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.TopologyConstraint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct WorkloadPodGroupGangSchedulingPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var minCount: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e436f756e74, 0x0000000000000008, "minCount")) }
    set { raw.setField("minCount", newValue?.raw) }
  }
}
