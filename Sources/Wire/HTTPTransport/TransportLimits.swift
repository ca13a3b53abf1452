/// The limits of HTTP and gRPC connections.
public enum TransportLimits {
  /// Unsent data of one connection at which its handlers are paused.
  public static let connectionBufferBytes = 1_048_576
  /// Unsent data of one stream at which its handler is paused: a quarter of the connection's limit.
  public static let streamBufferBytes = 262_144
  /// Unsent responses of one connection at which the server stops reading its requests.
  public static let connectionAnswerBytes = 16_777_216
  /// Unsent responses of all connections; lower with little memory. Above it, connections read fewer requests ahead,
  /// and a client that reads nothing for a second is disconnected.
  public static let heldAnswerBytes = 536_870_912
  /// Unanswered requests above 16 KiB, over all connections; lower with little memory. Further ones are queued.
  public static let heldRequestBytes = 268_435_456
  /// How long a client may pause within such a request while others are queued. Then the request is refused.
  public static let stalledRequestSeconds: Int64 = 2
  /// How long such a request may take to arrive while others are queued. Then it is refused.
  public static let slowRequestSeconds: Int64 = 10
  /// How long a client may read nothing while more than 64 KiB wait for it. Then it is disconnected.
  public static let stalledClientSeconds = 60
  /// What such a client must read while `heldAnswerBytes` is exceeded. A slower one is disconnected.
  public static let slowClientBytesPerSecond = 4_096
  /// The size from which a range response is built in pieces, as the connection drains.
  public static let wholeAnswerBytes = 65_536
  /// File descriptors that are reserved for the member's files, at most a quarter of the process limit. Connections
  /// that would use them are refused.
  public static let reservedDescriptors = 256
  /// The HTTP/2 receive window of a stream; lower with little memory.
  public static let streamWindowBytes = 262_144
  /// The HTTP/2 receive window of a connection.
  public static let connectionWindowBytes = 8_388_608
  /// Incomplete requests of up to 16 KiB on one connection. More fail with ResourceExhausted.
  public static let assembledRequestBytes = 67_108_864
  /// The header list of a request, as in etcd. A larger one gets its stream refused.
  public static let headerListBytes = 65_536
  /// The percent-encoded message of a gRPC status. A longer one is truncated: many clients accept only 8 KiB of metadata.
  public static let statusMessageBytes = 4_096
  /// Probes of one API that wait for its health check. Further ones get the previous result.
  public static let waitingProbes = 1_024
  /// The default of `--max-concurrent-streams`, for each connection.
  public static let concurrentStreams: UInt32 = 16_384
  /// The time for a TLS handshake and the first bytes of a connection. Then it is closed.
  public static let handshakeSeconds = 10
  /// Intermediate certificates that a listener caches for resumed sessions. At the limit the oldest is evicted, and
  /// sessions that need it are refused.
  public static let intermediateCertificates = 64
  /// Distinct refused certificates that a listener logs in one minute.
  public static let certificateNotices = 100
  /// The interval at which an idle listener checks its certificate files for changes.
  public static let certificateCheckSeconds = 5
  /// The time from the first to the last byte of an HTTP/2 frame or header block. Then the connection is closed.
  public static let frameSeconds = 30
  /// Unanswered streams that a client may reset in one second. More cause a GOAWAY.
  public static let resetsPerSecond = 1_000
}
