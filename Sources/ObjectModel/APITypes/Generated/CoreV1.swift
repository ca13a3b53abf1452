// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct AWSElasticBlockStoreVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The number of the partition to mount. Default: the whole disk.
  @_alwaysEmitIntoClient public var partition: Int64 {
    get { Int64(raw: raw.field(0x706172746974696f, 0x6e00000000000009, "partition")) }
    set { raw.setField("partition", unlessEmpty: newValue.raw) }
  }
  /// The volume's ID in the storage system.
  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Affinity`.
public struct Affinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Affinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Restricts or ranks nodes by their labels.
  @_alwaysEmitIntoClient public var nodeAffinity: NodeAffinity? {
    get { NodeAffinity(ifPresent: raw.field(0x6e6f646541666669, 0x6e6974790000000c, "nodeAffinity")) }
    set { raw.setField("nodeAffinity", newValue?.raw) }
  }
  /// Places the pod near certain other pods.
  @_alwaysEmitIntoClient public var podAffinity: PodAffinity? {
    get { PodAffinity(ifPresent: raw.field(0x706f64416666696e, 0x697479000000000b, "podAffinity")) }
    set { raw.setField("podAffinity", newValue?.raw) }
  }
  /// Keeps the pod away from certain other pods.
  @_alwaysEmitIntoClient public var podAntiAffinity: PodAntiAffinity? {
    get { PodAntiAffinity(ifPresent: raw.field(0x706f64416e746941, 0x6666696e6974790f, "podAntiAffinity")) }
    set { raw.setField("podAntiAffinity", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.AppArmorProfile`.
public struct AppArmorProfile: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AppArmorProfile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of a profile that is loaded on the node. Only for the type Localhost.
  @_alwaysEmitIntoClient public var localhostProfile: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f63616c686f73, 0x7450726f66696cff, "localhostProfile")) }
    set { raw.setField("localhostProfile", newValue?.raw) }
  }
  /// RuntimeDefault, Localhost or Unconfined.
  @_alwaysEmitIntoClient public var type: ProfileType {
    get { ProfileType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.AttachedVolume`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The unique name of the volume.
public struct AttachedVolume: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AttachedVolume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The path of the device on the node.
  @_alwaysEmitIntoClient public var devicePath: ByteString {
    get { ByteString(raw: raw.field(0x6465766963655061, 0x746800000000000a, "devicePath")) }
    set { raw.setField("devicePath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.AzureDiskVolumeSource`.
public struct AzureDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AzureDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The host's caching: None, ReadOnly or ReadWrite (default).
  @_alwaysEmitIntoClient public var cachingMode: AzureDiskVolumeSourceCachingMode? {
    get { AzureDiskVolumeSourceCachingMode(ifPresent: raw.field(0x63616368696e674d, 0x6f6465000000000b, "cachingMode")) }
    set { raw.setField("cachingMode", newValue?.raw) }
  }
  /// The name of the data disk.
  @_alwaysEmitIntoClient public var diskName: ByteString {
    get { ByteString(raw: raw.field(0x6469736b4e616d65, 0x0000000000000008, "diskName")) }
    set { raw.setField("diskName", newValue.raw) }
  }
  /// The disk's blob URL or resource ID.
  @_alwaysEmitIntoClient public var diskURI: ByteString {
    get { ByteString(raw: raw.field(0x6469736b55524900, 0x0000000000000007, "diskURI")) }
    set { raw.setField("diskURI", newValue.raw) }
  }
  /// The file system, such as ext4 or xfs.
  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
  /// How the disk is stored: Shared (default), Dedicated or Managed.
  @_alwaysEmitIntoClient public var kind: AzureDiskVolumeSourceKind? {
    get { AzureDiskVolumeSourceKind(ifPresent: raw.field(0x6b696e6400000000, 0x0000000000000004, "kind")) }
    set { raw.setField("kind", newValue?.raw) }
  }
  /// Whether the volume is mounted read-only.
  @_alwaysEmitIntoClient public var readOnly: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.AzureFilePersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.AzureFileVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct AzureFileVolumeSource: BuiltInView, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.AzureFileVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The Secret with the storage account's name and key.
  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", newValue.raw) }
  }
  /// The name of the share.
  @_alwaysEmitIntoClient public var shareName: ByteString {
    get { ByteString(raw: raw.field(0x73686172654e616d, 0x6500000000000009, "shareName")) }
    set { raw.setField("shareName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Binding`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Binding: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Binding" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var target: ObjectReference {
    get { ObjectReference(raw: raw.field(0x7461726765740000, 0x0000000000000006, "target")) }
    set { raw.setField("target", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.CSIPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString`
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.CSIVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString` — The name of the CSI driver.
public struct CSIVolumeSource: BuiltInView, HasDriver {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CSIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The file system, such as ext4 or xfs.
  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
  /// A Secret that is passed to the driver when it mounts the volume.
  @_alwaysEmitIntoClient public var nodePublishSecretRef: LocalObjectReference? {
    get { LocalObjectReference(ifPresent: raw.field(0x6e6f64655075626c, 0x69736853656372ff, "nodePublishSecretRef")) }
    set { raw.setField("nodePublishSecretRef", newValue?.raw) }
  }
  /// Whether the volume is mounted read-only.
  @_alwaysEmitIntoClient public var readOnly: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", newValue?.raw) }
  }
  /// Settings that the driver defines.
  @_alwaysEmitIntoClient public var volumeAttributes: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributes")) }
    set { raw.setField("volumeAttributes", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Capabilities`.
public struct Capabilities: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Capabilities" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Linux capabilities to grant besides the runtime's defaults, such as NET_ADMIN.
  @_alwaysEmitIntoClient public var add: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6164640000000000, 0x0000000000000003, "add")) }
    set { raw.setField("add", unlessEmpty: newValue.raw) }
  }
  /// Linux capabilities to remove, or ALL.
  @_alwaysEmitIntoClient public var drop: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x64726f7000000000, 0x0000000000000004, "drop")) }
    set { raw.setField("drop", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.CephFSPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `user: ByteString`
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

/// The Kubernetes type `io.k8s.api.core.v1.CephFSVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
/// - `user: ByteString` — The Ceph user. Default: admin.
public struct CephFSVolumeSource: BuiltInView, HasReadOnly, HasSecretRef, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CephFSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The addresses of the Ceph monitors.
  @_alwaysEmitIntoClient public var monitors: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f6e69746f7273, 0x0000000000000008, "monitors")) }
    set { raw.setField("monitors", unlessEmpty: newValue.raw) }
  }
  /// The directory to mount. Default: the root.
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  /// The keyring file on the node, used if there is no secretRef.
  @_alwaysEmitIntoClient public var secretFile: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744669, 0x6c6500000000000a, "secretFile")) }
    set { raw.setField("secretFile", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.CinderPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.CinderVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
public struct CinderVolumeSource: BuiltInView, MountFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.CinderVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The volume's ID in the storage system.
  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ClientIPConfig`.
public struct ClientIPConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ClientIPConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long a client stays with one pod, up to 86400. Default: 10800.
  @_alwaysEmitIntoClient public var timeoutSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x74696d656f757453, 0x65636f6e6473000e, "timeoutSeconds")) }
    set { raw.setField("timeoutSeconds", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ClusterTrustBundleProjection`.
///
/// It shares these fields with other types:
///
/// - `optional: Bool?` — Whether the pod starts although no bundle matches.
/// - `path: ByteString` — The file's path, relative to the volume.
public struct ClusterTrustBundleProjection: BuiltInView, HasOptional, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ClusterTrustBundleProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Selects among the bundles of signerName. Without a selector, none match.
  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  /// The name of one bundle. Excludes signerName.
  @_alwaysEmitIntoClient public var name: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue?.raw) }
  }
  /// The signer whose bundles are combined.
  @_alwaysEmitIntoClient public var signerName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", newValue?.raw) }
  }
  /// The numeric ID of the file's owner.
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ComponentCondition`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString` — An explanation for people.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct ComponentCondition: BuiltInView, HasMessage, HasType {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ComponentCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var error: ByteString {
    get { ByteString(raw: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", unlessEmpty: newValue.raw) }
  }
  /// Whether the condition holds: True, False or Unknown.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ComponentStatus`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ComponentStatus: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ComponentStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<ComponentCondition> {
    get { ListView<ComponentCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// Configuration that is not secret, as names with their values.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the ConfigMap.
public struct ConfigMap: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMap" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Binary values, in base64.
  @_alwaysEmitIntoClient public var binaryData: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x62696e6172794461, 0x746100000000000a, "binaryData")) }
    set { raw.setField("binaryData", unlessEmpty: newValue.raw) }
  }
  /// The values.
  @_alwaysEmitIntoClient public var data: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", unlessEmpty: newValue.raw) }
  }
  /// Whether the values can no longer be changed.
  @_alwaysEmitIntoClient public var immutable: Bool? {
    get { Bool(ifPresent: raw.field(0x696d6d757461626c, 0x6500000000000009, "immutable")) }
    set { raw.setField("immutable", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ConfigMapEnvSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of a ConfigMap in the pod's namespace.
/// - `optional: Bool?` — Whether the pod starts although the ConfigMap is missing.
public struct ConfigMapEnvSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapEnvSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ConfigMapKeySelector`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The name of the entry.
/// - `name: ByteString` — The name of the ConfigMap.
/// - `optional: Bool?` — Whether the pod starts although the entry is missing.
public struct ConfigMapKeySelector: BuiltInView, HasName, HasKey, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ConfigMapNodeConfigSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The ConfigMap's name.
/// - `resourceVersion: ByteString` — The ConfigMap's resource version. Only in the status.
/// - `uid: ByteString` — The ConfigMap's UID. Only in the status.
public struct ConfigMapNodeConfigSource: BuiltInView, HasName, HasUid, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapNodeConfigSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The key that holds the KubeletConfiguration.
  @_alwaysEmitIntoClient public var kubeletConfigKey: ByteString {
    get { ByteString(raw: raw.field(0x6b7562656c657443, 0x6f6e6669674b65ff, "kubeletConfigKey")) }
    set { raw.setField("kubeletConfigKey", newValue.raw) }
  }
  /// The ConfigMap's namespace.
  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ConfigMapProjection`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of a ConfigMap in the pod's namespace.
/// - `optional: Bool?` — Whether the pod starts although the ConfigMap is missing.
public struct ConfigMapProjection: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The keys to project, with their paths. Default: every key, under its own name.
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ConfigMapVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the ConfigMap.
/// - `optional: Bool?` — Whether the pod starts although the ConfigMap is missing.
public struct ConfigMapVolumeSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ConfigMapVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The permissions of the files.
  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  /// The numeric ID of the owner of the files that name none.
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  /// The entries that become files, and their paths. By default all do.
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Container`.
///
/// It shares these fields with other types:
///
/// - `args: ListView<ByteString>` — Arguments of the program. By default they come from the image.
/// - `command: ListView<ByteString>` — The program that runs. By default it is the image's own.
/// - `env: ListView<EnvVar>` — Environment variables.
/// - `envFrom: ListView<EnvFromSource>` — ConfigMaps and Secrets whose entries become environment variables.
/// - `image: ByteString` — The image, with its registry and its tag or digest.
/// - `imagePullPolicy: PullPolicy` — When the image is pulled: Always, IfNotPresent or Never.
/// - `lifecycle: Lifecycle?` — What to do after the start and before the end.
/// - `livenessProbe: Probe?` — A check. If it fails, the container is restarted.
/// - `name: ByteString` — The name of the container, which no other one in the pod has.
/// - `ports: ListView<ContainerPort>` — Ports on which the container listens.
/// - `readinessProbe: Probe?` — A check. While it fails, services send nothing to the pod.
/// - `resizePolicy: ListView<ContainerResizePolicy>` — Whether the container restarts when its resources change.
/// - `resources: ResourceRequirements` — CPU and memory that the container needs, and may have.
/// - `restartPolicy: ByteString?` — Whether this container is restarted when it exits.
/// - `restartPolicyRules: ListView<ContainerRestartRule>` — Up to 20 rules that override restartPolicy for certain exit codes. The first match wins.
/// - `securityContext: SecurityContext?` — The user, groups and privileges of the container.
/// - `startupProbe: Probe?` — A check. The other checks begin when it has succeeded.
/// - `stdin: Bool` — Whether the standard input stays open.
/// - `stdinOnce: Bool` — Whether the standard input is closed when the first client has gone.
/// - `terminationMessagePath: ByteString` — The file in which the program can say why it ends.
/// - `terminationMessagePolicy: ContainerTerminationMessagePolicy` — Whether the end of the log is used if there is no such file.
/// - `tty: Bool` — Whether the container gets a terminal.
/// - `volumeDevices: ListView<VolumeDevice>` — Volumes that the container uses as block devices.
/// - `volumeMounts: ListView<VolumeMount>` — Where volumes of the pod appear in the container.
/// - `workingDir: ByteString` — The directory in which the program starts.
public struct Container: BuiltInView, ContainerFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Container" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerExtendedResourceRequest`.
public struct ContainerExtendedResourceRequest: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerExtendedResourceRequest" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The container that requests the resource.
  @_alwaysEmitIntoClient public var containerName: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", newValue.raw) }
  }
  /// The request in the generated ResourceClaim.
  @_alwaysEmitIntoClient public var requestName: ByteString {
    get { ByteString(raw: raw.field(0x726571756573744e, 0x616d65000000000b, "requestName")) }
    set { raw.setField("requestName", newValue.raw) }
  }
  /// The name of the extended resource.
  @_alwaysEmitIntoClient public var resourceName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x4e616d650000000c, "resourceName")) }
    set { raw.setField("resourceName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerImage`.
public struct ContainerImage: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerImage" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The image's tags and digests.
  @_alwaysEmitIntoClient public var names: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573000000, 0x0000000000000005, "names")) }
    set { raw.setField("names", unlessEmpty: newValue.raw) }
  }
  /// The image's size in bytes.
  @_alwaysEmitIntoClient public var sizeBytes: Int64 {
    get { Int64(raw: raw.field(0x73697a6542797465, 0x7300000000000009, "sizeBytes")) }
    set { raw.setField("sizeBytes", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerPort`.
public struct ContainerPort: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerPort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The number of the port.
  @_alwaysEmitIntoClient public var containerPort: Int64 {
    get { Int64(raw: raw.field(0x636f6e7461696e65, 0x72506f727400000d, "containerPort")) }
    set { raw.setField("containerPort", newValue.raw) }
  }
  /// The node's address on which hostPort is open.
  @_alwaysEmitIntoClient public var hostIP: ByteString {
    get { ByteString(raw: raw.field(0x686f737449500000, 0x0000000000000006, "hostIP")) }
    set { raw.setField("hostIP", unlessEmpty: newValue.raw) }
  }
  /// A port of the node that is forwarded to this one.
  @_alwaysEmitIntoClient public var hostPort: Int64 {
    get { Int64(raw: raw.field(0x686f7374506f7274, 0x0000000000000008, "hostPort")) }
    set { raw.setField("hostPort", unlessEmpty: newValue.raw) }
  }
  /// A name by which services can refer to the port.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  /// TCP, UDP or SCTP.
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerResizePolicy`.
public struct ContainerResizePolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerResizePolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The resource: cpu or memory.
  @_alwaysEmitIntoClient public var resourceName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x4e616d650000000c, "resourceName")) }
    set { raw.setField("resourceName", newValue.raw) }
  }
  /// Whether resizing the resource restarts the container: NotRequired (default) or RestartContainer.
  @_alwaysEmitIntoClient public var restartPolicy: ByteString {
    get { ByteString(raw: raw.field(0x7265737461727450, 0x6f6c69637900000d, "restartPolicy")) }
    set { raw.setField("restartPolicy", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerRestartRule`.
public struct ContainerRestartRule: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerRestartRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What happens on a match: Restart or RestartAllContainers.
  @_alwaysEmitIntoClient public var action: ByteString {
    get { ByteString(raw: raw.field(0x616374696f6e0000, 0x0000000000000006, "action")) }
    set { raw.setField("action", unlessEmpty: newValue.raw) }
  }
  /// The exit codes that match.
  @_alwaysEmitIntoClient public var exitCodes: ContainerRestartRuleOnExitCodes? {
    get { ContainerRestartRuleOnExitCodes(ifPresent: raw.field(0x65786974436f6465, 0x7300000000000009, "exitCodes")) }
    set { raw.setField("exitCodes", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes`.
public struct ContainerRestartRuleOnExitCodes: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerRestartRuleOnExitCodes" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether the exit code must be among the values: In or NotIn.
  @_alwaysEmitIntoClient public var `operator`: ByteString {
    get { ByteString(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", unlessEmpty: newValue.raw) }
  }
  /// Up to 255 exit codes.
  @_alwaysEmitIntoClient public var values: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x76616c7565730000, 0x0000000000000006, "values")) }
    set { raw.setField("values", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerState`.
public struct ContainerState: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerState" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Set while the container runs.
  @_alwaysEmitIntoClient public var running: ContainerStateRunning? {
    get { ContainerStateRunning(ifPresent: raw.field(0x72756e6e696e6700, 0x0000000000000007, "running")) }
    set { raw.setField("running", newValue?.raw) }
  }
  /// Set once the container has exited.
  @_alwaysEmitIntoClient public var terminated: ContainerStateTerminated? {
    get { ContainerStateTerminated(ifPresent: raw.field(0x7465726d696e6174, 0x656400000000000a, "terminated")) }
    set { raw.setField("terminated", newValue?.raw) }
  }
  /// Set while the container has not started.
  @_alwaysEmitIntoClient public var waiting: ContainerStateWaiting? {
    get { ContainerStateWaiting(ifPresent: raw.field(0x77616974696e6700, 0x0000000000000007, "waiting")) }
    set { raw.setField("waiting", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerStateRunning`.
public struct ContainerStateRunning: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateRunning" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the container started.
  @_alwaysEmitIntoClient public var startedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7374617274656441, 0x7400000000000009, "startedAt")) }
    set { raw.setField("startedAt", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerStateTerminated`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString` — The termination message, or the runtime's explanation.
/// - `reason: ByteString` — Why the container exited, such as Completed, Error or OOMKilled.
public struct ContainerStateTerminated: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateTerminated" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The runtime's ID of the container, as RUNTIME://ID.
  @_alwaysEmitIntoClient public var containerID: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724944000000000b, "containerID")) }
    set { raw.setField("containerID", unlessEmpty: newValue.raw) }
  }
  /// The exit code of the container's process.
  @_alwaysEmitIntoClient public var exitCode: Int64 {
    get { Int64(raw: raw.field(0x65786974436f6465, 0x0000000000000008, "exitCode")) }
    set { raw.setField("exitCode", newValue.raw) }
  }
  /// When the container exited.
  @_alwaysEmitIntoClient public var finishedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x66696e6973686564, 0x417400000000000a, "finishedAt")) }
    set { raw.setField("finishedAt", newValue?.raw) }
  }
  /// The signal that ended the process.
  @_alwaysEmitIntoClient public var signal: Int64 {
    get { Int64(raw: raw.field(0x7369676e616c0000, 0x0000000000000006, "signal")) }
    set { raw.setField("signal", unlessEmpty: newValue.raw) }
  }
  /// When the container started.
  @_alwaysEmitIntoClient public var startedAt: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7374617274656441, 0x7400000000000009, "startedAt")) }
    set { raw.setField("startedAt", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerStateWaiting`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString` — Details about the wait.
/// - `reason: ByteString` — Why the container has not started, such as ImagePullBackOff or CrashLoopBackOff.
public struct ContainerStateWaiting: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStateWaiting" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerStatus`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The container's name in the spec.
public struct ContainerStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The requests that the node has admitted for the container.
  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  /// The health of the container's devices.
  @_alwaysEmitIntoClient public var allocatedResourcesStatus: ListView<ResourceStatus> {
    get { ListView<ResourceStatus>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResourcesStatus")) }
    set { raw.setField("allocatedResourcesStatus", unlessEmpty: newValue.raw) }
  }
  /// The runtime's ID of the container, as RUNTIME://ID.
  @_alwaysEmitIntoClient public var containerID: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724944000000000b, "containerID")) }
    set { raw.setField("containerID", unlessEmpty: newValue.raw) }
  }
  /// The image that the container runs, as the runtime has resolved it.
  @_alwaysEmitIntoClient public var image: ByteString {
    get { ByteString(raw: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue.raw) }
  }
  /// The runtime's ID of that image.
  @_alwaysEmitIntoClient public var imageID: ByteString {
    get { ByteString(raw: raw.field(0x696d616765494400, 0x0000000000000007, "imageID")) }
    set { raw.setField("imageID", newValue.raw) }
  }
  /// How the previous instance of the container ended.
  @_alwaysEmitIntoClient public var lastState: ContainerState {
    get { ContainerState(raw: raw.field(0x6c61737453746174, 0x6500000000000009, "lastState")) }
    set { raw.setField("lastState", newValue.raw) }
  }
  /// Whether the container passes its readiness probe.
  @_alwaysEmitIntoClient public var ready: Bool {
    get { Bool(raw: raw.field(0x7265616479000000, 0x0000000000000005, "ready")) }
    set { raw.setField("ready", newValue.raw) }
  }
  /// The requests and limits that are in effect.
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  /// How often the container has been restarted.
  @_alwaysEmitIntoClient public var restartCount: Int64 {
    get { Int64(raw: raw.field(0x7265737461727443, 0x6f756e740000000c, "restartCount")) }
    set { raw.setField("restartCount", newValue.raw) }
  }
  /// Whether the container has finished its postStart hook and passed its startup probe.
  @_alwaysEmitIntoClient public var started: Bool? {
    get { Bool(ifPresent: raw.field(0x7374617274656400, 0x0000000000000007, "started")) }
    set { raw.setField("started", newValue?.raw) }
  }
  /// Whether the container is waiting, running or terminated.
  @_alwaysEmitIntoClient public var state: ContainerState {
    get { ContainerState(raw: raw.field(0x7374617465000000, 0x0000000000000005, "state")) }
    set { raw.setField("state", newValue.raw) }
  }
  /// The signal that will stop the container.
  @_alwaysEmitIntoClient public var stopSignal: ContainerStopSignal? {
    get { ContainerStopSignal(ifPresent: raw.field(0x73746f705369676e, 0x616c00000000000a, "stopSignal")) }
    set { raw.setField("stopSignal", newValue?.raw) }
  }
  /// The identity with which the container's first process started.
  @_alwaysEmitIntoClient public var user: ContainerUser? {
    get { ContainerUser(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
  /// The state of the container's mounts.
  @_alwaysEmitIntoClient public var volumeMounts: ListView<VolumeMountStatus> {
    get { ListView<VolumeMountStatus>(raw: raw.field(0x766f6c756d654d6f, 0x756e74730000000c, "volumeMounts")) }
    set { raw.setField("volumeMounts", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ContainerUser`.
public struct ContainerUser: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ContainerUser" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The identity on Linux.
  @_alwaysEmitIntoClient public var linux: LinuxContainerUser? {
    get { LinuxContainerUser(ifPresent: raw.field(0x6c696e7578000000, 0x0000000000000005, "linux")) }
    set { raw.setField("linux", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.DaemonEndpoint`.
public struct DaemonEndpoint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DaemonEndpoint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The port number.
  @_alwaysEmitIntoClient public var port: Int64 {
    get { Int64(raw: raw.field(0x506f727400000000, 0x0000000000000004, "Port")) }
    set { raw.setField("Port", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.DownwardAPIProjection`.
public struct DownwardAPIProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The files, each with one value from the pod.
  @_alwaysEmitIntoClient public var items: ListView<DownwardAPIVolumeFile> {
    get { ListView<DownwardAPIVolumeFile>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.DownwardAPIVolumeFile`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString` — The file's path, relative to the volume. It cannot contain "..".
public struct DownwardAPIVolumeFile: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIVolumeFile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The pod's name, namespace, UID, labels or annotations.
  @_alwaysEmitIntoClient public var fieldRef: ObjectFieldSelector? {
    get { ObjectFieldSelector(ifPresent: raw.field(0x6669656c64526566, 0x0000000000000008, "fieldRef")) }
    set { raw.setField("fieldRef", newValue?.raw) }
  }
  /// The file's permissions, from 0 to 0777. Default: the volume's defaultMode.
  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  /// A request or limit of a container.
  @_alwaysEmitIntoClient public var resourceFieldRef: ResourceFieldSelector? {
    get { ResourceFieldSelector(ifPresent: raw.field(0x7265736f75726365, 0x4669656c645265ff, "resourceFieldRef")) }
    set { raw.setField("resourceFieldRef", newValue?.raw) }
  }
  /// The numeric ID of the file's owner.
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.DownwardAPIVolumeSource`.
public struct DownwardAPIVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.DownwardAPIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The permissions of files that have no mode, from 0 to 0777. Default: 0644.
  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  /// The numeric ID of the owner of the files that name none.
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  /// The files, each with one value from the pod.
  @_alwaysEmitIntoClient public var items: ListView<DownwardAPIVolumeFile> {
    get { ListView<DownwardAPIVolumeFile>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EmptyDirVolumeSource`.
public struct EmptyDirVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EmptyDirVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The storage: the node's disk by default, or Memory.
  @_alwaysEmitIntoClient public var medium: ByteString {
    get { ByteString(raw: raw.field(0x6d656469756d0000, 0x0000000000000006, "medium")) }
    set { raw.setField("medium", unlessEmpty: newValue.raw) }
  }
  /// The directory's permissions. Default: 0777.
  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  /// The most that it may hold.
  @_alwaysEmitIntoClient public var sizeLimit: Value? {
    get { Value(ifPresent: raw.field(0x73697a654c696d69, 0x7400000000000009, "sizeLimit")) }
    set { raw.setField("sizeLimit", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EndpointAddress`.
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

/// The Kubernetes type `io.k8s.api.core.v1.EndpointPort`.
///
/// It shares these fields with other types:
///
/// - `port: Int64`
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

/// The Kubernetes type `io.k8s.api.core.v1.EndpointSubset`.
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

/// The Kubernetes type `io.k8s.api.core.v1.Endpoints`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Endpoints: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Endpoints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var subsets: ListView<EndpointSubset> {
    get { ListView<EndpointSubset>(raw: raw.field(0x7375627365747300, 0x0000000000000007, "subsets")) }
    set { raw.setField("subsets", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EnvFromSource`.
public struct EnvFromSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvFromSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The ConfigMap with the entries.
  @_alwaysEmitIntoClient public var configMapRef: ConfigMapEnvSource? {
    get { ConfigMapEnvSource(ifPresent: raw.field(0x636f6e6669674d61, 0x705265660000000c, "configMapRef")) }
    set { raw.setField("configMapRef", newValue?.raw) }
  }
  /// What the names of the variables begin with.
  @_alwaysEmitIntoClient public var prefix: ByteString {
    get { ByteString(raw: raw.field(0x7072656669780000, 0x0000000000000006, "prefix")) }
    set { raw.setField("prefix", unlessEmpty: newValue.raw) }
  }
  /// The Secret with the entries.
  @_alwaysEmitIntoClient public var secretRef: SecretEnvSource? {
    get { SecretEnvSource(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EnvVar`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the variable.
/// - `value: ByteString` — The value. $(NAME) stands for a variable that was set before.
public struct EnvVar: BuiltInView, HasName, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvVar" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Where the value comes from, if it is not written here.
  @_alwaysEmitIntoClient public var valueFrom: EnvVarSource? {
    get { EnvVarSource(ifPresent: raw.field(0x76616c756546726f, 0x6d00000000000009, "valueFrom")) }
    set { raw.setField("valueFrom", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EnvVarSource`.
public struct EnvVarSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EnvVarSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An entry of a ConfigMap.
  @_alwaysEmitIntoClient public var configMapKeyRef: ConfigMapKeySelector? {
    get { ConfigMapKeySelector(ifPresent: raw.field(0x636f6e6669674d61, 0x704b65795265660f, "configMapKeyRef")) }
    set { raw.setField("configMapKeyRef", newValue?.raw) }
  }
  /// A field of the pod itself, such as metadata.name.
  @_alwaysEmitIntoClient public var fieldRef: ObjectFieldSelector? {
    get { ObjectFieldSelector(ifPresent: raw.field(0x6669656c64526566, 0x0000000000000008, "fieldRef")) }
    set { raw.setField("fieldRef", newValue?.raw) }
  }
  /// An entry of a file in a volume.
  @_alwaysEmitIntoClient public var fileKeyRef: FileKeySelector? {
    get { FileKeySelector(ifPresent: raw.field(0x66696c654b657952, 0x656600000000000a, "fileKeyRef")) }
    set { raw.setField("fileKeyRef", newValue?.raw) }
  }
  /// A limit or a request of a container.
  @_alwaysEmitIntoClient public var resourceFieldRef: ResourceFieldSelector? {
    get { ResourceFieldSelector(ifPresent: raw.field(0x7265736f75726365, 0x4669656c645265ff, "resourceFieldRef")) }
    set { raw.setField("resourceFieldRef", newValue?.raw) }
  }
  /// An entry of a Secret.
  @_alwaysEmitIntoClient public var secretKeyRef: SecretKeySelector? {
    get { SecretKeySelector(ifPresent: raw.field(0x7365637265744b65, 0x795265660000000c, "secretKeyRef")) }
    set { raw.setField("secretKeyRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EphemeralContainer`.
///
/// It shares these fields with other types:
///
/// - `args: ListView<ByteString>` — Arguments of the program. By default they come from the image.
/// - `command: ListView<ByteString>` — The program that runs. By default it is the image's own.
/// - `env: ListView<EnvVar>` — Environment variables.
/// - `envFrom: ListView<EnvFromSource>` — ConfigMaps and Secrets whose entries become environment variables.
/// - `image: ByteString` — The image, with its registry and its tag or digest.
/// - `imagePullPolicy: PullPolicy` — When the image is pulled: Always, IfNotPresent or Never.
/// - `lifecycle: Lifecycle?` — What to do after the start and before the end.
/// - `livenessProbe: Probe?` — A check. If it fails, the container is restarted.
/// - `name: ByteString` — The name of the container, which no other one in the pod has.
/// - `ports: ListView<ContainerPort>` — Ports on which the container listens.
/// - `readinessProbe: Probe?` — A check. While it fails, services send nothing to the pod.
/// - `resizePolicy: ListView<ContainerResizePolicy>` — Whether the container restarts when its resources change.
/// - `resources: ResourceRequirements` — CPU and memory that the container needs, and may have.
/// - `restartPolicy: ByteString?` — Whether this container is restarted when it exits.
/// - `restartPolicyRules: ListView<ContainerRestartRule>` — Up to 20 rules that override restartPolicy for certain exit codes. The first match wins.
/// - `securityContext: SecurityContext?` — The user, groups and privileges of the container.
/// - `startupProbe: Probe?` — A check. The other checks begin when it has succeeded.
/// - `stdin: Bool` — Whether the standard input stays open.
/// - `stdinOnce: Bool` — Whether the standard input is closed when the first client has gone.
/// - `terminationMessagePath: ByteString` — The file in which the program can say why it ends.
/// - `terminationMessagePolicy: ContainerTerminationMessagePolicy` — Whether the end of the log is used if there is no such file.
/// - `tty: Bool` — Whether the container gets a terminal.
/// - `volumeDevices: ListView<VolumeDevice>` — Volumes that the container uses as block devices.
/// - `volumeMounts: ListView<VolumeMount>` — Where volumes of the pod appear in the container.
/// - `workingDir: ByteString` — The directory in which the program starts.
public struct EphemeralContainer: BuiltInView, ContainerFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EphemeralContainer" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The container whose process and IPC namespaces this one joins.
  @_alwaysEmitIntoClient public var targetContainerName: ByteString {
    get { ByteString(raw: raw.field(0x746172676574436f, 0x6e7461696e6572ff, "targetContainerName")) }
    set { raw.setField("targetContainerName", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EphemeralVolumeSource`.
public struct EphemeralVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EphemeralVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The template of a claim named POD-VOLUME, which is created for the pod and deleted with it.
  @_alwaysEmitIntoClient public var volumeClaimTemplate: PersistentVolumeClaimTemplate? {
    get { PersistentVolumeClaimTemplate(ifPresent: raw.field(0x766f6c756d65436c, 0x61696d54656d70ff, "volumeClaimTemplate")) }
    set { raw.setField("volumeClaimTemplate", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Event`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `message: ByteString`
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
/// - `reason: ByteString`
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

/// The Kubernetes type `io.k8s.api.core.v1.EventSeries`.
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

/// The Kubernetes type `io.k8s.api.core.v1.EventSource`.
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

/// The Kubernetes type `io.k8s.api.core.v1.ExecAction`.
public struct ExecAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ExecAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The program and its arguments. No shell reads them.
  @_alwaysEmitIntoClient public var command: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6d6d616e6400, 0x0000000000000007, "command")) }
    set { raw.setField("command", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.FCVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct FCVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FCVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The logical unit number, used with targetWWNs.
  @_alwaysEmitIntoClient public var lun: Int64? {
    get { Int64(ifPresent: raw.field(0x6c756e0000000000, 0x0000000000000003, "lun")) }
    set { raw.setField("lun", newValue?.raw) }
  }
  /// The worldwide names of the targets. Excludes wwids.
  @_alwaysEmitIntoClient public var targetWWNs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7461726765745757, 0x4e7300000000000a, "targetWWNs")) }
    set { raw.setField("targetWWNs", unlessEmpty: newValue.raw) }
  }
  /// The worldwide identifiers of the volume.
  @_alwaysEmitIntoClient public var wwids: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7777696473000000, 0x0000000000000005, "wwids")) }
    set { raw.setField("wwids", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.FileKeySelector`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The variable to read from the file.
/// - `optional: Bool?` — Whether the container starts although the file or the variable is missing.
/// - `path: ByteString` — The path of the env file, relative to the volume.
public struct FileKeySelector: BuiltInView, HasKey, HasOptional, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FileKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The emptyDir volume that contains the file.
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.FlexPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString`
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.FlexVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `driver: ByteString` — The name of the executable driver.
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
public struct FlexVolumeSource: BuiltInView, MountFields, HasDriver, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FlexVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Further arguments for the driver.
  @_alwaysEmitIntoClient public var options: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6f7074696f6e7300, 0x0000000000000007, "options")) }
    set { raw.setField("options", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.FlockerVolumeSource`.
public struct FlockerVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.FlockerVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of the dataset. Excludes datasetUUID.
  @_alwaysEmitIntoClient public var datasetName: ByteString {
    get { ByteString(raw: raw.field(0x646174617365744e, 0x616d65000000000b, "datasetName")) }
    set { raw.setField("datasetName", unlessEmpty: newValue.raw) }
  }
  /// The UUID of the dataset.
  @_alwaysEmitIntoClient public var datasetUUID: ByteString {
    get { ByteString(raw: raw.field(0x6461746173657455, 0x554944000000000b, "datasetUUID")) }
    set { raw.setField("datasetUUID", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.GCEPersistentDiskVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct GCEPersistentDiskVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GCEPersistentDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The number of the partition to mount. Default: the whole disk.
  @_alwaysEmitIntoClient public var partition: Int64 {
    get { Int64(raw: raw.field(0x706172746974696f, 0x6e00000000000009, "partition")) }
    set { raw.setField("partition", unlessEmpty: newValue.raw) }
  }
  /// The name of the disk.
  @_alwaysEmitIntoClient public var pdName: ByteString {
    get { ByteString(raw: raw.field(0x70644e616d650000, 0x0000000000000006, "pdName")) }
    set { raw.setField("pdName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.GRPCAction`.
///
/// It shares these fields with other types:
///
/// - `port: Int64` — The port of the gRPC health service.
public struct GRPCAction: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GRPCAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Plaintext (default), or TLS without verification of the certificate.
  @_alwaysEmitIntoClient public var mode: GRPCActionMode? {
    get { GRPCActionMode(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  /// The service name to send in the health check request.
  @_alwaysEmitIntoClient public var service: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7365727669636500, 0x0000000000000007, "service")) }
    set { raw.setField("service", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.GitRepoVolumeSource`.
public struct GitRepoVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GitRepoVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The directory to clone into. Default: one named after the repository.
  @_alwaysEmitIntoClient public var directory: ByteString {
    get { ByteString(raw: raw.field(0x6469726563746f72, 0x7900000000000009, "directory")) }
    set { raw.setField("directory", unlessEmpty: newValue.raw) }
  }
  /// The repository's URL.
  @_alwaysEmitIntoClient public var repository: ByteString {
    get { ByteString(raw: raw.field(0x7265706f7369746f, 0x727900000000000a, "repository")) }
    set { raw.setField("repository", newValue.raw) }
  }
  /// The commit to check out.
  @_alwaysEmitIntoClient public var revision: ByteString {
    get { ByteString(raw: raw.field(0x7265766973696f6e, 0x0000000000000008, "revision")) }
    set { raw.setField("revision", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.GlusterfsPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString`
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.GlusterfsVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString` — The name of the GlusterFS volume.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct GlusterfsVolumeSource: BuiltInView, HasReadOnly, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.GlusterfsVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The Endpoints object that lists the GlusterFS servers.
  @_alwaysEmitIntoClient public var endpoints: ByteString {
    get { ByteString(raw: raw.field(0x656e64706f696e74, 0x7300000000000009, "endpoints")) }
    set { raw.setField("endpoints", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.HTTPGetAction`.
public struct HTTPGetAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HTTPGetAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The host. By default it is the address of the pod.
  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  /// Header fields of the request.
  @_alwaysEmitIntoClient public var httpHeaders: ListView<HTTPHeader> {
    get { ListView<HTTPHeader>(raw: raw.field(0x6874747048656164, 0x657273000000000b, "httpHeaders")) }
    set { raw.setField("httpHeaders", unlessEmpty: newValue.raw) }
  }
  /// The path of the request.
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", unlessEmpty: newValue.raw) }
  }
  /// The number or the name of the port.
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
  /// The version of HTTP. Default: HTTP/1.1.
  @_alwaysEmitIntoClient public var `protocol`: HTTPGetActionProtocol? {
    get { HTTPGetActionProtocol(ifPresent: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue?.raw) }
  }
  /// HTTP or HTTPS.
  @_alwaysEmitIntoClient public var scheme: HTTPGetActionScheme {
    get { HTTPGetActionScheme(raw: raw.field(0x736368656d650000, 0x0000000000000006, "scheme")) }
    set { raw.setField("scheme", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.HTTPHeader`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the header, in any case.
public struct HTTPHeader: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HTTPHeader" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The value of the header.
  @_alwaysEmitIntoClient public var value: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.HostAlias`.
public struct HostAlias: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostAlias" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The names that resolve to the address.
  @_alwaysEmitIntoClient public var hostnames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x686f73746e616d65, 0x7300000000000009, "hostnames")) }
    set { raw.setField("hostnames", unlessEmpty: newValue.raw) }
  }
  /// The IP address of the entry in /etc/hosts.
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.HostIP`.
public struct HostIP: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostIP" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An IPv4 or IPv6 address.
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.HostPathVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString` — The path on the node. Symbolic links are followed.
public struct HostPathVolumeSource: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.HostPathVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What must exist at the path or is created there, such as Directory or FileOrCreate. Default: no check.
  @_alwaysEmitIntoClient public var type: HostPathVolumeSourceType? {
    get { HostPathVolumeSourceType(ifPresent: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ISCSIPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `chapAuthDiscovery: Bool`
/// - `chapAuthSession: Bool`
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `initiatorName: ByteString?`
/// - `iqn: ByteString`
/// - `iscsiInterface: ByteString`
/// - `lun: Int64`
/// - `portals: ListView<ByteString>`
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `targetPortal: ByteString`
public struct ISCSIPersistentVolumeSource: BuiltInView, ISCSIFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ISCSIPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ISCSIVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `chapAuthDiscovery: Bool` — Whether discovery authenticates with CHAP.
/// - `chapAuthSession: Bool` — Whether sessions authenticate with CHAP.
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `initiatorName: ByteString?` — An initiator name to use in place of the node's.
/// - `iqn: ByteString` — The target's iSCSI qualified name.
/// - `iscsiInterface: ByteString` — The name of the iSCSI interface. Default: default.
/// - `lun: Int64` — The logical unit number, from 0 to 255.
/// - `portals: ListView<ByteString>` — Further portals of the target, each as IP or IP:PORT.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
/// - `targetPortal: ByteString` — The target's portal, as IP or IP:PORT.
public struct ISCSIVolumeSource: BuiltInView, ISCSIFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ISCSIVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ImageVolumeSource`.
public struct ImageVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ImageVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the image is pulled: Always, IfNotPresent or Never. Default: Always for the tag latest, else IfNotPresent.
  @_alwaysEmitIntoClient public var pullPolicy: PullPolicy {
    get { PullPolicy(raw: raw.field(0x70756c6c506f6c69, 0x637900000000000a, "pullPolicy")) }
    set { raw.setField("pullPolicy", unlessEmpty: newValue.raw) }
  }
  /// The OCI image or artifact, written like a container's image.
  @_alwaysEmitIntoClient public var reference: ByteString {
    get { ByteString(raw: raw.field(0x7265666572656e63, 0x6500000000000009, "reference")) }
    set { raw.setField("reference", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ImageVolumeStatus`.
public struct ImageVolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ImageVolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The digest of the mounted image.
  @_alwaysEmitIntoClient public var imageRef: ByteString {
    get { ByteString(raw: raw.field(0x696d616765526566, 0x0000000000000008, "imageRef")) }
    set { raw.setField("imageRef", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.KeyToPath`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The key whose value becomes the file.
/// - `path: ByteString` — The file's path, relative to the volume. It cannot contain "..".
public struct KeyToPath: BuiltInView, HasKey, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.KeyToPath" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The file's permissions, from 0 to 0777. Default: the volume's defaultMode.
  @_alwaysEmitIntoClient public var mode: Int64? {
    get { Int64(ifPresent: raw.field(0x6d6f646500000000, 0x0000000000000004, "mode")) }
    set { raw.setField("mode", newValue?.raw) }
  }
  /// The numeric ID of the file's owner.
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Lifecycle`.
public struct Lifecycle: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Lifecycle" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Runs right after the container is created. If it fails, the container is killed.
  @_alwaysEmitIntoClient public var postStart: LifecycleHandler? {
    get { LifecycleHandler(ifPresent: raw.field(0x706f737453746172, 0x7400000000000009, "postStart")) }
    set { raw.setField("postStart", newValue?.raw) }
  }
  /// Runs before the container gets its stop signal. Its time counts against the termination grace period.
  @_alwaysEmitIntoClient public var preStop: LifecycleHandler? {
    get { LifecycleHandler(ifPresent: raw.field(0x70726553746f7000, 0x0000000000000007, "preStop")) }
    set { raw.setField("preStop", newValue?.raw) }
  }
  /// The signal that stops the container, in place of the image's. It needs spec.os.name.
  @_alwaysEmitIntoClient public var stopSignal: ContainerStopSignal? {
    get { ContainerStopSignal(ifPresent: raw.field(0x73746f705369676e, 0x616c00000000000a, "stopSignal")) }
    set { raw.setField("stopSignal", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LifecycleHandler`.
public struct LifecycleHandler: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LifecycleHandler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Runs a command in the container.
  @_alwaysEmitIntoClient public var exec: ExecAction? {
    get { ExecAction(ifPresent: raw.field(0x6578656300000000, 0x0000000000000004, "exec")) }
    set { raw.setField("exec", newValue?.raw) }
  }
  /// Sends an HTTP GET request.
  @_alwaysEmitIntoClient public var httpGet: HTTPGetAction? {
    get { HTTPGetAction(ifPresent: raw.field(0x6874747047657400, 0x0000000000000007, "httpGet")) }
    set { raw.setField("httpGet", newValue?.raw) }
  }
  /// Waits for a fixed time.
  @_alwaysEmitIntoClient public var sleep: SleepAction? {
    get { SleepAction(ifPresent: raw.field(0x736c656570000000, 0x0000000000000005, "sleep")) }
    set { raw.setField("sleep", newValue?.raw) }
  }
  /// Deprecated. A hook that uses it fails.
  @_alwaysEmitIntoClient public var tcpSocket: TCPSocketAction? {
    get { TCPSocketAction(ifPresent: raw.field(0x746370536f636b65, 0x7400000000000009, "tcpSocket")) }
    set { raw.setField("tcpSocket", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LimitRange`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct LimitRange: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LimitRange" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: LimitRangeSpec {
    get { LimitRangeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LimitRangeItem`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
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

/// The Kubernetes type `io.k8s.api.core.v1.LimitRangeSpec`.
public struct LimitRangeSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LimitRangeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var limits: ListView<LimitRangeItem> {
    get { ListView<LimitRangeItem>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LinuxContainerUser`.
public struct LinuxContainerUser: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LinuxContainerUser" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The primary group ID.
  @_alwaysEmitIntoClient public var gid: Int64 {
    get { Int64(raw: raw.field(0x6769640000000000, 0x0000000000000003, "gid")) }
    set { raw.setField("gid", newValue.raw) }
  }
  /// The IDs of the other groups.
  @_alwaysEmitIntoClient public var supplementalGroups: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroups")) }
    set { raw.setField("supplementalGroups", unlessEmpty: newValue.raw) }
  }
  /// The user ID.
  @_alwaysEmitIntoClient public var uid: Int64 {
    get { Int64(raw: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LoadBalancerIngress`.
public struct LoadBalancerIngress: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LoadBalancerIngress" }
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
  /// Whether traffic reaches nodes with this address as its destination (VIP, default) or through a proxy (Proxy).
  @_alwaysEmitIntoClient public var ipMode: ByteString? {
    get { ByteString(ifPresent: raw.field(0x69704d6f64650000, 0x0000000000000006, "ipMode")) }
    set { raw.setField("ipMode", newValue?.raw) }
  }
  /// The state of each port.
  @_alwaysEmitIntoClient public var ports: ListView<PortStatus> {
    get { ListView<PortStatus>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.LoadBalancerStatus`.
public struct LoadBalancerStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LoadBalancerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The addresses at which the load balancer accepts traffic.
  @_alwaysEmitIntoClient public var ingress: ListView<LoadBalancerIngress> {
    get { ListView<LoadBalancerIngress>(raw: raw.field(0x696e677265737300, 0x0000000000000007, "ingress")) }
    set { raw.setField("ingress", unlessEmpty: newValue.raw) }
  }
}

/// An object in the same namespace.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the object.
public struct LocalObjectReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LocalObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.LocalVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString`
public struct LocalVolumeSource: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.LocalVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The file system, such as ext4 or xfs.
  @_alwaysEmitIntoClient public var fsType: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ModifyVolumeStatus`.
public struct ModifyVolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ModifyVolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Pending, InProgress, or Infeasible if the driver has rejected the change.
  @_alwaysEmitIntoClient public var status: ModifyVolumeState {
    get { ModifyVolumeState(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
  /// The VolumeAttributesClass that is being applied.
  @_alwaysEmitIntoClient public var targetVolumeAttributesClassName: ByteString {
    get { ByteString(raw: raw.field(0x746172676574566f, 0x6c756d65417474ff, "targetVolumeAttributesClassName")) }
    set { raw.setField("targetVolumeAttributesClassName", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NFSVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString` — The exported directory, as an absolute path.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct NFSVolumeSource: BuiltInView, HasReadOnly, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NFSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The hostname or IP address of the NFS server.
  @_alwaysEmitIntoClient public var server: ByteString {
    get { ByteString(raw: raw.field(0x7365727665720000, 0x0000000000000006, "server")) }
    set { raw.setField("server", newValue.raw) }
  }
}

/// A part of the cluster in which names are unique.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the namespace.
public struct Namespace: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Namespace" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The finalizers of the namespace.
  @_alwaysEmitIntoClient public var spec: NamespaceSpec {
    get { NamespaceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// Whether the namespace is Active or Terminating.
  @_alwaysEmitIntoClient public var status: NamespaceStatus {
    get { NamespaceStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NamespaceCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct NamespaceCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.NamespaceSpec`.
public struct NamespaceSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What must finish before the namespace is removed. Only the subresource finalize changes the list.
  @_alwaysEmitIntoClient public var finalizers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x66696e616c697a65, 0x727300000000000a, "finalizers")) }
    set { raw.setField("finalizers", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NamespaceStatus`.
public struct NamespaceStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NamespaceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What blocks the deletion of the namespace.
  @_alwaysEmitIntoClient public var conditions: ListView<NamespaceCondition> {
    get { ListView<NamespaceCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// Active, or Terminating while its objects are deleted.
  @_alwaysEmitIntoClient public var phase: NamespacePhase {
    get { NamespacePhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
}

/// A machine that runs pods.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct Node: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Node" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: NodeSpec {
    get { NodeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: NodeStatus {
    get { NodeStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeAddress`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString` — Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS.
public struct NodeAddress: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAddress" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An IP address or a DNS name.
  @_alwaysEmitIntoClient public var address: ByteString {
    get { ByteString(raw: raw.field(0x6164647265737300, 0x0000000000000007, "address")) }
    set { raw.setField("address", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeAffinity`.
public struct NodeAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Weighted preferences. The scheduler favours the node with the highest sum.
  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<PreferredSchedulingTerm> {
    get { ListView<PreferredSchedulingTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  /// What a node must match. A running pod stays if the node's labels change.
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus`.
public struct NodeAllocatableResourceClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The containers that use the claim.
  @_alwaysEmitIntoClient public var containers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6e7461696e65, 0x727300000000000a, "containers")) }
    set { raw.setField("containers", unlessEmpty: newValue.raw) }
  }
  /// The node resources that the claim's devices stand for.
  @_alwaysEmitIntoClient public var mapping: ListView<NodeAllocatableMappedResources> {
    get { ListView<NodeAllocatableMappedResources>(raw: raw.field(0x6d617070696e6700, 0x0000000000000007, "mapping")) }
    set { raw.setField("mapping", unlessEmpty: newValue.raw) }
  }
  /// The node resources that the claim's devices need besides.
  @_alwaysEmitIntoClient public var overhead: ListView<NodeAllocatableOverheadResources> {
    get { ListView<NodeAllocatableOverheadResources>(raw: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", unlessEmpty: newValue.raw) }
  }
  /// The name of the ResourceClaim.
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct NodeCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the kubelet last reported the condition.
  @_alwaysEmitIntoClient public var lastHeartbeatTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737448656172, 0x74626561745469ff, "lastHeartbeatTime")) }
    set { raw.setField("lastHeartbeatTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeConfigSource`.
public struct NodeConfigSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeConfigSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The ConfigMap with the kubelet's configuration.
  @_alwaysEmitIntoClient public var configMap: ConfigMapNodeConfigSource? {
    get { ConfigMapNodeConfigSource(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeConfigStatus`.
public struct NodeConfigStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeConfigStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The configuration in use.
  @_alwaysEmitIntoClient public var active: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x6163746976650000, 0x0000000000000006, "active")) }
    set { raw.setField("active", newValue?.raw) }
  }
  /// The configuration that the kubelet tries to use.
  @_alwaysEmitIntoClient public var assigned: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x61737369676e6564, 0x0000000000000008, "assigned")) }
    set { raw.setField("assigned", newValue?.raw) }
  }
  /// Why the assigned configuration is not active.
  @_alwaysEmitIntoClient public var error: ByteString {
    get { ByteString(raw: raw.field(0x6572726f72000000, 0x0000000000000005, "error")) }
    set { raw.setField("error", unlessEmpty: newValue.raw) }
  }
  /// The configuration to which the kubelet falls back.
  @_alwaysEmitIntoClient public var lastKnownGood: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x6c6173744b6e6f77, 0x6e476f6f6400000d, "lastKnownGood")) }
    set { raw.setField("lastKnownGood", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeDaemonEndpoints`.
public struct NodeDaemonEndpoints: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeDaemonEndpoints" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Where the kubelet listens.
  @_alwaysEmitIntoClient public var kubeletEndpoint: DaemonEndpoint {
    get { DaemonEndpoint(raw: raw.field(0x6b7562656c657445, 0x6e64706f696e740f, "kubeletEndpoint")) }
    set { raw.setField("kubeletEndpoint", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeFeatures`.
public struct NodeFeatures: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeFeatures" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether the runtime supports a pod's supplementalGroupsPolicy.
  @_alwaysEmitIntoClient public var supplementalGroupsPolicy: Bool? {
    get { Bool(ifPresent: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroupsPolicy")) }
    set { raw.setField("supplementalGroupsPolicy", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeRuntimeHandler`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The handler's name. Empty for the default handler.
public struct NodeRuntimeHandler: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeRuntimeHandler" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What the handler supports.
  @_alwaysEmitIntoClient public var features: NodeRuntimeHandlerFeatures? {
    get { NodeRuntimeHandlerFeatures(ifPresent: raw.field(0x6665617475726573, 0x0000000000000008, "features")) }
    set { raw.setField("features", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeRuntimeHandlerFeatures`.
public struct NodeRuntimeHandlerFeatures: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeRuntimeHandlerFeatures" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether mounts can be recursively read-only.
  @_alwaysEmitIntoClient public var recursiveReadOnlyMounts: Bool? {
    get { Bool(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnlyMounts")) }
    set { raw.setField("recursiveReadOnlyMounts", newValue?.raw) }
  }
  /// Whether pods can run in user namespaces.
  @_alwaysEmitIntoClient public var userNamespaces: Bool? {
    get { Bool(ifPresent: raw.field(0x757365724e616d65, 0x737061636573000e, "userNamespaces")) }
    set { raw.setField("userNamespaces", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSelector`.
public struct NodeSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Alternatives, of which a node must match at least one.
  @_alwaysEmitIntoClient public var nodeSelectorTerms: ListView<NodeSelectorTerm> {
    get { ListView<NodeSelectorTerm>(raw: raw.field(0x6e6f646553656c65, 0x63746f72546572ff, "nodeSelectorTerms")) }
    set { raw.setField("nodeSelectorTerms", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSelectorRequirement`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The label or field to test.
/// - `values: ListView<ByteString>` — The operands: at least one for In and NotIn, one integer for Gt and Lt, otherwise none.
public struct NodeSelectorRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelectorRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// In, NotIn, Exists, DoesNotExist, Gt or Lt.
  @_alwaysEmitIntoClient public var `operator`: NodeSelectorRequirementOperator {
    get { NodeSelectorRequirementOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSelectorTerm`.
public struct NodeSelectorTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSelectorTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Requirements on the node's labels. All must hold.
  @_alwaysEmitIntoClient public var matchExpressions: ListView<NodeSelectorRequirement> {
    get { ListView<NodeSelectorRequirement>(raw: raw.field(0x6d61746368457870, 0x72657373696f6eff, "matchExpressions")) }
    set { raw.setField("matchExpressions", unlessEmpty: newValue.raw) }
  }
  /// Requirements on the node's metadata.name. All must hold.
  @_alwaysEmitIntoClient public var matchFields: ListView<NodeSelectorRequirement> {
    get { ListView<NodeSelectorRequirement>(raw: raw.field(0x6d61746368466965, 0x6c6473000000000b, "matchFields")) }
    set { raw.setField("matchFields", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSpec`.
public struct NodeSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Unused. It served dynamic kubelet configuration, which was removed.
  @_alwaysEmitIntoClient public var configSource: NodeConfigSource? {
    get { NodeConfigSource(ifPresent: raw.field(0x636f6e666967536f, 0x757263650000000c, "configSource")) }
    set { raw.setField("configSource", newValue?.raw) }
  }
  /// Deprecated and unused.
  @_alwaysEmitIntoClient public var externalID: ByteString {
    get { ByteString(raw: raw.field(0x65787465726e616c, 0x494400000000000a, "externalID")) }
    set { raw.setField("externalID", unlessEmpty: newValue.raw) }
  }
  /// The range from which the node's pods get their IP addresses.
  @_alwaysEmitIntoClient public var podCIDR: ByteString {
    get { ByteString(raw: raw.field(0x706f644349445200, 0x0000000000000007, "podCIDR")) }
    set { raw.setField("podCIDR", unlessEmpty: newValue.raw) }
  }
  /// The pod ranges, one for each IP family. The first equals podCIDR.
  @_alwaysEmitIntoClient public var podCIDRs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x706f644349445273, 0x0000000000000008, "podCIDRs")) }
    set { raw.setField("podCIDRs", unlessEmpty: newValue.raw) }
  }
  /// Limits the preemption of pods on this node.
  @_alwaysEmitIntoClient public var podPreemptionPolicy: NodePodPreemptionPolicy? {
    get { NodePodPreemptionPolicy(ifPresent: raw.field(0x706f64507265656d, 0x7074696f6e506fff, "podPreemptionPolicy")) }
    set { raw.setField("podPreemptionPolicy", newValue?.raw) }
  }
  /// The machine's ID at the cloud provider, as PROVIDER://ID.
  @_alwaysEmitIntoClient public var providerID: ByteString {
    get { ByteString(raw: raw.field(0x70726f7669646572, 0x494400000000000a, "providerID")) }
    set { raw.setField("providerID", unlessEmpty: newValue.raw) }
  }
  /// Marks that repel pods without a matching toleration.
  @_alwaysEmitIntoClient public var taints: ListView<Taint> {
    get { ListView<Taint>(raw: raw.field(0x7461696e74730000, 0x0000000000000006, "taints")) }
    set { raw.setField("taints", unlessEmpty: newValue.raw) }
  }
  /// Whether the scheduler places no new pods here. `kubectl cordon` sets it.
  @_alwaysEmitIntoClient public var unschedulable: Bool {
    get { Bool(raw: raw.field(0x756e736368656475, 0x6c61626c6500000d, "unschedulable")) }
    set { raw.setField("unschedulable", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeStatus`.
public struct NodeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The IP addresses and hostnames at which the node is reachable.
  @_alwaysEmitIntoClient public var addresses: ListView<NodeAddress> {
    get { ListView<NodeAddress>(raw: raw.field(0x6164647265737365, 0x7300000000000009, "addresses")) }
    set { raw.setField("addresses", unlessEmpty: newValue.raw) }
  }
  /// The resources that pods can request. Default: the capacity.
  @_alwaysEmitIntoClient public var allocatable: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617461, 0x626c65000000000b, "allocatable")) }
    set { raw.setField("allocatable", unlessEmpty: newValue.raw) }
  }
  /// All resources of the machine.
  @_alwaysEmitIntoClient public var capacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  /// The node's health, such as Ready and MemoryPressure.
  @_alwaysEmitIntoClient public var conditions: ListView<NodeCondition> {
    get { ListView<NodeCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// Unused. It served dynamic kubelet configuration, which was removed.
  @_alwaysEmitIntoClient public var config: NodeConfigStatus? {
    get { NodeConfigStatus(ifPresent: raw.field(0x636f6e6669670000, 0x0000000000000006, "config")) }
    set { raw.setField("config", newValue?.raw) }
  }
  /// The ports of the node's daemons.
  @_alwaysEmitIntoClient public var daemonEndpoints: NodeDaemonEndpoints {
    get { NodeDaemonEndpoints(raw: raw.field(0x6461656d6f6e456e, 0x64706f696e74730f, "daemonEndpoints")) }
    set { raw.setField("daemonEndpoints", newValue.raw) }
  }
  /// The names of the gated features that the kubelet supports.
  @_alwaysEmitIntoClient public var declaredFeatures: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6465636c61726564, 0x46656174757265ff, "declaredFeatures")) }
    set { raw.setField("declaredFeatures", unlessEmpty: newValue.raw) }
  }
  /// What the container runtime supports.
  @_alwaysEmitIntoClient public var features: NodeFeatures? {
    get { NodeFeatures(ifPresent: raw.field(0x6665617475726573, 0x0000000000000008, "features")) }
    set { raw.setField("features", newValue?.raw) }
  }
  /// The container images that are on the node.
  @_alwaysEmitIntoClient public var images: ListView<ContainerImage> {
    get { ListView<ContainerImage>(raw: raw.field(0x696d616765730000, 0x0000000000000006, "images")) }
    set { raw.setField("images", unlessEmpty: newValue.raw) }
  }
  /// The machine's IDs and software versions.
  @_alwaysEmitIntoClient public var nodeInfo: NodeSystemInfo {
    get { NodeSystemInfo(raw: raw.field(0x6e6f6465496e666f, 0x0000000000000008, "nodeInfo")) }
    set { raw.setField("nodeInfo", newValue.raw) }
  }
  /// Deprecated and never set.
  @_alwaysEmitIntoClient public var phase: NodePhase {
    get { NodePhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
  /// The handlers that RuntimeClasses can name.
  @_alwaysEmitIntoClient public var runtimeHandlers: ListView<NodeRuntimeHandler> {
    get { ListView<NodeRuntimeHandler>(raw: raw.field(0x72756e74696d6548, 0x616e646c6572730f, "runtimeHandlers")) }
    set { raw.setField("runtimeHandlers", unlessEmpty: newValue.raw) }
  }
  /// The volumes that are attached to the machine.
  @_alwaysEmitIntoClient public var volumesAttached: ListView<AttachedVolume> {
    get { ListView<AttachedVolume>(raw: raw.field(0x766f6c756d657341, 0x747461636865640f, "volumesAttached")) }
    set { raw.setField("volumesAttached", unlessEmpty: newValue.raw) }
  }
  /// The attachable volumes that are mounted.
  @_alwaysEmitIntoClient public var volumesInUse: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x766f6c756d657349, 0x6e5573650000000c, "volumesInUse")) }
    set { raw.setField("volumesInUse", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSwapStatus`.
public struct NodeSwapStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSwapStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The size of the swap space in bytes.
  @_alwaysEmitIntoClient public var capacity: Int64? {
    get { Int64(ifPresent: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeSystemInfo`.
public struct NodeSystemInfo: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeSystemInfo" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The processor architecture, such as amd64.
  @_alwaysEmitIntoClient public var architecture: ByteString {
    get { ByteString(raw: raw.field(0x6172636869746563, 0x747572650000000c, "architecture")) }
    set { raw.setField("architecture", newValue.raw) }
  }
  /// An ID that changes with every boot.
  @_alwaysEmitIntoClient public var bootID: ByteString {
    get { ByteString(raw: raw.field(0x626f6f7449440000, 0x0000000000000006, "bootID")) }
    set { raw.setField("bootID", newValue.raw) }
  }
  /// The runtime and its version, as RUNTIME://VERSION.
  @_alwaysEmitIntoClient public var containerRuntimeVersion: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x7252756e74696dff, "containerRuntimeVersion")) }
    set { raw.setField("containerRuntimeVersion", newValue.raw) }
  }
  /// The release of the kernel.
  @_alwaysEmitIntoClient public var kernelVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b65726e656c5665, 0x7273696f6e00000d, "kernelVersion")) }
    set { raw.setField("kernelVersion", newValue.raw) }
  }
  /// Deprecated and unreliable.
  @_alwaysEmitIntoClient public var kubeProxyVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b75626550726f78, 0x7956657273696fff, "kubeProxyVersion")) }
    set { raw.setField("kubeProxyVersion", newValue.raw) }
  }
  /// The version of the kubelet.
  @_alwaysEmitIntoClient public var kubeletVersion: ByteString {
    get { ByteString(raw: raw.field(0x6b7562656c657456, 0x657273696f6e000e, "kubeletVersion")) }
    set { raw.setField("kubeletVersion", newValue.raw) }
  }
  /// The ID in /etc/machine-id.
  @_alwaysEmitIntoClient public var machineID: ByteString {
    get { ByteString(raw: raw.field(0x6d616368696e6549, 0x4400000000000009, "machineID")) }
    set { raw.setField("machineID", newValue.raw) }
  }
  /// The operating system, such as linux.
  @_alwaysEmitIntoClient public var operatingSystem: ByteString {
    get { ByteString(raw: raw.field(0x6f7065726174696e, 0x6753797374656d0f, "operatingSystem")) }
    set { raw.setField("operatingSystem", newValue.raw) }
  }
  /// The distribution's name and version.
  @_alwaysEmitIntoClient public var osImage: ByteString {
    get { ByteString(raw: raw.field(0x6f73496d61676500, 0x0000000000000007, "osImage")) }
    set { raw.setField("osImage", newValue.raw) }
  }
  /// Whether the node runs in a user namespace.
  @_alwaysEmitIntoClient public var runningInUserNamespace: Bool? {
    get { Bool(ifPresent: raw.field(0x72756e6e696e6749, 0x6e557365724e61ff, "runningInUserNamespace")) }
    set { raw.setField("runningInUserNamespace", newValue?.raw) }
  }
  /// The machine's swap space.
  @_alwaysEmitIntoClient public var swap: NodeSwapStatus? {
    get { NodeSwapStatus(ifPresent: raw.field(0x7377617000000000, 0x0000000000000004, "swap")) }
    set { raw.setField("swap", newValue?.raw) }
  }
  /// The UUID of the hardware.
  @_alwaysEmitIntoClient public var systemUUID: ByteString {
    get { ByteString(raw: raw.field(0x73797374656d5555, 0x494400000000000a, "systemUUID")) }
    set { raw.setField("systemUUID", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ObjectFieldSelector`.
public struct ObjectFieldSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ObjectFieldSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The API version to which fieldPath refers. Default: v1.
  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
  /// The field of the pod, such as metadata.name or metadata.labels['app'].
  @_alwaysEmitIntoClient public var fieldPath: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64506174, 0x6800000000000009, "fieldPath")) }
    set { raw.setField("fieldPath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ObjectReference`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — The object's API group and version.
/// - `kind: ByteString` — The object's kind.
/// - `namespace: ByteString` — The object's namespace.
/// - `resourceVersion: ByteString` — The version of the object that is meant.
/// - `uid: ByteString` — The object's UID.
public struct ObjectReference: BuiltInView, KindFields, HasNamespace, HasUid, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A part of the object, such as spec.containers{web}.
  @_alwaysEmitIntoClient public var fieldPath: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64506174, 0x6800000000000009, "fieldPath")) }
    set { raw.setField("fieldPath", unlessEmpty: newValue.raw) }
  }
  /// The object's name.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolume`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PersistentVolume: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: PersistentVolumeSpec {
    get { PersistentVolumeSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: PersistentVolumeStatus {
    get { PersistentVolumeStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// A request for storage, which is bound to a PersistentVolume.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PersistentVolumeClaim: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: PersistentVolumeClaimSpec {
    get { PersistentVolumeClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: PersistentVolumeClaimStatus {
    get { PersistentVolumeClaimStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeClaimCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct PersistentVolumeClaimCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the condition was last checked.
  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeClaimSpec`.
///
/// It shares these fields with other types:
///
/// - `selector: MetaV1LabelSelector?` — Restricts the PersistentVolumes that can be bound, by their labels.
public struct PersistentVolumeClaimSpec: BuiltInView, HasSelector {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How the volume must be mountable: ReadWriteOnce, ReadWriteOncePod, ReadOnlyMany or ReadWriteMany.
  @_alwaysEmitIntoClient public var accessModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6163636573734d6f, 0x646573000000000b, "accessModes")) }
    set { raw.setField("accessModes", unlessEmpty: newValue.raw) }
  }
  /// A VolumeSnapshot or a claim whose contents fill the new volume.
  @_alwaysEmitIntoClient public var dataSource: TypedLocalObjectReference? {
    get { TypedLocalObjectReference(ifPresent: raw.field(0x64617461536f7572, 0x636500000000000a, "dataSource")) }
    set { raw.setField("dataSource", newValue?.raw) }
  }
  /// Like dataSource, but also for any kind that has a volume populator.
  @_alwaysEmitIntoClient public var dataSourceRef: TypedObjectReference? {
    get { TypedObjectReference(ifPresent: raw.field(0x64617461536f7572, 0x636552656600000d, "dataSourceRef")) }
    set { raw.setField("dataSourceRef", newValue?.raw) }
  }
  /// The storage that the volume must have. Raising the request expands a bound volume.
  @_alwaysEmitIntoClient public var resources: VolumeResourceRequirements {
    get { VolumeResourceRequirements(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue.raw) }
  }
  /// The StorageClass of the volume. If unset, the default class; if empty, no class.
  @_alwaysEmitIntoClient public var storageClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73746f7261676543, 0x6c6173734e616dff, "storageClassName")) }
    set { raw.setField("storageClassName", newValue?.raw) }
  }
  /// The VolumeAttributesClass that the driver applies to the volume. It can be changed later.
  @_alwaysEmitIntoClient public var volumeAttributesClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x766f6c756d654174, 0x74726962757465ff, "volumeAttributesClassName")) }
    set { raw.setField("volumeAttributesClassName", newValue?.raw) }
  }
  /// Filesystem (default), or Block for a raw device.
  @_alwaysEmitIntoClient public var volumeMode: VolumeMode? {
    get { VolumeMode(ifPresent: raw.field(0x766f6c756d654d6f, 0x646500000000000a, "volumeMode")) }
    set { raw.setField("volumeMode", newValue?.raw) }
  }
  /// The PersistentVolume to which the claim is bound.
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeClaimStatus`.
public struct PersistentVolumeClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The access modes of the bound volume.
  @_alwaysEmitIntoClient public var accessModes: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6163636573734d6f, 0x646573000000000b, "accessModes")) }
    set { raw.setField("accessModes", unlessEmpty: newValue.raw) }
  }
  /// The progress of an expansion, by resource.
  @_alwaysEmitIntoClient public var allocatedResourceStatuses: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResourceStatuses")) }
    set { raw.setField("allocatedResourceStatuses", unlessEmpty: newValue.raw) }
  }
  /// The size to which the volume is being expanded. Quotas count it if it exceeds the request.
  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  /// The actual size of the bound volume.
  @_alwaysEmitIntoClient public var capacity: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", unlessEmpty: newValue.raw) }
  }
  /// Observations about the claim, such as a pending resize.
  @_alwaysEmitIntoClient public var conditions: ListView<PersistentVolumeClaimCondition> {
    get { ListView<PersistentVolumeClaimCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// The VolumeAttributesClass that is in effect.
  @_alwaysEmitIntoClient public var currentVolumeAttributesClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x63757272656e7456, 0x6f6c756d654174ff, "currentVolumeAttributesClassName")) }
    set { raw.setField("currentVolumeAttributesClassName", newValue?.raw) }
  }
  /// The health of the volume, as its controller reports it.
  @_alwaysEmitIntoClient public var healthStatus: VolumeHealthStatus? {
    get { VolumeHealthStatus(ifPresent: raw.field(0x6865616c74685374, 0x617475730000000c, "healthStatus")) }
    set { raw.setField("healthStatus", newValue?.raw) }
  }
  /// The progress of a change of the VolumeAttributesClass.
  @_alwaysEmitIntoClient public var modifyVolumeStatus: ModifyVolumeStatus? {
    get { ModifyVolumeStatus(ifPresent: raw.field(0x6d6f64696679566f, 0x6c756d65537461ff, "modifyVolumeStatus")) }
    set { raw.setField("modifyVolumeStatus", newValue?.raw) }
  }
  /// Pending, Bound, or Lost if the volume no longer exists.
  @_alwaysEmitIntoClient public var phase: PersistentVolumeClaimPhase {
    get { PersistentVolumeClaimPhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeClaimTemplate`.
///
/// It shares these fields with other types:
///
/// - `metadata: ObjectMeta` — The claim's labels and annotations. Other metadata is not allowed.
public struct PersistentVolumeClaimTemplate: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimTemplate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The spec of the claim.
  @_alwaysEmitIntoClient public var spec: PersistentVolumeClaimSpec {
    get { PersistentVolumeClaimSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `readOnly: Bool` — Whether containers can only read it.
public struct PersistentVolumeClaimVolumeSource: BuiltInView, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of the claim.
  @_alwaysEmitIntoClient public var claimName: ByteString {
    get { ByteString(raw: raw.field(0x636c61696d4e616d, 0x6500000000000009, "claimName")) }
    set { raw.setField("claimName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeSpec`.
///
/// It shares these fields with other types:
///
/// - `awsElasticBlockStore: AWSElasticBlockStoreVolumeSource?`
/// - `azureDisk: AzureDiskVolumeSource?`
/// - `fc: FCVolumeSource?`
/// - `flocker: FlockerVolumeSource?`
/// - `gcePersistentDisk: GCEPersistentDiskVolumeSource?`
/// - `hostPath: HostPathVolumeSource?`
/// - `nfs: NFSVolumeSource?`
/// - `photonPersistentDisk: PhotonPersistentDiskVolumeSource?`
/// - `portworxVolume: PortworxVolumeSource?`
/// - `quobyte: QuobyteVolumeSource?`
/// - `vsphereVolume: VsphereVirtualDiskVolumeSource?`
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

/// The Kubernetes type `io.k8s.api.core.v1.PersistentVolumeStatus`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString`
/// - `reason: ByteString`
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

/// The Kubernetes type `io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource`.
public struct PhotonPersistentDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The file system, such as ext4 or xfs.
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  /// The ID of the disk.
  @_alwaysEmitIntoClient public var pdID: ByteString {
    get { ByteString(raw: raw.field(0x7064494400000000, 0x0000000000000004, "pdID")) }
    set { raw.setField("pdID", newValue.raw) }
  }
}

/// Containers that run together on one node.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the pod.
public struct Pod: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Pod" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What is to run, and how.
  @_alwaysEmitIntoClient public var spec: PodSpec {
    get { PodSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the pod. The kubelet of its node writes it.
  @_alwaysEmitIntoClient public var status: PodStatus {
    get { PodStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodAffinity`.
public struct PodAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Weighted terms that raise the score of nodes near matching pods.
  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<WeightedPodAffinityTerm> {
    get { ListView<WeightedPodAffinityTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  /// Terms that each need a matching pod in the node's topology domain.
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: ListView<PodAffinityTerm> {
    get { ListView<PodAffinityTerm>(raw: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodAffinityTerm`.
public struct PodAffinityTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAffinityTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Selects the other pods. Without a selector, none match.
  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  /// Labels whose values the other pods must share with this one. They are merged into labelSelector on create.
  @_alwaysEmitIntoClient public var matchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d617463684c6162, 0x656c4b657973000e, "matchLabelKeys")) }
    set { raw.setField("matchLabelKeys", unlessEmpty: newValue.raw) }
  }
  /// Labels whose values must differ from this pod's. They are merged into labelSelector on create.
  @_alwaysEmitIntoClient public var mismatchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d69736d61746368, 0x4c6162656c4b65ff, "mismatchLabelKeys")) }
    set { raw.setField("mismatchLabelKeys", unlessEmpty: newValue.raw) }
  }
  /// Selects further namespaces to search. An empty selector means all.
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  /// The namespaces to search. Without these and namespaceSelector, the pod's own.
  @_alwaysEmitIntoClient public var namespaces: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573706163, 0x657300000000000a, "namespaces")) }
    set { raw.setField("namespaces", unlessEmpty: newValue.raw) }
  }
  /// The node label that defines a domain, such as topology.kubernetes.io/zone.
  @_alwaysEmitIntoClient public var topologyKey: ByteString {
    get { ByteString(raw: raw.field(0x746f706f6c6f6779, 0x4b6579000000000b, "topologyKey")) }
    set { raw.setField("topologyKey", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodAntiAffinity`.
public struct PodAntiAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodAntiAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Weighted terms that lower the score of nodes near matching pods.
  @_alwaysEmitIntoClient public var preferredDuringSchedulingIgnoredDuringExecution: ListView<WeightedPodAffinityTerm> {
    get { ListView<WeightedPodAffinityTerm>(raw: raw.field(0x7072656665727265, 0x64447572696e67ff, "preferredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("preferredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
  /// Terms that each forbid a matching pod in the node's topology domain.
  @_alwaysEmitIntoClient public var requiredDuringSchedulingIgnoredDuringExecution: ListView<PodAffinityTerm> {
    get { ListView<PodAffinityTerm>(raw: raw.field(0x7265717569726564, 0x447572696e6753ff, "requiredDuringSchedulingIgnoredDuringExecution")) }
    set { raw.setField("requiredDuringSchedulingIgnoredDuringExecution", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodCertificateProjection`.
public struct PodCertificateProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodCertificateProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The path of a file with only the certificate chain.
  @_alwaysEmitIntoClient public var certificateChainPath: ByteString {
    get { ByteString(raw: raw.field(0x6365727469666963, 0x61746543686169ff, "certificateChainPath")) }
    set { raw.setField("certificateChainPath", unlessEmpty: newValue.raw) }
  }
  /// The path of one file with the key and the chain, which can be read atomically.
  @_alwaysEmitIntoClient public var credentialBundlePath: ByteString {
    get { ByteString(raw: raw.field(0x63726564656e7469, 0x616c42756e646cff, "credentialBundlePath")) }
    set { raw.setField("credentialBundlePath", unlessEmpty: newValue.raw) }
  }
  /// The path of a file with only the private key.
  @_alwaysEmitIntoClient public var keyPath: ByteString {
    get { ByteString(raw: raw.field(0x6b65795061746800, 0x0000000000000007, "keyPath")) }
    set { raw.setField("keyPath", unlessEmpty: newValue.raw) }
  }
  /// The algorithm of the key, such as ECDSAP256, ED25519 or RSA4096.
  @_alwaysEmitIntoClient public var keyType: ByteString {
    get { ByteString(raw: raw.field(0x6b65795479706500, 0x0000000000000007, "keyType")) }
    set { raw.setField("keyType", unlessEmpty: newValue.raw) }
  }
  /// The longest lifetime that the signer may grant. Default: one day.
  @_alwaysEmitIntoClient public var maxExpirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6d61784578706972, 0x6174696f6e5365ff, "maxExpirationSeconds")) }
    set { raw.setField("maxExpirationSeconds", newValue?.raw) }
  }
  /// The signer that issues the certificate.
  @_alwaysEmitIntoClient public var signerName: ByteString {
    get { ByteString(raw: raw.field(0x7369676e65724e61, 0x6d6500000000000a, "signerName")) }
    set { raw.setField("signerName", unlessEmpty: newValue.raw) }
  }
  /// The numeric ID of the file's owner.
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
  /// Unverified values that are passed to the signer.
  @_alwaysEmitIntoClient public var userAnnotations: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x75736572416e6e6f, 0x746174696f6e730f, "userAnnotations")) }
    set { raw.setField("userAnnotations", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `observedGeneration: Int64` — The metadata.generation that the condition reflects.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct PodCondition: BuiltInView, ConditionFields, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// When the condition was last checked.
  @_alwaysEmitIntoClient public var lastProbeTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c61737450726f62, 0x6554696d6500000d, "lastProbeTime")) }
    set { raw.setField("lastProbeTime", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodDNSConfig`.
public struct PodDNSConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodDNSConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Up to three IP addresses of DNS servers, added to those of dnsPolicy.
  @_alwaysEmitIntoClient public var nameservers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573657276, 0x657273000000000b, "nameservers")) }
    set { raw.setField("nameservers", unlessEmpty: newValue.raw) }
  }
  /// Resolver options. They override those of dnsPolicy with the same name.
  @_alwaysEmitIntoClient public var options: ListView<PodDNSConfigOption> {
    get { ListView<PodDNSConfigOption>(raw: raw.field(0x6f7074696f6e7300, 0x0000000000000007, "options")) }
    set { raw.setField("options", unlessEmpty: newValue.raw) }
  }
  /// Search domains, added to those of dnsPolicy.
  @_alwaysEmitIntoClient public var searches: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7365617263686573, 0x0000000000000008, "searches")) }
    set { raw.setField("searches", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodDNSConfigOption`.
public struct PodDNSConfigOption: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodDNSConfigOption" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The option, such as ndots.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  /// The option's value, if it takes one.
  @_alwaysEmitIntoClient public var value: ByteString? {
    get { ByteString(ifPresent: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodExtendedResourceClaimStatus`.
public struct PodExtendedResourceClaimStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodExtendedResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Which request of the claim serves each container's extended resource.
  @_alwaysEmitIntoClient public var requestMappings: ListView<ContainerExtendedResourceRequest> {
    get { ListView<ContainerExtendedResourceRequest>(raw: raw.field(0x726571756573744d, 0x617070696e67730f, "requestMappings")) }
    set { raw.setField("requestMappings", unlessEmpty: newValue.raw) }
  }
  /// The name of the generated ResourceClaim.
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodIP`.
public struct PodIP: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodIP" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An IPv4 or IPv6 address.
  @_alwaysEmitIntoClient public var ip: ByteString {
    get { ByteString(raw: raw.field(0x6970000000000000, 0x0000000000000002, "ip")) }
    set { raw.setField("ip", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodOS`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The operating system: linux or windows.
public struct PodOS: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodOS" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodReadinessGate`.
public struct PodReadinessGate: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodReadinessGate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The type of a condition that must be True for the pod to be ready.
  @_alwaysEmitIntoClient public var conditionType: ByteString {
    get { ByteString(raw: raw.field(0x636f6e646974696f, 0x6e5479706500000d, "conditionType")) }
    set { raw.setField("conditionType", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodResourceClaim`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name by which containers refer to the claim.
public struct PodResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An existing ResourceClaim in the pod's namespace. Excludes resourceClaimTemplateName.
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue?.raw) }
  }
  /// A ResourceClaimTemplate from which a claim is created for this pod, and deleted with it.
  @_alwaysEmitIntoClient public var resourceClaimTemplateName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d5465ff, "resourceClaimTemplateName")) }
    set { raw.setField("resourceClaimTemplateName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodResourceClaimStatus`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the entry in spec.resourceClaims.
public struct PodResourceClaimStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodResourceClaimStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The generated ResourceClaim. Unset if none was needed.
  @_alwaysEmitIntoClient public var resourceClaimName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x436c61696d4e61ff, "resourceClaimName")) }
    set { raw.setField("resourceClaimName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodSchedulingGate`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — Identifies the gate for the controller that will remove it.
public struct PodSchedulingGate: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSchedulingGate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodSchedulingGroup`.
public struct PodSchedulingGroup: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSchedulingGroup" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The name of a PodGroup in the pod's namespace.
  @_alwaysEmitIntoClient public var podGroupName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x706f6447726f7570, 0x4e616d650000000c, "podGroupName")) }
    set { raw.setField("podGroupName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodSecurityContext`.
///
/// It shares these fields with other types:
///
/// - `appArmorProfile: AppArmorProfile?` — The AppArmor profile.
/// - `runAsGroup: Int64?` — The ID of the group as which the programs run.
/// - `runAsNonRoot: Bool?` — Whether containers are refused that would run as root.
/// - `runAsUser: Int64?` — The ID of the user as whom the programs run.
/// - `seLinuxOptions: SELinuxOptions?` — The SELinux context.
/// - `seccompProfile: SeccompProfile?` — Which system calls are allowed.
/// - `windowsOptions: WindowsSecurityContextOptions?` — Settings for containers on Windows.
public struct PodSecurityContext: BuiltInView, SecurityFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSecurityContext" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A group that owns the volumes, and to which the containers belong.
  @_alwaysEmitIntoClient public var fsGroup: Int64? {
    get { Int64(ifPresent: raw.field(0x667347726f757000, 0x0000000000000007, "fsGroup")) }
    set { raw.setField("fsGroup", newValue?.raw) }
  }
  /// When the owners of files in the volumes are changed.
  @_alwaysEmitIntoClient public var fsGroupChangePolicy: PodSecurityContextFsGroupChangePolicy? {
    get { PodSecurityContextFsGroupChangePolicy(ifPresent: raw.field(0x667347726f757043, 0x68616e6765506fff, "fsGroupChangePolicy")) }
    set { raw.setField("fsGroupChangePolicy", newValue?.raw) }
  }
  /// How volumes get the pod's SELinux label: MountOption, or Recursive to relabel every file.
  @_alwaysEmitIntoClient public var seLinuxChangePolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x73654c696e757843, 0x68616e6765506fff, "seLinuxChangePolicy")) }
    set { raw.setField("seLinuxChangePolicy", newValue?.raw) }
  }
  /// Further groups to which the containers belong.
  @_alwaysEmitIntoClient public var supplementalGroups: ListView<Int64> {
    get { ListView<Int64>(raw: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroups")) }
    set { raw.setField("supplementalGroups", unlessEmpty: newValue.raw) }
  }
  /// Whether the groups in the image's /etc/group count too: Merge (default) or Strict.
  @_alwaysEmitIntoClient public var supplementalGroupsPolicy: PodSecurityContextSupplementalGroupsPolicy? {
    get { PodSecurityContextSupplementalGroupsPolicy(ifPresent: raw.field(0x737570706c656d65, 0x6e74616c47726fff, "supplementalGroupsPolicy")) }
    set { raw.setField("supplementalGroupsPolicy", newValue?.raw) }
  }
  /// Settings of the kernel for the pod.
  @_alwaysEmitIntoClient public var sysctls: ListView<Sysctl> {
    get { ListView<Sysctl>(raw: raw.field(0x73797363746c7300, 0x0000000000000007, "sysctls")) }
    set { raw.setField("sysctls", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodSpec`.
public struct PodSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Seconds after which the pod is stopped, and counts as failed.
  @_alwaysEmitIntoClient public var activeDeadlineSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6163746976654465, 0x61646c696e6553ff, "activeDeadlineSeconds")) }
    set { raw.setField("activeDeadlineSeconds", newValue?.raw) }
  }
  /// Rules for the choice of the node: near or far from other pods, or on certain nodes.
  @_alwaysEmitIntoClient public var affinity: Affinity? {
    get { Affinity(ifPresent: raw.field(0x616666696e697479, 0x0000000000000008, "affinity")) }
    set { raw.setField("affinity", newValue?.raw) }
  }
  /// Whether containers get a token of the service account.
  @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? {
    get { Bool(ifPresent: raw.field(0x6175746f6d6f756e, 0x74536572766963ff, "automountServiceAccountToken")) }
    set { raw.setField("automountServiceAccountToken", newValue?.raw) }
  }
  /// The containers that run side by side. There has to be one at least.
  @_alwaysEmitIntoClient public var containers: ListView<Container> {
    get { ListView<Container>(raw: raw.field(0x636f6e7461696e65, 0x727300000000000a, "containers")) }
    set { raw.setField("containers", unlessEmpty: newValue.raw) }
  }
  /// Name servers and search domains in addition to those of dnsPolicy.
  @_alwaysEmitIntoClient public var dnsConfig: PodDNSConfig? {
    get { PodDNSConfig(ifPresent: raw.field(0x646e73436f6e6669, 0x6700000000000009, "dnsConfig")) }
    set { raw.setField("dnsConfig", newValue?.raw) }
  }
  /// Where the containers look up names.
  @_alwaysEmitIntoClient public var dnsPolicy: PodDnsPolicy {
    get { PodDnsPolicy(raw: raw.field(0x646e73506f6c6963, 0x7900000000000009, "dnsPolicy")) }
    set { raw.setField("dnsPolicy", unlessEmpty: newValue.raw) }
  }
  /// Whether containers get variables with the addresses of services.
  @_alwaysEmitIntoClient public var enableServiceLinks: Bool? {
    get { Bool(ifPresent: raw.field(0x656e61626c655365, 0x72766963654c69ff, "enableServiceLinks")) }
    set { raw.setField("enableServiceLinks", newValue?.raw) }
  }
  /// Containers that were added to the running pod, for debugging.
  @_alwaysEmitIntoClient public var ephemeralContainers: ListView<EphemeralContainer> {
    get { ListView<EphemeralContainer>(raw: raw.field(0x657068656d657261, 0x6c436f6e746169ff, "ephemeralContainers")) }
    set { raw.setField("ephemeralContainers", unlessEmpty: newValue.raw) }
  }
  /// The controllers that take part in the pod's eviction.
  @_alwaysEmitIntoClient public var evictionResponders: ListView<EvictionResponder> {
    get { ListView<EvictionResponder>(raw: raw.field(0x6576696374696f6e, 0x526573706f6e64ff, "evictionResponders")) }
    set { raw.setField("evictionResponders", unlessEmpty: newValue.raw) }
  }
  /// Names and addresses for the file /etc/hosts of the containers.
  @_alwaysEmitIntoClient public var hostAliases: ListView<HostAlias> {
    get { ListView<HostAlias>(raw: raw.field(0x686f7374416c6961, 0x736573000000000b, "hostAliases")) }
    set { raw.setField("hostAliases", unlessEmpty: newValue.raw) }
  }
  /// Whether the pod shares the node's interprocess communication.
  @_alwaysEmitIntoClient public var hostIPC: Bool {
    get { Bool(raw: raw.field(0x686f737449504300, 0x0000000000000007, "hostIPC")) }
    set { raw.setField("hostIPC", unlessEmpty: newValue.raw) }
  }
  /// Whether the pod uses the node's network, with its address and ports.
  @_alwaysEmitIntoClient public var hostNetwork: Bool {
    get { Bool(raw: raw.field(0x686f73744e657477, 0x6f726b000000000b, "hostNetwork")) }
    set { raw.setField("hostNetwork", unlessEmpty: newValue.raw) }
  }
  /// Whether the pod sees the processes of the node.
  @_alwaysEmitIntoClient public var hostPID: Bool {
    get { Bool(raw: raw.field(0x686f737450494400, 0x0000000000000007, "hostPID")) }
    set { raw.setField("hostPID", unlessEmpty: newValue.raw) }
  }
  /// Whether users in the pod are the same as on the node.
  @_alwaysEmitIntoClient public var hostUsers: Bool? {
    get { Bool(ifPresent: raw.field(0x686f737455736572, 0x7300000000000009, "hostUsers")) }
    set { raw.setField("hostUsers", newValue?.raw) }
  }
  /// The host name of the pod. By default it is the pod's name.
  @_alwaysEmitIntoClient public var hostname: ByteString {
    get { ByteString(raw: raw.field(0x686f73746e616d65, 0x0000000000000008, "hostname")) }
    set { raw.setField("hostname", unlessEmpty: newValue.raw) }
  }
  /// The exact hostname that the pod sees, in place of one made from hostname and subdomain. It adds no DNS record.
  @_alwaysEmitIntoClient public var hostnameOverride: ByteString? {
    get { ByteString(ifPresent: raw.field(0x686f73746e616d65, 0x4f766572726964ff, "hostnameOverride")) }
    set { raw.setField("hostnameOverride", newValue?.raw) }
  }
  /// Secrets with registry credentials from which images are pulled.
  @_alwaysEmitIntoClient public var imagePullSecrets: ListView<LocalObjectReference> {
    get { ListView<LocalObjectReference>(raw: raw.field(0x696d61676550756c, 0x6c536563726574ff, "imagePullSecrets")) }
    set { raw.setField("imagePullSecrets", unlessEmpty: newValue.raw) }
  }
  /// Containers that run before the others, one after the other.
  @_alwaysEmitIntoClient public var initContainers: ListView<Container> {
    get { ListView<Container>(raw: raw.field(0x696e6974436f6e74, 0x61696e657273000e, "initContainers")) }
    set { raw.setField("initContainers", unlessEmpty: newValue.raw) }
  }
  /// The node on which the pod runs. The scheduler sets it.
  @_alwaysEmitIntoClient public var nodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f64654e616d65, 0x0000000000000008, "nodeName")) }
    set { raw.setField("nodeName", unlessEmpty: newValue.raw) }
  }
  /// Labels that the node must have.
  @_alwaysEmitIntoClient public var nodeSelector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6e6f646553656c65, 0x63746f720000000c, "nodeSelector")) }
    set { raw.setField("nodeSelector", unlessEmpty: newValue.raw) }
  }
  /// The operating system that the containers need.
  @_alwaysEmitIntoClient public var os: PodOS? {
    get { PodOS(ifPresent: raw.field(0x6f73000000000000, 0x0000000000000002, "os")) }
    set { raw.setField("os", newValue?.raw) }
  }
  /// Resources that the runtime needs for the pod besides its containers. Admission copies them from the RuntimeClass.
  @_alwaysEmitIntoClient public var overhead: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6f76657268656164, 0x0000000000000008, "overhead")) }
    set { raw.setField("overhead", unlessEmpty: newValue.raw) }
  }
  /// Whether pods of lower priority may have to make room for this one.
  @_alwaysEmitIntoClient public var preemptionPolicy: PodPreemptionPolicy? {
    get { PodPreemptionPolicy(ifPresent: raw.field(0x707265656d707469, 0x6f6e506f6c6963ff, "preemptionPolicy")) }
    set { raw.setField("preemptionPolicy", newValue?.raw) }
  }
  /// The priority as a number, which comes from the priority class.
  @_alwaysEmitIntoClient public var priority: Int64? {
    get { Int64(ifPresent: raw.field(0x7072696f72697479, 0x0000000000000008, "priority")) }
    set { raw.setField("priority", newValue?.raw) }
  }
  /// The PriorityClass of the pod.
  @_alwaysEmitIntoClient public var priorityClassName: ByteString {
    get { ByteString(raw: raw.field(0x7072696f72697479, 0x436c6173734e61ff, "priorityClassName")) }
    set { raw.setField("priorityClassName", unlessEmpty: newValue.raw) }
  }
  /// Further conditions that must be true before the pod counts as ready.
  @_alwaysEmitIntoClient public var readinessGates: ListView<PodReadinessGate> {
    get { ListView<PodReadinessGate>(raw: raw.field(0x72656164696e6573, 0x734761746573000e, "readinessGates")) }
    set { raw.setField("readinessGates", unlessEmpty: newValue.raw) }
  }
  /// ResourceClaims that must be allocated before the pod starts. Containers refer to them by name.
  @_alwaysEmitIntoClient public var resourceClaims: ListView<PodResourceClaim> {
    get { ListView<PodResourceClaim>(raw: raw.field(0x7265736f75726365, 0x436c61696d73000e, "resourceClaims")) }
    set { raw.setField("resourceClaims", unlessEmpty: newValue.raw) }
  }
  /// CPU and memory for the pod as a whole.
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  /// Whether containers are restarted when they exit.
  @_alwaysEmitIntoClient public var restartPolicy: PodRestartPolicy {
    get { PodRestartPolicy(raw: raw.field(0x7265737461727450, 0x6f6c69637900000d, "restartPolicy")) }
    set { raw.setField("restartPolicy", unlessEmpty: newValue.raw) }
  }
  /// The RuntimeClass that says how containers are run.
  @_alwaysEmitIntoClient public var runtimeClassName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x72756e74696d6543, 0x6c6173734e616dff, "runtimeClassName")) }
    set { raw.setField("runtimeClassName", newValue?.raw) }
  }
  /// The scheduler that chooses the node.
  @_alwaysEmitIntoClient public var schedulerName: ByteString {
    get { ByteString(raw: raw.field(0x7363686564756c65, 0x724e616d6500000d, "schedulerName")) }
    set { raw.setField("schedulerName", unlessEmpty: newValue.raw) }
  }
  /// The pod waits for a node until this list is empty.
  @_alwaysEmitIntoClient public var schedulingGates: ListView<PodSchedulingGate> {
    get { ListView<PodSchedulingGate>(raw: raw.field(0x7363686564756c69, 0x6e6747617465730f, "schedulingGates")) }
    set { raw.setField("schedulingGates", unlessEmpty: newValue.raw) }
  }
  /// The group of pods that the scheduler places together with this one.
  @_alwaysEmitIntoClient public var schedulingGroup: PodSchedulingGroup? {
    get { PodSchedulingGroup(ifPresent: raw.field(0x7363686564756c69, 0x6e6747726f75700f, "schedulingGroup")) }
    set { raw.setField("schedulingGroup", newValue?.raw) }
  }
  /// Users, groups and privileges for all containers of the pod.
  @_alwaysEmitIntoClient public var securityContext: PodSecurityContext? {
    get { PodSecurityContext(ifPresent: raw.field(0x7365637572697479, 0x436f6e746578740f, "securityContext")) }
    set { raw.setField("securityContext", newValue?.raw) }
  }
  /// An older name of serviceAccountName.
  @_alwaysEmitIntoClient public var serviceAccount: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e74000e, "serviceAccount")) }
    set { raw.setField("serviceAccount", unlessEmpty: newValue.raw) }
  }
  /// The ServiceAccount as which the pod uses the API.
  @_alwaysEmitIntoClient public var serviceAccountName: ByteString {
    get { ByteString(raw: raw.field(0x7365727669636541, 0x63636f756e744eff, "serviceAccountName")) }
    set { raw.setField("serviceAccountName", unlessEmpty: newValue.raw) }
  }
  /// Whether the host name includes the domain.
  @_alwaysEmitIntoClient public var setHostnameAsFQDN: Bool? {
    get { Bool(ifPresent: raw.field(0x736574486f73746e, 0x616d6541734651ff, "setHostnameAsFQDN")) }
    set { raw.setField("setHostnameAsFQDN", newValue?.raw) }
  }
  /// Whether the containers see one another's processes.
  @_alwaysEmitIntoClient public var shareProcessNamespace: Bool? {
    get { Bool(ifPresent: raw.field(0x736861726550726f, 0x636573734e616dff, "shareProcessNamespace")) }
    set { raw.setField("shareProcessNamespace", newValue?.raw) }
  }
  /// The domain of the pod below that of its namespace.
  @_alwaysEmitIntoClient public var subdomain: ByteString {
    get { ByteString(raw: raw.field(0x737562646f6d6169, 0x6e00000000000009, "subdomain")) }
    set { raw.setField("subdomain", unlessEmpty: newValue.raw) }
  }
  /// Seconds that containers have to end before they are killed.
  @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696f6e47726163ff, "terminationGracePeriodSeconds")) }
    set { raw.setField("terminationGracePeriodSeconds", newValue?.raw) }
  }
  /// Taints of nodes that do not keep the pod away.
  @_alwaysEmitIntoClient public var tolerations: ListView<Toleration> {
    get { ListView<Toleration>(raw: raw.field(0x746f6c6572617469, 0x6f6e73000000000b, "tolerations")) }
    set { raw.setField("tolerations", unlessEmpty: newValue.raw) }
  }
  /// How the pods are spread over zones or nodes.
  @_alwaysEmitIntoClient public var topologySpreadConstraints: ListView<TopologySpreadConstraint> {
    get { ListView<TopologySpreadConstraint>(raw: raw.field(0x746f706f6c6f6779, 0x53707265616443ff, "topologySpreadConstraints")) }
    set { raw.setField("topologySpreadConstraints", unlessEmpty: newValue.raw) }
  }
  /// Storage that containers of the pod can mount.
  @_alwaysEmitIntoClient public var volumes: ListView<Volume> {
    get { ListView<Volume>(raw: raw.field(0x766f6c756d657300, 0x0000000000000007, "volumes")) }
    set { raw.setField("volumes", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodStatus`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString` — Why the pod is in this state, for people.
/// - `observedGeneration: Int64` — The metadata.generation that this status reflects.
/// - `reason: ByteString` — Why the pod is in this state, in one word.
public struct PodStatus: BuiltInView, HasMessage, HasReason, HasObservedGeneration {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The total requests that the node has admitted for the pod.
  @_alwaysEmitIntoClient public var allocatedResources: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x616c6c6f63617465, 0x645265736f7572ff, "allocatedResources")) }
    set { raw.setField("allocatedResources", unlessEmpty: newValue.raw) }
  }
  /// What is true of the pod: whether it has a node, is initialized, and is ready.
  @_alwaysEmitIntoClient public var conditions: ListView<PodCondition> {
    get { ListView<PodCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
  /// The state of each container.
  @_alwaysEmitIntoClient public var containerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x636f6e7461696e65, 0x72537461747573ff, "containerStatuses")) }
    set { raw.setField("containerStatuses", unlessEmpty: newValue.raw) }
  }
  /// The state of each container that was added later.
  @_alwaysEmitIntoClient public var ephemeralContainerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x657068656d657261, 0x6c436f6e746169ff, "ephemeralContainerStatuses")) }
    set { raw.setField("ephemeralContainerStatuses", unlessEmpty: newValue.raw) }
  }
  /// The ResourceClaim that the scheduler created for the pod's extended resources.
  @_alwaysEmitIntoClient public var extendedResourceClaimStatus: PodExtendedResourceClaimStatus? {
    get { PodExtendedResourceClaimStatus(ifPresent: raw.field(0x657874656e646564, 0x5265736f757263ff, "extendedResourceClaimStatus")) }
    set { raw.setField("extendedResourceClaimStatus", newValue?.raw) }
  }
  /// The address of the node.
  @_alwaysEmitIntoClient public var hostIP: ByteString {
    get { ByteString(raw: raw.field(0x686f737449500000, 0x0000000000000006, "hostIP")) }
    set { raw.setField("hostIP", unlessEmpty: newValue.raw) }
  }
  /// The node's IP addresses, one for each IP family.
  @_alwaysEmitIntoClient public var hostIPs: ListView<HostIP> {
    get { ListView<HostIP>(raw: raw.field(0x686f737449507300, 0x0000000000000007, "hostIPs")) }
    set { raw.setField("hostIPs", unlessEmpty: newValue.raw) }
  }
  /// The state of each init container.
  @_alwaysEmitIntoClient public var initContainerStatuses: ListView<ContainerStatus> {
    get { ListView<ContainerStatus>(raw: raw.field(0x696e6974436f6e74, 0x61696e65725374ff, "initContainerStatuses")) }
    set { raw.setField("initContainerStatuses", unlessEmpty: newValue.raw) }
  }
  /// The node resources, such as CPU and memory, that the pod got through claims.
  @_alwaysEmitIntoClient public var nodeAllocatableResourceClaimStatuses: ListView<NodeAllocatableResourceClaimStatus> {
    get { ListView<NodeAllocatableResourceClaimStatus>(raw: raw.field(0x6e6f6465416c6c6f, 0x63617461626c65ff, "nodeAllocatableResourceClaimStatuses")) }
    set { raw.setField("nodeAllocatableResourceClaimStatuses", unlessEmpty: newValue.raw) }
  }
  /// The node on which the scheduler expects to place the pod, for example after preemption.
  @_alwaysEmitIntoClient public var nominatedNodeName: ByteString {
    get { ByteString(raw: raw.field(0x6e6f6d696e617465, 0x644e6f64654e61ff, "nominatedNodeName")) }
    set { raw.setField("nominatedNodeName", unlessEmpty: newValue.raw) }
  }
  /// The lifecycle phase: Pending, Running, Succeeded, Failed or Unknown.
  @_alwaysEmitIntoClient public var phase: PodPhase {
    get { PodPhase(raw: raw.field(0x7068617365000000, 0x0000000000000005, "phase")) }
    set { raw.setField("phase", unlessEmpty: newValue.raw) }
  }
  /// The address of the pod.
  @_alwaysEmitIntoClient public var podIP: ByteString {
    get { ByteString(raw: raw.field(0x706f644950000000, 0x0000000000000005, "podIP")) }
    set { raw.setField("podIP", unlessEmpty: newValue.raw) }
  }
  /// The addresses of the pod, at most one for each IP family.
  @_alwaysEmitIntoClient public var podIPs: ListView<PodIP> {
    get { ListView<PodIP>(raw: raw.field(0x706f644950730000, 0x0000000000000006, "podIPs")) }
    set { raw.setField("podIPs", unlessEmpty: newValue.raw) }
  }
  /// How early the pod is stopped when its node runs out of memory.
  @_alwaysEmitIntoClient public var qosClass: PodQosClass {
    get { PodQosClass(raw: raw.field(0x716f73436c617373, 0x0000000000000008, "qosClass")) }
    set { raw.setField("qosClass", unlessEmpty: newValue.raw) }
  }
  /// Deprecated in favour of the conditions PodResizePending and PodResizeInProgress.
  @_alwaysEmitIntoClient public var resize: ByteString {
    get { ByteString(raw: raw.field(0x726573697a650000, 0x0000000000000006, "resize")) }
    set { raw.setField("resize", unlessEmpty: newValue.raw) }
  }
  /// The ResourceClaims that were created from templates for the pod.
  @_alwaysEmitIntoClient public var resourceClaimStatuses: ListView<PodResourceClaimStatus> {
    get { ListView<PodResourceClaimStatus>(raw: raw.field(0x7265736f75726365, 0x436c61696d5374ff, "resourceClaimStatuses")) }
    set { raw.setField("resourceClaimStatuses", unlessEmpty: newValue.raw) }
  }
  /// The pod-level requests and limits that are in effect.
  @_alwaysEmitIntoClient public var resources: ResourceRequirements? {
    get { ResourceRequirements(ifPresent: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue?.raw) }
  }
  /// When the node accepted the pod.
  @_alwaysEmitIntoClient public var startTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x737461727454696d, 0x6500000000000009, "startTime")) }
    set { raw.setField("startTime", newValue?.raw) }
  }
  /// The health of the pod's volumes, as the node reports it.
  @_alwaysEmitIntoClient public var volumeHealth: ListView<PodVolumeHealth> {
    get { ListView<PodVolumeHealth>(raw: raw.field(0x766f6c756d654865, 0x616c74680000000c, "volumeHealth")) }
    set { raw.setField("volumeHealth", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodTemplate`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
/// - `template: PodTemplateSpec`
public struct PodTemplate: BuiltInView, KindFields, MetadataFields, HasTemplate {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodTemplate" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The pods that are made from this object.
///
/// It shares these fields with other types:
///
/// - `metadata: ObjectMeta` — Labels and annotations of the pods.
public struct PodTemplateSpec: BuiltInView, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodTemplateSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What is to run in the pods, and how.
  @_alwaysEmitIntoClient public var spec: PodSpec {
    get { PodSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PortStatus`.
///
/// It shares these fields with other types:
///
/// - `port: Int64` — The port number.
public struct PortStatus: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PortStatus" }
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

/// The Kubernetes type `io.k8s.api.core.v1.PortworxVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
public struct PortworxVolumeSource: BuiltInView, MountFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PortworxVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The volume's ID in the storage system.
  @_alwaysEmitIntoClient public var volumeID: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654944, 0x0000000000000008, "volumeID")) }
    set { raw.setField("volumeID", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PreferredSchedulingTerm`.
public struct PreferredSchedulingTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PreferredSchedulingTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The nodes that get the weight.
  @_alwaysEmitIntoClient public var preference: NodeSelectorTerm {
    get { NodeSelectorTerm(raw: raw.field(0x707265666572656e, 0x636500000000000a, "preference")) }
    set { raw.setField("preference", newValue.raw) }
  }
  /// The score of a matching node, from 1 to 100.
  @_alwaysEmitIntoClient public var weight: Int64 {
    get { Int64(raw: raw.field(0x7765696768740000, 0x0000000000000006, "weight")) }
    set { raw.setField("weight", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Probe`.
public struct Probe: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Probe" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A command in the container. It succeeds with the exit code 0.
  @_alwaysEmitIntoClient public var exec: ExecAction? {
    get { ExecAction(ifPresent: raw.field(0x6578656300000000, 0x0000000000000004, "exec")) }
    set { raw.setField("exec", newValue?.raw) }
  }
  /// Failures in a row after which the check counts as failed.
  @_alwaysEmitIntoClient public var failureThreshold: Int64 {
    get { Int64(raw: raw.field(0x6661696c75726554, 0x68726573686f6cff, "failureThreshold")) }
    set { raw.setField("failureThreshold", unlessEmpty: newValue.raw) }
  }
  /// A call of the gRPC health service.
  @_alwaysEmitIntoClient public var grpc: GRPCAction? {
    get { GRPCAction(ifPresent: raw.field(0x6772706300000000, 0x0000000000000004, "grpc")) }
    set { raw.setField("grpc", newValue?.raw) }
  }
  /// An HTTP request. It succeeds with a status from 200 to 399.
  @_alwaysEmitIntoClient public var httpGet: HTTPGetAction? {
    get { HTTPGetAction(ifPresent: raw.field(0x6874747047657400, 0x0000000000000007, "httpGet")) }
    set { raw.setField("httpGet", newValue?.raw) }
  }
  /// Seconds between the start of the container and the first check.
  @_alwaysEmitIntoClient public var initialDelaySeconds: Int64 {
    get { Int64(raw: raw.field(0x696e697469616c44, 0x656c6179536563ff, "initialDelaySeconds")) }
    set { raw.setField("initialDelaySeconds", unlessEmpty: newValue.raw) }
  }
  /// Seconds between two checks.
  @_alwaysEmitIntoClient public var periodSeconds: Int64 {
    get { Int64(raw: raw.field(0x706572696f645365, 0x636f6e647300000d, "periodSeconds")) }
    set { raw.setField("periodSeconds", unlessEmpty: newValue.raw) }
  }
  /// Successes in a row after which the check counts as passed again.
  @_alwaysEmitIntoClient public var successThreshold: Int64 {
    get { Int64(raw: raw.field(0x7375636365737354, 0x68726573686f6cff, "successThreshold")) }
    set { raw.setField("successThreshold", unlessEmpty: newValue.raw) }
  }
  /// A connection to a port.
  @_alwaysEmitIntoClient public var tcpSocket: TCPSocketAction? {
    get { TCPSocketAction(ifPresent: raw.field(0x746370536f636b65, 0x7400000000000009, "tcpSocket")) }
    set { raw.setField("tcpSocket", newValue?.raw) }
  }
  /// Seconds that the container has to end when the check has failed.
  @_alwaysEmitIntoClient public var terminationGracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x7465726d696e6174, 0x696f6e47726163ff, "terminationGracePeriodSeconds")) }
    set { raw.setField("terminationGracePeriodSeconds", newValue?.raw) }
  }
  /// Seconds after which a check without a response has failed.
  @_alwaysEmitIntoClient public var timeoutSeconds: Int64 {
    get { Int64(raw: raw.field(0x74696d656f757453, 0x65636f6e6473000e, "timeoutSeconds")) }
    set { raw.setField("timeoutSeconds", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ProjectedVolumeSource`.
public struct ProjectedVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ProjectedVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The permissions of files that have no mode, from 0 to 0777. Default: 0644.
  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  /// The numeric ID of the owner of the files that name none.
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  /// The sources whose files appear together in the volume.
  @_alwaysEmitIntoClient public var sources: ListView<VolumeProjection> {
    get { ListView<VolumeProjection>(raw: raw.field(0x736f757263657300, 0x0000000000000007, "sources")) }
    set { raw.setField("sources", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.QuobyteVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString` — The group as which the volume is accessed.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `user: ByteString` — The user as whom the volume is accessed.
public struct QuobyteVolumeSource: BuiltInView, HasReadOnly, HasGroup, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.QuobyteVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The Quobyte registries, as HOST:PORT separated by commas.
  @_alwaysEmitIntoClient public var registry: ByteString {
    get { ByteString(raw: raw.field(0x7265676973747279, 0x0000000000000008, "registry")) }
    set { raw.setField("registry", newValue.raw) }
  }
  /// The tenant that owns the volume.
  @_alwaysEmitIntoClient public var tenant: ByteString {
    get { ByteString(raw: raw.field(0x74656e616e740000, 0x0000000000000006, "tenant")) }
    set { raw.setField("tenant", unlessEmpty: newValue.raw) }
  }
  /// The name of the Quobyte volume.
  @_alwaysEmitIntoClient public var volume: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d650000, 0x0000000000000006, "volume")) }
    set { raw.setField("volume", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.RBDPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `image: ByteString`
/// - `keyring: ByteString`
/// - `monitors: ListView<ByteString>`
/// - `pool: ByteString`
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `user: ByteString`
public struct RBDPersistentVolumeSource: BuiltInView, RBDFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.RBDPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.RBDVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `image: ByteString` — The name of the RADOS image.
/// - `keyring: ByteString` — The keyring file on the node. Default: /etc/ceph/keyring.
/// - `monitors: ListView<ByteString>` — The addresses of the Ceph monitors.
/// - `pool: ByteString` — The RADOS pool. Default: rbd.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
/// - `user: ByteString` — The Ceph user. Default: admin.
public struct RBDVolumeSource: BuiltInView, RBDFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.RBDVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ReplicationController`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ReplicationController: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationController" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ReplicationControllerSpec {
    get { ReplicationControllerSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ReplicationControllerStatus {
    get { ReplicationControllerStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ReplicationControllerCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
/// - `status: ByteString` — Whether the condition holds: True, False or Unknown.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct ReplicationControllerCondition: BuiltInView, ConditionFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationControllerCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ReplicationControllerSpec`.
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

/// The Kubernetes type `io.k8s.api.core.v1.ReplicationControllerStatus`.
///
/// It shares these fields with other types:
///
/// - `availableReplicas: Int64`
/// - `fullyLabeledReplicas: Int64`
/// - `observedGeneration: Int64`
/// - `readyReplicas: Int64`
/// - `replicas: Int64`
public struct ReplicationControllerStatus: BuiltInView, ReplicaStatusFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ReplicationControllerStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<ReplicationControllerCondition> {
    get { ListView<ReplicationControllerCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceClaim`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of an entry in the pod's resourceClaims.
public struct CoreV1ResourceClaim: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceClaim" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The one request of the claim that the container gets. If empty, it gets all.
  @_alwaysEmitIntoClient public var request: ByteString {
    get { ByteString(raw: raw.field(0x7265717565737400, 0x0000000000000007, "request")) }
    set { raw.setField("request", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceFieldSelector`.
public struct ResourceFieldSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceFieldSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The container whose resources are read. Required in a volume.
  @_alwaysEmitIntoClient public var containerName: ByteString {
    get { ByteString(raw: raw.field(0x636f6e7461696e65, 0x724e616d6500000d, "containerName")) }
    set { raw.setField("containerName", unlessEmpty: newValue.raw) }
  }
  /// The unit of the result, such as 1m or 1Mi. Default: 1.
  @_alwaysEmitIntoClient public var divisor: Value? {
    get { Value(ifPresent: raw.field(0x64697669736f7200, 0x0000000000000007, "divisor")) }
    set { raw.setField("divisor", newValue?.raw) }
  }
  /// The request or limit, such as limits.cpu or requests.memory.
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceHealth`.
public struct ResourceHealth: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceHealth" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Healthy, Unhealthy or Unknown.
  @_alwaysEmitIntoClient public var health: ByteString {
    get { ByteString(raw: raw.field(0x6865616c74680000, 0x0000000000000006, "health")) }
    set { raw.setField("health", unlessEmpty: newValue.raw) }
  }
  /// The driver's explanation of the health.
  @_alwaysEmitIntoClient public var message: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6d65737361676500, 0x0000000000000007, "message")) }
    set { raw.setField("message", newValue?.raw) }
  }
  /// The ID of the device.
  @_alwaysEmitIntoClient public var resourceID: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x494400000000000a, "resourceID")) }
    set { raw.setField("resourceID", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceQuota`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct ResourceQuota: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceQuota" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: ResourceQuotaSpec {
    get { ResourceQuotaSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ResourceQuotaStatus {
    get { ResourceQuotaStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceQuotaSpec`.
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

/// The Kubernetes type `io.k8s.api.core.v1.ResourceQuotaStatus`.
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

/// The Kubernetes type `io.k8s.api.core.v1.ResourceRequirements`.
public struct ResourceRequirements: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceRequirements" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Entries of the pod's resourceClaims that the container uses.
  @_alwaysEmitIntoClient public var claims: ListView<CoreV1ResourceClaim> {
    get { ListView<CoreV1ResourceClaim>(raw: raw.field(0x636c61696d730000, 0x0000000000000006, "claims")) }
    set { raw.setField("claims", unlessEmpty: newValue.raw) }
  }
  /// The most that may be used.
  @_alwaysEmitIntoClient public var limits: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
  /// What the scheduler reserves on the node. By default the same as the limits.
  @_alwaysEmitIntoClient public var requests: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ResourceStatus`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The resource's name, or claim:CLAIM/REQUEST for a claim.
public struct ResourceStatus: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ResourceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The health of each device.
  @_alwaysEmitIntoClient public var resources: ListView<ResourceHealth> {
    get { ListView<ResourceHealth>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SELinuxOptions`.
///
/// It shares these fields with other types:
///
/// - `user: ByteString` — The user part of the SELinux label.
public struct SELinuxOptions: BuiltInView, HasUser {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SELinuxOptions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The level part of the SELinux label, such as s0:c1,c2.
  @_alwaysEmitIntoClient public var level: ByteString {
    get { ByteString(raw: raw.field(0x6c6576656c000000, 0x0000000000000005, "level")) }
    set { raw.setField("level", unlessEmpty: newValue.raw) }
  }
  /// The role part of the SELinux label.
  @_alwaysEmitIntoClient public var role: ByteString {
    get { ByteString(raw: raw.field(0x726f6c6500000000, 0x0000000000000004, "role")) }
    set { raw.setField("role", unlessEmpty: newValue.raw) }
  }
  /// The type part of the SELinux label.
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ScaleIOPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `gateway: ByteString`
/// - `protectionDomain: ByteString`
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `sslEnabled: Bool`
/// - `storageMode: ByteString`
/// - `storagePool: ByteString`
/// - `system: ByteString`
/// - `volumeName: ByteString`
public struct ScaleIOPersistentVolumeSource: BuiltInView, ScaleIOFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScaleIOPersistentVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var secretRef: SecretReference? {
    get { SecretReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ScaleIOVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `gateway: ByteString` — The address of the API gateway.
/// - `protectionDomain: ByteString` — The name of the protection domain.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
/// - `sslEnabled: Bool` — Whether the connection to the gateway uses TLS.
/// - `storageMode: ByteString` — ThinProvisioned (default) or ThickProvisioned.
/// - `storagePool: ByteString` — The storage pool in the protection domain.
/// - `system: ByteString` — The name of the storage system.
/// - `volumeName: ByteString` — The volume's name in the storage system.
public struct ScaleIOVolumeSource: BuiltInView, ScaleIOFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScaleIOVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.ScopeSelector`.
public struct ScopeSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ScopeSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchExpressions: ListView<ScopedResourceSelectorRequirement> {
    get { ListView<ScopedResourceSelectorRequirement>(raw: raw.field(0x6d61746368457870, 0x72657373696f6eff, "matchExpressions")) }
    set { raw.setField("matchExpressions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ScopedResourceSelectorRequirement`.
///
/// It shares these fields with other types:
///
/// - `values: ListView<ByteString>`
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

/// The Kubernetes type `io.k8s.api.core.v1.SeccompProfile`.
public struct SeccompProfile: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SeccompProfile" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The profile's path, relative to the kubelet's seccomp directory. Only for the type Localhost.
  @_alwaysEmitIntoClient public var localhostProfile: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f63616c686f73, 0x7450726f66696cff, "localhostProfile")) }
    set { raw.setField("localhostProfile", newValue?.raw) }
  }
  /// RuntimeDefault, Localhost or Unconfined.
  @_alwaysEmitIntoClient public var type: ProfileType {
    get { ProfileType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

/// Passwords, keys and other secrets, as names with their values.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the Secret.
public struct Secret: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Secret" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The values in base64.
  @_alwaysEmitIntoClient public var data: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6461746100000000, 0x0000000000000004, "data")) }
    set { raw.setField("data", unlessEmpty: newValue.raw) }
  }
  /// Whether the values can no longer be changed.
  @_alwaysEmitIntoClient public var immutable: Bool? {
    get { Bool(ifPresent: raw.field(0x696d6d757461626c, 0x6500000000000009, "immutable")) }
    set { raw.setField("immutable", newValue?.raw) }
  }
  /// Values as plain text. The server moves them to data.
  @_alwaysEmitIntoClient public var stringData: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x737472696e674461, 0x746100000000000a, "stringData")) }
    set { raw.setField("stringData", unlessEmpty: newValue.raw) }
  }
  /// What the Secret is for. Some types need certain entries.
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecretEnvSource`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of a Secret in the pod's namespace.
/// - `optional: Bool?` — Whether the pod starts although the Secret is missing.
public struct SecretEnvSource: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretEnvSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecretKeySelector`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The name of the entry.
/// - `name: ByteString` — The name of the Secret.
/// - `optional: Bool?` — Whether the pod starts although the entry is missing.
public struct SecretKeySelector: BuiltInView, HasName, HasKey, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretKeySelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecretProjection`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of a Secret in the pod's namespace.
/// - `optional: Bool?` — Whether the pod starts although the Secret is missing.
public struct SecretProjection: BuiltInView, HasName, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The keys to project, with their paths. Default: every key, under its own name.
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecretReference`.
///
/// It shares these fields with other types:
///
/// - `namespace: ByteString`
public struct SecretReference: BuiltInView, HasNamespace {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecretVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `optional: Bool?` — Whether the pod starts although the Secret is missing.
public struct SecretVolumeSource: BuiltInView, HasOptional {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecretVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The permissions of the files.
  @_alwaysEmitIntoClient public var defaultMode: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c744d, 0x6f6465000000000b, "defaultMode")) }
    set { raw.setField("defaultMode", newValue?.raw) }
  }
  /// The numeric ID of the owner of the files that name none.
  @_alwaysEmitIntoClient public var defaultUser: Int64? {
    get { Int64(ifPresent: raw.field(0x64656661756c7455, 0x736572000000000b, "defaultUser")) }
    set { raw.setField("defaultUser", newValue?.raw) }
  }
  /// The entries that become files, and their paths. By default all do.
  @_alwaysEmitIntoClient public var items: ListView<KeyToPath> {
    get { ListView<KeyToPath>(raw: raw.field(0x6974656d73000000, 0x0000000000000005, "items")) }
    set { raw.setField("items", unlessEmpty: newValue.raw) }
  }
  /// The name of the Secret.
  @_alwaysEmitIntoClient public var secretName: ByteString {
    get { ByteString(raw: raw.field(0x7365637265744e61, 0x6d6500000000000a, "secretName")) }
    set { raw.setField("secretName", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SecurityContext`.
///
/// It shares these fields with other types:
///
/// - `appArmorProfile: AppArmorProfile?` — The AppArmor profile.
/// - `runAsGroup: Int64?` — The ID of the group as which the program runs.
/// - `runAsNonRoot: Bool?` — Whether the container is refused if it would run as root.
/// - `runAsUser: Int64?` — The ID of the user as whom the program runs.
/// - `seLinuxOptions: SELinuxOptions?` — The SELinux context.
/// - `seccompProfile: SeccompProfile?` — Which system calls are allowed.
/// - `windowsOptions: WindowsSecurityContextOptions?` — Settings for containers on Windows.
public struct SecurityContext: BuiltInView, SecurityFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SecurityContext" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether a process may get more privileges than the one that started it.
  @_alwaysEmitIntoClient public var allowPrivilegeEscalation: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f77507269, 0x76696c65676545ff, "allowPrivilegeEscalation")) }
    set { raw.setField("allowPrivilegeEscalation", newValue?.raw) }
  }
  /// Linux capabilities to add or drop.
  @_alwaysEmitIntoClient public var capabilities: Capabilities? {
    get { Capabilities(ifPresent: raw.field(0x6361706162696c69, 0x746965730000000c, "capabilities")) }
    set { raw.setField("capabilities", newValue?.raw) }
  }
  /// Whether the container has all privileges on the node.
  @_alwaysEmitIntoClient public var privileged: Bool? {
    get { Bool(ifPresent: raw.field(0x70726976696c6567, 0x656400000000000a, "privileged")) }
    set { raw.setField("privileged", newValue?.raw) }
  }
  /// How /proc is mounted.
  @_alwaysEmitIntoClient public var procMount: SecurityContextProcMount? {
    get { SecurityContextProcMount(ifPresent: raw.field(0x70726f634d6f756e, 0x7400000000000009, "procMount")) }
    set { raw.setField("procMount", newValue?.raw) }
  }
  /// Whether the container can write only to its volumes.
  @_alwaysEmitIntoClient public var readOnlyRootFilesystem: Bool? {
    get { Bool(ifPresent: raw.field(0x726561644f6e6c79, 0x526f6f7446696cff, "readOnlyRootFilesystem")) }
    set { raw.setField("readOnlyRootFilesystem", newValue?.raw) }
  }
}

/// One address for a set of pods.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the service.
public struct Service: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Service" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Which pods the service routes to, and how it is reached.
  @_alwaysEmitIntoClient public var spec: ServiceSpec {
    get { ServiceSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The addresses of a load balancer, if there is one.
  @_alwaysEmitIntoClient public var status: ServiceStatus {
    get { ServiceStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The identity with which pods use the API.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — The name, labels and annotations of the account.
public struct ServiceAccount: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceAccount" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether pods get a token of the account.
  @_alwaysEmitIntoClient public var automountServiceAccountToken: Bool? {
    get { Bool(ifPresent: raw.field(0x6175746f6d6f756e, 0x74536572766963ff, "automountServiceAccountToken")) }
    set { raw.setField("automountServiceAccountToken", newValue?.raw) }
  }
  /// Secrets with registry credentials, for all pods of the account.
  @_alwaysEmitIntoClient public var imagePullSecrets: ListView<LocalObjectReference> {
    get { ListView<LocalObjectReference>(raw: raw.field(0x696d61676550756c, 0x6c536563726574ff, "imagePullSecrets")) }
    set { raw.setField("imagePullSecrets", unlessEmpty: newValue.raw) }
  }
  /// Secrets that pods of the account may use.
  @_alwaysEmitIntoClient public var secrets: ListView<ObjectReference> {
    get { ListView<ObjectReference>(raw: raw.field(0x7365637265747300, 0x0000000000000007, "secrets")) }
    set { raw.setField("secrets", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ServiceAccountTokenProjection`.
///
/// It shares these fields with other types:
///
/// - `path: ByteString` — The file's path, relative to the volume.
public struct ServiceAccountTokenProjection: BuiltInView, HasPath {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceAccountTokenProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Who the token is for. Default: the API server.
  @_alwaysEmitIntoClient public var audience: ByteString {
    get { ByteString(raw: raw.field(0x61756469656e6365, 0x0000000000000008, "audience")) }
    set { raw.setField("audience", unlessEmpty: newValue.raw) }
  }
  /// The token's lifetime, at least 600. Default: 3600.
  @_alwaysEmitIntoClient public var expirationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6578706972617469, 0x6f6e5365636f6eff, "expirationSeconds")) }
    set { raw.setField("expirationSeconds", newValue?.raw) }
  }
  /// The numeric ID of the file's owner.
  @_alwaysEmitIntoClient public var user: Int64? {
    get { Int64(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ServicePort`.
///
/// It shares these fields with other types:
///
/// - `port: Int64` — The port at the service's address.
public struct ServicePort: BuiltInView, HasPort {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServicePort" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The protocol of the application, such as https.
  @_alwaysEmitIntoClient public var appProtocol: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61707050726f746f, 0x636f6c000000000b, "appProtocol")) }
    set { raw.setField("appProtocol", newValue?.raw) }
  }
  /// The name of the port. It is needed if there are several.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  /// The port on every node, for the types NodePort and LoadBalancer.
  @_alwaysEmitIntoClient public var nodePort: Int64 {
    get { Int64(raw: raw.field(0x6e6f6465506f7274, 0x0000000000000008, "nodePort")) }
    set { raw.setField("nodePort", unlessEmpty: newValue.raw) }
  }
  /// TCP, UDP or SCTP.
  @_alwaysEmitIntoClient public var `protocol`: PortProtocol {
    get { PortProtocol(raw: raw.field(0x70726f746f636f6c, 0x0000000000000008, "protocol")) }
    set { raw.setField("protocol", newValue.raw) }
  }
  /// The number or the name of the pods' port. By default it is the same as port.
  @_alwaysEmitIntoClient public var targetPort: Value? {
    get { Value(ifPresent: raw.field(0x746172676574506f, 0x727400000000000a, "targetPort")) }
    set { raw.setField("targetPort", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ServiceSpec`.
public struct ServiceSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether a service of the type LoadBalancer gets node ports.
  @_alwaysEmitIntoClient public var allocateLoadBalancerNodePorts: Bool? {
    get { Bool(ifPresent: raw.field(0x616c6c6f63617465, 0x4c6f616442616cff, "allocateLoadBalancerNodePorts")) }
    set { raw.setField("allocateLoadBalancerNodePorts", newValue?.raw) }
  }
  /// The address inside the cluster. None: clients get the addresses of the pods.
  @_alwaysEmitIntoClient public var clusterIP: ByteString {
    get { ByteString(raw: raw.field(0x636c757374657249, 0x5000000000000009, "clusterIP")) }
    set { raw.setField("clusterIP", unlessEmpty: newValue.raw) }
  }
  /// The addresses inside the cluster, at most one for each IP family.
  @_alwaysEmitIntoClient public var clusterIPs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636c757374657249, 0x507300000000000a, "clusterIPs")) }
    set { raw.setField("clusterIPs", unlessEmpty: newValue.raw) }
  }
  /// Further addresses at which nodes take traffic for the service.
  @_alwaysEmitIntoClient public var externalIPs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x65787465726e616c, 0x495073000000000b, "externalIPs")) }
    set { raw.setField("externalIPs", unlessEmpty: newValue.raw) }
  }
  /// The host that a service of the type ExternalName stands for.
  @_alwaysEmitIntoClient public var externalName: ByteString {
    get { ByteString(raw: raw.field(0x65787465726e616c, 0x4e616d650000000c, "externalName")) }
    set { raw.setField("externalName", unlessEmpty: newValue.raw) }
  }
  /// Whether traffic from outside stays on the node that has received it.
  @_alwaysEmitIntoClient public var externalTrafficPolicy: TrafficPolicy {
    get { TrafficPolicy(raw: raw.field(0x65787465726e616c, 0x54726166666963ff, "externalTrafficPolicy")) }
    set { raw.setField("externalTrafficPolicy", unlessEmpty: newValue.raw) }
  }
  /// The port at which load balancers ask a node whether it has pods.
  @_alwaysEmitIntoClient public var healthCheckNodePort: Int64 {
    get { Int64(raw: raw.field(0x6865616c74684368, 0x65636b4e6f6465ff, "healthCheckNodePort")) }
    set { raw.setField("healthCheckNodePort", unlessEmpty: newValue.raw) }
  }
  /// Whether traffic from inside stays on its node.
  @_alwaysEmitIntoClient public var internalTrafficPolicy: TrafficPolicy? {
    get { TrafficPolicy(ifPresent: raw.field(0x696e7465726e616c, 0x54726166666963ff, "internalTrafficPolicy")) }
    set { raw.setField("internalTrafficPolicy", newValue?.raw) }
  }
  /// The IP families of the service.
  @_alwaysEmitIntoClient public var ipFamilies: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x697046616d696c69, 0x657300000000000a, "ipFamilies")) }
    set { raw.setField("ipFamilies", unlessEmpty: newValue.raw) }
  }
  /// Whether the service has one IP family, or two.
  @_alwaysEmitIntoClient public var ipFamilyPolicy: ServiceIpFamilyPolicy? {
    get { ServiceIpFamilyPolicy(ifPresent: raw.field(0x697046616d696c79, 0x506f6c696379000e, "ipFamilyPolicy")) }
    set { raw.setField("ipFamilyPolicy", newValue?.raw) }
  }
  /// Which load balancer is meant, if there are several.
  @_alwaysEmitIntoClient public var loadBalancerClass: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6f616442616c61, 0x6e636572436c61ff, "loadBalancerClass")) }
    set { raw.setField("loadBalancerClass", newValue?.raw) }
  }
  /// Most load balancers no longer use it.
  @_alwaysEmitIntoClient public var loadBalancerIP: ByteString {
    get { ByteString(raw: raw.field(0x6c6f616442616c61, 0x6e6365724950000e, "loadBalancerIP")) }
    set { raw.setField("loadBalancerIP", unlessEmpty: newValue.raw) }
  }
  /// Addresses from which clients may use the load balancer.
  @_alwaysEmitIntoClient public var loadBalancerSourceRanges: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6c6f616442616c61, 0x6e636572536f75ff, "loadBalancerSourceRanges")) }
    set { raw.setField("loadBalancerSourceRanges", unlessEmpty: newValue.raw) }
  }
  /// The ports of the service.
  @_alwaysEmitIntoClient public var ports: ListView<ServicePort> {
    get { ListView<ServicePort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
  /// Whether clients also find pods that are not ready.
  @_alwaysEmitIntoClient public var publishNotReadyAddresses: Bool {
    get { Bool(raw: raw.field(0x7075626c6973684e, 0x6f745265616479ff, "publishNotReadyAddresses")) }
    set { raw.setField("publishNotReadyAddresses", unlessEmpty: newValue.raw) }
  }
  /// Labels of the pods to which the service routes.
  @_alwaysEmitIntoClient public var selector: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", unlessEmpty: newValue.raw) }
  }
  /// Whether a client always gets to the same pod.
  @_alwaysEmitIntoClient public var sessionAffinity: ServiceSessionAffinity {
    get { ServiceSessionAffinity(raw: raw.field(0x73657373696f6e41, 0x6666696e6974790f, "sessionAffinity")) }
    set { raw.setField("sessionAffinity", unlessEmpty: newValue.raw) }
  }
  /// For how long a client gets to the same pod.
  @_alwaysEmitIntoClient public var sessionAffinityConfig: SessionAffinityConfig? {
    get { SessionAffinityConfig(ifPresent: raw.field(0x73657373696f6e41, 0x6666696e697479ff, "sessionAffinityConfig")) }
    set { raw.setField("sessionAffinityConfig", newValue?.raw) }
  }
  /// Which pods are preferred, such as those in the same zone.
  @_alwaysEmitIntoClient public var trafficDistribution: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7472616666696344, 0x69737472696275ff, "trafficDistribution")) }
    set { raw.setField("trafficDistribution", newValue?.raw) }
  }
  /// ClusterIP, NodePort, LoadBalancer or ExternalName.
  @_alwaysEmitIntoClient public var type: ServiceType {
    get { ServiceType(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.ServiceStatus`.
///
/// It shares these fields with other types:
///
/// - `conditions: ListView<Condition>` — The controllers' latest observations.
public struct ServiceStatus: BuiltInView, HasConditions {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.ServiceStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The state of the load balancer.
  @_alwaysEmitIntoClient public var loadBalancer: LoadBalancerStatus {
    get { LoadBalancerStatus(raw: raw.field(0x6c6f616442616c61, 0x6e6365720000000c, "loadBalancer")) }
    set { raw.setField("loadBalancer", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SessionAffinityConfig`.
public struct SessionAffinityConfig: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SessionAffinityConfig" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The settings of the affinity ClientIP.
  @_alwaysEmitIntoClient public var clientIP: ClientIPConfig? {
    get { ClientIPConfig(ifPresent: raw.field(0x636c69656e744950, 0x0000000000000008, "clientIP")) }
    set { raw.setField("clientIP", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.SleepAction`.
public struct SleepAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.SleepAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How long to wait.
  @_alwaysEmitIntoClient public var seconds: Int64 {
    get { Int64(raw: raw.field(0x7365636f6e647300, 0x0000000000000007, "seconds")) }
    set { raw.setField("seconds", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.StorageOSPersistentVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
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

/// The Kubernetes type `io.k8s.api.core.v1.StorageOSVolumeSource`.
///
/// It shares these fields with other types:
///
/// - `fsType: ByteString` — The file system, such as ext4 or xfs.
/// - `readOnly: Bool` — Whether the volume is mounted read-only.
/// - `secretRef: LocalObjectReference?` — The Secret with the credentials for the storage system.
public struct StorageOSVolumeSource: BuiltInView, MountFields, HasSecretRef {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.StorageOSVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The volume's name in the storage system.
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
  /// The volume's namespace in StorageOS. Default: the pod's namespace.
  @_alwaysEmitIntoClient public var volumeNamespace: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6573706163650f, "volumeNamespace")) }
    set { raw.setField("volumeNamespace", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Sysctl`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The kernel parameter, such as net.ipv4.tcp_syncookies.
public struct Sysctl: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Sysctl" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The value to set.
  @_alwaysEmitIntoClient public var value: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.TCPSocketAction`.
public struct TCPSocketAction: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TCPSocketAction" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The host. By default it is the address of the pod.
  @_alwaysEmitIntoClient public var host: ByteString {
    get { ByteString(raw: raw.field(0x686f737400000000, 0x0000000000000004, "host")) }
    set { raw.setField("host", unlessEmpty: newValue.raw) }
  }
  /// The number or the name of the port.
  @_alwaysEmitIntoClient public var port: Value? {
    get { Value(ifPresent: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Taint`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The key that tolerations match.
/// - `value: ByteString` — The value that tolerations with the operator Equal match.
public struct Taint: BuiltInView, HasKey, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Taint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// What happens to pods without a toleration: NoSchedule, PreferNoSchedule, or NoExecute, which also evicts them.
  @_alwaysEmitIntoClient public var effect: TaintEffect {
    get { TaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", newValue.raw) }
  }
  /// When the taint was added.
  @_alwaysEmitIntoClient public var timeAdded: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d6541646465, 0x6400000000000009, "timeAdded")) }
    set { raw.setField("timeAdded", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Toleration`.
///
/// It shares these fields with other types:
///
/// - `value: ByteString` — The value of the taint.
public struct Toleration: BuiltInView, HasValue {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Toleration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The effect of the taint. If it is missing, every effect matches.
  @_alwaysEmitIntoClient public var effect: TaintEffect {
    get { TaintEffect(raw: raw.field(0x6566666563740000, 0x0000000000000006, "effect")) }
    set { raw.setField("effect", unlessEmpty: newValue.raw) }
  }
  /// The name of the taint. If it is missing, every taint matches.
  @_alwaysEmitIntoClient public var key: ByteString {
    get { ByteString(raw: raw.field(0x6b65790000000000, 0x0000000000000003, "key")) }
    set { raw.setField("key", unlessEmpty: newValue.raw) }
  }
  /// How the taint's value is compared with this one.
  @_alwaysEmitIntoClient public var `operator`: TolerationOperator {
    get { TolerationOperator(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", unlessEmpty: newValue.raw) }
  }
  /// Seconds for which the pod stays on a node with the effect NoExecute.
  @_alwaysEmitIntoClient public var tolerationSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x746f6c6572617469, 0x6f6e5365636f6eff, "tolerationSeconds")) }
    set { raw.setField("tolerationSeconds", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.TopologySpreadConstraint`.
public struct TopologySpreadConstraint: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySpreadConstraint" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Selects the pods that are counted in each domain.
  @_alwaysEmitIntoClient public var labelSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6c6162656c53656c, 0x6563746f7200000d, "labelSelector")) }
    set { raw.setField("labelSelector", newValue?.raw) }
  }
  /// Labels whose values the counted pods must share with this one, such as pod-template-hash.
  @_alwaysEmitIntoClient public var matchLabelKeys: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d617463684c6162, 0x656c4b657973000e, "matchLabelKeys")) }
    set { raw.setField("matchLabelKeys", unlessEmpty: newValue.raw) }
  }
  /// How many more matching pods a domain may have than the emptiest one.
  @_alwaysEmitIntoClient public var maxSkew: Int64 {
    get { Int64(raw: raw.field(0x6d6178536b657700, 0x0000000000000007, "maxSkew")) }
    set { raw.setField("maxSkew", newValue.raw) }
  }
  /// With fewer eligible domains than this, the emptiest counts as zero. Only with DoNotSchedule.
  @_alwaysEmitIntoClient public var minDomains: Int64? {
    get { Int64(ifPresent: raw.field(0x6d696e446f6d6169, 0x6e7300000000000a, "minDomains")) }
    set { raw.setField("minDomains", newValue?.raw) }
  }
  /// Whether only nodes that match the pod's affinity and nodeSelector count: Honor (default) or Ignore.
  @_alwaysEmitIntoClient public var nodeAffinityPolicy: NodeInclusionPolicy? {
    get { NodeInclusionPolicy(ifPresent: raw.field(0x6e6f646541666669, 0x6e697479506f6cff, "nodeAffinityPolicy")) }
    set { raw.setField("nodeAffinityPolicy", newValue?.raw) }
  }
  /// Whether only nodes whose taints the pod tolerates count: Honor or Ignore (default).
  @_alwaysEmitIntoClient public var nodeTaintsPolicy: NodeInclusionPolicy? {
    get { NodeInclusionPolicy(ifPresent: raw.field(0x6e6f64655461696e, 0x7473506f6c6963ff, "nodeTaintsPolicy")) }
    set { raw.setField("nodeTaintsPolicy", newValue?.raw) }
  }
  /// The node label that defines a domain, such as topology.kubernetes.io/zone.
  @_alwaysEmitIntoClient public var topologyKey: ByteString {
    get { ByteString(raw: raw.field(0x746f706f6c6f6779, 0x4b6579000000000b, "topologyKey")) }
    set { raw.setField("topologyKey", newValue.raw) }
  }
  /// What happens if the skew would be too large: DoNotSchedule or ScheduleAnyway.
  @_alwaysEmitIntoClient public var whenUnsatisfiable: TopologySpreadConstraintWhenUnsatisfiable {
    get { TopologySpreadConstraintWhenUnsatisfiable(raw: raw.field(0x7768656e556e7361, 0x74697366696162ff, "whenUnsatisfiable")) }
    set { raw.setField("whenUnsatisfiable", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.TypedLocalObjectReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString` — The object's kind.
/// - `name: ByteString` — The object's name.
public struct TypedLocalObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TypedLocalObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The object's API group. Unset for the core group.
  @_alwaysEmitIntoClient public var apiGroup: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.TypedObjectReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString` — The object's kind.
/// - `name: ByteString` — The object's name.
public struct TypedObjectReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TypedObjectReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The object's API group. Unset for the core group.
  @_alwaysEmitIntoClient public var apiGroup: ByteString? {
    get { ByteString(ifPresent: raw.field(0x61706947726f7570, 0x0000000000000008, "apiGroup")) }
    set { raw.setField("apiGroup", newValue?.raw) }
  }
  /// The object's namespace, which must allow the reference with a ReferenceGrant.
  @_alwaysEmitIntoClient public var namespace: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.Volume`.
///
/// It shares these fields with other types:
///
/// - `awsElasticBlockStore: AWSElasticBlockStoreVolumeSource?` — An Amazon EBS volume. Deprecated; handled by the CSI driver ebs.csi.aws.com.
/// - `azureDisk: AzureDiskVolumeSource?` — An Azure data disk. Deprecated; handled by the CSI driver disk.csi.azure.com.
/// - `fc: FCVolumeSource?` — A Fibre Channel disk.
/// - `flocker: FlockerVolumeSource?` — A Flocker dataset. Kubelets no longer support it.
/// - `gcePersistentDisk: GCEPersistentDiskVolumeSource?` — A Google Compute Engine disk. Deprecated; handled by the CSI driver pd.csi.storage.gke.io.
/// - `hostPath: HostPathVolumeSource?` — A file or directory of the node.
/// - `name: ByteString` — The name by which containers mount the volume.
/// - `nfs: NFSVolumeSource?` — A directory of an NFS server.
/// - `photonPersistentDisk: PhotonPersistentDiskVolumeSource?` — A Photon Controller disk. Kubelets no longer support it.
/// - `portworxVolume: PortworxVolumeSource?` — A Portworx volume. Deprecated; handled by the CSI driver pxd.portworx.com.
/// - `quobyte: QuobyteVolumeSource?` — A Quobyte volume. Kubelets no longer support it.
/// - `vsphereVolume: VsphereVirtualDiskVolumeSource?` — A vSphere disk. Deprecated; handled by the CSI driver csi.vsphere.vmware.com.
public struct Volume: BuiltInView, VolumeSourceFields, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.Volume" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An Azure Files share. Deprecated; handled by the CSI driver file.csi.azure.com.
  @_alwaysEmitIntoClient public var azureFile: AzureFileVolumeSource? {
    get { AzureFileVolumeSource(ifPresent: raw.field(0x617a75726546696c, 0x6500000000000009, "azureFile")) }
    set { raw.setField("azureFile", newValue?.raw) }
  }
  /// A CephFS file system. Kubelets no longer support it.
  @_alwaysEmitIntoClient public var cephfs: CephFSVolumeSource? {
    get { CephFSVolumeSource(ifPresent: raw.field(0x6365706866730000, 0x0000000000000006, "cephfs")) }
    set { raw.setField("cephfs", newValue?.raw) }
  }
  /// An OpenStack Cinder volume. Deprecated; handled by the CSI driver cinder.csi.openstack.org.
  @_alwaysEmitIntoClient public var cinder: CinderVolumeSource? {
    get { CinderVolumeSource(ifPresent: raw.field(0x63696e6465720000, 0x0000000000000006, "cinder")) }
    set { raw.setField("cinder", newValue?.raw) }
  }
  /// The entries of a ConfigMap, as files.
  @_alwaysEmitIntoClient public var configMap: ConfigMapVolumeSource? {
    get { ConfigMapVolumeSource(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
  /// Storage of a CSI driver, for this pod alone.
  @_alwaysEmitIntoClient public var csi: CSIVolumeSource? {
    get { CSIVolumeSource(ifPresent: raw.field(0x6373690000000000, 0x0000000000000003, "csi")) }
    set { raw.setField("csi", newValue?.raw) }
  }
  /// Fields of the pod itself, as files.
  @_alwaysEmitIntoClient public var downwardAPI: DownwardAPIVolumeSource? {
    get { DownwardAPIVolumeSource(ifPresent: raw.field(0x646f776e77617264, 0x415049000000000b, "downwardAPI")) }
    set { raw.setField("downwardAPI", newValue?.raw) }
  }
  /// An empty directory, which is deleted with the pod.
  @_alwaysEmitIntoClient public var emptyDir: EmptyDirVolumeSource? {
    get { EmptyDirVolumeSource(ifPresent: raw.field(0x656d707479446972, 0x0000000000000008, "emptyDir")) }
    set { raw.setField("emptyDir", newValue?.raw) }
  }
  /// A PersistentVolumeClaim that is made for the pod, and deleted with it.
  @_alwaysEmitIntoClient public var ephemeral: EphemeralVolumeSource? {
    get { EphemeralVolumeSource(ifPresent: raw.field(0x657068656d657261, 0x6c00000000000009, "ephemeral")) }
    set { raw.setField("ephemeral", newValue?.raw) }
  }
  /// A volume that an executable on the node mounts. Deprecated in favour of CSI.
  @_alwaysEmitIntoClient public var flexVolume: FlexVolumeSource? {
    get { FlexVolumeSource(ifPresent: raw.field(0x666c6578566f6c75, 0x6d6500000000000a, "flexVolume")) }
    set { raw.setField("flexVolume", newValue?.raw) }
  }
  /// A clone of a Git repository. Deprecated: clone into an emptyDir in an init container instead.
  @_alwaysEmitIntoClient public var gitRepo: GitRepoVolumeSource? {
    get { GitRepoVolumeSource(ifPresent: raw.field(0x6769745265706f00, 0x0000000000000007, "gitRepo")) }
    set { raw.setField("gitRepo", newValue?.raw) }
  }
  /// A GlusterFS volume. Kubelets no longer support it.
  @_alwaysEmitIntoClient public var glusterfs: GlusterfsVolumeSource? {
    get { GlusterfsVolumeSource(ifPresent: raw.field(0x676c757374657266, 0x7300000000000009, "glusterfs")) }
    set { raw.setField("glusterfs", newValue?.raw) }
  }
  /// The content of an image.
  @_alwaysEmitIntoClient public var image: ImageVolumeSource? {
    get { ImageVolumeSource(ifPresent: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue?.raw) }
  }
  /// An iSCSI disk.
  @_alwaysEmitIntoClient public var iscsi: ISCSIVolumeSource? {
    get { ISCSIVolumeSource(ifPresent: raw.field(0x6973637369000000, 0x0000000000000005, "iscsi")) }
    set { raw.setField("iscsi", newValue?.raw) }
  }
  /// A PersistentVolumeClaim of the namespace.
  @_alwaysEmitIntoClient public var persistentVolumeClaim: PersistentVolumeClaimVolumeSource? {
    get { PersistentVolumeClaimVolumeSource(ifPresent: raw.field(0x7065727369737465, 0x6e74566f6c756dff, "persistentVolumeClaim")) }
    set { raw.setField("persistentVolumeClaim", newValue?.raw) }
  }
  /// Several sources in one directory.
  @_alwaysEmitIntoClient public var projected: ProjectedVolumeSource? {
    get { ProjectedVolumeSource(ifPresent: raw.field(0x70726f6a65637465, 0x6400000000000009, "projected")) }
    set { raw.setField("projected", newValue?.raw) }
  }
  /// A Ceph block device. Kubelets no longer support it.
  @_alwaysEmitIntoClient public var rbd: RBDVolumeSource? {
    get { RBDVolumeSource(ifPresent: raw.field(0x7262640000000000, 0x0000000000000003, "rbd")) }
    set { raw.setField("rbd", newValue?.raw) }
  }
  /// A ScaleIO volume. Kubelets no longer support it.
  @_alwaysEmitIntoClient public var scaleIO: ScaleIOVolumeSource? {
    get { ScaleIOVolumeSource(ifPresent: raw.field(0x7363616c65494f00, 0x0000000000000007, "scaleIO")) }
    set { raw.setField("scaleIO", newValue?.raw) }
  }
  /// The entries of a Secret, as files.
  @_alwaysEmitIntoClient public var secret: SecretVolumeSource? {
    get { SecretVolumeSource(ifPresent: raw.field(0x7365637265740000, 0x0000000000000006, "secret")) }
    set { raw.setField("secret", newValue?.raw) }
  }
  /// A StorageOS volume. Kubelets no longer support it.
  @_alwaysEmitIntoClient public var storageos: StorageOSVolumeSource? {
    get { StorageOSVolumeSource(ifPresent: raw.field(0x73746f726167656f, 0x7300000000000009, "storageos")) }
    set { raw.setField("storageos", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeDevice`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The pod's volume, which must be backed by a claim.
public struct VolumeDevice: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeDevice" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Where the block device appears in the container.
  @_alwaysEmitIntoClient public var devicePath: ByteString {
    get { ByteString(raw: raw.field(0x6465766963655061, 0x746800000000000a, "devicePath")) }
    set { raw.setField("devicePath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeMount`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the volume.
/// - `readOnly: Bool` — Whether the container can only read it.
public struct VolumeMount: BuiltInView, HasName, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeMount" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Any of noexec, nodev and nosuid.
  @_alwaysEmitIntoClient public var bindMountOptions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x62696e644d6f756e, 0x744f7074696f6eff, "bindMountOptions")) }
    set { raw.setField("bindMountOptions", unlessEmpty: newValue.raw) }
  }
  /// The path in the container.
  @_alwaysEmitIntoClient public var mountPath: ByteString {
    get { ByteString(raw: raw.field(0x6d6f756e74506174, 0x6800000000000009, "mountPath")) }
    set { raw.setField("mountPath", newValue.raw) }
  }
  /// Whether the node and the container see what the other one mounts there.
  @_alwaysEmitIntoClient public var mountPropagation: VolumeMountMountPropagation? {
    get { VolumeMountMountPropagation(ifPresent: raw.field(0x6d6f756e7450726f, 0x7061676174696fff, "mountPropagation")) }
    set { raw.setField("mountPropagation", newValue?.raw) }
  }
  /// Whether this also applies to mounts inside the volume.
  @_alwaysEmitIntoClient public var recursiveReadOnly: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnly")) }
    set { raw.setField("recursiveReadOnly", newValue?.raw) }
  }
  /// A path inside the volume that is mounted instead of all of it.
  @_alwaysEmitIntoClient public var subPath: ByteString {
    get { ByteString(raw: raw.field(0x7375625061746800, 0x0000000000000007, "subPath")) }
    set { raw.setField("subPath", unlessEmpty: newValue.raw) }
  }
  /// The same as subPath, with environment variables as $(NAME).
  @_alwaysEmitIntoClient public var subPathExpr: ByteString {
    get { ByteString(raw: raw.field(0x7375625061746845, 0x787072000000000b, "subPathExpr")) }
    set { raw.setField("subPathExpr", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeMountStatus`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the volume.
/// - `readOnly: Bool` — Whether the mount is read-only.
public struct VolumeMountStatus: BuiltInView, HasName, HasReadOnly {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeMountStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Where the volume is mounted in the container.
  @_alwaysEmitIntoClient public var mountPath: ByteString {
    get { ByteString(raw: raw.field(0x6d6f756e74506174, 0x6800000000000009, "mountPath")) }
    set { raw.setField("mountPath", newValue.raw) }
  }
  /// Whether mounts below a read-only mount are read-only too: Enabled or Disabled.
  @_alwaysEmitIntoClient public var recursiveReadOnly: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265637572736976, 0x65526561644f6eff, "recursiveReadOnly")) }
    set { raw.setField("recursiveReadOnly", newValue?.raw) }
  }
  /// Details that depend on the type of the volume.
  @_alwaysEmitIntoClient public var volumeStatus: VolumeStatus? {
    get { VolumeStatus(ifPresent: raw.field(0x766f6c756d655374, 0x617475730000000c, "volumeStatus")) }
    set { raw.setField("volumeStatus", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeNodeAffinity`.
public struct VolumeNodeAffinity: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeNodeAffinity" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var required: NodeSelector? {
    get { NodeSelector(ifPresent: raw.field(0x7265717569726564, 0x0000000000000008, "required")) }
    set { raw.setField("required", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeProjection`.
public struct VolumeProjection: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeProjection" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// A PEM file with the trust anchors of ClusterTrustBundles.
  @_alwaysEmitIntoClient public var clusterTrustBundle: ClusterTrustBundleProjection? {
    get { ClusterTrustBundleProjection(ifPresent: raw.field(0x636c757374657254, 0x7275737442756eff, "clusterTrustBundle")) }
    set { raw.setField("clusterTrustBundle", newValue?.raw) }
  }
  /// Files from a ConfigMap.
  @_alwaysEmitIntoClient public var configMap: ConfigMapProjection? {
    get { ConfigMapProjection(ifPresent: raw.field(0x636f6e6669674d61, 0x7000000000000009, "configMap")) }
    set { raw.setField("configMap", newValue?.raw) }
  }
  /// Files with values from the pod.
  @_alwaysEmitIntoClient public var downwardAPI: DownwardAPIProjection? {
    get { DownwardAPIProjection(ifPresent: raw.field(0x646f776e77617264, 0x415049000000000b, "downwardAPI")) }
    set { raw.setField("downwardAPI", newValue?.raw) }
  }
  /// A private key and a certificate that the kubelet obtains and renews for the pod.
  @_alwaysEmitIntoClient public var podCertificate: PodCertificateProjection? {
    get { PodCertificateProjection(ifPresent: raw.field(0x706f644365727469, 0x666963617465000e, "podCertificate")) }
    set { raw.setField("podCertificate", newValue?.raw) }
  }
  /// Files from a Secret.
  @_alwaysEmitIntoClient public var secret: SecretProjection? {
    get { SecretProjection(ifPresent: raw.field(0x7365637265740000, 0x0000000000000006, "secret")) }
    set { raw.setField("secret", newValue?.raw) }
  }
  /// A token of the pod's service account, which the kubelet renews.
  @_alwaysEmitIntoClient public var serviceAccountToken: ServiceAccountTokenProjection? {
    get { ServiceAccountTokenProjection(ifPresent: raw.field(0x7365727669636541, 0x63636f756e7454ff, "serviceAccountToken")) }
    set { raw.setField("serviceAccountToken", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeResourceRequirements`.
public struct VolumeResourceRequirements: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeResourceRequirements" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The most storage that the volume may have.
  @_alwaysEmitIntoClient public var limits: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x6c696d6974730000, 0x0000000000000006, "limits")) }
    set { raw.setField("limits", unlessEmpty: newValue.raw) }
  }
  /// The least storage that the volume must have, under the key storage.
  @_alwaysEmitIntoClient public var requests: MapView<Value> {
    get { MapView<Value>(raw: raw.field(0x7265717565737473, 0x0000000000000008, "requests")) }
    set { raw.setField("requests", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeStatus`.
public struct VolumeStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The status of an image volume.
  @_alwaysEmitIntoClient public var image: ImageVolumeStatus? {
    get { ImageVolumeStatus(ifPresent: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource`.
public struct VsphereVirtualDiskVolumeSource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The file system, such as ext4 or xfs.
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  /// The ID of the storage policy.
  @_alwaysEmitIntoClient public var storagePolicyID: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676550, 0x6f6c69637949440f, "storagePolicyID")) }
    set { raw.setField("storagePolicyID", unlessEmpty: newValue.raw) }
  }
  /// The name of the storage policy.
  @_alwaysEmitIntoClient public var storagePolicyName: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676550, 0x6f6c6963794e61ff, "storagePolicyName")) }
    set { raw.setField("storagePolicyName", unlessEmpty: newValue.raw) }
  }
  /// The path of the VMDK file.
  @_alwaysEmitIntoClient public var volumePath: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d655061, 0x746800000000000a, "volumePath")) }
    set { raw.setField("volumePath", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.WeightedPodAffinityTerm`.
public struct WeightedPodAffinityTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.WeightedPodAffinityTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The pods and the topology that the weight is for.
  @_alwaysEmitIntoClient public var podAffinityTerm: PodAffinityTerm {
    get { PodAffinityTerm(raw: raw.field(0x706f64416666696e, 0x6974795465726d0f, "podAffinityTerm")) }
    set { raw.setField("podAffinityTerm", newValue.raw) }
  }
  /// How much the term counts, from 1 to 100.
  @_alwaysEmitIntoClient public var weight: Int64 {
    get { Int64(raw: raw.field(0x7765696768740000, 0x0000000000000006, "weight")) }
    set { raw.setField("weight", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.WindowsSecurityContextOptions`.
public struct WindowsSecurityContextOptions: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.WindowsSecurityContextOptions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The contents of the GMSA credential spec. The GMSA webhook fills it in.
  @_alwaysEmitIntoClient public var gmsaCredentialSpec: ByteString? {
    get { ByteString(ifPresent: raw.field(0x676d736143726564, 0x656e7469616c53ff, "gmsaCredentialSpec")) }
    set { raw.setField("gmsaCredentialSpec", newValue?.raw) }
  }
  /// The name of the GMSA credential spec.
  @_alwaysEmitIntoClient public var gmsaCredentialSpecName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x676d736143726564, 0x656e7469616c53ff, "gmsaCredentialSpecName")) }
    set { raw.setField("gmsaCredentialSpecName", newValue?.raw) }
  }
  /// Whether the container runs directly on the host. All containers must agree, and the pod needs hostNetwork.
  @_alwaysEmitIntoClient public var hostProcess: Bool? {
    get { Bool(ifPresent: raw.field(0x686f737450726f63, 0x657373000000000b, "hostProcess")) }
    set { raw.setField("hostProcess", newValue?.raw) }
  }
  /// The Windows user that runs the entrypoint. Default: the image's user.
  @_alwaysEmitIntoClient public var runAsUserName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x72756e4173557365, 0x724e616d6500000d, "runAsUserName")) }
    set { raw.setField("runAsUserName", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.TopologySelectorLabelRequirement`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString`
/// - `values: ListView<ByteString>`
public struct TopologySelectorLabelRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySelectorLabelRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.core.v1.TopologySelectorTerm`.
public struct TopologySelectorTerm: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.TopologySelectorTerm" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var matchLabelExpressions: ListView<TopologySelectorLabelRequirement> {
    get { ListView<TopologySelectorLabelRequirement>(raw: raw.field(0x6d617463684c6162, 0x656c4578707265ff, "matchLabelExpressions")) }
    set { raw.setField("matchLabelExpressions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.EvictionResponder`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — Identifies the controller.
public struct EvictionResponder: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.EvictionResponder" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Decides the order in which the controllers act.
  @_alwaysEmitIntoClient public var priority: Int64? {
    get { Int64(ifPresent: raw.field(0x7072696f72697479, 0x0000000000000008, "priority")) }
    set { raw.setField("priority", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeAllocatableMappedResources`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the node's resource.
public struct NodeAllocatableMappedResources: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableMappedResources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The allocated amount.
  @_alwaysEmitIntoClient public var quantity: Value? {
    get { Value(ifPresent: raw.field(0x7175616e74697479, 0x0000000000000008, "quantity")) }
    set { raw.setField("quantity", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodeAllocatableOverheadResources`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString` — The name of the node's resource.
public struct NodeAllocatableOverheadResources: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodeAllocatableOverheadResources" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The amount for each container that uses the claim.
  @_alwaysEmitIntoClient public var perContainer: Value? {
    get { Value(ifPresent: raw.field(0x706572436f6e7461, 0x696e65720000000c, "perContainer")) }
    set { raw.setField("perContainer", newValue?.raw) }
  }
  /// The amount for the pod.
  @_alwaysEmitIntoClient public var perPod: Value? {
    get { Value(ifPresent: raw.field(0x706572506f640000, 0x0000000000000006, "perPod")) }
    set { raw.setField("perPod", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.NodePodPreemptionPolicy`.
public struct NodePodPreemptionPolicy: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.NodePodPreemptionPolicy" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// While this list has an entry, no pod is preempted to resize another.
  @_alwaysEmitIntoClient public var disableResizePreemption: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x64697361626c6552, 0x6573697a655072ff, "disableResizePreemption")) }
    set { raw.setField("disableResizePreemption", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.PodVolumeHealth`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the problems last changed.
/// - `name: ByteString` — The name of the volume in the pod.
public struct PodVolumeHealth: BuiltInView, HasName, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.PodVolumeHealth" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The volume's problems.
  @_alwaysEmitIntoClient public var healthConditions: ListView<VolumeHealthCondition> {
    get { ListView<VolumeHealthCondition>(raw: raw.field(0x6865616c7468436f, 0x6e646974696f6eff, "healthConditions")) }
    set { raw.setField("healthConditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeHealthCondition`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString` — Details for people.
public struct VolumeHealthCondition: BuiltInView, HasMessage {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeHealthCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The cause, in one word.
  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue.raw) }
  }
  /// DataLoss, Degraded or Inaccessible.
  @_alwaysEmitIntoClient public var status: VolumeHealthConditionStatus {
    get { VolumeHealthConditionStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.core.v1.VolumeHealthStatus`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the problems last changed.
public struct VolumeHealthStatus: BuiltInView, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.core.v1.VolumeHealthStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The volume's problems.
  @_alwaysEmitIntoClient public var healthConditions: ListView<VolumeHealthCondition> {
    get { ListView<VolumeHealthCondition>(raw: raw.field(0x6865616c7468436f, 0x6e646974696f6eff, "healthConditions")) }
    set { raw.setField("healthConditions", unlessEmpty: newValue.raw) }
  }
}
