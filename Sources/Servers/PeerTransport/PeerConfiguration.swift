public import KeelsonHTTPServer
public import KeelsonHTTPTransport
public import KeelsonMember
public import KeelsonPrimitives
public import KeelsonRaft

/// A member's identity and options in the peer transport.
public struct PeerConfiguration: Sendable {
  public var cluster: ClusterID
  public var member: MemberID
  /// The ID of this member's data directory. It changes when the disk is replaced.
  public var instance = MemberInstance.unknown
  /// The Keelson version that is reported in the handshake.
  public var version = Version.keelson
  /// The TLS options for peers with an `https` URL.
  public var clientTLS: TLSConfiguration?
  /// Checks whether a certificate is valid for the member with the given peer URLs, which are empty for an unknown
  /// member. Returns nil to accept it. It may block, and an accepted certificate, host and member are cached.
  public var refusal: (@Sendable (PeerIdentity, _ peerURLs: [String]) -> PeerRefusal?)?
  /// The total rate limit for outgoing snapshots.
  public var stateBytesPerSecond = PeerLimits.stateBytesPerSecond
  /// How long the cluster lets a member pause.
  public var electionTimeout = Duration.zero
  public var log: @Sendable (MemberNotice) -> Void = { _ in }
  package var debugLog: DebugLog?
  /// Whether the member has started without data, and has found no cluster to join.
  package var proposesEmptyCluster = false

  public init(cluster: ClusterID, member: MemberID) {
    self.cluster = cluster
    self.member = member
  }
}

/// The timeouts and intervals of peer connections. None of them affects correctness.
enum PeerTimes {
  /// The timeout for connecting, and for the handshake.
  static let connectSeconds = 3.0
  /// The delays between attempts to reconnect, or to send a snapshot.
  static let backoff = Backoff(from: .milliseconds(20), to: maxBackoff, hasJitter: true)
  /// The maximum backoff. `MemberConfiguration.bootstrapDelay` must be longer.
  static let maxBackoff = Duration.seconds(1)
  /// A connection that has lasted this long is replaced without a delay.
  static let workingConnection = Duration.milliseconds(100)
  static let pingInterval = Duration.seconds(1)
  /// The connection is closed if a ping gets no response within this time.
  static let pingTimeout = Duration.seconds(3)
  /// The granularity of call timeouts.
  static let callStep = Duration.milliseconds(50)
  /// The minimum interval between reports that a peer is unreachable.
  static let reportInterval = Duration.milliseconds(100)
  /// How long the connections to a removed member stay open.
  static let removalGracePeriod = Duration.seconds(1)
  /// How long a snapshot transfer keeps trying to resume without progress.
  static let snapshotResumeTimeout = Duration.seconds(30)
}
