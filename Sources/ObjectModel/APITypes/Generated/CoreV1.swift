// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

public struct AWSElasticBlockStoreVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var partition: Int64 {
    get { Int64(raw: raw.field(0x706172746974696f, 0x6e00000000000009, "partition")) }
    set { raw.setField("partition", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

public struct Affinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Affinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nodeAffinity: NodeAffinity? {
    get { NodeAffinity(ifPresent: raw.field(0x6e6f646541666669, 0x6e6974790000000c, "nodeAffinity")) }
    set { raw.setField("nodeAffinity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podAffinity: PodAffinity? {
    get { PodAffinity(ifPresent: raw.field(0x706f64416666696e, 0x697479000000000b, "podAffinity")) }
    set { raw.setField("podAffinity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podAntiAffinity: PodAntiAffinity? {
    get { PodAntiAffinity(ifPresent: raw.field(0x706f64416e746941, 0x6666696e6974790f, "podAntiAffinity")) }
    set { raw.setField("podAntiAffinity", newValue?.raw) }
  }
}

public struct AppArmorProfile: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AppArmorProfile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var localhostProfile: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f63616c686f73, 0x7450726f66696cff, "localhostProfile")) }
    set { raw.setField("localhostProfile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var type: ProfileType {
    get { ProfileType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

public struct AttachedVolume: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AttachedVolume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var devicePath: ByteString {
    get { ByteString(raw: raw.field(0x6465766963655061, 0x746800000000000a, "devicePath")) }
    set { raw.setField("devicePath", newValue.raw) }
  }
}

public struct AzureDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AzureDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var cachingMode: AzureDiskVolumeSourceCachingMode? {
    get { AzureDiskVolumeSourceCachingMode(ifPresent: raw.field(0x63616368696e674d, 0x6f6465000000000b, "cachingMode")) }
    set { raw.setField("cachingMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var diskName: ByteString {
    get { ByteString(raw: raw.field(0x6469736b4e616d65, 0x0000000000000008, "diskName")) }
    set { raw.setField("diskName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var diskURI: ByteString {
    get { ByteString(raw: raw.field(0x6469736b55524900, 0x0000000000000007, "diskURI")) }
    set { raw.setField("diskURI", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var kind: AzureDiskVolumeSourceKind? {
    get { AzureDiskVolumeSourceKind(ifPresent: raw.field(0x6b696e6400000000, 0x0000000000000004, "kind")) }
    set { raw.setField("kind", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", newValue?.raw) }
  }
}

public struct AzureFilePersistentVolumeSource: BuiltInView, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AzureFilePersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretNamespace: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7365637265744e61, 0x6d6573706163650f, "secretNamespace")) }
    set { raw.setField("secretNamespace", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var shareName: ByteString {
    get { ByteString(raw: raw.field(0x73686172654e616d, 0x6500000000000009, "shareName")) }
    set { raw.setField("shareName", newValue.raw) }
  }
}

public struct AzureFileVolumeSource: BuiltInView, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AzureFileVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shareName: ByteString {
    get { ByteString(raw: raw.field(0x73686172654e616d, 0x6500000000000009, "shareName")) }
    set { raw.setField("shareName", newValue.raw) }
  }
}

public struct Binding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Binding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var target: ObjectReference {
    get { ObjectReference(raw: raw.field(0x7461726765740000, 0x0000000000000006, "target")) }
    set { raw.setField("target", newValue.raw) }
  }
}

public struct CSIPersistentVolumeSource: BuiltInView, MountFields, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CSIPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var controllerExpandSecretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x636f6e74726f6c6c, 0x6572457870616eff, "controllerExpandSecretRef")) }
    set { raw.setField("controllerExpandSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var controllerPublishSecretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x636f6e74726f6c6c, 0x65725075626c69ff, "controllerPublishSecretRef")) }
    set { raw.setField("controllerPublishSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeExpandSecretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x6e6f646545787061, 0x6e645365637265ff, "nodeExpandSecretRef")) }
    set { raw.setField("nodeExpandSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodePublishSecretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x6e6f64655075626c, 0x69736853656372ff, "nodePublishSecretRef")) }
    set { raw.setField("nodePublishSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeStageSecretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x6e6f646553746167, 0x65536563726574ff, "nodeStageSecretRef")) }
    set { raw.setField("nodeStageSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeAttributes: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributes")) }
    set { raw.setField("volumeAttributes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeHandle: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654861, 0x6e646c650000000c, "volumeHandle")) }
    set { raw.setField("volumeHandle", newValue.raw) }
  }
}

public struct CSIVolumeSource: BuiltInView, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CSIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodePublishSecretRef: LocalObjectReference? {
    get { LocalObjectReference(ifPresent: raw.field(0x6e6f64655075626c, 0x69736853656372ff, "nodePublishSecretRef")) }
    set { raw.setField("nodePublishSecretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeAttributes: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributes")) }
    set { raw.setField("volumeAttributes", unlessEmpty: newValue.raw) }
  }
}

public struct Capabilities: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Capabilities" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var add: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6164640000000000, 0x0000000000000003, "add")) }
    set { raw.setField("add", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var drop: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x64726f7000000000, 0x0000000000000004, "drop")) }
    set { raw.setField("drop", unlessEmpty: newValue.raw) }
  }
}

public struct CephFSPersistentVolumeSource: BuiltInView, HasReadOnly, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CephFSPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var monitors: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f6e69746f7273, 0x0000000000000008, "monitors")) }
    set { raw.setField("monitors", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretFile: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744669, 0x6c6500000000000a, "secretFile")) }
    set { raw.setField("secretFile", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct CephFSVolumeSource: BuiltInView, HasReadOnly, HasSecretRef, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CephFSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var monitors: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f6e69746f7273, 0x0000000000000008, "monitors")) }
    set { raw.setField("monitors", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretFile: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744669, 0x6c6500000000000a, "secretFile")) }
    set { raw.setField("secretFile", unlessEmpty: newValue.raw) }
  }
}

public struct CinderPersistentVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CinderPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

public struct CinderVolumeSource: BuiltInView, MountFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CinderVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

public struct ClientIPConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ClientIPConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var timeoutSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x74696d656f757453, 0x65636f6e6473000e, "timeoutSeconds")) }
    set { raw.setField("timeoutSeconds", newValue?.raw) }
  }
}

public struct ClusterTrustBundleProjection: BuiltInView, HasOptional, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ClusterTrustBundleProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var signerName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

public struct ComponentCondition: BuiltInView, HasMessage, HasType {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ComponentCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var error: ByteString {
    get { ByteString(raw: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct ComponentStatus: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ComponentStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<ComponentCondition> {
    get { ListView<ComponentCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

public struct ConfigMap: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMap" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var binaryData: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x62696e6172794461, 0x746100000000000a, "binaryData")) }
    set { raw.setField("binaryData", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var data: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var immutable: Bool? {
    get { Bool(ifPresent: raw.field(0x696d6d757461626c, 0x6500000000000009, "immutable")) }
    set { raw.setField("immutable", newValue?.raw) }
  }
}

public struct ConfigMapEnvSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapEnvSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ConfigMapKeySelector: BuiltInView, HasName, HasKey, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ConfigMapNodeConfigSource: BuiltInView, HasName, HasUid, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapNodeConfigSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var kubeletConfigKey: ByteString {
    get { ByteString(raw: raw.field(0x6b7562656c657443, 0x6f6e6669674b65ff, "kubeletConfigKey")) }
    set { raw.setField("kubeletConfigKey", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue.raw) }
  }
}

public struct ConfigMapProjection: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

public struct ConfigMapVolumeSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

public struct Container: BuiltInView, ContainerFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Container" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ContainerExtendedResourceRequest: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerExtendedResourceRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerName: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requestName: ByteString {
    get { ByteString(raw: raw.field(0x726571756573744e, 0x616d65000000000b, "requestName")) }
    set { raw.setField("requestName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x4e616d650000000c, "resourceName")) }
    set { raw.setField("resourceName", newValue.raw) }
  }
}

public struct ContainerImage: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerImage" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var names: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573000000, 0x0000000000000005, "names")) }
    set { raw.setField("names", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sizeBytes: Int64 {
    get { Int64(raw: raw.field(0x73697a6542797465, 0x7300000000000009, "sizeBytes")) }
    set { raw.setField("sizeBytes", unlessEmpty: newValue.raw) }
  }
}

public struct ContainerPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerPort: Int64 {
    get { Int64(raw: raw.field(0x636f6e7461696e65, 0x72506f727400000d, "containerPort")) }
    set { raw.setField("containerPort", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostIP: ByteString {
    get { ByteString(raw: raw.field(0x686f737449500000, 0x0000000000000006, "hostIP")) }
    set { raw.setField("hostIP", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostPort: Int64 {
    get { Int64(raw: raw.field(0x686f7374506f7274, 0x0000000000000008, "hostPort")) }
    set { raw.setField("hostPort", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
}

public struct ContainerResizePolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerResizePolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resourceName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x4e616d650000000c, "resourceName")) }
    set { raw.setField("resourceName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var restartPolicy: ByteString {
    get { ByteString(raw: raw.field(0x7265737461727450, 0x6f6c69637900000d, "restartPolicy")) }
    set { raw.setField("restartPolicy", newValue.raw) }
  }
}

public struct ContainerRestartRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerRestartRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var action: ByteString {
    get { ByteString(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var exitCodes: ContainerRestartRuleOnExitCodes? {
    get { ContainerRestartRuleOnExitCodes(ifPresent: raw.field(0x65786974436f6465, 0x7300000000000009, "exitCodes")) }
    set { raw.setField("exitCodes", newValue?.raw) }
  }
}

public struct ContainerRestartRuleOnExitCodes: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `operator`: ByteString {
    get { ByteString(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var values: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x76616c7565730000, 0x0000000000000006, "values")) }
    set { raw.setField("values", unlessEmpty: newValue.raw) }
  }
}

public struct ContainerState: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerState" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var running: ContainerStateRunning? {
    get { ContainerStateRunning(ifPresent: raw.field(0x72756e6e696e6700, 0x0000000000000007, "running")) }
    set { raw.setField("running", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var terminated: ContainerStateTerminated? {
    get { ContainerStateTerminated(ifPresent: raw.field(0x7465726d696e6174, 0x656400000000000a, "terminated")) }
    set { raw.setField("terminated", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var waiting: ContainerStateWaiting? {
    get { ContainerStateWaiting(ifPresent: raw.field(0x77616974696e6700, 0x0000000000000007, "waiting")) }
    set { raw.setField("waiting", newValue?.raw) }
  }
}

public struct ContainerStateRunning: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateRunning" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var startedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7374617274656441, 0x7400000000000009, "startedAt")) }
    set { raw.setField("startedAt", newValue?.raw) }
  }
}

public struct ContainerStateTerminated: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateTerminated" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerID: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724944000000000b, "containerID")) }
    set { raw.setField("containerID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var exitCode: Int64 {
    get { Int64(raw: raw.field(0x65786974436f6465, 0x0000000000000008, "exitCode")) }
    set { raw.setField("exitCode", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var finishedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x66696e6973686564, 0x417400000000000a, "finishedAt")) }
    set { raw.setField("finishedAt", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var signal: Int64 {
    get { Int64(raw: raw.field(0x7369676e616c0000, 0x0000000000000006, "signal")) }
    set { raw.setField("signal", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var startedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7374617274656441, 0x7400000000000009, "startedAt")) }
    set { raw.setField("startedAt", newValue?.raw) }
  }
}

public struct ContainerStateWaiting: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateWaiting" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ContainerStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var allocatedResourcesStatus: ListView<ResourceStatus> {
    get { ListView<ResourceStatus>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResourcesStatus")) }
    set { raw.setField("allocatedResourcesStatus", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var containerID: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724944000000000b, "containerID")) }
    set { raw.setField("containerID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var image: ByteString {
    get { ByteString(raw: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var imageID: ByteString {
    get { ByteString(raw: raw.field(0x696d616765494400, 0x0000000000000007, "imageID")) }
    set { raw.setField("imageID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastState: ContainerState {
    get { ContainerState(raw: raw.field(0x6c61737453746174, 0x6500000000000009, "lastState")) }
    set { raw.setField("lastState", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ready: Bool {
    get { Bool(raw: raw.field(0x7265616479000000, 0x0000000000000005, "ready")) }
    set { raw.setField("ready", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var restartCount: Int64 {
    get { Int64(raw: raw.field(0x7265737461727443, 0x6f756e740000000c, "restartCount")) }
    set { raw.setField("restartCount", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var started: Bool? {
    get { Bool(ifPresent: raw.field(0x7374617274656400, 0x0000000000000007, "started")) }
    set { raw.setField("started", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var state: ContainerState {
    get { ContainerState(raw: raw.field(0x7374617465000000, 0x0000000000000005, "state")) }
    set { raw.setField("state", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var stopSignal: ContainerStopSignal? {
    get { ContainerStopSignal(ifPresent: raw.field(0x73746f705369676e, 0x616c00000000000a, "stopSignal")) }
    set { raw.setField("stopSignal", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: ContainerUser? {
    get { ContainerUser(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeMounts: ListView<VolumeMountStatus> {
    get { ListView<VolumeMountStatus>(raw: raw.field(0x766f6c756d654d6f, 0x756e74730000000c, "volumeMounts")) }
    set { raw.setField("volumeMounts", unlessEmpty: newValue.raw) }
  }
}

public struct ContainerUser: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerUser" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var linux: LinuxContainerUser? {
    get { LinuxContainerUser(ifPresent: raw.field(0x6c696e7578000000, 0x0000000000000005, "linux")) }
    set { raw.setField("linux", newValue?.raw) }
  }
}

public struct DaemonEndpoint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DaemonEndpoint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var port: Int64 {
    get { Int64(raw: raw.field(0x506f727400000000, 0x0000000000000004, "Port")) }
    set { raw.setField("Port", newValue.raw) }
  }
}

public struct DownwardAPIProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var items: ListView<DownwardAPIVolumeFile> {
    get { ListView<DownwardAPIVolumeFile>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

public struct DownwardAPIVolumeFile: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIVolumeFile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fieldRef: ObjectFieldSelector? {
    get { ObjectFieldSelector(ifPresent: raw.field(0x6669656c64526566, 0x0000000000000008, "fieldRef")) }
    set { raw.setField("fieldRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceFieldRef: ResourceFieldSelector? {
    get { ResourceFieldSelector(ifPresent: raw.field(0x7265736f75726365, 0x4669656c645265ff, "resourceFieldRef")) }
    set { raw.setField("resourceFieldRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

public struct DownwardAPIVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var items: ListView<DownwardAPIVolumeFile> {
    get { ListView<DownwardAPIVolumeFile>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

public struct EmptyDirVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EmptyDirVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var medium: ByteString {
    get { ByteString(raw: raw.field(0x6d656469756d0000, 0x0000000000000006, "medium")) }
    set { raw.setField("medium", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var sizeLimit: Value? {
    get { Value(ifPresent: raw.field(0x73697a654c696d69, 0x7400000000000009, "sizeLimit")) }
    set { raw.setField("sizeLimit", newValue?.raw) }
  }
}

public struct EndpointAddress: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EndpointAddress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hostname: ByteString {
    get { ByteString(raw: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var targetRef: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x7461726765745265, 0x6600000000000009, "targetRef")) }
    set { raw.setField("targetRef", newValue?.raw) }
  }
}

public struct EndpointPort: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EndpointPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var appProtocol: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61707050726f746f, 0x636f6c000000000b, "appProtocol")) }
    set { raw.setField("appProtocol", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", unlessEmpty: newValue.raw) }
  }
}

public struct EndpointSubset: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EndpointSubset" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var addresses: ListView<EndpointAddress> {
    get { ListView<EndpointAddress>(raw: raw.field(0x6164647265737365, 0x7300000000000009, "addresses")) }
    set { raw.setField("addresses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var notReadyAddresses: ListView<EndpointAddress> {
    get { ListView<EndpointAddress>(raw: raw.field(0x6e6f745265616479, 0x41646472657373ff, "notReadyAddresses")) }
    set { raw.setField("notReadyAddresses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<EndpointPort> {
    get { ListView<EndpointPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

public struct Endpoints: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Endpoints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var subsets: ListView<EndpointSubset> {
    get { ListView<EndpointSubset>(raw: raw.field(0x7375627365747300, 0x0000000000000007, "subsets")) }
    set { raw.setField("subsets", unlessEmpty: newValue.raw) }
  }
}

public struct EnvFromSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvFromSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var configMapRef: ConfigMapEnvSource? {
    get { ConfigMapEnvSource(ifPresent: raw.field(0x636f6e6669674d61, 0x705265660000000c, "configMapRef")) }
    set { raw.setField("configMapRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var prefix: ByteString {
    get { ByteString(raw: raw.field(0x7072656669780000, 0x0000000000000006, "prefix")) }
    set { raw.setField("prefix", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretRef: SecretEnvSource? {
    get { SecretEnvSource(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct EnvVar: BuiltInView, HasName, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvVar" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var valueFrom: EnvVarSource? {
    get { EnvVarSource(ifPresent: raw.field(0x76616c756546726f, 0x6d00000000000009, "valueFrom")) }
    set { raw.setField("valueFrom", newValue?.raw) }
  }
}

public struct EnvVarSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvVarSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var configMapKeyRef: ConfigMapKeySelector? {
    get { ConfigMapKeySelector(ifPresent: raw.field(0x636f6e6669674d61, 0x704b65795265660f, "configMapKeyRef")) }
    set { raw.setField("configMapKeyRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var fieldRef: ObjectFieldSelector? {
    get { ObjectFieldSelector(ifPresent: raw.field(0x6669656c64526566, 0x0000000000000008, "fieldRef")) }
    set { raw.setField("fieldRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var fileKeyRef: FileKeySelector? {
    get { FileKeySelector(ifPresent: raw.field(0x66696c654b657952, 0x656600000000000a, "fileKeyRef")) }
    set { raw.setField("fileKeyRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceFieldRef: ResourceFieldSelector? {
    get { ResourceFieldSelector(ifPresent: raw.field(0x7265736f75726365, 0x4669656c645265ff, "resourceFieldRef")) }
    set { raw.setField("resourceFieldRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var secretKeyRef: SecretKeySelector? {
    get { SecretKeySelector(ifPresent: raw.field(0x7365637265744b65, 0x795265660000000c, "secretKeyRef")) }
    set { raw.setField("secretKeyRef", newValue?.raw) }
  }
}

public struct EphemeralContainer: BuiltInView, ContainerFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EphemeralContainer" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var targetContainerName: ByteString {
    get { ByteString(raw: raw.field(0x746172676574436f, 0x6e7461696e6572ff, "targetContainerName")) }
    set { raw.setField("targetContainerName", unlessEmpty: newValue.raw) }
  }
}

public struct EphemeralVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EphemeralVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var volumeClaimTemplate: PersistentVolumeClaimTemplate? {
    get { PersistentVolumeClaimTemplate(ifPresent: raw.field(0x766f6c756d65436c, 0x61696d54656d70ff, "volumeClaimTemplate")) }
    set { raw.setField("volumeClaimTemplate", newValue?.raw) }
  }
}

public struct Event: BuiltInView, KindFields, MetadataFields, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Event" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var action: ByteString {
    get { ByteString(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var count: Int64 {
    get { Int64(raw: raw.field(0x636f756e74000000, 0x0000000000000005, "count")) }
    set { raw.setField("count", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var eventTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6576656e7454696d, 0x6500000000000009, "eventTime")) }
    set { raw.setField("eventTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var firstTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x666972737454696d, 0x657374616d70000e, "firstTimestamp")) }
    set { raw.setField("firstTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var involvedObject: ObjectReference {
    get { ObjectReference(raw: raw.field(0x696e766f6c766564, 0x4f626a656374000e, "involvedObject")) }
    set { raw.setField("involvedObject", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737454696d65, 0x7374616d7000000d, "lastTimestamp")) }
    set { raw.setField("lastTimestamp", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var related: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x72656c6174656400, 0x0000000000000007, "related")) }
    set { raw.setField("related", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var reportingComponent: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7274696e, 0x67436f6d706f6eff, "reportingComponent")) }
    set { raw.setField("reportingComponent", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reportingInstance: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7274696e, 0x67496e7374616eff, "reportingInstance")) }
    set { raw.setField("reportingInstance", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var series: EventSeries? {
    get { EventSeries(ifPresent: raw.field(0x7365726965730000, 0x0000000000000006, "series")) }
    set { raw.setField("series", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var source: EventSource {
    get { EventSource(raw: raw.field(0x736f757263650000, 0x0000000000000006, "source")) }
    set { raw.setField("source", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

public struct EventSeries: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EventSeries" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var count: Int64 {
    get { Int64(raw: raw.field(0x636f756e74000000, 0x0000000000000005, "count")) }
    set { raw.setField("count", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastObservedTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6173744f627365, 0x7276656454696dff, "lastObservedTime")) }
    set { raw.setField("lastObservedTime", newValue?.raw) }
  }
}

public struct EventSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EventSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var component: ByteString {
    get { ByteString(raw: raw.field(0x636f6d706f6e656e, 0x7400000000000009, "component")) }
    set { raw.setField("component", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
}

public struct ExecAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ExecAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var command: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6d6d616e6400, 0x0000000000000007, "command")) }
    set { raw.setField("command", unlessEmpty: newValue.raw) }
  }
}

public struct FCVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FCVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lun: Int64? {
    get { Int64(ifPresent: raw.field(0x6c756e0000000000, 0x0000000000000003, "lun")) }
    set { raw.setField("lun", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var targetWWNs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7461726765745757, 0x4e7300000000000a, "targetWWNs")) }
    set { raw.setField("targetWWNs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var wwids: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7777696473000000, 0x0000000000000005, "wwids")) }
    set { raw.setField("wwids", unlessEmpty: newValue.raw) }
  }
}

public struct FileKeySelector: BuiltInView, HasKey, HasOptional, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FileKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", newValue.raw) }
  }
}

public struct FlexPersistentVolumeSource: BuiltInView, MountFields, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FlexPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var options: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6f7074696f6e7300, 0x0000000000000007, "options")) }
    set { raw.setField("options", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct FlexVolumeSource: BuiltInView, MountFields, HasDriver, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FlexVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var options: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6f7074696f6e7300, 0x0000000000000007, "options")) }
    set { raw.setField("options", unlessEmpty: newValue.raw) }
  }
}

public struct FlockerVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FlockerVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var datasetName: ByteString {
    get { ByteString(raw: raw.field(0x646174617365744e, 0x616d65000000000b, "datasetName")) }
    set { raw.setField("datasetName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var datasetUUID: ByteString {
    get { ByteString(raw: raw.field(0x6461746173657455, 0x554944000000000b, "datasetUUID")) }
    set { raw.setField("datasetUUID", unlessEmpty: newValue.raw) }
  }
}

public struct GCEPersistentDiskVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GCEPersistentDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var partition: Int64 {
    get { Int64(raw: raw.field(0x706172746974696f, 0x6e00000000000009, "partition")) }
    set { raw.setField("partition", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pdName: ByteString {
    get { ByteString(raw: raw.field(0x70644e616d650000, 0x0000000000000006, "pdName")) }
    set { raw.setField("pdName", newValue.raw) }
  }
}

public struct GRPCAction: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GRPCAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var mode: GRPCActionMode? {
    get { GRPCActionMode(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var service: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
}

public struct GitRepoVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GitRepoVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var directory: ByteString {
    get { ByteString(raw: raw.field(0x6469726563746f72, 0x7900000000000009, "directory")) }
    set { raw.setField("directory", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var repository: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7369746f, 0x727900000000000a, "repository")) }
    set { raw.setField("repository", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var revision: ByteString {
    get { ByteString(raw: raw.field(0x7265766973696f6e, 0x0000000000000008, "revision")) }
    set { raw.setField("revision", unlessEmpty: newValue.raw) }
  }
}

public struct GlusterfsPersistentVolumeSource: BuiltInView, HasReadOnly, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GlusterfsPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var endpoints: ByteString {
    get { ByteString(raw: raw.field(0x656e64706f696e74, 0x7300000000000009, "endpoints")) }
    set { raw.setField("endpoints", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var endpointsNamespace: ByteString? {
    get { ByteString(ifPresent: raw.field(0x656e64706f696e74, 0x734e616d657370ff, "endpointsNamespace")) }
    set { raw.setField("endpointsNamespace", newValue?.raw) }
  }
}

public struct GlusterfsVolumeSource: BuiltInView, HasReadOnly, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GlusterfsVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var endpoints: ByteString {
    get { ByteString(raw: raw.field(0x656e64706f696e74, 0x7300000000000009, "endpoints")) }
    set { raw.setField("endpoints", newValue.raw) }
  }
}

public struct HTTPGetAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HTTPGetAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var httpHeaders: ListView<HTTPHeader> {
    get { ListView<HTTPHeader>(raw: raw.field(0x6874747048656164, 0x657273000000000b, "httpHeaders")) }
    set { raw.setField("httpHeaders", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: HTTPGetActionProtocol? {
    get { HTTPGetActionProtocol(ifPresent: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scheme: HTTPGetActionScheme {
    get { HTTPGetActionScheme(raw: raw.field(0x736368656d650000, 0x0000000000000006, "scheme")) }
    set { raw.setField("scheme", unlessEmpty: newValue.raw) }
  }
}

public struct HTTPHeader: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HTTPHeader" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var value: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}

public struct HostAlias: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostAlias" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hostnames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x686f73746e616d65, 0x7300000000000009, "hostnames")) }
    set { raw.setField("hostnames", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

public struct HostIP: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostIP" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

public struct HostPathVolumeSource: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostPathVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var type: HostPathVolumeSourceType? {
    get { HostPathVolumeSourceType(ifPresent: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue?.raw) }
  }
}

public struct ISCSIPersistentVolumeSource: BuiltInView, ISCSIFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ISCSIPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct ISCSIVolumeSource: BuiltInView, ISCSIFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ISCSIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ImageVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ImageVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var pullPolicy: PullPolicy {
    get { PullPolicy(raw: raw.field(0x70756c6c506f6c69, 0x637900000000000a, "pullPolicy")) }
    set { raw.setField("pullPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reference: ByteString {
    get { ByteString(raw: raw.field(0x7265666572656e63, 0x6500000000000009, "reference")) }
    set { raw.setField("reference", unlessEmpty: newValue.raw) }
  }
}

public struct ImageVolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ImageVolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var imageRef: ByteString {
    get { ByteString(raw: raw.field(0x696d616765526566, 0x0000000000000008, "imageRef")) }
    set { raw.setField("imageRef", unlessEmpty: newValue.raw) }
  }
}

public struct KeyToPath: BuiltInView, HasKey, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.KeyToPath" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

public struct Lifecycle: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Lifecycle" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var postStart: LifecycleHandler? {
    get { LifecycleHandler(ifPresent: raw.field(0x706f737453746172, 0x7400000000000009, "postStart")) }
    set { raw.setField("postStart", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var preStop: LifecycleHandler? {
    get { LifecycleHandler(ifPresent: raw.field(0x70726553746f7000, 0x0000000000000007, "preStop")) }
    set { raw.setField("preStop", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var stopSignal: ContainerStopSignal? {
    get { ContainerStopSignal(ifPresent: raw.field(0x73746f705369676e, 0x616c00000000000a, "stopSignal")) }
    set { raw.setField("stopSignal", newValue?.raw) }
  }
}

public struct LifecycleHandler: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LifecycleHandler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var exec: ExecAction? {
    get { ExecAction(ifPresent: raw.field(0x6578656300000000, 0x0000000000000004, "exec")) }
    set { raw.setField("exec", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var httpGet: HTTPGetAction? {
    get { HTTPGetAction(ifPresent: raw.field(0x6874747047657400, 0x0000000000000007, "httpGet")) }
    set { raw.setField("httpGet", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var sleep: SleepAction? {
    get { SleepAction(ifPresent: raw.field(0x736c656570000000, 0x0000000000000005, "sleep")) }
    set { raw.setField("sleep", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var tcpSocket: TCPSocketAction? {
    get { TCPSocketAction(ifPresent: raw.field(0x746370536f636b65, 0x7400000000000009, "tcpSocket")) }
    set { raw.setField("tcpSocket", newValue?.raw) }
  }
}

public struct LimitRange: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LimitRange" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: LimitRangeSpec {
    get { LimitRangeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct LimitRangeItem: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LimitRangeItem" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `default`: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x64656661756c7400, 0x0000000000000007, "default")) }
    set { raw.setField("default", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var defaultRequest: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x64656661756c7452, 0x657175657374000e, "defaultRequest")) }
    set { raw.setField("defaultRequest", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var max: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6d61780000000000, 0x0000000000000003, "max")) }
    set { raw.setField("max", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var maxLimitRequestRatio: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6d61784c696d6974, 0x52657175657374ff, "maxLimitRequestRatio")) }
    set { raw.setField("maxLimitRequestRatio", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var min: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6d696e0000000000, 0x0000000000000003, "min")) }
    set { raw.setField("min", unlessEmpty: newValue.raw) }
  }
}

public struct LimitRangeSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LimitRangeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var limits: ListView<LimitRangeItem> {
    get { ListView<LimitRangeItem>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
}

public struct LinuxContainerUser: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LinuxContainerUser" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var gid: Int64 {
    get { Int64(raw: raw.field(0x6769640000000000, 0x0000000000000003, "gid")) }
    set { raw.setField("gid", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var supplementalGroups: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroups")) }
    set { raw.setField("supplementalGroups", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var uid: Int64 {
    get { Int64(raw: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", newValue.raw) }
  }
}

public struct LoadBalancerIngress: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LoadBalancerIngress" }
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
  @_alwaysEmitIntoClient public var ipMode: ByteString? {
    get { ByteString(ifPresent: raw.field(0x69704d6f64650000, 0x0000000000000006, "ipMode")) }
    set { raw.setField("ipMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<PortStatus> {
    get { ListView<PortStatus>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

public struct LoadBalancerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LoadBalancerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ingress: ListView<LoadBalancerIngress> {
    get { ListView<LoadBalancerIngress>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
}

public struct LocalObjectReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LocalObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct LocalVolumeSource: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LocalVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
}

public struct ModifyVolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ModifyVolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var status: ModifyVolumeState {
    get { ModifyVolumeState(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var targetVolumeAttributesClassName: ByteString {
    get { ByteString(raw: raw.field(0x746172676574566f, 0x6c756d65417474ff, "targetVolumeAttributesClassName")) }
    set { raw.setField("targetVolumeAttributesClassName", unlessEmpty: newValue.raw) }
  }
}

public struct NFSVolumeSource: BuiltInView, HasReadOnly, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NFSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var server: ByteString {
    get { ByteString(raw: raw.field(0x7365727665720000, 0x0000000000000006, "server")) }
    set { raw.setField("server", newValue.raw) }
  }
}

public struct Namespace: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Namespace" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: NamespaceSpec {
    get { NamespaceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: NamespaceStatus {
    get { NamespaceStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct NamespaceCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct NamespaceSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var finalizers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x66696e616c697a65, 0x727300000000000a, "finalizers")) }
    set { raw.setField("finalizers", unlessEmpty: newValue.raw) }
  }
}

public struct NamespaceStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<NamespaceCondition> {
    get { ListView<NamespaceCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var phase: NamespacePhase {
    get { NamespacePhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
}

public struct Node: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Node" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: NodeSpec {
    get { NodeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: NodeStatus {
    get { NodeStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct NodeAddress: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAddress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var address: ByteString {
    get { ByteString(raw: raw.field(0x6164647265737300, 0x0000000000000007, "address")) }
    set { raw.setField("address", newValue.raw) }
  }
}

public struct NodeAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<PreferredSchedulingTerm> {
    get { ListView<PreferredSchedulingTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", newValue?.raw) }
  }
}

public struct NodeAllocatableResourceClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6e7461696e65, 0x727300000000000a, "containers")) }
    set { raw.setField("containers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mapping: ListView<NodeAllocatableMappedResources> {
    get { ListView<NodeAllocatableMappedResources>(raw: raw.field(0x6d617070696e6700, 0x0000000000000007, "mapping")) }
    set { raw.setField("mapping", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var overhead: ListView<NodeAllocatableOverheadResources> {
    get { ListView<NodeAllocatableOverheadResources>(raw: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

public struct NodeCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastHeartbeatTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737448656172, 0x74626561745469ff, "lastHeartbeatTime")) }
    set { raw.setField("lastHeartbeatTime", newValue?.raw) }
  }
}

public struct NodeConfigSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeConfigSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var configMap: ConfigMapNodeConfigSource? {
    get { ConfigMapNodeConfigSource(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
}

public struct NodeConfigStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeConfigStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var active: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var assigned: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x61737369676e6564, 0x0000000000000008, "assigned")) }
    set { raw.setField("assigned", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var error: ByteString {
    get { ByteString(raw: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lastKnownGood: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x6c6173744b6e6f77, 0x6e476f6f6400000d, "lastKnownGood")) }
    set { raw.setField("lastKnownGood", newValue?.raw) }
  }
}

public struct NodeDaemonEndpoints: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeDaemonEndpoints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var kubeletEndpoint: DaemonEndpoint {
    get { DaemonEndpoint(raw: raw.field(0x6b7562656c657445, 0x6e64706f696e740f, "kubeletEndpoint")) }
    set { raw.setField("kubeletEndpoint", newValue.raw) }
  }
}

public struct NodeFeatures: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeFeatures" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var supplementalGroupsPolicy: Bool? {
    get { Bool(ifPresent: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroupsPolicy")) }
    set { raw.setField("supplementalGroupsPolicy", newValue?.raw) }
  }
}

public struct NodeRuntimeHandler: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeRuntimeHandler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var features: NodeRuntimeHandlerFeatures? {
    get { NodeRuntimeHandlerFeatures(ifPresent: raw.field(0x6665617475726573, 0x0000000000000008, "features")) }
    set { raw.setField("features", newValue?.raw) }
  }
}

public struct NodeRuntimeHandlerFeatures: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeRuntimeHandlerFeatures" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var recursiveReadOnlyMounts: Bool? {
    get { Bool(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnlyMounts")) }
    set { raw.setField("recursiveReadOnlyMounts", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var userNamespaces: Bool? {
    get { Bool(ifPresent: raw.field(0x757365724e616d65, 0x737061636573000e, "userNamespaces")) }
    set { raw.setField("userNamespaces", newValue?.raw) }
  }
}

public struct NodeSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nodeSelectorTerms: ListView<NodeSelectorTerm> {
    get { ListView<NodeSelectorTerm>(raw: raw.field(0x6e6f646553656c65, 0x63746f72546572ff, "nodeSelectorTerms")) }
    set { raw.setField("nodeSelectorTerms", unlessEmpty: newValue.raw) }
  }
}

public struct NodeSelectorRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelectorRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `operator`: NodeSelectorRequirementOperator {
    get { NodeSelectorRequirementOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
}

public struct NodeSelectorTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelectorTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchExpressions: ListView<NodeSelectorRequirement> {
    get { ListView<NodeSelectorRequirement>(raw: raw.field(0x6d61746368457870, 0x72657373696f6eff, "matchExpressions")) }
    set { raw.setField("matchExpressions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var matchFields: ListView<NodeSelectorRequirement> {
    get { ListView<NodeSelectorRequirement>(raw: raw.field(0x6d61746368466965, 0x6c6473000000000b, "matchFields")) }
    set { raw.setField("matchFields", unlessEmpty: newValue.raw) }
  }
}

public struct NodeSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var configSource: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x636f6e666967536f, 0x757263650000000c, "configSource")) }
    set { raw.setField("configSource", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var externalID: ByteString {
    get { ByteString(raw: raw.field(0x65787465726e616c, 0x494400000000000a, "externalID")) }
    set { raw.setField("externalID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podCIDR: ByteString {
    get { ByteString(raw: raw.field(0x706f644349445200, 0x0000000000000007, "podCIDR")) }
    set { raw.setField("podCIDR", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podCIDRs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x706f644349445273, 0x0000000000000008, "podCIDRs")) }
    set { raw.setField("podCIDRs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podPreemptionPolicy: NodePodPreemptionPolicy? {
    get { NodePodPreemptionPolicy(ifPresent: raw.field(0x706f64507265656d, 0x7074696f6e506fff, "podPreemptionPolicy")) }
    set { raw.setField("podPreemptionPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var providerID: ByteString {
    get { ByteString(raw: raw.field(0x70726f7669646572, 0x494400000000000a, "providerID")) }
    set { raw.setField("providerID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var taints: ListView<Taint> {
    get { ListView<Taint>(raw: raw.field(0x7461696e74730000, 0x0000000000000006, "taints")) }
    set { raw.setField("taints", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var unschedulable: Bool {
    get { Bool(raw: raw.field(0x756e736368656475, 0x6c61626c6500000d, "unschedulable")) }
    set { raw.setField("unschedulable", unlessEmpty: newValue.raw) }
  }
}

public struct NodeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var addresses: ListView<NodeAddress> {
    get { ListView<NodeAddress>(raw: raw.field(0x6164647265737365, 0x7300000000000009, "addresses")) }
    set { raw.setField("addresses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var allocatable: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617461, 0x626c65000000000b, "allocatable")) }
    set { raw.setField("allocatable", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var capacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<NodeCondition> {
    get { ListView<NodeCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var config: NodeConfigStatus? {
    get { NodeConfigStatus(ifPresent: raw.field(0x636f6e6669670000, 0x0000000000000006, "config")) }
    set { raw.setField("config", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var daemonEndpoints: NodeDaemonEndpoints {
    get { NodeDaemonEndpoints(raw: raw.field(0x6461656d6f6e456e, 0x64706f696e74730f, "daemonEndpoints")) }
    set { raw.setField("daemonEndpoints", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var declaredFeatures: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6465636c61726564, 0x46656174757265ff, "declaredFeatures")) }
    set { raw.setField("declaredFeatures", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var features: NodeFeatures? {
    get { NodeFeatures(ifPresent: raw.field(0x6665617475726573, 0x0000000000000008, "features")) }
    set { raw.setField("features", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var images: ListView<ContainerImage> {
    get { ListView<ContainerImage>(raw: raw.field(0x696d616765730000, 0x0000000000000006, "images")) }
    set { raw.setField("images", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeInfo: NodeSystemInfo {
    get { NodeSystemInfo(raw: raw.field(0x6e6f6465496e666f, 0x0000000000000008, "nodeInfo")) }
    set { raw.setField("nodeInfo", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var phase: NodePhase {
    get { NodePhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var runtimeHandlers: ListView<NodeRuntimeHandler> {
    get { ListView<NodeRuntimeHandler>(raw: raw.field(0x72756e74696d6548, 0x616e646c6572730f, "runtimeHandlers")) }
    set { raw.setField("runtimeHandlers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumesAttached: ListView<AttachedVolume> {
    get { ListView<AttachedVolume>(raw: raw.field(0x766f6c756d657341, 0x747461636865640f, "volumesAttached")) }
    set { raw.setField("volumesAttached", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumesInUse: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x766f6c756d657349, 0x6e5573650000000c, "volumesInUse")) }
    set { raw.setField("volumesInUse", unlessEmpty: newValue.raw) }
  }
}

public struct NodeSwapStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSwapStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var capacity: Int64? {
    get { Int64(ifPresent: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", newValue?.raw) }
  }
}

public struct NodeSystemInfo: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSystemInfo" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var architecture: ByteString {
    get { ByteString(raw: raw.field(0x6172636869746563, 0x747572650000000c, "architecture")) }
    set { raw.setField("architecture", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var bootID: ByteString {
    get { ByteString(raw: raw.field(0x626f6f7449440000, 0x0000000000000006, "bootID")) }
    set { raw.setField("bootID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var containerRuntimeVersion: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x7252756e74696dff, "containerRuntimeVersion")) }
    set { raw.setField("containerRuntimeVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var kernelVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b65726e656c5665, 0x7273696f6e00000d, "kernelVersion")) }
    set { raw.setField("kernelVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var kubeProxyVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b75626550726f78, 0x7956657273696fff, "kubeProxyVersion")) }
    set { raw.setField("kubeProxyVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var kubeletVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b7562656c657456, 0x657273696f6e000e, "kubeletVersion")) }
    set { raw.setField("kubeletVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var machineID: ByteString {
    get { ByteString(raw: raw.field(0x6d616368696e6549, 0x4400000000000009, "machineID")) }
    set { raw.setField("machineID", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var operatingSystem: ByteString {
    get { ByteString(raw: raw.field(0x6f7065726174696e, 0x6753797374656d0f, "operatingSystem")) }
    set { raw.setField("operatingSystem", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var osImage: ByteString {
    get { ByteString(raw: raw.field(0x6f73496d61676500, 0x0000000000000007, "osImage")) }
    set { raw.setField("osImage", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var runningInUserNamespace: Bool? {
    get { Bool(ifPresent: raw.field(0x72756e6e696e6749, 0x6e557365724e61ff, "runningInUserNamespace")) }
    set { raw.setField("runningInUserNamespace", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var swap: NodeSwapStatus? {
    get { NodeSwapStatus(ifPresent: raw.field(0x7377617000000000, 0x0000000000000004, "swap")) }
    set { raw.setField("swap", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var systemUUID: ByteString {
    get { ByteString(raw: raw.field(0x73797374656d5555, 0x494400000000000a, "systemUUID")) }
    set { raw.setField("systemUUID", newValue.raw) }
  }
}

public struct ObjectFieldSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ObjectFieldSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var fieldPath: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64506174, 0x6800000000000009, "fieldPath")) }
    set { raw.setField("fieldPath", newValue.raw) }
  }
}

public struct ObjectReference: BuiltInView, KindFields, HasNamespace, HasUid, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fieldPath: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64506174, 0x6800000000000009, "fieldPath")) }
    set { raw.setField("fieldPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
}

public struct PersistentVolume: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: PersistentVolumeSpec {
    get { PersistentVolumeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: PersistentVolumeStatus {
    get { PersistentVolumeStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct PersistentVolumeClaim: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: PersistentVolumeClaimSpec {
    get { PersistentVolumeClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: PersistentVolumeClaimStatus {
    get { PersistentVolumeClaimStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct PersistentVolumeClaimCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

public struct PersistentVolumeClaimSpec: BuiltInView, HasSelector {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var accessModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6163636573734d6f, 0x646573000000000b, "accessModes")) }
    set { raw.setField("accessModes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var dataSource: TypedLocalObjectReference? {
    get { TypedLocalObjectReference(ifPresent: raw.field(0x64617461536f7572, 0x636500000000000a, "dataSource")) }
    set { raw.setField("dataSource", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var dataSourceRef: TypedObjectReference? {
    get { TypedObjectReference(ifPresent: raw.field(0x64617461536f7572, 0x636552656600000d, "dataSourceRef")) }
    set { raw.setField("dataSourceRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resources: VolumeResourceRequirements {
    get { VolumeResourceRequirements(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storageClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73746f7261676543, 0x6c6173734e616dff, "storageClassName")) }
    set { raw.setField("storageClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeAttributesClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributesClassName")) }
    set { raw.setField("volumeAttributesClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeMode: VolumeMode? {
    get { VolumeMode(ifPresent: raw.field(0x766f6c756d654d6f, 0x646500000000000a, "volumeMode")) }
    set { raw.setField("volumeMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
}

public struct PersistentVolumeClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var accessModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6163636573734d6f, 0x646573000000000b, "accessModes")) }
    set { raw.setField("accessModes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var allocatedResourceStatuses: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResourceStatuses")) }
    set { raw.setField("allocatedResourceStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var capacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<PersistentVolumeClaimCondition> {
    get { ListView<PersistentVolumeClaimCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var currentVolumeAttributesClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x63757272656e7456, 0x6f6c756d654174ff, "currentVolumeAttributesClassName")) }
    set { raw.setField("currentVolumeAttributesClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var healthStatus: VolumeHealthStatus? {
    get { VolumeHealthStatus(ifPresent: raw.field(0x6865616c74685374, 0x617475730000000c, "healthStatus")) }
    set { raw.setField("healthStatus", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var modifyVolumeStatus: ModifyVolumeStatus? {
    get { ModifyVolumeStatus(ifPresent: raw.field(0x6d6f64696679566f, 0x6c756d65537461ff, "modifyVolumeStatus")) }
    set { raw.setField("modifyVolumeStatus", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var phase: PersistentVolumeClaimPhase {
    get { PersistentVolumeClaimPhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
}

public struct PersistentVolumeClaimTemplate: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimTemplate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: PersistentVolumeClaimSpec {
    get { PersistentVolumeClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct PersistentVolumeClaimVolumeSource: BuiltInView, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var claimName: ByteString {
    get { ByteString(raw: raw.field(0x636c61696d4e616d, 0x6500000000000009, "claimName")) }
    set { raw.setField("claimName", newValue.raw) }
  }
}

public struct PersistentVolumeSpec: BuiltInView, VolumeSourceFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var accessModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6163636573734d6f, 0x646573000000000b, "accessModes")) }
    set { raw.setField("accessModes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var azureFile: AzureFilePersistentVolumeSource? {
    get { AzureFilePersistentVolumeSource(ifPresent: raw.field(0x617a75726546696c, 0x6500000000000009, "azureFile")) }
    set { raw.setField("azureFile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var capacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var cephfs: CephFSPersistentVolumeSource? {
    get { CephFSPersistentVolumeSource(ifPresent: raw.field(0x6365706866730000, 0x0000000000000006, "cephfs")) }
    set { raw.setField("cephfs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var cinder: CinderPersistentVolumeSource? {
    get { CinderPersistentVolumeSource(ifPresent: raw.field(0x63696e6465720000, 0x0000000000000006, "cinder")) }
    set { raw.setField("cinder", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var claimRef: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x636c61696d526566, 0x0000000000000008, "claimRef")) }
    set { raw.setField("claimRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var csi: CSIPersistentVolumeSource? {
    get { CSIPersistentVolumeSource(ifPresent: raw.field(0x6373690000000000, 0x0000000000000003, "csi")) }
    set { raw.setField("csi", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var flexVolume: FlexPersistentVolumeSource? {
    get { FlexPersistentVolumeSource(ifPresent: raw.field(0x666c6578566f6c75, 0x6d6500000000000a, "flexVolume")) }
    set { raw.setField("flexVolume", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var glusterfs: GlusterfsPersistentVolumeSource? {
    get { GlusterfsPersistentVolumeSource(ifPresent: raw.field(0x676c757374657266, 0x7300000000000009, "glusterfs")) }
    set { raw.setField("glusterfs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var iscsi: ISCSIPersistentVolumeSource? {
    get { ISCSIPersistentVolumeSource(ifPresent: raw.field(0x6973637369000000, 0x0000000000000005, "iscsi")) }
    set { raw.setField("iscsi", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var local: LocalVolumeSource? {
    get { LocalVolumeSource(ifPresent: raw.field(0x6c6f63616c000000, 0x0000000000000005, "local")) }
    set { raw.setField("local", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var mountOptions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f756e744f7074, 0x696f6e730000000c, "mountOptions")) }
    set { raw.setField("mountOptions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAffinity: VolumeNodeAffinity? {
    get { VolumeNodeAffinity(ifPresent: raw.field(0x6e6f646541666669, 0x6e6974790000000c, "nodeAffinity")) }
    set { raw.setField("nodeAffinity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var persistentVolumeReclaimPolicy: ReclaimPolicy {
    get { ReclaimPolicy(raw: raw.field(0x7065727369737465, 0x6e74566f6c756dff, "persistentVolumeReclaimPolicy")) }
    set { raw.setField("persistentVolumeReclaimPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var rbd: RBDPersistentVolumeSource? {
    get { RBDPersistentVolumeSource(ifPresent: raw.field(0x7262640000000000, 0x0000000000000003, "rbd")) }
    set { raw.setField("rbd", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scaleIO: ScaleIOPersistentVolumeSource? {
    get { ScaleIOPersistentVolumeSource(ifPresent: raw.field(0x7363616c65494f00, 0x0000000000000007, "scaleIO")) }
    set { raw.setField("scaleIO", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var storageClassName: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676543, 0x6c6173734e616dff, "storageClassName")) }
    set { raw.setField("storageClassName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storageos: StorageOSPersistentVolumeSource? {
    get { StorageOSPersistentVolumeSource(ifPresent: raw.field(0x73746f726167656f, 0x7300000000000009, "storageos")) }
    set { raw.setField("storageos", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeAttributesClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributesClassName")) }
    set { raw.setField("volumeAttributesClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeMode: VolumeMode? {
    get { VolumeMode(ifPresent: raw.field(0x766f6c756d654d6f, 0x646500000000000a, "volumeMode")) }
    set { raw.setField("volumeMode", newValue?.raw) }
  }
}

public struct PersistentVolumeStatus: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastPhaseTransitionTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450686173, 0x655472616e7369ff, "lastPhaseTransitionTime")) }
    set { raw.setField("lastPhaseTransitionTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var phase: PersistentVolumePhase {
    get { PersistentVolumePhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
}

public struct PhotonPersistentDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pdID: ByteString {
    get { ByteString(raw: raw.field(0x7064494400000000, 0x0000000000000004, "pdID")) }
    set { raw.setField("pdID", newValue.raw) }
  }
}

public struct Pod: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Pod" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: PodSpec {
    get { PodSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: PodStatus {
    get { PodStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct PodAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<WeightedPodAffinityTerm> {
    get { ListView<WeightedPodAffinityTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: ListView<PodAffinityTerm> {
    get { ListView<PodAffinityTerm>(raw: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
}

public struct PodAffinityTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAffinityTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d617463684c6162, 0x656c4b657973000e, "matchLabelKeys")) }
    set { raw.setField("matchLabelKeys", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mismatchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d69736d61746368, 0x4c6162656c4b65ff, "mismatchLabelKeys")) }
    set { raw.setField("mismatchLabelKeys", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var namespaces: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573706163, 0x657300000000000a, "namespaces")) }
    set { raw.setField("namespaces", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var topologyKey: ByteString {
    get { ByteString(raw: raw.field(0x746f706f6c6f6779, 0x4b6579000000000b, "topologyKey")) }
    set { raw.setField("topologyKey", newValue.raw) }
  }
}

public struct PodAntiAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAntiAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<WeightedPodAffinityTerm> {
    get { ListView<WeightedPodAffinityTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: ListView<PodAffinityTerm> {
    get { ListView<PodAffinityTerm>(raw: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
}

public struct PodCertificateProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodCertificateProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var certificateChainPath: ByteString {
    get { ByteString(raw: raw.field(0x6365727469666963, 0x61746543686169ff, "certificateChainPath")) }
    set { raw.setField("certificateChainPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var credentialBundlePath: ByteString {
    get { ByteString(raw: raw.field(0x63726564656e7469, 0x616c42756e646cff, "credentialBundlePath")) }
    set { raw.setField("credentialBundlePath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var keyPath: ByteString {
    get { ByteString(raw: raw.field(0x6b65795061746800, 0x0000000000000007, "keyPath")) }
    set { raw.setField("keyPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var keyType: ByteString {
    get { ByteString(raw: raw.field(0x6b65795479706500, 0x0000000000000007, "keyType")) }
    set { raw.setField("keyType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var maxExpirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784578706972, 0x6174696f6e5365ff, "maxExpirationSeconds")) }
    set { raw.setField("maxExpirationSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var signerName: ByteString {
    get { ByteString(raw: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var userAnnotations: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x75736572416e6e6f, 0x746174696f6e730f, "userAnnotations")) }
    set { raw.setField("userAnnotations", unlessEmpty: newValue.raw) }
  }
}

public struct PodCondition: BuiltInView, ConditionFields, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

public struct PodDNSConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodDNSConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nameservers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573657276, 0x657273000000000b, "nameservers")) }
    set { raw.setField("nameservers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var options: ListView<PodDNSConfigOption> {
    get { ListView<PodDNSConfigOption>(raw: raw.field(0x6f7074696f6e7300, 0x0000000000000007, "options")) }
    set { raw.setField("options", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var searches: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7365617263686573, 0x0000000000000008, "searches")) }
    set { raw.setField("searches", unlessEmpty: newValue.raw) }
  }
}

public struct PodDNSConfigOption: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodDNSConfigOption" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var value: ByteString? {
    get { ByteString(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

public struct PodExtendedResourceClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodExtendedResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var requestMappings: ListView<ContainerExtendedResourceRequest> {
    get { ListView<ContainerExtendedResourceRequest>(raw: raw.field(0x726571756573744d, 0x617070696e67730f, "requestMappings")) }
    set { raw.setField("requestMappings", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue.raw) }
  }
}

public struct PodIP: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodIP" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

public struct PodOS: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodOS" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct PodReadinessGate: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodReadinessGate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditionType: ByteString {
    get { ByteString(raw: raw.field(0x636f6e646974696f, 0x6e5479706500000d, "conditionType")) }
    set { raw.setField("conditionType", newValue.raw) }
  }
}

public struct PodResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodResourceClaim" }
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

public struct PodResourceClaimStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resourceClaimName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue?.raw) }
  }
}

public struct PodSchedulingGate: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSchedulingGate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct PodSchedulingGroup: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSchedulingGroup" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var podGroupName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x706f6447726f7570, 0x4e616d650000000c, "podGroupName")) }
    set { raw.setField("podGroupName", newValue?.raw) }
  }
}

public struct PodSecurityContext: BuiltInView, SecurityFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSecurityContext" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fsGroup: Int64? {
    get { Int64(ifPresent: raw.field(0x667347726f757000, 0x0000000000000007, "fsGroup")) }
    set { raw.setField("fsGroup", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var fsGroupChangePolicy: PodSecurityContextFsGroupChangePolicy? {
    get { PodSecurityContextFsGroupChangePolicy(ifPresent: raw.field(0x667347726f757043, 0x68616e6765506fff, "fsGroupChangePolicy")) }
    set { raw.setField("fsGroupChangePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var seLinuxChangePolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73654c696e757843, 0x68616e6765506fff, "seLinuxChangePolicy")) }
    set { raw.setField("seLinuxChangePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var supplementalGroups: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroups")) }
    set { raw.setField("supplementalGroups", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var supplementalGroupsPolicy: PodSecurityContextSupplementalGroupsPolicy? {
    get { PodSecurityContextSupplementalGroupsPolicy(ifPresent: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroupsPolicy")) }
    set { raw.setField("supplementalGroupsPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var sysctls: ListView<Sysctl> {
    get { ListView<Sysctl>(raw: raw.field(0x73797363746c7300, 0x0000000000000007, "sysctls")) }
    set { raw.setField("sysctls", unlessEmpty: newValue.raw) }
  }
}

public struct PodSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var activeDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6163746976654465, 0x61646c696e6553ff, "activeDeadlineSeconds")) }
    set { raw.setField("activeDeadlineSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var affinity: Affinity? {
    get { Affinity(ifPresent: raw.field(0x616666696e697479, 0x0000000000000008, "affinity")) }
    set { raw.setField("affinity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? {
    get { Bool(ifPresent: raw.field(0x6175746f6d6f756e, 0x74536572766963ff, "automountServiceAccountToken")) }
    set { raw.setField("automountServiceAccountToken", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var containers: ListView<Container> {
    get { ListView<Container>(raw: raw.field(0x636f6e7461696e65, 0x727300000000000a, "containers")) }
    set { raw.setField("containers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var dnsConfig: PodDNSConfig? {
    get { PodDNSConfig(ifPresent: raw.field(0x646e73436f6e6669, 0x6700000000000009, "dnsConfig")) }
    set { raw.setField("dnsConfig", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var dnsPolicy: PodDnsPolicy {
    get { PodDnsPolicy(raw: raw.field(0x646e73506f6c6963, 0x7900000000000009, "dnsPolicy")) }
    set { raw.setField("dnsPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var enableServiceLinks: Bool? {
    get { Bool(ifPresent: raw.field(0x656e61626c655365, 0x72766963654c69ff, "enableServiceLinks")) }
    set { raw.setField("enableServiceLinks", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ephemeralContainers: ListView<EphemeralContainer> {
    get { ListView<EphemeralContainer>(raw: raw.field(0x657068656d657261, 0x6c436f6e746169ff, "ephemeralContainers")) }
    set { raw.setField("ephemeralContainers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var evictionResponders: ListView<EvictionResponder> {
    get { ListView<EvictionResponder>(raw: raw.field(0x6576696374696f6e, 0x526573706f6e64ff, "evictionResponders")) }
    set { raw.setField("evictionResponders", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostAliases: ListView<HostAlias> {
    get { ListView<HostAlias>(raw: raw.field(0x686f7374416c6961, 0x736573000000000b, "hostAliases")) }
    set { raw.setField("hostAliases", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostIPC: Bool {
    get { Bool(raw: raw.field(0x686f737449504300, 0x0000000000000007, "hostIPC")) }
    set { raw.setField("hostIPC", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostNetwork: Bool {
    get { Bool(raw: raw.field(0x686f73744e657477, 0x6f726b000000000b, "hostNetwork")) }
    set { raw.setField("hostNetwork", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostPID: Bool {
    get { Bool(raw: raw.field(0x686f737450494400, 0x0000000000000007, "hostPID")) }
    set { raw.setField("hostPID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostUsers: Bool? {
    get { Bool(ifPresent: raw.field(0x686f737455736572, 0x7300000000000009, "hostUsers")) }
    set { raw.setField("hostUsers", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var hostname: ByteString {
    get { ByteString(raw: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostnameOverride: ByteString? {
    get { ByteString(ifPresent: raw.field(0x686f73746e616d65, 0x4f766572726964ff, "hostnameOverride")) }
    set { raw.setField("hostnameOverride", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var imagePullSecrets: ListView<LocalObjectReference> {
    get { ListView<LocalObjectReference>(raw: raw.field(0x696d61676550756c, 0x6c536563726574ff, "imagePullSecrets")) }
    set { raw.setField("imagePullSecrets", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var initContainers: ListView<Container> {
    get { ListView<Container>(raw: raw.field(0x696e6974436f6e74, 0x61696e657273000e, "initContainers")) }
    set { raw.setField("initContainers", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeSelector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var os: PodOS? {
    get { PodOS(ifPresent: raw.field(0x6f73000000000000, 0x0000000000000002, "os")) }
    set { raw.setField("os", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var overhead: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var preemptionPolicy: PodPreemptionPolicy? {
    get { PodPreemptionPolicy(ifPresent: raw.field(0x707265656d707469, 0x6f6e506f6c6963ff, "preemptionPolicy")) }
    set { raw.setField("preemptionPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var priority: Int64? {
    get { Int64(ifPresent: raw.field(0x7072696f72697479, 0x0000000000000008, "priority")) }
    set { raw.setField("priority", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var priorityClassName: ByteString {
    get { ByteString(raw: raw.field(0x7072696f72697479, 0x436c6173734e61ff, "priorityClassName")) }
    set { raw.setField("priorityClassName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readinessGates: ListView<PodReadinessGate> {
    get { ListView<PodReadinessGate>(raw: raw.field(0x72656164696e6573, 0x734761746573000e, "readinessGates")) }
    set { raw.setField("readinessGates", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaims: ListView<PodResourceClaim> {
    get { ListView<PodResourceClaim>(raw: raw.field(0x7265736f75726365, 0x436c61696d73000e, "resourceClaims")) }
    set { raw.setField("resourceClaims", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var restartPolicy: PodRestartPolicy {
    get { PodRestartPolicy(raw: raw.field(0x7265737461727450, 0x6f6c69637900000d, "restartPolicy")) }
    set { raw.setField("restartPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var runtimeClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x72756e74696d6543, 0x6c6173734e616dff, "runtimeClassName")) }
    set { raw.setField("runtimeClassName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var schedulerName: ByteString {
    get { ByteString(raw: raw.field(0x7363686564756c65, 0x724e616d6500000d, "schedulerName")) }
    set { raw.setField("schedulerName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var schedulingGates: ListView<PodSchedulingGate> {
    get { ListView<PodSchedulingGate>(raw: raw.field(0x7363686564756c69, 0x6e6747617465730f, "schedulingGates")) }
    set { raw.setField("schedulingGates", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var schedulingGroup: PodSchedulingGroup? {
    get { PodSchedulingGroup(ifPresent: raw.field(0x7363686564756c69, 0x6e6747726f75700f, "schedulingGroup")) }
    set { raw.setField("schedulingGroup", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var securityContext: PodSecurityContext? {
    get { PodSecurityContext(ifPresent: raw.field(0x7365637572697479, 0x436f6e746578740f, "securityContext")) }
    set { raw.setField("securityContext", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccount: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e74000e, "serviceAccount")) }
    set { raw.setField("serviceAccount", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccountName: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e744eff, "serviceAccountName")) }
    set { raw.setField("serviceAccountName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var setHostnameAsFQDN: Bool? {
    get { Bool(ifPresent: raw.field(0x736574486f73746e, 0x616d6541734651ff, "setHostnameAsFQDN")) }
    set { raw.setField("setHostnameAsFQDN", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var shareProcessNamespace: Bool? {
    get { Bool(ifPresent: raw.field(0x736861726550726f, 0x636573734e616dff, "shareProcessNamespace")) }
    set { raw.setField("shareProcessNamespace", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var subdomain: ByteString {
    get { ByteString(raw: raw.field(0x737562646f6d6169, 0x6e00000000000009, "subdomain")) }
    set { raw.setField("subdomain", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696f6e47726163ff, "terminationGracePeriodSeconds")) }
    set { raw.setField("terminationGracePeriodSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var tolerations: ListView<Toleration> {
    get { ListView<Toleration>(raw: raw.field(0x746f6c6572617469, 0x6f6e73000000000b, "tolerations")) }
    set { raw.setField("tolerations", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var topologySpreadConstraints: ListView<TopologySpreadConstraint> {
    get { ListView<TopologySpreadConstraint>(raw: raw.field(0x746f706f6c6f6779, 0x53707265616443ff, "topologySpreadConstraints")) }
    set { raw.setField("topologySpreadConstraints", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumes: ListView<Volume> {
    get { ListView<Volume>(raw: raw.field(0x766f6c756d657300, 0x0000000000000007, "volumes")) }
    set { raw.setField("volumes", unlessEmpty: newValue.raw) }
  }
}

public struct PodStatus: BuiltInView, HasMessage, HasReason, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var conditions: ListView<PodCondition> {
    get { ListView<PodCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var containerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x636f6e7461696e65, 0x72537461747573ff, "containerStatuses")) }
    set { raw.setField("containerStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ephemeralContainerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x657068656d657261, 0x6c436f6e746169ff, "ephemeralContainerStatuses")) }
    set { raw.setField("ephemeralContainerStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var extendedResourceClaimStatus: PodExtendedResourceClaimStatus? {
    get { PodExtendedResourceClaimStatus(ifPresent: raw.field(0x657874656e646564, 0x5265736f757263ff, "extendedResourceClaimStatus")) }
    set { raw.setField("extendedResourceClaimStatus", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var hostIP: ByteString {
    get { ByteString(raw: raw.field(0x686f737449500000, 0x0000000000000006, "hostIP")) }
    set { raw.setField("hostIP", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var hostIPs: ListView<HostIP> {
    get { ListView<HostIP>(raw: raw.field(0x686f737449507300, 0x0000000000000007, "hostIPs")) }
    set { raw.setField("hostIPs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var initContainerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x696e6974436f6e74, 0x61696e65725374ff, "initContainerStatuses")) }
    set { raw.setField("initContainerStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAllocatableResourceClaimStatuses: ListView<NodeAllocatableResourceClaimStatus> {
    get { ListView<NodeAllocatableResourceClaimStatus>(raw: raw.field(0x6e6f6465416c6c6f, 0x63617461626c65ff, "nodeAllocatableResourceClaimStatuses")) }
    set { raw.setField("nodeAllocatableResourceClaimStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nominatedNodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f6d696e617465, 0x644e6f64654e61ff, "nominatedNodeName")) }
    set { raw.setField("nominatedNodeName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var phase: PodPhase {
    get { PodPhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podIP: ByteString {
    get { ByteString(raw: raw.field(0x706f644950000000, 0x0000000000000005, "podIP")) }
    set { raw.setField("podIP", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var podIPs: ListView<PodIP> {
    get { ListView<PodIP>(raw: raw.field(0x706f644950730000, 0x0000000000000006, "podIPs")) }
    set { raw.setField("podIPs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var qosClass: PodQosClass {
    get { PodQosClass(raw: raw.field(0x716f73436c617373, 0x0000000000000008, "qosClass")) }
    set { raw.setField("qosClass", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resize: ByteString {
    get { ByteString(raw: raw.field(0x726573697a650000, 0x0000000000000006, "resize")) }
    set { raw.setField("resize", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceClaimStatuses: ListView<PodResourceClaimStatus> {
    get { ListView<PodResourceClaimStatus>(raw: raw.field(0x7265736f75726365, 0x436c61696d5374ff, "resourceClaimStatuses")) }
    set { raw.setField("resourceClaimStatuses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var startTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x737461727454696d, 0x6500000000000009, "startTime")) }
    set { raw.setField("startTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeHealth: ListView<PodVolumeHealth> {
    get { ListView<PodVolumeHealth>(raw: raw.field(0x766f6c756d654865, 0x616c74680000000c, "volumeHealth")) }
    set { raw.setField("volumeHealth", unlessEmpty: newValue.raw) }
  }
}

public struct PodTemplate: BuiltInView, KindFields, MetadataFields, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodTemplate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct PodTemplateSpec: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodTemplateSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: PodSpec {
    get { PodSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

public struct PortStatus: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PortStatus" }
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

public struct PortworxVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PortworxVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

public struct PreferredSchedulingTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PreferredSchedulingTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var preference: NodeSelectorTerm {
    get { NodeSelectorTerm(raw: raw.field(0x707265666572656e, 0x636500000000000a, "preference")) }
    set { raw.setField("preference", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var weight: Int64 {
    get { Int64(raw: raw.field(0x7765696768740000, 0x0000000000000006, "weight")) }
    set { raw.setField("weight", newValue.raw) }
  }
}

public struct Probe: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Probe" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var exec: ExecAction? {
    get { ExecAction(ifPresent: raw.field(0x6578656300000000, 0x0000000000000004, "exec")) }
    set { raw.setField("exec", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var failureThreshold: Int64 {
    get { Int64(raw: raw.field(0x6661696c75726554, 0x68726573686f6cff, "failureThreshold")) }
    set { raw.setField("failureThreshold", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var grpc: GRPCAction? {
    get { GRPCAction(ifPresent: raw.field(0x6772706300000000, 0x0000000000000004, "grpc")) }
    set { raw.setField("grpc", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var httpGet: HTTPGetAction? {
    get { HTTPGetAction(ifPresent: raw.field(0x6874747047657400, 0x0000000000000007, "httpGet")) }
    set { raw.setField("httpGet", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var initialDelaySeconds: Int64 {
    get { Int64(raw: raw.field(0x696e697469616c44, 0x656c6179536563ff, "initialDelaySeconds")) }
    set { raw.setField("initialDelaySeconds", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var periodSeconds: Int64 {
    get { Int64(raw: raw.field(0x706572696f645365, 0x636f6e647300000d, "periodSeconds")) }
    set { raw.setField("periodSeconds", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var successThreshold: Int64 {
    get { Int64(raw: raw.field(0x7375636365737354, 0x68726573686f6cff, "successThreshold")) }
    set { raw.setField("successThreshold", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tcpSocket: TCPSocketAction? {
    get { TCPSocketAction(ifPresent: raw.field(0x746370536f636b65, 0x7400000000000009, "tcpSocket")) }
    set { raw.setField("tcpSocket", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696f6e47726163ff, "terminationGracePeriodSeconds")) }
    set { raw.setField("terminationGracePeriodSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var timeoutSeconds: Int64 {
    get { Int64(raw: raw.field(0x74696d656f757453, 0x65636f6e6473000e, "timeoutSeconds")) }
    set { raw.setField("timeoutSeconds", unlessEmpty: newValue.raw) }
  }
}

public struct ProjectedVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ProjectedVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var sources: ListView<VolumeProjection> {
    get { ListView<VolumeProjection>(raw: raw.field(0x736f757263657300, 0x0000000000000007, "sources")) }
    set { raw.setField("sources", unlessEmpty: newValue.raw) }
  }
}

public struct QuobyteVolumeSource: BuiltInView, HasReadOnly, HasGroup, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.QuobyteVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var registry: ByteString {
    get { ByteString(raw: raw.field(0x7265676973747279, 0x0000000000000008, "registry")) }
    set { raw.setField("registry", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tenant: ByteString {
    get { ByteString(raw: raw.field(0x74656e616e740000, 0x0000000000000006, "tenant")) }
    set { raw.setField("tenant", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volume: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d650000, 0x0000000000000006, "volume")) }
    set { raw.setField("volume", newValue.raw) }
  }
}

public struct RBDPersistentVolumeSource: BuiltInView, RBDFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.RBDPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct RBDVolumeSource: BuiltInView, RBDFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.RBDVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ReplicationController: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationController" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: ReplicationControllerSpec {
    get { ReplicationControllerSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ReplicationControllerStatus {
    get { ReplicationControllerStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct ReplicationControllerCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationControllerCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ReplicationControllerSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationControllerSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var minReadySeconds: Int64 {
    get { Int64(raw: raw.field(0x6d696e5265616479, 0x5365636f6e64730f, "minReadySeconds")) }
    set { raw.setField("minReadySeconds", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var replicas: Int64? {
    get { Int64(ifPresent: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var selector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var template: PodTemplateSpec? {
    get { PodTemplateSpec(ifPresent: raw.field(0x74656d706c617465, 0x0000000000000008, "template")) }
    set { raw.setField("template", newValue?.raw) }
  }
}

public struct ReplicationControllerStatus: BuiltInView, ReplicaStatusFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationControllerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<ReplicationControllerCondition> {
    get { ListView<ReplicationControllerCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

public struct CoreV1ResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var request: ByteString {
    get { ByteString(raw: raw.field(0x7265717565737400, 0x0000000000000007, "request")) }
    set { raw.setField("request", unlessEmpty: newValue.raw) }
  }
}

public struct ResourceFieldSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceFieldSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var containerName: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var divisor: Value? {
    get { Value(ifPresent: raw.field(0x64697669736f7200, 0x0000000000000007, "divisor")) }
    set { raw.setField("divisor", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue.raw) }
  }
}

public struct ResourceHealth: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceHealth" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var health: ByteString {
    get { ByteString(raw: raw.field(0x6865616c74680000, 0x0000000000000006, "health")) }
    set { raw.setField("health", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var message: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6d65737361676500, 0x0000000000000007, "message")) }
    set { raw.setField("message", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resourceID: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x494400000000000a, "resourceID")) }
    set { raw.setField("resourceID", newValue.raw) }
  }
}

public struct ResourceQuota: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceQuota" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: ResourceQuotaSpec {
    get { ResourceQuotaSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ResourceQuotaStatus {
    get { ResourceQuotaStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct ResourceQuotaSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceQuotaSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hard: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6861726400000000, 0x0000000000000004, "hard")) }
    set { raw.setField("hard", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var scopeSelector: ScopeSelector? {
    get { ScopeSelector(ifPresent: raw.field(0x73636f706553656c, 0x6563746f7200000d, "scopeSelector")) }
    set { raw.setField("scopeSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scopes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x73636f7065730000, 0x0000000000000006, "scopes")) }
    set { raw.setField("scopes", unlessEmpty: newValue.raw) }
  }
}

public struct ResourceQuotaStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceQuotaStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var hard: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6861726400000000, 0x0000000000000004, "hard")) }
    set { raw.setField("hard", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var used: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7573656400000000, 0x0000000000000004, "used")) }
    set { raw.setField("used", unlessEmpty: newValue.raw) }
  }
}

public struct ResourceRequirements: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceRequirements" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var claims: ListView<CoreV1ResourceClaim> {
    get { ListView<CoreV1ResourceClaim>(raw: raw.field(0x636c61696d730000, 0x0000000000000006, "claims")) }
    set { raw.setField("claims", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var limits: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requests: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

public struct ResourceStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resources: ListView<ResourceHealth> {
    get { ListView<ResourceHealth>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

public struct SELinuxOptions: BuiltInView, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SELinuxOptions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var level: ByteString {
    get { ByteString(raw: raw.field(0x6c6576656c000000, 0x0000000000000005, "level")) }
    set { raw.setField("level", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var role: ByteString {
    get { ByteString(raw: raw.field(0x726f6c6500000000, 0x0000000000000004, "role")) }
    set { raw.setField("role", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

public struct ScaleIOPersistentVolumeSource: BuiltInView, ScaleIOFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScaleIOPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

public struct ScaleIOVolumeSource: BuiltInView, ScaleIOFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScaleIOVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct ScopeSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScopeSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchExpressions: ListView<ScopedResourceSelectorRequirement> {
    get { ListView<ScopedResourceSelectorRequirement>(raw: raw.field(0x6d61746368457870, 0x72657373696f6eff, "matchExpressions")) }
    set { raw.setField("matchExpressions", unlessEmpty: newValue.raw) }
  }
}

public struct ScopedResourceSelectorRequirement: BuiltInView, HasValues {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScopedResourceSelectorRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `operator`: ScopedResourceSelectorRequirementOperator {
    get { ScopedResourceSelectorRequirementOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var scopeName: ScopedResourceSelectorRequirementScopeName {
    get { ScopedResourceSelectorRequirementScopeName(raw: raw.field(0x73636f70654e616d, 0x6500000000000009, "scopeName")) }
    set { raw.setField("scopeName", newValue.raw) }
  }
}

public struct SeccompProfile: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SeccompProfile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var localhostProfile: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f63616c686f73, 0x7450726f66696cff, "localhostProfile")) }
    set { raw.setField("localhostProfile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var type: ProfileType {
    get { ProfileType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

public struct Secret: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Secret" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var data: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var immutable: Bool? {
    get { Bool(ifPresent: raw.field(0x696d6d757461626c, 0x6500000000000009, "immutable")) }
    set { raw.setField("immutable", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var stringData: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x737472696e674461, 0x746100000000000a, "stringData")) }
    set { raw.setField("stringData", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

public struct SecretEnvSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretEnvSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct SecretKeySelector: BuiltInView, HasName, HasKey, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct SecretProjection: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

public struct SecretReference: BuiltInView, HasNamespace {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
}

public struct SecretVolumeSource: BuiltInView, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", unlessEmpty: newValue.raw) }
  }
}

public struct SecurityContext: BuiltInView, SecurityFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecurityContext" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allowPrivilegeEscalation: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f77507269, 0x76696c65676545ff, "allowPrivilegeEscalation")) }
    set { raw.setField("allowPrivilegeEscalation", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var capabilities: Capabilities? {
    get { Capabilities(ifPresent: raw.field(0x6361706162696c69, 0x746965730000000c, "capabilities")) }
    set { raw.setField("capabilities", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var privileged: Bool? {
    get { Bool(ifPresent: raw.field(0x70726976696c6567, 0x656400000000000a, "privileged")) }
    set { raw.setField("privileged", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var procMount: SecurityContextProcMount? {
    get { SecurityContextProcMount(ifPresent: raw.field(0x70726f634d6f756e, 0x7400000000000009, "procMount")) }
    set { raw.setField("procMount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var readOnlyRootFilesystem: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x526f6f7446696cff, "readOnlyRootFilesystem")) }
    set { raw.setField("readOnlyRootFilesystem", newValue?.raw) }
  }
}

public struct Service: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Service" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var spec: ServiceSpec {
    get { ServiceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ServiceStatus {
    get { ServiceStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct ServiceAccount: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceAccount" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? {
    get { Bool(ifPresent: raw.field(0x6175746f6d6f756e, 0x74536572766963ff, "automountServiceAccountToken")) }
    set { raw.setField("automountServiceAccountToken", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var imagePullSecrets: ListView<LocalObjectReference> {
    get { ListView<LocalObjectReference>(raw: raw.field(0x696d61676550756c, 0x6c536563726574ff, "imagePullSecrets")) }
    set { raw.setField("imagePullSecrets", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var secrets: ListView<ObjectReference> {
    get { ListView<ObjectReference>(raw: raw.field(0x7365637265747300, 0x0000000000000007, "secrets")) }
    set { raw.setField("secrets", unlessEmpty: newValue.raw) }
  }
}

public struct ServiceAccountTokenProjection: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceAccountTokenProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var audience: ByteString {
    get { ByteString(raw: raw.field(0x61756469656e6365, 0x0000000000000008, "audience")) }
    set { raw.setField("audience", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var expirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6578706972617469, 0x6f6e5365636f6eff, "expirationSeconds")) }
    set { raw.setField("expirationSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

public struct ServicePort: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServicePort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var appProtocol: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61707050726f746f, 0x636f6c000000000b, "appProtocol")) }
    set { raw.setField("appProtocol", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nodePort: Int64 {
    get { Int64(raw: raw.field(0x6e6f6465506f7274, 0x0000000000000008, "nodePort")) }
    set { raw.setField("nodePort", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var targetPort: Value? {
    get { Value(ifPresent: raw.field(0x746172676574506f, 0x727400000000000a, "targetPort")) }
    set { raw.setField("targetPort", newValue?.raw) }
  }
}

public struct ServiceSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var allocateLoadBalancerNodePorts: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f63617465, 0x4c6f616442616cff, "allocateLoadBalancerNodePorts")) }
    set { raw.setField("allocateLoadBalancerNodePorts", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var clusterIP: ByteString {
    get { ByteString(raw: raw.field(0x636c757374657249, 0x5000000000000009, "clusterIP")) }
    set { raw.setField("clusterIP", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var clusterIPs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636c757374657249, 0x507300000000000a, "clusterIPs")) }
    set { raw.setField("clusterIPs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var externalIPs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x65787465726e616c, 0x495073000000000b, "externalIPs")) }
    set { raw.setField("externalIPs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var externalName: ByteString {
    get { ByteString(raw: raw.field(0x65787465726e616c, 0x4e616d650000000c, "externalName")) }
    set { raw.setField("externalName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var externalTrafficPolicy: TrafficPolicy {
    get { TrafficPolicy(raw: raw.field(0x65787465726e616c, 0x54726166666963ff, "externalTrafficPolicy")) }
    set { raw.setField("externalTrafficPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var healthCheckNodePort: Int64 {
    get { Int64(raw: raw.field(0x6865616c74684368, 0x65636b4e6f6465ff, "healthCheckNodePort")) }
    set { raw.setField("healthCheckNodePort", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var internalTrafficPolicy: TrafficPolicy? {
    get { TrafficPolicy(ifPresent: raw.field(0x696e7465726e616c, 0x54726166666963ff, "internalTrafficPolicy")) }
    set { raw.setField("internalTrafficPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ipFamilies: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x697046616d696c69, 0x657300000000000a, "ipFamilies")) }
    set { raw.setField("ipFamilies", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ipFamilyPolicy: ServiceIpFamilyPolicy? {
    get { ServiceIpFamilyPolicy(ifPresent: raw.field(0x697046616d696c79, 0x506f6c696379000e, "ipFamilyPolicy")) }
    set { raw.setField("ipFamilyPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var loadBalancerClass: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f616442616c61, 0x6e636572436c61ff, "loadBalancerClass")) }
    set { raw.setField("loadBalancerClass", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var loadBalancerIP: ByteString {
    get { ByteString(raw: raw.field(0x6c6f616442616c61, 0x6e6365724950000e, "loadBalancerIP")) }
    set { raw.setField("loadBalancerIP", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var loadBalancerSourceRanges: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6c6f616442616c61, 0x6e636572536f75ff, "loadBalancerSourceRanges")) }
    set { raw.setField("loadBalancerSourceRanges", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<ServicePort> {
    get { ListView<ServicePort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var publishNotReadyAddresses: Bool {
    get { Bool(raw: raw.field(0x7075626c6973684e, 0x6f745265616479ff, "publishNotReadyAddresses")) }
    set { raw.setField("publishNotReadyAddresses", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var selector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sessionAffinity: ServiceSessionAffinity {
    get { ServiceSessionAffinity(raw: raw.field(0x73657373696f6e41, 0x6666696e6974790f, "sessionAffinity")) }
    set { raw.setField("sessionAffinity", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sessionAffinityConfig: SessionAffinityConfig? {
    get { SessionAffinityConfig(ifPresent: raw.field(0x73657373696f6e41, 0x6666696e697479ff, "sessionAffinityConfig")) }
    set { raw.setField("sessionAffinityConfig", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var trafficDistribution: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7472616666696344, 0x69737472696275ff, "trafficDistribution")) }
    set { raw.setField("trafficDistribution", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var type: ServiceType {
    get { ServiceType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

public struct ServiceStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var loadBalancer: LoadBalancerStatus {
    get { LoadBalancerStatus(raw: raw.field(0x6c6f616442616c61, 0x6e6365720000000c, "loadBalancer")) }
    set { raw.setField("loadBalancer", newValue.raw) }
  }
}

public struct SessionAffinityConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SessionAffinityConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var clientIP: ClientIPConfig? {
    get { ClientIPConfig(ifPresent: raw.field(0x636c69656e744950, 0x0000000000000008, "clientIP")) }
    set { raw.setField("clientIP", newValue?.raw) }
  }
}

public struct SleepAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SleepAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var seconds: Int64 {
    get { Int64(raw: raw.field(0x7365636f6e647300, 0x0000000000000007, "seconds")) }
    set { raw.setField("seconds", newValue.raw) }
  }
}

public struct StorageOSPersistentVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.StorageOSPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: ObjectReference? {
    get { ObjectReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeNamespace: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6573706163650f, "volumeNamespace")) }
    set { raw.setField("volumeNamespace", unlessEmpty: newValue.raw) }
  }
}

public struct StorageOSVolumeSource: BuiltInView, MountFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.StorageOSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeNamespace: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6573706163650f, "volumeNamespace")) }
    set { raw.setField("volumeNamespace", unlessEmpty: newValue.raw) }
  }
}

public struct Sysctl: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Sysctl" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var value: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}

public struct TCPSocketAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TCPSocketAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
}

public struct Taint: BuiltInView, HasKey, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Taint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var effect: TaintEffect {
    get { TaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var timeAdded: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d6541646465, 0x6400000000000009, "timeAdded")) }
    set { raw.setField("timeAdded", newValue?.raw) }
  }
}

public struct Toleration: BuiltInView, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Toleration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var effect: TaintEffect {
    get { TaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var key: ByteString {
    get { ByteString(raw: raw.field(0x6b65790000000000, 0x0000000000000003, "key")) }
    set { raw.setField("key", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var `operator`: TolerationOperator {
    get { TolerationOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tolerationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x746f6c6572617469, 0x6f6e5365636f6eff, "tolerationSeconds")) }
    set { raw.setField("tolerationSeconds", newValue?.raw) }
  }
}

public struct TopologySpreadConstraint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySpreadConstraint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d617463684c6162, 0x656c4b657973000e, "matchLabelKeys")) }
    set { raw.setField("matchLabelKeys", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var maxSkew: Int64 {
    get { Int64(raw: raw.field(0x6d6178536b657700, 0x0000000000000007, "maxSkew")) }
    set { raw.setField("maxSkew", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var minDomains: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e446f6d6169, 0x6e7300000000000a, "minDomains")) }
    set { raw.setField("minDomains", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeAffinityPolicy: NodeInclusionPolicy? {
    get { NodeInclusionPolicy(ifPresent: raw.field(0x6e6f646541666669, 0x6e697479506f6cff, "nodeAffinityPolicy")) }
    set { raw.setField("nodeAffinityPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nodeTaintsPolicy: NodeInclusionPolicy? {
    get { NodeInclusionPolicy(ifPresent: raw.field(0x6e6f64655461696e, 0x7473506f6c6963ff, "nodeTaintsPolicy")) }
    set { raw.setField("nodeTaintsPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var topologyKey: ByteString {
    get { ByteString(raw: raw.field(0x746f706f6c6f6779, 0x4b6579000000000b, "topologyKey")) }
    set { raw.setField("topologyKey", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var whenUnsatisfiable: TopologySpreadConstraintWhenUnsatisfiable {
    get { TopologySpreadConstraintWhenUnsatisfiable(raw: raw.field(0x7768656e556e7361, 0x74697366696162ff, "whenUnsatisfiable")) }
    set { raw.setField("whenUnsatisfiable", newValue.raw) }
  }
}

public struct TypedLocalObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TypedLocalObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var apiGroup: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", newValue?.raw) }
  }
}

public struct TypedObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TypedObjectReference" }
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
}

public struct Volume: BuiltInView, VolumeSourceFields, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Volume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var azureFile: AzureFileVolumeSource? {
    get { AzureFileVolumeSource(ifPresent: raw.field(0x617a75726546696c, 0x6500000000000009, "azureFile")) }
    set { raw.setField("azureFile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var cephfs: CephFSVolumeSource? {
    get { CephFSVolumeSource(ifPresent: raw.field(0x6365706866730000, 0x0000000000000006, "cephfs")) }
    set { raw.setField("cephfs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var cinder: CinderVolumeSource? {
    get { CinderVolumeSource(ifPresent: raw.field(0x63696e6465720000, 0x0000000000000006, "cinder")) }
    set { raw.setField("cinder", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var configMap: ConfigMapVolumeSource? {
    get { ConfigMapVolumeSource(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var csi: CSIVolumeSource? {
    get { CSIVolumeSource(ifPresent: raw.field(0x6373690000000000, 0x0000000000000003, "csi")) }
    set { raw.setField("csi", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var downwardAPI: DownwardAPIVolumeSource? {
    get { DownwardAPIVolumeSource(ifPresent: raw.field(0x646f776e77617264, 0x415049000000000b, "downwardAPI")) }
    set { raw.setField("downwardAPI", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var emptyDir: EmptyDirVolumeSource? {
    get { EmptyDirVolumeSource(ifPresent: raw.field(0x656d707479446972, 0x0000000000000008, "emptyDir")) }
    set { raw.setField("emptyDir", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ephemeral: EphemeralVolumeSource? {
    get { EphemeralVolumeSource(ifPresent: raw.field(0x657068656d657261, 0x6c00000000000009, "ephemeral")) }
    set { raw.setField("ephemeral", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var flexVolume: FlexVolumeSource? {
    get { FlexVolumeSource(ifPresent: raw.field(0x666c6578566f6c75, 0x6d6500000000000a, "flexVolume")) }
    set { raw.setField("flexVolume", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var gitRepo: GitRepoVolumeSource? {
    get { GitRepoVolumeSource(ifPresent: raw.field(0x6769745265706f00, 0x0000000000000007, "gitRepo")) }
    set { raw.setField("gitRepo", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var glusterfs: GlusterfsVolumeSource? {
    get { GlusterfsVolumeSource(ifPresent: raw.field(0x676c757374657266, 0x7300000000000009, "glusterfs")) }
    set { raw.setField("glusterfs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var image: ImageVolumeSource? {
    get { ImageVolumeSource(ifPresent: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var iscsi: ISCSIVolumeSource? {
    get { ISCSIVolumeSource(ifPresent: raw.field(0x6973637369000000, 0x0000000000000005, "iscsi")) }
    set { raw.setField("iscsi", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var persistentVolumeClaim: PersistentVolumeClaimVolumeSource? {
    get { PersistentVolumeClaimVolumeSource(ifPresent: raw.field(0x7065727369737465, 0x6e74566f6c756dff, "persistentVolumeClaim")) }
    set { raw.setField("persistentVolumeClaim", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var projected: ProjectedVolumeSource? {
    get { ProjectedVolumeSource(ifPresent: raw.field(0x70726f6a65637465, 0x6400000000000009, "projected")) }
    set { raw.setField("projected", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var rbd: RBDVolumeSource? {
    get { RBDVolumeSource(ifPresent: raw.field(0x7262640000000000, 0x0000000000000003, "rbd")) }
    set { raw.setField("rbd", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var scaleIO: ScaleIOVolumeSource? {
    get { ScaleIOVolumeSource(ifPresent: raw.field(0x7363616c65494f00, 0x0000000000000007, "scaleIO")) }
    set { raw.setField("scaleIO", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var secret: SecretVolumeSource? {
    get { SecretVolumeSource(ifPresent: raw.field(0x7365637265740000, 0x0000000000000006, "secret")) }
    set { raw.setField("secret", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var storageos: StorageOSVolumeSource? {
    get { StorageOSVolumeSource(ifPresent: raw.field(0x73746f726167656f, 0x7300000000000009, "storageos")) }
    set { raw.setField("storageos", newValue?.raw) }
  }
}

public struct VolumeDevice: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeDevice" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var devicePath: ByteString {
    get { ByteString(raw: raw.field(0x6465766963655061, 0x746800000000000a, "devicePath")) }
    set { raw.setField("devicePath", newValue.raw) }
  }
}

public struct VolumeMount: BuiltInView, HasName, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeMount" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var bindMountOptions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e644d6f756e, 0x744f7074696f6eff, "bindMountOptions")) }
    set { raw.setField("bindMountOptions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mountPath: ByteString {
    get { ByteString(raw: raw.field(0x6d6f756e74506174, 0x6800000000000009, "mountPath")) }
    set { raw.setField("mountPath", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var mountPropagation: VolumeMountMountPropagation? {
    get { VolumeMountMountPropagation(ifPresent: raw.field(0x6d6f756e7450726f, 0x7061676174696fff, "mountPropagation")) }
    set { raw.setField("mountPropagation", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var recursiveReadOnly: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnly")) }
    set { raw.setField("recursiveReadOnly", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var subPath: ByteString {
    get { ByteString(raw: raw.field(0x7375625061746800, 0x0000000000000007, "subPath")) }
    set { raw.setField("subPath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var subPathExpr: ByteString {
    get { ByteString(raw: raw.field(0x7375625061746845, 0x787072000000000b, "subPathExpr")) }
    set { raw.setField("subPathExpr", unlessEmpty: newValue.raw) }
  }
}

public struct VolumeMountStatus: BuiltInView, HasName, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeMountStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var mountPath: ByteString {
    get { ByteString(raw: raw.field(0x6d6f756e74506174, 0x6800000000000009, "mountPath")) }
    set { raw.setField("mountPath", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var recursiveReadOnly: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnly")) }
    set { raw.setField("recursiveReadOnly", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var volumeStatus: VolumeStatus? {
    get { VolumeStatus(ifPresent: raw.field(0x766f6c756d655374, 0x617475730000000c, "volumeStatus")) }
    set { raw.setField("volumeStatus", newValue?.raw) }
  }
}

public struct VolumeNodeAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeNodeAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var required: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x7265717569726564, 0x0000000000000008, "required")) }
    set { raw.setField("required", newValue?.raw) }
  }
}

public struct VolumeProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var clusterTrustBundle: ClusterTrustBundleProjection? {
    get { ClusterTrustBundleProjection(ifPresent: raw.field(0x636c757374657254, 0x7275737442756eff, "clusterTrustBundle")) }
    set { raw.setField("clusterTrustBundle", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var configMap: ConfigMapProjection? {
    get { ConfigMapProjection(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var downwardAPI: DownwardAPIProjection? {
    get { DownwardAPIProjection(ifPresent: raw.field(0x646f776e77617264, 0x415049000000000b, "downwardAPI")) }
    set { raw.setField("downwardAPI", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var podCertificate: PodCertificateProjection? {
    get { PodCertificateProjection(ifPresent: raw.field(0x706f644365727469, 0x666963617465000e, "podCertificate")) }
    set { raw.setField("podCertificate", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var secret: SecretProjection? {
    get { SecretProjection(ifPresent: raw.field(0x7365637265740000, 0x0000000000000006, "secret")) }
    set { raw.setField("secret", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccountToken: ServiceAccountTokenProjection? {
    get { ServiceAccountTokenProjection(ifPresent: raw.field(0x7365727669636541, 0x63636f756e7454ff, "serviceAccountToken")) }
    set { raw.setField("serviceAccountToken", newValue?.raw) }
  }
}

public struct VolumeResourceRequirements: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeResourceRequirements" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var limits: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var requests: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

public struct VolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var image: ImageVolumeStatus? {
    get { ImageVolumeStatus(ifPresent: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue?.raw) }
  }
}

public struct VsphereVirtualDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storagePolicyID: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676550, 0x6f6c69637949440f, "storagePolicyID")) }
    set { raw.setField("storagePolicyID", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storagePolicyName: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676550, 0x6f6c6963794e61ff, "storagePolicyName")) }
    set { raw.setField("storagePolicyName", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumePath: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d655061, 0x746800000000000a, "volumePath")) }
    set { raw.setField("volumePath", newValue.raw) }
  }
}

public struct WeightedPodAffinityTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.WeightedPodAffinityTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var podAffinityTerm: PodAffinityTerm {
    get { PodAffinityTerm(raw: raw.field(0x706f64416666696e, 0x6974795465726d0f, "podAffinityTerm")) }
    set { raw.setField("podAffinityTerm", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var weight: Int64 {
    get { Int64(raw: raw.field(0x7765696768740000, 0x0000000000000006, "weight")) }
    set { raw.setField("weight", newValue.raw) }
  }
}

public struct WindowsSecurityContextOptions: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.WindowsSecurityContextOptions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var gmsaCredentialSpec: ByteString? {
    get { ByteString(ifPresent: raw.field(0x676d736143726564, 0x656e7469616c53ff, "gmsaCredentialSpec")) }
    set { raw.setField("gmsaCredentialSpec", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var gmsaCredentialSpecName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x676d736143726564, 0x656e7469616c53ff, "gmsaCredentialSpecName")) }
    set { raw.setField("gmsaCredentialSpecName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var hostProcess: Bool? {
    get { Bool(ifPresent: raw.field(0x686f737450726f63, 0x657373000000000b, "hostProcess")) }
    set { raw.setField("hostProcess", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var runAsUserName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x72756e4173557365, 0x724e616d6500000d, "runAsUserName")) }
    set { raw.setField("runAsUserName", newValue?.raw) }
  }
}

public struct TopologySelectorLabelRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySelectorLabelRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

public struct TopologySelectorTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySelectorTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchLabelExpressions: ListView<TopologySelectorLabelRequirement> {
    get { ListView<TopologySelectorLabelRequirement>(raw: raw.field(0x6d617463684c6162, 0x656c4578707265ff, "matchLabelExpressions")) }
    set { raw.setField("matchLabelExpressions", unlessEmpty: newValue.raw) }
  }
}

public struct EvictionResponder: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EvictionResponder" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var priority: Int64? {
    get { Int64(ifPresent: raw.field(0x7072696f72697479, 0x0000000000000008, "priority")) }
    set { raw.setField("priority", newValue?.raw) }
  }
}

public struct NodeAllocatableMappedResources: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableMappedResources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var quantity: Value? {
    get { Value(ifPresent: raw.field(0x7175616e74697479, 0x0000000000000008, "quantity")) }
    set { raw.setField("quantity", newValue?.raw) }
  }
}

public struct NodeAllocatableOverheadResources: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableOverheadResources" }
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

public struct NodePodPreemptionPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodePodPreemptionPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var disableResizePreemption: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x64697361626c6552, 0x6573697a655072ff, "disableResizePreemption")) }
    set { raw.setField("disableResizePreemption", unlessEmpty: newValue.raw) }
  }
}

public struct PodVolumeHealth: BuiltInView, HasName, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodVolumeHealth" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var healthConditions: ListView<VolumeHealthCondition> {
    get { ListView<VolumeHealthCondition>(raw: raw.field(0x6865616c7468436f, 0x6e646974696f6eff, "healthConditions")) }
    set { raw.setField("healthConditions", unlessEmpty: newValue.raw) }
  }
}

public struct VolumeHealthCondition: BuiltInView, HasMessage {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeHealthCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: VolumeHealthConditionStatus {
    get { VolumeHealthConditionStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

public struct VolumeHealthStatus: BuiltInView, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeHealthStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var healthConditions: ListView<VolumeHealthCondition> {
    get { ListView<VolumeHealthCondition>(raw: raw.field(0x6865616c7468436f, 0x6e646974696f6eff, "healthConditions")) }
    set { raw.setField("healthConditions", unlessEmpty: newValue.raw) }
  }
}
