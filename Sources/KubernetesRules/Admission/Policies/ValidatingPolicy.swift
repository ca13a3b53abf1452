internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// A `ValidatingAdmissionPolicy`, compiled once for all requests.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy.
struct ValidatingPolicy: Sendable {
  private struct Validation: Sendable {
    let expression: AdmissionExpression
    let message: ByteString
    let messageExpression: AdmissionExpression?
    let reason: ByteString
  }

  struct Denial: Sendable {
    var message: ByteString
    var reason = "Invalid"
    var index = 0
  }

  let base: PolicyBase
  private let validations: [Validation]
  /// The `auditAnnotations`. They are evaluated even without an audit log, because an error can deny the request.
  private let annotations: [(name: ByteString, expression: AdmissionExpression)]

  /// The maximum size of a `messageExpression` result. The static message replaces a longer result.
  private static let messageBytesMax = 5 * 1024

  init(_ policy: Value) {
    let spec = ValidatingAdmissionPolicy(policy).spec
    base = PolicyBase(policy)
    let names = base.names
    var plain = names
    plain.hasAuthorizer = false
    validations = spec.validations.map { validation in
      let message = validation.text(\.messageExpression)
      return Validation(
        expression: AdmissionExpression(
          validation.text(\.expression), names, results: [.bool]),
        message: validation.text(\.message),
        messageExpression: message.isEmpty
          ? nil : AdmissionExpression(message, plain, results: [.string]),
        reason: validation.text(\.reason, or: "Invalid"))
    }
    annotations = spec.auditAnnotations.map {
      (
        "\(policy.metadata.text(\.name))/\($0.text(\.key))",
        AdmissionExpression($0.text(\.valueExpression), names, results: [.string, .null])
      )
    }
  }

  var errors: [FieldError] {
    var errors = base.errors
    for (index, validation) in validations.enumerated() {
      let field = "\(\ValidatingAdmissionPolicy.spec.validations)[\(index)]"
      errors += validation.expression.errors(
        at: "\(field).\(\KeelsonAPITypes.Validation.expression)")
      errors +=
        validation.messageExpression?.errors(
          at: "\(field).\(\KeelsonAPITypes.Validation.messageExpression)") ?? []
    }
    for (index, annotation) in annotations.enumerated() {
      let field = "\(\ValidatingAdmissionPolicy.spec.auditAnnotations)[\(index)]"
      errors += annotation.expression.errors(at: "\(field).\(\AuditAnnotation.valueExpression)")
    }
    return errors
  }

  /// Evaluates the policy, and returns its failed validations.
  func denials(_ scope: AdmissionScope, auditingTo notes: AuditAnnotations?) -> [Denial] {
    switch base.conditions.outcome(scope) {
    case .unmet: return []
    case .failed(let message): return failure(message)
    case .met: break
    }
    var denials: [Denial] = []
    for (index, validation) in validations.enumerated() where !WorkBudget.isExceeded {
      switch scope.result(of: validation.expression) {
      case .success(.bool(true)): break
      case .success:
        denials.append(denial(of: validation, scope))
        denials[denials.count - 1].index = index
      case .failure(let error):
        if scope.isSpent { return failure(AdmissionScope.overBudget) }
        denials += failure(error.message)
      }
    }
    return denials
      + scope.withBudget(ExpressionLimits.objectCost) {
        annotations.flatMap { annotation -> [Denial] in
          switch scope.result(of: annotation.expression) {
          case .failure(let error): return failure(error.message)
          case .success(.string(let text)) where !text.trimmed.isEmpty:
            notes?.add(annotation.name, text.trimmed)
          case .success: break
          }
          return []
        }
      }
  }

  /// Applies `failurePolicy` to an evaluation error.
  func failure(_ message: ByteString) -> [Denial] {
    base.ignoresFailures ? [] : [Denial(message: message)]
  }

  private func denial(of validation: Validation, _ scope: AdmissionScope) -> Denial {
    var message = ""
    if let expression = validation.messageExpression,
      case .success(.string(let text)) = scope.result(of: expression)
    {
      let trimmed = text.trimmed
      let isFit = trimmed.utf8.count <= Self.messageBytesMax && !trimmed.utf8.contains(0x0a)
      if isFit { message = trimmed }
    }
    if message.isEmpty { message = validation.message.trimmed }
    if message.isEmpty { message = "failed expression: \(validation.expression.source.trimmed)" }
    return Denial(message: message, reason: validation.reason)
  }
}
