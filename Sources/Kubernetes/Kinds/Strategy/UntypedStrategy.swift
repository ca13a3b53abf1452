internal import APIMachinery
internal import APITypes
public import Documents
internal import Primitives

// What the kinds need that do not use views yet.

protocol UntypedStrategy: TableStrategy, SelectorStrategy, SubresourceStrategy, DeletionStrategy,
  RequestStrategy
where Object == Value {
  var nameRule: NameRules.Rule { get }
  var generation: GenerationPolicy { get }
  var allowsCreateOnUpdate: Bool { get }
  var allowsUnconditionalUpdate: Bool { get }
  var keepsStatusOnCreate: Bool { get }
  var allocatesAddresses: Bool { get }
  var podTemplatePath: [ByteString]? { get }
  var hasMutableTemplate: Bool { get }
  func prepareForCreate(_ object: inout Value.Object, now: Value)
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value)
  func keepUnlistedElements(in object: inout Value.Object, of old: Value)

  var defaults: DefaultValues { get }
  var computedDefaults: DefaultFunctions { get }
  var fieldRules: FieldRules { get }
  var typeChecks: TypeChecks { get }

  var finalizerDomains: FinalizerDomains { get }
  var errorGroup: ByteString? { get }
  var useOfNameInDNS: ByteString? { get }
  var warnsOnEveryUpdate: Bool { get }
  func warnings(for object: Value, isNew: Bool) -> [ByteString]
  var statusWritesMetadata: Bool { get }
  func resetFields(for subresource: ByteString) -> [[ByteString]]?
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value) -> Value?
  func specFields(writtenBy subresource: ByteString) -> [ByteString]
  var returnsDeletedObject: Bool { get }
  var isGarbageCollected: Bool { get }
  var orphansDependentsByDefault: Bool { get }
  var marksCompletedRows: Bool { get }
}

typealias DefaultValues = KeyValuePairs<ByteString, Value.Object>
typealias DefaultFunctions = KeyValuePairs<
  ByteString, @Sendable (inout Value.Object, DefaultingRoot) -> Void
>
typealias FieldRules = KeyValuePairs<ByteString, [ByteString: FieldRule]>
typealias TypeChecks = KeyValuePairs<
  ByteString, @Sendable (inout RuleChecker, Value) -> Void
>

extension UntypedStrategy {
  var nameRule: NameRules.Rule { .subdomain }
  var generation: GenerationPolicy { .unset }
  var allowsCreateOnUpdate: Bool { false }
  var allowsUnconditionalUpdate: Bool { true }
  var keepsStatusOnCreate: Bool { false }
  var allocatesAddresses: Bool { false }
  var podTemplatePath: [ByteString]? { nil }
  var hasMutableTemplate: Bool { true }
  func prepareForCreate(_ object: inout Value.Object, now: Value) {}
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {}
  func keepUnlistedElements(in object: inout Value.Object, of old: Value) {}
  var defaults: DefaultValues { [:] }
  var computedDefaults: DefaultFunctions { [:] }
  var fieldRules: FieldRules { [:] }
  var typeChecks: TypeChecks { [:] }
  var finalizerDomains: FinalizerDomains { .required }
  var errorGroup: ByteString? { nil }
  var useOfNameInDNS: ByteString? { nil }
  var warnsOnEveryUpdate: Bool { false }
  func warnings(for object: Value, isNew: Bool) -> [ByteString] { [] }
  func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    warnings(for: object, isNew: old == nil)
  }
  var statusWritesMetadata: Bool { true }
  func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    guard subresource == "status", !statusWritesMetadata else { return nil }
    return [["spec"]]
      + ["annotations", "finalizers", "labels", "ownerReferences"].map { ["metadata", $0] }
  }
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value)
    -> Value?
  { nil }
  func specFields(writtenBy subresource: ByteString) -> [ByteString] { [] }
  var returnsDeletedObject: Bool { false }
  var isGarbageCollected: Bool { true }
  var orphansDependentsByDefault: Bool { false }
  func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    context.finalize(object)
  }
  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? { nil }
  var cells: [ByteString: Cell] { [:] }
  var marksCompletedRows: Bool { false }
  var traits: KindTraits {
    KindTraits {
      $0.nameRule = nameRule
      $0.generation = generation
      $0.allowsCreateOnUpdate = allowsCreateOnUpdate
      $0.allowsUnconditionalUpdate = allowsUnconditionalUpdate
      $0.keepsStatusOnCreate = keepsStatusOnCreate
      $0.allocatesAddresses = allocatesAddresses
      $0.podTemplatePath = podTemplatePath
      $0.hasMutableTemplate = hasMutableTemplate
      $0.finalizerDomains = finalizerDomains
      $0.errorGroup = errorGroup
      $0.useOfNameInDNS = useOfNameInDNS
      $0.warnsOnEveryUpdate = warnsOnEveryUpdate
      $0.statusWritesMetadata = statusWritesMetadata
      $0.returnsDeletedObject = returnsDeletedObject
      $0.isGarbageCollected = isGarbageCollected
      $0.orphansDependentsByDefault = orphansDependentsByDefault
      $0.marksCompletedRows = marksCompletedRows
    }
  }
  func prepareForCreate(_ object: inout Value, now: ByteString) {
    var own = object.object!; prepareForCreate(&own, now: now.raw); object = .object(own)
  }
  func prepareForUpdate(_ object: inout Value, from old: Value, now: ByteString) {
    var own = object.object!; prepareForUpdate(&own, from: old, now: now.raw); object = .object(own)
  }
  func keepUnlistedElements(in object: inout Value, of old: Value) {
    var own = object.object!; keepUnlistedElements(in: &own, of: old); object = .object(own)
  }
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: ByteString)
    -> Value?
  { merge(subresource, of: proposed, into: old, now: now.raw) }
  var typeRules: [TypeRule] {
    func rule(_ names: ByteString, _ content: TypeRule.Content) -> TypeRule {
      var rule = TypeRule([], content)
      rule.types = names.split(separator: " ").map(KubernetesSchema.fullName)
      return rule
    }
    var all = defaults.map { rule($0, .defaults($1, isForPodsOnly: false)) }
    if kinds == ["/Pod"] {
      all.append(
        rule("core.v1.PodSpec", .defaults(["enableServiceLinks": true], isForPodsOnly: true)))
    }
    all += computedDefaults.map { rule($0, .computedDefaults($1)) }
    all += fieldRules.map {
      rule($0, .fields($1.filter { $0.key != "*" }, replacesSchema: $1["*"] != nil))
    }
    return all + typeChecks.map { rule($0, .check(TypeCheck(body: $1))) }
  }
}

extension Value: ObjectView {
  public static var schemaName: StaticString { "" }
}

extension RuleChecker {
  /// Runs `body` for each element of a list, with the element as the current field path.
  mutating func each(
    _ field: ByteString, of value: Value, _ body: (inout RuleChecker, Int, Value) -> Void
  ) {
    for (index, element) in (value[field]?.elements ?? []).enumerated() {
      guard WorkBudget.spend(steps: 20) else { return }
      inside(.field(field), .element(index)) { body(&$0, index, element) }
    }
  }

  /// Runs `body` for a member of `owner` that is set, with the member as the current field path.
  mutating func ifSet(
    _ field: ByteString, of owner: Value, _ body: (inout RuleChecker, Value) -> Void
  ) {
    if let member = owner[field] { inside(.field(field)) { body(&$0, member) } }
  }

  /// Applies single-field rules to the members of `owner`.
  mutating func checkMembers(of owner: Value, _ rules: KeyValuePairs<ByteString, FieldRule>) {
    for (field, rule) in rules { check(owner[field], rule, at: field) }
  }

  /// Validates an optional enumeration, for which an empty string is not the same as no value.
  mutating func allowChoice(_ field: ByteString, of owner: Value, _ supported: [ByteString]) {
    if let value = owner[field] { check(value, .alwaysOneOf(supported), at: field) }
  }

  mutating func requireChoice(
    _ field: ByteString, of owner: Value, _ supported: [ByteString], _ detail: ByteString = ""
  ) {
    if Value.isMissing(owner[field]) { return required(field, detail) }
    allowChoice(field, of: owner, supported)
  }

  /// Validates a required name. `detail` explains the error for a missing one.
  mutating func requireName(
    _ field: ByteString, of owner: Value, _ rule: NameRules.Rule, _ detail: ByteString = ""
  ) {
    let name = owner.string(field)
    if name.isEmpty { return required(field, detail) }
    invalid(field, name, NameRules.errorMessages(name: name, rule: rule))
  }

  /// Reports each element of a list whose key an earlier one has. A nil key is ignored.
  /// - Parameter member: the path below the element that errors name, with its leading dot.
  mutating func rejectRepeats(_ keys: [Value?], in list: ByteString, member: ByteString = "") {
    var seen: Set<Value> = []
    for case (let index, let key?) in keys.enumerated() where !seen.insert(key).inserted {
      duplicate("\(list)[\(index)]\(member)", key)
    }
  }

  /// Validates a required list in which `*` must be the only element. `title` names the elements.
  mutating func requireWildcardList(
    _ field: ByteString, of owner: Value, _ title: ByteString, _ detail: ByteString = ""
  ) {
    let elements = owner.list(field)
    if elements.isEmpty { required(field, detail) }
    if elements.count > 1, elements.contains("*") {
      invalid(field, owner[field], "if '*' is present, must not specify other \(title)")
    }
  }

  /// Applies a rule to a field that may be absent, but for which an empty string is a value like any other.
  mutating func check(ifSet field: ByteString, of owner: Value, _ rule: FieldRule) {
    guard let value = owner[field] else { return }
    guard case .label = rule else { return check(value, rule, at: field) }
    invalid(field, value.string ?? "", NameRules.errorMessages(label: value.string ?? ""))
  }

  /// Runs `body` for each element of a list that errors name by `field`.
  mutating func each(
    _ field: ByteString, in elements: [Value], _ body: (inout RuleChecker, Value) -> Void
  ) {
    for (index, element) in elements.enumerated() {
      inside(.field(field), .element(index)) { body(&$0, element) }
    }
  }

  /// Reports each of the string fields that is absent or empty.
  mutating func require(strings fields: ByteString..., of owner: Value) {
    for field in fields where Value.isMissing(owner[field]) { required(field) }
  }

  /// Validates fields that become segments of a URL path.
  mutating func check(pathSegments fields: ByteString..., of owner: Value) {
    for field in fields {
      let text = owner.string(field)
      invalid(field, text, NameRules.errorMessages(name: text, rule: .pathSegment))
    }
  }

  mutating func checkConditions(_ field: ByteString = "conditions", of owner: Value) {
    checkConditions(\.conditions, of: ServiceStatus(owner))
  }
  mutating func checkClientConfig(_ client: Value, at field: ByteString) {
    checkClientConfig(WebhookClientConfig(client), at: field)
  }
  mutating func checkLabels(_ labels: Value?, at field: ByteString) {
    checkLabels(MapView(raw: labels ?? .null), at: field)
  }
  mutating func checkAnnotations(_ labels: Value?, at field: ByteString) {
    checkAnnotations(MapView(raw: labels ?? .null), at: field)
  }
  mutating func checkSecurityLevels(_ labels: Value?) {
    checkSecurityLevels(MapView(raw: labels ?? .null))
  }
  mutating func checkOwners(_ owners: [Value]) { checkOwners(ListView(raw: .array(owners))) }
  mutating func checkLabelSelector(_ value: Value) {
    checkLabelSelector(MetaV1LabelSelector(value))
  }
  mutating func checkOperands(of value: Value) -> Bool {
    checkOperands(of: LabelSelectorRequirement(value))
  }
  mutating func checkLabelSyntax(of value: Value) {
    checkLabelSyntax(of: LabelSelectorRequirement(value))
  }
  mutating func checkBackendPort(of value: Value) { checkBackendPort(of: ServiceReference(value)) }
  static func matches(_ selector: Value?, _ labels: Value?) -> Bool {
    matches(selector.map(MetaV1LabelSelector.init(raw:)), MapView(raw: labels ?? .null))
  }
}

extension ResourceStrategy {
  /// Drops a field of `spec` or `status` whose feature is disabled, unless the stored object uses it.
  func drop(
    disabled field: ByteString, in part: ByteString, of object: inout Value.Object, _ old: Value?
  ) {
    if object[part]?[field] == nil || old?[part]?[field] != nil { return }
    object[part] = object[part]?.with(field, nil)
  }

  /// Increments `metadata.generation` for a change that the kind's `GenerationPolicy` does not count.
  func incrementGeneration(of object: inout Value.Object, from old: Value) {
    object["metadata"] = object["metadata"]?.with(
      "generation", .integer(old.number("metadata", "generation") &+ 1))
  }
}

extension ResourceStrategy {
  /// Returns selectable fields whose selector names are also their paths.
  func selectable(_ names: ByteString...) -> [ByteString: SelectableField] {
    Dictionary(
      uniqueKeysWithValues: names.map { ($0, SelectableField(paths: [SelectableField.path($0)])) })
  }
}

extension Cells {
  /// Merges two sets of cells. The second takes precedence for a column that both have.
  static func joined(_ first: [ByteString: Cell], _ second: [ByteString: Cell]) -> [ByteString:
    Cell]
  {
    first.merging(second) { $1 }
  }

  static func names(_ containers: [Value]) -> ByteString {
    containers.map { $0.string("name") }.joined(separator: ",")
  }

  static func images(_ containers: [Value]) -> ByteString {
    containers.map { $0.string("image") }.joined(separator: ",")
  }

  static func isTrue(_ condition: ByteString, in object: Value) -> Bool {
    object.list("status", "conditions").contains {
      $0.string("type") == condition && $0.string("status") == "True"
    }
  }

  static func isDeleted(_ object: Value) -> Bool {
    object[path: "metadata", "deletionTimestamp"] != nil
  }

  /// The columns that describe a workload's pod template.
  static let template: [ByteString: Cell] = [
    "Containers": { object, _ in names(object.list("spec", "template", "spec", "containers")) },
    "Images": { object, _ in images(object.list("spec", "template", "spec", "containers")) },
    "Selector": { object, _ in selector(object[path: "spec", "selector"]) },
  ]

  static let replicas: [ByteString: Cell] = [
    // `spec.replicas` defaults to 1.
    "Desired": { object, _ in ByteString(object.number("spec", "replicas", or: 1)) },
    "Current": { object, _ in ByteString(object.number("status", "replicas")) },
    "Ready": { object, _ in ByteString(object.number("status", "readyReplicas")) },
  ]

  static func readyOfDesired(_ object: Value) -> ByteString {
    "\(object.number("status", "readyReplicas"))/\(object.number("spec", "replicas", or: 1))"
  }
}

extension ResourceStrategy {
  func setStatus(_ object: inout Value.Object, _ field: ByteString, _ value: Value) {
    var status = object["status"]?.object ?? Value.Object()
    status[field] = value
    object["status"] = .object(status)
  }

  /// Restores the old elements of a list in `spec` that match `isKept` and whose `key` the new list lacks.
  func keepSpecElements(
    _ object: inout Value.Object, _ field: ByteString, of old: Value, where isKept: (Value) -> Bool
  ) {
    guard case .object(var spec)? = object["spec"] else { return }
    let elements = spec[field]?.elements ?? []
    let keys = Set(elements.map { $0["key"] })
    let kept = old.list("spec", field).filter { isKept($0) && !keys.contains($0["key"]) }
    if kept.isEmpty { return }
    spec[field] = .array(elements + kept)
    object["spec"] = .object(spec)
  }

  func defaultRollingUpdate(_ strategy: inout Value.Object, _ fields: Value.Object) {
    guard strategy["type"] == "RollingUpdate" else { return }
    var update = strategy["rollingUpdate"]?.object ?? Value.Object()
    for field in fields.members where update[field.name] == nil { update[field.name] = field.value }
    strategy["rollingUpdate"] = .object(update)
  }
}

extension ResourceStrategy {
  /// Validates the status of a workload.
  /// - Parameter fields: its replica counts, none of which may exceed the first.
  func validateReplicaCounts(of object: Value, _ fields: [ByteString]) -> [FieldError] {
    func count(_ field: ByteString) -> Int64 { object.number("status", field) }
    func error(_ field: ByteString, _ rule: ByteString) -> FieldError {
      .invalid("status.\(field)", .integer(count(field)), rule)
    }
    var errors = (fields + ["unavailableReplicas", "observedGeneration"])
      .filter { count($0) < 0 }.map { error($0, "must be greater than or equal to 0") }
    for field in fields.dropFirst() where count(field) > count("replicas") {
      errors.append(error(field, "cannot be greater than status.replicas"))
    }
    if fields.contains("availableReplicas"), count("availableReplicas") > count("readyReplicas") {
      errors.append(error("availableReplicas", "cannot be greater than readyReplicas"))
    }
    return errors
  }

  func validateImmutableData(_ old: Value, _ new: Value) -> [FieldError] {
    guard old["immutable"] == true else { return [] }
    var errors: [FieldError] = []
    if new["immutable"] != true {
      errors += forbiddenUpdate("immutable", "field is immutable when `immutable` is set")
    }
    for field in ["data", "binaryData"] where old[field] != new[field] {
      errors += forbiddenUpdate(field, "field is immutable when `immutable` is set")
    }
    return errors
  }
}
