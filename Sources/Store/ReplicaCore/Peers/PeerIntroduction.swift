public import KeelsonPrimitives
public import KeelsonRaft

/// The handshake data that a member sends to a peer when it connects, and whenever the data changes.
public struct PeerIntroduction: Hashable, Sendable {
  public var member: MemberID
  /// The ID of the sender's data directory.
  public var instance: MemberInstance
  /// The ID of the history that the sender's data belongs to, or nil if it has none yet.
  public var timeline: TimelineID?
  /// The sender's peer URLs, which may be newer than the receiver's member list.
  public var peerURLs: [String]
  /// The data directory IDs in the sender's member list.
  ///
  /// Clients never see these IDs, so knowing one proves membership. The timeline ID is public, and proves nothing.
  public var recordedInstances: [MemberInstance]
  /// The members that have a data directory ID in the sender's member list.
  package var recordedMembers: [MemberID] = []

  public init(
    member: MemberID, instance: MemberInstance = .unknown, timeline: TimelineID? = nil,
    peerURLs: [String] = [], recordedInstances: [MemberInstance] = []
  ) {
    self.member = member
    self.instance = instance
    self.timeline = timeline
    self.peerURLs = peerURLs
    self.recordedInstances = recordedInstances
  }

  /// Whether the sender has a timeline ID or recorded data directory IDs, which identify the origin of its data.
  var hasHistory: Bool { timeline != nil || !recordedInstances.isEmpty }
}

/// Whether a member accepts traffic from another one.
public enum PeerVerdict: Hashable, Sendable {
  /// All messages are accepted.
  case accepted
  /// The sender has not yet proved that its data has the same origin as this member's, so it may not act as a leader.
  case unverified
  /// Rejected: the sender was removed from the cluster.
  case removed
  /// Rejected: the sender is not in the member list, and has not proved that it was added.
  case unknownMember
  /// Rejected: the sender's data comes from another bootstrap or restore under the same cluster ID.
  case otherHistory

  public var isRefusal: Bool { self != .accepted && self != .unverified }

  /// Returns whether a message from the sender may be passed to Raft.
  public func allows(_ message: Message) -> Bool {
    switch self {
    case .accepted: true
    case .unverified: !message.content.isFromLeader
    // A removed leader may still transfer leadership, or the others would wait for an election timeout.
    case .removed: message.content == .campaignNow
    case .unknownMember, .otherHistory: false
    }
  }
}

extension Message.Content {
  /// Whether the message needs the trust given to a leader, because it controls the receiver's log, data or role.
  fileprivate var isFromLeader: Bool {
    switch self {
    case .append, .heartbeat, .snapshot, .readResponse, .campaignNow, .demoted, .admitted,
      .superseded, .removalNotice, .contradicts:
      true
    case .voteRequest, .voteResponse, .appendResponse, .heartbeatResponse, .readRequest, .deposed,
      .lostState, .bootstrap, .hasBegun, .removalNoticeAcknowledged:
      false
    }
  }
}
