public import KeelsonPrimitives

public protocol WebhookRequest: Sendable {
  var address: WebhookAddress { get }
  var timeoutSeconds: Int64 { get }
  /// A key that identifies the webhook among all others.
  var webhookIdentity: ByteString { get }
  /// The JSON request body. Cost: O(objects).
  var body: Bytes { get }
}
