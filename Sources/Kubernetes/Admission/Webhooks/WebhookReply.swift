internal import APIMachinery
public import Requests

/// What came of a call of a webhook: what it says of the request, or why that does not count.
public struct WebhookReply: Sendable {
  /// The same for metrics.
  public enum Outcome: Hashable, Sendable {
    /// The webhook has nothing against the request.
    case allowed
    /// It denies the request, with this status.
    case denied(Int)
    /// It gave no answer that counts, which stands for this status. The request passes if the webhook's failures are ignored.
    case failed(Int, isIgnored: Bool)
  }

  let call: WebhookCall
  let verdict: Result<WebhookVerdict, WebhookFailure>

  /// Reads an answer. Cost: O(its length).
  public init(_ httpResponse: WebhookResponse, to call: WebhookCall) {
    self.call = call
    verdict = Result { () throws(WebhookFailure) in try WebhookVerdict(httpResponse, to: call) }
  }

  /// The name of the webhook.
  public var webhook: String { call.webhook.name }

  /// Whether the webhook may change objects, and not only refuse them.
  public var isMutating: Bool { call.webhook.isMutating }

  /// What was to happen to the object: `CREATE`, `UPDATE` or `DELETE`.
  public var operation: String { call.request.operation.rawValue }

  /// What came of the call.
  public var outcome: Outcome {
    switch verdict {
    case .success(let verdict): verdict.rejection.map { .denied($0.code) } ?? .allowed
    case .failure(let failure):
      .failed(failure.code, isIgnored: call.webhook.ignoresFailures)
    }
  }
}
