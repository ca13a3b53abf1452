public import KeelsonPrimitives

/// An etcd API call as the audit log records it. It never includes values, passwords or tokens.
public struct AuditedCall: Sendable {
  /// The gRPC method, as `/package.Service/Method`.
  public var path: String
  /// The names and IDs of the keys, leases, users and other objects in the request, in request order.
  public var names: [(field: String, text: Bytes)] = []
  /// The operations and their key ranges, in request order.
  public var uses: [(use: KeyUse, keys: KeyRange)] = []
  /// The user name: empty if the client sent no credentials, nil if they are invalid.
  public var user: ByteString?
  /// The groups in the client certificate.
  public var groups: [ByteString] = []
  /// The client's address, as `HOST:PORT`.
  public var address = ""
  /// The client's user agent.
  public var program = ""

  public init(path: String) { self.path = path }
}

public protocol CallAudit: Sendable {
  /// Records the start of a call. It waits for the disk only if the log is in blocking mode.
  /// - Returns: the object that records the response, or nil if the call is not audited.
  func begin(_ call: AuditedCall) -> (any AuditedResponse)?
}

/// Records the response of an audited call. Releasing this object marks the response as complete.
public protocol AuditedResponse: AnyObject, Sendable {
  /// Whether the call must be rejected, because the log is in blocking mode and could not record its start.
  var isUnlogged: Bool { get }

  /// Records the end of a response, or the start of a long-running one.
  /// - Parameter code: the equivalent HTTP status code.
  /// - Parameter message: why the call was rejected, or empty.
  func recordResponse(_ code: Int, _ message: String)
}
