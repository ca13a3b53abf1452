/// One of a definition's `x-kubernetes-validations`.
struct ValidationRule: Sendable {
  let rule: Expression
  private let message: String
  private let messageExpression: Expression?
  /// Below the value that the rule is about.
  let fieldPath: RulePath
  let reason: String
  /// Whether the rule also runs when there is no former value.
  private let hasOptionalOldSelf: Bool

  /// Bytes of a message that an expression gives. Beyond: the rule's other message.
  private static let messageBytes = 5 * 1024

  var usesOldSelf: Bool { rule.uses("oldSelf") }

  /// Compiles a rule for values of a type. What is wrong goes to `report`, with the name of the field.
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

  /// What is wrong with a value.
  struct Failure {
    let message: String
    /// Whether the rule could not be computed: that is about the value itself, not about the rule's `fieldPath`.
    var isError = false
  }

  /// What is wrong with a value; nil if nothing is.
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

  /// The message that an expression gives, if it gives one of a single line.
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
