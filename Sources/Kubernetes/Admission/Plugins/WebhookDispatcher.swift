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
  private let known: [WebhookReply]
  private let stamp: RequestStamp
  /// What has to be asked before the plan can be made.
  public private(set) var openCalls: [WebhookCall] = []
  /// What webhooks want the client to be told.
  public var warnings: [String] = []

  public init(_ known: [WebhookReply], _ stamp: RequestStamp) {
    self.known = known
    self.stamp = stamp
  }

  /// The answers to some questions, which are asked at once.
  /// - Throws: if there are none yet; whoever makes the plan looks at `openCalls` first.
  func replies(to calls: [WebhookCall]) throws(APIError) -> [WebhookReply] {
    var replies: [WebhookReply] = []
    for var call in calls {
      if let reply = known.last(where: { $0.call.isSame(as: call) }) {
        replies.append(reply)
      } else {
        // Numbers from here on belong to nothing else that the request makes up.
        let random = stamp.numbered(1 << 32 + known.count + openCalls.count).random
        call.uid = RequestStamp.uniqueIdentifier(
          UInt64(truncatingIfNeeded: random >> 64), UInt64(truncatingIfNeeded: random))
        openCalls.append(call)
      }
    }
    if !openCalls.isEmpty { throw .internalError("webhooks have to be asked first") }
    return replies
  }
}

extension AdmissionChain {
  /// Asks the webhooks that decide about a request, all of them at once.
  func askWebhooks(
    about request: AdmissionAttributes, in namespace: Value?
  ) throws(APIError) {
    guard let consultation else { return }
    var calls: [WebhookCall] = []
    for webhook in policies.webhooks(thatChange: false, request) {
      if let call = try webhook.call(about: request, in: namespace) { calls.append(call) }
    }
    var refusal: APIError?
    for reply in try consultation.replies(to: calls) {
      do throws(APIError) { _ = try verdict(of: reply) } catch { refusal = refusal ?? error }
    }
    if let refusal { throw refusal }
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
    consultation?.warnings += verdict.warnings
    for annotation in verdict.annotations {
      auditAnnotations?.add("\(webhook.name)/\(annotation.name)", annotation.text)
    }
    if let refusal = verdict.refusal { throw refusal }
    return verdict
  }
}
