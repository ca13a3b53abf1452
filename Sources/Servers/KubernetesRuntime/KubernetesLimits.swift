public enum KubernetesLimits {
  /// The maximum size of a bearer token, which may name many groups. A larger one gets 401.
  public static let bearerTokenBytes = 32_768
  /// The maximum number of requests waiting for an OIDC issuer's keys. Further ones are checked against the cached
  /// keys.
  public static let waitingTokenChecks = 1_024
  /// The maximum size of an OIDC discovery document or key set. A larger one fails the fetch.
  public static let issuerDocumentBytes = 1_048_576
  /// The maximum size of a request body. A larger one gets 413.
  public static let objectBodyBytes = 3 * 1024 * 1024
  /// The maximum number of open watches and streamed lists. More get 429.
  public static let openObjectStreams = 100_000
  /// The maximum number of requests waiting for a reader thread. More get 429.
  public static let waitingObjectReads = 8_192
  /// The maximum number of one user's lists that wait for a reader thread. More get 429.
  public static let waitingListsOfOneUser = 512
  /// The number of one user's lists that wait for a later chunk, from which the user's new lists get 429.
  public static let largeListsOfOneUser = 32
  /// The maximum number of Service writes waiting for the ClusterIP allocator. More get 429.
  public static let waitingServiceChanges = 4_096
  /// The maximum number of writes in one namespace waiting for quota admission. More get 429.
  public static let waitingQuotaChanges = 4_096
  /// The maximum number of writes of one object waiting to retry after conflicts. More get 429.
  public static let waitingObjectChanges = 4_096
  /// The maximum number of atomic applies and recoveries that wait or run, and twice that of one user's. More get 429.
  public static let queuedApplies = 64
  /// How long an atomic apply may wait and plan. It then gets 504, and nothing is written.
  public static let applySeconds: Int64 = 240
  /// The maximum number of held volumes that `status` lists. It counts the others.
  public static let reportedVolumes = 100
  /// The maximum number of held volumes that the leader releases in one pass. The others follow a second later.
  public static let volumeReleasesPerPass = 100
  /// How long a kube-apiserver holds volumes without a Keelson leader, at most. The policy's binding then expires.
  public static let volumeHoldLeaseSeconds: Int64 = 600
  /// The maximum number of objects in one page of a paginated list. The rest follows in further pages.
  public static let listPageObjects: Int64 = 10_000
  /// The maximum stored size of the objects in one page, reduced when memory is short. The rest follows in further
  /// pages.
  public static let listPageBytes = 32 * 1024 * 1024
  /// The size of the cache of table rows, and of that of decrypted objects, reduced on low-memory hosts. At the
  /// limit, lists encode and decrypt the other objects each time.
  public static let listCacheBytes = 32 * 1024 * 1024
  /// How long these caches keep an entry, at most.
  public static let listCacheSeconds = 300
  /// The maximum number of indexes of a label or field, and of those of a whole selector. Further selectors scan,
  /// except field selectors across all namespaces.
  public static let selectorIndexes = 64
  /// The same for one resource, or for one of its namespaces.
  public static let selectorIndexesOfOnePrefix = 8
  /// How long an unused selector index is kept. After that, the next list builds it again.
  public static let selectorIndexIdleSeconds = 3_600
  /// The maximum number of journals for resumed watches. At the limit, the least recently used one is dropped.
  public static let changeJournals = 16
  /// The maximum size of one journal. A larger one is dropped. A resumed watch then reads all changes that it has
  /// missed.
  public static let changeJournalBytes = 4 * 1024 * 1024
  /// The maximum number of webhook calls in flight. More get 429.
  public static let webhookCalls = 1_024
  /// The maximum number of calls in flight to one webhook, so that a slow one leaves room for others. More get 429.
  public static let callsOfOneWebhook = 256
  /// The size of the cached results of conversion webhooks, reduced on low-memory hosts. At the limit, the oldest are dropped.
  public static let convertedObjectBytes = 64 * 1024 * 1024
  /// How long the cached result of a conversion is used, so that a corrected webhook takes effect.
  public static let convertedObjectSeconds = 300
  /// The maximum number of idle webhook connections. At the limit, the least recently used one is closed.
  public static let idleWebhookConnections = 64
  /// How long a connection to a webhook may be idle before it is closed.
  public static let idleWebhookSeconds: Int64 = 30
  /// The total timeout of all admission webhooks of one request, which then gets 504.
  public static let webhookSeconds: Int64 = 34
  /// The maximum number of reviews that wait for the token or the authorization webhook. More get 429.
  public static let waitingWebhookReviews = 4_096
  /// The maximum size of a response of the token or authorization webhook. A larger one fails the
  /// call.
  public static let webhookReviewBytes = 256 * 1024
  /// The size of the cache of a token or authorization webhook. At the limit, the older half is dropped.
  public static let cachedReviewBytes = 16 * 1024 * 1024
  /// The number of items at which a response for history or search ends.
  public static let inspectionItems = 100
  /// The stored size of an object's versions at which a page of its history ends.
  public static let inspectionBytes = 4 * 1024 * 1024
  /// The time after which a page of history or search ends with fewer items.
  public static let inspectionMilliseconds = 200
  /// The number of changes, over all its transactions, at which a page of the timeline ends.
  public static let timelineChanges = 1_000
  /// The maximum size of a transaction whose changes the timeline lists.
  public static let inspectedChanges = 20_000
  /// The maximum size of a request to recover objects. A larger one gets 400.
  public static let recoveryRequestBytes = 64 * 1024
  /// The timeout of the store check in `/readyz` and `/healthz`, as in kube-apiserver.
  public static let healthCheckSeconds: Int64 = 2
  /// The maximum size of the queued audit events. Further events are dropped and counted.
  public static let auditQueueBytes = 16 * 1024 * 1024
}
