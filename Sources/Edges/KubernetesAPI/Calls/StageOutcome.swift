internal import HTTPTransport
internal import MVCC
internal import Primitives
internal import Requests
internal import Serialization

/// How a stage of `RequestPipeline` ends, with its result for the later stages.
enum StageOutcome {
  case proceed
  case selected(ResourceTableCache.Version)
  case resolved(RequestTarget)
  case authorized
  case read(ReadObject)
  /// The request has been passed to a handler, which ends it with `respond`, `begin` or `reject`.
  case finished
  /// Starts a wait, which calls `resume` once, or else restarts or rejects the request.
  case suspend((KubernetesCall, _ resume: @escaping @Sendable () -> Void) -> Void)
  /// Like `suspend`, for a stage whose outcome is known only after the wait.
  case deferred((KubernetesCall, _ resume: @escaping @Sendable (StageOutcome) -> Void) -> Void)
}

/// The resource that a request names. A restarted request resolves it again.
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
  /// A small record that is in memory, and can be sent without a copy.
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
