public enum TransportLimits {
  /// The number of unsent bytes of one connection at which its handlers are paused.
  public static let connectionBufferBytes = 1_048_576
  /// The number of unsent bytes of one stream at which its handler is paused.
  public static let streamBufferBytes = 262_144
  /// The size of a connection's unsent responses at which the server stops reading its requests.
  public static let connectionResponseBytes = 16_777_216
  /// How long a large request's upload may stall while other requests are queued, before it is rejected.
  public static let stalledRequestSeconds: Int64 = 2
  /// How long a large request's upload may take while other requests are queued, before it is rejected.
  public static let slowRequestSeconds: Int64 = 10
  /// How long a client with more than 64 KiB of pending responses may read nothing, before it is disconnected.
  public static let stalledClientSeconds = 60
  /// The minimum read rate of a client over ten seconds, while responses crowd the memory budget. A slower client is
  /// disconnected. If it still reads some streams of HTTP/2, only the others are reset.
  public static let slowClientBytesPerSecond = 4_096
  /// The size above which a range response is encoded incrementally, as the connection drains.
  public static let wholeResponseBytes = 65_536
  /// The number of file descriptors reserved for the member's files, at most a quarter of the process limit.
  /// Connections that would use them are rejected.
  public static let reservedDescriptors = 256
  /// The HTTP/2 receive window of a stream, reduced on low-memory hosts. When it is full, the sender waits.
  public static let streamWindowBytes = 262_144
  /// The HTTP/2 receive window of a connection. When it is full, the sender waits.
  public static let connectionWindowBytes = 8_388_608
  /// The maximum total size of a connection's incomplete requests of up to 16 KiB. Beyond it, they fail with
  /// ResourceExhausted.
  public static let assembledRequestBytes = 67_108_864
  /// The maximum size of a request's header list, as in etcd. The stream of a larger one is reset.
  public static let headerListBytes = 65_536
  /// The maximum size of a client's frame on the WebSocket of a watch or a log. A larger one ends it.
  public static let webSocketFrameBytes = 524_288
  /// The maximum size of a percent-encoded gRPC status message, because many clients accept only 8 KiB of metadata. A
  /// longer one is truncated, and ends with `...`.
  public static let statusMessageBytes = 4_096
  /// The maximum number of probes waiting for one health check. Further ones get the previous result.
  public static let waitingProbes = 1_024
  /// The default of `--max-concurrent-streams`, for each connection. The next stream waits.
  public static let concurrentStreams: UInt32 = 16_384
  /// The timeout of the TLS handshake and the first bytes of a connection.
  public static let handshakeSeconds = 10
  /// The maximum number of intermediate certificates that a listener caches for resumed TLS sessions. At the limit the
  /// oldest is evicted, and sessions that need it are rejected.
  public static let intermediateCertificates = 64
  /// The maximum number of distinct rejected certificates that a listener logs per minute. Further ones are not logged.
  /// The same limit applies to refused members.
  public static let certificateNotices = 100
  /// The interval at which an idle listener checks its certificate files for changes.
  public static let certificateCheckSeconds = 5
  /// The timeout from the first to the last byte of an HTTP/2 frame or header block, which closes the connection.
  public static let frameSeconds = 30
  /// The maximum number of streams per second that a client may reset before their response. More cause a GOAWAY.
  public static let resetsPerSecond = 1_000
}
