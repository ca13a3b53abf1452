internal import CEL
public import Documents
internal import Synchronization

/// The CEL validation rules (`x-kubernetes-validations`) of a CRD's schema, compiled on first use.
public final class CELValidator: Hashable, Sendable {
  private let schema: Value
  private let compiled = Mutex<SchemaRules?>(nil)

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
      compiled = rules
      return rules
    }
  }

  /// Returns the compilation errors, with field paths relative to the schema.
  /// - Parameter isMissing: true for only the calls of functions that this server lacks, false for all other errors.
  public func problems(isMissing: Bool) -> [(field: String, message: String)] {
    rules.problems.filter { ($0.missingFunction != nil) == isMissing }
      .map { ($0.path, $0.message) }
  }

  /// Evaluates the rules. Violations by unchanged values are ignored, as in kube-apiserver's validation ratcheting.
  public func errors(in object: Value, replacing existing: Value?) -> [FieldError] {
    var budget = CostBudget()
    return rules.violations(
      of: ExpressionNode(object), replacing: existing.map(ExpressionNode.init), budget: &budget,
      timeZones: ZoneFiles.file
    ).filter { !$0.isUnchanged }.map { violation in
      let reason = FieldError.Reason(rawValue: violation.reason) ?? .invalid
      let title =
        switch reason {
        case .forbidden: "Forbidden"
        case .required: "Required value"
        case .duplicate: "Duplicate value"
        default: "Invalid value"
        }
      let badValue = Self.badValue(violation.path, in: object)
      return FieldError(
        reason: reason, field: violation.path.text,
        message: "\(title): \(reason == .invalid ? badValue : "")\(violation.message)")
    }
  }

  /// Formats the offending value for a message. Maps and lists are omitted, because they would be long.
  private static func badValue(_ path: RulePath, in object: Value) -> String {
    var value: Value? = object
    for part in path.parts {
      switch part {
      case .field(let name), .key(let name): value = value?[name]
      case .index(let index):
        let elements = value?.elements ?? []
        value = elements.indices.contains(index) ? elements[index] : nil
      }
    }
    switch value {
    case nil, .array?, .object?: return ""
    case let value?: return value.jsonText + ": "
    }
  }

  public static func == (left: CELValidator, right: CELValidator) -> Bool {
    left.schema == right.schema
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(schema) }
}

/// Caches the compiled regular expressions of the `pattern` constraints in CRDs.
public enum PatternCache {
  /// The cache's capacity. A full cache is cleared.
  private static let patternsMax = 1_000
  private static let compiled = Mutex<[String: RegularExpression]>([:])

  /// Returns whether the pattern matches anywhere in the string. An invalid pattern, which kube-apiserver would not
  /// have stored, matches everything.
  public static func matches(_ pattern: String, _ text: String) -> Bool {
    let cached = compiled.withLock { $0[pattern] }
    guard let expression = cached ?? (try? RegularExpression(pattern)) else { return true }
    if cached == nil {
      compiled.withLock { compiled in
        if compiled.count >= patternsMax { compiled.removeAll() }
        compiled[pattern] = expression
      }
    }
    return expression.matches(text)
  }
}
