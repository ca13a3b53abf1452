internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates one `openAPIV3Schema` of a CRD. The depth limit of documents bounds the recursion.
///
/// As in kube-apiserver, defaults are checked only in a structural schema, and CEL rules are compiled only if the
/// defaults are valid too, because their errors would otherwise mislead.
struct CRDSchemaValidator {
  /// What a node inherits from the nodes around it.
  private struct Scope {
    var compilesRules: Bool
    /// How many values of an object the node can apply to; nil if the schema sets no bound.
    var occurrences: Estimate? = 1
    /// The outermost enclosing list whose elements cannot be matched with their old values.
    var uncorrelatable: SchemaNode?
    /// Whether the node describes the `apiVersion`, `kind` or `metadata` of a resource, or a part of them.
    var isResourceField = false
    /// Where the node is, if defaults are forbidden there.
    var placeWithoutDefaults: ByteString?
  }

  private var errors = SchemaErrors()
  private var rules = RuleCompilation()
  /// Whether every check runs, whatever the earlier ones found.
  private let isExhaustive: Bool

  /// Validates a schema.
  /// - Parameter stored: the schemas that it replaces. Their errors are ignored, so that a CRD which an earlier release
  ///   accepted can still be changed.
  static func errors(in schema: Value, at field: ByteString, replacing stored: [Value])
    -> [FieldError]
  {
    guard WorkBudget.spend(steps: 10 * stored.count), !stored.contains(schema) else { return [] }
    let root = SchemaNode(schema, at: field)
    var validator = CRDSchemaValidator(isExhaustive: false)
    let errors = validator.check(root)
    if errors.isEmpty || stored.isEmpty { return errors }
    // An ignored error must not hide the checks that follow it, so the schema is validated again.
    validator = CRDSchemaValidator(isExhaustive: false)
    for old in stored where !WorkBudget.isExceeded {
      var earlier = CRDSchemaValidator(isExhaustive: true)
      validator.errors.inherited.formUnion(earlier.check(SchemaNode(old, at: field)))
    }
    return validator.check(root)
  }

  private init(isExhaustive: Bool) { self.isExhaustive = isExhaustive }

  private func hasPassed(since count: Int) -> Bool { isExhaustive || errors.count == count }

  private mutating func check(_ root: SchemaNode) -> [FieldError] {
    errors.forbid(root, "nullable", "nullable cannot be true at the root")
    let start = errors.count
    var unsupported = SchemaErrors(inherited: errors.inherited)
    for detail in root.subtree.flatMap(\.unsupportedFeatures) {
      unsupported.add(.invalid(root.path, "", detail))
    }
    let isSupported = isExhaustive || unsupported.all.isEmpty
    if isSupported { errors.add(all: SchemaErrors.structure(of: root)) }
    if isSupported, hasPassed(since: start) { errors.add(all: DefaultValidator.errors(in: root)) }
    check(root, Scope(compilesRules: isSupported && hasPassed(since: start)))
    errors.add(all: rules.errors(of: root))
    // All these errors but that of `$schema` have been reported already.
    if hasPassed(since: 0) { errors.add(all: unsupported.all) }
    return errors.all
  }

  private mutating func check(_ node: SchemaNode, _ scope: Scope) {
    guard WorkBudget.spend(steps: 500) else { return }
    let start = errors.count
    errors.checkKeywords(node)
    if let place = scope.placeWithoutDefaults {
      errors.forbid(node, "default", "must not be set \(place)")
    }
    if scope.isResourceField, node.isEmbeddedResource {
      errors.forbid(
        node, "x-kubernetes-embedded-resource", "must not be used inside of resource meta")
    }
    checkChildren(node, scope)
    errors.checkExtensions(node)
    errors.checkRuleFields(node)
    if scope.compilesRules, hasPassed(since: start) {
      rules.check(node, occurrences: scope.occurrences, uncorrelatable: scope.uncorrelatable)
    }
  }

  private mutating func checkChildren(_ node: SchemaNode, _ outer: Scope) {
    var scope = outer
    if node.type == "array" || node.type == "object" && node.has("additionalProperties") {
      let bound = node.value[node.type == "array" ? "maxItems" : "maxProperties"]?.integerValue
      scope.occurrences = outer.occurrences.flatMap { count in bound.map { count * Estimate($0) } }
    }
    if let values = node.child("additionalProperties") {
      var scope = scope
      if scope.isResourceField {
        scope.placeWithoutDefaults = "inside additionalProperties applying to object metadata"
      }
      check(values, scope)
    }
    for (name, property) in node.properties {
      var scope = scope
      if node.isResourceField(name) {
        scope.isResourceField = true
        if node.isRoot { scope.placeWithoutDefaults = "in top-level \(name)" }
      }
      check(property, scope)
    }
    let definitions = (node.members("definitions") + node.members("dependencies")).map(\.node)
    for other in node.junctors + definitions {
      var scope = scope
      scope.compilesRules = false
      check(other, scope)
    }
    if node.value["x-kubernetes-list-type"] != "map" {
      scope.uncorrelatable = scope.uncorrelatable ?? node
    }
    for items in node.list("items") + [node.child("items")] {
      if let items { check(items, scope) }
    }
  }
}
