package import KeelsonHTTPTransport
public import KeelsonPrimitives

/// The error of a failed call.
///
/// The code is open: newer servers may report errors that this version has no name for, so switch over
/// it with a `default`.
///
/// ```swift
/// do {
///   _ = try await client.range(RangeRequest(.key("a"), revision: 3))
/// } catch where error.code == .compacted {
///   // Read at a newer revision.
/// }
/// ```
public struct KeelsonError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The kind of failure.
  public struct Code: RawRepresentable, Sendable, Hashable, CustomStringConvertible {
    /// The name of the code.
    public var rawValue: String

    /// Creates a code from its name.
    public init(rawValue: String) { self.rawValue = rawValue }

    /// The name of the code.
    public var description: String { rawValue }
  }

  /// Whether a failed call took effect.
  public enum Outcome: Sendable, Hashable {
    /// Nothing was changed, so the call can be retried.
    case notApplied
    /// The call may have been applied, or may still be.
    case unknown
  }

  /// The kind of failure.
  public var code: Code
  /// A human-readable message. For a server error, this is the server's exact message.
  public var message: String
  /// The gRPC status code that the server sent; nil for a client-side failure.
  public var serverStatus: Int?
  /// For `.compacted` on a watch: the oldest revision that can still be watched, 0 if it is not known.
  public var compactRevision: Revision
  /// Whether a write may have taken effect. Equality ignores this property.
  ///
  /// ```swift
  /// do {
  ///   try await client.put("/orders/17", "paid")
  /// } catch where error.outcome == .unknown {
  ///   // Read before writing again.
  /// }
  /// ```
  public var outcome: Outcome
  /// For `.connectionFailed`: the reason for each endpoint. Equality ignores this property.
  package var connectionErrors: [String: TransportError] = [:]

  /// Creates an error whose outcome is derived from its code.
  public init(
    _ code: Code, _ message: String, serverStatus: Int? = nil, compactRevision: Revision = .zero
  ) {
    self.init(
      code, message, serverStatus: serverStatus, compactRevision: compactRevision,
      outcome: Self.indeterminateCodes.contains(code) ? .unknown : .notApplied)
  }

  /// Creates an error with an explicit outcome.
  public init(
    _ code: Code, _ message: String, serverStatus: Int? = nil, compactRevision: Revision = .zero,
    outcome: Outcome
  ) {
    self.code = code
    self.message = message
    self.serverStatus = serverStatus
    self.compactRevision = compactRevision
    self.outcome = outcome
  }

  /// The codes after which a write's outcome is unknown. All other codes mean that it was rejected.
  private static let indeterminateCodes: Set<Code> = [
    .deadlineExceeded, .unavailable, .cancelled, .protocolViolation, .dataLoss, .unknown,
  ]

  /// Compares all properties except `outcome`.
  public static func == (one: Self, other: Self) -> Bool {
    one.code == other.code && one.message == other.message
      && one.serverStatus == other.serverStatus && one.compactRevision == other.compactRevision
  }

  /// Hashes all properties except `outcome`.
  public func hash(into hasher: inout Hasher) {
    hasher.combine(code)
    hasher.combine(message)
    hasher.combine(serverStatus)
    hasher.combine(compactRevision)
  }

  /// The message.
  public var description: String { message }
}

extension KeelsonError.Code {
  /// The client's configuration is invalid.
  public static let invalidConfiguration = Self(rawValue: "invalidConfiguration")
  /// No endpoint could be reached; nothing was sent.
  public static let connectionFailed = Self(rawValue: "connectionFailed")
  /// The call timed out; `outcome` says whether a write may have taken effect.
  public static let deadlineExceeded = Self(rawValue: "deadlineExceeded")
  /// The server or the connection failed during the call, or the server has no leader; see `outcome`.
  public static let unavailable = Self(rawValue: "unavailable")
  /// The task was cancelled, or the client was shut down; `outcome` says whether a write may have taken effect.
  public static let cancelled = Self(rawValue: "cancelled")
  /// The request is invalid, so a retry cannot succeed.
  public static let invalidArgument = Self(rawValue: "invalidArgument")
  /// The revision has been compacted.
  public static let compacted = Self(rawValue: "compacted")
  /// The revision does not exist yet.
  public static let futureRevision = Self(rawValue: "futureRevision")
  /// The lease does not exist, or has expired.
  public static let leaseNotFound = Self(rawValue: "leaseNotFound")
  /// A lease with this ID already exists.
  public static let leaseExists = Self(rawValue: "leaseExists")
  /// There is no such member.
  public static let notFound = Self(rawValue: "notFound")
  /// The store is full: delete, compact, then disarm the alarm.
  public static let outOfSpace = Self(rawValue: "outOfSpace")
  /// A limit of the server was reached; try again later.
  public static let resourceExhausted = Self(rawValue: "resourceExhausted")
  /// The cluster's current state does not allow the operation.
  public static let failedPrecondition = Self(rawValue: "failedPrecondition")
  /// The user lacks the required permission.
  public static let permissionDenied = Self(rawValue: "permissionDenied")
  /// The user's name or password is wrong.
  public static let authenticationFailed = Self(rawValue: "authenticationFailed")
  /// The request has no valid credentials.
  public static let unauthenticated = Self(rawValue: "unauthenticated")
  /// The server canceled the watch.
  public static let watchCancelled = Self(rawValue: "watchCancelled")
  /// The server does not implement the method.
  public static let unimplemented = Self(rawValue: "unimplemented")
  /// Data was lost or damaged.
  public static let dataLoss = Self(rawValue: "dataLoss")
  /// The server's response violates the protocol.
  public static let protocolViolation = Self(rawValue: "protocolViolation")
  /// A file could not be written.
  public static let file = Self(rawValue: "file")
  /// Any other error.
  public static let unknown = Self(rawValue: "unknown")
}
