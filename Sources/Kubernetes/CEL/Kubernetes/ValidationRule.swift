/// One compiled entry of a CRD's `x-kubernetes-validations`.
struct ValidationRule: Sendable {
  let rule: Expression
  private let message: String
  private let messageExpression: Expression?
  /// The path at which violations are reported, relative to the validated value.
  let fieldPath: RulePath
  let reason: String
  /// Whether a transition rule also runs when there is no old value.
  private let hasOptionalOldSelf: Bool

  /// The maximum length of a `messageExpression` result. A longer result falls back to `message`.
  private static let messageBytes = 5 * 1024

  var usesOldSelf: Bool { rule.uses("oldSelf") }

  /// Compiles a rule for values of a type, and passes each error to `report`.
  init?(
    _ node: any DataNode, schema: any DataNode, type: ExpressionType,
    report: (_ field: String, _ message: String, _ missingFunction: String?) -> Void
  ) {
    let text = node["rule"]?.text ?? ""
    hasOptionalOldSelf = node["optionalOldSelf"]?.boolValue == true
    let variables = [
      ExpressionVariable("self", type),
      ExpressionVariable("oldSelf", hasOptionalOldSelf ? .optional(type.seen) : type),
    ]
    func compiled(_ text: String, _ field: String, _ result: ExpressionType) -> Expression? {
      do throws(ExpressionIssues) {
        let expression = try Expression(text, variables: variables)
        if expression.type == result || expression.type == .dyn { return expression }
        report(field, "must evaluate to a \(result.description)", nil)
      } catch {
        report(field, "compilation failed: \(error.text)", error.missingFunction)
      }
      return nil
    }
    message = Self.trimmed(node["message"]?.text ?? "")
    reason = node["reason"]?.text ?? "FieldValueInvalid"
    messageExpression = node["messageExpression"]?.text.flatMap {
      $0.isEmpty ? nil : compiled($0, "messageExpression", .string)
    }
    var path = RulePath()
    if let text = node["fieldPath"]?.text, !text.isEmpty {
      do throws(RulePathError) {
        path = try RulePath(fieldPath: text, in: schema)
      } catch {
        report("fieldPath", "fieldPath must be a valid path: \(error.message)", nil)
      }
    }
    fieldPath = path
    guard let rule = compiled(text, "rule", .bool) else { return nil }
    self.rule = rule
  }

  struct Failure {
    let message: String
    /// Whether evaluation failed. Such an error is reported at the value's own path, not at `fieldPath`.
    var isError = false
  }

  /// Evaluates the rule. Returns nil if it passes or does not apply.
  func check(
    _ value: ExpressionValue, replacing old: ExpressionValue?, _ budget: inout CostBudget,
    _ timeZones: TimeZoneSource?
  ) throws(EvaluationError) -> Failure? {
    if usesOldSelf, old == nil, !hasOptionalOldSelf { return nil }
    let inputs = [value, hasOptionalOldSelf ? .optional(old) : old]
    let name = message.isEmpty ? Self.trimmed(rule.source) : message
    do throws(EvaluationError) {
      let result = try rule.evaluate(inputs, budget: &budget, timeZones: timeZones)
      if case .bool(true) = result { return nil }
    } catch {
      if error.isOverBudget { throw error }
      let message =
        error == .noOverload
        ? "'\(error.message)': call arguments did not match a supported operator, function or macro "
          + "signature for rule: \(name)"
        : "\(error.message) evaluating rule: \(name)"
      return Failure(message: message, isError: true)
    }
    let text = try evaluatedMessage(inputs, &budget, timeZones)
    return Failure(message: text ?? (message.isEmpty ? "failed rule: \(name)" : message))
  }

  /// Evaluates `messageExpression`. Returns nil if it fails, or its result is empty, too long or has several lines.
  private func evaluatedMessage(
    _ inputs: [ExpressionValue?], _ budget: inout CostBudget, _ timeZones: TimeZoneSource?
  ) throws(EvaluationError) -> String? {
    do throws(EvaluationError) {
      let result = try messageExpression?.evaluate(inputs, budget: &budget, timeZones: timeZones)
      guard case .string(let text)? = result else { return nil }
      let message = Self.trimmed(text)
      let isFit =
        !message.isEmpty && message.utf8.count <= Self.messageBytes && !message.utf8.contains(0x0a)
      return isFit ? message : nil
    } catch {
      if error.isOverBudget { throw error }
      return nil
    }
  }

  private static func trimmed(_ text: String) -> String {
    let start = text.drop { $0.isWhitespace }
    guard let end = start.lastIndex(where: { !$0.isWhitespace }) else { return "" }
    return String(start[...end])
  }
}
