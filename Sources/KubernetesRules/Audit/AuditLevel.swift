public import KeelsonPrimitives

/// How much of a request is logged, as in `audit.k8s.io/v1`.
public enum AuditLevel: ByteString, CaseIterable, Hashable, Sendable {
  case none = "None"
  case metadata = "Metadata"
  /// Logs the request body as well as the metadata.
  case request = "Request"
  /// Logs the bodies of the request and the response.
  case requestResponse = "RequestResponse"

  public var includesRequest: Bool { self == .request || self == .requestResponse }
}

/// The point in a request at which an audit event is logged, as in `audit.k8s.io/v1`.
public enum AuditStage: ByteString, CaseIterable, Hashable, Sendable {
  case requestReceived = "RequestReceived"
  /// Logged only for long-running requests, such as watches.
  case responseStarted = "ResponseStarted"
  case responseComplete = "ResponseComplete"
  /// Accepted in policies but never logged, because a crash terminates the server.
  case panic = "Panic"
}
