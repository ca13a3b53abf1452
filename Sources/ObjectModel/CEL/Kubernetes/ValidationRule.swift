internal import KeelsonDocuments
internal import KeelsonPrimitives

/// One compiled entry of a CRD's `x-kubernetes-validations`.
struct ValidationRule: Sendable {
  let rule: Expression
  private let message: ByteString
  private let messageExpression: Expression?
  /// The path at which violations are reported, relative to the validated value.
  let fieldPath: RulePath
  let reason: ByteString
  let usesOldSelf: Bool
  /// Whether a transition rule also runs when there is no old value.
  private let hasOptionalOldSelf: Bool

  /// The maximum length of a `messageExpression` result. A longer result falls back to `message`.
  private static let messageBytes = 5 * 1024
  private static let stopped = "no further validation rules will be run"

  static func variables(_ type: ExpressionType, hasOptionalOldSelf: Bool) -> [ExpressionVariable] {
    [
      ExpressionVariable("self", type),
      ExpressionVariable("oldSelf", hasOptionalOldSelf ? .optional(type.seen) : type),
    ]
  }

  /// Compiles a rule for values of a type. Returns nil if it is invalid, as it can be in a CRD from the etcd API.
  init?(_ node: any DataNode, schema: any DataNode, type: ExpressionType) {
    let hasOptionalOldSelf = node["optionalOldSelf"]?.boolValue == true
    let variables = Self.variables(type, hasOptionalOldSelf: hasOptionalOldSelf)
    func compiled(_ field: ByteString, _ result: ExpressionType) -> Expression? {
      guard let text = node[field]?.string,
        let expression = try? Expression(text, variables: variables)
      else { return nil }
      return expression.type == result || expression.type == .dyn ? expression : nil
    }
    guard let rule = compiled("rule", .bool) else { return nil }
    self.rule = rule
    usesOldSelf = rule.uses("oldSelf")
    self.hasOptionalOldSelf = hasOptionalOldSelf
    message = node["message"]?.string?.trimmed ?? ""
    reason = node["reason"]?.string ?? "FieldValueInvalid"
    messageExpression = compiled("messageExpression", .string)
    fieldPath =
      (try? RulePath.resolve(node["fieldPath"]?.string ?? "", in: schema))?.path ?? RulePath()
  }

  struct Failure {
    let message: ByteString
    /// Whether evaluation failed, as opposed to returning false.
    var isError = false
    /// Whether the rule itself returned false. Only then do `fieldPath` and ratcheting apply.
    var isViolation = true
    /// Whether a cost limit was reached, which ends the validation of the object.
    var isFinal = false
  }

  /// Evaluates the rule. Returns nil if it passes or does not apply.
  func check(
    _ value: ExpressionValue, replacing old: ExpressionValue?, _ budget: inout CostBudget,
    _ timeZones: TimeZoneSource?
  ) -> Failure? {
    if usesOldSelf, old == nil, !hasOptionalOldSelf { return nil }
    let inputs = [value, hasOptionalOldSelf ? .optional(old) : old]
    do throws(EvaluationError) {
      let result = try rule.evaluate(inputs, budget: &budget, timeZones: timeZones)
      if case .bool(true) = result { return nil }
    } catch {
      return Failure(
        message: text(of: error, budget), isError: true, isViolation: false,
        isFinal: error.isOverBudget)
    }
    return violation(inputs, &budget, timeZones)
  }

  private var name: ByteString { message.isEmpty ? rule.source.trimmed : message }

  /// Describes an error. If budget is left after a cost error, the limit of one call was reached.
  private func text(of error: EvaluationError, _ budget: CostBudget) -> ByteString {
    if error.isOverBudget {
      return budget.units == 0
        ? "validation failed due to running out of cost budget, \(Self.stopped)"
        : "'\(error.message)': \(Self.stopped) due to call cost exceeds limit for rule: \(name)"
    }
    return error == .noOverload
      ? "'\(error.message)': call arguments did not match a supported operator, function or macro "
        + "signature for rule: \(name)"
      : "\(error.message) evaluating rule: \(name)"
  }

  /// Describes a violation by `messageExpression`, unless that fails, or its result is empty, too long or has several
  /// lines.
  private func violation(
    _ inputs: [ExpressionValue?], _ budget: inout CostBudget, _ timeZones: TimeZoneSource?
  ) -> Failure {
    let fallback = Failure(message: message.isEmpty ? "failed rule: \(name)" : message)
    guard let messageExpression else { return fallback }
    do throws(EvaluationError) {
      let result = try messageExpression.evaluate(inputs, budget: &budget, timeZones: timeZones)
      guard case .string(let text) = result else { return fallback }
      let message = text.trimmed
      let isFit =
        !message.isEmpty && message.utf8.count <= Self.messageBytes && !message.utf8.contains(0x0a)
      return isFit ? Failure(message: message) : fallback
    } catch {
      guard error.isOverBudget else { return fallback }
      let message =
        budget.units == 0
        ? "messageExpression evaluation failed due to running out of cost budget, \(Self.stopped)"
        : "\(Self.stopped) due to call cost exceeds limit for messageExpression: "
          + GoText.quoted(messageExpression.source)
      return Failure(message: message, isError: true, isFinal: true)
    }
  }

}
