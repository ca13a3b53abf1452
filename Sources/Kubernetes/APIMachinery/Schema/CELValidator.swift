internal import CEL
public import Documents
internal import Synchronization

/// The rules (`x-kubernetes-validations`) that a stored definition has for its objects, compiled when they are needed.
public final class CELValidator: Hashable, Sendable {
  private let schema: Value
  private let compiled = Mutex<SchemaRules?>(nil)

  /// Nil if a schema has no rules, which most have not.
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

  /// What is wrong with the rules themselves, by fields below the schema.
  /// - Parameter isMissing: whether functions are meant that are not known here; the definition may be right for others.
  public func problems(isMissing: Bool) -> [(field: String, message: String)] {
    rules.problems.filter { ($0.missingFunction != nil) == isMissing }
      .map { ($0.path, $0.message) }
  }

  /// What is wrong with an object. What an earlier version of it had wrong already is let pass, as by an API server.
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

  /// The value that breaks a rule, as messages show it; nothing for maps and lists, which would be long.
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

/// The patterns that definitions have for texts.
public enum PatternCache {
  /// Compiled patterns that are kept. Beyond: all are compiled anew.
  private static let patternsMax = 1_000
  private static let compiled = Mutex<[String: RegularExpression]>([:])

  /// Whether a part of a text matches; true for a pattern that nobody can read, which an API server would not have
  /// stored.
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
