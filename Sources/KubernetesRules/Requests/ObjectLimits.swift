/// The limits of webhook calls and audit events.
public enum ObjectLimits {
  /// The maximum size in bytes of a webhook's response. A larger one fails the call.
  public static let webhookResponseBytes = 4 * 1024 * 1024
  /// The timeout of a call to a conversion webhook.
  public static let conversionSeconds: Int64 = 30
  /// The maximum size in bytes of the request body in an audit event. A larger one is omitted, and marked as such.
  public static let auditedBodyBytes = 4 * 1024 * 1024
}
