// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration`.
public struct ExemptPriorityLevelConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var lendablePercent: Int64? {
    get { Int64(ifPresent: raw.field(0x6c656e6461626c65, 0x50657263656e740f, "lendablePercent")) }
    set { raw.setField("lendablePercent", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var nominalConcurrencyShares: Int64? {
    get { Int64(ifPresent: raw.field(0x6e6f6d696e616c43, 0x6f6e6375727265ff, "nominalConcurrencyShares")) }
    set { raw.setField("nominalConcurrencyShares", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct FlowDistinguisherMethod: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.FlowSchema`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct FlowSchema: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.FlowSchema" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: FlowSchemaSpec {
    get { FlowSchemaSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: FlowSchemaStatus {
    get { FlowSchemaStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.FlowSchemaCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
public struct FlowSchemaCondition: BuiltInView, HasMessage, HasReason, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.FlowSchemaCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether the condition holds: True, False or Unknown.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", unlessEmpty: newValue.raw) }
  }
  /// The name of the condition, which is unique in the list.
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.FlowSchemaSpec`.
public struct FlowSchemaSpec: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.FlowSchemaSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var distinguisherMethod: FlowDistinguisherMethod? {
    get { FlowDistinguisherMethod(ifPresent: raw.field(0x64697374696e6775, 0x69736865724d65ff, "distinguisherMethod")) }
    set { raw.setField("distinguisherMethod", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var matchingPrecedence: Int64 {
    get { Int64(raw: raw.field(0x6d61746368696e67, 0x50726563656465ff, "matchingPrecedence")) }
    set { raw.setField("matchingPrecedence", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var priorityLevelConfiguration: PriorityLevelConfigurationReference {
    get { PriorityLevelConfigurationReference(raw: raw.field(0x7072696f72697479, 0x4c6576656c436fff, "priorityLevelConfiguration")) }
    set { raw.setField("priorityLevelConfiguration", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var rules: ListView<PolicyRulesWithSubjects> {
    get { ListView<PolicyRulesWithSubjects>(raw: raw.field(0x72756c6573000000, 0x0000000000000005, "rules")) }
    set { raw.setField("rules", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.FlowSchemaStatus`.
public struct FlowSchemaStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.FlowSchemaStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<FlowSchemaCondition> {
    get { ListView<FlowSchemaCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.GroupSubject`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct GroupSubject: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.GroupSubject" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.LimitResponse`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct LimitResponse: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.LimitResponse" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var queuing: QueuingConfiguration? {
    get { QueuingConfiguration(ifPresent: raw.field(0x71756575696e6700, 0x0000000000000007, "queuing")) }
    set { raw.setField("queuing", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration`.
public struct LimitedPriorityLevelConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var borrowingLimitPercent: Int64? {
    get { Int64(ifPresent: raw.field(0x626f72726f77696e, 0x674c696d697450ff, "borrowingLimitPercent")) }
    set { raw.setField("borrowingLimitPercent", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var lendablePercent: Int64? {
    get { Int64(ifPresent: raw.field(0x6c656e6461626c65, 0x50657263656e740f, "lendablePercent")) }
    set { raw.setField("lendablePercent", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var limitResponse: LimitResponse {
    get { LimitResponse(raw: raw.field(0x6c696d6974526573, 0x706f6e736500000d, "limitResponse")) }
    set { raw.setField("limitResponse", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var nominalConcurrencyShares: Int64? {
    get { Int64(ifPresent: raw.field(0x6e6f6d696e616c43, 0x6f6e6375727265ff, "nominalConcurrencyShares")) }
    set { raw.setField("nominalConcurrencyShares", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.NonResourcePolicyRule`.
///
/// It shares these fields with other types:
///
/// - `verbs: ListView<ByteString>`
public struct NonResourcePolicyRule: BuiltInView, HasVerbs {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.NonResourcePolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nonResourceURLs: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e6f6e5265736f75, 0x72636555524c730f, "nonResourceURLs")) }
    set { raw.setField("nonResourceURLs", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects`.
public struct PolicyRulesWithSubjects: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var nonResourceRules: ListView<NonResourcePolicyRule> {
    get { ListView<NonResourcePolicyRule>(raw: raw.field(0x6e6f6e5265736f75, 0x72636552756c65ff, "nonResourceRules")) }
    set { raw.setField("nonResourceRules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resourceRules: ListView<ResourcePolicyRule> {
    get { ListView<ResourcePolicyRule>(raw: raw.field(0x7265736f75726365, 0x52756c657300000d, "resourceRules")) }
    set { raw.setField("resourceRules", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var subjects: ListView<FlowcontrolV1Subject> {
    get { ListView<FlowcontrolV1Subject>(raw: raw.field(0x7375626a65637473, 0x0000000000000008, "subjects")) }
    set { raw.setField("subjects", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `metadata: ObjectMeta` — Standard object's metadata: its name, labels and annotations.
public struct PriorityLevelConfiguration: BuiltInView, KindFields, MetadataFields {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The desired state of the object.
  @_alwaysEmitIntoClient public var spec: PriorityLevelConfigurationSpec {
    get { PriorityLevelConfigurationSpec(raw: raw.field(0x7370656300000000, 0x0000000000000004, "spec")) }
    set { raw.setField("spec", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: PriorityLevelConfigurationStatus {
    get { PriorityLevelConfigurationStatus(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `message: ByteString` — An explanation for people.
/// - `reason: ByteString` — The cause of the last transition, as one CamelCase word for programs.
public struct PriorityLevelConfigurationCondition: BuiltInView, HasMessage, HasReason, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Whether the condition holds: True, False or Unknown.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", unlessEmpty: newValue.raw) }
  }
  /// The name of the condition, which is unique in the list.
  @_alwaysEmitIntoClient public var type: ByteString {
    get { ByteString(raw: raw.field(0x7479706500000000, 0x0000000000000004, "type")) }
    set { raw.setField("type", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct PriorityLevelConfigurationReference: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct PriorityLevelConfigurationSpec: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var exempt: ExemptPriorityLevelConfiguration? {
    get { ExemptPriorityLevelConfiguration(ifPresent: raw.field(0x6578656d70740000, 0x0000000000000006, "exempt")) }
    set { raw.setField("exempt", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var limited: LimitedPriorityLevelConfiguration? {
    get { LimitedPriorityLevelConfiguration(ifPresent: raw.field(0x6c696d6974656400, 0x0000000000000007, "limited")) }
    set { raw.setField("limited", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus`.
public struct PriorityLevelConfigurationStatus: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var conditions: ListView<PriorityLevelConfigurationCondition> {
    get { ListView<PriorityLevelConfigurationCondition>(raw: raw.field(0x636f6e646974696f, 0x6e7300000000000a, "conditions")) }
    set { raw.setField("conditions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.QueuingConfiguration`.
public struct QueuingConfiguration: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.QueuingConfiguration" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var handSize: Int64 {
    get { Int64(raw: raw.field(0x68616e6453697a65, 0x0000000000000008, "handSize")) }
    set { raw.setField("handSize", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var queueLengthLimit: Int64 {
    get { Int64(raw: raw.field(0x71756575654c656e, 0x6774684c696d69ff, "queueLengthLimit")) }
    set { raw.setField("queueLengthLimit", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var queues: Int64 {
    get { Int64(raw: raw.field(0x7175657565730000, 0x0000000000000006, "queues")) }
    set { raw.setField("queues", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.ResourcePolicyRule`.
///
/// It shares these fields with other types:
///
/// - `apiGroups: ListView<ByteString>`
/// - `resources: ListView<ByteString>`
/// - `verbs: ListView<ByteString>`
public struct ResourcePolicyRule: BuiltInView, HasVerbs, HasApiGroups, HasResources {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.ResourcePolicyRule" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var clusterScope: Bool {
    get { Bool(raw: raw.field(0x636c757374657253, 0x636f70650000000c, "clusterScope")) }
    set { raw.setField("clusterScope", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var namespaces: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x6e616d6573706163, 0x657300000000000a, "namespaces")) }
    set { raw.setField("namespaces", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.ServiceAccountSubject`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct ServiceAccountSubject: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.ServiceAccountSubject" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var namespace: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6573706163, 0x6500000000000009, "namespace")) }
    set { raw.setField("namespace", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.Subject`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString`
public struct FlowcontrolV1Subject: BuiltInView, HasKind {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.Subject" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var group: GroupSubject? {
    get { GroupSubject(ifPresent: raw.field(0x67726f7570000000, 0x0000000000000005, "group")) }
    set { raw.setField("group", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var serviceAccount: ServiceAccountSubject? {
    get { ServiceAccountSubject(ifPresent: raw.field(0x7365727669636541, 0x63636f756e74000e, "serviceAccount")) }
    set { raw.setField("serviceAccount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var user: UserSubject? {
    get { UserSubject(ifPresent: raw.field(0x7573657200000000, 0x0000000000000004, "user")) }
    set { raw.setField("user", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.api.flowcontrol.v1.UserSubject`.
///
/// It shares these fields with other types:
///
/// - `name: ByteString`
public struct UserSubject: BuiltInView, HasName {
  public static var schemaName: StaticString { "io.k8s.api.flowcontrol.v1.UserSubject" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }
}
