// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode`.
public struct WorkloadPodGroupDisruptionMode: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The pods are disrupted together.
  @_alwaysEmitIntoClient public var all: Value? {
    get { Value(ifPresent: raw.field(0x616c6c0000000000, 0x0000000000000003, "all")) }
    set { raw.setField("all", newValue?.raw) }
  }
  /// Each pod can be disrupted alone.
  @_alwaysEmitIntoClient public var single: Value? {
    get { Value(ifPresent: raw.field(0x73696e676c650000, 0x0000000000000006, "single")) }
    set { raw.setField("single", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name by which the pods refer to the claim.
public struct WorkloadPodGroupResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An existing ResourceClaim.
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue?.raw) }
  }
  /// The template from which a claim is created for the group.
  @_alwaysEmitIntoClient public var resourceClaimTemplateName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d5465ff, "resourceClaimTemplateName")) }
    set { raw.setField("resourceClaimTemplateName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints`.
public struct WorkloadPodGroupSchedulingConstraints: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The domains within which all pods must run.
  @_alwaysEmitIntoClient public var topology: ListView<TopologyConstraint> {
    get { ListView<TopologyConstraint>(raw: raw.field(0x746f706f6c6f6779, 0x0000000000000008, "topology")) }
    set { raw.setField("topology", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy`.
public struct WorkloadPodGroupSchedulingPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Each pod is scheduled alone.
  @_alwaysEmitIntoClient public var basic: Value? {
    get { Value(ifPresent: raw.field(0x6261736963000000, 0x0000000000000005, "basic")) }
    set { raw.setField("basic", newValue?.raw) }
  }
  /// No pod is scheduled until enough of them fit.
  @_alwaysEmitIntoClient public var gang: WorkloadPodGroupGangSchedulingPolicy? {
    get { WorkloadPodGroupGangSchedulingPolicy(ifPresent: raw.field(0x67616e6700000000, 0x0000000000000004, "gang")) }
    set { raw.setField("gang", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.TopologyConstraint`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The node label that defines the domains.
public struct TopologyConstraint: BuiltInView, HasKey {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.TopologyConstraint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy`.
public struct WorkloadPodGroupGangSchedulingPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How many pods must fit.
  @_alwaysEmitIntoClient public var minCount: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e436f756e74, 0x0000000000000008, "minCount")) }
    set { raw.setField("minCount", newValue?.raw) }
  }
}
