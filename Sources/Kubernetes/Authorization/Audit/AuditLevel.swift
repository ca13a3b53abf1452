/// How much the audit log tells of a request, by the names of `audit.k8s.io/v1`.
public enum AuditLevel: String, CaseIterable, Hashable, Sendable {
  /// Nothing.
  case none = "None"
  /// Who did what, and how it ended.
  case metadata = "Metadata"
  /// What was sent as well.
  case request = "Request"
}

/// When the audit log tells of a request, by the names of `audit.k8s.io/v1`.
public enum AuditStage: String, CaseIterable, Hashable, Sendable {
  /// Its sender is known, and nothing has been done.
  case requestReceived = "RequestReceived"
  /// An answer begins that lasts, such as a watch's.
  case responseStarted = "ResponseStarted"
  /// The answer has ended.
  case responseComplete = "ResponseComplete"
  /// Policies may name it, and it never comes: a server that fails so badly ends.
  case panic = "Panic"
}
