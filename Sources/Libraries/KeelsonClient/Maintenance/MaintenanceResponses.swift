package import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// The status of one member.
public struct StatusResponse: Sendable, Hashable {
  package var message: Etcdserverpb_StatusResponse

  package init(_ message: Etcdserverpb_StatusResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The version of the server.
  public var version: String { message.version }
  /// The version of the storage format.
  public var storageVersion: String { message.storageVersion }
  /// The size of the database files, in bytes.
  public var databaseBytes: Int64 { message.dbSize }
  /// The number of bytes in use, which count towards the quota.
  public var databaseBytesInUse: Int64 { message.dbSizeInUse }
  /// The storage quota, in bytes.
  public var quotaBytes: Int64 { message.dbSizeQuota }
  /// The current leader; `.none` if it is unknown.
  public var leader: MemberID { MemberID(message.leader) }
  /// Whether the member is a non-voting learner.
  public var isLearner: Bool { message.isLearner }
  /// The member's commit index.
  public var raftIndex: LogIndex { LogIndex(message.raftIndex) }
  /// The member's applied index.
  public var raftAppliedIndex: LogIndex { LogIndex(message.raftAppliedIndex) }
  /// The Raft term.
  public var raftTerm: Term { Term(message.raftTerm) }
  /// The member's errors, including alarms.
  public var errors: [String] { message.errors }
}

/// The hash of the logical history up to a revision.
public struct HashKVResponse: Sendable, Hashable {
  package var message: Etcdserverpb_HashKVResponse

  package init(_ message: Etcdserverpb_HashKVResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The hash.
  public var hash: UInt32 { message.hash }
  /// The compacted revision; negative if the store was never compacted.
  public var compactRevision: Revision { Revision(message.compactRevision) }
  /// The last revision that the hash covers.
  public var hashRevision: Revision { Revision(message.hashRevision) }
}

/// The hash of a member's whole database.
public struct HashResponse: Sendable, Hashable {
  package var message: Etcdserverpb_HashResponse

  package init(_ message: Etcdserverpb_HashResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The hash.
  public var hash: UInt32 { message.hash }
}

/// An alarm that a member raised.
public struct Alarm: Sendable, Hashable {
  /// The type of an alarm.
  public enum Kind: Sendable, Hashable {
    /// The storage quota is exhausted.
    case outOfSpace
    /// The members' data is inconsistent.
    case corrupt
    /// An alarm that this version does not know.
    case unknown(Int)
  }

  package var message: Etcdserverpb_AlarmMember

  package init(_ message: Etcdserverpb_AlarmMember) { self.message = message }

  /// The member that raised the alarm.
  public var member: MemberID { MemberID(message.memberID) }
  /// The type of the alarm.
  public var kind: Kind {
    switch message.alarm {
    case .nospace: .outOfSpace
    case .corrupt: .corrupt
    default: .unknown(message.alarm.rawValue)
    }
  }
}

/// The alarms that are active, or that were disarmed.
public struct AlarmResponse: Sendable, Hashable {
  package var message: Etcdserverpb_AlarmResponse

  package init(_ message: Etcdserverpb_AlarmResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The alarms.
  public var alarms: [Alarm] { message.alarms.map(Alarm.init) }
}

/// The outcome of a defragmentation.
public struct DefragmentResponse: Sendable, Hashable {
  package var message: Etcdserverpb_DefragmentResponse

  package init(_ message: Etcdserverpb_DefragmentResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
}

/// A member of the cluster.
public struct Member: Sendable, Hashable {
  package var message: Etcdserverpb_Member

  package init(_ message: Etcdserverpb_Member) { self.message = message }

  /// The member ID.
  public var member: MemberID { MemberID(message.id) }
  /// The member's name; empty if it has not started yet.
  public var name: String { message.name }
  /// The URLs for peer traffic.
  public var peerURLs: [String] { message.peerUrls }
  /// The URLs for client traffic; empty if the member has not started yet.
  public var clientURLs: [String] { message.clientUrls }
  /// Whether the member is a non-voting learner.
  public var isLearner: Bool { message.isLearner }
}

/// The members of the cluster.
public struct MembersResponse: Sendable, Hashable {
  package var message: Etcdserverpb_MemberListResponse

  package init(_ message: Etcdserverpb_MemberListResponse) { self.message = message }

  init(header: Etcdserverpb_ResponseHeader, _ members: [Etcdserverpb_Member]) {
    message = Etcdserverpb_MemberListResponse()
    message.header = header
    message.members = members
  }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The members.
  public var members: [Member] { message.members.map(Member.init) }
}

/// The added member, and the resulting membership.
public struct MemberAddedResponse: Sendable, Hashable {
  package var message: Etcdserverpb_MemberAddResponse

  package init(_ message: Etcdserverpb_MemberAddResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The new member.
  public var member: Member { Member(message.member) }
  /// All members.
  public var members: [Member] { message.members.map(Member.init) }
}

/// The action of a downgrade request.
public enum DowngradeStep: Sendable, Hashable {
  /// Checks whether the downgrade is possible.
  case validate
  /// Starts the downgrade.
  case enable
  /// Cancels the downgrade.
  case cancel
}

/// The response to a downgrade request.
public struct DowngradeResponse: Sendable, Hashable {
  package var message: Etcdserverpb_DowngradeResponse

  package init(_ message: Etcdserverpb_DowngradeResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
  /// The cluster's version.
  public var version: String { message.version }
}

/// The response to a leadership transfer.
public struct MoveLeaderResponse: Sendable, Hashable {
  package var message: Etcdserverpb_MoveLeaderResponse

  package init(_ message: Etcdserverpb_MoveLeaderResponse) { self.message = message }

  /// The response header.
  public var header: ResponseHeader { ResponseHeader(message.header) }
}
