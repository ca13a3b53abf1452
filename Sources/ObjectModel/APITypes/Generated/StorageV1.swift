// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.storage.v1.CSIDriver`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CSIDriver: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSIDriver" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: CSIDriverSpec {
    get { CSIDriverSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSIDriverSpec`.
public struct CSIDriverSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSIDriverSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var attachRequired: Bool? {
    get { Bool(ifPresent: raw.field(0x6174746163685265, 0x717569726564000e, "attachRequired")) }
    set { raw.setField("attachRequired", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var fsGroupPolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x667347726f757050, 0x6f6c69637900000d, "fsGroupPolicy")) }
    set { raw.setField("fsGroupPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAllocatableUpdatePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6e6f6465416c6c6f, 0x63617461626c65ff, "nodeAllocatableUpdatePeriodSeconds")) }
    set { raw.setField("nodeAllocatableUpdatePeriodSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podInfoOnMount: Bool? {
    get { Bool(ifPresent: raw.field(0x706f64496e666f4f, 0x6e4d6f756e74000e, "podInfoOnMount")) }
    set { raw.setField("podInfoOnMount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var preventPodSchedulingIfMissing: Bool? {
    get { Bool(ifPresent: raw.field(0x70726576656e7450, 0x6f645363686564ff, "preventPodSchedulingIfMissing")) }
    set { raw.setField("preventPodSchedulingIfMissing", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var requiresRepublish: Bool? {
    get { Bool(ifPresent: raw.field(0x7265717569726573, 0x52657075626c69ff, "requiresRepublish")) }
    set { raw.setField("requiresRepublish", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var seLinuxMount: Bool? {
    get { Bool(ifPresent: raw.field(0x73654c696e75784d, 0x6f756e740000000c, "seLinuxMount")) }
    set { raw.setField("seLinuxMount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccountTokenInSecrets: Bool? {
    get { Bool(ifPresent: raw.field(0x7365727669636541, 0x63636f756e7454ff, "serviceAccountTokenInSecrets")) }
    set { raw.setField("serviceAccountTokenInSecrets", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var storageCapacity: Bool? {
    get { Bool(ifPresent: raw.field(0x73746f7261676543, 0x617061636974790f, "storageCapacity")) }
    set { raw.setField("storageCapacity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var tokenRequests: ListView<StorageV1TokenRequest> {
    get { ListView<StorageV1TokenRequest>(raw: raw.field(0x746f6b656e526571, 0x756573747300000d, "tokenRequests")) }
    set { raw.setField("tokenRequests", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeLifecycleModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x766f6c756d654c69, 0x66656379636c65ff, "volumeLifecycleModes")) }
    set { raw.setField("volumeLifecycleModes", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSINode`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CSINode: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSINode" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: CSINodeSpec {
    get { CSINodeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: CSINodeStatus {
    get { CSINodeStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSINodeDriver`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct CSINodeDriver: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSINodeDriver" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocatable: VolumeNodeResources? {
    get { VolumeNodeResources(ifPresent: raw.field(0x616c6c6f63617461, 0x626c65000000000b, "allocatable")) }
    set { raw.setField("allocatable", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeID: ByteString {
    get { ByteString(raw: raw.field(0x6e6f646549440000, 0x0000000000000006, "nodeID")) }
    set { raw.setField("nodeID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var topologyKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x746f706f6c6f6779, 0x4b6579730000000c, "topologyKeys")) }
    set { raw.setField("topologyKeys", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSINodeSpec`.
public struct CSINodeSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSINodeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var drivers: ListView<CSINodeDriver> {
    get { ListView<CSINodeDriver>(raw: raw.field(0x6472697665727300, 0x0000000000000007, "drivers")) }
    set { raw.setField("drivers", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSIStorageCapacity`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct CSIStorageCapacity: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSIStorageCapacity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var capacity: Value? {
    get { Value(ifPresent: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var maximumVolumeSize: Value? {
    get { Value(ifPresent: raw.field(0x6d6178696d756d56, 0x6f6c756d655369ff, "maximumVolumeSize")) }
    set { raw.setField("maximumVolumeSize", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeTopology: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e6f6465546f706f, 0x6c6f67790000000c, "nodeTopology")) }
    set { raw.setField("nodeTopology", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var storageClassName: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676543, 0x6c6173734e616dff, "storageClassName")) }
    set { raw.setField("storageClassName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.StorageClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct StorageClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.StorageClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allowVolumeExpansion: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f77566f6c, 0x756d6545787061ff, "allowVolumeExpansion")) }
    set { raw.setField("allowVolumeExpansion", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var allowedTopologies: ListView<TopologySelectorTerm> {
    get { ListView<TopologySelectorTerm>(raw: raw.field(0x616c6c6f77656454, 0x6f706f6c6f6769ff, "allowedTopologies")) }
    set { raw.setField("allowedTopologies", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mountOptions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f756e744f7074, 0x696f6e730000000c, "mountOptions")) }
    set { raw.setField("mountOptions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var parameters: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x706172616d657465, 0x727300000000000a, "parameters")) }
    set { raw.setField("parameters", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var provisioner: ByteString {
    get { ByteString(raw: raw.field(0x70726f766973696f, 0x6e6572000000000b, "provisioner")) }
    set { raw.setField("provisioner", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reclaimPolicy: ReclaimPolicy? {
    get { ReclaimPolicy(ifPresent: raw.field(0x7265636c61696d50, 0x6f6c69637900000d, "reclaimPolicy")) }
    set { raw.setField("reclaimPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeBindingMode: StorageClassVolumeBindingMode? {
    get { StorageClassVolumeBindingMode(ifPresent: raw.field(0x766f6c756d654269, 0x6e64696e674d6fff, "volumeBindingMode")) }
    set { raw.setField("volumeBindingMode", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.TokenRequest`.
public struct StorageV1TokenRequest: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.TokenRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var audience: ByteString {
    get { ByteString(raw: raw.field(0x61756469656e6365, 0x0000000000000008, "audience")) }
    set { raw.setField("audience", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var expirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6578706972617469, 0x6f6e5365636f6eff, "expirationSeconds")) }
    set { raw.setField("expirationSeconds", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeAttachment`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct VolumeAttachment: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeAttachment" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: VolumeAttachmentSpec {
    get { VolumeAttachmentSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: VolumeAttachmentStatus {
    get { VolumeAttachmentStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeAttachmentSource`.
public struct VolumeAttachmentSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeAttachmentSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var inlineVolumeSpec: PersistentVolumeSpec? {
    get { PersistentVolumeSpec(ifPresent: raw.field(0x696e6c696e65566f, 0x6c756d65537065ff, "inlineVolumeSpec")) }
    set { raw.setField("inlineVolumeSpec", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var persistentVolumeName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7065727369737465, 0x6e74566f6c756dff, "persistentVolumeName")) }
    set { raw.setField("persistentVolumeName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeAttachmentSpec`.
public struct VolumeAttachmentSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeAttachmentSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var attacher: ByteString {
    get { ByteString(raw: raw.field(0x6174746163686572, 0x0000000000000008, "attacher")) }
    set { raw.setField("attacher", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var source: VolumeAttachmentSource {
    get { VolumeAttachmentSource(raw: raw.field(0x736f757263650000, 0x0000000000000006, "source")) }
    set { raw.setField("source", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeAttachmentStatus`.
public struct VolumeAttachmentStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeAttachmentStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var attachError: VolumeError? {
    get { VolumeError(ifPresent: raw.field(0x6174746163684572, 0x726f72000000000b, "attachError")) }
    set { raw.setField("attachError", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var attached: Bool {
    get { Bool(raw: raw.field(0x6174746163686564, 0x0000000000000008, "attached")) }
    set { raw.setField("attached", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var attachmentMetadata: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6174746163686d65, 0x6e744d65746164ff, "attachmentMetadata")) }
    set { raw.setField("attachmentMetadata", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var detachError: VolumeError? {
    get { VolumeError(ifPresent: raw.field(0x6465746163684572, 0x726f72000000000b, "detachError")) }
    set { raw.setField("detachError", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeAttributesClass`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct VolumeAttributesClass: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeAttributesClass" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var driverName: ByteString {
    get { ByteString(raw: raw.field(0x6472697665724e61, 0x6d6500000000000a, "driverName")) }
    set { raw.setField("driverName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var parameters: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x706172616d657465, 0x727300000000000a, "parameters")) }
    set { raw.setField("parameters", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeError`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString`
public struct VolumeError: BuiltInView, HasMessage {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeError" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var errorCode: Int64? {
    get { Int64(ifPresent: raw.field(0x6572726f72436f64, 0x6500000000000009, "errorCode")) }
    set { raw.setField("errorCode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var time: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d6500000000, 0x0000000000000004, "time")) }
    set { raw.setField("time", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.VolumeNodeResources`.
public struct VolumeNodeResources: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.VolumeNodeResources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var count: Int64? {
    get { Int64(ifPresent: raw.field(0x636f756e74000000, 0x0000000000000005, "count")) }
    set { raw.setField("count", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.CSINodeStatus`.
public struct CSINodeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.CSINodeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var storageHealth: ListView<StorageHealth> {
    get { ListView<StorageHealth>(raw: raw.field(0x73746f7261676548, 0x65616c746800000d, "storageHealth")) }
    set { raw.setField("storageHealth", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.StorageHealth`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct StorageHealth: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.StorageHealth" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var healthConditions: ListView<StorageHealthCondition> {
    get { ListView<StorageHealthCondition>(raw: raw.field(0x6865616c7468436f, 0x6e646974696f6eff, "healthConditions")) }
    set { raw.setField("healthConditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.storage.v1.StorageHealthCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
public struct StorageHealthCondition: BuiltInView, HasMessage, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.storage.v1.StorageHealthCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var accessMode: StorageHealthConditionAccessMode? {
    get { StorageHealthConditionAccessMode(ifPresent: raw.field(0x6163636573734d6f, 0x646500000000000a, "accessMode")) }
    set { raw.setField("accessMode", newValue?.raw) }
  }
  /// The cause of the last transition, as one CamelCase word for programs.
  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue.raw) }
  }
  /// Whether the condition holds: True, False or Unknown.
  @_alwaysEmitIntoClient public var status: StorageHealthConditionStatus {
    get { StorageHealthConditionStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeMode: VolumeMode? {
    get { VolumeMode(ifPresent: raw.field(0x766f6c756d654d6f, 0x646500000000000a, "volumeMode")) }
    set { raw.setField("volumeMode", newValue?.raw) }
  }
}
