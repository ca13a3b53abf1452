// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import Documents
public import Primitives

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

/// The required name of a list entry or a reference.
public protocol NameFields: ObjectView {}

extension NameFields {
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", newValue.raw) }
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
