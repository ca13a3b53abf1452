internal import APIMachinery
internal import Documents
internal import Requests

/// A webhook that a stored configuration names.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
struct Webhook: Sendable {
  /// The name, which messages have.
  let name: String
  /// The kind and the name of its configuration, and its own: no other webhook has the same.
  let identity: String
  /// Whether it may change objects, and not only refuse them.
  let isMutating: Bool
  let address: WebhookAddress
  /// Seconds that it has for an answer.
  let timeoutSeconds: Int64
  /// The version of the reviews that it is sent; nil if it takes none that are known.
  let reviewVersion: String?
  /// Whether a request passes where the webhook does not answer.
  let ignoresFailures: Bool
  /// Whether it may be asked about a request that only wants to know what would happen.
  let supportsDryRun: Bool
  /// Whether it wants to see again what others change after it.
  let allowsReinvocation: Bool
  private let matcher: RequestMatcher
  private let conditions: MatchConditions

  init(_ webhook: Value, in configuration: Value) {
    name = webhook.text("name")
    identity =
      "\(configuration.text("kind"))/\(configuration.text("metadata", "name"))/\(name)"
    isMutating = configuration["kind"] == "MutatingWebhookConfiguration"
    address = WebhookAddress(webhook["clientConfig"] ?? .emptyObject)
    timeoutSeconds = webhook["timeoutSeconds"]?.integerValue ?? 10
    reviewVersion = webhook.list("admissionReviewVersions").compactMap(\.text)
      .first { ["v1", "v1beta1"].contains($0) }
    ignoresFailures = webhook["failurePolicy"] == "Ignore"
    supportsDryRun = ["None", "NoneOnDryRun"].contains(webhook.text("sideEffects"))
    allowsReinvocation = webhook["reinvocationPolicy"] == "IfNeeded"
    matcher = RequestMatcher(webhook, rules: "rules")
    conditions = MatchConditions(
      webhook.list("matchConditions"), AdmissionExpression.Names())
  }

  /// The webhooks of a configuration.
  static func all(in configuration: Value) -> [Webhook] {
    configuration.list("webhooks").map { Webhook($0, in: configuration) }
  }

  /// What is wrong with the expressions, for whoever writes the configuration.
  /// - Parameter field: the webhook's place in it.
  func errors(at field: String) -> [FieldError] {
    conditions.expressions.enumerated().flatMap { index, expression in
      expression.errors(at: "\(field).matchConditions[\(index)].expression")
    }
  }

  /// Whether it may turn out to be asked, as far as that can be told without the request's objects.
  func mayMatch(
    _ target: WriteTarget, _ subresource: String, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    matcher.mayMatch(target, subresource, operations)
  }

  /// What it is to be asked about a request; nil if that does not concern it.
  /// - Parameter namespace: the object's namespace; nil if there is none.
  func call(
    about request: AdmissionAttributes, in namespace: Value?
  ) throws(APIError) -> WebhookCall? {
    guard let matched = matcher.match(request, in: namespace) else { return nil }
    if !conditions.expressions.isEmpty {
      switch conditions.outcome(AdmissionScope(request, as: matched, in: namespace)) {
      case .met: break
      case .unmet: return nil
      case .failed(let message):
        if ignoresFailures { return nil }
        throw .forbidden(request.target.type, request.target.name, message)
      }
    }
    if request.target.options.isDryRun, !supportsDryRun {
      throw .badRequest("admission webhook \(GoText.quoted(name)) does not support dry run")
    }
    // What it is shown may have to be converted, which is to happen before it is asked.
    if request.target.type.conversion != nil {
      for object in [request.object, request.old] {
        _ = object.map { request.converted($0, to: matched) }
      }
    }
    return WebhookCall(webhook: self, request: request, matched: matched)
  }
}
