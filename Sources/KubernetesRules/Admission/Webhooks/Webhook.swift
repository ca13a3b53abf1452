internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// One webhook of a mutating or validating webhook configuration.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
struct Webhook: Sendable {
  let name: ByteString
  let configurationName: ByteString
  /// A unique key: the configuration's kind and name, and the webhook's name.
  let identity: ByteString
  let isMutating: Bool
  let address: WebhookAddress
  let timeoutSeconds: Int64
  /// The `AdmissionReview` version to send; nil if the webhook accepts no supported version.
  let reviewVersion: ByteString?
  let ignoresFailures: Bool
  let supportsDryRun: Bool
  let allowsReinvocation: Bool
  let matcher: RequestMatcher
  private let conditions: MatchConditions

  init(_ webhook: MutatingWebhook, in configuration: MutatingWebhookConfiguration) {
    name = webhook.text(\.name)
    configurationName = configuration.metadata.text(\.name)
    identity = "\(configuration.text(\.kind))/\(configurationName)/\(name)"
    isMutating = configuration.kind == "MutatingWebhookConfiguration"
    address = WebhookAddress(webhook[\.clientConfig] ?? .emptyObject)
    timeoutSeconds = webhook[\.timeoutSeconds]?.integerValue ?? 10
    reviewVersion = webhook.admissionReviewVersions.strings
      .first { ["v1", "v1beta1"].contains($0) }
    ignoresFailures = webhook.failurePolicy == .ignore
    supportsDryRun = ["None", "NoneOnDryRun"].contains(webhook.text(\.sideEffects))
    allowsReinvocation = webhook.reinvocationPolicy == .ifNeeded
    matcher = RequestMatcher(
      webhook.as(MatchResources.self), webhookRules: ListView(raw: webhook.rules.raw))
    conditions = MatchConditions(
      webhook.matchConditions, AdmissionExpression.Names())
  }

  static func all(in configuration: Value) -> [Webhook] {
    let configuration = MutatingWebhookConfiguration(configuration)
    return configuration.webhooks.map { Webhook($0, in: configuration) }
  }

  /// Returns the validation errors of the match conditions. `field` is the webhook's path in its configuration.
  func errors(at field: ByteString) -> [FieldError] {
    conditions.errors(at: "\(field).\(\MutatingWebhook.matchConditions)")
  }

  /// Returns the call for a request, or nil if the webhook does not match.
  func call(
    about request: AdmissionAttributes, in namespace: Value?
  ) throws(APIError) -> WebhookCall? {
    guard let matched = matcher.match(request, in: namespace) else { return nil }
    if !conditions.expressions.isEmpty {
      switch outcomeOfConditions(request, as: matched, in: namespace) {
      case .met: break
      case .unmet: return nil
      case .failed(let message):
        if ignoresFailures { return nil }
        throw request.target.denial(message)
      }
    }
    if request.target.options.reportsDryRun, !supportsDryRun {
      throw .badRequest("admission webhook \(GoText.quoted(name)) does not support dry run")
    }
    // Start any conversion webhook calls now, so that they finish before the admission webhook is called.
    if request.target.type.conversion != nil {
      for object in [request.object, request.old] {
        _ = object.map { request.converted($0, to: matched) }
      }
    }
    return WebhookCall(webhook: self, request: request, matched: matched)
  }

  /// An object of a collection escapes the webhook only if the conditions are unmet with its name, and without it.
  private func outcomeOfConditions(
    _ request: AdmissionAttributes, as matched: MatchedResource, in namespace: Value?
  ) -> MatchConditions.Outcome {
    let outcome = conditions.outcome(AdmissionScope(request, as: matched, in: namespace))
    guard case .unmet = outcome, let unnamed = request.asCollection else { return outcome }
    return conditions.outcome(AdmissionScope(unnamed, as: matched, in: namespace))
  }
}
