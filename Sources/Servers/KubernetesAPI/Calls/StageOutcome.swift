internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesMetrics
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// How a stage of `RequestPipeline` ends, with its result for the later stages.
enum StageOutcome {
  case proceed
  case authenticated(UserInfo)
  indirect case impersonating(Impersonation)
  case selected(ResourceTableCache.Version)
  case resolved(RequestTarget)
  case authorized
  /// The response format, and the headers that accept a WebSocket if the response uses one.
  case negotiated(ResponseFormat, upgrade: Headers?)
  case read(ReadObject)
  /// The request has been passed to a handler, which ends it with `respond`, `begin` or `reject`.
  case finished
  /// Starts a wait, which calls `resume` once, or else restarts or rejects the request.
  case suspend((KubernetesCall, _ resume: @escaping @Sendable () -> Void) -> Void)
  /// Like `suspend`, for a stage whose outcome is known only after the wait.
  case deferred((KubernetesCall, _ resume: @escaping @Sendable (StageOutcome) -> Void) -> Void)
}

/// Who sent a request.
struct RequestIdentity {
  /// The authenticated user.
  var sender = UserInfo.anonymous
  var impersonation: Impersonation?
  /// Whether authorization is skipped: the sender is an administrator and does not impersonate.
  var isBypassed = false
}

/// The results of the stages after authentication. A restarted request starts with none.
struct StageResults {
  /// The resource table that the request uses throughout.
  var served = ResourceTableCache.Version.kubernetes
  var target: RequestTarget?
  var form: ResponseFormat?
  var upgradeHeaders: Headers?
}

/// The resource that a request names.
struct RequestTarget {
  let subject: RequestSubject
  /// Nil for a built-in resource.
  let crd: CRDRevision?
  var isAuthorized = false

  /// The resource's deprecation warning, which error responses carry too.
  var deprecation: ByteString? { isAuthorized ? subject.resource.deprecation : nil }
}

/// The object that a get has read.
enum ReadObject {
  /// A record that is in memory, which may be sent without a copy, or have to be converted.
  case resident(Record)
  case copied(StoredRecord)
}

/// An encoded response.
struct EncodedResponse {
  var status: Int
  var headers: Headers
  /// Nil if a stream follows the headers.
  var body: Bytes?
}
