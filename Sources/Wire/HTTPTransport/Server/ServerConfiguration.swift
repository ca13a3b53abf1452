internal import Primitives

/// The server's keepalive settings. The defaults are etcd's.
public struct KeepalivePolicy: Sendable, Hashable {
  /// The minimum interval between a client's pings. The third violation closes the connection.
  public var minimumPingIntervalSeconds: Double = 5
  /// Whether clients may ping at that interval without an open call. Otherwise the minimum is two hours.
  public var permitsPingsWithoutCalls = false
  /// After this long without a byte from the client the server pings; 0 means never.
  public var intervalSeconds: Double = 7_200
  /// The connection is closed if a ping is not acknowledged within this time.
  public var timeoutSeconds: Double = 20

  public init() {}
}

/// The handlers and limits of a listener.
public struct ServerConfiguration: Sendable {
  /// The gRPC methods.
  public var calls = CallRouter()
  /// The handler for requests that are not gRPC. Without one they get 404.
  public var http: (any HTTPHandler)?
  /// TLS; nil means plain text.
  public var tls: TLSConfiguration?
  /// Whether connections that do not begin with a TLS handshake are served as plain text beside `tls`.
  public var acceptsPlainText = false
  /// Called before each TLS handshake. If the result has changed, the TLS files are reloaded.
  ///
  /// It is typically derived from the files' modification times. If nil, the files are read only once.
  public var tlsGeneration: (@Sendable () -> Int)?
  /// Called with the reason when a certificate is rejected, or when reloading the TLS files fails.
  public var onTLSProblem: (@Sendable (String) -> Void)?
  /// Called on an event loop with the reason when a connection is rejected or dropped.
  public var onConnectionProblem: (@Sendable (String) -> Void)?
  /// File descriptors that connections must leave for files, scaled down if the process limit is below 1,024.
  public var reservedDescriptors = TransportLimits.reservedDescriptors
  /// The largest request body. A gRPC message may be `ProtocolLimits.messageOverheadBytes` longer.
  public var maxRequestBytes = ProtocolLimits.requestBytes
  /// The size limit of a body that is not gRPC, because JSON is larger than protobuf. Nil means `maxRequestBytes`.
  public var maxBodyBytes: Int?
  /// The response body and media type for an oversized request.
  public var bodyTooLargeResponse = (
    contentType: "text/plain", body: Bytes("the request body is too large\n".utf8)
  )
  public var maxConcurrentStreams = TransportLimits.concurrentStreams
  public var keepalive = KeepalivePolicy()
  /// Seconds for the TLS handshake, for the first bytes of a connection, and for the preface and settings of HTTP/2.
  public var handshakeSeconds = Double(TransportLimits.handshakeSeconds)
  /// Seconds that an HTTP/2 frame, or a header block, may take to arrive whole.
  public var frameSeconds = Double(TransportLimits.frameSeconds)
  /// Seconds that an HTTP/1.1 connection may be idle between requests, or take to send one.
  public var httpIdleSeconds = 120.0
  /// May be shared by several listeners.
  public var metrics = TransportMetrics()

  /// The largest gRPC message.
  var maxMessageBytes: Int { maxRequestBytes + ProtocolLimits.messageOverheadBytes }

  /// The largest body of a request that is not gRPC.
  var bodyLimit: Int { maxBodyBytes ?? maxRequestBytes }

  public init() {}
}
