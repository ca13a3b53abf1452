public import KeelsonCEL
public import KeelsonDocuments
public import KeelsonPrimitives
internal import Synchronization

/// The CEL validation rules (`x-kubernetes-validations`) of a CRD's schema, compiled on first use.
public final class CELValidator: Hashable, Sendable {
  /// The last version of an object that has passed all rules.
  private struct Pass {
    /// A keyed hash of the object without its metadata.
    let digest: Int
    /// What evaluating all rules would leave of the budget, at least.
    let budget: CostBudget
  }

  /// The passes are cleared when there are this many, which take about 1 MiB.
  private static let passesMax = 16_384
  /// Cheaper rules take less time than hashing the object.
  private static let rememberedCostMin = 200

  private let schema: Value
  private let compiled = Mutex<SchemaRules?>(nil)
  /// By the hash of the object's UID.
  private let passes = Mutex<[Int: Pass]>([:])

  /// Creates the validator for a schema; nil if the schema has no rules, as is usual.
  public init?(_ schema: Value) {
    guard Self.hasRules(schema) else { return nil }
    self.schema = schema
  }

  private static func hasRules(_ schema: Value) -> Bool {
    switch schema {
    case .object(let object):
      object.members.contains {
        $0.name == "x-kubernetes-validations" || hasRules($0.value)
      }
    case .array(let elements): elements.contains(where: hasRules)
    default: false
    }
  }

  private var rules: SchemaRules {
    compiled.withLock { compiled in
      if let compiled { return compiled }
      let rules = SchemaRules(schema: ExpressionNode(schema))
      if !WorkBudget.isExceeded { compiled = rules }
      return rules
    }
  }

  /// Evaluates the rules. Violations by unchanged values are ignored, as in kube-apiserver's validation ratcheting.
  public func errors(in object: Value, replacing existing: Value?) -> [FieldError] {
    let key = object.string("metadata", "uid").hashValue
    let content = object.with("metadata", nil)
    func violations(_ budget: inout CostBudget, besides passed: Value?) -> [SchemaRules.Violation] {
      let found = rules.violations(
        of: ExpressionNode(object), replacing: existing.map(ExpressionNode.init), budget: &budget,
        timeZones: ZoneFiles.file,
        hasPassed: passed.map { passed in
          { path in
            !path.parts.isEmpty
              && passed.value(at: path).map { $0 == content.value(at: path) } == true
          }
        })
      if found.isEmpty, !WorkBudget.isExceeded { remember(content, leaving: budget, for: key) }
      return found
    }

    // Violations, and an exhausted budget, are reported by an evaluation that skips nothing.
    if let pass = passes.withLock({ $0[key] }), let old = existing?.with("metadata", nil),
      Self.digest(old) == pass.digest
    {
      // An attempt that runs out is wasted, and must leave enough of the `WorkBudget` for the second.
      var rest = CostBudget(units: min(pass.budget.units, ExpressionLimits.objectCost / 100))
      if violations(&rest, besides: old).isEmpty { return [] }
    }
    var budget = CostBudget()
    return violations(&budget, besides: nil).filter { !$0.isUnchanged }
      .reduce(into: []) { $0.report(FieldError($1, in: object)) }
  }

  private func remember(_ content: Value, leaving budget: CostBudget, for key: Int) {
    guard CostBudget().units - budget.units >= Self.rememberedCostMin else { return }
    let pass = Pass(digest: Self.digest(content), budget: budget)
    passes.withLock { passes in
      if passes.count >= Self.passesMax { passes = [:] }
      passes[key] = pass
    }
  }

  private static func digest(_ content: Value) -> Int {
    ByteString(decoding: content.json).hashValue
  }

  public static func == (left: CELValidator, right: CELValidator) -> Bool {
    left.schema == right.schema
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(schema) }
}

extension SchemaRules {
  /// Evaluates the rules for the `default` at a field, as the value of a create and of an update that keeps it.
  public func errors(inDefault value: Value, at field: ByteString, budget: inout CostBudget)
    -> [FieldError]
  {
    let node = ExpressionNode(value)
    var second = budget
    var found = violations(of: node, replacing: node, budget: &budget, timeZones: ZoneFiles.file)
    if found.isEmpty { found = violations(of: node, budget: &second, timeZones: ZoneFiles.file) }
    if second.units < budget.units { budget = second }
    return found.reduce(into: []) { $0.report(FieldError($1, in: value, at: field)) }
  }
}

extension FieldError {
  /// - Parameter base: the path of `object` itself.
  fileprivate init(_ violation: SchemaRules.Violation, in object: Value, at base: ByteString = "") {
    let path = violation.path.text
    let field = base + (base.isEmpty || path.isEmpty || path.hasPrefix("[") ? "" : ".") + path
    let shown = violation.failedType.map(Value.string) ?? object.scalar(at: violation.valuePath)
    let value = shown.map { ": " + Self.text($0) } ?? ""
    let reason = Reason(rawValue: violation.reason) ?? .invalid
    let message =
      switch reason {
      case .forbidden: "Forbidden: \(violation.message)"
      case .required: "Required value: \(violation.message)"
      case .duplicate: "Duplicate value\(value)"
      default: "Invalid value\(value): \(violation.message)"
      }
    self.init(reason, field.isEmpty ? "<nil>" : field, message)
  }
}

extension Value {
  /// Returns the value at a path, unless it is a map or a list, which would make a message long.
  fileprivate func scalar(at path: RulePath) -> Value? {
    value(at: path).flatMap { $0.object == nil && $0.elements == nil ? $0 : nil }
  }

  fileprivate func value(at path: RulePath) -> Value? {
    var value: Value? = self
    for part in path.parts {
      switch part {
      case .field(let name), .key(let name): value = value?[name]
      case .index(let index): value = value?.elements?.dropFirst(index).first
      }
    }
    return value
  }
}

/// Caches the compiled regular expressions of the `pattern` constraints in CRDs.
public enum PatternCache {
  /// The cache's capacity, in instructions and bytes of patterns. A full cache is cleared.
  private static let sizeMax = 500_000
  private static let compiled = Mutex((expressions: [ByteString: RegularExpression](), size: 0))

  /// Returns whether the pattern matches anywhere in the string. An invalid pattern, which kube-apiserver would not
  /// have stored, matches everything.
  public static func matches(_ pattern: ByteString, _ text: ByteString) -> Bool {
    guard WorkBudget.spend(steps: pattern.utf8.count / 4) else { return false }
    let cached = compiled.withLock { $0.expressions[pattern] }
    guard let expression = cached ?? (try? RegularExpression(pattern)) else { return true }
    if cached == nil {
      compiled.withLock { compiled in
        if compiled.size >= sizeMax { compiled = ([:], 0) }
        compiled.expressions[pattern] = expression
        compiled.size += expression.size + pattern.utf8.count
      }
    }
    return expression.matches(text)
  }
}
