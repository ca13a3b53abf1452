/// The limits of webhook calls and audit events.
public enum ObjectLimits {
  /// The response of a webhook. A larger one fails the call.
  public static let webhookAnswerBytes = 4 * 1024 * 1024
  /// The timeout of a call to a conversion webhook.
  public static let conversionSeconds: Int64 = 30
  /// The request body in an audit event. A larger one is omitted, and the event says so.
  public static let auditedBodyBytes = 4 * 1024 * 1024
}
