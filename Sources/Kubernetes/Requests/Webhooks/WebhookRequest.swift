public import Primitives

/// Something that a webhook is asked.
public protocol WebhookRequest: Sendable {
  /// Where the webhook is.
  var address: WebhookAddress { get }
  /// Seconds that it has for an answer.
  var timeoutSeconds: Int64 { get }
  /// What tells the webhook apart from all others.
  var webhookIdentity: String { get }
  /// What it is sent, as JSON. Cost: O(objects).
  var body: Bytes { get }
}
