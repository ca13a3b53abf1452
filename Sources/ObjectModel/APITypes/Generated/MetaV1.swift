// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
public struct APIVersions: BuiltInView, KindFields {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var serverAddressByClientCIDRs: ListView<ServerAddressByClientCIDR> {
    get { ListView<ServerAddressByClientCIDR>(raw: raw.field(0x7365727665724164, 0x64726573734279ff, "serverAddressByClientCIDRs")) }
    set { raw.setField("serverAddressByClientCIDRs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var versions: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x76657273696f6e73, 0x0000000000000008, "versions")) }
    set { raw.setField("versions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR`.
public struct ServerAddressByClientCIDR: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var clientCIDR: ByteString {
    get { ByteString(raw: raw.field(0x636c69656e744349, 0x445200000000000a, "clientCIDR")) }
    set { raw.setField("clientCIDR", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var serverAddress: ByteString {
    get { ByteString(raw: raw.field(0x7365727665724164, 0x647265737300000d, "serverAddress")) }
    set { raw.setField("serverAddress", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.APIResource`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString`
/// - `kind: ByteString`
/// - `name: ByteString`
/// - `verbs: ListView<ByteString>`
public struct APIResource: BuiltInView, HasName, HasKind, HasGroup, HasVerbs {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.APIResource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var categories: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x63617465676f7269, 0x657300000000000a, "categories")) }
    set { raw.setField("categories", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var namespaced: Bool {
    get { Bool(raw: raw.field(0x6e616d6573706163, 0x656400000000000a, "namespaced")) }
    set { raw.setField("namespaced", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shortNames: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x73686f72744e616d, 0x657300000000000a, "shortNames")) }
    set { raw.setField("shortNames", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var singularName: ByteString {
    get { ByteString(raw: raw.field(0x73696e67756c6172, 0x4e616d650000000c, "singularName")) }
    set { raw.setField("singularName", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var storageVersionHash: ByteString {
    get { ByteString(raw: raw.field(0x73746f7261676556, 0x657273696f6e48ff, "storageVersionHash")) }
    set { raw.setField("storageVersionHash", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var version: ByteString {
    get { ByteString(raw: raw.field(0x76657273696f6e00, 0x0000000000000007, "version")) }
    set { raw.setField("version", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
public struct APIResourceList: BuiltInView, KindFields {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var groupVersion: ByteString {
    get { ByteString(raw: raw.field(0x67726f7570566572, 0x73696f6e0000000c, "groupVersion")) }
    set { raw.setField("groupVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resources: ListView<APIResource> {
    get { ListView<APIResource>(raw: raw.field(0x7265736f75726365, 0x7300000000000009, "resources")) }
    set { raw.setField("resources", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.Condition`.
///
/// It shares these fields with other types:
///
/// - `lastTransitionTime: ByteString?` — When the status last changed.
/// - `observedGeneration: Int64` — The metadata.generation that the condition reflects.
/// - `type: ByteString` — The name of the condition, which is unique in the list.
public struct Condition: BuiltInView, HasType, HasObservedGeneration, HasLastTransitionTime {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.Condition" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// An explanation for people.
  @_alwaysEmitIntoClient public var message: ByteString {
    get { ByteString(raw: raw.field(0x6d65737361676500, 0x0000000000000007, "message")) }
    set { raw.setField("message", newValue.raw) }
  }
  /// The cause of the last transition, as one CamelCase word for programs.
  @_alwaysEmitIntoClient public var reason: ByteString {
    get { ByteString(raw: raw.field(0x726561736f6e0000, 0x0000000000000006, "reason")) }
    set { raw.setField("reason", newValue.raw) }
  }
  /// Whether the condition holds: True, False or Unknown.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
public struct DeleteOptions: BuiltInView, KindFields {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var dryRun: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x64727952756e0000, 0x0000000000000006, "dryRun")) }
    set { raw.setField("dryRun", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var gracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x6772616365506572, 0x696f645365636fff, "gracePeriodSeconds")) }
    set { raw.setField("gracePeriodSeconds", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var ignoreStoreReadErrorWithClusterBreakingPotential: Bool? {
    get { Bool(ifPresent: raw.field(0x69676e6f72655374, 0x6f726552656164ff, "ignoreStoreReadErrorWithClusterBreakingPotential")) }
    set { raw.setField("ignoreStoreReadErrorWithClusterBreakingPotential", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var orphanDependents: Bool? {
    get { Bool(ifPresent: raw.field(0x6f727068616e4465, 0x70656e64656e74ff, "orphanDependents")) }
    set { raw.setField("orphanDependents", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var preconditions: Preconditions? {
    get { Preconditions(ifPresent: raw.field(0x707265636f6e6469, 0x74696f6e7300000d, "preconditions")) }
    set { raw.setField("preconditions", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var propagationPolicy: ByteString? {
    get { ByteString(ifPresent: raw.field(0x70726f7061676174, 0x696f6e506f6c69ff, "propagationPolicy")) }
    set { raw.setField("propagationPolicy", newValue?.raw) }
  }
}

/// Selects objects by their labels. All conditions must be met.
public struct MetaV1LabelSelector: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Conditions that labels have to meet.
  @_alwaysEmitIntoClient public var matchExpressions: ListView<LabelSelectorRequirement> {
    get { ListView<LabelSelectorRequirement>(raw: raw.field(0x6d61746368457870, 0x72657373696f6eff, "matchExpressions")) }
    set { raw.setField("matchExpressions", unlessEmpty: newValue.raw) }
  }
  /// Labels that the objects must have, with these values.
  @_alwaysEmitIntoClient public var matchLabels: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6d617463684c6162, 0x656c73000000000b, "matchLabels")) }
    set { raw.setField("matchLabels", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString` — The name of the label.
/// - `values: ListView<ByteString>` — The values for In and NotIn.
public struct LabelSelectorRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// How the label is compared with the values: In, NotIn, Exists or DoesNotExist.
  @_alwaysEmitIntoClient public var `operator`: ByteString {
    get { ByteString(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta`.
///
/// It shares these fields with other types:
///
/// - `resourceVersion: ByteString`
public struct ListMeta: BuiltInView, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `continue`: ByteString {
    get { ByteString(raw: raw.field(0x636f6e74696e7565, 0x0000000000000008, "continue")) }
    set { raw.setField("continue", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var remainingItemCount: Int64? {
    get { Int64(ifPresent: raw.field(0x72656d61696e696e, 0x674974656d436fff, "remainingItemCount")) }
    set { raw.setField("remainingItemCount", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var selfLink: ByteString {
    get { ByteString(raw: raw.field(0x73656c664c696e6b, 0x0000000000000008, "selfLink")) }
    set { raw.setField("selfLink", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var shardInfo: ShardInfo? {
    get { ShardInfo(ifPresent: raw.field(0x7368617264496e66, 0x6f00000000000009, "shardInfo")) }
    set { raw.setField("shardInfo", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry`.
public struct ManagedFieldsEntry: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The API version to which the field paths refer.
  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", unlessEmpty: newValue.raw) }
  }
  /// The format of the field set. Always FieldsV1.
  @_alwaysEmitIntoClient public var fieldsType: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64735479, 0x706500000000000a, "fieldsType")) }
    set { raw.setField("fieldsType", unlessEmpty: newValue.raw) }
  }
  /// The fields that the manager owns.
  @_alwaysEmitIntoClient public var fieldsV1: Value? {
    get { Value(ifPresent: raw.field(0x6669656c64735631, 0x0000000000000008, "fieldsV1")) }
    set { raw.setField("fieldsV1", newValue?.raw) }
  }
  /// The name of the client that owns the fields.
  @_alwaysEmitIntoClient public var manager: ByteString {
    get { ByteString(raw: raw.field(0x6d616e6167657200, 0x0000000000000007, "manager")) }
    set { raw.setField("manager", unlessEmpty: newValue.raw) }
  }
  /// How the manager wrote the fields: Apply or Update.
  @_alwaysEmitIntoClient public var operation: ByteString {
    get { ByteString(raw: raw.field(0x6f7065726174696f, 0x6e00000000000009, "operation")) }
    set { raw.setField("operation", unlessEmpty: newValue.raw) }
  }
  /// The subresource through which it wrote them. Empty for the object itself.
  @_alwaysEmitIntoClient public var subresource: ByteString {
    get { ByteString(raw: raw.field(0x7375627265736f75, 0x726365000000000b, "subresource")) }
    set { raw.setField("subresource", unlessEmpty: newValue.raw) }
  }
  /// When the manager last changed a field.
  @_alwaysEmitIntoClient public var time: ByteString? {
    get { ByteString(ifPresent: raw.field(0x74696d6500000000, 0x0000000000000004, "time")) }
    set { raw.setField("time", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta`.
///
/// It shares these fields with other types:
///
/// - `namespace: ByteString` — The namespace of the object. It cannot be changed.
/// - `resourceVersion: ByteString` — Changes with every write. An update that names an older one is refused.
/// - `uid: ByteString` — Identifies the object uniquely, also among earlier objects of the same name.
public struct ObjectMeta: BuiltInView, HasNamespace, HasUid, HasResourceVersion {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// Notes for people and programs. Selectors do not use them.
  @_alwaysEmitIntoClient public var annotations: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x616e6e6f74617469, 0x6f6e73000000000b, "annotations")) }
    set { raw.setField("annotations", unlessEmpty: newValue.raw) }
  }
  /// CreationTimestamp is a timestamp that the server sets when it creates the object.
  @_alwaysEmitIntoClient public var creationTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x6372656174696f6e, 0x54696d65737461ff, "creationTimestamp")) }
    set { raw.setField("creationTimestamp", newValue?.raw) }
  }
  /// Seconds between the request to delete the object and its end.
  @_alwaysEmitIntoClient public var deletionGracePeriodSeconds: Int64? {
    get { Int64(ifPresent: raw.field(0x64656c6574696f6e, 0x47726163655065ff, "deletionGracePeriodSeconds")) }
    set { raw.setField("deletionGracePeriodSeconds", newValue?.raw) }
  }
  /// When the object will be gone. A delete request sets it.
  @_alwaysEmitIntoClient public var deletionTimestamp: ByteString? {
    get { ByteString(ifPresent: raw.field(0x64656c6574696f6e, 0x54696d65737461ff, "deletionTimestamp")) }
    set { raw.setField("deletionTimestamp", newValue?.raw) }
  }
  /// Names of cleanup work that must finish before the object is removed. Each controller removes its own entry.
  @_alwaysEmitIntoClient public var finalizers: ListView<ByteString> {
    get { ListView<ByteString>(raw: raw.field(0x66696e616c697a65, 0x727300000000000a, "finalizers")) }
    set { raw.setField("finalizers", unlessEmpty: newValue.raw) }
  }
  /// The beginning of the name. The server adds the rest, if there is no name.
  @_alwaysEmitIntoClient public var generateName: ByteString {
    get { ByteString(raw: raw.field(0x67656e6572617465, 0x4e616d650000000c, "generateName")) }
    set { raw.setField("generateName", unlessEmpty: newValue.raw) }
  }
  /// Counts the changes of the spec.
  @_alwaysEmitIntoClient public var generation: Int64 {
    get { Int64(raw: raw.field(0x67656e6572617469, 0x6f6e00000000000a, "generation")) }
    set { raw.setField("generation", unlessEmpty: newValue.raw) }
  }
  /// Names and values by which objects are selected.
  @_alwaysEmitIntoClient public var labels: MapView<ByteString> {
    get { MapView<ByteString>(raw: raw.field(0x6c6162656c730000, 0x0000000000000006, "labels")) }
    set { raw.setField("labels", unlessEmpty: newValue.raw) }
  }
  /// Which program has set which fields. Server-side apply needs it.
  @_alwaysEmitIntoClient public var managedFields: ListView<ManagedFieldsEntry> {
    get { ListView<ManagedFieldsEntry>(raw: raw.field(0x6d616e6167656446, 0x69656c647300000d, "managedFields")) }
    set { raw.setField("managedFields", unlessEmpty: newValue.raw) }
  }
  /// The name, which no other object of the kind has in the namespace. It cannot be changed.
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  /// Objects that this one belongs to. When all are gone, it is deleted, too.
  @_alwaysEmitIntoClient public var ownerReferences: ListView<OwnerReference> {
    get { ListView<OwnerReference>(raw: raw.field(0x6f776e6572526566, 0x6572656e6365730f, "ownerReferences")) }
    set { raw.setField("ownerReferences", unlessEmpty: newValue.raw) }
  }
  /// No longer used.
  @_alwaysEmitIntoClient public var selfLink: ByteString {
    get { ByteString(raw: raw.field(0x73656c664c696e6b, 0x0000000000000008, "selfLink")) }
    set { raw.setField("selfLink", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference`.
///
/// It shares these fields with other types:
///
/// - `kind: ByteString` — The kind of the owner.
/// - `name: ByteString` — The name of the owner.
public struct OwnerReference: BuiltInView, HasName, HasKind {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  /// The group and version of the owner.
  @_alwaysEmitIntoClient public var apiVersion: ByteString {
    get { ByteString(raw: raw.field(0x6170695665727369, 0x6f6e00000000000a, "apiVersion")) }
    set { raw.setField("apiVersion", newValue.raw) }
  }
  /// Whether an owner that is deleted in the foreground waits for this object.
  @_alwaysEmitIntoClient public var blockOwnerDeletion: Bool? {
    get { Bool(ifPresent: raw.field(0x626c6f636b4f776e, 0x657244656c6574ff, "blockOwnerDeletion")) }
    set { raw.setField("blockOwnerDeletion", newValue?.raw) }
  }
  /// Whether the owner manages this object. One owner at most does.
  @_alwaysEmitIntoClient public var controller: Bool? {
    get { Bool(ifPresent: raw.field(0x636f6e74726f6c6c, 0x657200000000000a, "controller")) }
    set { raw.setField("controller", newValue?.raw) }
  }
  /// The uid of the owner.
  @_alwaysEmitIntoClient public var uid: ByteString {
    get { ByteString(raw: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions`.
public struct Preconditions: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var resourceVersion: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7265736f75726365, 0x56657273696f6e0f, "resourceVersion")) }
    set { raw.setField("resourceVersion", newValue?.raw) }
  }
  @_alwaysEmitIntoClient public var uid: ByteString? {
    get { ByteString(ifPresent: raw.field(0x7569640000000000, 0x0000000000000003, "uid")) }
    set { raw.setField("uid", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.ShardInfo`.
public struct ShardInfo: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.ShardInfo" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var selector: ByteString {
    get { ByteString(raw: raw.field(0x73656c6563746f72, 0x0000000000000008, "selector")) }
    set { raw.setField("selector", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.Status`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `message: ByteString`
/// - `reason: ByteString`
public struct Status: BuiltInView, KindFields, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.Status" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var code: Int64 {
    get { Int64(raw: raw.field(0x636f646500000000, 0x0000000000000004, "code")) }
    set { raw.setField("code", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var details: StatusDetails? {
    get { StatusDetails(ifPresent: raw.field(0x64657461696c7300, 0x0000000000000007, "details")) }
    set { raw.setField("details", newValue?.raw) }
  }
  /// Standard object's metadata: its name, labels and annotations.
  @_alwaysEmitIntoClient public var metadata: ListMeta {
    get { ListMeta(raw: raw.field(0x6d65746164617461, 0x0000000000000008, "metadata")) }
    set { raw.setField("metadata", newValue.raw) }
  }
  /// The current state of the object. Controllers write it.
  @_alwaysEmitIntoClient public var status: ByteString {
    get { ByteString(raw: raw.field(0x7374617475730000, 0x0000000000000006, "status")) }
    set { raw.setField("status", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause`.
///
/// It shares these fields with other types:
///
/// - `message: ByteString`
/// - `reason: ByteString`
public struct StatusCause: BuiltInView, HasMessage, HasReason {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var field: ByteString {
    get { ByteString(raw: raw.field(0x6669656c64000000, 0x0000000000000005, "field")) }
    set { raw.setField("field", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails`.
///
/// It shares these fields with other types:
///
/// - `group: ByteString`
/// - `uid: ByteString`
public struct StatusDetails: BuiltInView, HasUid, HasGroup {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var causes: ListView<StatusCause> {
    get { ListView<StatusCause>(raw: raw.field(0x6361757365730000, 0x0000000000000006, "causes")) }
    set { raw.setField("causes", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var kind: ByteString {
    get { ByteString(raw: raw.field(0x6b696e6400000000, 0x0000000000000004, "kind")) }
    set { raw.setField("kind", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var name: ByteString {
    get { ByteString(raw: raw.field(0x6e616d6500000000, 0x0000000000000004, "name")) }
    set { raw.setField("name", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var retryAfterSeconds: Int64 {
    get { Int64(raw: raw.field(0x7265747279416674, 0x65725365636f6eff, "retryAfterSeconds")) }
    set { raw.setField("retryAfterSeconds", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.WatchEvent`.
///
/// It shares these fields with other types:
///
/// - `type: ByteString`
public struct WatchEvent: BuiltInView, HasType {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.WatchEvent" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var object: Value? {
    get { Value(ifPresent: raw.field(0x6f626a6563740000, 0x0000000000000006, "object")) }
    set { raw.setField("object", newValue?.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
/// - `name: ByteString`
public struct APIGroup: BuiltInView, KindFields, HasName {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var preferredVersion: GroupVersionForDiscovery {
    get { GroupVersionForDiscovery(raw: raw.field(0x7072656665727265, 0x6456657273696fff, "preferredVersion")) }
    set { raw.setField("preferredVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var serverAddressByClientCIDRs: ListView<ServerAddressByClientCIDR> {
    get { ListView<ServerAddressByClientCIDR>(raw: raw.field(0x7365727665724164, 0x64726573734279ff, "serverAddressByClientCIDRs")) }
    set { raw.setField("serverAddressByClientCIDRs", unlessEmpty: newValue.raw) }
  }
  @_alwaysEmitIntoClient public var versions: ListView<GroupVersionForDiscovery> {
    get { ListView<GroupVersionForDiscovery>(raw: raw.field(0x76657273696f6e73, 0x0000000000000008, "versions")) }
    set { raw.setField("versions", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList`.
///
/// It shares these fields with other types:
///
/// - `apiVersion: ByteString` — APIVersion defines the API group and version of the object, such as apps/v1.
/// - `kind: ByteString` — What the object is, such as Pod.
public struct APIGroupList: BuiltInView, KindFields {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var groups: ListView<APIGroup> {
    get { ListView<APIGroup>(raw: raw.field(0x67726f7570730000, 0x0000000000000006, "groups")) }
    set { raw.setField("groups", unlessEmpty: newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery`.
public struct GroupVersionForDiscovery: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var groupVersion: ByteString {
    get { ByteString(raw: raw.field(0x67726f7570566572, 0x73696f6e0000000c, "groupVersion")) }
    set { raw.setField("groupVersion", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var version: ByteString {
    get { ByteString(raw: raw.field(0x76657273696f6e00, 0x0000000000000007, "version")) }
    set { raw.setField("version", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement`.
///
/// It shares these fields with other types:
///
/// - `key: ByteString`
/// - `values: ListView<ByteString>`
public struct FieldSelectorRequirement: BuiltInView, HasKey, HasValues {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var `operator`: ByteString {
    get { ByteString(raw: raw.field(0x6f70657261746f72, 0x0000000000000008, "operator")) }
    set { raw.setField("operator", newValue.raw) }
  }
}

/// The Kubernetes type `io.k8s.apimachinery.pkg.apis.meta.v1.GroupResource`.
public struct MetaV1GroupResource: BuiltInView {
  public static var schemaName: StaticString { "io.k8s.apimachinery.pkg.apis.meta.v1.GroupResource" }
  public var raw: Value
  @inlinable public init(raw: Value) { self.raw = raw }

  @_alwaysEmitIntoClient public var group: ByteString {
    get { ByteString(raw: raw.field(0x67726f7570000000, 0x0000000000000005, "group")) }
    set { raw.setField("group", newValue.raw) }
  }
  @_alwaysEmitIntoClient public var resource: ByteString {
    get { ByteString(raw: raw.field(0x7265736f75726365, 0x0000000000000008, "resource")) }
    set { raw.setField("resource", newValue.raw) }
  }
}
