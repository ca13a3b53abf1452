public import APIMachinery
internal import Authorization
internal import Documents
internal import Requests

/// The webhooks' part in the plan of one request.
///
/// A plan that needs an answer ends there, and is made again when the answer has come: up to there it becomes the same one,
/// since it depends on nothing but what is handed in.
///
/// Used by one thread, for one plan.
public final class WebhookDispatcher: @unchecked Sendable {
  /// What has been asked for the request.
  private let received: [WebhookReply]
  private let stamp: RequestStamp
  /// What has to be asked before the plan can be made.
  public private(set) var pendingCalls: [WebhookCall] = []
  /// What webhooks want the client to be told.
  public var warnings: [String] = []

  public init(_ received: [WebhookReply], _ stamp: RequestStamp) {
    self.received = received
    self.stamp = stamp
  }

  /// The answers to some questions, which are asked at once.
  /// - Throws: if there are none yet; whoever makes the plan looks at `pendingCalls` first.
  func replies(to calls: [WebhookCall]) throws(APIError) -> [WebhookReply] {
    var replies: [WebhookReply] = []
    for var call in calls {
      if let reply = received.last(where: { $0.call.isSame(as: call) }) {
        replies.append(reply)
      } else {
        // Numbers from here on belong to nothing else that the request makes up.
        let random = stamp.numbered(1 << 32 + received.count + pendingCalls.count).random
        call.uid = RequestStamp.uniqueIdentifier(
          UInt64(truncatingIfNeeded: random >> 64), UInt64(truncatingIfNeeded: random))
        pendingCalls.append(call)
      }
    }
    if !pendingCalls.isEmpty { throw .internalError("webhook calls are pending") }
    return replies
  }
}

extension AdmissionChain {
  /// Asks the webhooks that decide about a request, all of them at once.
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
      do throws(APIError) { _ = try verdict(of: reply) } catch { rejection = rejection ?? error }
    }
    if let rejection { throw rejection }
  }

  /// What an answer means for the request; nil if there is none, and the request passes nevertheless.
  func verdict(of reply: WebhookReply) throws(APIError) -> WebhookVerdict? {
    let webhook = reply.call.webhook
    let verdict: WebhookVerdict
    do throws(WebhookFailure) { verdict = try reply.verdict.get() } catch {
      if webhook.ignoresFailures { return nil }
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
