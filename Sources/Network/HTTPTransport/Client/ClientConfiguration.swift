public struct ClientConfiguration: Sendable {
  /// The TLS options, or nil for plain text.
  public var tls: TLSConfiguration?
  /// The connect timeout, including the TLS handshake.
  public var connectSeconds = 5.0
  /// The size limit of response messages. A larger one fails the call with RESOURCE_EXHAUSTED.
  public var maxMessageBytes = Int(Int32.max)
  /// The idle time after which the client pings the server. Nil disables keepalive pings.
  public var keepaliveIntervalSeconds: Double?
  /// The time to wait for a ping's acknowledgement before closing the connection.
  public var keepaliveTimeoutSeconds = 10.0
  /// The minimum interval between pings, unless the server has sent a response in between.
  ///
  /// grpc-go servers, including etcd, count a strike for each ping within five seconds of the previous one, reset the
  /// strikes only when they send data, and close the connection at the third. The extra second allows for network
  /// jitter.
  public var minimumPingIntervalSeconds = 6.0
  /// Whether a call with a deadline pings a silent server after a quarter of its timeout, and treats the server as dead
  /// after another quarter.
  public var probesSilentServers = false
  /// The `:authority` header, or nil for the host and port.
  public var authority: String?
  /// Whether requests are compressed with gzip, and compressed responses are accepted.
  public var compressesMessages = false
  public var userAgent = "keelson"

  public init() {}

  public init(tls: TLSConfiguration?) { self.tls = tls }
}
