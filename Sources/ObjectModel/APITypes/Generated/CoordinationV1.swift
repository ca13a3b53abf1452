// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.coordination.v1.Lease`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Lease: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.coordination.v1.Lease" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: LeaseSpec {
    get { LeaseSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.coordination.v1.LeaseSpec`.
public struct LeaseSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.coordination.v1.LeaseSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var acquireTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6163717569726554, 0x696d65000000000b, "acquireTime")) }
    set { raw.setField("acquireTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var holderIdentity: ByteString? {
    get { ByteString(ifPresent: raw.field(0x686f6c6465724964, 0x656e74697479000e, "holderIdentity")) }
    set { raw.setField("holderIdentity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var leaseDurationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6c65617365447572, 0x6174696f6e5365ff, "leaseDurationSeconds")) }
    set { raw.setField("leaseDurationSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var leaseTransitions: Int64? {
    get { Int64(ifPresent: raw.field(0x6c65617365547261, 0x6e736974696f6eff, "leaseTransitions")) }
    set { raw.setField("leaseTransitions", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var preferredHolder: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7072656665727265, 0x64486f6c6465720f, "preferredHolder")) }
    set { raw.setField("preferredHolder", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var renewTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x72656e657754696d, 0x6500000000000009, "renewTime")) }
    set { raw.setField("renewTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var strategy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7374726174656779, 0x0000000000000008, "strategy")) }
    set { raw.setField("strategy", newValue?.raw) }
  }
}
