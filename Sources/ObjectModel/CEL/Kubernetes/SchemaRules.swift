internal import KeelsonDocuments
public import KeelsonPrimitives

/// The compiled `x-kubernetes-validations` rules of a CRD schema.
///
/// Source: "Validation rules" in
/// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
///
/// ```
/// let rules = SchemaRules(schema: openAPIV3Schema)
/// var budget = CostBudget()
/// for violation in rules.violations(of: object, replacing: stored, budget: &budget) { … }
/// ```
public final class SchemaRules: Sendable {
  /// A rule that an object violates.
  public struct Violation: Hashable, Sendable {
    public let path: RulePath
    /// The rule's message, or the evaluation error.
    public let message: ByteString
    /// `FieldValueInvalid`, `FieldValueForbidden`, `FieldValueRequired` or `FieldValueDuplicate`.
    public let reason: ByteString
    /// Whether the update leaves the value unchanged. Validation ratcheting then turns the violation into a warning.
    public let isUnchanged: Bool
    /// The path of the value that the rule checked. `path` also includes the rule's `fieldPath`.
    public let valuePath: RulePath
    /// The schema's type if an evaluation failed. kube-apiserver then shows it in place of the value.
    public let failedType: ByteString?
  }

  /// The `type` keyword of the schema.
  private let typeName: ByteString
  private let type: ExpressionType
  private let rules: [ValidationRule]
  private let properties: [(name: ByteString, rules: SchemaRules)]
  private let elements: SchemaRules?
  private let values: SchemaRules?
  /// Whether a rule here or below uses `oldSelf`.
  private let hasTransitionRules: Bool

  /// Compiles the rules of a schema. A rule that does not compile is not evaluated. Cost: O(size of the schema and of
  /// the rules).
  /// - Parameter isRoot: whether the schema is that of the whole custom resource.
  public init(schema: any DataNode, isRoot: Bool = true) {
    func inner(_ schema: any DataNode) -> SchemaRules? {
      let rules = SchemaRules(schema: schema, isRoot: false)
      return rules.isEmpty ? nil : rules
    }
    // Deriving a type visits the whole subtree, and only rules and list keys need it.
    let needsType =
      schema["x-kubernetes-validations"] != nil || schema["x-kubernetes-list-map-keys"] != nil
    let type = (needsType ? ExpressionType(schema: schema, isResource: isRoot) : nil) ?? .dyn
    self.type = type
    typeName = schema["type"]?.string ?? ""
    rules = (schema["x-kubernetes-validations"]?.elements ?? []).compactMap {
      ValidationRule($0, schema: schema, type: type)
    }
    properties = (schema["properties"]?.members ?? []).compactMap { name, property in
      inner(property).map { (name, $0) }
    }
    elements = schema["items"].flatMap(inner)
    values = schema["additionalProperties"].flatMap(inner)
    hasTransitionRules =
      rules.contains(where: \.usesOldSelf)
      || (properties.map(\.rules) + [elements, values]).contains { $0?.hasTransitionRules == true }
  }

  public var isEmpty: Bool {
    rules.isEmpty && properties.isEmpty && elements == nil && values == nil
  }

  /// Evaluates the rules for an object, which must already match the schema's types. If the budget runs out, the last
  /// violation reports that. Cost: O(size of the object), plus the cost of the rules.
  /// - Parameter old: the stored object, for an update.
  /// - Parameter hasPassed: whether the value at a path has passed its rules before. It is skipped, unless it has
  ///   transition rules.
  public func violations(
    of object: any DataNode, replacing old: (any DataNode)? = nil, budget: inout CostBudget,
    timeZones: TimeZoneSource? = nil, hasPassed: ((RulePath) -> Bool)? = nil
  ) -> [Violation] {
    var check = RuleCheck(budget: budget, timeZones: timeZones, hasPassed: hasPassed)
    check.run(self, object, old, at: RulePath(), UnchangedCheck(nil, object, in: nil))
    budget = check.budget
    return check.violations
  }

  private struct RuleCheck {
    var budget: CostBudget
    let timeZones: TimeZoneSource?
    let hasPassed: ((RulePath) -> Bool)?
    var violations: [Violation] = []
    private(set) var isFinished = false

    /// Evaluates the rules for a node and its descendants. `around` is the parent node's `UnchangedCheck`.
    mutating func run(
      _ schema: SchemaRules, _ node: any DataNode, _ old: (any DataNode)?, at path: RulePath,
      _ around: UnchangedCheck
    ) {
      let steps = 30 + 5 * (path.parts.count + schema.properties.count + schema.rules.count)
      guard !isFinished, WorkBudget.spend(steps: steps) else { return }
      // Rules do not run on null values. The parent's rules can check for presence.
      if case .null = node.form { return }
      if !schema.hasTransitionRules, hasPassed?(path) == true { return }
      let unchanged = UnchangedCheck(old, node, in: around)
      evaluate(schema, node, old, at: path, unchanged)
      switch node.form {
      case .map:
        for (name, rules) in schema.properties {
          guard let member = node.member(named: name) else { continue }
          run(rules, member, old?[name], at: path.appending(.field(name)), unchanged)
        }
        guard let values = schema.values else { return }
        for (name, value) in node.members {
          run(values, value, old?[name], at: path.appending(.key(name)), unchanged)
        }
      case .list:
        guard let elements = schema.elements else { return }
        let former = KeyedElements(old, schema.type)
        for (index, element) in node.elements.enumerated() {
          run(elements, element, former?[element], at: path.appending(.index(index)), unchanged)
        }
      default: return
      }
    }

    private mutating func evaluate(
      _ schema: SchemaRules, _ node: any DataNode, _ old: (any DataNode)?, at path: RulePath,
      _ unchanged: UnchangedCheck
    ) {
      if schema.rules.isEmpty { return }
      func add(_ failure: ValidationRule.Failure, _ rule: ValidationRule?) {
        WorkBudget.charge(steps: 300 + 30 * path.parts.count + 2 * failure.message.utf8.count)
        let rule = failure.isViolation ? rule : nil
        violations.append(
          Violation(
            path: rule.map { path.appending($0.fieldPath) } ?? path, message: failure.message,
            reason: (failure.isError ? nil : rule?.reason) ?? "FieldValueInvalid",
            isUnchanged: rule.map { !$0.usesOldSelf && unchanged.isSame } ?? false,
            valuePath: path, failedType: failure.isError ? schema.typeName : nil))
        isFinished = failure.isFinal
      }
      do throws(EvaluationError) {
        let value = try ExpressionValue(node, as: schema.type)
        let former: ExpressionValue? =
          if let old { try ExpressionValue(old, as: schema.type) } else { nil }
        for rule in schema.rules where !isFinished {
          if let failure = rule.check(value, replacing: former, &budget, timeZones) {
            add(failure, rule)
          }
        }
      } catch {
        add(.init(message: error.message, isError: true, isViolation: false), nil)
      }
    }
  }
}

/// The elements of the old list, indexed by their `x-kubernetes-list-map-keys`.
private struct KeyedElements {
  private let names: [ByteString]
  private var elements: [[MapKey?]: any DataNode] = [:]

  init?(_ list: (any DataNode)?, _ type: ExpressionType) {
    guard let list, case .unordered(_, let keys) = type, !keys.isEmpty else { return nil }
    names = keys
    for element in list.elements { elements[key(element)] = element }
  }

  private func key(_ element: any DataNode) -> [MapKey?] {
    guard WorkBudget.spend(steps: 20 * names.count) else { return [] }
    return names.map { name in
      element[name].flatMap { try? ExpressionValue($0) }.flatMap { MapKey($0) }
    }
  }

  subscript(element: any DataNode) -> (any DataNode)? { elements[key(element)] }
}

/// Lazily determines whether an update leaves a node unchanged. A node without an old value uses its nearest ancestor
/// that has one. The result is cached, because all elements of a list may need it.
private final class UnchangedCheck {
  private let old: (any DataNode)?
  private let node: any DataNode
  private let around: UnchangedCheck?
  private(set) lazy var isSame: Bool = old.map { areEqual($0, node) } ?? around?.isSame ?? false

  init(_ old: (any DataNode)?, _ node: any DataNode, in around: UnchangedCheck?) {
    self.old = old
    self.node = node
    self.around = around
  }
}

/// Returns whether two nodes are deeply equal.
private func areEqual(_ left: any DataNode, _ right: any DataNode) -> Bool {
  var frame = Frame(locals: 0, inputs: [], zones: nil, allowance: ExpressionLimits.objectCost)
  guard let left = try? ExpressionValue(left), let right = try? ExpressionValue(right) else {
    return false
  }
  return (try? Comparison.areEqual(left, right, &frame)) ?? false
}
