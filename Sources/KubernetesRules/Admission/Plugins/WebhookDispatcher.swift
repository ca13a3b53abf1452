package import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEncoding
public import KeelsonPrimitives
internal import KeelsonRequests

/// Supplies webhook replies while a write is planned (its transaction is computed). It is used by one thread, for one
/// planning attempt.
///
/// Planning aborts at the first call without a reply, and restarts when the reply arrives. Planning is deterministic,
/// so the next attempt makes the same calls up to that point. `AdmissionProgress` spares it the work between them.
public final class WebhookDispatcher: @unchecked Sendable {
  private let received: [WebhookReply]
  private let stamp: RequestStamp
  private let progress: AdmissionProgress?
  /// The calls that must complete before planning can continue.
  public private(set) var pendingCalls: [WebhookCall] = []
  public var warnings: [ByteString] = []

  package init(_ received: [WebhookReply], _ stamp: RequestStamp, _ progress: AdmissionProgress?) {
    self.received = received
    self.stamp = stamp
    self.progress = progress
  }

  /// Returns the replies to calls that can be made in parallel. If any is missing, adds it to `pendingCalls` and
  /// throws.
  func replies(to calls: [WebhookCall]) throws(APIError) -> [WebhookReply] {
    var replies: [WebhookReply] = []
    for var call in calls {
      if let reply = received.last(where: { $0.call.isSame(as: call) }) {
        replies.append(reply)
      } else {
        // The offset keeps these UIDs distinct from the other values that are derived from the request's random bits.
        call.uid = stamp.numbered(1 << 32 + received.count + pendingCalls.count).uniqueIdentifier
        call.fieldCache = progress?.fieldCache
        pendingCalls.append(call)
      }
    }
    if !pendingCalls.isEmpty { throw .internalError("webhook calls are pending") }
    return replies
  }
}

extension AdmissionChain {
  /// Calls the matching validating webhooks in parallel.
  func callValidatingWebhooks(
    about request: AdmissionAttributes, in namespace: Value?
  ) throws(APIError) {
    guard let dispatcher else { return }
    var calls: [WebhookCall] = []
    for webhook in policies.webhooks(isMutating: false, request) {
      if let call = try webhook.call(about: request, in: namespace) { calls.append(call) }
    }
    var rejection: APIError?
    for reply in try dispatcher.replies(to: calls) {
      do throws(APIError) {
        _ = try verdict(of: reply, WebhookAnnotator(reply.call.webhook, in: self))
      } catch { rejection = rejection ?? error }
    }
    if let rejection { throw rejection }
  }

  /// Applies a reply: throws on denial or failure, and returns nil for a failure that the webhook's policy ignores.
  func verdict(of reply: WebhookReply, _ annotator: WebhookAnnotator?) throws(APIError)
    -> WebhookVerdict?
  {
    let webhook = reply.call.webhook
    let verdict: WebhookVerdict
    do throws(WebhookFailure) { verdict = try reply.verdict.get() } catch {
      if webhook.ignoresFailures {
        annotator?.noteIgnoredFailure()
        return nil
      }
      throw .internalError(
        "failed calling webhook \(GoText.quoted(webhook.name)): \(error.message)")
    }
    dispatcher?.warnings += verdict.warnings
    for annotation in verdict.annotations {
      auditAnnotations?.add("\(webhook.name)/\(annotation.name)", annotation.text)
    }
    if let rejection = verdict.rejection { throw rejection }
    return verdict
  }
}
