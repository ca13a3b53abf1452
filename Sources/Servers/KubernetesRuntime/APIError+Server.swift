package import KeelsonAPIMachinery
internal import KeelsonEncoding
package import KeelsonMVCC
package import KeelsonMember
package import KeelsonMemory
package import KeelsonPrimitives
package import KeelsonReplicaCore

extension APIError {
  /// Returns a 503 for a temporary failure.
  package static func unavailable(_ message: ByteString) -> APIError {
    APIError(503, "ServiceUnavailable", message)
  }

  package static let unreadableStore = unavailable("the store cannot be read")

  /// The error for a write of the server's own. Clients' writes are never skipped.
  package static let skippedKey = unavailable(
    "a stored object is skipped, because it has crashed this member")

  /// The error during shutdown. With `Retry-After`, clients resume their watches, whereas a plain error would make them
  /// relist.
  package static let stopping = retryable(503, "ServiceUnavailable", "the server stops")

  /// The error for a request whose CRD is outdated. Clients only get it if restarting the request does not help.
  package static let crdChanged = retryable(
    503, "ServiceUnavailable", "the CustomResourceDefinition has changed during the request")

  /// The error of a member that sends its clients away.
  package static let noLeader = retryable(503, "ServiceUnavailable", "etcdserver: no leader")

  /// The error for a full queue or a reached concurrency limit.
  package static let tooManyRequests = retryable(
    429, "TooManyRequests", "the server has received too many requests; try again later")

  /// Returns an error with `Retry-After`, for a request that had no effect.
  private static func retryable(_ code: Int, _ reason: ByteString, _ message: ByteString)
    -> APIError
  {
    var details = Details()
    details.retryAfterSeconds = 1
    return APIError(code, reason, message, details)
  }

  /// The error for a write that exceeds its timeout, because of webhooks or conflicts.
  package static let requestTimeout = APIError(
    504, "Timeout",
    "Timeout: request did not complete within requested timeout - context deadline exceeded",
    Details())

  /// Returns the error for a full store. As in kube-apiserver, the code is 500 and the message starts with etcd's.
  package static func storeFull(_ member: Member) -> APIError {
    let cause =
      member.status.errors.first
      ?? "the request does not fit into the store's quota of \(member.configuration.quotaBytes) bytes: "
      + member.configuration.fullStoreRemedy
    return storeFull(ByteString(cause))
  }

  private static func storeFull(_ cause: ByteString) -> APIError {
    APIError(500, "InternalError", "etcdserver: mvcc: database space exceeded: \(cause)")
  }

  /// Users of the Kubernetes API may have no access to the etcd API.
  private static func forKubectl(_ cause: String) -> ByteString {
    ByteString(cause).replacing("`keelsonctl kube ", with: "`kubectl keelson ")
  }

  /// Maps a failed proposal to a status.
  package init(_ error: ProposalError) {
    switch error {
    case .requestTooLarge: self = .tooLarge(bytesMax: ProtocolLimits.requestBytes)
    case .tooManyRequests: self = .tooManyRequests
    case .stopped: self = .stopping
    case .noLeader: self = .noLeader
    case .timeout, .leaderChanged, .connectionLost:
      self = APIError(
        504, "Timeout",
        "the store did not respond in time (\(error)): the request may have been applied",
        Details())
    case .noSpace: self = .storeFull("delete data, or raise --quota-backend-bytes")
    case .overShare(let cause): self = .storeFull(Self.forKubectl(cause))
    case .overBudget(let cause):
      self = APIError(403, "Forbidden", "exceeded quota: \(Self.forKubectl(cause))")
    case .throttled(let cause): self = .retryable(429, "TooManyRequests", Self.forKubectl(cause))
    case .store(let error): self = .unavailable("the store rejected the write: \(error)")
    default: self = .unavailable("the store cannot take it now: \(error)")
    }
  }

  /// Maps a failed range read to a status.
  package init(reading error: StoreError, isContinuation: Bool = false) {
    switch error {
    case .compacted: self = isContinuation ? .expiredContinue : .expiredList
    case .noMemory: self.init(MemoryShortage.busy)
    default: self = .unavailable("the store cannot be read: \(error)")
    }
  }

  package init(_ shortage: MemoryShortage) {
    let message = ByteString(shortage.description)
    self =
      shortage == .busy
      ? .retryable(429, "TooManyRequests", message)
      : APIError(413, "RequestEntityTooLarge", message)
  }
}
