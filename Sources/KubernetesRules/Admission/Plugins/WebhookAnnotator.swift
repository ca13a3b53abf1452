internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Tells the audit log what one call of a webhook did.
///
/// Source: "Monitoring admission webhooks" in
/// https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers.
struct WebhookAnnotator {
  private let annotations: AuditAnnotations
  private let webhook: Webhook
  /// The end of the annotations' names.
  private let suffix: ByteString

  /// Returns nil if the request is not audited.
  init?(_ webhook: Webhook, isReinvocation: Bool = false, in chain: AdmissionChain) {
    guard let annotations = chain.auditAnnotations else { return nil }
    self.annotations = annotations
    self.webhook = webhook
    suffix =
      "webhook.admission.k8s.io/round_\(isReinvocation ? 1 : 0)_index_\(chain.policies.index(of: webhook))"
  }

  func noteIgnoredFailure() {
    annotations.set(
      "failed-open.\(webhook.isMutating ? "mutation" : "validating").\(suffix)", webhook.name)
  }

  func noteCall(hasMutated: Bool) {
    annotations.set("mutation.\(suffix)", text(#""mutated":\#(hasMutated)"#))
  }

  func notePatch(of verdict: WebhookVerdict) {
    guard annotations.includesPatches,
      WorkBudget.spend(steps: 100, bytes: verdict.encodedPatch.utf8.count),
      let patch = Base64.decoded(verdict.encodedPatch).flatMap({ try? Value(json: $0) })
    else { return }
    annotations.set(
      "patch.\(suffix)",
      text(#""patch":\#(ByteString(decoding: patch.goJSON)),"patchType":"JSONPatch""#))
  }

  /// Returns a JSON object that names the webhook, and has further members.
  private func text(_ members: ByteString) -> ByteString {
    let configuration = Value.string(webhook.configurationName).jsonText
    return
      #"{"configuration":\#(configuration),"webhook":\#(Value.string(webhook.name).jsonText),\#(members)}"#
  }
}
