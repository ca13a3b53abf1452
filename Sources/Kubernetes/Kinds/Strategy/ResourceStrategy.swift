public import APIMachinery
public import Documents
public import Primitives

/// The behaviour of one kind: what generic code needs to create, update, delete, select and print its objects.
///
/// Every requirement but `kinds` has a default. To add a kind, add its schema (scripts/tables/README.md), write a
/// strategy in the folder of its API group, and list it in `Strategies.all`.
public protocol ResourceStrategy: Sendable {
  /// The kinds that the strategy applies to, each with its group: `apps/Deployment`, `/Pod`.
  var kinds: [ByteString] { get }

  // MARK: Create and update

  /// The syntax of `metadata.name`.
  var nameRule: NameRules.Rule { get }
  var generation: GenerationPolicy { get }
  /// Whether a PUT creates an object that does not exist.
  var allowsCreateOnUpdate: Bool { get }
  /// Whether a PUT may omit `metadata.resourceVersion`.
  var allowsUnconditionalUpdate: Bool { get }
  /// Whether a create request can set the status, although the kind has a `status` subresource.
  var keepsStatusOnCreate: Bool { get }
  /// Whether writes allocate and release ClusterIPs and NodePorts.
  var allocatesAddresses: Bool { get }
  /// The path of the template from which a controller creates Pods or Jobs.
  var podTemplatePath: [ByteString]? { get }
  /// Whether updates may generally change the template at `podTemplatePath`.
  var hasMutableTemplate: Bool { get }
  /// Returns why kube-apiserver could not convert a request to its internal version.
  func conversionError(in request: Value) -> ByteString?
  /// Converts write-only input fields to their stored form.
  func normalize(_ object: Value) -> Value
  /// Sets the metadata that follows from the name, before admission.
  func defaultMetadata(of object: Value) -> Value
  /// Sets server-owned fields of a new object, after defaulting and mutating admission.
  func prepareForCreate(_ object: inout Value.Object, now: Value)
  /// Sets or restores server-owned fields of an updated object, after defaulting and mutating admission.
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value)
  /// Keeps list elements that the server added, when an imported manifest replaces the whole list.
  func keepUnlistedElements(in object: inout Value.Object, of old: Value)

  // MARK: Defaults and validation of schema types
  //
  // These tables apply wherever a type occurs. The rules for `core.v1.PodSpec` also apply to a Deployment's template.

  var defaults: DefaultValues { get }
  var computedDefaults: DefaultFunctions { get }
  var fieldRules: FieldRules { get }
  var typeRules: TypeChecks { get }

  // MARK: Validation of whole objects

  var immutableFields: [ImmutableField] { get }
  var finalizerDomains: FinalizerDomains { get }
  /// Whether a create request reports errors in the metadata only if the other fields have none.
  func validatesMetadataLast(in apiVersion: ByteString) -> Bool
  /// The group that `Invalid` errors name; nil for the group of the request.
  var errorGroup: ByteString? { get }
  /// Returns the forbidden changes that `immutableFields` cannot express. Both objects have their defaults.
  func validateUpdate(from old: Value, to new: Value) -> [FieldError]
  func validateStatus(of object: Value) -> [FieldError]
  /// Rejects empty lists in a request, where an absent list is valid. Defaulting removes them before other rules run.
  func validateEmptyLists(in request: Value) -> [FieldError]
  /// Validates embedded data, such as PEM blocks. It runs only for an object without other errors.
  func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]

  // MARK: Warnings

  /// Where the object's name appears in DNS, for the warning that it is not a DNS label.
  var useOfNameInDNS: ByteString? { get }
  /// Whether `warnings` also runs for updates that change neither `spec` nor `metadata`.
  var warnsOnEveryUpdate: Bool { get }
  func warnings(for object: Value, isNew: Bool) -> [ByteString]
  /// Like `warnings(for:isNew:)`, for a kind whose warnings depend on the stored object.
  func warnings(for object: Value, replacing old: Value?) -> [ByteString]

  // MARK: Subresources

  /// Whether a write to `status` can change labels, annotations and finalizers, as the controllers of older kinds do.
  var statusWritesMetadata: Bool { get }
  /// Returns the fields that a write cannot change; nil for the usual ones, `status` or `spec`.
  /// - Parameter subresource: empty for the object itself.
  func resetFields(for subresource: ByteString) -> [[ByteString]]?
  /// Applies a write that changes less than its `resetFields` allow; nil for the generic handling.
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value) -> Value?
  /// Returns the fields of `spec` that are immutable except through this subresource.
  func specFields(writtenBy subresource: ByteString) -> [ByteString]
  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError]

  // MARK: Deletion

  /// Whether a DELETE responds with the object instead of a `Status`.
  var returnsDeletedObject: Bool { get }
  /// Whether the garbage collector handles the kind. If not, propagation policies add no finalizer.
  var isGarbageCollected: Bool { get }
  /// Whether a DELETE orphans the dependents if neither its options nor the object's finalizers name a policy.
  var orphansDependentsByDefault: Bool { get }
  /// Whether finalizers outside `metadata.finalizers` block the deletion.
  func hasOwnFinalizers(_ object: Value) -> Bool
  func deletion(of object: Value, _ context: DeletionContext) -> Deletion

  // MARK: Reads

  /// Returns the field selectors besides `metadata.name` and `metadata.namespace`.
  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]?
  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString
  /// The table cells by column name. The schema lists the columns.
  var cells: [ByteString: Cell] { get }
  /// Whether table rows carry the condition `Completed`.
  var marksCompletedRows: Bool { get }
}

/// Constant defaults by field. Each key lists the short names of schema types, separated by spaces.
public typealias DefaultValues = KeyValuePairs<ByteString, Value.Object>
/// Defaults that depend on other fields, and the removal of fields whose feature gates are off by default.
public typealias DefaultFunctions = KeyValuePairs<
  ByteString, @Sendable (inout Value.Object, DefaultingRoot) -> Void
>
/// Validation of single fields. Required strings and enumerations need no entry: the schema has them. The entry
/// `"*": .custom` disables those for all of a type's fields.
public typealias FieldRules = KeyValuePairs<ByteString, [ByteString: FieldRule]>
/// Validation that involves several fields of a type.
public typealias TypeChecks = KeyValuePairs<
  ByteString, @Sendable (inout RuleChecker, Value) -> Void
>

/// The object that is being defaulted. Some defaults apply to a Pod or a Job, but not to a template of one.
public enum DefaultingRoot: Sendable {
  case pod, job, other
}

/// When the name of a finalizer needs a domain, unless Kubernetes defines it.
public enum FinalizerDomains: Sendable {
  case optional, requiredOnCreate, required
}

/// How the server maintains `metadata.generation`.
public enum GenerationPolicy: Sendable {
  case unset
  /// The generation is always 1.
  case constant
  /// The generation is incremented by every change outside `metadata` and `status`.
  case countsChanges
  case countsChangesAndAnnotations
  /// An empty list or map in a request also counts, because kube-apiserver compares it with the stored nil.
  case countsChangesAndEmptyValues
}
