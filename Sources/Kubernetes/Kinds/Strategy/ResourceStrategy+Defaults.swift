public import APIMachinery
public import Documents
public import Primitives

extension ResourceStrategy {
  public var nameRule: NameRules.Rule { .subdomain }
  public var generation: GenerationPolicy { .unset }
  public var allowsCreateOnUpdate: Bool { false }
  public var allowsUnconditionalUpdate: Bool { true }
  public var keepsStatusOnCreate: Bool { false }
  public var allocatesAddresses: Bool { false }
  public var podTemplatePath: [ByteString]? { nil }
  public var hasMutableTemplate: Bool { true }
  public func conversionError(in request: Value) -> ByteString? { nil }
  public func normalize(_ object: Value) -> Value { object }
  public func defaultMetadata(of object: Value) -> Value { object }
  public func prepareForCreate(_ object: inout Value.Object, now: Value) {}
  public func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {}
  public func keepUnlistedElements(in object: inout Value.Object, of old: Value) {}
  public var defaults: DefaultValues { [:] }
  public var computedDefaults: DefaultFunctions { [:] }
  public var fieldRules: FieldRules { [:] }
  public var typeRules: TypeChecks { [:] }
  public var immutableFields: [ImmutableField] { [] }
  public func validatesMetadataLast(in apiVersion: ByteString) -> Bool { false }
  public var finalizerDomains: FinalizerDomains { .required }
  public var errorGroup: ByteString? { nil }
  public func validateUpdate(from old: Value, to new: Value) -> [FieldError] { [] }
  public func validateEmptyLists(in request: Value) -> [FieldError] { [] }
  public func validateStatus(of object: Value) -> [FieldError] { [] }
  public func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]
  { [] }
  public var useOfNameInDNS: ByteString? { nil }
  public var warnsOnEveryUpdate: Bool { false }
  public func warnings(for object: Value, isNew: Bool) -> [ByteString] { [] }
  public func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    warnings(for: object, isNew: old == nil)
  }
  public var statusWritesMetadata: Bool { true }
  public func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    guard subresource == "status", !statusWritesMetadata else { return nil }
    return [["spec"]]
      + ["annotations", "finalizers", "labels", "ownerReferences"].map { ["metadata", $0] }
  }
  public func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value)
    -> Value?
  { nil }
  public func specFields(writtenBy subresource: ByteString) -> [ByteString] { [] }
  public func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    []
  }
  public var returnsDeletedObject: Bool { false }
  public var isGarbageCollected: Bool { true }
  public var orphansDependentsByDefault: Bool { false }
  public func hasOwnFinalizers(_ object: Value) -> Bool { false }
  public func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    context.finalize(object)
  }
  public func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? { nil }
  public func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
    "field label not supported: \(name)"
  }
  public var cells: [ByteString: Cell] { [:] }
  public var marksCompletedRows: Bool { false }
}
