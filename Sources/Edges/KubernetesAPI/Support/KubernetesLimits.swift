/// The limits of the Kubernetes API.
public enum KubernetesLimits {
  /// The size of a bearer token, which may name many groups. A larger one gets 401.
  public static let bearerTokenBytes = 32_768
  /// Requests that wait for the keys of an OIDC issuer. Further ones are checked against the cached keys.
  public static let waitingTokenChecks = 1_024
  /// The size of an OIDC discovery document or key set. A larger one fails the fetch.
  public static let issuerDocumentBytes = 1_048_576
  /// The body of a request. A larger one gets 413.
  public static let objectBodyBytes = 3 * 1024 * 1024
  /// Watches and streamed lists that are open at once. More get 429.
  public static let openObjectStreams = 100_000
  /// Requests that wait for a reader thread. More get 429.
  public static let waitingObjectReads = 8_192
  /// Service writes that wait for the ClusterIP allocator. More get 429.
  public static let waitingServiceChanges = 4_096
  /// Writes in one namespace that wait for quota admission. More get 429.
  public static let waitingQuotaChanges = 4_096
  /// Objects in one page of a paginated list. A continue token leads to the rest.
  public static let listPageObjects: Int64 = 10_000
  /// The stored size of the objects in one page.
  public static let listPageBytes = 32 * 1024 * 1024
  /// Webhook calls in flight. More get 429.
  public static let webhookCalls = 1_024
  /// Calls in flight to one webhook, so that a slow one leaves room for others. More get 429.
  public static let callsOfOneWebhook = 256
  /// Webhook requests and responses that all API requests hold together. More get 429.
  public static let webhookBytes = 128 * 1024 * 1024
  /// Idle connections to webhooks. At the limit, the least recently used one is closed.
  public static let idleWebhookConnections = 64
  /// How long such a connection stays open.
  public static let idleWebhookSeconds: Int64 = 30
  /// The time for all admission webhooks of one request. Then it gets 504.
  public static let webhookSeconds: Int64 = 34
  /// The time for the read of `/readyz` and `/healthz`, as in kube-apiserver. Then the check fails.
  public static let healthCheckSeconds: Int64 = 2
  /// Events that wait to be written to the audit log. More are dropped and counted.
  public static let auditQueueBytes = 16 * 1024 * 1024
}
