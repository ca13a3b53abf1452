public import KeelsonPrimitives
public import KeelsonRaft
public import KeelsonReplicaCore

/// The outbound side of the peer transport.
///
/// All methods are thread-safe and non-blocking.
public protocol PeerMessenger: AnyObject, Sendable {
  /// Queues Raft messages, preserving their order for each peer.
  ///
  /// Each peer's queue is bounded in bytes. Messages are dropped if it is full or the connection breaks, which is
  /// reported through `PeerHandler.unreachable`. Messages to members that were not passed to `update` are dropped too.
  func send(_ messages: [Message])

  /// Streams a snapshot to a peer with flow control, one snapshot at a time for each peer.
  ///
  /// If the connection breaks, the transfer reconnects and resumes.
  /// - Parameters:
  ///   - next: returns the next chunk, or nil after the last. It is called on a transport thread, and may block.
  ///   - completion: called once, with the snapshot's last index if the peer has stored it durably, or else nil. Must
  ///     not block.
  func sendSnapshot(
    to member: MemberID, metadata: SnapshotMetadata,
    next: @escaping @Sendable () throws -> RaftSnapshotChunk?,
    completion: @escaping @Sendable (LogIndex?) -> Void)

  /// Sends a request to a peer.
  /// - Parameter completion: called once, possibly before this method returns. Must not block.
  func call(
    _ member: MemberID, _ method: PeerMethod, _ payload: Bytes, timeout: Duration,
    completion: @escaping @Sendable (Result<Bytes, PeerCallError>) -> Void)

  /// Sets the member list, which may include this member. Connections to removed members close after a short delay, so
  /// that pending messages still arrive. A changed `PeerHandler.introduction` is sent before later messages.
  func update(_ members: [ClusterMember])

  /// The status of the connections to the peers, sorted by member ID.
  var peers: [PeerStatus] { get }
}

/// The inbound side of the peer transport. It is called on the transport's threads.
public protocol PeerHandler: AnyObject, Sendable {
  /// Receives messages of one peer, in the order in which they were sent. Must not block.
  func receive(_ messages: [Message])

  /// Reports that recent messages to a peer may be lost. Must not block.
  func unreachable(_ member: MemberID)

  /// Reports that a peer has closed its connections and accepts no new one, as after a crash. Repeated for each
  /// attempt to connect. Must not block.
  func down(_ member: MemberID)

  /// Reports that a peer has rejected this member, for example because it was removed. Called for each attempt. Must
  /// not block.
  func refused(by member: MemberID, _ refusal: PeerRefusal)

  /// The member list that this member has applied.
  var members: [ClusterMember] { get }

  /// This member's handshake data. `PeerMessenger.update` is called when it changes.
  var introduction: PeerIntroduction { get }

  /// Decides whether to accept a peer that connects or repeats its handshake. See `PeerDirectory.admit`.
  func admit(_ peer: PeerIntroduction) -> PeerVerdict

  /// Reports a handshake that was refused because it is for another cluster or member.
  func noteMisaddressed(_ peer: PeerIntroduction)

  /// Decides whether to accept further traffic from a peer.
  func verdict(on peer: PeerIntroduction) -> PeerVerdict

  /// Returns whether `instance` is the member's recorded data directory ID, or none is recorded yet. Calls with another
  /// ID are not served. Only members know these IDs.
  func counts(_ instance: MemberInstance, of member: MemberID) -> Bool

  /// Returns the URLs of which the peer's certificate must match one. Empty for an unknown peer.
  func certificateURLs(of peer: PeerIntroduction) -> [String]

  /// Prepares to receive a snapshot, and abandons any unfinished earlier one. May block.
  func receiveSnapshot(
    from member: MemberID, metadata: SnapshotMetadata
  ) throws(PeerRefusal) -> any RaftSnapshotSink

  /// Handles a peer's request, and replies immediately or later. Must not block.
  func serve(
    _ method: PeerMethod, from member: MemberID, _ payload: Bytes,
    reply: @escaping @Sendable (Result<Bytes, PeerRefusal>) -> Void)
}

/// Receives the chunks of an incoming snapshot. It is called by one thread at a time, and may block.
public protocol RaftSnapshotSink: AnyObject, Sendable {
  func append(_ chunk: RaftSnapshotChunk) throws(PeerRefusal)

  /// Makes the complete snapshot durable, and passes it to the replica.
  func finish() throws(PeerRefusal)

  /// Discards the received chunks, because the sender gave up or another snapshot replaces this one.
  func abandon()
}

/// The method of a call between members. The raw value is the wire code. A member rejects unknown methods,
/// such as the retired code 1.
public struct PeerMethod: RawRepresentable, Hashable, Sendable {
  public var rawValue: UInt8

  public init(rawValue: UInt8) { self.rawValue = rawValue }

  /// Renews a lease on the leader.
  public static let renewLease = PeerMethod(rawValue: 2)
  /// Gets a lease's remaining TTL from the leader.
  public static let leaseTimeToLive = PeerMethod(rawValue: 3)
  public static let leases = PeerMethod(rawValue: 4)
  /// Gets the hash of the history up to a revision.
  public static let hash = PeerMethod(rawValue: 5)
  /// Requests a leadership transfer from the leader.
  public static let moveLeader = PeerMethod(rawValue: 6)
  /// Requests the promotion of a learner from the leader.
  public static let promote = PeerMethod(rawValue: 7)
  /// Gets the cluster ID and the member list. The caller needs no member ID yet.
  public static let members = PeerMethod(rawValue: 8)
  /// Forwards proposals that the leader may append only in the given term.
  public static let proposeInTerm = PeerMethod(rawValue: 9)
  /// Gets a member's `ReleaseReport`. The payload 1 also asks the leader to finalize an upgrade.
  public static let release = PeerMethod(rawValue: 10)
  /// Gets what a member says about its own health.
  static let report = PeerMethod(rawValue: 11)
  /// Gets a member's `MemberStanding` for the log index in the payload.
  static let standing = PeerMethod(rawValue: 12)
}

/// A peer's rejection of a connection or a request.
public struct PeerRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  public enum Code: UInt8, Hashable, Sendable {
    /// The peer belongs to another cluster.
    case clusterMismatch = 1
    /// The member at this address is not the intended one.
    case memberMismatch = 2
    /// The calling member was removed from the cluster.
    case removed = 3
    /// The two members have no protocol version in common, or one runs a release that is too old.
    case incompatible = 4
    /// The certificate does not belong to a member of this cluster.
    case forbidden = 5
    /// The request cannot be decoded.
    case malformed = 6
    case unknownMethod = 7
    case notLeader = 8
    /// The peer is busy or shutting down. A retry may succeed.
    case unavailable = 9
    /// The peer accepted the request, but failed to execute it.
    case failed = 10
    /// The peer's data comes from another bootstrap or restore under the same cluster ID.
    case otherHistory = 11
  }

  public var code: Code
  /// The reason and its remedy, for the operator.
  public var message: String

  public init(_ code: Code, _ message: String) {
    self.code = code
    self.message = message
  }

  public var description: String { message }

  /// The rejection of a member whose data comes from another bootstrap or restore.
  public static let otherHistory = PeerRefusal(.otherHistory, JoinAdvice.twoHistories.description)
}

public enum PeerCallError: Error, Hashable, Sendable {
  /// There is no connection, so the peer has not received the request.
  case unreachable
  /// The connection broke, or its queue was full. The peer may have received the request.
  case lost
  /// The call timed out. The peer may have received the request.
  case timeout
  case refused(PeerRefusal)
}

public struct PeerStatus: Hashable, Sendable {
  public var member: MemberID
  public var isConnected: Bool
  /// The release that the peer reported in its last handshake, if any.
  public var version: String?
  /// The highest protocol version that both members support, or 0 before the first connection.
  public var protocolNumber: UInt32
  /// The recent round-trip time, or nil before the first measurement.
  public var roundTrip: Duration?

  public init(
    member: MemberID, isConnected: Bool, version: String? = nil, protocolNumber: UInt32 = 0,
    roundTrip: Duration? = nil
  ) {
    self.member = member
    self.isConnected = isConnected
    self.version = version
    self.protocolNumber = protocolNumber
    self.roundTrip = roundTrip
  }
}
