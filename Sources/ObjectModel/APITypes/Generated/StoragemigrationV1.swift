// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.storagemigration.v1.StorageVersionMigration`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct StorageVersionMigration: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storagemigration.v1.StorageVersionMigration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: StorageVersionMigrationSpec {
    get { StorageVersionMigrationSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: StorageVersionMigrationStatus {
    get { StorageVersionMigrationStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storagemigration.v1.StorageVersionMigrationSpec`.
public struct StorageVersionMigrationSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storagemigration.v1.StorageVersionMigrationSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resource: MetaV1GroupResource {
    get { MetaV1GroupResource(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storagemigration.v1.StorageVersionMigrationStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>`
/// - `resourceVersion: ByteString`
public struct StorageVersionMigrationStatus: BuiltInView, HasConditions, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.api.storagemigration.v1.StorageVersionMigrationStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
