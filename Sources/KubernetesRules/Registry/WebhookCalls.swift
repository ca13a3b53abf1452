public import KeelsonAdmission
public import KeelsonRequests

/// The webhook calls that a plan waits for.
public enum WebhookCalls: Sendable {
  /// They may be made concurrently.
  case admission([WebhookCall])
  case conversion(ConversionCall)

  /// Returns the replies of webhooks that respond at once.
  public func replies(
    admission: (WebhookCall) -> WebhookResponse, conversion: (ConversionCall) -> WebhookResponse
  ) -> WebhookReplies {
    switch self {
    case .admission(let calls): .admission(calls.map { WebhookReply(admission($0), to: $0) })
    case .conversion(let call): .conversion(ConversionReply(conversion(call), to: call))
    }
  }
}

public enum WebhookReplies: Sendable {
  case admission([WebhookReply])
  case conversion(ConversionReply)
}
