internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// Maps the transport's statuses and errors to `KeelsonError`.
extension KeelsonError {
  private static let spaceExceeded = "etcdserver: mvcc: database space exceeded"

  /// Server messages that are more specific than their status code.
  private static let codesByMessage: [String: Code] = [
    "etcdserver: mvcc: required revision has been compacted": .compacted,
    "etcdserver: mvcc: required revision is a future revision": .futureRevision,
    "etcdserver: requested lease not found": .leaseNotFound,
    "etcdserver: lease already exists": .leaseExists,
    spaceExceeded: .outOfSpace,
    "rpc error: code = PermissionDenied desc = etcdserver: permission denied": .permissionDenied,
    "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token": .unauthenticated,
  ]

  private static let codesByStatus: [StatusCode: Code] = [
    .cancelled: .cancelled, .invalidArgument: .invalidArgument,
    .deadlineExceeded: .deadlineExceeded, .notFound: .notFound,
    .permissionDenied: .permissionDenied, .resourceExhausted: .resourceExhausted,
    .failedPrecondition: .failedPrecondition, .outOfRange: .invalidArgument,
    .unimplemented: .unimplemented, .internalError: .protocolViolation,
    .unavailable: .unavailable, .dataLoss: .dataLoss, .unauthenticated: .unauthenticated,
  ]

  /// The error for a call that ended with `status` on the connection to `endpoint`.
  init(_ status: CallStatus, endpoint: String) {
    // A member that sends its clients away words that for etcd's Go client.
    let isSentAway = status == CallStatus(.unavailable, "there is no connection available")
    let status = isSentAway ? CallStatus(.unavailable, "etcdserver: no leader") : status
    // A member appends the group that is full to etcd's message.
    let known = status.message.hasPrefix(Self.spaceExceeded) ? Self.spaceExceeded : status.message
    let code = Self.codesByMessage[known] ?? Self.codesByStatus[status.code] ?? .unknown
    let message =
      switch (code, status.message.isEmpty) {
      case (.deadlineExceeded, _) where !status.message.hasPrefix("etcdserver:"):
        "the deadline passed while waiting for \(endpoint)"
      case (_, true): "\(endpoint) returned \(status.code) without a message"
      case (.unavailable, false) where !status.message.hasPrefix("etcdserver:"):
        "\(endpoint): \(status.message)"
      default: status.message
      }
    self.init(code, message, serverStatus: status.code.rawValue)
  }

  /// Creates the error for a failed call, with its `outcome`.
  /// - Parameter changes: whether the call is a write.
  init(_ failure: CallFailure, endpoint: String, changes: Bool) {
    self.init(failure.status, endpoint: endpoint)
    if !changes || !failure.isSent || isRefusal {
      outcome = .notApplied
    } else if code == .resourceExhausted, !failure.status.message.hasPrefix("etcdserver:") {
      // This is a message size limit of either transport, so the write may have succeeded with a response that is too
      // large.
      outcome = .unknown
    }
  }

  /// The messages with which a member rejects a request before executing it, so that another member can be tried.
  private static let refusals: Set<String> = [
    "etcdserver: no leader", "etcdserver: too many requests", learnerRefusal,
    "etcdserver: the member has not joined its cluster yet",
    "etcdserver: the RBAC rules for these keys are being loaded",
  ]
  static let learnerRefusal = "etcdserver: rpc not supported for learner"

  /// Creates the error for a message that the server put into a watch or lease response.
  init(serverText text: String, otherwise code: Code, compactRevision: Revision = .zero) {
    self.init(Self.codesByMessage[text] ?? code, text, compactRevision: compactRevision)
  }

  /// The error for a connection to `endpoint` that could not be made.
  init(_ error: TransportError, endpoint: String) {
    if error.code == .tls, error.message.contains("the TLS file") {
      self.init(.invalidConfiguration, error.message)
    } else {
      self.init(.connectionFailed, "\(endpoint): \(error.message)")
      connectionErrors = [endpoint: error]
    }
  }

  /// Whether a member rejected the request because of its own state, without executing it.
  var isRefusal: Bool { Self.refusals.contains(message) }

  /// Whether the request exceeded the server's `--max-request-bytes`. The protocol has no code for that.
  package var isRequestTooLarge: Bool { message == "etcdserver: request is too large" }

  /// Whether the client has dropped a response because of its size.
  package var isResponseTooLarge: Bool {
    code == .resourceExhausted && message.hasPrefix("grpc: received message larger than max")
  }
}
