internal import HTTPTransport
internal import MVCC
internal import Primitives
internal import Serialization

/// How a stage of `RequestPipeline` ends.
enum StageOutcome {
  case proceed
  /// The request has been passed to a handler, which ends it with `respond`, `begin` or `reject`.
  case finished
  /// Starts a wait, which calls `resume` once, or else restarts or rejects the request.
  case suspend((KubernetesCall, _ resume: @escaping @Sendable () -> Void) -> Void)

  /// Continues a stage that had been suspended, and may suspend again.
  func follow(_ call: KubernetesCall, _ resume: @escaping @Sendable () -> Void) {
    switch self {
    case .proceed: resume()
    case .finished: break
    case .suspend(let wait): wait(call, resume)
    }
  }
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
