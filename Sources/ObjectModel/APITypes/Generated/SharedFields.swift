// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The fields that name a kind.
public protocol KindFields: ObjectView {}

extension KindFields {
  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var kind: ByteString {
    get { ByteString(raw: raw.field(0x6b696e6400000000, 0x0000000000000004, "kind")) }
    set { raw.setField("kind", unlessEmpty: newValue.raw) }
  }
}

/// The metadata of an object or a template.
public protocol MetadataFields: ObjectView {}

extension MetadataFields {
  @_alwaysEmitIntoClient public var metadata: ObjectMeta {
    get { ObjectMeta(raw: raw.field(0x6d65746164617461, 0x0000000000000008, "metadata")) }
    set { raw.setField("metadata", newValue.raw) }
  }
}

/// The fields that most conditions have.
public protocol ConditionFields: ObjectView {}

extension ConditionFields {
  @_alwaysEmitIntoClient public var lastTransitionTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6173745472616e, 0x736974696f6e54ff, "lastTransitionTime")) }
    set { raw.setField("lastTransitionTime", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var message: ByteString {
    get { ByteString(raw: raw.field(0x6d65737361676500, 0x0000000000000007, "message")) }
    set { raw.setField("message", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

/// The fields of regular and ephemeral containers.
public protocol ContainerFields: ObjectView {}

extension ContainerFields {
  @_alwaysEmitIntoClient public var args: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6172677300000000, 0x0000000000000004, "args")) }
    set { raw.setField("args", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var command: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x636f6d6d616e6400, 0x0000000000000007, "command")) }
    set { raw.setField("command", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var env: ListView<EnvVar> {
    get { ListView<EnvVar>(raw: raw.field(0x656e760000000000, 0x0000000000000003, "env")) }
    set { raw.setField("env", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var envFrom: ListView<EnvFromSource> {
    get { ListView<EnvFromSource>(raw: raw.field(0x656e7646726f6d00, 0x0000000000000007, "envFrom")) }
    set { raw.setField("envFrom", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var image: ByteString {
    get { ByteString(raw: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var imagePullPolicy: PullPolicy {
    get { PullPolicy(raw: raw.field(0x696d61676550756c, 0x6c506f6c6963790f, "imagePullPolicy")) }
    set { raw.setField("imagePullPolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lifecycle: Lifecycle? {
    get { Lifecycle(ifPresent: raw.field(0x6c6966656379636c, 0x6500000000000009, "lifecycle")) }
    set { raw.setField("lifecycle", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var livenessProbe: Probe? {
    get { Probe(ifPresent: raw.field(0x6c6976656e657373, 0x50726f626500000d, "livenessProbe")) }
    set { raw.setField("livenessProbe", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var ports: ListView<ContainerPort> {
    get { ListView<ContainerPort>(raw: raw.field(0x706f727473000000, 0x0000000000000005, "ports")) }
    set { raw.setField("ports", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readinessProbe: Probe? {
    get { Probe(ifPresent: raw.field(0x72656164696e6573, 0x7350726f6265000e, "readinessProbe")) }
    set { raw.setField("readinessProbe", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var resizePolicy: ListView<ContainerResizePolicy> {
    get { ListView<ContainerResizePolicy>(raw: raw.field(0x726573697a65506f, 0x6c6963790000000c, "resizePolicy")) }
    set { raw.setField("resizePolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: ResourceRequirements {
    get { ResourceRequirements(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var restartPolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265737461727450, 0x6f6c69637900000d, "restartPolicy")) }
    set { raw.setField("restartPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var restartPolicyRules: ListView<ContainerRestartRule> {
    get { ListView<ContainerRestartRule>(raw: raw.field(0x7265737461727450, 0x6f6c6963795275ff, "restartPolicyRules")) }
    set { raw.setField("restartPolicyRules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var securityContext: SecurityContext? {
    get { SecurityContext(ifPresent: raw.field(0x7365637572697479, 0x436f6e746578740f, "securityContext")) }
    set { raw.setField("securityContext", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var startupProbe: Probe? {
    get { Probe(ifPresent: raw.field(0x7374617274757050, 0x726f62650000000c, "startupProbe")) }
    set { raw.setField("startupProbe", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var stdin: Bool {
    get { Bool(raw: raw.field(0x737464696e000000, 0x0000000000000005, "stdin")) }
    set { raw.setField("stdin", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var stdinOnce: Bool {
    get { Bool(raw: raw.field(0x737464696e4f6e63, 0x6500000000000009, "stdinOnce")) }
    set { raw.setField("stdinOnce", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var terminationMessagePath: ByteString {
    get { ByteString(raw: raw.field(0x7465726d696e6174, 0x696f6e4d657373ff, "terminationMessagePath")) }
    set { raw.setField("terminationMessagePath", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var terminationMessagePolicy: ContainerTerminationMessagePolicy {
    get { ContainerTerminationMessagePolicy(raw: raw.field(0x7465726d696e6174, 0x696f6e4d657373ff, "terminationMessagePolicy")) }
    set { raw.setField("terminationMessagePolicy", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tty: Bool {
    get { Bool(raw: raw.field(0x7474790000000000, 0x0000000000000003, "tty")) }
    set { raw.setField("tty", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeDevices: ListView<VolumeDevice> {
    get { ListView<VolumeDevice>(raw: raw.field(0x766f6c756d654465, 0x766963657300000d, "volumeDevices")) }
    set { raw.setField("volumeDevices", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeMounts: ListView<VolumeMount> {
    get { ListView<VolumeMount>(raw: raw.field(0x766f6c756d654d6f, 0x756e74730000000c, "volumeMounts")) }
    set { raw.setField("volumeMounts", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var workingDir: ByteString {
    get { ByteString(raw: raw.field(0x776f726b696e6744, 0x697200000000000a, "workingDir")) }
    set { raw.setField("workingDir", unlessEmpty: newValue.raw) }
  }
}

/// The security settings of pods and containers.
public protocol SecurityFields: ObjectView {}

extension SecurityFields {
  @_alwaysEmitIntoClient public var appArmorProfile: AppArmorProfile? {
    get { AppArmorProfile(ifPresent: raw.field(0x61707041726d6f72, 0x50726f66696c650f, "appArmorProfile")) }
    set { raw.setField("appArmorProfile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var runAsGroup: Int64? {
    get { Int64(ifPresent: raw.field(0x72756e417347726f, 0x757000000000000a, "runAsGroup")) }
    set { raw.setField("runAsGroup", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var runAsNonRoot: Bool? {
    get { Bool(ifPresent: raw.field(0x72756e41734e6f6e, 0x526f6f740000000c, "runAsNonRoot")) }
    set { raw.setField("runAsNonRoot", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var runAsUser: Int64? {
    get { Int64(ifPresent: raw.field(0x72756e4173557365, 0x7200000000000009, "runAsUser")) }
    set { raw.setField("runAsUser", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var seLinuxOptions: SELinuxOptions? {
    get { SELinuxOptions(ifPresent: raw.field(0x73654c696e75784f, 0x7074696f6e73000e, "seLinuxOptions")) }
    set { raw.setField("seLinuxOptions", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var seccompProfile: SeccompProfile? {
    get { SeccompProfile(ifPresent: raw.field(0x736563636f6d7050, 0x726f66696c65000e, "seccompProfile")) }
    set { raw.setField("seccompProfile", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var windowsOptions: WindowsSecurityContextOptions? {
    get { WindowsSecurityContextOptions(ifPresent: raw.field(0x77696e646f77734f, 0x7074696f6e73000e, "windowsOptions")) }
    set { raw.setField("windowsOptions", newValue?.raw) }
  }
}

/// The fields of mutating and validating webhooks.
public protocol WebhookFields: ObjectView {}

extension WebhookFields {
  @_alwaysEmitIntoClient public var admissionReviewVersions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x61646d697373696f, 0x6e526576696577ff, "admissionReviewVersions")) }
    set { raw.setField("admissionReviewVersions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var clientConfig: WebhookClientConfig {
    get { WebhookClientConfig(raw: raw.field(0x636c69656e74436f, 0x6e6669670000000c, "clientConfig")) }
    set { raw.setField("clientConfig", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var failurePolicy: FailurePolicy? {
    get { FailurePolicy(ifPresent: raw.field(0x6661696c75726550, 0x6f6c69637900000d, "failurePolicy")) }
    set { raw.setField("failurePolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchConditions: ListView<MatchCondition> {
    get { ListView<MatchCondition>(raw: raw.field(0x6d61746368436f6e, 0x646974696f6e730f, "matchConditions")) }
    set { raw.setField("matchConditions", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var matchPolicy: MatchPolicy? {
    get { MatchPolicy(ifPresent: raw.field(0x6d61746368506f6c, 0x696379000000000b, "matchPolicy")) }
    set { raw.setField("matchPolicy", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var namespaceSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6e616d6573706163, 0x6553656c656374ff, "namespaceSelector")) }
    set { raw.setField("namespaceSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var objectSelector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x6f626a6563745365, 0x6c6563746f72000e, "objectSelector")) }
    set { raw.setField("objectSelector", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var rules: ListView<RuleWithOperations> {
    get { ListView<RuleWithOperations>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sideEffects: SideEffectClass? {
    get { SideEffectClass(ifPresent: raw.field(0x7369646545666665, 0x637473000000000b, "sideEffects")) }
    set { raw.setField("sideEffects", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var timeoutSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x74696d656f757453, 0x65636f6e6473000e, "timeoutSeconds")) }
    set { raw.setField("timeoutSeconds", newValue?.raw) }
  }
}

/// The fields of a request for devices and of its alternatives.
public protocol DeviceRequestFields: ObjectView {}

extension DeviceRequestFields {
  @_alwaysEmitIntoClient public var allocationMode: DeviceAllocationMode {
    get { DeviceAllocationMode(raw: raw.field(0x616c6c6f63617469, 0x6f6e4d6f6465000e, "allocationMode")) }
    set { raw.setField("allocationMode", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var capacity: CapacityRequirements? {
    get { CapacityRequirements(ifPresent: raw.field(0x6361706163697479, 0x0000000000000008, "capacity")) }
    set { raw.setField("capacity", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var count: Int64 {
    get { Int64(raw: raw.field(0x636f756e74000000, 0x0000000000000005, "count")) }
    set { raw.setField("count", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var derivedAttributes: ListView<DeviceDerivedAttribute> {
    get { ListView<DeviceDerivedAttribute>(raw: raw.field(0x6465726976656441, 0x74747269627574ff, "derivedAttributes")) }
    set { raw.setField("derivedAttributes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var deviceClassName: ByteString {
    get { ByteString(raw: raw.field(0x646576696365436c, 0x6173734e616d650f, "deviceClassName")) }
    set { raw.setField("deviceClassName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var selectors: ListView<DeviceSelector> {
    get { ListView<DeviceSelector>(raw: raw.field(0x73656c6563746f72, 0x7300000000000009, "selectors")) }
    set { raw.setField("selectors", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var tolerations: ListView<DeviceToleration> {
    get { ListView<DeviceToleration>(raw: raw.field(0x746f6c6572617469, 0x6f6e73000000000b, "tolerations")) }
    set { raw.setField("tolerations", unlessEmpty: newValue.raw) }
  }
}

/// The status of ReplicaSets and ReplicationControllers.
public protocol ReplicaStatusFields: ObjectView {}

extension ReplicaStatusFields {
  @_alwaysEmitIntoClient public var availableReplicas: Int64 {
    get { Int64(raw: raw.field(0x617661696c61626c, 0x655265706c6963ff, "availableReplicas")) }
    set { raw.setField("availableReplicas", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var fullyLabeledReplicas: Int64 {
    get { Int64(raw: raw.field(0x66756c6c794c6162, 0x656c6564526570ff, "fullyLabeledReplicas")) }
    set { raw.setField("fullyLabeledReplicas", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var observedGeneration: Int64 {
    get { Int64(raw: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readyReplicas: Int64 {
    get { Int64(raw: raw.field(0x7265616479526570, 0x6c6963617300000d, "readyReplicas")) }
    set { raw.setField("readyReplicas", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var replicas: Int64 {
    get { Int64(raw: raw.field(0x7265706c69636173, 0x0000000000000008, "replicas")) }
    set { raw.setField("replicas", newValue.raw) }
  }
}

/// The sources that a pod's volume and a PersistentVolume have in common.
public protocol VolumeSourceFields: ObjectView {}

extension VolumeSourceFields {
  @_alwaysEmitIntoClient public var awsElasticBlockStore: AWSElasticBlockStoreVolumeSource? {
    get { AWSElasticBlockStoreVolumeSource(ifPresent: raw.field(0x617773456c617374, 0x6963426c6f636bff, "awsElasticBlockStore")) }
    set { raw.setField("awsElasticBlockStore", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var azureDisk: AzureDiskVolumeSource? {
    get { AzureDiskVolumeSource(ifPresent: raw.field(0x617a757265446973, 0x6b00000000000009, "azureDisk")) }
    set { raw.setField("azureDisk", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var fc: FCVolumeSource? {
    get { FCVolumeSource(ifPresent: raw.field(0x6663000000000000, 0x0000000000000002, "fc")) }
    set { raw.setField("fc", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var flocker: FlockerVolumeSource? {
    get { FlockerVolumeSource(ifPresent: raw.field(0x666c6f636b657200, 0x0000000000000007, "flocker")) }
    set { raw.setField("flocker", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var gcePersistentDisk: GCEPersistentDiskVolumeSource? {
    get { GCEPersistentDiskVolumeSource(ifPresent: raw.field(0x6763655065727369, 0x7374656e744469ff, "gcePersistentDisk")) }
    set { raw.setField("gcePersistentDisk", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var hostPath: HostPathVolumeSource? {
    get { HostPathVolumeSource(ifPresent: raw.field(0x686f737450617468, 0x0000000000000008, "hostPath")) }
    set { raw.setField("hostPath", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nfs: NFSVolumeSource? {
    get { NFSVolumeSource(ifPresent: raw.field(0x6e66730000000000, 0x0000000000000003, "nfs")) }
    set { raw.setField("nfs", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var photonPersistentDisk: PhotonPersistentDiskVolumeSource? {
    get { PhotonPersistentDiskVolumeSource(ifPresent: raw.field(0x70686f746f6e5065, 0x7273697374656eff, "photonPersistentDisk")) }
    set { raw.setField("photonPersistentDisk", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var portworxVolume: PortworxVolumeSource? {
    get { PortworxVolumeSource(ifPresent: raw.field(0x706f7274776f7278, 0x566f6c756d65000e, "portworxVolume")) }
    set { raw.setField("portworxVolume", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var quobyte: QuobyteVolumeSource? {
    get { QuobyteVolumeSource(ifPresent: raw.field(0x71756f6279746500, 0x0000000000000007, "quobyte")) }
    set { raw.setField("quobyte", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var vsphereVolume: VsphereVirtualDiskVolumeSource? {
    get { VsphereVirtualDiskVolumeSource(ifPresent: raw.field(0x7673706865726556, 0x6f6c756d6500000d, "vsphereVolume")) }
    set { raw.setField("vsphereVolume", newValue?.raw) }
  }
}

/// The fields of both iSCSI sources.
public protocol ISCSIFields: ObjectView {}

extension ISCSIFields {
  @_alwaysEmitIntoClient public var chapAuthDiscovery: Bool {
    get { Bool(raw: raw.field(0x6368617041757468, 0x446973636f7665ff, "chapAuthDiscovery")) }
    set { raw.setField("chapAuthDiscovery", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var chapAuthSession: Bool {
    get { Bool(raw: raw.field(0x6368617041757468, 0x53657373696f6e0f, "chapAuthSession")) }
    set { raw.setField("chapAuthSession", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var initiatorName: ByteString? {
    get { ByteString(ifPresent: raw.field(0x696e69746961746f, 0x724e616d6500000d, "initiatorName")) }
    set { raw.setField("initiatorName", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var iqn: ByteString {
    get { ByteString(raw: raw.field(0x69716e0000000000, 0x0000000000000003, "iqn")) }
    set { raw.setField("iqn", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var iscsiInterface: ByteString {
    get { ByteString(raw: raw.field(0x6973637369496e74, 0x657266616365000e, "iscsiInterface")) }
    set { raw.setField("iscsiInterface", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var lun: Int64 {
    get { Int64(raw: raw.field(0x6c756e0000000000, 0x0000000000000003, "lun")) }
    set { raw.setField("lun", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var portals: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x706f7274616c7300, 0x0000000000000007, "portals")) }
    set { raw.setField("portals", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool {
    get { Bool(raw: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var targetPortal: ByteString {
    get { ByteString(raw: raw.field(0x746172676574506f, 0x7274616c0000000c, "targetPortal")) }
    set { raw.setField("targetPortal", newValue.raw) }
  }
}

/// The fields of both ScaleIO sources.
public protocol ScaleIOFields: ObjectView {}

extension ScaleIOFields {
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var gateway: ByteString {
    get { ByteString(raw: raw.field(0x6761746577617900, 0x0000000000000007, "gateway")) }
    set { raw.setField("gateway", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var protectionDomain: ByteString {
    get { ByteString(raw: raw.field(0x70726f7465637469, 0x6f6e446f6d6169ff, "protectionDomain")) }
    set { raw.setField("protectionDomain", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool {
    get { Bool(raw: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var sslEnabled: Bool {
    get { Bool(raw: raw.field(0x73736c456e61626c, 0x656400000000000a, "sslEnabled")) }
    set { raw.setField("sslEnabled", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storageMode: ByteString {
    get { ByteString(raw: raw.field(0x73746f726167654d, 0x6f6465000000000b, "storageMode")) }
    set { raw.setField("storageMode", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storagePool: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676550, 0x6f6f6c000000000b, "storagePool")) }
    set { raw.setField("storagePool", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var system: ByteString {
    get { ByteString(raw: raw.field(0x73797374656d0000, 0x0000000000000006, "system")) }
    set { raw.setField("system", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var volumeName: ByteString {
    get { ByteString(raw: raw.field(0x766f6c756d654e61, 0x6d6500000000000a, "volumeName")) }
    set { raw.setField("volumeName", unlessEmpty: newValue.raw) }
  }
}

/// The fields of both RBD sources.
public protocol RBDFields: ObjectView {}

extension RBDFields {
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var image: ByteString {
    get { ByteString(raw: raw.field(0x696d616765000000, 0x0000000000000005, "image")) }
    set { raw.setField("image", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var keyring: ByteString {
    get { ByteString(raw: raw.field(0x6b657972696e6700, 0x0000000000000007, "keyring")) }
    set { raw.setField("keyring", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var monitors: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6d6f6e69746f7273, 0x0000000000000008, "monitors")) }
    set { raw.setField("monitors", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var pool: ByteString {
    get { ByteString(raw: raw.field(0x706f6f6c00000000, 0x0000000000000004, "pool")) }
    set { raw.setField("pool", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool {
    get { Bool(raw: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var user: ByteString {
    get { ByteString(raw: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue.raw) }
  }
}

/// How the file system of a volume is mounted.
public protocol MountFields: ObjectView {}

extension MountFields {
  @_alwaysEmitIntoClient public var fsType: ByteString {
    get { ByteString(raw: raw.field(0x6673547970650000, 0x0000000000000006, "fsType")) }
    set { raw.setField("fsType", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var readOnly: Bool {
    get { Bool(raw: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `name`.
public protocol HasName: ObjectView {}

extension HasName {
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue.raw) }
  }
}

/// A view with the field `message`.
public protocol HasMessage: ObjectView {}

extension HasMessage {
  @_alwaysEmitIntoClient public var message: ByteString {
    get { ByteString(raw: raw.field(0x6d65737361676500, 0x0000000000000007, "message")) }
    set { raw.setField("message", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `type`.
public protocol HasType: ObjectView {}

extension HasType {
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", newValue.raw) }
  }
}

/// A view with the field `key`.
public protocol HasKey: ObjectView {}

extension HasKey {
  @_alwaysEmitIntoClient public var key: ByteString {
    get { ByteString(raw: raw.field(0x6b65790000000000, 0x0000000000000003, "key")) }
    set { raw.setField("key", newValue.raw) }
  }
}

/// A view with the field `readOnly`.
public protocol HasReadOnly: ObjectView {}

extension HasReadOnly {
  @_alwaysEmitIntoClient public var readOnly: Bool {
    get { Bool(raw: raw.field(0x726561644f6e6c79, 0x0000000000000008, "readOnly")) }
    set { raw.setField("readOnly", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `reason`.
public protocol HasReason: ObjectView {}

extension HasReason {
  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `kind`.
public protocol HasKind: ObjectView {}

extension HasKind {
  @_alwaysEmitIntoClient public var kind: ByteString {
    get { ByteString(raw: raw.field(0x6b696e6400000000, 0x0000000000000004, "kind")) }
    set { raw.setField("kind", newValue.raw) }
  }
}

/// A view with the field `optional`.
public protocol HasOptional: ObjectView {}

extension HasOptional {
  @_alwaysEmitIntoClient public var optional: Bool? {
    get { Bool(ifPresent: raw.field(0x6f7074696f6e616c, 0x0000000000000008, "optional")) }
    set { raw.setField("optional", newValue?.raw) }
  }
}

/// A view with the field `path`.
public protocol HasPath: ObjectView {}

extension HasPath {
  @_alwaysEmitIntoClient public var path: ByteString {
    get { ByteString(raw: raw.field(0x7061746800000000, 0x0000000000000004, "path")) }
    set { raw.setField("path", newValue.raw) }
  }
}

/// A view with the field `namespace`.
public protocol HasNamespace: ObjectView {}

extension HasNamespace {
  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `selector`.
public protocol HasSelector: ObjectView {}

extension HasSelector {
  @_alwaysEmitIntoClient public var selector: MetaV1LabelSelector? {
    get { MetaV1LabelSelector(ifPresent: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", newValue?.raw) }
  }
}

/// A view with the field `uid`.
public protocol HasUid: ObjectView {}

extension HasUid {
  @_alwaysEmitIntoClient public var uid: ByteString {
    get { ByteString(raw: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `driver`.
public protocol HasDriver: ObjectView {}

extension HasDriver {
  @_alwaysEmitIntoClient public var driver: ByteString {
    get { ByteString(raw: raw.field(0x6472697665720000, 0x0000000000000006, "driver")) }
    set { raw.setField("driver", newValue.raw) }
  }
}

/// A view with the field `observedGeneration`.
public protocol HasObservedGeneration: ObjectView {}

extension HasObservedGeneration {
  @_alwaysEmitIntoClient public var observedGeneration: Int64 {
    get { Int64(raw: raw.field(0x6f62736572766564, 0x47656e65726174ff, "observedGeneration")) }
    set { raw.setField("observedGeneration", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `conditions`.
public protocol HasConditions: ObjectView {}

extension HasConditions {
  @_alwaysEmitIntoClient public var conditions: ListView<Condition> {
    get { ListView<Condition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `secretRef`.
public protocol HasSecretRef: ObjectView {}

extension HasSecretRef {
  @_alwaysEmitIntoClient public var secretRef: LocalObjectReference? {
    get { LocalObjectReference(ifPresent: raw.field(0x7365637265745265, 0x6600000000000009, "secretRef")) }
    set { raw.setField("secretRef", newValue?.raw) }
  }
}

/// A view with the field `template`.
public protocol HasTemplate: ObjectView {}

extension HasTemplate {
  @_alwaysEmitIntoClient public var template: PodTemplateSpec {
    get { PodTemplateSpec(raw: raw.field(0x74656d706c617465, 0x0000000000000008, "template")) }
    set { raw.setField("template", newValue.raw) }
  }
}

/// A view with the field `group`.
public protocol HasGroup: ObjectView {}

extension HasGroup {
  @_alwaysEmitIntoClient public var group: ByteString {
    get { ByteString(raw: raw.field(0x67726f7570000000, 0x0000000000000005, "group")) }
    set { raw.setField("group", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `verbs`.
public protocol HasVerbs: ObjectView {}

extension HasVerbs {
  @_alwaysEmitIntoClient public var verbs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7665726273000000, 0x0000000000000005, "verbs")) }
    set { raw.setField("verbs", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `lastTransitionTime`.
public protocol HasLastTransitionTime: ObjectView {}

extension HasLastTransitionTime {
  @_alwaysEmitIntoClient public var lastTransitionTime: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6c6173745472616e, 0x736974696f6e54ff, "lastTransitionTime")) }
    set { raw.setField("lastTransitionTime", newValue?.raw) }
  }
}

/// A view with the field `metric`.
public protocol HasMetric: ObjectView {}

extension HasMetric {
  @_alwaysEmitIntoClient public var metric: MetricIdentifier {
    get { MetricIdentifier(raw: raw.field(0x6d65747269630000, 0x0000000000000006, "metric")) }
    set { raw.setField("metric", newValue.raw) }
  }
}

/// A view with the field `user`.
public protocol HasUser: ObjectView {}

extension HasUser {
  @_alwaysEmitIntoClient public var user: ByteString {
    get { ByteString(raw: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `resourceVersion`.
public protocol HasResourceVersion: ObjectView {}

extension HasResourceVersion {
  @_alwaysEmitIntoClient public var resourceVersion: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x56657273696f6e0f, "resourceVersion")) }
    set { raw.setField("resourceVersion", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `port`.
public protocol HasPort: ObjectView {}

extension HasPort {
  @_alwaysEmitIntoClient public var port: Int64 {
    get { Int64(raw: raw.field(0x706f727400000000, 0x0000000000000004, "port")) }
    set { raw.setField("port", newValue.raw) }
  }
}

/// A view with the field `value`.
public protocol HasValue: ObjectView {}

extension HasValue {
  @_alwaysEmitIntoClient public var value: ByteString {
    get { ByteString(raw: raw.field(0x76616c7565000000, 0x0000000000000005, "value")) }
    set { raw.setField("value", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `values`.
public protocol HasValues: ObjectView {}

extension HasValues {
  @_alwaysEmitIntoClient public var values: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x76616c7565730000, 0x0000000000000006, "values")) }
    set { raw.setField("values", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `expression`.
public protocol HasExpression: ObjectView {}

extension HasExpression {
  @_alwaysEmitIntoClient public var expression: ByteString {
    get { ByteString(raw: raw.field(0x6578707265737369, 0x6f6e00000000000a, "expression")) }
    set { raw.setField("expression", newValue.raw) }
  }
}

/// A view with the field `apiGroups`.
public protocol HasApiGroups: ObjectView {}

extension HasApiGroups {
  @_alwaysEmitIntoClient public var apiGroups: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x61706947726f7570, 0x7300000000000009, "apiGroups")) }
    set { raw.setField("apiGroups", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `resources`.
public protocol HasResources: ObjectView {}

extension HasResources {
  @_alwaysEmitIntoClient public var resources: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

/// A view with the field `target`.
public protocol HasTarget: ObjectView {}

extension HasTarget {
  @_alwaysEmitIntoClient public var target: MetricTarget {
    get { MetricTarget(raw: raw.field(0x7461726765740000, 0x0000000000000006, "target")) }
    set { raw.setField("target", newValue.raw) }
  }
}

/// A view with the field `current`.
public protocol HasCurrent: ObjectView {}

extension HasCurrent {
  @_alwaysEmitIntoClient public var current: MetricValueStatus {
    get { MetricValueStatus(raw: raw.field(0x63757272656e7400, 0x0000000000000007, "current")) }
    set { raw.setField("current", newValue.raw) }
  }
}
