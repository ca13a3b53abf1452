internal import APIMachinery
internal import Encoding
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Requests

extension APIError {
  /// Something cannot be done now, but perhaps later.
  static func unavailable(_ message: String) -> APIError {
    APIError(503, "ServiceUnavailable", message)
  }

  static let unreadableStore = unavailable("the store cannot be read")

  /// The server answers nothing more that takes long. Who tries again in a second reaches another member, or nobody, and
  /// then goes on where he was; a plain refusal would have watches begin anew.
  static let stopping = retryable(503, "ServiceUnavailable", "the server stops")

  /// More is asked for than can be done at once.
  static let tooManyRequests = retryable(
    429, "TooManyRequests", "the server has received too many requests; try again later")

  /// Nothing was done, and clients try again by themselves.
  private static func retryable(_ code: Int, _ reason: String, _ message: String) -> APIError {
    var details = Details()
    details.retryAfterSeconds = 1
    return APIError(code, reason, message, details)
  }

  /// The webhooks of a request have taken all the time that it has.
  static let webhookTimeout = APIError(
    504, "Timeout",
    "Timeout: request did not complete within requested timeout - context deadline exceeded",
    Details())

  /// The store is full. As with a kube-apiserver, the code is 500 and the message starts with etcd's.
  static func storeFull(_ member: Member) -> APIError {
    let cause =
      member.status.errors.first
      ?? "the request does not fit into the store's quota of \(member.configuration.quotaBytes) bytes: "
      + member.configuration.fullStoreRemedy
    return storeFull(cause)
  }

  private static func storeFull(_ cause: String) -> APIError {
    APIError(500, "InternalError", "etcdserver: mvcc: database space exceeded: \(cause)")
  }

  /// Why the store took no write.
  init(_ error: ProposalError) {
    switch error {
    case .requestTooLarge: self = .tooLarge(bytesMax: ProtocolLimits.requestBytes)
    case .tooManyRequests: self = .tooManyRequests
    case .stopped: self = .stopping
    case .timeout, .leaderChanged, .connectionLost:
      self = APIError(
        504, "Timeout",
        "the store did not answer in time (\(error)): the request may have been carried out",
        Details())
    case .noSpace: self = .storeFull("delete data, or raise --quota-backend-bytes")
    case .store(let error): self = .unavailable("the store refused it: \(error)")
    default: self = .unavailable("the store cannot take it now: \(error)")
    }
  }

  /// Why a range cannot be read, or not to its end.
  init(reading error: StoreError, isContinuation: Bool = false) {
    switch error {
    case .compacted: self = isContinuation ? .expiredContinue : .expiredList
    default: self = .unavailable("the store cannot be read: \(error)")
    }
  }
}
