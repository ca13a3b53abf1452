internal import KeelsonAPIMachinery
public import KeelsonPrimitives
public import KeelsonRequests

/// The result of a webhook call: a verdict or a failure.
public struct WebhookReply: Sendable {
  /// A summary for metrics. The integers are HTTP status codes.
  public enum Outcome: Hashable, Sendable {
    case allowed
    case denied(Int)
    /// The call failed or the response was invalid. The request proceeds if `isIgnored`.
    case failed(Int, isIgnored: Bool)
  }

  let call: WebhookCall
  let verdict: Result<WebhookVerdict, WebhookFailure>

  /// Parses a response, in time proportional to its length.
  public init(_ httpResponse: WebhookResponse, to call: WebhookCall) {
    self.call = call
    verdict = Result { () throws(WebhookFailure) in try WebhookVerdict(httpResponse, to: call) }
  }

  public var webhook: ByteString { call.webhook.name }

  public var isMutating: Bool { call.webhook.isMutating }

  /// `CREATE`, `UPDATE` or `DELETE`.
  public var operation: ByteString { call.request.operation.rawValue }

  public var outcome: Outcome {
    switch verdict {
    case .success(let verdict): verdict.rejection.map { .denied($0.code) } ?? .allowed
    case .failure(let failure):
      .failed(failure.code, isIgnored: call.webhook.ignoresFailures)
    }
  }
}
